/** Serves clients: answers requests and tells them about the jobs they watch. */
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import {
  answersLane,
  type ClientRequest,
  type ClientResult,
  type ClientToCoordinator,
  type ClusterSnapshotData,
  type ClusterSummary,
  type CoordinatorToClient,
  clientServiceCodec,
  defaultLane,
  frameBytesMax,
  type JobLogEntry,
  type ScheduleRequest,
  servedProtocols,
} from "@fanfold/protocol";
import {
  assertResumable,
  assertRetriable,
  type JobSpec,
  type JobSummary,
  type JobTable,
  type RequestOutcome,
  retryKey,
  type SchedulerInput,
  type ScheduleSummary,
} from "@fanfold/scheduler";
import {
  type Cancel,
  isSealed,
  type Link,
  type LinkHandlers,
  type Peer,
  type Route,
  type Surroundings,
} from "@fanfold/transport";
import { newJobId } from "../job-id.js";
import type { ScheduleUser } from "../schedules/schedule-service.js";
import { specFor } from "../upgrade-peers.js";
import type { EventHistory } from "../view/event-history.js";
import type { JobLogs } from "../view/job-logs.js";
import type { JobVerb } from "../watcher.js";
import { protocolRefusal, withRelease } from "./client-release.js";
import { assertMayUse, assertOwner, type Caller, nameOf, userOf } from "./ownership.js";
import { pagedClientLink } from "./paged-client-link.js";
import { accessRefusal } from "./request-access.js";
import { assertMayStart, type StartRequest } from "./reruns.js";

export const clientPath = "/v1/client";
/** The minimum interval between updates of a job to its watchers. Each update includes all changes. */
const watchIntervalMs = 100;
/** A client that does not read its messages is disconnected above this limit. */
const unsentBytesMax: number = 16 * 1024 * 1024;
/** A higher limit for large answers that the client has requested. */
const answersBytesMax: number = 2 * frameBytesMax;

export type AdminRequest = Extract<
  ClientRequest,
  {
    type: "changeMembers" | "invite" | "revoke" | "listAccess" | "takeBackup" | "checkCluster" | "askWorkers";
  }
>;

export interface ClientServiceDependencies {
  readonly surroundings: Surroundings;
  /** `none`: an embedded cluster, which has one user. `protected`: clients control only their own jobs. */
  readonly owners: "none" | "recorded" | "protected";
  handle(input: SchedulerInput): void;
  describeJob(jobId: string): JobSummary | undefined;
  /** Much cheaper than `describeJob`, which sums up all tasks. */
  isUnfinished(jobId: string): boolean;
  describeJobs(): readonly JobSummary[];
  describeCluster(): ClusterSummary;
  clusterId(): string | null;
  /** Tells all workers with this name or id to drain, and returns their ids. */
  drainWorker(nameOrId: string, by: string): readonly string[];
  /** @throws `NOT_LEADER` if this coordinator does not lead */
  assertLeading(): void;
  /** Resolves when this coordinator's state is known to be current. @throws `NOT_LEADER` */
  confirmLeading(): Promise<void>;
  hasBundle(digest: string): Promise<boolean>;
  putBundle(digest: string, code: Uint8Array): Promise<void>;
  bundleOf(digest: string): Promise<Uint8Array | undefined>;
  specOf(jobId: string): JobSpec | undefined;
  table(): JobTable;
  schedules(request: ScheduleRequest, user: ScheduleUser): Promise<readonly ScheduleSummary[]>;
  readonly events: EventHistory;
  readonly logs: JobLogs;
  administer(request: AdminRequest, by: string): Promise<ClientResult>;
  /** @throws `SNAPSHOT_ABORTED` */
  takeSnapshot(timeoutMs: number): Promise<ClusterSnapshotData>;
}

type ClientLink = Link<CoordinatorToClient>;
type Unasked<T> = T extends unknown ? Omit<T, "requestId"> : never;

