/**
 * Answers HTTP requests on a coordinator's WebSocket port: the page, its data as JSON, and server-sent events. The
 * router checks each request, which is then answered by the leader or by this replica.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Caller, JobVerb } from "@fanfold/coordinator";
import { FanfoldError } from "@fanfold/job";
import type { BackfillDays, DaemonLogView, ScheduleAction } from "@fanfold/protocol";
import type { ScheduleSummary } from "@fanfold/scheduler";
import type { Peer, RateLimit, TlsIdentity } from "@fanfold/transport";
import { type AccessControlOptions, originOf } from "./access-control.js";
import type { EventStreams } from "./event-streams.js";
import { streamsMax } from "./event-streams.js";
import { forward, forwardedHeader } from "./forwarding.js";
import { type ProfileSources, profileAnswerMsMax, profileJob } from "./job-profile.js";
import { answerJson } from "./json-answer.js";
import { PageFiles } from "./page-files.js";
import { Query } from "./query.js";
import { RequestRouter } from "./request-router.js";
import { type FoundRoute, httpRoutes } from "./routes.js";
import type { ViewSources } from "./views.js";
import { viewOf } from "./views.js";

export interface HttpSideOptions extends AccessControlOptions {
  readonly ownId: string;
  /** The folder of the built page. */
  readonly pageDir: string | undefined;
  /** The limit on requests per client address; default `requestRate`. */
  readonly requestRate?: RateLimit | undefined;
  /** The TLS settings for HTTPS requests to other replicas. */
  readonly tls?: (() => TlsIdentity | undefined) | undefined;
}

export interface HttpSideDependencies extends ViewSources, ProfileSources {
  readonly streams: EventStreams;
  /** The URL of the leader, if another replica leads. */
  leaderUrl(): string | undefined;
  /** A rollout replaces the next coordinator only when this one is ready, so waiting for that must count as ready. */
  isReady(isForRollout: boolean): boolean;
  /** Resolves when this replica's state is known to be current. @throws `NOT_LEADER` */
  confirm(): Promise<void>;
  metricsText(): string;
  /** Resolves with the changed job; for `retry`, with the new one. */
  control(
    verb: JobVerb,
    jobId: string,
    caller: Caller,
    isConfirmed: boolean,
  ): Promise<{ readonly jobId: string; readonly isNew: boolean }>;
  drainWorker(nameOrId: string, caller: Caller): readonly string[];
  changeSchedule(
    name: string,
    action: ScheduleAction,
    caller: Caller,
    run: { readonly backfill?: BackfillDays; readonly isConfirmed?: true },
  ): Promise<ScheduleSummary | undefined>;
  answered(route: string, status: number): void;
  log(): DaemonLogView;
  workerUrl(workerId: string): string | undefined;
  replicaUrl(id: string): string | undefined;
}

/** The lifetime of a token for requests to workers. It is long enough for one request. */
const workerTokenTtlMs = 10_000;
/** How long a leader without a lease may take to reach a quorum. After that, it cannot confirm that it is still the leader. */
const confirmTimeoutMs = 2_000;
/**
 * The response header that says how current an answer is. `linearizable` means that it is current. `stale` means
 * that no leader could confirm that, and the answer is the state of the replica in `fanfold-replica`.
 */
const consistencyHeader = "fanfold-consistency";

export class HttpSide {
  readonly #options: HttpSideOptions;
  readonly #dependencies: HttpSideDependencies;
  readonly #router: RequestRouter;
  readonly #page: PageFiles;

