/** Keys as kernels see them, and what a map makes of numbers by key. */

import type { NumericFold, NumericTable } from "@fanfold/records";
import { decodeValueAt, encodeKey, ValueEncoder } from "@fanfold/records";
import * as fc from "fast-check";
import { anyKey } from "../../records/test/key-oracle.js";

const tagString = 8;
/** Around the sixteen bytes that an entry holds, and those that are looked at at once. */
const lengths = [0, 1, 7, 8, 14, 15, 16, 17, 23, 24, 25, 31, 32, 33, 62, 63, 64, 65, 200];

/** Encoded keys of all kinds: mostly of few different ones, and of bytes that are no UTF-8. */
export const anyKeyBytes: fc.Arbitrary<Buffer> = fc.oneof(
  fc.constantFrom(...lengths).map((length) => Buffer.from(encodeKey("k".repeat(length)))),
  fc
    .tuple(fc.constantFrom(...lengths), fc.constantFrom("a", "b", "\0"))
    .map(([length, last]) => Buffer.from(encodeKey("k".repeat(length) + last))),
  // What is looked at of a shorter key is filled up with zeros.
  fc.nat(20).map((zeros) => Buffer.from(encodeKey(`a${"\0".repeat(zeros)}`))),
  anyKey.map((key) => Buffer.from(encodeKey(key))),
  fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from([tagString, ...bytes])),
);

/** Sums of them are exact in any order. */
export const exactNumber: fc.Arbitrary<number> = fc.oneof(
  fc.integer({ min: -1000, max: 1000 }),
  fc.constantFrom(0, -0, 0.25, -0.75, 2 ** 31, -(2 ** 31) - 1, 2 ** 40, Number.NaN),
);

export type Folds = ReadonlyMap<string, number>;

/** Numbers by key, in hexadecimal, folded one after the other. */
export class FoldOracle {
  readonly folded: Map<string, number> = new Map();
  readonly #fold: NumericFold;

  constructor(fold: NumericFold) {
    this.#fold = fold;
  }

  add(key: Uint8Array, value: number): void {
    const name = Buffer.from(key).toString("hex");
    const old = this.folded.get(name);
    if (this.#fold === "sum") this.folded.set(name, (old ?? 0) + value);
    else if (old === undefined || Number.isNaN(old) || (this.#fold === "min" ? value < old : value > old))
      this.folded.set(name, value);
  }
}

/** Hands on each entry of a table whose sums are exact as they are: the key in `bytes[start, end)`, and its value. */
export function eachEntry(
  table: NumericTable,
  take: (bytes: Buffer, start: number, end: number, value: number) => void,
): void {
  const values = new ValueEncoder();
  table.forEach(values, (_, bytes, start, end, length) => {
    take(bytes, start, end, decodeValueAt(values.bytes, 0, length) as number);
  });
}
