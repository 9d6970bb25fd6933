/** Observes one coordinator and serves the page, its data, metrics and probes. */
import { randomBytes } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type {
  Caller,
  CoordinatorInside,
  CoordinatorWatcher,
  JobVerb,
  NodeLog,
  WatchedEvent,
} from "@fanfold/coordinator";
import { ClusterHistory, type HistoryEvent } from "@fanfold/history";
import { FanfoldError } from "@fanfold/job";
import { describeSchedule, isFinalState, type JobSummary, type SchedulerInput } from "@fanfold/scheduler";
import type { RateLimit, TlsIdentity } from "@fanfold/transport";
import { type Tracer, trace } from "@opentelemetry/api";
import { HistoryFile } from "./history-file.js";
import { originOf } from "./http/access-control.js";
import { EventStreams } from "./http/event-streams.js";
import { HttpSide } from "./http/http-side.js";
import { JobTraces } from "./job-traces.js";
import { credentialSamples, type Expiry } from "./metrics/credential-samples.js";
import { MetricsCounts } from "./metrics/metrics-counts.js";
import { metricsSamples } from "./metrics/metrics-samples.js";
import { metricsText } from "./metrics/metrics-text.js";
import { ReplicaSamples } from "./metrics/replica-samples.js";
import { SyncLatency } from "./metrics/sync-latency.js";
import { askReplicas } from "./peer-replicas.js";
import type { RecentLines } from "./recent-lines.js";
import { WorkerWatch } from "./worker-watch.js";

export interface MonitorOptions {
  /** The folder of the built page. Without it, only the data is served. */
  readonly pageDir?: string;
  readonly version: string;
  /** The file in which the job history survives restarts. Without it, the history starts empty. */
  readonly historyPath?: string;
  readonly expiries?: () => readonly Expiry[];
  /** The TLS settings for HTTPS requests to other replicas. */
  readonly tls?: () => TlsIdentity | undefined;
  /** The rate of HTTP requests per address. */
  readonly requestRate?: RateLimit;
  /** The log for events of jobs, written by the leader. */
  readonly log?: NodeLog;
  /** This coordinator's own log. */
  readonly lines?: RecentLines;
  /** Default: the provider of the OpenTelemetry SDK that the user has set up, if any. */
  readonly tracer?: Tracer;
}

/** How often the cluster is sampled. */
const sampleMs = 1_000;

export class Monitor implements CoordinatorWatcher {
  readonly #options: MonitorOptions;
  readonly #startedMs = Date.now();
  readonly #source = randomBytes(6).toString("hex");
  readonly #counts = new MetricsCounts(this.#startedMs);
  readonly #sync = new SyncLatency();
  readonly #samples = new ReplicaSamples(this.#sync);
  readonly #workers = new WorkerWatch();
  readonly #history: ClusterHistory;
  #file: HistoryFile | undefined;
  readonly #streams: EventStreams;
  readonly #traces: JobTraces;
  #inside!: CoordinatorInside;
  #http!: HttpSide;
  #sampledMs = 0;
  #beatMs = 0;
  #intervalMs = 0;
  #loopLagMs = 0;

