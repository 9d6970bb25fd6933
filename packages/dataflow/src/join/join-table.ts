/** The rows of one side of a join, by key. */

import { notePath } from "@fanfold/job";
import type { Column, Reservation } from "@fanfold/records";
import {
  copyBytes,
  DecodedColumn,
  decodeValueAt,
  grown,
  KeyTable,
  readRow,
  stagedKeysMax,
  textSlackBytes,
} from "@fanfold/records";
import type { RecordView } from "../segment/record-view.js";
import { copyOfDecoded } from "../sharing/copied-matches.js";

export type TableColumns = readonly Omit<Column, "name">[];

/**
 * A look-up table of one side of a join. Its rows are addressed by entry numbers, and -1 means no entry. The
 * rows of a key come in the order in which they were added.
 */
export interface JoinTable {
  /** Whether no key has several rows. */
  readonly isUnique: boolean;
  /** Whether the table is in memory. If so, `next` and `row` work for any entry at any time. */
  readonly isInMemory: boolean;
  /** Adds a row. Returns false if the table is full. */
  add(record: RecordView): boolean;
  /** Must be called after the last `add`, and before the first look-up. */
  flush(): void;
  first(key: unknown): number;
  /** Returns the next entry for the key that was last passed to `first`; -1 if there is none. */
  next(entry: number): number;
  row(entry: number): unknown;
  /** Returns a replacement for `row` that decodes a frequent row once per task. Its matches get the same objects, or `copies` of them. */
  keptRows?(copies: boolean, memory: Reservation): (entry: number) => unknown;
  /**
   * Returns the rows as `width` columns, each indexed by entry number. Returns `undefined` unless all rows
   * are arrays that contain no objects.
   */
  columns?(width: number): TableColumns | undefined;
}

/** How many times larger a row with objects usually is once it is decoded. */
const decodedFactor = 4;
/** The memory that an entry takes besides its key and value. It counts towards a table's size limit. */
const entryBytes = 16;
/** Keeping and guarding a row costs about as much as decoding it this often. */
const unsharedMatches = 2;

/** A join table in memory. Rows are decoded when they first match. */
export class MemoryTable implements JoinTable {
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
  #columns: TableColumns | undefined | null = null;
  #bytes = Buffer.allocUnsafeSlow(4096);
  #used = 0;

  constructor(bytesMax: number) {
    // Limit the table to 1 GiB, because positions in it must fit into 31 bits.
    this.#bytesMax = Math.min(bytesMax, 2 ** 30);
  }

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

  keptRows(copies: boolean, memory: Reservation): (entry: number) => unknown {
    // For each entry, its row or the number of its matches so far.
    let kept: (object | number | undefined)[] | undefined;
    let bytes = 0;
    return (entry) => {
      const known = kept?.[entry] ?? 0;
      if (typeof known !== "number") return copies ? (copyOfDecoded(known) ?? this.row(entry)) : known;
      const row = this.row(entry);
      if (row === this.#rows![entry]) return row;
      kept ??= new Array(this.#count).fill(undefined);
      if (known < unsharedMatches) kept[entry] = known + 1;
      else if (bytes < 2 * this.#bytesMax) {
        bytes += decodedFactor * (this.#starts[entry + 1]! - this.#starts[entry]! + 32);
        memory.resize(bytes);
        kept[entry] = copies ? (this.row(entry) as object) : (row as object);
        if (!copies) notePath("shared-matches");
      }
      return row;
    };
  }

  columns(width: number): TableColumns | undefined {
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

  /** A row that holds objects is not kept here, because tasks share the table, and a function may modify them. */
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
