/**
 * Converts a column without lists or objects to Arrow's layout: a slot for every row, and a validity bitmap.
 */

import { isByteArray } from "@fanfold/job";
import { BinaryBuffer, copyBytes } from "../columns/binary-buffer.js";
import {
  bitsOf,
  type ColumnBuffer,
  type FixedValues,
  Int64Buffer,
  NumberBuffer,
} from "../columns/column-buffers.js";

export interface FlatBuffers {
  readonly length: number;
  readonly nullCount: number;
  /** Empty if all rows have a value. */
  readonly validity: Uint8Array;
  readonly values: Uint8Array;
  readonly offsets?: Int32Array;
}

/** Returns a column's Arrow buffers; `undefined` if it holds lists or objects. */
export function flatBuffersOf(buffer: ColumnBuffer): FlatBuffers | undefined {
  const { rows, missing } = buffer;
  const isPresent = new Uint8Array(missing.length === 0 ? 0 : rows).fill(1);
  for (const row of missing) isPresent[row] = 0;
  const head = { length: rows, nullCount: missing.length, validity: bitsOf(isPresent) };
  if (buffer instanceof BinaryBuffer) return { ...head, ...binaryBuffers(buffer, isPresent) };
  if (!(buffer instanceof NumberBuffer || buffer instanceof Int64Buffer)) return undefined;
  const stored = buffer.stored();
  const values = spread(stored, missing);
  return { ...head, values: isByteArray(stored) ? bitsOf(values) : values };
}

/** Returns the bytes of the values, with zeros in the missing rows. */
function spread(stored: FixedValues, missing: readonly number[]): Uint8Array {
  const size = stored.BYTES_PER_ELEMENT;
  const dense = new Uint8Array(stored.buffer, stored.byteOffset, stored.byteLength);
  if (missing.length === 0) return dense;
  const rows = stored.length + missing.length;
  const all = new Uint8Array(rows * size);
  for (let gaps = 0, row = 0; gaps <= missing.length; gaps++) {
    const end = missing[gaps] ?? rows;
    copyBytes(dense, (row - gaps) * size, (end - gaps) * size, all, row * size);
    row = end + 1;
  }
  return all;
}

function binaryBuffers(
  { entries, ids, rows }: BinaryBuffer,
  isPresent: Uint8Array,
): Pick<FlatBuffers, "values" | "offsets"> {
  const { bytes, starts } = entries;
  const offsets = new Int32Array(rows + 1);
  const sources = new Int32Array(rows);
  for (let row = 0, value = 0, end = 0; row < rows; row++) {
    if (isPresent.length === 0 || isPresent[row] === 1) {
      const id = ids === undefined ? value : ids[value]!;
      value += 1;
      sources[row] = starts[id]! + 4;
      end += starts[id + 1]! - sources[row]!;
    }
    offsets[row + 1] = end;
  }
  const values = new Uint8Array(offsets[rows]!);
  for (let row = 0; row < rows; row++)
    copyBytes(bytes, sources[row]!, sources[row]! + offsets[row + 1]! - offsets[row]!, values, offsets[row]!);
  return { values, offsets };
}
