/**
 * The inputs and effects of a replica's only entry point, `step(input): Effect[]`.
 *
 * Carry out the effects of a step in order, or at least keep the order among effects of the same kind. A
 * `persist` may be slow. The replica continues meanwhile, and holds back whatever depends on it until it gets
 * `persisted`.
 */
import type { Ballot, ReplicaId } from "./ballot.js";
import type { DurableRecord } from "./durable.js";
import type { Entry, LogSnapshot, Message, Outcome } from "./messages.js";

/**
 * A change of the members. Only one runs at a time. `replace` removes and adds in one step, for a machine
 * that will not return.
 */
export type MembershipChange =
  | { readonly type: "add"; readonly replica: ReplicaId }
  | { readonly type: "remove"; readonly replica: ReplicaId }
  | { readonly type: "replace"; readonly replica: ReplicaId; readonly by: ReplicaId };

export type Input =
  /**
   * `count` ticks of the monotonic clock have passed (default 1). After a pause, this must come before any
   * other input, because leases depend on it.
   */
  | { readonly type: "tick"; readonly count?: number }
  | { readonly type: "message"; readonly from: ReplicaId; readonly message: Message }
  /** The connection from `peer` was closed, so the election does not wait `silenceTicks` for it. */
  | { readonly type: "disconnected"; readonly peer: ReplicaId }
  /** Every record of the `persist` effects up to this number is on disk, fsynced. */
  | { readonly type: "persisted"; readonly upTo: number }
  /** A client's command. `session` is a number from `openSession`, or 0 for at-least-once. */
  | {
      readonly type: "propose";
      readonly session: number;
      readonly sequence: number;
      readonly command: unknown;
    }
  /** A client asks for a session. The reply carries the same `request`. */
  | { readonly type: "openSession"; readonly request: string }
  /** Stop leading, and do not campaign for `ticks`, so that another replica takes over. */
  | { readonly type: "resign"; readonly ticks: number }
  /** A linearizable read; answered by `readReady` with this id. */
  | { readonly type: "read"; readonly id: string }
  | { readonly type: "changeMembership"; readonly id: string; readonly change: MembershipChange };

/**
 * The reason why a request was refused. After `leadershipLost` it may still be decided, so retry with the
 * same sequence number.
 */
export type Refusal =
  | { readonly type: "notLeader"; readonly believedLeader: ReplicaId | undefined }
  | { readonly type: "leadershipLost"; readonly believedLeader: ReplicaId | undefined }
  | { readonly type: "overloaded" }
  /** Another change is under way, this leader is too new, or the change would change nothing. */
  | { readonly type: "membershipRefused"; readonly reason: "inProgress" | "notYetLeading" | "noChange" };

/** Identifies the request that a `reply` answers. */
export type Request =
  | { readonly type: "propose"; readonly session: number; readonly sequence: number }
  | { readonly type: "openSession"; readonly request: string }
  | { readonly type: "read"; readonly id: string }
  | { readonly type: "changeMembership"; readonly id: string };

export type HaltReason =
  /**
   * A majority of the members has a different state after the same entry. This replica's state must be
   * discarded.
   */
  | { readonly type: "stateDiverged"; readonly index: number }
  /** The stored records contradict each other: an entry that should be there is not. */
  | { readonly type: "logDamaged"; readonly index: number };

export type Effect =
  /** Append these records durably, then pass in `persisted {upTo}`. At most one `persist` is outstanding. */
  | { readonly type: "persist"; readonly upTo: number; readonly records: readonly DurableRecord[] }
  /** Send a message. It may be dropped, because the replica expects no delivery guarantee. */
  | { readonly type: "send"; readonly to: ReplicaId; readonly message: Message }
  /**
   * Entry `index` is decided, and has been applied to the state machine. Emitted in order, once per index and
   * process.
   */
  | {
      readonly type: "decide";
      readonly index: number;
      readonly ballot: Ballot;
      readonly entry: Entry;
      readonly outcome: Outcome | undefined;
    }
  /** A request given to this replica has its outcome. */
  | { readonly type: "reply"; readonly request: Request; readonly outcome: Outcome }
  /** The membership change is decided at `index`. */
  | { readonly type: "membershipChanged"; readonly index: number; readonly members: readonly ReplicaId[] }
  /**
   * The read can be answered from the state machine's current state. Do so before passing in further input.
   */
  | { readonly type: "readReady"; readonly id: string; readonly index: number }
  | { readonly type: "refuse"; readonly request: Request; readonly refusal: Refusal }
  /**
   * The state machine was restored from a peer's snapshot. The entries that it covers get no `decide`
   * effects.
   */
  | { readonly type: "installSnapshot"; readonly snapshot: LogSnapshot }
  /** The storage may drop the slots up to this index, because a durable snapshot covers them. */
  | { readonly type: "truncate"; readonly upTo: number }
  /**
   * `isLeader` may be outdated. Orders that rely on it must carry `ballot`, so that receivers can refuse
   * earlier ones.
   */
  | {
      readonly type: "leaderChanged";
      readonly ballot: Ballot;
      readonly believedLeader: ReplicaId | undefined;
      readonly isLeader: boolean;
    }
  /** This replica has stopped for good. Keep its storage for inspection. */
  | { readonly type: "halt"; readonly reason: HaltReason };