  constructor(options: MonitorOptions) {
    this.#options = options;
    const tracer = options.tracer ?? trace.getTracer("fanfold", options.version);
    this.#traces = new JobTraces(tracer, (jobId) => this.#inside.describeJob(jobId));
    this.#history = new ClusterHistory({
      isKnown: (jobId) => this.#inside.table().job(jobId) !== undefined,
      stageOf: (jobId, stage) => this.#inside.table().job(jobId)?.spec.plan.stages[stage],
      attemptEnded: (end) => {
        this.#counts.attemptEnded(end);
        // Trace only new attempts. Those that are replayed from the log after a restart have been traced
        // already.
        if (end.endMs >= this.#startedMs && this.#isLeader()) this.#traces.attemptEnded(end);
      },
      attemptsChanged: (jobId) => this.#streams.attemptsChanged(jobId),
      eventAdded: (event) => {
        this.#streams.eventAdded(event);
        this.#logEvent(event);
      },
    });
    this.#streams = new EventStreams({
      leadership: () => this.#leadership(),
      hello: () => ({ source: this.#source, ...this.#whoAnswers() }),
      cluster: () => this.#clusterNews(),
      jobs: () => this.#jobs(),
      job: (jobId) => this.#inside.describeJob(jobId),
      attemptsVersion: (jobId) => this.#history.job(jobId)?.attempts.version ?? 0,
      eventsAfter: (id) => this.#history.events(undefined, id),
    });
  }

  start(inside: CoordinatorInside): void {
    this.#inside = inside;
    const { historyPath, log } = this.#options;
    if (historyPath !== undefined)
      this.#file = new HistoryFile(historyPath, { history: this.#history, events: inside.events, log });
    this.#file?.read();
    const { pageDir, tls, requestRate } = this.#options;
    this.#http = new HttpSide(
      {
        ownId: inside.id,
        authenticator: inside.authenticator,
        hostNames: inside.hostNames,
        peers: () => [...inside.peers].filter(([id]) => id !== inside.id).map(([, url]) => url),
        pageDir,
        tls,
        requestRate,
      },
      {
        history: this.#history,
        jobLog: (jobId) => inside.jobLog(jobId),
        source: this.#source,
        version: this.#options.version,
        ownId: inside.id,
        streams: this.#streams,
        cluster: () => inside.describeCluster(),
        jobs: () => this.#jobs(),
        job: (jobId) => inside.describeJob(jobId),
        schedules: (name) => inside.describeSchedules(name),
        changeSchedule: async (name, action, caller, run) =>
          (await inside.schedules({ type: "changeSchedule", name, action, ...run }, caller))[0],
        record: (jobId) => inside.table().job(jobId),
        workers: () => this.#workers.views(inside.describeWorkers(), Date.now()),
        replica: () => this.#samples.view(inside.describeCluster(), inside.id),
        replicas: () => this.#replicas(),
        leaderUrl: () => this.#leaderUrl(),
        confirm: () => inside.confirm(),
        isReady: (isForRollout) =>
          inside.describeCluster().leader !== null || (isForRollout && inside.awaitsUpgrade()),
        metricsText: () => this.#metricsText(),
        log: () => this.#options.lines?.view() ?? { entries: [] },
        workerUrl: (workerId) => this.#workers.urlOf(workerId),
        replicaUrl: (id) => inside.peers.get(id),
        control: (...request) => this.#control(...request),
        drainWorker: (nameOrId, caller) => inside.drainWorker(nameOrId, caller),
        askWorker: (question, workerId) => inside.askWorker(question, workerId),
        answered: (route, status) => this.#counts.answered(route, status),
      },
    );
  }

  notice(event: WatchedEvent): void {
    const nowMs = Date.now();
    switch (event.type) {
      case "told":
        this.#told(event.input, nowMs);
        break;
      case "ordered":
        if (event.effect.type === "assignTask")
          this.#history.assigned(event.effect.workerId, event.effect.assignment, nowMs);
        if (event.effect.type === "stopAttempt")
          this.#history.stopOrdered(event.effect.workerId, event.effect.attempt, nowMs);
        if (event.effect.type === "workerQuarantined")
          this.#history.quarantined(event.effect.workerId, event.effect.quarantine, nowMs);
        if (event.effect.type === "quarantineEnded")
          this.#history.quarantineEnded(event.effect.workerId, nowMs);
        if (event.effect.type === "jobChanged") this.#streams.jobChanged(event.effect.jobId);
        break;
      case "logged":
        this.#streams.jobLog(event.entries);
        break;
      case "hostLoad":
        this.#workers.noteLoad(event.workerId, event.load);
        break;
      case "synced":
        this.#sync.note(event.elapsedMs);
        break;
      case "linkCut":
        this.#counts.linkCut(event.cut.why);
        break;
      case "beat":
        this.#beat(nowMs);
        break;
    }
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    this.#http.serve(request, response);
  }

  async close(): Promise<void> {
    this.#streams.close();
    await this.#file?.close();
  }

  #told(input: SchedulerInput, nowMs: number): void {
    this.#history.observe(input, nowMs);
    this.#workers.observe(input, nowMs);
    if (input.type !== "decided") return;
    for (const event of input.events) {
      if (event.type === "jobRolledBack") this.#counts.rolledBack(input.command.atMs);
      if (event.type !== "jobStateChanged") continue;
      if (isFinalState(event.state)) {
        this.#counts.jobEnded(event.state, input.command.atMs);
        this.#trace(event.jobId);
      }
      this.#streams.jobChanged(event.jobId);
    }
  }

  /**
   * Completes the trace of a finished job, if this replica is the leader. It waits one turn of the event loop, so
   * that the job table has applied all changes of the job's end.
   */
  #trace(jobId: string): void {
    if (!this.#isLeader()) return;
    setImmediate(() => {
      const job = this.#inside.describeJob(jobId);
      if (job !== undefined) this.#traces.jobEnded(job);
    });
  }

  #isLeader(): boolean {
    return this.#inside.describeCluster().isLeader;
  }

  /** Updates the traces of running jobs, so that a job that hangs has its spans up to now. */
  #followTraces(nowMs: number): void {
    if (!this.#isLeader()) {
      this.#traces.leave(nowMs);
      return;
    }
    for (const { id, isFinished } of this.#inside.table().jobs()) {
      const job = isFinished || !this.#traces.follows(id) ? undefined : this.#inside.describeJob(id);
      if (job !== undefined) this.#traces.look(job);
    }
  }

  #logEvent({ kind, level, jobId, atMs, text, attempt }: HistoryEvent): void {
    const { log } = this.#options;
    // Only the leader logs events, and it skips old ones that are replayed from the Paxos log after a
    // restart.
    if (log === undefined || atMs < this.#startedMs || !this.#inside.describeCluster().isLeader) return;
    log[level]({ event: kind, ...(jobId === null ? {} : { job: jobId }), ...attempt }, text);
  }

  #beat(nowMs: number): void {
    const elapsedMs = performance.now() - this.#beatMs;
    // Take the shortest interval so far as the timer's period. Any time beyond it is event loop lag.
    this.#intervalMs = this.#intervalMs === 0 ? elapsedMs : Math.min(this.#intervalMs, elapsedMs);
    this.#loopLagMs = this.#beatMs === 0 ? 0 : Math.max(0, elapsedMs - this.#intervalMs);
    this.#beatMs = performance.now();
    if (nowMs - this.#sampledMs < sampleMs) return;
    this.#sampledMs = nowMs;
    this.#samples.take(this.#inside.describeCluster(), nowMs);
    this.#followTraces(nowMs);
    this.#file?.beat(performance.now());
  }

  /** Returns the jobs, newest first. */
  #jobs(): JobSummary[] {
    const ids = [...this.#inside.table().jobs()].map(({ id }) => id).reverse();
    return ids.flatMap((id) => this.#inside.describeJob(id) ?? []);
  }

  #whoAnswers(): { replica: string; isLeader: boolean; leader: string | null } {
    const { isLeader, leader } = this.#inside.describeCluster();
    return { replica: this.#inside.id, isLeader, leader };
  }

  #clusterNews(): object {
    const workers = this.#workers.views(this.#inside.describeWorkers(), Date.now());
    return { cluster: this.#inside.describeCluster(), workers, gone: this.#history.goneWorkers() };
  }

  /** Returns a text that changes when the leader does. Streams then end and start again at the new leader. */
  #leadership(): string {
    const { isLeader, leader, epoch } = this.#inside.describeCluster();
    return isLeader ? `leads ${epoch}` : `follows ${leader ?? "nobody"}`;
  }

  #leaderUrl(): string | undefined {
    const { leader, isLeader } = this.#inside.describeCluster();
    return isLeader || leader === null || leader === this.#inside.id
      ? undefined
      : this.#inside.peers.get(leader);
  }

  #replicas(): ReturnType<typeof askReplicas> {
    const { id, peers, authenticator } = this.#inside;
    const token =
      authenticator.signer?.create({ role: "read-only", ttlMs: 120_000, nowMs: Date.now() }) ?? "";
    const cluster = this.#inside.describeCluster();
    const others = cluster.replicas
      .filter((replica) => replica.id !== id && replica.reachable && peers.has(replica.id))
      .map((replica) => originOf(peers.get(replica.id) ?? ""));
    return askReplicas(this.#samples.view(cluster, id), others, { token, ca: this.#options.tls?.()?.ca });
  }

  async #control(
    verb: JobVerb,
    jobId: string,
    caller: Caller,
    isConfirmed: boolean,
  ): Promise<{ jobId: string; isNew: boolean }> {
    const outcome = await this.#inside.request(verb, jobId, caller, isConfirmed);
    if (!outcome.ok) throw FanfoldError.fromReport(outcome.error);
    return { jobId: outcome.jobId, isNew: outcome.isNew };
  }

  #metricsText(): string {
    return metricsText(
      [
        ...credentialSamples(this.#options.expiries?.() ?? []),
        ...metricsSamples({
          counts: this.#counts,
          sync: this.#sync,
          cluster: this.#inside.describeCluster(),
          jobs: this.#jobs(),
          schedules: this.#inside
            .table()
            .schedules.all()
            .map((each) => describeSchedule(each, this.#inside.table())),
          notices: this.#inside.table().notices.pending.length,
          workers: this.#workers.views(this.#inside.describeWorkers(), Date.now()),
          terms: this.#history.terms.length,
          streams: this.#streams.size,
          loopLagMs: this.#loopLagMs,
          startedMs: this.#startedMs,
        }),
      ],
      "coordinators",
    );
  }
}
