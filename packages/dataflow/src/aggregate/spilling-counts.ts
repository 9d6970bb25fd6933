/**
 * Counts values in bounded memory, by the encoded bytes of their identities. A full table goes to files, and starts again. The files are
 * added up one by one, each by another such table.
 */
import { copyOf, identityOf } from "@fanfold/job";
import {
  decodeValueAt,
  KeyTable,
  type MemoryBudget,
  nextValue,
  seekValue,
  skipValue,
  ValueEncoder,
  valuePosition,
} from "@fanfold/records";
import { HashedFiles, hashedFileCount } from "./hashed-files.js";

/** The heap memory that an object takes, in addition to the length of its identity. */
const objectBytes = 160;
/** Typed arrays double when they grow. */
const growthFactor = 2;
const encoder = new ValueEncoder();
const found = new Int32Array(1);

export class SpillingCounts {
  readonly #workDir: string;
  readonly #memory: MemoryBudget;
  readonly #level: number;
  readonly #table: KeyTable;
  readonly #counts: number[] = [];
  /** The values that differ from their identities, such as dates, by their numbers in the table. */
  readonly #objects = new Map<number, unknown>();
  #objectBytes = 0;
  #files: HashedFiles | undefined;

  constructor(workDir: string, memory: MemoryBudget, level = 0, table: KeyTable = new KeyTable()) {
    this.#workDir = workDir;
    this.#memory = memory;
    this.#level = level;
    this.#table = table;
  }

  add(value: unknown, count: number): void {
    const identity = identityOf(value);
    const length = encoder.encode(identity);
    this.#add(encoder.bytes, 0, length, count, Object.is(identity, value) ? undefined : value);
  }

  /** Gives each value with its total. It removes the files, so it may be called only once. */
  *totals(): Generator<[value: unknown, count: number]> {
    const [table, files] = [this.#table, this.#files];
    if (files === undefined) {
      for (let n = 0; n < table.size; n++) {
        const value =
          this.#objects.get(n) ?? decodeValueAt(table.entryBytes, table.startOf(n), table.endOf(n));
        yield [value, this.#counts[n]!];
      }
      table.clear();
      return;
    }
    this.#spill();
    for (const chunks of files.drain()) {
      const part = new SpillingCounts(files.dir, this.#memory, this.#level + 1, table);
      for (const bytes of chunks) part.#addChunk(bytes);
      yield* part.totals();
    }
  }

  #add(bytes: Buffer, start: number, end: number, count: number, object: unknown): void {
    const [table, counts] = [this.#table, this.#counts];
    table.stageBytes(0, bytes, start, end);
    table.intern(found);
    const n = found[0]!;
    if (n < counts.length) {
      counts[n]! += count;
      return;
    }
    counts.push(count);
    if (object !== undefined) {
      this.#objects.set(n, copyOf(object));
      this.#objectBytes += objectBytes + end - start;
    }
    const heldBytes = growthFactor * (table.usedBytes + 8 * counts.length) + this.#objectBytes;
    if (heldBytes > this.#memory.limitOf("distinctValues") && counts.length >= hashedFileCount) this.#spill();
  }

  #addChunk(bytes: Buffer): void {
    seekValue(0, bytes.length);
    for (let start = 0; start < bytes.length; start = valuePosition())
      this.#add(bytes, start, skipValue(bytes), nextValue(bytes) as number, nextValue(bytes));
  }

  #spill(): void {
    const table = this.#table;
    this.#files ??= new HashedFiles(this.#workDir, this.#level);
    for (let n = 0; n < table.size; n++) {
      const chunk = this.#files.append(table.entryBytes, table.startOf(n), table.endOf(n));
      chunk.append(this.#counts[n]);
      chunk.append(this.#objects.get(n));
    }
    table.clear();
    this.#objects.clear();
    this.#counts.length = this.#objectBytes = 0;
  }
}
