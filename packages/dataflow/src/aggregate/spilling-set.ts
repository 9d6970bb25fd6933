/**
 * Counts distinct primitives in bounded memory. When the set is full, its values go to files by their hash. Equal values are then in one
 * file, so the files are counted one by one, each by another such set.
 */
import { appendFileSync, closeSync, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hashOf } from "@fanfold/job";
import { decodeValueAt, type MemoryBudget, type Reservation, ValueEncoder } from "@fanfold/records";
import { writeError } from "../segment/disk-error.js";

const files = 16;
/** The heap memory that an entry takes, in addition to its text. */
const entryBytes = 64;
/** The part of its share that a set takes without asking, so that it progresses and small groups cost nothing. */
const unreservedPart = 1 / 8;
const lengthBytes = 4;
const encoder = new ValueEncoder();

export class SpillingSet {
  readonly #workDir: string;
  readonly #memory: MemoryBudget;
  #reserved: Reservation | undefined;
  #roomBytes: number;
  /** The depth of recursion. Each level of files uses a different hash. */
  readonly #level: number;
  readonly #values = new Set<unknown>();
  #bytes = 0;
  #dir: string | undefined;

  constructor(workDir: string, memory: MemoryBudget, level = 0) {
    this.#workDir = workDir;
    this.#memory = memory;
    this.#roomBytes = memory.limitOf("distinctValues") * unreservedPart;
    this.#level = level;
  }

  add(value: unknown): void {
    const { size } = this.#values;
    if (this.#values.add(value).size === size) return;
    this.#bytes += entryBytes + (typeof value === "string" ? 2 * value.length : 0);
    if (this.#bytes > this.#roomBytes && !this.#grow() && size >= files) this.#spill();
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
    const dir = this.#dir;
    this.#reserved?.resize(0);
    if (dir === undefined) return this.#values.size;
    this.#spill();
    let size = 0;
    for (let file = 0; file < files; file++) {
      const part = new SpillingSet(dir, this.#memory, this.#level + 1);
      for (const values of listsIn(join(dir, String(file)))) for (const value of values) part.add(value);
      size += part.size;
    }
    rmSync(dir, { recursive: true });
    return size;
  }

  #spill(): void {
    const lists = Array.from({ length: files }, (): unknown[] => []);
    for (const value of this.#values) lists[hashOf(value, this.#level) & (files - 1)]!.push(value);
    this.#values.clear();
    this.#bytes = 0;
    try {
      this.#dir ??= mkdtempSync(join(this.#workDir, "distinct-"));
      for (const [file, list] of lists.entries()) {
        const head = Buffer.alloc(lengthBytes);
        head.writeUInt32LE(encoder.encode(list));
        appendFileSync(
          join(this.#dir, String(file)),
          Buffer.concat([head, encoder.bytes.subarray(0, encoder.length)]),
        );
      }
    } catch (thrown) {
      throw writeError(thrown, this.#workDir);
    }
  }
}

function* listsIn(path: string): Generator<readonly unknown[]> {
  const file = openSync(path, "r");
  try {
    for (const head = Buffer.alloc(lengthBytes); readSync(file, head) > 0; ) {
      const bytes = Buffer.allocUnsafe(head.readUInt32LE());
      yield decodeValueAt(bytes, 0, readSync(file, bytes)) as readonly unknown[];
    }
  } finally {
    closeSync(file);
  }
}
