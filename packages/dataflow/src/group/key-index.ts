/** Numbers distinct keys from 0, in the order of their first appearance. Most keys are found without encoding them. */
import { KeyEncoder } from "../codec/key-encoder.js";
import { latin1Slice } from "../codec/native-text.js";

/** Longer tuples are found by their encoding. */
const partsMax = 16;

export class KeyIndex {
  size = 0;
  /**
   * A trie of keys, with an edge for each part. An edge begins at a node, doubled, plus one if its label is the number of a part in `#parts`,
   * and not a 32-bit integer. The first nodes are the roots: 0 for plain integers, and one for tuples of each length.
   */
  readonly #edges = new Edges();
  #nodes = partsMax + 1;
  readonly #parts = new Map<unknown, number>();
  readonly #scalars = new Map<unknown, number>();
  /** Dates, bytes, and tuples that hold them. */
  readonly #encoded = new Map<unknown, number>();
  readonly #encoder = new KeyEncoder();

  /** Returns the number of a key, or -1. @throws `KEY_UNSUPPORTED` for an object that is not a key */
  find(key: unknown): number {
    if (typeof key === "number" && (key | 0) === key) return this.#edges.get(0, key | 0);
    if (typeof key !== "object" || key === null) return this.#scalars.get(key) ?? -1;
    return isFlat(key) ? this.#findTuple(key) : (this.#encoded.get(this.#textOf(key)) ?? -1);
  }

  /** Returns the number of a key that `find` has not found. */
  add(key: unknown): number {
    if (typeof key === "number" && (key | 0) === key) this.#edges.set(0, key | 0, this.size);
    else if (typeof key !== "object" || key === null) this.#scalars.set(key, this.size);
    else if (isFlat(key)) this.#addTuple(key);
    else this.#encoded.set(this.#textOf(key), this.size);
    return this.size++;
  }

  #findTuple(key: readonly unknown[]): number {
    let node = key.length;
    for (let i = 0; i < key.length && node >= 0; i++) {
      const part = key[i];
      if (typeof part === "number" && (part | 0) === part) node = this.#edges.get(2 * node, part | 0);
      else node = this.#edges.get(2 * node + 1, this.#parts.get(part) ?? -1);
    }
    return node;
  }

  /** The last edge leads to the number of the key. */
  #addTuple(key: readonly unknown[]): void {
    let node = key.length;
    for (let i = 0; i < key.length; i++) {
      const part = key[i];
      const isInteger = typeof part === "number" && (part | 0) === part;
      if (!isInteger && !this.#parts.has(part)) this.#parts.set(part, this.#parts.size);
      const from = isInteger ? 2 * node : 2 * node + 1;
      const label = isInteger ? part | 0 : this.#parts.get(part)!;
      node = this.#edges.get(from, label);
      if (node >= 0) continue;
      node = i === key.length - 1 ? this.size : this.#nodes++;
      this.#edges.set(from, label, node);
    }
  }

  #textOf(key: unknown): string {
    const length = this.#encoder.encode(key);
    return latin1Slice(this.#encoder.bytes, 0, length);
  }
}

function isFlat(key: object): key is readonly unknown[] {
  if (!Array.isArray(key) || key.length === 0 || key.length > partsMax) return false;
  for (let i = 0; i < key.length; i++) if (typeof key[i] === "object" && key[i] !== null) return false;
  return true;
}

/** Maps two integers to a third, by open addressing. A slot has both, and the third plus one. */
class Edges {
  #slots = new Int32Array(3 * 64);
  #shift = 32 - 6;
  #size = 0;

  get(from: number, label: number): number {
    return this.#slots[this.#slotOf(from, label) + 2]! - 1;
  }

  set(from: number, label: number, to: number): void {
    if (6 * ++this.#size > this.#slots.length) this.#grow();
    this.#put(from, label, to + 1);
  }

  #put(from: number, label: number, stored: number): void {
    const at = this.#slotOf(from, label);
    this.#slots[at] = from;
    this.#slots[at + 1] = label;
    this.#slots[at + 2] = stored;
  }

  #slotOf(from: number, label: number): number {
    const slots = this.#slots;
    const mixed = Math.imul(label ^ Math.imul(from, 0x85ebca6b), 0x9e3779b1);
    let at = 3 * (Math.imul(mixed ^ (mixed >>> 15), 0xc2b2ae35) >>> this.#shift);
    while (slots[at + 2] !== 0 && (slots[at + 1] !== label || slots[at] !== from))
      at = at + 3 === slots.length ? 0 : at + 3;
    return at;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    this.#shift -= 1;
    for (let at = 0; at < old.length; at += 3)
      if (old[at + 2] !== 0) this.#put(old[at]!, old[at + 1]!, old[at + 2]!);
  }
}
