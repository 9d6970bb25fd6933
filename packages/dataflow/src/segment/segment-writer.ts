/**
 * Writes sorted records as a segment file. Spilled runs are segments too.
 *
 * The digest covers the checksums of the raw payloads, which depend only on the records. So two attempts of
 * the same map have the same digest, whatever their memory, disk or compression, unless the user's code is
 * not deterministic.
 */
import { createHash } from "node:crypto";
import { blockBytes, compressionRatioMin, compressionRetryBlocks, compressLz4 } from "@fanfold/records";
import { BlockBuilder } from "./block-builder.js";
import type { BlockGatherer } from "./block-gatherer.js";
import { checksumOf } from "./checksum.js";
import { FileOutput } from "./file-output.js";
import { placeWords } from "./places-stream.js";
import { blockHeaderBytes, codecLz4, codecStored, writeBlockHeader } from "./segment-format.js";
import { segmentFooter } from "./segment-index.js";

/**
 * `auto` compresses blocks as long as they shrink enough. If one does not, it tries again some blocks later.
 */
export type Compression = "auto" | "none";

export interface SegmentSummary {
  readonly path: string;
  /** The size of the whole file. */
  readonly bytes: number;
  readonly records: number;
  readonly partitions: number;
  /**
   * The SHA-256, in hex, of the blocks' sizes and CRC-32s before compression. Attempts that wrote different
   * records have different digests.
   */
  readonly digest: string;
}

export interface SegmentWriterOptions {
  readonly partitions: number;
  readonly compression: Compression;
  readonly isDigested: boolean;
  /** Builds the blocks for `appendPlaces`, from records in its kernel's memory. */
  readonly gatherer?: BlockGatherer | undefined;
}

const digestedBlockBytes = 16;
const blocksPerDigestCall = 128;

export class SegmentWriter {
  /** The end of each partition's bytes. */
  readonly #ends: Float64Array;
  readonly #recordCounts: Float64Array;
  readonly #output: FileOutput;
  readonly #builder = new BlockBuilder();
  readonly #hash: ReturnType<typeof createHash> | undefined;
  /**
   * The sizes and checksums of blocks that are not yet added to the digest. They are added many at once,
   * because each call of the hash is expensive.
   */
  readonly #undigested: Buffer = Buffer.allocUnsafe(digestedBlockBytes * blocksPerDigestCall);
  #undigestedBytes = 0;
  readonly #header: Buffer = Buffer.allocUnsafeSlow(blockHeaderBytes);
  readonly #gatherer: BlockGatherer | undefined;
  #scratch: Buffer = nothing;
  #partition = 0;
  #sequence = 0;
  #records = 0;
  /** How many blocks to store uncompressed before compression is tried again; unused for `none`. */
  #storeFor: number;
  #isCompressing = false;

