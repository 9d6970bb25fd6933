/**
 * Sorts a sample of keys. Every coordinator does that in one step, for hundreds of thousands of keys, and the leader
 * is silent meanwhile. So it sorts numbers instead of calling a comparison: four bytes of a key, and its index.
 */

/** Together with four bytes, an index below this fits a double. */
const indexesMax: number = 2 ** 21;
/** Fewer keys are compared directly, and so are those that agree in this many bytes. */
const [numberedKeysMin, depthMax] = [32, 64];

type Compare = (a: Uint8Array, b: Uint8Array) => number;

/** Returns the keys in the order of their bytes, which must be that of `compare`. They agree before `depth`. */
export function sortedKeys(keys: Uint8Array[], compare: Compare, depth = 0): Uint8Array[] {
  if (keys.length < numberedKeysMin || keys.length > indexesMax || depth >= depthMax)
    return keys.sort(compare);
  const codes = new Float64Array(keys.length);
  keys.forEach((key, index) => {
    let word = 0;
    for (let at = depth; at < depth + 4; at += 1) word = word * 256 + (at < key.length ? key[at]! : 0);
    codes[index] = word * indexesMax + index;
  });
  codes.sort();
  const sorted: Uint8Array[] = [];
  for (let from = 0, end = 0; from < codes.length; from = end) {
    const base = Math.floor(codes[from]! / indexesMax) * indexesMax;
    const ties: Uint8Array[] = [];
    for (; end < codes.length && codes[end]! < base + indexesMax; end += 1)
      ties.push(keys[codes[end]! - base]!);
    for (const key of ties.length === 1 ? ties : sortedKeys(ties, compare, depth + 4)) sorted.push(key);
  }
  return sorted;
}
