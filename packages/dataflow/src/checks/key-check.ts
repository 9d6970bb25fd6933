/**
 * Records the types of a step's keys, so that a mix of types can be reported. For example, `1`, `1n` and
 * `"1"` neither match nor sort together.
 */

import { keyTypeOf, type Observation, timeKindOf } from "@fanfold/job";
import { literalOf } from "@fanfold/planner";
import { decodeKeyAt, tagBigint, tagTuple } from "@fanfold/records";
import type { Observer } from "./observer.js";

type Keys = Extract<Observation, { type: "keys" }>;
type Use = "join" | "sort" | "group";

/**
 * The key types that were seen. Index 0 is for the whole key, and index `i + 1` for element `i` of a tuple.
 * `long` means a bigint that is too large for a number.
 */
type KeyTypes = readonly ReadonlySet<Keys["keyType"]>[];

/** The number of leading tuple elements whose types are checked. */
const positionsMax = 8;
/**
 * The first byte of an encoded tuple or bigint does not reveal its full type. So this many such keys are
 * decoded, and then every `decodedInterval`-th.
 */
const decodedFirst = 256;
const decodedInterval = 16;
/** So many texts among the keys of groups are looked at. */
const textsMax = 2_000;

export class KeyCheck {
  /**
   * The key types that were seen, indexed as in `KeyTypes`. `#last` caches the most recent type at each
   * index.
   */
  readonly #types: Set<Keys["keyType"]>[] = [];
  readonly #last: string[] = [];
  /** The type tag of the last key on each side of a join. */
  readonly #lastTags = [-1, -1];
  /** The number of tuples and bigints on each side that followed a key with the same tag. */
  readonly #repeatedTags = [0, 0];
  #hasNullMatches = false;
  /** Times of all kinds sort together. */
  readonly #use: Use;

  #texts = 0;

  constructor(observer: Observer, step: string, given: Use) {
    this.#use = given;
    const use = given === "group" ? "groups" : given;
    observer.atEnd(() => {
      this.#types.forEach((types, index) => {
        for (const keyType of types) observer.add({ type: "keys", step, use, position: index - 1, keyType });
      });
      if (this.#hasNullMatches) observer.add({ type: "nullMatches", step });
    });
  }

  see(key: unknown): void {
    if (isOfType(key, this.#last[0])) return;
    this.seePart(key, -1);
    if (!Array.isArray(key)) return;
    for (let i = 0; i < key.length && i < positionsMax; i++) this.seePart(key[i], i);
  }

  seePart(part: unknown, position: number): void {
    const index = position + 1;
    if (isOfType(part, this.#last[index])) return;
    if (this.#use === "group" && typeof part === "string") {
      this.#seeText(part, index);
      return;
    }
    const isLong = typeof part === "bigint" && !Number.isSafeInteger(Number(part));
    const type = isLong ? "long" : ((this.#use === "sort" ? undefined : timeKindOf(part)) ?? keyTypeOf(part));
    if (type === undefined || type === this.#last[index]) return;
    // Do not cache the type `bigint`, because `typeof` cannot tell whether the next bigint is too large for a
    // number.
    this.#last[index] = type === "bigint" ? "" : type;
    this.#types[index] ??= new Set();
    this.#types[index].add(type);
  }

  /** A label such as "unknown" among numbers is a group of its own on purpose. */
  #seeText(text: string, index: number): void {
    if (++this.#texts >= textsMax) this.#last[index] = "string";
    const spelled = literalOf(text);
    if (spelled !== "numeral" && spelled !== "truth" && !/^\d{4}-\d\d-\d\d/.test(text)) return;
    this.#types[index] ??= new Set();
    this.#types[index].add(spelled === "numeral" || spelled === "truth" ? spelled : "date");
  }

  /** Returns the types that were seen so far. */
  types(): KeyTypes {
    return this.#types.map((types) => new Set(types));
  }

  seeTypes(seen: KeyTypes): void {
    seen.forEach((types, index) => {
      this.#types[index] = new Set([...(this.#types[index] ?? []), ...types]);
    });
  }

  /** Records the type of an encoded key of one side of a join, mostly without decoding the key. */
  seeEncoded(bytes: Buffer, start: number, end: number, side: number): void {
    const tag = bytes[start]!;
    if (tag === this.#lastTags[side]) {
      if (tag !== tagTuple && tag !== tagBigint) return;
      const count = ++this.#repeatedTags[side]!;
      if (count > decodedFirst && count % decodedInterval !== 0) return;
    }
    this.#lastTags[side] = tag;
    this.see(decodeKeyAt(bytes, start, end));
  }

  /** Records whether a join key that has found a match is `null` or contains `null`. */
  seeMatch(key: unknown): void {
    if (key === null || (Array.isArray(key) && key.includes(null))) this.#hasNullMatches = true;
  }
}

/**
 * Returns whether `typeof value` equals `type`. It compares with constants, which V8 does without computing
 * the name of the type.
 */
function isOfType(value: unknown, type: string | undefined): boolean {
  if (typeof value === "number") return type === "number";
  return typeof value === "string" ? type === "string" : typeof value === type;
}
