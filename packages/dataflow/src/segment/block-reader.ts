/**
 * Reads one partition of a segment block by block, and checks every byte before it is used.
 *
 * A reader has a read buffer (the *window*) and, for compressed blocks, a buffer for one decompressed block.
 * If a kernel will process the blocks, both buffers lie in its memory. In a merge of hundreds of segments,
 * each reader holds only one block, and does not keep its file open.
 */

import { closeSync, openSync, readSync } from "node:fs";
import type { GrowingMemory } from "@fanfold/records";
import { copyBuffer, copyBytes, decompressLz4, returnBytes, takeBuffer } from "@fanfold/records";
import { looseBytes } from "./block-gatherer.js";
import { checksumOf } from "./checksum.js";
import { corruptSegment, readError } from "./disk-error.js";
import {
  type BlockHeader,
  blockHeaderBytes,
  codecLz4,
  codecStored,
  type OutlinedBlock,
  readBlockHeader,
} from "./segment-format.js";

/** The bytes `[start, end)` of one partition in a segment file, or in a file with a fetched copy. */
export interface SegmentSlice {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  /** The index of the map task. Equal keys are returned in this order. */
  readonly order: number;
  /**
   * The index of the map task, if it differs from `order`. That happens when a union reads several stages.
   */
  readonly mapTask?: number;
  /** The slice's partition, if it is not that of its reader. A coalesced task reads several. */
  readonly partition?: number;
  /**
   * The sequence number of the slice's first block, set only if the slice covers just a part of the
   * partition. Such a slice may end before the partition's last block.
   */
  readonly firstBlock?: number;
  /** Set if the slice has only the blocks that one piece needs: all blocks of its partition. */
  readonly outline?: readonly OutlinedBlock[];
  /**
   * An in-memory copy of the file, from the offset `cached.start` to at least the end of the slice. If it is
   * set, the file is not opened.
   */
  readonly cached?: { readonly start: number; readonly bytes: Buffer };
}

export interface BlockReaderOptions {
  readonly partition: number;
  /**
   * How many bytes to read at once; more for a larger block. If it is no more than the size of a header,
   * blocks are read one by one.
   */
  readonly windowBytes: number;
  /**
   * A read buffer to share with other readers, which must not run at the same time. By default, the reader
   * allocates its own.
   */
  readonly window?: Room | undefined;
  /**
   * A scratch buffer that holds a compressed block while it is decompressed. Readers that read one block at a
   * time share it.
   */
  readonly compressed?: Room | undefined;
  readonly keepsFileOpen: boolean;
  /**
   * The memory in which blocks are placed, such as a kernel's. Default: the reader allocates its own buffer.
   */
  readonly memory?: GrowingMemory | undefined;
}

/**
 * The uncompressed payload of one block. `bytes[at, end)` holds the keys and values of `records` records (see
 * `segment-format.ts`). It is valid until the next block is requested.
 */
export interface Block {
  readonly bytes: Buffer;
  readonly at: number;
  readonly end: number;
  readonly records: number;
}

export class BlockReader {
  readonly #slice: SegmentSlice;
  readonly #options: BlockReaderOptions;
  readonly #window: Room;
  readonly #raw: Room;
  #file: number | undefined;
  /** The window has the file bytes `[#windowAt, #windowAt + #windowUsed)`. */
  #windowAt: number;
  #windowUsed = 0;
  /** The position of the next block in the file. */
  #offset: number;
  #sequence: number;
  #hasEnded: boolean;

  constructor(slice: SegmentSlice, options: BlockReaderOptions) {
    this.#slice = slice;
    this.#options = options;
    this.#window = options.window ?? new Room(options.memory);
    this.#raw = new Room(options.memory);
    this.#offset = slice.start;
    this.#sequence = slice.firstBlock ?? 0;
    this.#windowAt = slice.start;
    this.#hasEnded = slice.start === slice.end;
  }

  /** How many bytes of the slice belong to blocks that were returned. */
  get bytesRead(): number {
    return this.#offset - this.#slice.start;
  }

