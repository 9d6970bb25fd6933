/**
 * Counts distinct primitives in bounded memory, by their encoded bytes. Once the set is full, all values go to files by their hash. Equal values
 * are then in one file, so the files are counted one by one, each by another such set.
 */

import {
  KeyTable,
  type MemoryBudget,
  type Reservation,
  seekValue,
  skipValue,
  stagedKeysMax,
  ValueEncoder,
} from "@fanfold/records";
import { chunkBytes, HashedFiles, hashedFileCount } from "./hashed-files.js";

/** The part of its share that a set takes without asking, so that it progresses and small groups cost nothing. */
const unreservedPart = 1 / 8;
/** Typed arrays double when they grow. */
const growthFactor = 2;
const encoder = new ValueEncoder();
const numbers = new Int32Array(stagedKeysMax);

/** The table of the last set that an attempt has counted. Most sets are small, and a new table would cost more than their values. */
const spares = new WeakMap<MemoryBudget, KeyTable>();

export class SpillingSet {
  readonly #workDir: string;
  readonly #memory: MemoryBudget;
  #reserved: Reservation | undefined;
  #roomBytes: number;
  readonly #level: number;
  readonly #table: KeyTable;
  #staged = 0;
  #spilled: HashedFiles | undefined;

  constructor(workDir: string, memory: MemoryBudget, level = 0) {
    this.#table = spares.get(memory) ?? new KeyTable();
    spares.delete(memory);
    this.#workDir = workDir;
    this.#memory = memory;
    this.#roomBytes = memory.limitOf("distinctValues") * unreservedPart;
    this.#level = level;
  }

  add(value: unknown): void {
    const length = encoder.encode(value === 0 ? 0 : value);
    this.addEncoded(encoder.bytes, 0, length);
  }

  addEncoded(bytes: Buffer, start: number, end: number): void {
    if (this.#spilled !== undefined) {
      this.#spilled.append(bytes, start, end);
      return;
    }
    const table = this.#table;
    table.stageBytes(this.#staged++, bytes, start, end);
    if (this.#staged < stagedKeysMax && table.stagedBytes < chunkBytes) return;
    table.intern(numbers);
    this.#staged = 0;
    if (growthFactor * table.usedBytes > this.#roomBytes && !this.#grow() && table.size >= hashedFileCount)
      this.#spillAll();
  }

  #grow(): boolean {
    this.#reserved ??= this.#memory.open();
    const bytes = 2 * this.#roomBytes;
    if (bytes > this.#memory.limitOf("distinctValues") || !this.#reserved.tryResize(bytes)) return false;
    this.#roomBytes = bytes;
    return true;
  }

  /** The number of distinct values. Reading it removes the files, so it may be read only once. */
  get size(): number {
    const [table, spilled] = [this.#table, this.#spilled];
    table.intern(numbers);
    let { size } = table;
    table.clear();
    spares.set(this.#memory, table);
    this.#reserved?.resize(0);
    if (spilled === undefined) return size;
    for (const chunks of spilled.drain()) {
      const part = new SpillingSet(spilled.dir, this.#memory, this.#level + 1);
      for (const bytes of chunks) part.#addChunk(bytes);
      size += part.size;
    }
    return size;
  }

  #addChunk(bytes: Buffer): void {
    seekValue(0, bytes.length);
    for (let start = 0; start < bytes.length;) {
      const end = skipValue(bytes);
      this.addEncoded(bytes, start, end);
      start = end;
    }
  }

  #spillAll(): void {
    const [table, files] = [this.#table, new HashedFiles(this.#workDir, this.#level)];
    for (let n = 0; n < table.size; n++) files.append(table.entryBytes, table.startOf(n), table.endOf(n));
    table.clear();
    this.#spilled = files;
  }
}
