/** Runs one replica of the job table. While it leads, it also runs the scheduler with a real clock and network. */

import { FanfoldError } from "@fanfold/job";
import { type ClientResult, type ClusterSummary, frameBytesMax, type JobLogEntry } from "@fanfold/protocol";
import {
  type AccessChange,
  type AccessList,
  type Command,
  describeJob,
  type JobSpec,
  type SchedulerInput,
  type TableEvent,
} from "@fanfold/scheduler";
import {
  Authenticator,
  type Cancel,
  type FolderLock,
  hostNameOf,
  Lateness,
  type Listener,
  type Route,
  type Surroundings,
  systemSurroundings,
} from "@fanfold/transport";
import { administer } from "./admin/administration.js";
import { ClusterChecks } from "./admin/cluster-checks.js";
import type { BundleReplicas } from "./bundles/bundle-replicas.js";
import { BundleStore } from "./bundles/bundle-store.js";
import { BundleUpkeep } from "./bundles/bundle-upkeep.js";
import { type AdminRequest, ClientService } from "./clients/client-service.js";
import { newClusterId } from "./cluster-id.js";
import type { CoordinatorDependencies, CoordinatorOptions } from "./coordinator-options.js";
import { bundlesOf, listenerHandlers, loggedSnapshot } from "./coordinator-parts.js";
import { Engine } from "./engine.js";
import { MemoryLog } from "./log/memory-log.js";
import { openPaxosLog } from "./log/open-paxos-log.js";
import type { ReplicatedLog } from "./log/replicated-log.js";
import { ClusterSnapshot } from "./peers/cluster-snapshot.js";
import type { ReplicaNetwork } from "./peers/replica-network.js";
import { performEffect } from "./perform-effect.js";
import type { CommandLog, CommandLogEvents } from "./ports.js";
import { Notifier } from "./schedules/notifier.js";
import { ScheduleService } from "./schedules/schedule-service.js";
import { clusterView, leaderText } from "./view/cluster-view.js";
import { clusterWorkers } from "./view/cluster-workers.js";
import { coordinatorState } from "./view/coordinator-state.js";
import { EventHistory } from "./view/event-history.js";
import { JobLogs } from "./view/job-logs.js";
import type { CoordinatorInside } from "./watcher.js";
import { RefusedWorkers } from "./workers/refused-workers.js";
import { WorkerService } from "./workers/worker-service.js";

const defaultHeartbeatIntervalMs = 500;
/**
 * How long a worker may be silent. It is ten heartbeats, because a machine under full load may miss several.
 */
const defaultLeaseMs = 5_000;
const defaultReconnectGraceMs = 1_000;

export class Coordinator implements CommandLogEvents {
  readonly #options: CoordinatorOptions;
  readonly #dependencies: CoordinatorDependencies;
  readonly #surroundings: Surroundings;
  readonly #log: CommandLog;
  readonly #network: ReplicaNetwork | undefined;
  readonly #replicated: ReplicatedLog | undefined;
  /** The host names that clients may use, including that of its own address. */
  readonly #hostNames: Set<string>;
  readonly #checks: ClusterChecks;
  readonly #bundles: BundleReplicas;
  readonly #upkeep: BundleUpkeep;
  readonly #schedules: ScheduleService;
  readonly #notifier: Notifier;
  readonly #snapshot: ClusterSnapshot;
  readonly #workers: WorkerService;
  readonly #refused: RefusedWorkers;
  readonly #clients: ClientService;
  readonly #events = new EventHistory();
  readonly #jobLogs: JobLogs;
  readonly #lateness = new Lateness();
  readonly #authenticator: Authenticator;
  /** The access list whose revocations were last passed to the authenticator. */
  #access: AccessList | undefined;
  #listener: Listener | undefined;
  #lock: FolderLock | undefined;
  #engine: Engine | undefined;
  #stopTimer: Cancel | undefined;
  /** Called when the next command is decided. */
  #wakers: (() => void)[] = [];