  /**
   * Returns the header of the next block without advancing. At least one block must be left to read.
   *
   * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`
   */
  peek(): BlockHeader {
    return this.#nextHeader();
  }

  /** Returns the next block; `undefined` after the last. @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
  next(): Block | undefined {
    if (this.#hasEnded) {
      if (this.#offset !== this.#slice.end) throw this.#corrupt("bytes after the last block");
      this.close();
      return undefined;
    }
    const header = this.#nextHeader();
    const payloadAt = this.#offset + blockHeaderBytes;
    if (payloadAt + header.storedBytes > this.#slice.end) throw this.#corrupt("the slice ends early");
    const block = this.#openPayload(header, payloadAt);
    this.#passed(header);
    return block;
  }

  /**
   * Steps over the next block without reading it, and returns its header. The slice must not have ended.
   * @throws the same errors as `next`
   */
  skip(): BlockHeader {
    const header = this.#nextHeader();
    this.#passed(header);
    return header;
  }

  #passed({ storedBytes, isLast }: BlockHeader): void {
    const { end, firstBlock } = this.#slice;
    this.#offset += blockHeaderBytes + storedBytes;
    this.#sequence += 1;
    this.#hasEnded = isLast || (firstBlock !== undefined && this.#offset === end);
  }

  /** Closes the file. Safe to call twice. */
  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    if (this.#options.window === undefined) this.#window.release();
    this.#raw.release();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #nextHeader(): BlockHeader {
    if (this.#offset + blockHeaderBytes > this.#slice.end) throw this.#corrupt("the slice ends early");
    const at = this.#fill(this.#offset, blockHeaderBytes);
    const header = readBlockHeader(this.#window.bytes, at);
    if (header === undefined) throw this.#corrupt("no block starts here, or its header is damaged");
    if (header.partition !== (this.#slice.partition ?? this.#options.partition))
      throw this.#corrupt(`a block of partition ${header.partition}`);
    if (header.sequence !== this.#sequence) throw this.#corrupt("a block is missing or duplicated");
    return header;
  }

  #openPayload(header: BlockHeader, payloadAt: number): Block {
    const { records, rawBytes, storedBytes } = header;
    const { compressed } = this.#options;
    const room = compressed !== undefined && header.codec === codecLz4 ? compressed : this.#window;
    const at =
      room === compressed
        ? this.#fillCompressed(compressed, payloadAt, storedBytes)
        : this.#fill(payloadAt, storedBytes);
    const end = at + storedBytes;
    if (checksumOf(room.bytes, at, end) !== header.payloadCrc)
      throw this.#corrupt("a block does not match its checksum");
    if (header.codec === codecLz4) return this.#unpack(room.bytes.subarray(at, end), header);
    if (header.codec !== codecStored) throw this.#corrupt(`unknown codec ${header.codec}`);
    if (storedBytes !== rawBytes || records === 0) throw this.#corrupt("a block of the wrong size");
    return { bytes: this.#window.bytes, at, end, records };
  }

  #unpack(stored: Buffer, { rawBytes, records }: BlockHeader): Block {
    const raw = decompressLz4(stored);
    if (raw === undefined) throw this.#corrupt("a block does not decompress");
    if (raw.length !== rawBytes || records === 0) throw this.#corrupt("a block of the wrong size");
    const at = this.#raw.reserve(rawBytes);
    copyBytes(this.#raw.bytes, at, raw, 0, rawBytes);
    return { bytes: this.#raw.bytes, at, end: at + rawBytes, records };
  }

  /** Loads the file bytes `[from, from + length)` and returns their position in the window's memory. */
  #fill(from: number, length: number): number {
    const at = from - this.#windowAt;
    // `>>> 0` converts the file position from a double to an integer. Otherwise V8 would store every record's
    // position as a double too.
    if (at >= 0 && at + length <= this.#windowUsed) return (this.#window.at + at) >>> 0;
    const rest = this.#slice.end - from;
    const wanted = Math.min(rest, Math.max(length, this.#options.windowBytes));
    // The previous block may be overwritten, because the caller has requested the next one.
    const kept = at >= 0 && at < this.#windowUsed ? this.#windowUsed - at : 0;
    const start = this.#window.reserve(wanted, at, kept);
    this.#windowAt = from;
    this.#windowUsed = kept + this.#read(from + kept, this.#window.bytes, start + kept, wanted - kept);
    if (this.#windowUsed < length) throw this.#corrupt("the file ends early");
    return start;
  }

  #fillCompressed(compressed: Room, from: number, length: number): number {
    const at = compressed.reserve(length);
    if (this.#read(from, compressed.bytes, at, length) < length) throw this.#corrupt("the file ends early");
    return at;
  }

  #read(from: number, into: Buffer, at: number, wanted: number): number {
    const { cached } = this.#slice;
    if (cached !== undefined)
      return copyBuffer(cached.bytes, into, at, from - cached.start, from - cached.start + wanted);
    try {
      const file = this.#file ?? openSync(this.#slice.path, "r");
      this.#file = file;
      let used = 0;
      while (used < wanted) {
        const count = readSync(file, into, at + used, wanted - used, from + used);
        if (count === 0) break;
        used += count;
      }
      if (!this.#options.keepsFileOpen) {
        closeSync(file);
        this.#file = undefined;
      }
      return used;
    } catch (thrown) {
      throw readError(thrown, this.#slice.path, this.#slice.mapTask ?? this.#slice.order);
    }
  }

  #corrupt(what: string): ReturnType<typeof corruptSegment> {
    return corruptSegment(this.#slice.path, this.#offset, what, this.#slice.mapTask ?? this.#slice.order);
  }
}

/**
 * A buffer that grows on demand. It lies in the given `GrowingMemory`, or else comes from the buffer pool.
 */
export class Room {
  at = 0;
  readonly #memory: GrowingMemory | undefined;
  #own: Buffer = nothing;
  #length = 0;

  constructor(memory?: GrowingMemory) {
    this.#memory = memory;
  }

  /** The buffer that `at` is a position in. */
  get bytes(): Buffer {
    return this.#memory?.bytes ?? this.#own;
  }

  /**
   * Grows the buffer to at least `length` bytes, and returns its start in `bytes`. The `kept` bytes at offset
   * `from` are preserved and moved to the start.
   */
  reserve(length: number, from = 0, kept = 0): number {
    const { bytes, at } = this;
    const before = this.#own;
    if (length > this.#length) {
      this.#length = this.#memory === undefined ? roundUp(length) : this.#lengthFor(length);
      if (this.#memory === undefined) this.#own = takeBuffer(this.#length);
      else this.at = this.#memory.allocate(this.#length + looseBytes);
    }
    if (kept > 0) {
      // If the memory has moved while growing, copy from its new location, which has the same content.
      const source = this.#memory?.bytes ?? bytes;
      copyBuffer(source, this.bytes, this.at, at + from, at + from + kept);
    }
    if (before !== this.#own && before !== nothing) returnBytes(before);
    return this.at;
  }

  /**
   * Returns the size to allocate. It is slightly more than needed, because block sizes differ by a record. It
   * also at least doubles the buffer, because a `GrowingMemory` cannot free the old one.
   */
  #lengthFor(length: number): number {
    return Math.max(length + (length >>> roomToSpareShift), 2 * this.#length);
  }

  release(): void {
    if (this.#own !== nothing) returnBytes(this.#own);
    this.#own = nothing;
    this.#length = 0;
  }
}

const nothing: Buffer = Buffer.alloc(0);

/** Rounds sizes up, so that pooled buffers can be reused. */
function roundUp(length: number): number {
  return Math.ceil(length / ownBytesStep) * ownBytesStep;
}

const ownBytesStep = 16 * 1024;
/** A buffer gets a sixteenth more room than it needs. */
const roomToSpareShift = 4;
