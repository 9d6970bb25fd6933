/** Collects the hashes of the keys that are emitted, and passes them on as one value. The other side of a join is filtered by them. */
import { copyOf } from "@fanfold/job";
import { keyHash } from "../group/key-hash.js";
import type { KeyHashes } from "../program.js";
import type { EmitTarget } from "./emitter.js";

const examplesMax = 16;
/** The types of this many initial keys are checked. After that, only a sample of the keys is checked. */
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