  /** @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
  constructor(path: string, options: SegmentWriterOptions) {
    this.#gatherer = options.gatherer;
    this.#ends = new Float64Array(options.partitions);
    this.#recordCounts = new Float64Array(options.partitions);
    this.#storeFor = options.compression === "none" ? Number.POSITIVE_INFINITY : 0;
    this.#hash = options.isDigested ? createHash("sha256") : undefined;
    this.#output = new FileOutput(path);
  }

  /** Appends a record. Partitions, and keys within them, must come in order. */
  append(
    partition: number,
    keys: Buffer,
    keyStart: number,
    keyEnd: number,
    values: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    if (partition !== this.#partition) this.#turnTo(partition);
    if (this.#builder.append(keys, keyStart, keyEnd, values, valueStart, valueEnd)) return;
    this.#flush(false);
    this.#builder.append(keys, keyStart, keyEnd, values, valueStart, valueEnd);
  }

  /**
   * Appends the finished block payload `bytes[start, end)`, in the format of `BlockBuilder`. The bytes may be
   * reused at once. `isLast` marks the last block of its partition.
   */
  appendBlock(
    partition: number,
    bytes: Buffer,
    start: number,
    end: number,
    records: number,
    isLast: boolean,
  ): void {
    if (partition !== this.#partition) this.#turnTo(partition);
    this.#writeBlock(bytes.subarray(start, end), records, isLast);
  }

  /** Whether `appendPlaces` may be used. It must then be used for all records of a partition, or for none. */
  get takesPlaces(): boolean {
    return this.#gatherer !== undefined;
  }

  /** Like `append`, for `count` records in the kernel's memory, whose addresses are listed at `placesAt`. */
  appendPlaces(partition: number, placesAt: number, count: number): void {
    if (partition !== this.#partition) this.#turnTo(partition);
    const gatherer = this.#gatherer!;
    for (let done = 0; done < count;) {
      if (gatherer.isFull) this.#flushGathered(gatherer, false);
      done += gatherer.append(placesAt + done * placeWords * 4, count - done);
    }
  }

  /** Writes the index and closes the file. */
  finish(): SegmentSummary {
    this.#turnTo(this.#ends.length);
    this.#flushDigest();
    const digest = this.#hash === undefined ? Buffer.alloc(32) : this.#hash.digest();
    const footer = segmentFooter({
      ends: this.#ends,
      records: this.#recordCounts,
      dataBytes: this.#output.bytes,
      digest,
    });
    this.#output.append(footer, 0, footer.length);
    this.#output.close();
    return {
      path: this.#output.path,
      bytes: this.#output.bytes,
      records: this.#records,
      partitions: this.#ends.length,
      digest: digest.toString("hex"),
    };
  }

  /** Closes and removes the file. Never throws. */
  abort(): void {
    this.#output.abort();
  }

  /** The size of the blocks written so far. */
  get bytes(): number {
    return this.#output.bytes;
  }

  /** The number of records in those blocks. */
  get records(): number {
    return this.#records;
  }

  /** The end of each partition's bytes, which is the start of the next partition. */
  get ends(): Float64Array {
    return this.#ends;
  }

  #turnTo(partition: number): void {
    if (this.#builder.records > 0) this.#flush(true);
    if (this.#gatherer !== undefined && this.#gatherer.records > 0) this.#flushGathered(this.#gatherer, true);
    for (let p = this.#partition; p < partition; p++) this.#ends[p] = this.#output.bytes;
    this.#partition = partition;
    this.#sequence = 0;
  }

  #flush(isLast: boolean): void {
    const records = this.#builder.records;
    const needed = this.#builder.payloadBytesMax;
    if (needed > this.#scratch.length)
      this.#scratch = Buffer.allocUnsafeSlow(Math.max(needed, 2 * blockBytes));
    const end = this.#builder.write(this.#scratch, 0);
    this.#writeBlock(this.#scratch.subarray(0, end), records, isLast);
    if (this.#scratch.length > blockBytes * 16) this.#scratch = nothing;
  }

  #flushGathered(gatherer: BlockGatherer, isLast: boolean): void {
    const { records } = gatherer;
    const { bytes, start, end } = gatherer.finish();
    this.#writeBlock(bytes.subarray(start, end), records, isLast);
  }

  #writeBlock(raw: Buffer, records: number, isLast: boolean): void {
    this.#records += records;
    this.#recordCounts[this.#partition] = this.#recordCounts[this.#partition]! + records;
    const compressed = this.#compress(raw);
    const stored = compressed ?? raw;
    const payloadCrc = checksumOf(stored, 0, stored.length);
    writeBlockHeader(this.#header, 0, {
      partition: this.#partition,
      sequence: this.#sequence++,
      records,
      rawBytes: raw.length,
      storedBytes: stored.length,
      codec: compressed === undefined ? codecStored : codecLz4,
      isLast,
      payloadCrc,
    });
    if (this.#hash !== undefined) {
      this.#digest(
        raw.length,
        records,
        compressed === undefined ? payloadCrc : checksumOf(raw, 0, raw.length),
      );
    }
    this.#output.append(this.#header, 0, blockHeaderBytes);
    this.#output.append(stored, 0, stored.length);
  }

  #digest(rawBytes: number, records: number, rawCrc: number): void {
    const [blocks, at] = [this.#undigested, this.#undigestedBytes];
    blocks.writeUInt32LE(this.#partition, at);
    blocks.writeUInt32LE(records, at + 4);
    blocks.writeUInt32LE(rawBytes, at + 8);
    blocks.writeUInt32LE(rawCrc, at + 12);
    this.#undigestedBytes += digestedBlockBytes;
    if (this.#undigestedBytes === blocks.length) this.#flushDigest();
  }

  #flushDigest(): void {
    this.#hash?.update(this.#undigested.subarray(0, this.#undigestedBytes));
    this.#undigestedBytes = 0;
  }

  /** Returns the compressed payload; `undefined` if compression is off, is paused, or saves too little. */
  #compress(raw: Buffer): Buffer | undefined {
    if (this.#output.isHeld) return undefined;
    if (!this.#isCompressing && this.#storeFor > 0) {
      this.#storeFor -= 1;
      return undefined;
    }
    const compressed = compressLz4(raw);
    this.#isCompressing = compressed.length * compressionRatioMin <= raw.length;
    if (this.#isCompressing) return compressed;
    this.#storeFor = compressionRetryBlocks;
    return undefined;
  }
}

const nothing: Buffer = Buffer.alloc(0);
