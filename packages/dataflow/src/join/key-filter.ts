/** Drops the rows of one side of a join whose keys the other side does not have, before they are shuffled. */
import { identity, type StepExchange } from "@fanfold/job";
import { decodeValueAt, keyHash } from "@fanfold/records";
import { KeyCheck } from "../checks/key-check.js";
import type { Given, Place, RunningPlace } from "../codegen/operator.js";
import type { KeyHashes } from "../program/program.js";
import { recordsIn } from "../segment/read-pairs.js";
import type { Shuffle } from "../shuffle-spec.js";
import { sharedTable } from "./shared-tables.js";

/** The maximum number of keys in a Bloom filter. With more, it no longer fits into a processor's cache. */
const hashesMax = 2 ** 22;
/**
 * The size of the Bloom filter per key. With three bits set per key, about 1 in 100 rows without a match
 * passes.
 */
const bitsPerKey = 16;
/**
 * The number of rows after which the filter's usefulness is checked. If it has passed nearly all of them, it
 * is bypassed for the next `rowsPerPause` rows.
 */
const rowsPerTrial = 2 ** 14;
const rowsPerPause = 2 ** 18;

/**
 * Describes one shuffle of a join: either the rows of a side, or the hashes of its keys for a Bloom filter.
 * Tasks differ in their number of keys, so each may send twice its share of hashes.
 */
export function shuffleOfJoin({ tasks }: Place, exchange: StepExchange | undefined): Shuffle {
  if (exchange === undefined) return {};
  if (exchange.isKeys) return { hashesMax: Math.ceil((2 * hashesMax) / tasks) };
  return { reduce: identity() };
}

/** Returns the filter of the join at this place; `undefined` if this stage has none, or the other side has too many keys. */
export function keyFilterAt(at: RunningPlace, step: string): KeyFilter | undefined {
  const table = at.table();
  const bloom = table && sharedTable(table, () => bloomOf(table));
  return bloom && new KeyFilter(bloom, new KeyCheck(at.task.observer, step, "join"));
}

interface Bloom {
  /** The bits of the Bloom filter. All bits of one key are in the same word. */
  readonly words: Int32Array;
  readonly examples: readonly unknown[];
}

function bloomOf({ slices, bytesMax }: Given): Bloom | undefined {
  const parts: KeyHashes[] = [];
  let count = 0;
  for (const { bytes, valueStart, valueEnd } of recordsIn(slices)) {
    const part = decodeValueAt(bytes, valueStart, valueEnd) as KeyHashes;
    count += part.hashes?.length ?? Number.POSITIVE_INFINITY;
    if (4 * count > bytesMax) return undefined;
    parts.push(part);
  }
  const words = new Int32Array(2 ** Math.ceil(Math.log2(1 + (count * bitsPerKey) / 32)));
  for (const { hashes } of parts) setBits(words, hashes!);
  return { words, examples: parts.flatMap(({ examples }) => examples) };
}

function setBits(words: Int32Array, hashes: Int32Array): void {
  for (let i = 0; i < hashes.length; i++) words[hashes[i]! & (words.length - 1)]! |= bitsOf(hashes[i]!);
}

export class KeyFilter {
  readonly #words: Int32Array;
  /**
   * Checks the types of the keys. That happens here, because the join never sees the keys that the filter
   * drops.
   */
  readonly #keys: KeyCheck;
  /** The number of rows tested in the current trial; negative while the filter is bypassed. */
  #tried = 0;
  #dropped = 0;

  constructor({ words, examples }: Bloom, keys: KeyCheck) {
    this.#words = words;
    this.#keys = keys;
    for (const key of examples) keys.see(key);
  }

  /** Whether the other side may have the key. */
  passes(key: unknown): boolean {
    if (++this.#tried <= 0) return true;
    if (this.#tried === rowsPerTrial) {
      this.#tried = this.#dropped < rowsPerTrial / 32 ? -rowsPerPause : 0;
      this.#dropped = 0;
    }
    const hash = keyHash(key);
    const bits = bitsOf(hash);
    if ((this.#words[hash & (this.#words.length - 1)]! & bits) === bits) return true;
    this.#keys.see(key);
    this.#dropped += 1;
    return false;
  }
}

function bitsOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17));
}
