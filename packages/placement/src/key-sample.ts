/**
 * Cuts the keys of a total order into ranges: the boundaries are quantiles of a sample (DeWitt, Naughton, Schneider,
 * "Parallel Sorting on a Shared-Nothing Architecture using Probabilistic Splitting", PDIS 1991).
 *
 * A sample is packed into one byte array, with a four-byte little-endian length before each key. It passes
 * through several processes and the log, where thousands of small values would cost more than taking the
 * sample.
 */
import { sortedKeys } from "./sorted-keys.js";

const lengthBytes = 4;

/** Packs encoded keys into one sample. */
export function packKeys(keys: readonly Uint8Array[]): Uint8Array {
  const packed = new Uint8Array(keys.reduce((bytes, key) => bytes + lengthBytes + key.length, 0));
  const view = new DataView(packed.buffer);
  let at = 0;
  for (const key of keys) {
    view.setUint32(at, key.length, true);
    packed.set(key, at + lengthBytes);
    at += lengthBytes + key.length;
  }
  return packed;
}

/**
 * Returns the keys of a packed sample as views into it. If it is damaged, returns the keys before the damage.
 */
export function unpackKeys(packed: Uint8Array): Uint8Array[] {
  const keys: Uint8Array[] = [];
  const view = new DataView(packed.buffer, packed.byteOffset, packed.length);
  for (let at = 0; at + lengthBytes <= packed.length;) {
    const start = at + lengthBytes;
    const end = start + view.getUint32(at, true);
    if (end > packed.length) break;
    keys.push(packed.subarray(start, end));
    at = end;
  }
  return keys;
}

/**
 * At most `partitions - 1` boundaries, strictly ascending by bytes; each is the first key of its partition.
 *
 * A key so frequent that several cuts would fall on it gets a partition to itself, and the rest is cut evenly again.
 * With few different keys there are fewer boundaries, and the last partitions stay empty.
 *
 * @param samples packed by `packKeys`
 */
export function boundariesOf(samples: Iterable<Uint8Array>, partitions: number): Uint8Array[] {
  const keys = sortedKeys(([] as Uint8Array[]).concat(...Array.from(samples, unpackKeys)), compareBytes);
  const boundaries: Uint8Array[] = [];
  let from = 0;
  for (let left = partitions; left > 1 && from < keys.length; left--) {
    let cut = from + Math.max(1, Math.round((keys.length - from) / left));
    // A boundary equal to the one before, or to the first key of all, would make an empty partition.
    const floor = boundaries.at(-1) ?? keys[0]!;
    while (cut < keys.length && compareBytes(keys[cut]!, floor) <= 0) cut += 1;
    if (cut >= keys.length) break;
    // Step back to the first copy, so that `from` counts the whole run of this key.
    const boundary = keys[cut]!;
    while (cut > from && compareBytes(keys[cut - 1]!, boundary) === 0) cut -= 1;
    // Copy the key, so that the sample can be garbage collected.
    boundaries.push(boundary.slice());
    from = cut;
  }
  return boundaries;
}

/** Negative, zero or positive, as `a` is before, the same as, or after `b`. */
function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = a[i]! - b[i]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
