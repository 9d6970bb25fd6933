/**
 * Encodes and reads the log's segment files, and distinguishes a torn last frame from corruption.
 *
 * A segment consists of a magic string (8 bytes, ending in the format's digit), a salt (u32) and frames. The
 * first frame is a checkpoint of the replica's metadata (`ReplicaFacts`). The last frame may be followed by a
 * *mark*: an empty frame with the next number, which shows that all earlier frames were synced. The next
 * frame overwrites it.
 */
import { FanfoldError } from "@fanfold/job";
import { tableFormat } from "@fanfold/scheduler";
import { formatUnsupported, knownRecords, logFormat, logFormatOf, logMagic } from "./log-format.js";
import { encodeFrame, frameAt, hasLaterFrame } from "./log-frame.js";
import { decodeStored, encodeStored, type ReplicaFacts, type StoredRecord } from "./stored-record.js";

const segmentHeaderBytes: number = logMagic.length + 4;

export interface Segment {
  readonly name: string;
  /** The table format of its commands. `facts` has the current format instead, in which the log continues. */
  readonly tableFormat: number;
  /** Sequence number of the first frame. */
  readonly first: number;
  readonly salt: number;
  readonly facts: ReplicaFacts;
  /** The records of the frames after the checkpoint. */
  readonly records: readonly StoredRecord[];
  /** The position after the last frame, not counting a mark or a seal. */
  readonly end: number;
  /** Sequence number that the next frame has. */
  readonly next: number;
  readonly isSealed: boolean;
}

export function segmentName(first: number): string {
  return `log-${String(first).padStart(16, "0")}.wal`;
}

/** Sequence number of the first frame, or undefined if the file is no segment. */
export function firstSequenceOf(name: string): number | undefined {
  const digits = /^log-(\d{16})\.wal$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Encodes a new segment, which contains only a checkpoint. */
export function encodeNewSegment(salt: number, first: number, facts: ReplicaFacts): Buffer {
  const header = Buffer.alloc(segmentHeaderBytes, logMagic);
  header.writeUInt32LE(salt, logMagic.length);
  return Buffer.concat([header, encodeRecords(salt, first, [{ type: "checkpoint", facts }])]);
}

export function encodeRecords(salt: number, sequence: number, records: readonly StoredRecord[]): Buffer {
  return encodeFrame(salt, sequence, encodeStored(records));
}

/**
 * Encodes a mark, which shows that every frame before `sequence` was synced. No frame is shorter, so the next
 * one overwrites it completely.
 */
export function encodeMark(salt: number, sequence: number): Buffer {
  return encodeFrame(salt, sequence, new Uint8Array());
}

/** @throws `LOG_CORRUPT` for damage that a crash cannot cause; `FORMAT_UNSUPPORTED` for an unknown format. */
export function readSegment(name: string, first: number, bytes: Buffer): Segment {
  const format = logFormatOf(bytes);
  if (bytes.length < segmentHeaderBytes || format === undefined) {
    throw logDamage(name, 0, "this is not the start of a log file");
  }
  if (format !== logFormat)
    throw formatUnsupported(name, "the replica's log", { has: format, reads: [logFormat] });
  const salt = bytes.readUInt32LE(logMagic.length);
  const records: StoredRecord[] = [];
  let isSealed = false;
  let end = segmentHeaderBytes;
  let next = first;
  for (;;) {
    const frame = frameAt(bytes, end, salt);
    if (frame === undefined) break;
    if (frame.sequence !== next) throw logDamage(name, end, `entry ${next} is missing`);
    if (frame.payload.length === 0) break;
    const group = knownRecords(name, decodeFrame(name, frame.payload));
    isSealed = group[0]?.type === "sealed";
    if (isSealed) break;
    for (const record of group) records.push(record);
    end = frame.end;
    next += 1;
  }
  if (hasLaterFrame(bytes, end, { salt, above: next })) {
    throw logDamage(name, end, `entry ${next} is unreadable, and it was followed by others`);
  }
  const checkpoint = records.shift();
  // A segment gets its name only after its first frame is durable, so a crash cannot cause this.
  if (checkpoint?.type !== "checkpoint")
    throw logDamage(name, segmentHeaderBytes, "the first entry is unreadable");
  const facts = { ...checkpoint.facts, tableFormat };
  const stored = checkpoint.facts.tableFormat;
  return { name, tableFormat: stored, first, salt, facts, records, end, next, isSealed };
}

/**
 * Decodes a frame's payload. Its checksum was valid, so a failure means an unknown encoding, not corruption.
 */
function decodeFrame(name: string, payload: Uint8Array): unknown {
  try {
    return decodeStored(payload);
  } catch (cause) {
    const has = `values that Node ${process.versions.node} cannot read (${(cause as Error).message})`;
    throw formatUnsupported(name, "the replica's log", { has, reads: [logFormat] });
  }
}

/** Returns the error for a corrupt log file. */
export function logDamage(file: string, offset: number, reason: string): FanfoldError {
  const message = `The replica's log is damaged: ${file}, byte ${offset}: ${reason}.`;
  return new FanfoldError("LOG_CORRUPT", message, { details: { file, offset, reason } });
}