  /**
   * Reads the log and listens.
   *
   * @throws `LOG_CORRUPT`; `FOLDER_MISMATCH`; `FORMAT_UNSUPPORTED`; `USAGE` when the address is taken.
   */
  static async start(
    options: CoordinatorOptions,
    dependencies: CoordinatorDependencies,
  ): Promise<Coordinator> {
    const { replica, host, port } = options;
    const surroundings = dependencies.surroundings ?? systemSurroundings;
    let replicated: ReplicatedLog | undefined;
    let lock: FolderLock | undefined;
    if (replica !== undefined) {
      lock = await surroundings.lockFolder(replica.dataDir);
      if (lock.gap !== undefined) dependencies.log.warn({ dataDir: replica.dataDir }, lock.gap);
      replicated = await openPaxosLog(
        { ...replica, token: options.token, electionTimeoutMs: options.electionTimeoutMs },
        { ...dependencies, surroundings },
        {
          snapshot: {
            peerReached: (id, send) => coordinator.#snapshot.peerReached(id, send),
            peerGone: (id, reason) => coordinator.#snapshot.peerGone(id, reason),
            peerCame: (id) => coordinator.#snapshot.peerCame(id),
            peerLeft: (link, reason) => coordinator.#snapshot.peerLeft(link, reason),
            heardPeer: (link, message) => coordinator.#snapshot.heardPeer(link, message),
          },
          onBundle: (from, message) => coordinator.#bundles.receive(from, message),
          onJobLog: (entries) => coordinator.#takeLog(entries),
          onMembersChanged: () => coordinator.#membersChanged(),
          onSynced: (elapsedMs) => dependencies.watcher?.notice({ type: "synced", elapsedMs }),
        },
      );
    }
    const store = await BundleStore.open(replica?.dataDir, dependencies.openFiles);
    const coordinator = new Coordinator(options, dependencies, { replicated, store });
    const authenticator = coordinator.#authenticator;
    dependencies.watcher?.start(coordinator.#inside());
    coordinator.#refuseRevoked();
    coordinator.#listener = await surroundings.network.listen(
      {
        ...(host === undefined ? {} : { host }),
        ...(port === undefined ? {} : { port }),
        frameBytesMax,
        authenticator,
        hostNames: coordinator.#hostNames,
        ...listenerHandlers(dependencies, { replicated, clock: surroundings.clock, authenticator }),
      },
      coordinator.#routes(),
    );
    coordinator.#lock = lock;
    coordinator.#begin();
    return coordinator;
  }

