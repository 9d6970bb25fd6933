/**
 * Compresses splits that contain many files before they pass through the coordinators. Every replica keeps
 * all splits in memory and in its log, but scheduling needs only a split's first range and its size.
 */

import { promisify } from "node:util";
import { deflate, deflateSync, inflateSync } from "node:zlib";
import type { InputRange, Split } from "@fanfold/job";
import { decodePlain, encodePlain, frameBytesMax } from "@fanfold/protocol";

/** Splits with fewer ranges are not worth compressing. */
const rangesMin = 4;
/** Compressing this many bytes takes less time than handing them to another thread. */
const promptBytesMax = 8_192;

export async function compressedSplit(split: Split): Promise<Split> {
  if (split.ranges.length < rangesMin) return split;
  const rest = split.ranges.slice(1);
  const inputBytes = rest.reduce((sum, { start, end }) => sum + end - start, 0);
  const plain = encodePlain(rest);
  // Copy the result, because a short one is a view of a much larger buffer.
  const ranges = new Uint8Array(
    plain.length <= promptBytesMax ? deflateSync(plain) : await promisify(deflate)(plain),
  );
  return { ...split, ranges: split.ranges.slice(0, 1), compressed: { ranges, inputBytes } };
}

export function expandedSplit({ compressed, ...split }: Split): Split {
  if (compressed === undefined) return split;
  // The cast is safe because the executor's link validates the ranges against their schema.
  const rest = decodePlain(
    inflateSync(compressed.ranges, { maxOutputLength: frameBytesMax }),
  ) as InputRange[];
  return { ...split, ranges: split.ranges.concat(rest) };
}