export class ClientService {
  readonly #token: string;
  readonly #dependencies: ClientServiceDependencies;
  readonly #waiting = new Map<string, { readonly link: ClientLink; readonly requestId: number }>();
  /** The callbacks of requests that were made in this process, by request id. */
  readonly #callers = new Map<string, (outcome: RequestOutcome) => void>();
  readonly #watchers = new Map<string, Set<ClientLink>>();
  readonly #dirty = new Set<string>();
  /** Links that follow the cluster's events, each with the function that unsubscribes it. */
  readonly #followers = new Map<ClientLink, () => void>();
  #requests = 0;
  #stopTimer: Cancel | undefined;

  constructor(token: string, dependencies: ClientServiceDependencies) {
    this.#token = token;
    this.#dependencies = dependencies;
  }

  route(): Route {
    return {
      path: clientPath,
      token: this.#token,
      access: "read",
      protocols: servedProtocols,
      accept: (upgrade, peer) =>
        upgrade<ClientToCoordinator, CoordinatorToClient>(clientServiceCodec, (link) =>
          this.#accept(pagedClientLink(link), peer),
        ),
    };
  }

  /** Requests a change of a job, and resolves with the log's answer. @throws `NOT_LEADER`, `JOB_UNKNOWN`, `USAGE` */
  async request(verb: JobVerb, jobId: string, caller: Caller, isConfirmed = false): Promise<RequestOutcome> {
    this.#dependencies.assertLeading();
    if (verb !== "retry") {
      const by = this.#askedBy(caller, jobId);
      if (verb === "resume") assertResumable(this.#jobOf(jobId));
      if (verb === "resume" && !isConfirmed) this.#assertMayStart({ type: verb, jobId });
      return this.#call({ type: verb, jobId, ...by });
    }
    const spec = this.#dependencies.specOf(jobId);
    if (spec === undefined) throw unknownJob(jobId);
    assertRetriable(this.#jobOf(jobId));
    // The key ensures that a button that is pressed twice starts only one job.
    const job = { key: retryKey(jobId), spec: this.#ownedBy(caller, spec) };
    if (!isConfirmed) this.#assertMayStart({ type: "submit", ...job });
    return this.submit(job);
  }

  #assertMayStart(request: StartRequest): void {
    assertMayStart(request, this.#dependencies.table(), this.#dependencies.surroundings.clock.nowMs());
  }

  /** Submits a job from within this process, and resolves with the log's answer. @throws `NOT_LEADER` */
  submit(
    job: Pick<Extract<SchedulerInput, { type: "submit" }>, "spec" | "key" | "run">,
  ): Promise<RequestOutcome> {
    this.#dependencies.assertLeading();
    return this.#call({ type: "submit", jobId: newJobId(this.#dependencies.surroundings), ...job });
  }

  #call(input: Unasked<Extract<SchedulerInput, { requestId: string }>>): Promise<RequestOutcome> {
    this.#requests += 1;
    const requestId = `r${this.#requests}`;
    return new Promise((resolve) => {
      this.#callers.set(requestId, resolve);
      this.#dependencies.handle({ ...input, requestId });
    });
  }

  /** @throws the errors of `ScheduleService.request` */
  async schedules(request: ScheduleRequest, caller: Caller): Promise<readonly ScheduleSummary[]> {
    if (request.type === "updateSchedule") assertMayUse(caller, request, this.#dependencies.table);
    const owned =
      request.type === "setSchedule" ? { ...request, spec: this.#ownedBy(caller, request.spec) } : request;
    return await this.#dependencies.schedules(owned, userOf(caller));
  }

  /** @throws `NOT_OWNER` if the spec refers to another user's secrets or schedule */
  #ownedBy(caller: Caller, { owner: _claimed, ...spec }: JobSpec): JobSpec {
    if (this.#dependencies.owners === "none") return spec;
    assertMayUse(caller, spec, this.#dependencies.table);
    return { ...spec, owner: nameOf(caller) };
  }

  /** @throws `NOT_OWNER` */
  #askedBy(caller: Caller, jobId: string): { readonly by?: string } {
    const { owners, specOf } = this.#dependencies;
    if (owners === "protected") assertOwner(caller, jobId, specOf(jobId));
    return owners === "none" ? {} : { by: nameOf(caller) };
  }

  /** The rows of a step may hold the job's secrets, in forms that no mask recognizes. @throws `NOT_OWNER` */
  #assertMaySee(caller: Caller, jobId: string): void {
    const spec = this.#dependencies.specOf(jobId);
    if (spec?.secrets !== undefined) assertOwner(caller, jobId, spec);
  }

  /** Tells workers to drain and returns their ids. @throws `NOT_LEADER`, `WORKER_UNKNOWN` */
  drainWorker(nameOrId: string, caller: Caller): readonly string[] {
    this.#dependencies.assertLeading();
    const workerIds = this.#dependencies.drainWorker(nameOrId, nameOf(caller));
    if (workerIds.length > 0) return workerIds;
    throw new FanfoldError("WORKER_UNKNOWN", `No worker ${nameOrId} is connected.`);
  }

  /** Passes the scheduler's answer to the client that sent the request. */
  reply(requestId: string, outcome: RequestOutcome): void {
    this.#callers.get(requestId)?.(outcome);
    this.#callers.delete(requestId);
    const waiting = this.#waiting.get(requestId);
    if (waiting === undefined) return;
    this.#waiting.delete(requestId);
    if (outcome.ok) {
      const { jobId, isNew, shown } = outcome;
      this.#answer(
        waiting.link,
        waiting.requestId,
        shown === undefined ? { type: "accepted", jobId, isNew } : { type: "rows", lines: shown },
      );
    } else this.#refuse(waiting.link, waiting.requestId, outcome.error);
  }

  /** Notes a change for the job's watchers. They hear about a finished job at once, and about other changes soon. */
  jobChanged(jobId: string): void {
    if (!this.#watchers.has(jobId)) return;
    this.#dirty.add(jobId);
    if (!this.#dependencies.isUnfinished(jobId)) this.#flush();
    else
      this.#stopTimer ??= this.#dependencies.surroundings.clock.after(watchIntervalMs, () => this.#flush());
  }

  /** Returns the ids of the jobs that clients are watching. */
  watchedJobs(): readonly string[] {
    return [...this.#watchers.keys()];
  }

  /** Stores log lines from a worker or from the leader, and returns whether any was new. */
  jobLog(entries: readonly JobLogEntry[]): boolean {
    const news = this.#dependencies.logs.add(entries);
    for (const [jobId, group] of news) {
      for (const link of this.#watchers.get(jobId) ?? [])
        this.#send(link, { type: "jobLog", entries: group });
    }
    return news.size > 0;
  }

  /** Ends the term: refuses all open requests. They may still succeed, but only the next leader will know. */
  dismiss(why: ErrorReport): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
    this.#dirty.clear();
    for (const waiting of this.#waiting.values()) this.#refuse(waiting.link, waiting.requestId, why);
    this.#waiting.clear();
    for (const settle of this.#callers.values()) settle({ ok: false, error: why });
    this.#callers.clear();
    const links = new Set([...this.#watchers.values()].flatMap((watchers) => [...watchers]));
    this.#watchers.clear();
    for (const link of [...links, ...this.#followers.keys()]) link.close(why.message);
  }

  #accept(link: ClientLink, peer: Peer): LinkHandlers<ClientToCoordinator> {
    return {
      onMessage: (message) => {
        const { requestId, protocolVersion: version, request } = message;
        const refusal = protocolRefusal(version) ?? accessRefusal(request, peer);
        if (refusal !== undefined) {
          this.#refuse(link, requestId, refusal);
          return;
        }
        try {
          this.#serve(link, { ...message, request: withRelease(request, version) }, peer);
        } catch (error) {
          this.#refuse(link, requestId, FanfoldError.from(error).toReport());
        }
      },
      onClose: () => this.#forget(link),
    };
  }

  #serve(
    link: ClientLink,
    { requestId, protocolVersion: release, request }: ClientToCoordinator,
    caller: Caller,
  ): void {
    if (request.type !== "describeCluster") this.#dependencies.assertLeading();
    if (request.type === "submit" || request.type === "resume") this.#assertMayStart(request);
    switch (request.type) {
      case "hasBundle":
      case "putBundle":
        this.#answerWith(link, requestId, this.#storeBundle(request));
        return;
      case "setSchedule":
      case "changeSchedule":
      case "updateSchedule":
      case "getSchedule":
      case "listSchedules":
        this.#answerWith(link, requestId, this.schedules(request, caller).then(schedulesResult));
        return;
      case "submit": {
        const jobId = newJobId(this.#dependencies.surroundings);
        const [key, spec] = [request.key, this.#ownedBy(caller, request.spec)];
        const common = { type: "submit" as const, requestId: this.#await(link, requestId), jobId, spec };
        this.#dependencies.handle(key === undefined ? common : { ...common, key });
        return;
      }
      case "cancel":
      case "pause":
      case "resume": {
        const by = this.#askedBy(caller, request.jobId);
        if (request.type === "resume" && request.change !== undefined) {
          // Other code could print the job's secrets.
          const { specOf, table } = this.#dependencies;
          for (const each of [specOf(request.jobId) ?? {}, request.change]) assertMayUse(caller, each, table);
        }
        this.#dependencies.handle({ ...request, ...by, requestId: this.#await(link, requestId) });
        return;
      }
      case "showRows":
        this.#assertMaySee(caller, request.jobId);
        this.#dependencies.handle({ ...request, requestId: this.#await(link, requestId) });
        return;
      case "getJob":
      case "listJobs":
      case "getSpec":
        this.#read(link, requestId, () => this.#answer(link, requestId, this.#lookUp(request, release)));
        return;
      case "watchJob":
        this.#read(link, requestId, () => this.#watch(link, requestId, request.jobId));
        return;
      case "drainWorker":
        this.#answer(link, requestId, {
          type: "draining",
          workerIds: this.drainWorker(request.worker, caller),
        });
        return;
      case "takeSnapshot":
        this.#takeSnapshot(link, requestId, request.timeoutMs);
        return;
      case "changeMembers":
      case "invite":
      case "revoke":
      case "listAccess":
      case "takeBackup":
      case "checkCluster":
      case "askWorkers":
        if (request.type === "askWorkers" && request.question.type === "dropHeld")
          this.#askedBy(caller, request.question.jobId);
        this.#answerWith(link, requestId, this.#dependencies.administer(request, nameOf(caller)));
        return;
      case "describeCluster":
        this.#answer(link, requestId, { type: "cluster", cluster: this.#dependencies.describeCluster() });
        return;
      case "getBundle":
        this.#answerWith(link, requestId, this.#bundleOf(request.digest));
        return;
      case "listEvents":
        this.#read(link, requestId, () => this.#listEvents(link, requestId, request));
        return;
    }
  }

  #lookUp(
    request: Extract<ClientRequest, { type: "getJob" | "listJobs" | "getSpec" }>,
    release: number,
  ): ClientResult {
    if (request.type === "listJobs") return { type: "jobs", jobs: this.#dependencies.describeJobs() };
    if (request.type === "getJob") return { type: "job", job: this.#jobOf(request.jobId) };
    const spec = this.#dependencies.specOf(request.jobId);
    if (spec === undefined) throw unknownJob(request.jobId);
    return { type: "spec", spec: specFor(release, spec) };
  }

  async #storeBundle(
    request: Extract<ClientRequest, { type: "hasBundle" | "putBundle" }>,
  ): Promise<ClientResult> {
    if (request.type === "putBundle") await this.#dependencies.putBundle(request.digest, request.code);
    else if (!(await this.#dependencies.hasBundle(request.digest))) return { type: "notStored" };
    return { type: "stored" };
  }

  async #bundleOf(digest: string): Promise<ClientResult> {
    const code = await this.#dependencies.bundleOf(digest);
    if (code !== undefined && !isSealed(code)) return { type: "bundle", code };
    throw new FanfoldError("JOB_LOAD_FAILED", `The code ${digest.slice(0, 12)} is not stored here.`);
  }

  #answerWith(link: ClientLink, requestId: number, result: Promise<ClientResult>): void {
    result.then(
      (ready) => this.#answer(link, requestId, ready),
      (error: unknown) => this.#refuse(link, requestId, FanfoldError.from(error).toReport()),
    );
  }

  #listEvents(
    link: ClientLink,
    requestId: number,
    { afterIndex, jobId, follow }: Extract<ClientRequest, { type: "listEvents" }>,
  ): void {
    const { events } = this.#dependencies;
    const filter = jobId === undefined ? { afterIndex } : { afterIndex, jobId };
    this.#answer(link, requestId, { type: "events", events: events.list(filter) });
    if (!follow) return;
    this.#followers.get(link)?.();
    const stop = events.listen((event) => {
      if (jobId === undefined || event.jobId === jobId)
        this.#send(link, { type: "clusterEvents", events: [event] });
    });
    this.#followers.set(link, stop);
  }

  /** Answers only if this coordinator still leads, so that the answer is current. */
  #read(link: ClientLink, requestId: number, answer: () => void): void {
    this.#dependencies
      .confirmLeading()
      .then(() => {
        // Check again: the term as leader may have ended since the confirmation, and only a leader knows the
        // jobs.
        this.#dependencies.assertLeading();
        answer();
      })
      .catch((error: unknown) => this.#refuse(link, requestId, FanfoldError.from(error).toReport()));
  }

  #takeSnapshot(link: ClientLink, requestId: number, timeoutMs: number): void {
    const { surroundings, takeSnapshot } = this.#dependencies;
    const takenMs = surroundings.clock.nowMs();
    const taking = takeSnapshot(timeoutMs).then(
      (picture) => ({ type: "snapshot", takenMs, picture }) as const,
    );
    this.#answerWith(link, requestId, taking);
  }

  #watch(link: ClientLink, requestId: number, jobId: string): void {
    const job = this.#jobOf(jobId);
    this.#watchers.getOrInsert(jobId, new Set()).add(link);
    const entries = this.#dependencies.logs.of(jobId);
    if (entries.length > 0) this.#send(link, { type: "jobLog", entries });
    this.#answer(link, requestId, { type: "job", job });
  }

  #jobOf(jobId: string): JobSummary {
    const job = this.#dependencies.describeJob(jobId);
    if (job === undefined) throw unknownJob(jobId);
    return job;
  }

  #await(link: ClientLink, requestId: number): string {
    this.#requests += 1;
    const internal = `r${this.#requests}`;
    this.#waiting.set(internal, { link, requestId });
    return internal;
  }

  #flush(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
    for (const jobId of this.#dirty) {
      const job = this.#dependencies.describeJob(jobId);
      if (job === undefined) continue;
      for (const link of this.#watchers.get(jobId) ?? []) this.#send(link, { type: "jobChanged", job });
    }
    this.#dirty.clear();
  }

  #send(link: ClientLink, message: CoordinatorToClient): void {
    const isFull =
      link.bufferedBytes + link.pendingBytes(defaultLane) > unsentBytesMax ||
      link.pendingBytes(answersLane) > answersBytesMax;
    if (isFull) link.close("the client is not reading its replies");
    else link.send(message);
  }

  #answer(link: ClientLink, requestId: number, result: ClientResult): void {
    this.#send(link, { type: "reply", requestId, result });
  }

  #refuse(link: ClientLink, requestId: number, error: ErrorReport): void {
    this.#send(link, { type: "reply", requestId, error });
  }

  #forget(link: ClientLink): void {
    this.#followers.get(link)?.();
    this.#followers.delete(link);
    for (const [jobId, watchers] of this.#watchers) {
      watchers.delete(link);
      if (watchers.size === 0) this.#watchers.delete(jobId);
    }
    for (const [requestId, waiting] of this.#waiting) {
      if (waiting.link === link) this.#waiting.delete(requestId);
    }
  }
}

function schedulesResult(schedules: readonly ScheduleSummary[]): ClientResult {
  return { type: "schedules", schedules };
}

function unknownJob(jobId: string): FanfoldError {
  return new FanfoldError("JOB_UNKNOWN", `There is no job ${jobId} in this cluster.`);
}
