/** The rows of a broadcast side, by key: in memory or, if they do not fit there and the job cannot change its plan, in a file. */
import { closeSync, openSync, readSync, writeSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError, warnJob } from "@fanfold/job";
import type { KeyCheck } from "../checks/key-check.js";
import { decodeKeyAt } from "../codec/key-decoder.js";
import { KeyEncoder } from "../codec/key-encoder.js";
import { decodeValueAt } from "../codec/value-decoder.js";
import { keyHash } from "../group/key-hash.js";
import { KeyTable } from "../group/key-table.js";
import { writeError } from "../segment/disk-error.js";
import { recordsIn } from "../segment/read-pairs.js";
import type { RecordView } from "../segment/record-view.js";
import type { RunningPlace } from "./operator.js";
import { sharedTable } from "./shared-tables.js";

/** An entry is a number, or -1 for none. */
export interface JoinTable {
  /** Whether no key has several rows. */
  readonly isUnique: boolean;
  /** Then `next` and `row` work for any entry, at any time. */
  readonly isInMemory: boolean;
  first(key: unknown): number;
  /** Returns the next entry of the key that `first` was given last. */
  next(entry: number): number;
  row(entry: number): unknown;
  /** Returns the values of each of `width` fields by entry, if the rows are arrays of scalars. */
  columns?(width: number): readonly ArrayLike<unknown>[] | undefined;
}

/** The memory that an entry takes besides its bytes. Like those, it is measured against the limit for values. */
const entryBytes = 16;

export function joinTableAt(at: RunningPlace, step: string, keys: KeyCheck): JoinTable {
  const { slices, bytesMax, canFallBack } = at.table()!;
  const fill = (table: { add(key: unknown, record: RecordView): boolean }): boolean => {
    for (const record of recordsIn(slices)) {
      const key = decodeKeyAt(record.bytes, record.keyStart, record.keyEnd);
      keys.see(key);
      if (!table.add(key, record)) return false;
    }
    return true;
  };
  // The types of the keys are judged for the whole stage, but this attempt may be the only one of its process that counts.
  const held = sharedTable(at.table()!, () => {
    const table = new MemoryTable(bytesMax);
    return fill(table) ? Object.assign(table, { keyTypes: keys.types() }) : undefined;
  });
  if (held !== undefined) {
    keys.seeTypes(held.keyTypes);
    return held;
  }
  const message = (outcome: string): string =>
    `The broadcast side of ${step} does not fit in an eighth of --memory, so ${outcome}. Increase --memory, or remove broadcast() if the side has it.`;
  if (canFallBack === true) {
    // With `function`, the message is not blamed on the user's code.
    const details = { fallsBack: true, function: "setup" };
    throw new FanfoldError("VALUE_TOO_LARGE", message("the job shuffles both sides of its joins instead"), {
      details,
    });
  }
  warnJob(message("each task keeps it on disk, which is slow"));
  const stored = new FileTable(join(at.task.workDir, `table-${at.id}`), bytesMax);
  at.task.atClose(() => stored.close());
  fill(stored);
  stored.flush();
  return stored;
}

