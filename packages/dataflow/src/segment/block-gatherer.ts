/**
 * The kernel's version of `BlockBuilder`: gathers records in a kernel's memory into the payload of one block.
 * Both produce the same payload.
 */
import type { Kernel } from "@fanfold/records";
import { blockBytes, keyBytesMax } from "@fanfold/records";
import { payloadHeadBytes } from "./segment-format.js";

/** The maximum number of records in a block. Each record adds at least two bytes to the block's size. */
const recordsMax = blockBytes / 2;
/**
 * The kernel keeps a block's state in this many 32-bit words. The next constants are indexes of those words.
 */
const blockWords = 9;
const valuesMaxWord = 5;
const keysUsedWord = 6;
const valuesUsedWord = 7;
const recordsWord = 8;
/** The kernel may write this many bytes past the end of a copy, so buffers need this much padding. */
export const looseBytes = 16;

export interface GatheredBlock {
  readonly bytes: Buffer;
  /** The payload is `bytes[start, end)`. */
  readonly start: number;
  readonly end: number;
}

export class BlockGatherer {
  readonly kernel: Kernel;
  readonly #blockAt: number;
  #block: Uint32Array;
  #targetAt: number;
  #targetBytes: number;
  /** How often the gatherer has allocated more memory. */
  grown = 0;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.#blockAt = kernel.allocate(blockWords * 4);
    const keysMax = blockBytes + keyBytesMax;
    const valuesMax = 2 * blockBytes;
    const keysAt = kernel.allocate(keysMax + looseBytes);
    const valuesAt = kernel.allocate(valuesMax + looseBytes);
    const keyLengthsAt = kernel.allocate(recordsMax * 4);
    const valueLengthsAt = kernel.allocate(recordsMax * 4);
    this.#targetBytes = 3 * blockBytes;
    this.#targetAt = kernel.allocate(this.#targetBytes);
    this.#block = kernel.words(this.#blockAt, blockWords);
    this.#block.set([keysAt, valuesAt, keyLengthsAt, valueLengthsAt, keysMax, valuesMax, 0, 0, 0]);
    kernel.onMoved(() => {
      this.#block = kernel.words(this.#blockAt, blockWords);
    });
  }

  get records(): number {
    return this.#block[recordsWord]!;
  }

  /** Whether `finish` must be called before the next `append`. */
  get isFull(): boolean {
    return this.#bytes >= blockBytes;
  }

  /**
   * Appends up to `count` records, whose addresses are listed at `placesAt`, until the block is full. Returns
   * how many it took.
   */
  append(placesAt: number, count: number): number {
    const { calls } = this.kernel;
    const taken = calls.gather(this.#blockAt, placesAt, count, blockBytes);
    if (taken > 0 || count === 0 || this.isFull) return taken;
    this.#growValues(this.kernel.words(placesAt, 4)[3]!);
    return calls.gather(this.#blockAt, placesAt, count, blockBytes);
  }

  /** Returns the payload, which is valid until the next call, and empties the gatherer. */
  finish(): GatheredBlock {
    const { kernel } = this;
    const needed = payloadHeadBytes + this.#bytes + this.records * 8;
    if (needed > this.#targetBytes) {
      this.#targetBytes = 2 * needed;
      this.grown += 1;
      this.#targetAt = kernel.allocate(this.#targetBytes);
    }
    const start = this.#targetAt;
    const end = kernel.calls.putGathered(this.#blockAt, start) >>> 0;
    this.#block.fill(0, keysUsedWord);
    return { bytes: kernel.bytes, start, end };
  }

  get #bytes(): number {
    const block = this.#block;
    return block[keysUsedWord]! + block[valuesUsedWord]! + 2 * block[recordsWord]!;
  }

  /** Makes room for an unusually large value. Keys always fit. */
  #growValues(valueLength: number): void {
    const { kernel } = this;
    const used = this.#block[valuesUsedWord]!;
    const valuesMax = 2 * (used + valueLength);
    this.grown += 1;
    const valuesAt = kernel.allocate(valuesMax + looseBytes);
    kernel.bytes.copyWithin(valuesAt, this.#block[1]!, this.#block[1]! + used);
    this.#block[1] = valuesAt;
    this.#block[valuesMaxWord] = valuesMax;
  }
}
