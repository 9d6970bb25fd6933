/**
 * Compresses the blocks of temporary files: the plain length in four bytes, and then an LZ4 block.
 *
 * It reuses one buffer. `lz4-napi` returns a new one for each block, which Node frees only in a later turn of the event loop.
 * A spill has no such turn, so it would take the memory of its records a second time.
 */
import { copyBytes } from "../codec/compare-bytes.js";
import { areKernelsOn, Kernel } from "./kernel.js";
import { lz4HashBits, scriptCompress, scriptDecompress } from "./lz4-script.js";

const headBytes = 4;
/** Larger blocks hold one large value. They get their own buffer, because a kernel's memory never shrinks. */
const kernelBytesMax = 4 * 1024 * 1024;
const slackBytes = 64;

let room: { kernel: Kernel; table: number; input: number; output: number } | undefined;

function storedBytesMax(plainBytes: number): number {
  return headBytes + plainBytes + Math.ceil(plainBytes / 255) + 16;
}

/** Copies `input` to the kernel, unless that cannot take it. */
function loaded(input: Buffer, plainBytes: number): typeof room {
  const bytesMax = storedBytesMax(kernelBytesMax);
  if (plainBytes > kernelBytesMax || input.length > bytesMax || !areKernelsOn()) return undefined;
  if (room === undefined) {
    const kernel = new Kernel();
    const next = (): number => kernel.allocate(bytesMax + slackBytes);
    room = { kernel, table: kernel.allocate(4 << lz4HashBits), input: next(), output: next() };
  }
  copyBytes(room.kernel.bytes, room.input, input, 0, input.length);
  return room;
}

/** The result is valid until the next call of either function. Copy it with `copyBytes`. */
export function compressLz4(plain: Buffer): Buffer {
  const own = loaded(plain, plain.length);
  let stored: Buffer;
  if (own === undefined) {
    stored = Buffer.allocUnsafe(storedBytesMax(plain.length));
    stored = stored.subarray(0, scriptCompress(plain, stored, headBytes));
  } else {
    const { kernel, table, input, output } = own;
    const end = kernel.calls.compressLz4(input, input + plain.length, output + headBytes, table);
    stored = kernel.bytes.subarray(output, end);
  }
  stored.writeUInt32LE(plain.length);
  return stored;
}

/** The reverse of `compressLz4`, with a result that is valid as long. Returns `undefined` for invalid data. */
export function decompressLz4(stored: Buffer): Buffer | undefined {
  const plainBytes = stored.length > headBytes ? stored.readUInt32LE() : Number.POSITIVE_INFINITY;
  // One byte of a block gives no more than 255.
  if (plainBytes > 255 * stored.length) return undefined;
  const block = stored.subarray(headBytes);
  const own = loaded(block, plainBytes);
  if (own === undefined) {
    const plain = Buffer.allocUnsafe(plainBytes);
    return scriptDecompress(block, plain) ? plain : undefined;
  }
  const { kernel, input, output } = own;
  const isValid = kernel.calls.decompressLz4(input, input + block.length, output, output + plainBytes) !== 0;
  return isValid ? kernel.bytes.subarray(output, output + plainBytes) : undefined;
}
