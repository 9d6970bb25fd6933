/**
 * Makes a worker's daemon a node in snapshots of the cluster. It has channels to the coordinator, to other workers
 * that fetch from it, and to its own reduce attempts while they fetch. Other executors are not nodes: their work
 * belongs to the daemon until they report it. So user code that never yields cannot delay a snapshot.
 */
import type {
  ClusterSnapshotPart,
  CoordinatorToWorker,
  DaemonToExecutor,
  ExecutorToDaemon,
  FetchNode,
  ShuffleReply,
  WorkerOrder,
  WorkerState,
  WorkerToCoordinator,
} from "@fanfold/protocol";
import { type AttemptId, formatAttemptId } from "@fanfold/scheduler";
import type { SnapshotSignal } from "@fanfold/snapshot";
import { type Link, SnapshotChannels } from "@fanfold/transport";
import { ShuffleCounts } from "./shuffle-counts.js";
import { AcceptedLink, CopyLink } from "./shuffle-link-snapshots.js";

const coordinatorChannel = "coordinator";

export interface WorkerSnapshotDependencies {
  /** The epoch of the current leader. */
  epoch(): number;
  attempts(): WorkerState["attempts"];
  send(message: WorkerToCoordinator): void;
}

type FetchMessage = Extract<ExecutorToDaemon, { type: "snapshotSignal" | "snapshotPart" | "fetched" }>;

export class WorkerSnapshot {
  readonly #workerId: string;
  readonly #send: (message: WorkerToCoordinator) => void;
  readonly #channels: SnapshotChannels;
  readonly #sent = new ShuffleCounts();
  readonly #received = new ShuffleCounts();
  /** Map outputs that are stored here. */
  readonly #segments = new Set<string>();
  /** Background work: inputs being listed, outputs being published. */
  readonly #backgroundWork = new Set<string>();
  /** The work that is already tracked, so that work which serves several orders is answered only once. */
  readonly #tracked = new WeakSet<Promise<unknown>>();
  #accepted = 0;
  #copyLinks = 0;

  constructor(workerId: string, dependencies: WorkerSnapshotDependencies) {
    this.#workerId = workerId;
    this.#send = (message) => dependencies.send(message);
    this.#channels = new SnapshotChannels(
      { id: workerId },
      {
        recordState: () => ({
          kind: "worker",
          epoch: dependencies.epoch(),
          attempts: dependencies.attempts(),
          segments: [...this.#segments],
          errands: [...this.#backgroundWork],
          sent: this.#sent.list(),
          received: this.#received.list(),
        }),
        onPart: (initiator, part) => this.#report(initiator, part),
        onAborted: () => undefined,
      },
    );
  }

  tick(): void {
    this.#channels.tick();
  }

  /** Processes a leader's welcome. Call it before any other handling of the message. */
  welcomed({ snapshots }: Extract<CoordinatorToWorker, { type: "welcome" }>): void {
    const named = new Set(snapshots.map(({ snapshot }) => snapshot));
    // Abort each snapshot that this worker has recorded but the coordinator has not. The coordinator's later
    // messages would be in neither node's part of it.
    for (const { snapshot } of this.#channels.names)
      if (!named.has(snapshot)) this.#channels.abort(snapshot, `${this.#workerId} came back`);
    const send = (signal: SnapshotSignal): void => this.#send({ type: "snapshotSignal", signal });
    this.#channels.open(coordinatorChannel, { send, greeting: snapshots });
  }

  coordinatorLost(reason: string): void {
    this.#channels.close(coordinatorChannel, false, `${this.#workerId} lost the coordinator: ${reason}`);
  }

  signal(signal: SnapshotSignal): void {
    this.#channels.signal(coordinatorChannel, signal);
  }

  /** Records a message from the leader for snapshots in progress. Call it before the message is handled. */
  heard(order: WorkerOrder): void {
    this.#channels.received(coordinatorChannel, order);
  }

  /**
   * Registers a reduce attempt as a node in cluster snapshots, and returns that node's description. Call it
   * just before an executor gets the attempt.
   */
  fetchBegins(attempt: AttemptId, send: (message: DaemonToExecutor) => void, restarts = 0): FetchNode {
    const key = formatAttemptId(attempt);
    const id = `${this.#workerId}/${key}${restarts === 0 ? "" : `+${restarts}`}`;
    const bornAfter = this.#channels.names;
    this.#channels.open(key, {
      peer: id,
      send: (signal) => send({ type: "snapshotSignal", attempt, signal }),
      greeting: [],
    });
    return { id, worker: this.#workerId, bornAfter };
  }

  heardFetch(message: FetchMessage): void {
    const key = formatAttemptId(message.attempt);
    switch (message.type) {
      case "snapshotSignal":
        this.#channels.signal(key, message.signal);
        return;
      case "snapshotPart":
        this.#report(message.initiator, message.part);
        return;
      case "fetched":
        this.#channels.received(key, message);
        this.#received.absorb(message.counts);
        this.#channels.close(key, true, "it has what it fetches");
        return;
    }
  }

  /**
   * Records that the executor of a fetching reduce attempt has died. This has no effect if the fetch was
   * over.
   */
  fetchBroke(attempt: AttemptId, how: string): void {
    const key = formatAttemptId(attempt);
    this.#channels.close(key, false, `the executor of ${key} at ${this.#workerId} ${how}`);
  }

  /** Registers a link from a worker that will fetch segments or send a copy, and sends it the greeting. */
  accept(link: Link<ShuffleReply>): AcceptedLink {
    this.#accepted += 1;
    const channel = `accepted-${this.#accepted}`;
    link.send({ type: "holderHello", snapshots: this.#channels.names });
    this.#channels.open(channel, {
      send: (signal) => link.send({ type: "snapshotSignal", signal }),
      awaitsDialler: true,
    });
    return new AcceptedLink(channel, this.#channels, this.#sent, this.#received);
  }

  /** Opens a link over which this worker sends copies of segments; `attempt` made the first of them. */
  copyTo(holder: string, attempt: AttemptId): CopyLink {
    this.#copyLinks += 1;
    const name = `${formatAttemptId(attempt)}~copy-${this.#workerId}-${this.#copyLinks}`;
    return new CopyLink({ name, node: this.#workerId, holder }, this.#channels, this.#sent);
  }

  /** Notes that a map output is stored here. */
  holds(attempt: string): void {
    this.#segments.add(attempt);
  }

  drops(attempt: string): void {
    this.#segments.delete(attempt);
  }

  /** Notes background work until it is done, then sends its result to the coordinator. */
  trackWork(
    what: string,
    work: Promise<WorkerToCoordinator>,
    review?: (answer: WorkerToCoordinator) => Promise<WorkerToCoordinator>,
  ): void {
    if (this.#tracked.has(work)) return;
    this.#tracked.add(work);
    this.#backgroundWork.add(what);
    void work.then(review).then((answer) => {
      this.#backgroundWork.delete(what);
      this.#send(answer);
    });
  }

  forget(jobId: string, stage?: number): void {
    if (stage !== undefined) return;
    for (const key of this.#segments) if (key.startsWith(`${jobId}-`)) this.#segments.delete(key);
    this.#sent.forgetJob(jobId);
    this.#received.forgetJob(jobId);
  }

  #report(initiator: string, part: ClusterSnapshotPart): void {
    this.#send({ type: "snapshotPart", initiator, part });
  }
}
