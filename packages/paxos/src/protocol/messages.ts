/**
 * The messages between replicas. Any message may be lost, repeated, delayed or reordered; none may be forged.
 *
 * Values of the user's state machine (commands, results, states) have the type `unknown` here, because they are only
 * passed on.
 */
import type { Ballot, ReplicaId } from "./ballot.js";

/** The content of a slot of the log. */
export type Entry =
  /** Fills a gap, or proves to a read that its leader still leads. */
  | { readonly type: "noop" }
  /** The first new entry of a term, stored as `reign`: once it is decided, so is everything earlier terms decided. */
  | { readonly type: "reign"; readonly ballot: Ballot }
  /** Opens a client session. The session's name is the index at which this entry is decided. */
  | { readonly type: "open"; readonly request: string }
  /** A command of the state machine. Without a session (`session` 0), it is applied each time it is decided. */
  | {
      readonly type: "command";
      readonly session: number;
      readonly sequence: number;
      readonly command: unknown;
    }
  /** From the next slot on, these replicas decide. */
  | { readonly type: "members"; readonly members: readonly ReplicaId[] };

/** An entry with the ballot it was accepted in. */
export interface Slot {
  readonly ballot: Ballot;
  readonly entry: Entry;
}

/** The outcome of a command; the same for every retry. */
export type Outcome =
  | { readonly type: "applied"; readonly index: number; readonly result: unknown }
  | { readonly type: "opened"; readonly session: number }
  /** The session was evicted or never opened. The command was not applied by this entry. */
  | { readonly type: "sessionExpired" }
  /** The sequence number is below those the session remembers: the command was not applied by this entry. */
  | { readonly type: "sequenceStale" };

/** The applied sequence numbers of one client, with their results; part of a log snapshot. */
export interface SessionRecord {
  readonly session: number;
  /** The index of the session's last entry. The session that was used least recently is removed first. */
  readonly usedAt: number;
  /** Every sequence number up to this one counts as used. */
  readonly floor: number;
  readonly outcomes: readonly (readonly [sequence: number, outcome: Outcome])[];
}

/** The state after all entries up to `index`. */
export interface LogSnapshot {
  readonly index: number;
  readonly members: readonly ReplicaId[];
  /** The ballot of the latest `reign` entry among them. */
  readonly reign: Ballot;
  readonly sessions: readonly SessionRecord[];
  /** The result of the state machine's `snapshot()` after entry `index`. */
  readonly state: unknown;
}

/** A state machine's checksum after entry `index`. */
export interface StateChecksum {
  readonly index: number;
  readonly value: number;
}

/**
 * The writes that a replica's disk has made durable since the storage was created. It is added to every message that
 * counts for a quorum. Messages of a replica that does not count its writes lack it, and are accepted as they are.
 */
export interface DiskMark {
  /** A random id of the replica's current boot. It is not stored. */
  readonly boot: number;
  /** The number of writes that were on the disk at boot. */
  readonly found: number;
  /** How many writes are durable now. */
  readonly durable: number;
}

interface Marked {
  readonly disk?: DiskMark;
}

/**
 * Any replica → every member, several times per election timeout. The receiver answers at once. `sentAt` is
 * the sender's clock in ticks. The reply echoes it, so that a lease counts from the request.
 */
export interface Heartbeat extends Marked {
  readonly type: "heartbeat";
  readonly sentAt: number;
  /** The ballot in which the sender leads and requests a lease, or `undefined`. */
  readonly leading: Ballot | undefined;
  readonly decidedIndex: number;
  readonly incarnation: number;
}

/** The answer to a heartbeat: proof of a two-way link, and the replier's view of who leads. */
export interface HeartbeatReply extends Marked {
  readonly type: "heartbeatReply";
  readonly sentAt: number;
  /** The boot id of the replica that sent the heartbeat. */
  readonly asker?: number;
  /** The latest ballot the replier promised or follows. */
  readonly leader: Ballot;
  /** Whether the replier leads with a quorum behind it, tries to, or hears from a leader that says so. */
  readonly happy: boolean;
  /** Whether the replier itself leads in that ballot: a quorum has promised it. */
  readonly leads: boolean;
  /** False while the replier's storage cannot be trusted. Then it counts for no quorum. */
  readonly voting: boolean;
  /** For the length of a lease from now, the replier promises nothing except to the leader of this ballot. */
  readonly leased: Ballot | undefined;
  readonly decidedIndex: number;
  readonly checksum: StateChecksum | undefined;
  readonly incarnation: number;
}

