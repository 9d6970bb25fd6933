/** Serves workers: their links and heartbeats, and the decision that a worker is lost. */

import {
  type ClusterMembers,
  type CoordinatorToWorker,
  coordinatorCodec,
  type HostLoad,
  type JobLogEntry,
  type Probed,
  type QuestionAnswered,
  servedProtocols,
  type WorkerToCoordinator,
} from "@fanfold/protocol";
import { PhiAccrual, type SchedulerInput, type WorkerInfo } from "@fanfold/scheduler";
import {
  type Authenticator,
  type Clock,
  isSealed,
  Lateness,
  type Link,
  type LinkHandlers,
  type Peer,
  type Route,
} from "@fanfold/transport";
import { ClockSkew } from "../peers/clock-skew.js";
import type { ClusterSnapshot } from "../peers/cluster-snapshot.js";
import type { NodeLog, WorkerContacts } from "../ports.js";
import { assignmentFor } from "../upgrade-peers.js";
import { pagedWorkerLink } from "./paged-worker-link.js";
import { ReachChecks } from "./reach-checks.js";
import { SegmentTokens } from "./segment-tokens.js";
import { type Hello, helloRefusal, schedulerInputOf } from "./worker-inputs.js";
import { WorkerPatience } from "./worker-patience.js";
import type { Session } from "./worker-session.js";

export const workerPath = "/v1/worker";

/** A worker counts as lost at this value of phi, which means a chance of 10^-8 that it is only late. */
const deadPhi = 8;
/** A silence below this fraction of the lease is never suspicious, however regular a worker was before. */
const patienceShare = 0.5;

/** A heartbeat interval this many times too long means that this process was paused, not the workers. */
const frozenIntervals = 4;
/** A worker is late after this many heartbeat intervals of silence. */
const lateIntervals = 3;
const searchLinkMs = 4_000;

export interface WorkerServiceOptions {
  readonly token: string;
  readonly heartbeatIntervalMs: number;
  /**
   * A worker that is silent for this long counts as lost, or earlier if it used to be more regular. It may run as
   * long without hearing from the coordinator.
   */
  readonly leaseMs: number;
  /** A worker whose link has broken may reconnect within this time without consequences. */
  readonly reconnectGraceMs: number;
}

export interface WorkerServiceDependencies {
  readonly log: NodeLog;
  readonly clock: Clock;
  readonly snapshot: ClusterSnapshot;
  /** The epoch of the current term; `undefined` if this coordinator does not lead. */
  epoch(): number | undefined;
  /** Returns the cluster's members. The cluster's name is known whenever there is an epoch. */
  members(): ClusterMembers;
  /** Resolves if a quorum follows this coordinator. */
  confirmLeading(): Promise<void>;
  onProbed(workerId: string, answer: Probed): void;
  onAnswered(workerId: string, answer: QuestionAnswered): void;
  /** Describes the current leader, for messages. */
  leaderText(): string;
  handle(input: SchedulerInput): void;
  onJobLog(entries: readonly JobLogEntry[]): void;
  onHostLoad(workerId: string, load: HostLoad): void;
  bundleOf(digest: string): Promise<Uint8Array | undefined>;
  /** Creates the tokens with which workers fetch from each other. Without it, they use their own. */
  readonly authenticator?: Authenticator;
}

export class WorkerService {
  readonly #options: WorkerServiceOptions;
  readonly #dependencies: WorkerServiceDependencies;
  readonly #sessions = new Map<string, Session>();
  /** Links on which workers wait for this coordinator to lead, and since when. */
  readonly #awaiting = new Map<Link<CoordinatorToWorker>, number>();
  readonly #tokens: SegmentTokens;
  readonly #patience: WorkerPatience;
  readonly reach: ReachChecks;
  #beatMs = Number.NEGATIVE_INFINITY;

