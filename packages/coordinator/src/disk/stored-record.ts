/**
 * Defines how a replica's records are stored in its log, and what must be kept when old slots are removed.
 *
 * Values are encoded by V8's structured clone, not by msgpack. Commands, results and states belong to the state
 * machine. If one changed on the way (-0, a lone surrogate, a Map, a key `__proto__`), this replica would differ from
 * its peers after a restart. Values that cannot be restored are refused at once.
 */
import { deserialize, serialize } from "node:v8";
import { type Ballot, type DurableRecord, type ReplicaId, type Slot, zeroBallot } from "@fanfold/paxos";
import { tableFormat } from "@fanfold/scheduler";

/** Names a log snapshot, which is a separate file. */
export interface SnapshotReference {
  readonly index: number;
  /** The SHA-256 of the file, as hexadecimal digits. */
  readonly digest: string;
}

/**
 * The owner of the log. It is part of the first record of every file, so no replica continues with the disk of
 * another.
 */
export interface LogOwner {
  readonly replica: ReplicaId;
  /** The cluster's name, from its first term; `null` until this replica has learned it. */
  readonly cluster: string | null;
}

/** Everything in the log except the slots. Each segment starts with it, so earlier segments can be removed. */
export interface ReplicaFacts {
  /** The format of the commands in the slots, and of the snapshot. */
  readonly tableFormat: number;
  owner: LogOwner;
  incarnation: number;
  voting: boolean;
  readonly remembered: Map<ReplicaId, number>;
  promised: Ballot;
  decidedIndex: number;
  /** Writes since the storage was created, as the replica counts them. */
  writes: number;
  snapshot: SnapshotReference | undefined;
  /** The first segment of the log. Earlier segments are waiting to be removed. */
  firstSequence: number;
}

export type StoredRecord =
  | Exclude<DurableRecord, { readonly type: "snapshot" }>
  /** A `snapshot` record. Its file is durable before this record is written. */
  | { readonly type: "snapshotFile"; readonly snapshot: SnapshotReference }
  /** A `snapshot` record that a later one in the same frame replaces. It has no file. */
  | { readonly type: "snapshotReplaced"; readonly index: number }
  /** The first record of every segment. */
  | { readonly type: "checkpoint"; readonly facts: ReplicaFacts }
  /**
   * Says that the segments before `firstSequence` are no longer needed. This record is durable before the
   * first of them is removed.
   */
  | { readonly type: "startsAt"; readonly firstSequence: number }
  /** The replica has learned the cluster's name. */
  | { readonly type: "clusterNamed"; readonly cluster: string }
  /** The last record of a segment. The next segment is durable then, so if it is missing, it was lost. */
  | { readonly type: "sealed" };

/** Returns the metadata of an empty log. */
export function noFacts(replica: ReplicaId): ReplicaFacts {
  return {
    tableFormat,
    owner: { replica, cluster: null },
    incarnation: 0,
    voting: false,
    remembered: new Map(),
    promised: zeroBallot,
    decidedIndex: 0,
    writes: 0,
    snapshot: undefined,
    firstSequence: 1,
  };
}

/** Applies one record to the metadata. The result must agree with `applyRecord` of package `paxos`. */
export function noteRecord(facts: ReplicaFacts, record: StoredRecord): void {
  switch (record.type) {
    case "incarnation":
      facts.incarnation = record.incarnation;
      facts.voting = record.voting;
      break;
    case "remembered":
      facts.remembered.set(record.replica, record.incarnation);
      break;
    case "promised":
      facts.promised = record.ballot;
      break;
    case "learned":
      facts.decidedIndex = Math.max(facts.decidedIndex, record.first + record.slots.length - 1);
      break;
    case "decided":
      facts.decidedIndex = record.index;
      break;
    case "snapshotFile":
      facts.snapshot = record.snapshot;
      facts.decidedIndex = Math.max(facts.decidedIndex, record.snapshot.index);
      break;
    case "snapshotReplaced":
      facts.decidedIndex = Math.max(facts.decidedIndex, record.index);
      break;
    case "mark":
      facts.writes = record.writes;
      break;
    case "startsAt":
      facts.firstSequence = record.firstSequence;
      break;
    case "clusterNamed":
      facts.owner = { ...facts.owner, cluster: record.cluster };
      break;
    case "accepted":
    case "checkpoint":
    case "sealed":
      break;
  }
}

/** Returns the slots that a record stores. */
export function slotsOf(record: StoredRecord): readonly (readonly [index: number, slot: Slot])[] {
  if (record.type === "accepted") return [[record.index, record.slot]];
  if (record.type === "learned") return record.slots.map((slot, i) => [record.first + i, slot]);
  return [];
}

/** Returns the highest index among the slots that a record stores, 0 if there are none. */
export function highestSlotOf(record: StoredRecord): number {
  if (record.type === "accepted") return record.index;
  if (record.type === "learned" && record.slots.length > 0) return record.first + record.slots.length - 1;
  return 0;
}

export function encodeStored(value: unknown): Uint8Array {
  return serialize(value);
}

/** Reverses {@link encodeStored}. The bytes must have passed their checksum. */
export function decodeStored(bytes: Uint8Array): unknown {
  // Copies the bytes, because decoded byte arrays are views, which would keep the whole file in memory.
  return deserialize(Buffer.from(bytes));
}
