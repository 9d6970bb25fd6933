/** A replica's options: its name, the initial members, and its timeouts and limits. */
import type { ReplicaId } from "./ballot.js";

export interface ReplicaOptions {
  readonly id: ReplicaId;
  /** The members the cluster starts with; once entries are decided, the log says who they are. */
  readonly members: readonly ReplicaId[];
  /**
   * The seed of this replica's random numbers. Use a new one for each start: it also identifies the boot,
   * which lets peers detect that the disk was rolled back.
   */
  readonly seed: number;
  /**
   * Set it when creating a cluster, or when starting a replica with a new name. An empty storage is then
   * trusted, unless a peer remembers this replica. Default false: an empty storage is assumed to be a lost
   * one.
   */
  readonly bootstrap?: boolean;
  /**
   * True when the caller has just learned from the cluster that this replica is no member. If peers remember an earlier
   * replica of its name, a quorum of the present members is then enough to void that one's votes. Default false.
   */
  readonly isNewcomer?: boolean;
  /**
   * A round of the leader election, in ticks; rounds last up to twice as long where answers are slow. A dead leader is
   * replaced within four rounds. Default 10.
   */
  readonly electionTimeoutTicks?: number;
  /**
   * How long a silent peer's last answer still counts in the election, unless it is reported as `disconnected`. A
   * leader survives a shorter pause. It does not affect leases, so it may differ between replicas. Default 0: an answer
   * counts for one round.
   */
  readonly silenceTicks?: number;
  /** The duration of a lease, by the acceptor's clock. It must be equal on all replicas. Default two election timeouts. */
  readonly leaseTicks?: number;
  /** The bound on clock drift: any clock's rate is within `1 ± clockDrift` of true. Default 0.05. */
  readonly clockDrift?: number;
  /** Ticks without an answer before the first retry. Retries for entries and snapshots back off. Default 3. */
  readonly retransmitTicks?: number;
  /**
   * The maximum number of proposed but undecided slots. Default 1024, a few milliseconds of work at full
   * speed.
   */
  readonly openSlotsMax?: number;
  /** The maximum number of proposals that wait for a slot. More are refused as `overloaded`. Default 4096. */
  readonly queueMax?: number;
  /**
   * The maximum number of entries per message. Default 256: large enough to amortise a write, small enough to
   * interleave.
   */
  readonly batchMax?: number;
  /** The maximum number of unacknowledged messages per follower. Further entries are batched. Default 4. */
  readonly pipelineMax?: number;
  /** A log snapshot is taken each time this many entries were applied. Default 10,000. */
  readonly snapshotEvery?: number;
  /**
   * If commands and snapshots are bytes, a snapshot is also taken once the commands since the last one have this size,
   * and twice the size of that snapshot. The log then stays in proportion to the state. Default 1 MiB.
   */
  readonly snapshotBytes?: number;
  /** Entries kept below a snapshot, so that a replica a little behind needs no snapshot. Default 1000. */
  readonly entriesKept?: number;
  /** Client sessions remembered; the least recently used is evicted. Default 10,000. */
  readonly sessionsMax?: number;
  /**
   * The number of outcomes that each session remembers, which limits a client's outstanding commands. Default
   * 16.
   */
  readonly outcomesPerSession?: number;
  /** Checksums of the state are compared each time this many entries were applied. Default 1000. */
  readonly checksumEvery?: number;
}

export type Settings = Required<ReplicaOptions>;

/** Returns the heartbeat interval: three per round, so that one may be lost. */
export function heartbeatTicks({ electionTimeoutTicks }: Settings): number {
  return Math.max(1, Math.floor((electionTimeoutTicks + 1) / 3));
}

/** Fills in the defaults. */
export function settingsOf(options: ReplicaOptions): Settings {
  const electionTimeoutTicks = options.electionTimeoutTicks ?? 10;
  return {
    bootstrap: false,
    isNewcomer: false,
    electionTimeoutTicks,
    silenceTicks: 0,
    leaseTicks: 2 * electionTimeoutTicks,
    clockDrift: 0.05,
    retransmitTicks: 3,
    openSlotsMax: 1024,
    queueMax: 4096,
    batchMax: 256,
    pipelineMax: 4,
    snapshotEvery: 10_000,
    snapshotBytes: 2 ** 20,
    entriesKept: 1000,
    sessionsMax: 10_000,
    outcomesPerSession: 16,
    checksumEvery: 1000,
    ...options,
  };
}
