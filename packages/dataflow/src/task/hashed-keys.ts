/**
 * Collects the hashes of the join keys that a task emits, and emits them all as a single value. A Bloom
 * filter for the other side of the join is built from them.
 */
import { copyOf } from "@fanfold/job";
import { keyHash } from "@fanfold/records";
import type { KeyHashes } from "../program/program.js";
import type { EmitTarget } from "../shuffle-spec.js";

const examplesMax = 16;
/**
 * Examples of the key types are taken from the first `lookedFirst` keys, and after that from every
 * `lookedFirst`-th key.
 */
const lookedFirst = 64;

export class HashedKeys implements EmitTarget {
  readonly #target: EmitTarget;
  readonly #hashesMax: number;
  readonly #examples: unknown[] = [];
  #hashes: Int32Array | undefined = new Int32Array(1024);
  #count = 0;

  constructor(target: EmitTarget, hashesMax: number) {
    this.#target = target;
    this.#hashesMax = hashesMax;
  }

  emit(key: unknown): void {
    if (this.#hashes === undefined) return;
    const hash = keyHash(key);
    if (this.#count > 0 && this.#hashes[this.#count - 1] === hash) return;
    const examples = this.#examples;
    const isLooked = this.#count < lookedFirst || this.#count % lookedFirst === 0;
    if (
      isLooked &&
      examples.length < examplesMax &&
      (this.#count === 0 || typeof key !== typeof examples.at(-1))
    )
      examples.push(copyOf(key));
    if (this.#count === this.#hashes.length) {
      const old = this.#hashes;
      this.#hashes = new Int32Array(2 * old.length);
      this.#hashes.set(old);
    }
    this.#hashes[this.#count++] = hash;
    if (this.#count > this.#hashesMax) this.#hashes = undefined;
  }

  check(key: unknown): void {
    keyHash(key);
  }

  flush(): void {
    const value: KeyHashes = { hashes: this.#hashes?.subarray(0, this.#count), examples: this.#examples };
    this.#target.emit(null, value);
  }
}