  private constructor(
    options: CoordinatorOptions,
    dependencies: CoordinatorDependencies,
    { replicated, store }: { readonly replicated: ReplicatedLog | undefined; readonly store: BundleStore },
  ) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#surroundings = dependencies.surroundings ?? systemSurroundings;
    this.#log = replicated?.log ?? new MemoryLog(newClusterId(this.#surroundings));
    this.#network = replicated?.network;
    this.#replicated = replicated;
    this.#hostNames = new Set(options.hostNames?.map(hostNameOf));
    this.#noteHostNames();
    const { replica } = options;
    const { clock } = this.#surroundings;
    this.#bundles = bundlesOf(replica, replicated, { store, clock, log: dependencies.log });
    const life = this.#surroundings.randomBytes(4).toString("hex");
    this.#snapshot = new ClusterSnapshot(this.#log.describe().id, life, {
      clock: this.#surroundings.clock,
      recordState: () => coordinatorState(this.#log, this.#engine, this.#workers),
      sendPart: (initiator, part) =>
        this.#network?.send(initiator, { type: "snapshotPart", initiator, part }),
    });
    this.#authenticator = new Authenticator({ secret: options.token, nowMs: () => clock.nowMs() });
    this.#workers = this.#createWorkerService();
    this.#refused = new RefusedWorkers(clock);
    this.#jobLogs = new JobLogs(this.#log);
    this.#clients = this.#createClientService();
    this.#upkeep = new BundleUpkeep(this.#bundles, clock);
    const logs = { log: this.#log, nodeLog: dependencies.log };
    const submit: ClientService["submit"] = (job) => this.#clients.submit(job);
    const parts = { surroundings: this.#surroundings, bundles: this.#bundles, submit };
    this.#schedules = new ScheduleService({ ...logs, ...parts });
    const pageUrl = (): string =>
      (replicated?.peers.get(replica?.id ?? "") ?? this.url).replace(/^ws/, "http");
    this.#notifier = new Notifier(options, { ...logs, clock, pageUrl });
    this.#checks = new ClusterChecks({
      surroundings: this.#surroundings,
      workers: () => this.#workers.workers(),
      isEdge: (workerId) => this.#workers.reach.isEdge(workerId),
      send: (workerId, probe) => this.#workers.send(workerId, { ...probe, epoch: this.#engine?.epoch ?? 0 }),
    });
  }

  /** `ws://host:port`. */
  get url(): string {
    return this.#listener?.url ?? "";
  }

  /** Switches to a new secret. From now on, the surroundings must dial with it. */
  renewSecret(secret: string): void {
    this.#authenticator.renewSecret(secret);
    this.#workers.renewCredentials();
  }

  termBegan(epoch: number): void {
    this.#snapshot.abortAll(`${this.#log.describe().id} became the leader`);
    const { clock } = this.#surroundings;
    const { log, watcher } = this.#dependencies;
    const specOf = (jobId: string): JobSpec | undefined => this.#log.table.job(jobId)?.spec;
    const targets = {
      workers: this.#workers,
      clients: this.#clients,
      events: this.#events,
      log,
      clock,
      specOf,
    };
    this.#engine = new Engine({
      log: this.#log,
      epoch,
      clock,
      historyJobs: this.#options.historyJobs,
      slackMs: () => Math.max(this.#ownSlackMs, this.#workers.slackMs),
      perform: (effect) => {
        watcher?.notice({ type: "ordered", effect });
        performEffect(effect, epoch, targets);
      },
    });
    this.#notifier.tick();
    this.#engine.handle();
    this.#replicated?.changes.reconcile();
    this.#workers.announce();
  }

  termEnded(): void {
    this.#snapshot.abortAll(`${this.#log.describe().id} is no longer the leader`);
    this.#engine = undefined;
    const view = this.#view();
    // Until it hears of a successor, a deposed leader still believes in its own ballot.
    const why = leaderText(view.leader === this.#log.describe().id ? { ...view, leader: null } : view);
    this.#dependencies.log.warn({}, `the term has ended: ${why}`);
    this.#events.termEnded();
    this.#jobLogs.termEnded();
    this.#dismiss(why, why);
  }

  #dismiss(why: string, message: string): void {
    this.#workers.dismiss(why);
    for (const service of [this.#clients, this.#schedules]) service.dismiss({ code: "NOT_LEADER", message });
    this.#notifier.stop();
  }

  decided(index: number, command: Command, events: readonly TableEvent[]): void {
    this.#events.decided(index, command, events, this.#log.table);
    this.#refuseRevoked();
    this.#handle({ type: "decided", index, command, events });
    this.#schedules.decided(command, events);
    this.#upkeep.decided(command);
    if (events.some((event) => "state" in event && event.state === "failed")) this.#keepLogs();
    for (const wake of this.#wakers.splice(0)) wake();
  }

  /** Resolves when all folders and sinks of a finished job have committed or aborted. */
  async settled(jobId: string): Promise<void> {
    while ((this.#log.table.job(jobId)?.owedAborts.length ?? 0) > 0)
      await new Promise<void>((resolve) => this.#wakers.push(resolve));
  }

  failed(error: Error): void {
    this.#dependencies.onFatal(error);
  }

  async close(): Promise<void> {
    this.#stopTimer?.();
    this.#snapshot.abortAll("the coordinator is shutting down");
    this.#engine = undefined;
    this.#dismiss("the coordinator is shutting down", "The coordinator is shutting down.");
    this.#network?.close();
    const watcherClosed = this.#dependencies.watcher?.close();
    await this.#listener?.close();
    await Promise.all([this.#log.close(), this.#bundles.close(), watcherClosed]);
    await this.#lock?.release();
  }

  #refuseRevoked(): void {
    const { access } = this.#log.table;
    if (access === this.#access) return;
    this.#access = access;
    const revoked = access.grants.filter(({ revokedMs }) => revokedMs !== undefined).map(({ id }) => id);
    if (this.#authenticator.revoke(revoked)) this.#workers.renewCredentials();
  }

  #drain(nameOrId: string, by: string): readonly string[] {
    const workerIds = this.#workers.drain(nameOrId);
    for (const worker of workerIds) {
      this.#events.drainOrdered(worker, by, this.#surroundings.clock.nowMs());
      this.#dependencies.log.info({ worker, by }, "worker was told to drain");
    }
    return workerIds;
  }

  #administer(request: AdminRequest, by: string): Promise<ClientResult> {
    const [replicated, atMs] = [this.#replicated, this.#surroundings.clock.nowMs()];
    const changeAccess =
      replicated === undefined || this.#dependencies.issuer === undefined
        ? undefined
        : (change: AccessChange) => replicated.log.decide({ type: "accessChanged", atMs, change, by });
    const parts = {
      log: this.#log,
      changes: replicated?.changes,
      bundles: this.#bundles,
      checks: this.#checks,
    };
    return administer(request, { ...parts, changeAccess, nowMs: atMs, view: () => this.#view() });
  }

  #routes(): Route[] {
    const onOtherProtocol: RefusedWorkers["dialled"] = (...who) =>
      this.#engine && this.#refused.dialled(...who);
    const routes = [{ ...this.#workers.route(), onOtherProtocol }, this.#clients.route()];
    return this.#network === undefined ? routes : [...routes, this.#network.route()];
  }

  #begin(): void {
    this.#replicated?.start(this.url);
    this.#log.start(this);
    const interval = this.#options.heartbeatIntervalMs ?? defaultHeartbeatIntervalMs;
    this.#stopTimer = this.#surroundings.clock.every(interval, () => this.#tick());
  }

  get #ownSlackMs(): number {
    return this.#network?.slackMs ?? this.#lateness.slackMs;
  }

  #tick(): void {
    this.#dependencies.watcher?.notice({ type: "beat" });
    const nowMs = this.#surroundings.clock.elapsedMs();
    this.#lateness.note(nowMs, this.#options.heartbeatIntervalMs ?? defaultHeartbeatIntervalMs);
    this.#replicated?.tick(this.#workers.contacts, this.#lateness.slackMs);
    this.#refuseRevoked();
    this.#noteHostNames();
    this.#snapshot.tick();
    if (this.#replicated?.isUpToDate !== false)
      this.#upkeep.tick(this.#log.table, this.#log.describe().decidedIndex);
    if (this.#engine === undefined) return;
    this.#engine.handle();
    this.#schedules.tick();
    this.#keepLogs();
    this.#notifier.tick();
    this.#workers.beat(nowMs, this.#ownSlackMs);
    for (const jobId of this.#clients.watchedJobs()) this.#clients.jobChanged(jobId);
  }

  /**
   * Passes an input to the scheduler. Without a term the input is dropped: the sender repeats it to the next leader.
   */
  #handle(input: SchedulerInput): void {
    this.#dependencies.watcher?.notice({ type: "told", input });
    this.#engine?.handle(input);
  }

  #view(): ClusterSummary {
    return clusterView({
      log: this.#log.describe(),
      epoch: this.#engine?.epoch,
      url: this.url,
      peers: this.#replicated?.peers ?? new Map(),
      workers: clusterWorkers(
        this.#workers,
        this.#engine?.describeWorkers() ?? [],
        this.#surroundings.clock.elapsedMs(),
      ),
      refusedWorkers: this.#refused.list(this.#workers.workers()),
      slackMs: this.#ownSlackMs,
      clusterId: this.#log.clusterId,
      formerClusters: this.#log.table.formerClusters,
      statusOf: (id) => this.#network?.statusOf(id),
      problemOf: (id) => this.#network?.problemOf(id),
    });
  }

  #createWorkerService(): WorkerService {
    return new WorkerService(
      {
        token: this.#options.token,
        heartbeatIntervalMs: this.#options.heartbeatIntervalMs ?? defaultHeartbeatIntervalMs,
        leaseMs: this.#options.leaseMs ?? defaultLeaseMs,
        reconnectGraceMs: this.#options.reconnectGraceMs ?? defaultReconnectGraceMs,
      },
      {
        log: this.#dependencies.log,
        clock: this.#surroundings.clock,
        snapshot: this.#snapshot,
        epoch: () => this.#engine?.epoch,
        members: () => ({
          clusterId: this.#log.clusterId,
          formerClusters: this.#log.table.formerClusters,
          members: this.#replicated?.members.voters ?? [],
        }),
        confirmLeading: () => this.#log.confirm(),
        onAnswered: (workerId, answer) => this.#checks.questions.answered(workerId, answer),
        onProbed: (workerId, answer) => this.#checks.answered(workerId, answer),
        leaderText: () => leaderText(this.#view()),
        handle: (input) => {
          this.#events.heard(input, this.#surroundings.clock.nowMs());
          this.#handle(input);
        },
        onJobLog: (entries) => {
          if (this.#takeLog(entries)) this.#network?.broadcast({ type: "jobLog", entries });
        },
        onHostLoad: (workerId, load) =>
          this.#dependencies.watcher?.notice({ type: "hostLoad", workerId, load }),
        bundleOf: (digest) => this.#bundles.get(digest),
        authenticator: this.#authenticator,
      },
    );
  }

  #createClientService(): ClientService {
    const { token, replica, protectsJobs = true } = this.#options;
    return new ClientService(token, {
      owners: replica === undefined ? "none" : protectsJobs ? "protected" : "recorded",
      surroundings: this.#surroundings,
      handle: (input) => this.#handle(input),
      describeJob: (jobId) => this.#engine?.describeJob(jobId),
      isUnfinished: (jobId) => this.#log.table.job(jobId)?.finishedMs === null,
      describeJobs: () => this.#engine?.describeJobs() ?? [],
      describeCluster: () => this.#view(),
      clusterId: () => this.#log.clusterId,
      assertLeading: () => {
        if (this.#engine === undefined) throw new FanfoldError("NOT_LEADER", leaderText(this.#view()));
      },
      drainWorker: (nameOrId, by) => this.#drain(nameOrId, by),
      confirmLeading: () => this.#log.confirm(),
      administer: (request, by) => this.#administer(request, by),
      takeSnapshot: (timeoutMs) => loggedSnapshot(this.#snapshot, timeoutMs, this.#dependencies.log),
      hasBundle: (digest) => this.#bundles.has(digest),
      putBundle: (digest, code) => this.#bundles.put(digest, code),
      bundleOf: (digest) => this.#bundles.get(digest),
      specOf: (jobId) => this.#log.table.job(jobId)?.spec,
      table: () => this.#log.table,
      schedules: (request, user) => this.#schedules.request(request, user),
      logs: this.#jobLogs,
      events: this.#events,
    });
  }

  /** Stores log lines from a worker or from the leader, and returns whether any was new. */
  #takeLog(entries: readonly JobLogEntry[]): boolean {
    const isNew = this.#clients.jobLog(entries);
    if (isNew) this.#dependencies.watcher?.notice({ type: "logged", entries });
    return isNew;
  }

  #keepLogs(): void {
    if (this.#engine && this.#replicated) this.#jobLogs.keepFailed(this.#surroundings.clock.nowMs());
  }

  #inside(): CoordinatorInside {
    const { replica } = this.#options;
    return {
      id: replica?.id ?? "local",
      peers: this.#replicated?.peers ?? new Map(),
      hostNames: this.#hostNames,
      authenticator: this.#authenticator,
      events: this.#events,
      jobLog: (jobId) => this.#jobLogs.of(jobId),
      describeSchedules: (name) => this.#schedules.describe(name),
      table: () => this.#log.table,
      confirm: () => this.#log.confirm(),
      describeJob: (jobId) => {
        if (this.#engine !== undefined) return this.#engine.describeJob(jobId);
        const job = this.#log.table.job(jobId);
        return job === undefined ? undefined : describeJob(job);
      },
      describeCluster: () => this.#view(),
      awaitsUpgrade: () => this.#network?.awaitsUpgrade ?? false,
      describeWorkers: () => this.#engine?.describeWorkers() ?? [],
      request: (...request) => this.#clients.request(...request),
      schedules: (request, caller) => this.#clients.schedules(request, caller),
      drainWorker: (nameOrId, caller) => this.#clients.drainWorker(nameOrId, caller),
      askWorker: (question, workerId) => this.#checks.questions.ask(question, workerId),
    };
  }

  #membersChanged(): void {
    this.#bundles.membersChanged();
    this.#workers.announce();
  }

  #noteHostNames(): void {
    for (const name of this.#replicated?.hostNames ?? []) this.#hostNames.add(name);
  }
}
