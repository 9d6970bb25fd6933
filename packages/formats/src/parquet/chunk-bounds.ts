/** Finds the smallest and the greatest value of a column chunk, for its statistics. */

import { isByteArray } from "@fanfold/job";
import type { BinaryEntries } from "../columns/binary-buffer.js";
import type { FixedValues } from "../columns/column-buffers.js";

type Bound = number | bigint | boolean | Uint8Array;

/** The statistics of a column chunk. A chunk without values has no `min` and `max`. Byte values are views of the column's buffer. */
export interface Bounds {
  readonly min?: Bound;
  readonly max?: Bound;
  readonly hasNaN?: boolean;
}

export function fixedBounds(values: FixedValues): Bounds {
  if (values.length === 0) return {};
  if (values instanceof BigInt64Array) return int64Bounds(values);
  if (isByteArray(values)) return { min: !values.includes(0), max: values.includes(1) };
  let min = values[0]!;
  let max = min;
  for (let i = 0; i < values.length; i++) {
    const value = values[i]!;
    if (value >= min && value <= max) continue;
    if (value < min) min = value;
    else if (value > max) max = value;
    else return { hasNaN: true };
  }
  // The Parquet specification requires both -0 and +0 to be within the bounds.
  return { min: min === 0 ? -0 : min, max: max === 0 ? 0 : max };
}

/** Compares 32-bit halves, to avoid creating a bigint for each value. */
function int64Bounds(values: BigInt64Array): Bounds {
  const halves = new Int32Array(values.buffer, values.byteOffset, 2 * values.length);
  const isLess = (a: number, b: number): boolean =>
    halves[a + 1] === halves[b + 1] ? halves[a]! >>> 0 < halves[b]! >>> 0 : halves[a + 1]! < halves[b + 1]!;
  let [min, max] = [0, 0];
  for (let at = 2; at < halves.length; at += 2) {
    if (isLess(at, min)) min = at;
    else if (isLess(max, at)) max = at;
  }
  return { min: values[min / 2]!, max: values[max / 2]! };
}

/** Strings are ordered by their UTF-8 bytes. */
export function binaryBounds(entries: BinaryEntries): Bounds {
  const { view, starts, count } = entries;
  if (count === 0) return {};
  let [min, max] = [0, 0];
  for (let i = 1; i < count; i++) {
    if (isBefore(view, starts, i, min)) min = i;
    else if (isBefore(view, starts, max, i)) max = i;
  }
  return { min: entries.at(min), max: entries.at(max) };
}

function isBefore(view: DataView, starts: Int32Array, a: number, b: number): boolean {
  const endA = starts[a + 1]!;
  const endB = starts[b + 1]!;
  let atA = starts[a]! + 4;
  let atB = starts[b]! + 4;
  for (; atA + 4 <= endA && atB + 4 <= endB; atA += 4, atB += 4)
    if (view.getInt32(atA) !== view.getInt32(atB)) return view.getUint32(atA) < view.getUint32(atB);
  for (; atA < endA && atB < endB; atA++, atB++)
    if (view.getUint8(atA) !== view.getUint8(atB)) return view.getUint8(atA) < view.getUint8(atB);
  return atB < endB;
}
