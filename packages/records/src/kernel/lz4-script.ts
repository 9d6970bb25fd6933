/** LZ4 blocks in JavaScript ("LZ4 Block Format Description"), with the same bytes as `assembly/lz4.ts` gives. */

import { copyBuffer } from "../codec/small-buffers.js";

export const lz4HashBits = 14;
let table: Int32Array | undefined;

/** Writes the block of `input` at `start`, and returns its end. */
export function scriptCompress(input: Buffer, target: Buffer, start: number): number {
  const [view, end] = [new DataView(input.buffer, input.byteOffset, input.length), input.length];
  table ??= new Int32Array(2 ** lz4HashBits);
  const seen = table.fill(0);
  let [to, literal] = [start, 0];
  // The step grows by a byte for every 64 misses, which passes quickly over data that does not compress.
  let misses = 64;
  // The format wants the last match to begin 12 bytes before the end, and to stop 5 before it.
  for (let at = 1; at + 12 <= end;) {
    const word = view.getInt32(at, true);
    const slot = (Math.imul(word, 0x9e3779b1) + Math.imul(input[at + 4]!, 0x85ebca6b)) >>> (32 - lz4HashBits);
    const distance = at - seen[slot]!;
    seen[slot] = at;
    if (distance > 65535 || view.getInt32(at - distance, true) !== word) {
      at += misses++ >> 6;
      continue;
    }
    let stop = at + 4;
    while (stop < end - 5 && input[stop] === input[stop - distance]) stop++;
    while (at > literal && at > distance && input[at - 1] === input[at - distance - 1]) at--;
    target[to] = (Math.min(at - literal, 15) << 4) | Math.min(stop - at - 4, 15);
    to = putLength(target, to + 1, at - literal);
    while (literal < at) target[to++] = input[literal++]!;
    target[to++] = distance & 0xff;
    target[to++] = distance >> 8;
    to = putLength(target, to, stop - at - 4);
    at = literal = stop;
    misses = 64;
  }
  target[to] = Math.min(end - literal, 15) << 4;
  to = putLength(target, to + 1, end - literal);
  return to + copyBuffer(input, target, to, literal);
}

/** Writes the part of a length that its token cannot hold. */
function putLength(target: Buffer, start: number, length: number): number {
  let to = start;
  for (let rest = length - 15; rest >= 0; rest -= 255) target[to++] = Math.min(rest, 255);
  return to;
}

/** Returns whether the block is valid and fills `output` exactly. */
export function scriptDecompress(block: Buffer, output: Buffer): boolean {
  const end = block.length;
  let [at, to] = [0, 0];
  const lengthOf = (part: number): number => {
    let length = part;
    if (part === 15) for (let more = 255; more === 255 && at < end; length += more) more = block[at++]!;
    return length;
  };
  while (at < end) {
    const token = block[at++]!;
    let length = lengthOf(token >> 4);
    if (length > end - at || length > output.length - to) return false;
    for (; length > 0; length--) output[to++] = block[at++]!;
    if (at + 2 > end) return at === end && to === output.length;
    const distance = block[at++]! | (block[at++]! << 8);
    length = lengthOf(token & 15) + 4;
    if (distance === 0 || distance > to || length > output.length - to) return false;
    for (; length > 0; length--, to++) output[to] = output[to - distance]!;
  }
  return false;
}