/** Rows are decoded when they first match. */
class MemoryTable implements JoinTable {
  isUnique = true;
  readonly isInMemory = true;
  readonly #bytesMax: number;
  readonly #index = new KeyTable();
  /** By key. */
  readonly #firsts: number[] = [];
  readonly #lasts: number[] = [];
  /** By entry. */
  readonly #nexts: number[] = [];
  readonly #starts: number[] = [0];
  readonly #rows: unknown[] = [];
  /** `null` until it is asked for. */
  #columns: readonly ArrayLike<unknown>[] | undefined | null = null;
  #bytes = Buffer.allocUnsafeSlow(4096);
  #used = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Returns false if the table is full. */
  add(key: unknown, { bytes, keyStart, keyEnd, valueStart, valueEnd }: RecordView): boolean {
    this.#used += entryBytes + keyEnd - keyStart + valueEnd - valueStart;
    if (this.#used > this.#bytesMax) return false;
    const entry = this.#nexts.push(-1) - 1;
    let end = this.#starts[entry]!;
    if (end + valueEnd - valueStart > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], 2 * (end + valueEnd - valueStart));
    for (let at = valueStart; at < valueEnd; at++) this.#bytes[end++] = bytes[at]!;
    this.#starts.push(end);
    this.#rows.push(undefined);
    const known = this.#index.add(key);
    if (known === this.#firsts.length) this.#firsts.push(entry);
    else {
      this.#nexts[this.#lasts[known]!] = entry;
      this.isUnique = false;
    }
    this.#lasts[known] = entry;
    return true;
  }

  first(key: unknown): number {
    const known = this.#index.find(key);
    return known < 0 ? -1 : this.#firsts[known]!;
  }

  next(entry: number): number {
    return this.#nexts[entry]!;
  }

  row(entry: number): unknown {
    return this.#rows[entry] ?? this.#decode(entry);
  }

  columns(width: number): readonly ArrayLike<unknown>[] | undefined {
    if (this.#columns !== null) return this.#columns;
    this.#columns = undefined;
    const columns = Array.from({ length: width }, (): unknown[] => []);
    for (let entry = 0; entry < this.#nexts.length && width > 0; entry++) {
      const row = decodeValueAt(
        this.#bytes,
        this.#starts[entry]!,
        this.#starts[entry + 1]!,
      ) as readonly unknown[];
      if (!holdsScalars(row)) return undefined;
      for (let field = 0; field < width; field++) columns[field]!.push(row[field]);
    }
    this.#columns = columns.map(typed);
    return this.#columns;
  }

  /** A row that holds objects is decoded for each match, because a function may modify them. */
  #decode(entry: number): unknown {
    const row = decodeValueAt(this.#bytes, this.#starts[entry]!, this.#starts[entry + 1]!);
    if (holdsScalars(row)) this.#rows[entry] = row;
    return row;
  }
}

/** Returns numbers in a typed array, which is smaller, and which writers take without looking at each value. */
function typed(values: readonly unknown[]): ArrayLike<unknown> {
  if (!values.every((value) => typeof value === "number")) return values;
  return values.every((value) => Object.is(value | 0, value))
    ? new Int32Array(values)
    : new Float64Array(values);
}

export function holdsScalars(row: unknown): boolean {
  if (typeof row !== "object" || row === null) return true;
  for (const value of Array.isArray(row) ? row : Object.values(row))
    if (typeof value === "object" && value !== null) return false;
  return true;
}

/** Before each record: the position of the one before it in its bucket, and the lengths of its key and its value. */
const headBytes = 16;
const readBytes = 512;
const pendingBytesMax = 2 ** 20;

/** A hash table whose buckets are chains of records in a file. An entry is a position there. */
class FileTable implements JoinTable {
  readonly isUnique = false;
  readonly isInMemory = false;
  readonly #path: string;
  readonly #file: number;
  /** The last record of each bucket. */
  readonly #buckets: Float64Array;
  readonly #key = new KeyEncoder();
  #pending: Buffer[] = [];
  #written = 0;
  #end = 0;
  /** The record that was read last. */
  #record = Buffer.alloc(readBytes);

  constructor(path: string, bytesMax: number) {
    this.#path = path;
    this.#file = openSync(path, "w+");
    this.#buckets = new Float64Array(Math.ceil(bytesMax / 8)).fill(-1);
  }

  add(key: unknown, { bytes, keyStart, keyEnd, valueStart, valueEnd }: RecordView): boolean {
    const bucket = this.#bucketOf(key);
    const record = Buffer.allocUnsafe(headBytes + keyEnd - keyStart + valueEnd - valueStart);
    record.writeDoubleLE(this.#buckets[bucket]!, 0);
    record.writeUInt32LE(bytes.copy(record, headBytes, keyStart, keyEnd), 8);
    record.writeUInt32LE(bytes.copy(record, headBytes + keyEnd - keyStart, valueStart, valueEnd), 12);
    this.#buckets[bucket] = this.#end;
    this.#end += record.length;
    this.#pending.push(record);
    if (this.#end - this.#written > pendingBytesMax) this.flush();
    return true;
  }

  /** @throws `DISK_FULL`, `OUTPUT_UNWRITABLE` */
  flush(): void {
    const bytes = Buffer.concat(this.#pending);
    try {
      for (let at = 0; at < bytes.length; ) at += writeSync(this.#file, bytes, at);
    } catch (thrown) {
      throw writeError(thrown, this.#path);
    }
    this.#pending = [];
    this.#written = this.#end;
  }

  first(key: unknown): number {
    this.#key.encode(key);
    return this.#matchFrom(this.#buckets[this.#bucketOf(key)]!);
  }

  next(): number {
    return this.#matchFrom(this.#record.readDoubleLE(0));
  }

  row(): unknown {
    const start = headBytes + this.#record.readUInt32LE(8);
    return decodeValueAt(this.#record, start, start + this.#record.readUInt32LE(12));
  }

  close(): void {
    closeSync(this.#file);
  }

  #bucketOf(key: unknown): number {
    return (keyHash(key) >>> 0) % this.#buckets.length;
  }

  #matchFrom(first: number): number {
    const { bytes, length } = this.#key;
    for (let entry = first; entry >= 0; entry = this.#record.readDoubleLE(0)) {
      readSync(this.#file, this.#record, 0, readBytes, entry);
      const keyEnd = headBytes + this.#record.readUInt32LE(8);
      const end = keyEnd + this.#record.readUInt32LE(12);
      if (keyEnd - headBytes !== length) continue;
      if (end > this.#record.length) this.#record = Buffer.alloc(end);
      if (end > readBytes) readSync(this.#file, this.#record, 0, end, entry);
      if (bytes.compare(this.#record, headBytes, keyEnd, 0, length) === 0) return entry;
    }
    return -1;
  }
}
