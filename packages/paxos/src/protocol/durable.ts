/**
 * The records that a replica must find again after a crash, and how its state is rebuilt from them.
 *
 * A storage appends the records of each `persist` effect in order, and may lose only a suffix of those that
 * it has not acknowledged. Replaying them through {@link applyRecord} gives the state to restart from. A
 * storage with another layout, such as a table or a compacted file, must produce the same state.
 */
import { type Ballot, type ReplicaId, zeroBallot } from "./ballot.js";
import type { LogSnapshot, Slot } from "./messages.js";

export type DurableRecord =
  /**
   * This storage belongs to the given incarnation of its replica. `voting` is false until it has recovered
   * its full state.
   */
  | { readonly type: "incarnation"; readonly incarnation: number; readonly voting: boolean }
  /** A peer has announced itself as this incarnation. */
  | { readonly type: "remembered"; readonly replica: ReplicaId; readonly incarnation: number }
  /** The replica has promised this ballot, so it no longer promises or accepts a lower one. */
  | { readonly type: "promised"; readonly ballot: Ballot }
  /** A vote. Replaces an earlier one of the same index. */
  | { readonly type: "accepted"; readonly index: number; readonly slot: Slot }
  /**
   * The slots `first, first + 1, …` were learned from a peer, and they and all earlier ones are chosen. This
   * must be one record: without the knowledge that it is chosen, such a slot would be mistaken for a vote of
   * this replica.
   */
  | { readonly type: "learned"; readonly first: number; readonly slots: readonly Slot[] }
  /** Every slot up to `index` is chosen as stored. */
  | { readonly type: "decided"; readonly index: number }
  /** Replaces all entries up to the snapshot's index. */
  | { readonly type: "snapshot"; readonly snapshot: LogSnapshot }
  /** Ends each write with the number of writes so far. It reveals a disk that was rolled back. */
  | { readonly type: "mark"; readonly writes: number };

/** The state that results from replaying the records. */
export interface DurableState {
  /** 0 for an empty storage. */
  readonly incarnation: number;
  readonly voting: boolean;
  readonly remembered: ReadonlyMap<ReplicaId, number>;
  readonly promised: Ballot;
  readonly slots: ReadonlyMap<number, Slot>;
  readonly decidedIndex: number;
  readonly snapshot: LogSnapshot | undefined;
  /** The number of writes since the storage was created. */
  readonly writes: number;
}

/** A storage that has never been written. */
export const emptyStorage: DurableState = {
  incarnation: 0,
  voting: false,
  remembered: new Map(),
  promised: zeroBallot,
  slots: new Map(),
  decidedIndex: 0,
  snapshot: undefined,
  writes: 0,
};

/** The state after `records`, in the order they were persisted. Linear in their number. */
export function recoverState(records: Iterable<DurableRecord>): DurableState {
  const state = { ...emptyStorage, remembered: new Map<ReplicaId, number>(), slots: new Map<number, Slot>() };
  for (const record of records) applyRecord(state, record);
  return state;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** A durable state under construction. */
export type DurableStateDraft = Mutable<Omit<DurableState, "remembered" | "slots">> & {
  readonly remembered: Map<ReplicaId, number>;
  readonly slots: Map<number, Slot>;
};

/** Adds one record to a state under construction. */
export function applyRecord(state: DurableStateDraft, record: DurableRecord): void {
  switch (record.type) {
    case "incarnation":
      state.incarnation = record.incarnation;
      state.voting = record.voting;
      break;
    case "remembered":
      state.remembered.set(record.replica, record.incarnation);
      break;
    case "promised":
      state.promised = record.ballot;
      break;
    case "accepted":
      state.slots.set(record.index, record.slot);
      break;
    case "learned":
      record.slots.forEach((slot, i) => {
        state.slots.set(record.first + i, slot);
      });
      state.decidedIndex = Math.max(state.decidedIndex, record.first + record.slots.length - 1);
      break;
    case "decided":
      state.decidedIndex = record.index;
      break;
    case "snapshot":
      state.snapshot = record.snapshot;
      state.decidedIndex = Math.max(state.decidedIndex, record.snapshot.index);
      break;
    case "mark":
      state.writes = record.writes;
      break;
  }
}
