/**
 * Converts between bigints and the big-endian bytes of their magnitudes, for keys and values. Ids have at most 64
 * bits, and go through a `DataView`. Only longer ones go through hexadecimal text, which is many times slower.
 */
const wordBytes = 8;
const word = Buffer.from(new ArrayBuffer(wordBytes));
const wordView = new DataView(word.buffer);
const wordMax = 2n ** 64n - 1n;

/** The magnitude that was loaded last is at the end of this buffer. */
let loaded: Buffer = word;

/** Prepares `copyMagnitude`, and returns the number of bytes without leading zeros. Zero has one. */
export function loadMagnitude(value: bigint): number {
  const magnitude = value < 0n ? -value : value;
  if (magnitude > wordMax) {
    const digits = magnitude.toString(16);
    loaded = Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, "hex");
    return loaded.length;
  }
  loaded = word;
  wordView.setBigUint64(0, magnitude);
  let count = wordBytes;
  while (count > 1 && word[wordBytes - count] === 0) count -= 1;
  return count;
}

/** Writes the `count` bytes of the loaded magnitude. With `flip` 0xff, they are complemented. */
export function copyMagnitude(target: Buffer, at: number, count: number, flip: number): void {
  for (let i = 0, first = loaded.length - count; i < count; i++) target[at + i] = loaded[first + i]! ^ flip;
}

/** The inverse of `copyMagnitude`. */
export function magnitudeAt(bytes: Buffer, at: number, count: number, flip: number): bigint {
  const digits = count > wordBytes ? Buffer.allocUnsafe(count) : word;
  const first = digits.length - count;
  for (let i = 0; i < digits.length; i++) digits[i] = i < first ? 0 : bytes[at + i - first]! ^ flip;
  return digits === word ? wordView.getBigUint64(0) : BigInt(`0x${digits.toString("hex")}`);
}
