/**
 * Summarizes a job's keys in bounded memory: as ranges for each column, which rule out files, and as a bitmap of hashes, which
 * rules out rows. Either may accept a key that the job lacks, but never rejects one that it has.
 */
import type { FieldBounds } from "@fanfold/formats";
import { compareKeys, hashOf, isByteArray } from "@fanfold/job";

type Point = string | number;
type Range = readonly [low: Point, high: Point];

export interface KeySummary {
  /** For each column of the key, disjoint ranges in ascending order. */
  readonly ranges: readonly (readonly Range[])[];
  /** Its length is a power of two. */
  readonly bits: Uint8Array;
}

const rangesMax = 1_024;
const bitmapBytesMax: number = 4 * 1024 * 1024;
/** With this many bytes per key, the bitmap lets one in 500 other rows through. */
const bytesPerKey = 64;

export class KeySummaries {
  readonly #ranges: Range[][];
  #bits: Uint8Array | undefined;
  #keys = 0;

  constructor(columns: number) {
    this.#ranges = Array.from({ length: columns }, () => []);
  }

  addKey(key: unknown): void {
    this.#bits ??= new Uint8Array(bitmapBytesMax);
    const hash = hashOfKey(key);
    this.#bits[(hash >>> 3) & (this.#bits.length - 1)]! |= 1 << (hash & 7);
    this.#keys += 1;
    for (const index of this.#ranges.keys()) {
      const point = pointOf(Array.isArray(key) ? key[index] : key);
      this.#addRange(
        index,
        Number.isNaN(point) ? [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY] : [point, point],
      );
    }
  }

  addSummary({ ranges, bits }: KeySummary): void {
    const [own = new Uint8Array(1)] = [this.#bits];
    const [large, small] = own.length >= bits.length ? [own, bits] : [Uint8Array.from(bits), own];
    for (let at = 0; at < large.length; at += 1) large[at]! |= small[at & (small.length - 1)]!;
    this.#bits = large;
    for (const [index, each] of ranges.entries()) for (const range of each) this.#addRange(index, range);
  }

  /** @param shares how many summaries of about this size will be merged, by which the bitmap is sized */
  end(shares: number): KeySummary {
    let bits = this.#bits ?? new Uint8Array(1);
    const wantedBytes = this.#keys * shares * bytesPerKey;
    if (this.#keys > 0 && bits.length >= 2 * wantedBytes) {
      const folded = new Uint8Array(2 ** Math.ceil(Math.log2(wantedBytes)));
      for (let at = 0; at < bits.length; at += 1) folded[at & (folded.length - 1)]! |= bits[at]!;
      bits = folded;
    }
    return { ranges: this.#ranges.map(coalesced), bits };
  }

  #addRange(column: number, range: Range): void {
    const ranges = this.#ranges[column]!;
    if (ranges.push(range) >= 16 * rangesMax) this.#ranges[column] = coalesced(ranges);
  }
}

export function mayHaveKey({ bits }: KeySummary, key: unknown): boolean {
  const hash = hashOfKey(key);
  return (bits[(hash >>> 3) & (bits.length - 1)]! & (1 << (hash & 7))) !== 0;
}

/** Returns whether a file with these bounds, one for each column of the key, may hold one of the keys. */
export function mayHoldKeys(ranges: KeySummary["ranges"], bounds: readonly FieldBounds[]): boolean {
  return bounds.every((each, index) => {
    if (each === undefined || each === "none") return each === undefined;
    const [own, min, max] = [ranges[index]!, pointOf(each[0]), pointOf(each[1])];
    let [first, end] = [0, own.length];
    while (first < end) {
      const middle = (first + end) >>> 1;
      if (compareKeys(own[middle]![1], min) < 0) first = middle + 1;
      else end = middle;
    }
    const low = own[first]?.[0];
    if (low === undefined) return false;
    // The maximum of texts may be only a prefix, which is marked by this character.
    const isCut = typeof max === "string" && max.endsWith("\uffff");
    return compareKeys(low, max) <= 0 || (isCut && String(low).startsWith(max.slice(0, -1)));
  });
}

/** Converting to a number may round, but it never reverses the order of two values. Bytes have no bounds, and become NaN. */
function pointOf(value: unknown): Point {
  return typeof value === "string" ? value : isByteArray(value) ? Number.NaN : Number(value);
}

function hashOfKey(key: unknown): number {
  if (Array.isArray(key)) return key.reduce((hash: number, part) => hashOf(hashOfKey(part), hash), 0);
  if (typeof key !== "bigint") return hashOf(key, 0);
  // This avoids the conversion to text by which `hashOf` takes a bigint.
  const number = Number(key);
  return hashOf(Number.isSafeInteger(number) ? number : Number(BigInt.asUintN(52, key)), 0);
}

/** Joins ranges that overlap, and then those with the smallest gaps between them. */
function coalesced(given: readonly Range[]): Range[] {
  const sorted = given.toSorted((one, other) => compareKeys(one[0], other[0]));
  const apart = joined(sorted, (before, range) => compareKeys(range[0], before[1]) <= 0);
  if (apart.length <= rangesMax) return apart;
  const gaps = apart.map((range, index) => (index === 0 ? 0 : gapOf(apart[index - 1]![1], range[0])));
  const widest = [...gaps.keys()].slice(1).sort((one, other) => gaps[other]! - gaps[one]!);
  const kept = new Set(widest.slice(0, rangesMax - 1));
  return joined(apart, (_before, _range, index) => !kept.has(index));
}

function joined(
  sorted: readonly Range[],
  joins: (before: Range, range: Range, index: number) => boolean,
): Range[] {
  const result: Range[] = [];
  for (const [index, range] of sorted.entries()) {
    const before = result.at(-1);
    if (before === undefined || !joins(before, range, index)) result.push(range);
    else if (compareKeys(range[1], before[1]) > 0) result[result.length - 1] = [before[0], range[1]];
  }
  return result;
}

/** Two texts are the farther apart, the earlier they differ. */
function gapOf(low: Point, high: Point): number {
  if (typeof low === "number") return Math.min((high as number) - low, Number.MAX_VALUE);
  let same = 0;
  while (same < low.length && low[same] === (high as string)[same]) same += 1;
  return -same;
}
