/**
 * Counts values in bounded memory. A full table goes to files by the hashes of its values, and starts again. Equal values are then in one
 * file, so the files are added up one by one, each by another such table.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { copyOf, hashOf, identityOf } from "@fanfold/job";
import { decodeValueAt, encodeValue, type MemoryBudget } from "@fanfold/records";
import { writeError } from "../segment/disk-error.js";
import { onDisk } from "../segment/work-area.js";
import { appendChunk, chunksIn } from "./chunk-file.js";

type Counted = [value: unknown, count: number];

const files = 128;
/** The heap memory that an entry takes, in addition to its text. */
const entryBytes = 160;
/** A group may have several such aggregators, and the merge of its task needs memory too. */
const share = 1 / 2;

/** The counts of values in memory. */
export class ValueCounts {
  readonly entries: Map<unknown, Counted> = new Map();
  bytes = 0;

  /** Returns the value with its total. */
  add(value: unknown, count: number): Counted {
    const identity = identityOf(value);
    let entry = this.entries.get(identity);
    if (entry === undefined) {
      entry = [copyOf(value), 0];
      this.entries.set(identity, entry);
      this.bytes += entryBytes + (typeof identity === "string" ? 2 * identity.length : 0);
    }
    entry[1] += count;
    return entry;
  }
}

export class SpillingCounts {
  readonly #workDir: string;
  readonly #memory: MemoryBudget;
  /** The depth of recursion. Each level of files uses a different hash. */
  readonly #level: number;
  #held = new ValueCounts();
  #dir: string | undefined;

  constructor(workDir: string, memory: MemoryBudget, level = 0) {
    this.#workDir = workDir;
    this.#memory = memory;
    this.#level = level;
  }

  add(value: unknown, count: number): void {
    const held = this.#held;
    held.add(value, count);
    if (held.bytes > share * this.#memory.limitOf("distinctValues") && held.entries.size >= files)
      this.#spill();
  }

  /** Gives each value with its total. It removes the files, so it may be called only once. */
  *totals(): Generator<Counted> {
    const dir = this.#dir;
    if (dir === undefined) return yield* this.#held.entries.values();
    this.#spill();
    for (let file = 0; file < files; file++) {
      const part = new SpillingCounts(dir, this.#memory, this.#level + 1);
      for (const bytes of chunksIn(join(dir, String(file)))) {
        const chunk = decodeValueAt(bytes, 0, bytes.length) as unknown[];
        for (let at = 0; at < chunk.length; at += 2) part.add(chunk[at], chunk[at + 1] as number);
      }
      yield* part.totals();
    }
    rmSync(dir, { recursive: true });
  }

  #spill(): void {
    const chunks = Array.from({ length: files }, (): unknown[] => []);
    for (const [identity, entry] of this.#held.entries)
      chunks[(hashOf(identity, this.#level + 1) >>> 0) % files]!.push(entry[0], entry[1]);
    this.#held = new ValueCounts();
    const encoded = chunks.map((chunk) => encodeValue(chunk));
    try {
      this.#dir ??= mkdtempSync(join(onDisk(this.#workDir), "mode-"));
      for (const [file, bytes] of encoded.entries()) appendChunk(join(this.#dir, String(file)), bytes);
    } catch (thrown) {
      throw writeError(thrown, this.#workDir);
    }
  }
}