  constructor(options: HttpSideOptions, dependencies: HttpSideDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    const exposedHeaders = ["fanfold-replica", consistencyHeader];
    this.#router = new RequestRouter(
      { ...options, routes: httpRoutes, exposedHeaders },
      {
        answer: (...asked) => this.#answer(...asked),
        answered: (route, status) => dependencies.answered(route, status),
        readiness: (query) => (dependencies.isReady(query.has("rollout")) ? "ok" : "no leader"),
        metricsText: () => dependencies.metricsText(),
        log: () => dependencies.log(),
      },
    );
    this.#page = new PageFiles(options.pageDir, options.peers);
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    this.#router.serve(request, response);
  }

  async #answer(
    found: FoundRoute,
    search: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { ownId, tls } = this.#options;
    const leaderUrl = this.#dependencies.leaderUrl();
    const isMine = !found.route.isLeaders || request.headers[forwardedHeader] !== undefined;
    if (!isMine && leaderUrl !== undefined) {
      const token = this.#tokenInPlaceOfCertificate(request);
      const timeoutMs = found.route.name === "profile" ? profileAnswerMsMax : undefined;
      const target = { origin: originOf(leaderUrl), token, ownId, tls: tls?.(), timeoutMs };
      if (await forward(target, request, response)) return;
    }
    response.setHeader("fanfold-replica", ownId);
    const query = new Query(search);
    switch (found.route.name) {
      case "page":
        await this.#page.answer(found.route.path, request, response);
        return;
      case "me":
        query.refuseOthers();
        answerJson(response, 200, this.#router.access.whoAsks(request));
        return;
      case "workerLog":
        await this.#logOf("worker", found.params["worker"] ?? "", request, response);
        return;
      case "replicaLog":
        await this.#logOf("coordinator", found.params["replica"] ?? "", request, response);
        return;
      case "stream":
        this.#stream(query, request, response);
        return;
      case "cancel":
      case "pause":
      case "resume":
      case "retry":
      case "drain":
      case "changeSchedule":
        answerJson(response, 200, await this.#change(found, this.#callerOf(request), query));
        return;
      case "profile":
        await this.#dependencies.confirm();
        answerJson(response, 200, await profileJob(found.params["job"] ?? "", query, this.#dependencies));
        return;
      default:
        if (found.route.isLeaders) {
          const isCurrent = await this.#isCurrent();
          response.setHeader(consistencyHeader, isCurrent ? "linearizable" : "stale");
        }
        answerJson(response, 200, await viewOf(found, query, this.#dependencies));
    }
  }

  async #change({ route, params }: FoundRoute, caller: Caller, query: Query): Promise<object | undefined> {
    const isRun = route.path.endsWith("/run");
    const backfill = isRun ? backfillIn(query) : undefined;
    const isConfirmed =
      (isRun || route.name === "retry" || route.name === "resume") && query.text("yes") === "true";
    query.refuseOthers();
    const { job = "", worker = "", schedule = "" } = params;
    if (route.name === "drain") return { workerIds: this.#dependencies.drainWorker(worker, caller) };
    if (route.name !== "changeSchedule")
      return await this.#dependencies.control(route.name as JobVerb, job, caller, isConfirmed);
    return await this.#dependencies.changeSchedule(
      schedule,
      route.path.split("/").at(-1) as ScheduleAction,
      caller,
      backfill ? { backfill } : isConfirmed ? { isConfirmed } : {},
    );
  }

  /**
   * Returns the authenticated caller.
   * @throws `UNAUTHORIZED` if the caller's credentials have become invalid since the router checked them
   */
  #callerOf(request: IncomingMessage): Peer {
    const peer = this.#options.authenticator.identify(request);
    if (peer === undefined) throw new FanfoldError("UNAUTHORIZED", "The token has expired.");
    return peer;
  }

  /**
   * Returns a token for a caller that authenticated with a certificate, which cannot be forwarded to another
   * coordinator.
   */
  #tokenInPlaceOfCertificate(request: IncomingMessage): string | undefined {
    if (request.headers.authorization !== undefined) return undefined;
    const { role, name, grant } = this.#callerOf(request);
    if (role === "admin") return undefined;
    const wish = { role, grant, ttlMs: workerTokenTtlMs, nowMs: Date.now() };
    return this.#options.authenticator.signer?.create(name === undefined ? wish : { ...wish, name });
  }

  /**
   * Returns whether this replica's state is current. It relies on the leader's lease, which costs nothing, or
   * else on a round of consensus.
   */
  #isCurrent(): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), confirmTimeoutMs);
      this.#dependencies
        .confirm()
        .then(
          () => resolve(true),
          () => resolve(false),
        )
        .finally(() => clearTimeout(timer));
    });
  }

  /** Gets the log from the daemon itself. @throws `USAGE`, `WORKER_UNKNOWN`, `CONNECTION_LOST`, `UNAUTHORIZED` */
  async #logOf(
    role: "worker" | "coordinator",
    id: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { ownId, tls } = this.#options;
    if (role === "coordinator" && id === ownId) {
      answerJson(response, 200, this.#dependencies.log());
      return;
    }
    const url = role === "worker" ? this.#dependencies.workerUrl(id) : this.#dependencies.replicaUrl(id);
    if (url === undefined) {
      throw role === "worker"
        ? new FanfoldError("WORKER_UNKNOWN", `No worker ${id} is connected.`)
        : new FanfoldError("USAGE", `There is no coordinator ${id} in this cluster.`);
    }
    const token = role === "worker" ? this.#tokenForWorkers() : this.#tokenInPlaceOfCertificate(request);
    const target = { origin: originOf(url), path: "/v1/log", believedRole: role, token, ownId, tls: tls?.() };
    if (await forward(target, request, response)) return;
    throw new FanfoldError("CONNECTION_LOST", `${id} does not answer at ${url}.`);
  }

  /**
   * Creates a token for requests to workers. A worker chooses its own address, so a hijacked one must not get the
   * caller's token, which may be the cluster's secret.
   */
  #tokenForWorkers(): string {
    const { authenticator, ownId } = this.#options;
    const request = { role: "read-only", ttlMs: workerTokenTtlMs, name: ownId, nowMs: Date.now() } as const;
    const token = authenticator.signer?.create(request);
    if (token !== undefined) return token;
    throw new FanfoldError(
      "UNAUTHORIZED",
      "This coordinator does not have the cluster's secret, and cannot query workers.",
    );
  }

  #stream(query: Query, request: IncomingMessage, response: ServerResponse): void {
    const jobId = query.text("job");
    query.refuseOthers();
    if (this.#dependencies.streams.size >= streamsMax)
      throw new FanfoldError("LIMIT_EXCEEDED", `The limit of ${streamsMax} event streams has been reached.`);
    response.writeHead(200, {
      "content-type": "text/event-stream; charset=utf-8",
      "cache-control": "no-store",
      "x-accel-buffering": "no",
    });
    response.flushHeaders();
    const lastId = request.headers["last-event-id"];
    this.#dependencies.streams.open(response, jobId, typeof lastId === "string" ? lastId : undefined);
  }
}

function backfillIn(query: Query): BackfillDays | undefined {
  const [from, to] = [query.text("from"), query.text("to")];
  if (!from && !to) return undefined;
  return { from: from || to!, to: to || from!, isConfirmed: query.text("yes") === "true" };
}
