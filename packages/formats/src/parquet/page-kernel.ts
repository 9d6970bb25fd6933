/**
 * Runs the WebAssembly decoders of `assembly/kernel.ts`. They handle only valid input, and leave error
 * reporting to the JavaScript decoders.
 */
import { areKernelsOn, instantiate, wasmPageBytes } from "@fanfold/records";
import { kernelBinary } from "./kernel-binary.js";

interface Calls {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): void };
  decompressSnappy(from: number, end: number, output: number, outputEnd: number): number;
  decodeRuns(from: number, end: number, width: number, output: number, count: number): number;
}

/** The initial memory size, which is enough for all but unusually large pages. */
const bytesAtFirst = 16 * 1024 * 1024;
/**
 * Padding after the input and the output, because the WebAssembly decoders read and write a little beyond
 * their ends.
 */
const slackBytes = 128;
/** The memory limit, which keeps addresses within 32-bit integers. */
const memoryBytesMax = 2 ** 30;
/** Two values of up to this width fit in one 64-bit read, wherever they begin. */
const widthMax = 28;

let calls: Calls | undefined;

/**
 * Decompresses Snappy data into `output`. Returns false if the data is invalid, has a different length, or
 * kernels are unavailable.
 */
export function kernelSnappy(bytes: Uint8Array, output: Uint8Array): boolean {
  let [head, length] = [0, 0];
  for (; head === 0 || (head < 5 && bytes[head - 1]! >= 0x80); head += 1)
    length += (bytes[head]! & 0x7f) * 0x80 ** head;
  const start = length === output.length ? load(bytes, length) : undefined;
  if (start === undefined || calls!.decompressSnappy(head, bytes.length, start, start + length) === 0)
    return false;
  output.set(new Uint8Array(calls!.memory.buffer, start, length));
  return true;
}

/** The kernel version of `readRuns`. Returns undefined if it cannot decode the data. */
export function kernelRuns(bytes: Uint8Array, width: number, into: Int32Array): number | undefined {
  const start = width >= 1 && width <= widthMax ? load(bytes, into.byteLength) : undefined;
  if (start === undefined) return undefined;
  const greatest = calls!.decodeRuns(0, bytes.length, width, start, into.length);
  if (greatest < 0) return undefined;
  into.set(new Int32Array(calls!.memory.buffer, start, into.length));
  return greatest;
}

/** Copies the input to address 0, and returns the address for the output. */
function load(input: Uint8Array, outputBytes: number): number | undefined {
  const start = 16 * Math.ceil((input.length + slackBytes) / 16);
  const end = start + outputBytes + slackBytes;
  if (end > memoryBytesMax || (calls === undefined && !areKernelsOn())) return undefined;
  calls ??= instantiate(kernelBinary, bytesAtFirst) as Calls;
  const { memory } = calls;
  if (end > memory.buffer.byteLength)
    memory.grow(Math.ceil((end - memory.buffer.byteLength) / wasmPageBytes));
  new Uint8Array(memory.buffer).set(input);
  return start;
}
