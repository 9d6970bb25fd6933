/** A checksum of plain data that does not depend on how it was encoded in between. */
import { keyHash } from "@fanfold/placement";

/**
 * Returns 16 hex digits for objects, arrays, bytes and primitives. Keys are sorted, and `undefined` fields
 * count as absent. It detects accidental divergence of replicas, and is not cryptographic.
 */
export function plainChecksum(value: unknown): string {
  const sum = new Checksum();
  sum.add(value);
  return sum.digits;
}

const lists = new WeakMap<readonly unknown[], { readonly sum: Checksum; added: number }>();

/** Like `plainChecksum`, for a long list that only grows. Each item is read once. */
export function listChecksum(list: readonly unknown[]): string {
  const known = lists.getOrInsertComputed(list, () => ({ sum: new Checksum(), added: 0 }));
  for (; known.added < list.length; known.added += 1) known.sum.add(list[known.added]);
  return known.sum.digits;
}

interface SummedColumn {
  items: readonly unknown[];
  /** The checksums of the items that are not `null`, each with its position, combined by XOR. */
  readonly sum: Checksum;
}

const summedColumns = new WeakMap<object, Map<string, SummedColumn>>();

/**
 * Replaces each array among these fields by a checksum. Only items that were replaced since the last call for the same
 * `owner` are read. So the arrays must be copies of a fixed length, and their items must never be modified.
 */
export function withColumnChecksums(owner: object, columns: object): object {
  const known = summedColumns.getOrInsert(owner, new Map<string, SummedColumn>());
  const fields = Object.entries(columns).map(([name, items]) => {
    if (!Array.isArray(items) || items.length === 0) return [name, items];
    const column = known.getOrInsertComputed(name, () => ({ items: [], sum: new Checksum() }));
    for (let index = 0; index < items.length; index++) {
      const before = column.items[index] ?? null;
      if (before === items[index]) continue;
      if (before !== null) column.sum.toggle([index, before]);
      if (items[index] !== null) column.sum.toggle([index, items[index]]);
    }
    column.items = items;
    return [name, column.sum.digits];
  });
  return Object.fromEntries(fields);
}

const number = new Float64Array(1);
const words = new Uint32Array(number.buffer);

class Checksum {
  #low = 0x811c9dc5;
  #high = 0x9747b28c;

  get digits(): string {
    return hex(this.#high) + hex(this.#low);
  }

  add(value: unknown): void {
    if (typeof value === "number") this.#addNumber(value);
    else if (typeof value === "string") this.#addText(value);
    else if (value === null || typeof value !== "object") this.#addOther(`${typeof value} ${String(value)}`);
    else if (value instanceof Uint8Array) this.#mix(3, keyHash(value), value.length);
    else if (Array.isArray(value)) this.#addArray(value);
    else if (value instanceof Map || value instanceof Set) this.#addArray([...value]);
    else this.#addObject(value);
  }

  /** Adds a value regardless of order. A second call with an equal value takes it out again. */
  toggle(value: unknown): void {
    const own = new Checksum();
    own.add(value);
    this.#low ^= own.#low;
    this.#high ^= own.#high;
  }

  #addNumber(value: number): void {
    number[0] = value;
    this.#mix(1, words[0]!, words[1]!);
  }

  #addText(value: string): void {
    let hash = 0x811c9dc5;
    for (let i = 0; i < value.length; i++)
      hash = Math.imul(rotate(hash ^ value.charCodeAt(i), 15), 0xcc9e2d51);
    this.#mix(2, hash, value.length);
  }

  #addOther(text: string): void {
    this.#mix(6, 0, 0);
    this.#addText(text);
  }

  #addArray(value: readonly unknown[]): void {
    this.#mix(4, value.length, 0);
    for (const item of value) this.add(item);
  }

  #addObject(value: object): void {
    const fields = value as Readonly<Record<string, unknown>>;
    const names = Object.keys(fields).filter((name) => fields[name] !== undefined);
    this.#mix(5, names.length, 0);
    for (const name of names.sort()) {
      this.#addText(name);
      this.add(fields[name]);
    }
    // A `Date` has no fields, so add its value.
    if (names.length === 0) this.#addOther(String(value.valueOf()));
  }

  /**
   * Mixes values into the checksum. Its two 32-bit halves use different multipliers, so that together they
   * hold 64 bits.
   */
  #mix(tag: number, a: number, b: number): void {
    this.#low = Math.imul(rotate(this.#low, 5) ^ a, 0x85ebca6b) + tag;
    this.#low = Math.imul(rotate(this.#low, 13) ^ b, 0xc2b2ae35);
    this.#high = Math.imul(rotate(this.#high, 7) ^ b, 0xcc9e2d51) + tag;
    this.#high = Math.imul(rotate(this.#high, 17) ^ a, 0x1b873593) ^ (this.#low >>> 15);
  }
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, "0");
}

/** Estimates the encoded size of plain data. */
export function plainBytes(value: unknown): number {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length + 2;
  if (typeof value !== "object" || value === null) return 5;
  const parts = Array.isArray(value) ? value : Object.entries(value).flat();
  return parts.reduce((sum: number, part) => sum + plainBytes(part), 2);
}