  constructor(options: WorkerServiceOptions, dependencies: WorkerServiceDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#tokens = new SegmentTokens(dependencies.authenticator, dependencies.clock);
    this.#patience = new WorkerPatience(options.leaseMs);
    this.reach = new ReachChecks({
      clock: dependencies.clock,
      workers: () => this.workers(),
      send: (workerId, probe) => this.send(workerId, { ...probe, epoch: dependencies.epoch() ?? 0 }),
      onChange: (workerId, reach) => {
        if (reach === "edge")
          dependencies.log.info(
            { worker: workerId },
            "worker accepts no incoming connections: it runs as an edge worker",
          );
        dependencies.handle({ type: "reachChanged", workerId, reach });
      },
    });
  }

  route(): Route {
    return {
      path: workerPath,
      token: this.#options.token,
      access: "work",
      protocols: servedProtocols,
      accept: (upgrade, peer) =>
        upgrade<WorkerToCoordinator, CoordinatorToWorker>(coordinatorCodec, (link) =>
          pagedWorkerLink(link, this.#dependencies, (paged) => this.#accept(paged, peer)),
        ),
    };
  }

  /**
   * Sends an order. An order for a worker that is away is dropped: the worker gets a new one when it reconnects, or
   * another worker gets its tasks.
   */
  send(workerId: string, order: CoordinatorToWorker): void {
    this.#sessions.get(workerId)?.link?.send(order);
  }

  /** Assigns a task, with the token that lets it fetch map outputs of its own job only. */
  assign(workerId: string, order: Extract<CoordinatorToWorker, { type: "assignTask" }>): void {
    const { reads, attempt } = order.assignment;
    const segmentsToken = reads === undefined ? undefined : this.#tokens.ofJob(attempt.jobId);
    const assignment = assignmentFor(this.#sessions.get(workerId)?.info.release, order.assignment);
    this.send(workerId, { ...order, assignment, ...(segmentsToken !== undefined && { segmentsToken }) });
  }

  /** Returns the workers with a link. */
  connected(): readonly string[] {
    return [...this.#sessions].flatMap(([workerId, { link }]) => (link === undefined ? [] : [workerId]));
  }

  get contacts(): WorkerContacts {
    const nowMs = this.#dependencies.clock.elapsedMs();
    const heard = [...this.#sessions.values()].filter((session) => !this.#isLate(session, nowMs)).length;
    // A worker that searches opens a new link every few seconds. An older one may lead to a machine that is gone.
    const askedSinceMs = nowMs - searchLinkMs;
    return {
      heard,
      searching: [...this.#awaiting.values()].filter((askedMs) => askedMs >= askedSinceMs).length,
    };
  }

  workers(): readonly WorkerInfo[] {
    return [...this.#sessions.values()].map((session) => session.info);
  }

  runningOn(workerId: string): number {
    return this.#sessions.get(workerId)?.running ?? 0;
  }

  versionOf(workerId: string): string | undefined {
    return this.#sessions.get(workerId)?.version;
  }

  skewOf(workerId: string): ClockSkew["field"] {
    return this.#sessions.get(workerId)?.skew.field ?? {};
  }

  /** Returns the suspicion level (phi) of a worker: 0 if it has just been heard. */
  phiOf(workerId: string, nowMs: number): number {
    const session = this.#sessions.get(workerId);
    return session === undefined ? Number.POSITIVE_INFINITY : this.#phiOf(session, nowMs);
  }

  /** Tells the workers with this name or id to drain, and returns their ids. */
  drain(nameOrId: string): string[] {
    const chosen = [...this.#sessions.values()].filter(
      ({ info: { name, workerId } }) => name === nameOrId || workerId === nameOrId,
    );
    const epoch = this.#dependencies.epoch() ?? 0;
    for (const { link } of chosen) link?.send({ type: "drain", epoch });
    return chosen.map(({ info }) => info.workerId);
  }

  /** The time that is added to timeouts because the cluster is overloaded. */
  get slackMs(): number {
    return this.#patience.slackMs;
  }

  #isLate({ heardMs }: Session, nowMs: number): boolean {
    return nowMs - heardMs > lateIntervals * this.#options.heartbeatIntervalMs;
  }

  /** Any message counts as a sign of life, not only heartbeats. */
  #phiOf({ detector, heardMs }: Session, nowMs: number): number {
    const atMs = nowMs - this.slackMs;
    return atMs - heardMs < this.#options.leaseMs * patienceShare ? 0 : detector.phi(atMs);
  }

  /** Checks all workers. Called once per heartbeat interval, with the slack that the coordinators' own lateness calls for. */
  beat(nowMs: number, ownSlackMs = 0): void {
    const epoch = this.#dependencies.epoch();
    // If this process was stopped, it has heard no one, and reads the messages of that time only after this check.
    const wasFrozen = nowMs - this.#beatMs > frozenIntervals * this.#options.heartbeatIntervalMs;
    this.#beatMs = nowMs;
    const sessions = [...this.#sessions.values()];
    for (const session of sessions) {
      const heardBytes = session.link?.receivedBytes ?? session.heardBytes;
      if (heardBytes !== session.heardBytes) session.heardMs = nowMs;
      session.heardBytes = heardBytes;
    }
    const late = new Set(sessions.filter((each) => each.link !== undefined && this.#isLate(each, nowMs)));
    const workers = sessions.map((each) => ({ slackMs: each.lateness.slackMs, isLate: late.has(each) }));
    this.#patience.update(workers, ownSlackMs, nowMs);
    // If most workers are silent while the coordinators are on time, this coordinator may be cut off from
    // them.
    const isCutOff = !wasFrozen && ownSlackMs === 0 && 2 * late.size > sessions.length;
    for (const session of sessions) {
      const isDead = !wasFrozen && this.#phiOf(session, nowMs) >= deadPhi;
      if (isDead) this.#giveUp(session, "it has been silent for too long");
      else if (epoch !== undefined) {
        const unheard = isCutOff && late.has(session) && { isUnheard: true };
        session.link?.send({ type: "heartbeat", epoch, slackMs: this.slackMs, ...unheard });
        this.#giveCredentials(session, epoch);
      }
    }
    this.reach.tick();
  }

  /** Gives all workers the key and the tokens of a new secret, and the revoked grants. */
  renewCredentials(): void {
    this.#tokens.forget();
    for (const session of this.#sessions.values()) {
      session.credentialsMs = Number.NEGATIVE_INFINITY;
      this.#giveCredentials(session, this.#dependencies.epoch() ?? 0);
    }
  }

  #giveCredentials(session: Session, epoch: number): void {
    if (this.#tokens.isFresh(session.credentialsMs)) return;
    session.credentialsMs = this.#dependencies.clock.nowMs();
    const credentials = this.#tokens.credentialsOf(session.info.workerId, session.grant);
    if (credentials !== undefined) session.link?.send({ ...credentials, epoch });
  }

  /** Sends the members to all workers, also to those that wait for a leader. Call it when they change or a term begins. */
  announce(): void {
    for (const link of this.#awaiting.keys()) this.#announceTo(link);
    for (const { link } of this.#sessions.values()) if (link !== undefined) this.#announceTo(link);
  }

  #announceTo(link: Link<CoordinatorToWorker>): void {
    link.send({
      type: "members",
      cluster: this.#dependencies.members(),
      epoch: this.#dependencies.epoch() ?? 0,
    });
  }

  /** Sends all workers to the next leader, which will learn from them what they run. */
  dismiss(why: string): void {
    const sessions = [...this.#sessions.values()];
    this.#sessions.clear();
    this.reach.clear();
    for (const session of sessions) {
      session.endGrace?.();
      this.#dependencies.snapshot.workerLost(session.info.workerId, why);
      // The link closes only when the worker's answer arrives, which a leader that is cut off never gets.
      if (session.link !== undefined) this.#announceTo(session.link);
      session.link?.close(why);
    }
  }

  #accept(link: Link<CoordinatorToWorker>, peer: Peer): LinkHandlers<WorkerToCoordinator> {
    let session: Session | undefined;
    return {
      onMessage: (message) => {
        if (message.type === "awaitLeader") {
          this.#awaiting.set(link, this.#dependencies.clock.elapsedMs());
          this.#announceTo(link);
          return;
        }
        if (message.type === "workerHello") {
          this.#greet(message, link, peer, (isRolledBack) => {
            session = this.#welcome(message, link, { isRolledBack, grant: peer.grant });
          });
          return;
        }
        if (session === undefined || session.link !== link) {
          link.close("the handshake must come first");
          return;
        }
        session.heardMs = this.#dependencies.clock.elapsedMs();
        if (this.#dependencies.snapshot.heardWorker(session.info.workerId, message)) return;
        if (message.type === "heartbeat") {
          session.version = message.load?.versions?.fanfold ?? session.version;
          session.running = message.progress.length;
          session.detector = session.detector.heard(session.heardMs);
          session.lateness.note(session.heardMs, this.#options.heartbeatIntervalMs);
          if (message.clockMs !== undefined) session.skew.heard(message.clockMs);
        }
        this.#take(session.info.workerId, message, link);
      },
      onClose: (reason) => {
        this.#awaiting.delete(link);
        if (session !== undefined && session.link === link) this.#linkLost(session, reason);
      },
    };
  }

  #greet(
    hello: Hello,
    link: Link<CoordinatorToWorker>,
    peer: Peer,
    welcome: (isRolledBack: boolean) => void,
  ): void {
    const refusal = helloRefusal(hello, peer, this.#sessions.get(hello.worker.workerId)?.info);
    if (refusal !== undefined) {
      link.close(refusal);
      return;
    }
    const { followed } = hello;
    const { epoch, members, confirmLeading, leaderText } = this.#dependencies;
    const isBehind =
      followed?.clusterId === members().clusterId && followed.epoch > (epoch() ?? Number.POSITIVE_INFINITY);
    // Either this leader has been replaced and does not know it, or the log was restored from an older copy.
    // Only a quorum can tell.
    if (isBehind)
      confirmLeading().then(
        () => link.isOpen && welcome(true),
        () => link.close(leaderText()),
      );
    else welcome(false);
  }

  #welcome(
    hello: Hello,
    link: Link<CoordinatorToWorker>,
    { isRolledBack, grant }: Pick<Peer, "grant"> & { readonly isRolledBack: boolean },
  ): Session | undefined {
    const epoch = this.#dependencies.epoch();
    this.#announceTo(link);
    if (epoch === undefined) {
      link.close(this.#dependencies.leaderText());
      return undefined;
    }
    const { heartbeatIntervalMs, leaseMs } = this.#options;
    const clusterId = this.#dependencies.members().clusterId ?? "";
    const welcome = { type: "welcome", clusterId, epoch, heartbeatIntervalMs, leaseMs } as const;
    // The worker drops what it has of the other log, and says hello again.
    if (isRolledBack || (hello.followed !== undefined && hello.followed.clusterId !== clusterId)) {
      link.send({ ...welcome, snapshots: [], isRolledBack });
      return undefined;
    }
    const { workerId } = hello.worker;
    const known = this.#sessions.get(workerId);
    known?.endGrace?.();
    const { snapshot } = this.#dependencies;
    if (known?.link !== undefined) {
      const why = "replaced by a newer connection";
      snapshot.workerLost(workerId, why);
      const { link: older } = known;
      // Messages that still arrive over the old link must not be taken for messages of the new one.
      known.link = undefined;
      older.close(why);
    }
    snapshot.workerComes(workerId, hello);
    const session: Session = {
      credentialsMs: Number.NEGATIVE_INFINITY,
      info: { ...hello.worker, release: hello.protocolVersion },
      grant,
      link,
      detector: this.#detector(),
      lateness: known?.lateness ?? new Lateness(),
      skew:
        known?.skew ?? new ClockSkew(`worker ${workerId}`, this.#dependencies.clock, this.#dependencies.log),
      heardMs: this.#dependencies.clock.elapsedMs(),
      heardBytes: link.receivedBytes,
      running: 0,
      endGrace: undefined,
    };
    this.#sessions.set(workerId, session);
    link.send({ ...welcome, snapshots: snapshot.names });
    snapshot.workerJoined(workerId, (order) => link.send(order));
    this.#giveCredentials(session, epoch);
    this.#dependencies.log.info({ worker: workerId, slots: hello.worker.slots }, "worker joined");
    const [worker, { running, heldJobs, heldOutputs }] = [session.info, hello];
    const reach = this.reach.joined(worker);
    this.#dependencies.handle({ type: "workerJoined", worker, reach, running, heldJobs, heldOutputs });
    return session;
  }

  #take(workerId: string, message: WorkerToCoordinator, link: Link<CoordinatorToWorker>): void {
    const epoch = this.#dependencies.epoch() ?? 0;
    switch (message.type) {
      case "heartbeat":
        if (message.load !== undefined) this.#dependencies.onHostLoad(workerId, message.load);
        break;
      case "answered":
        this.#dependencies.onAnswered(workerId, message);
        break;
      case "probed":
        if (message.step === "reach") this.reach.answered(workerId, message);
        else this.#dependencies.onProbed(workerId, message);
        break;
      case "leaving":
        this.#leave(workerId);
        break;
      case "getBundle": {
        const { digest } = message;
        void this.#dependencies.bundleOf(digest).then((code) => {
          const bundle = { type: "bundle" as const, epoch, digest };
          if (code !== undefined && link.isExposed && isSealed(code))
            link.send({ ...bundle, needsTls: true });
          else link.send(code === undefined ? bundle : { ...bundle, code });
        });
        break;
      }
      case "jobLog":
        this.#dependencies.onJobLog(message.entries);
        break;
    }
    const input = schedulerInputOf(workerId, message, epoch);
    if (input !== undefined) this.#dependencies.handle(input);
  }

  #detector(): PhiAccrual {
    const { heartbeatIntervalMs, leaseMs } = this.#options;
    return PhiAccrual.start(
      {
        firstIntervalMs: heartbeatIntervalMs,
        floorMs: leaseMs * patienceShare,
        ceilingMs: leaseMs,
        // Even a regular worker misses some heartbeats when its machine becomes busy.
        deviationMinMs: heartbeatIntervalMs,
      },
      this.#dependencies.clock.elapsedMs(),
    );
  }

  #leave(workerId: string): void {
    const session = this.#sessions.get(workerId);
    if (session === undefined) return;
    this.#sessions.delete(workerId);
    this.#dependencies.snapshot.workerLost(workerId, "it has left");
    session.link?.close("bye");
    session.link = undefined;
    this.#dependencies.log.info({ worker: workerId }, "worker has left");
    this.#dependencies.handle({ type: "workerLost", workerId, isDrained: true });
  }

  #linkLost(session: Session, reason: string): void {
    session.link = undefined;
    // The worker was sent away or has left, so no one waits for it.
    if (this.#sessions.get(session.info.workerId) !== session) return;
    this.#dependencies.snapshot.workerLost(session.info.workerId, reason);
    this.#dependencies.log.warn({ worker: session.info.workerId }, `link lost: ${reason}`);
    const graceMs = this.#options.reconnectGraceMs + this.slackMs;
    session.endGrace = this.#dependencies.clock.after(graceMs, () =>
      this.#giveUp(session, "it did not reconnect"),
    );
  }

  #giveUp(session: Session, why: string): void {
    const { workerId } = session.info;
    if (this.#sessions.get(workerId) !== session) return;
    session.endGrace?.();
    this.#sessions.delete(workerId);
    const { link } = session;
    session.link = undefined;
    this.#dependencies.snapshot.workerLost(workerId, why);
    link?.close(why);
    this.#dependencies.log.warn({ worker: workerId }, `worker considered lost: ${why}`);
    this.#dependencies.handle({ type: "workerLost", workerId });
  }
}
