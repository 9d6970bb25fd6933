/** The rows of a broadcast side, by key: in memory or, if they do not fit there and the job cannot change its plan, in a file. */
import { closeSync, openSync, readSync, writeSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError, warnJob } from "@fanfold/job";
import type { KeyCheck } from "../checks/key-check.js";
import { textSlackBytes } from "../codec/ascii-texts.js";
import { copyBytes } from "../codec/compare-bytes.js";
import { DecodedColumn, readRow } from "../codec/decoded-column.js";
import { decodeKeyAt } from "../codec/key-decoder.js";
import { KeyEncoder } from "../codec/key-encoder.js";
import { tagBigint, tagTuple } from "../codec/key-tags.js";
import { decodeValueAt } from "../codec/value-decoder.js";
import type { Column } from "../columns.js";
import { grown } from "../group/hash-slots.js";
import { keyHash } from "../group/key-hash.js";
import { KeyTable, stagedKeysMax } from "../group/key-table.js";
import { writeError } from "../segment/disk-error.js";
import { recordsIn } from "../segment/read-pairs.js";
import type { RecordView } from "../segment/record-view.js";
import type { RunningPlace } from "./operator.js";
import { sharedTable } from "./shared-tables.js";

type Columns = readonly Omit<Column, "name">[];

/**
 * A look-up table of a join's broadcast side. Its rows are addressed by entry numbers, and -1 means no entry.
 */
export interface JoinTable {
  /** Whether no key has several rows. */
  readonly isUnique: boolean;
  /** Whether the table is in memory. If so, `next` and `row` work for any entry at any time. */
  readonly isInMemory: boolean;
  first(key: unknown): number;
  /** Returns the next entry of the key that `first` was given last. */
  next(entry: number): number;
  row(entry: number): unknown;
  /** Returns each of `width` fields as a column with a row for each entry, if the rows are arrays without objects. */
  columns?(width: number): Columns | undefined;
}

/**
 * The memory that an entry takes besides its key and value. It counts towards the size limit for side values.
 */
const entryBytes = 16;

export function joinTableAt(at: RunningPlace, step: string, keys: KeyCheck): JoinTable {
  const { slices, bytesMax, canFallBack } = at.table()!;
  const fill = (table: { add(record: RecordView): boolean; flush(): void }): boolean => {
    let lastTag = -1;
    for (const record of recordsIn(slices)) {
      const tag = record.bytes[record.keyStart]!;
      if (tag !== lastTag || tag === tagTuple || tag === tagBigint)
        keys.see(decodeKeyAt(record.bytes, record.keyStart, record.keyEnd));
      lastTag = tag;
      if (!table.add(record)) return false;
    }
    table.flush();
    return true;
  };
  // Keep the key types with the shared table. They are checked across the stage, and every attempt must
  // report them, since the attempt that built the table may not be accepted.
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
    // Setting `function` keeps the error from being wrapped as a failure of the user's code.
    const details = { fallsBack: true, function: "setup" };
    throw new FanfoldError("VALUE_TOO_LARGE", message("the job shuffles both sides of its joins instead"), {
      details,
    });
  }
  warnJob(message("each task keeps it on disk, which is slow"));
  const stored = new FileTable(join(at.task.workDir, `table-${at.id}`), bytesMax);
  at.task.atClose(() => stored.close());
  fill(stored);
  return stored;
}

/** A join table in memory. Rows are decoded when they first match. */
class MemoryTable implements JoinTable {
  isUnique = true;
  readonly isInMemory = true;
  readonly #bytesMax: number;
  readonly #index = new KeyTable();
  #count = 0;
  /**
   * For each entry, the next entry with the same key. Until `flush` has linked the entries, it holds the
   * number of the entry's key instead.
   */
  #nexts: Int32Array = new Int32Array(stagedKeysMax);
  #starts: Int32Array = new Int32Array(stagedKeysMax + 1);
  /** The first entry of each key, indexed by the key's number. */
  #firsts: Int32Array = new Int32Array(0);
  #rows: unknown[] | undefined;
  /** The rows as columns; `null` until they are first requested. */
  #columns: Columns | undefined | null = null;
  #bytes = Buffer.allocUnsafeSlow(4096);
  #used = 0;

  constructor(bytesMax: number) {
    // Limit the table to 1 GiB, because positions in it must fit into 31 bits.
    this.#bytesMax = Math.min(bytesMax, 2 ** 30);
  }

  /** Adds a row of the broadcast side. Returns false if the table is full. */
  add({ bytes, keyStart, keyEnd, valueStart, valueEnd }: RecordView): boolean {
    this.#used += entryBytes + keyEnd - keyStart + valueEnd - valueStart;
    if (this.#used > this.#bytesMax) return false;
    const entry = this.#count++;
    if (entry === this.#nexts.length) {
      this.#nexts = grown(this.#nexts, 2 * entry);
      this.#starts = grown(this.#starts, 2 * entry + 1);
    }
    const end = this.#starts[entry]! + valueEnd - valueStart;
    if (end + textSlackBytes > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], 2 * end + textSlackBytes);
    copyBytes(this.#bytes, this.#starts[entry]!, bytes, valueStart, valueEnd);
    this.#starts[entry + 1] = end;
    this.#index.stageEncoded(entry, bytes, keyStart, keyEnd);
    if (this.#count % stagedKeysMax === 0) this.#index.intern(this.#nexts);
    return true;
  }

  /** Links the entries of each key, in their order. */
  flush(): void {
    const nexts = this.#nexts;
    this.#index.intern(nexts);
    const firsts = new Int32Array(this.#index.size).fill(-1);
    for (let entry = this.#count - 1; entry >= 0; entry--) {
      const key = nexts[entry]!;
      nexts[entry] = firsts[key]!;
      firsts[key] = entry;
    }
    this.#firsts = firsts;
    this.isUnique = firsts.length === this.#count;
  }

  first(key: unknown): number {
    const known = this.#index.find(key);
    return known < 0 ? -1 : this.#firsts[known]!;
  }

  next(entry: number): number {
    return this.#nexts[entry]!;
  }

  row(entry: number): unknown {
    this.#rows ??= new Array(this.#count).fill(undefined);
    return this.#rows[entry] ?? this.#decode(entry);
  }

  columns(width: number): Columns | undefined {
    if (this.#columns !== null) return this.#columns;
    this.#columns = undefined;
    const [bytes, starts, count] = [this.#bytes, this.#starts, this.#count];
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const columns = Array.from({ length: width }, () => new DecodedColumn(count));
    for (let entry = 0; entry < count && width > 0; entry++)
      if (!readRow(columns, entry, bytes, view, starts[entry]!)) return undefined;
    this.#columns = columns.map((column) => column.shared());
    return this.#columns;
  }

  /** A row that holds objects is decoded for each match, because a function may modify them. */
  #decode(entry: number): unknown {
    const row = decodeValueAt(this.#bytes, this.#starts[entry]!, this.#starts[entry + 1]!);
    if (holdsScalars(row)) this.#rows![entry] = row;
    return row;
  }
}

export function holdsScalars(row: unknown): boolean {
  if (typeof row !== "object" || row === null) return true;
  for (const value of Array.isArray(row) ? row : Object.values(row))
    if (typeof value === "object" && value !== null) return false;
  return true;
}

/**
 * The size of a record's header: the position of the previous record in its bucket, and the lengths of its
 * key and value.
 */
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

  add({ bytes, keyStart, keyEnd, valueStart, valueEnd }: RecordView): boolean {
    const bucket = this.#bucketOf(decodeKeyAt(bytes, keyStart, keyEnd));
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