/** Phase 1a for all slots at once. New leader → members, repeated until they answer. */
export interface Prepare extends Marked {
  readonly type: "prepare";
  readonly ballot: Ballot;
}

/**
 * Phase 1b. Sent after the promise is durable. Slots up to `decidedIndex` are chosen and not listed: the new leader
 * learns those by catching up. `remembered` names the latest incarnation of each replica that the sender has
 * durably seen: a promise from an earlier incarnation, whose memory is lost, is void.
 */
export interface Promised extends Marked {
  readonly type: "promise";
  readonly ballot: Ballot;
  /**
   * The boot id of the candidate. It is needed because a candidate whose disk was rolled back may reuse a
   * ballot.
   */
  readonly asker?: number;
  readonly decidedIndex: number;
  readonly accepted: readonly (readonly [index: number, slot: Slot])[];
  readonly incarnation: number;
  readonly remembered: readonly (readonly [ReplicaId, number])[];
}

/**
 * Phase 2a for the slots `first, first + 1, …`. Leader → members. Every slot before `base` was decided before this
 * term; every slot from `base` on is proposed in it. Also tells how far the leader knows the log to be decided.
 * Without entries it is a probe, which only asks for an {@link Accepted}.
 */
export interface Accept extends Marked {
  readonly type: "accept";
  readonly ballot: Ballot;
  readonly base: number;
  readonly first: number;
  readonly entries: readonly Entry[];
  readonly decidedIndex: number;
}

/**
 * Phase 2b. Sent after the entries are durable. Cumulative: in this ballot, the sender has accepted every slot from
 * the term's base to `upTo`, except those for which the leader said that it has enough votes.
 */
export interface Accepted extends Marked {
  readonly type: "accepted";
  readonly ballot: Ballot;
  readonly upTo: number;
  readonly incarnation: number;
}

/** Acceptor → whoever used `ballot`, when it has promised a later one. A leader refused by too many steps down. */
export interface Rejected {
  readonly type: "rejected";
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Leader → a member that has no entries to receive. It carries `decidedIndex`, as {@link Accept} does. */
export interface Decided {
  readonly type: "decided";
  readonly ballot: Ballot;
  readonly decidedIndex: number;
}

/** A replica that is behind → any replica that is ahead. Answered with `entries` or a `snapshot`. */
export interface Fetch {
  readonly type: "fetch";
  readonly from: number;
}

/** Decided slots `first, first + 1, …`, which the receiver learns as they are. */
export interface Entries {
  readonly type: "entries";
  readonly first: number;
  readonly slots: readonly Slot[];
  readonly decidedIndex: number;
}

/** Replaces entries that the sender has truncated. */
export interface SnapshotMessage {
  readonly type: "snapshot";
  readonly snapshot: LogSnapshot;
  readonly decidedIndex: number;
}

/** A replica with an empty storage → all others, until enough have answered: "do you remember me?" */
export interface JoinRequest {
  readonly type: "joinRequest";
}

/** The incarnation of the asking replica that the sender durably remembers, 0 if none. */
export interface JoinReply {
  readonly type: "joinReply";
  readonly remembered: number;
}

/**
 * A replica that lost its state → all others: "I am a new incarnation; void the old one's promises". It may
 * vote once it has seen a term later than `above`, so a leader in an earlier term starts a new one for it.
 */
export interface Announce {
  readonly type: "announce";
  readonly incarnation: number;
  readonly above: Ballot | undefined;
}

/** Sent after the announced incarnation is durable at the sender; `promised` is its promise at that moment. */
export interface AnnounceReply {
  readonly type: "announceReply";
  readonly incarnation: number;
  readonly promised: Ballot;
}

/**
 * Sent to a replica whose storage was rolled back. Either its incarnation is older than the remembered one,
 * or its `boot` found fewer writes than it had reported before.
 */
export interface Stale {
  readonly type: "stale";
  readonly remembered: number;
  readonly boot?: number;
}

export type Message =
  | Heartbeat
  | HeartbeatReply
  | Prepare
  | Promised
  | Accept
  | Accepted
  | Rejected
  | Decided
  | Fetch
  | Entries
  | SnapshotMessage
  | JoinRequest
  | JoinReply
  | Announce
  | AnnounceReply
  | Stale;
