/** Decodes Kafka's record batches (https://kafka.apache.org/documentation/#recordbatch). */
import zlib from "node:zlib";
import { FanfoldError } from "@fanfold/job";
import type { ClientPackage } from "./client-package.js";

export interface StoredBatch {
  readonly bytes: Buffer;
  readonly firstOffset: number;
  /** Compaction may have removed the message with this offset. */
  readonly lastOffset: number;
  /** The number of messages that it still has. */
  readonly count: number;
  readonly producer: bigint;
  readonly isTransactional: boolean;
  /** Set for the marker that ends a transaction. */
  readonly isControl: boolean;
}

/** The positions of the fields in a batch. The length counts from `epoch`, and the checksum from `attributes`. */
const at = {
  length: 8,
  epoch: 12,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastDelta: 23,
  baseTime: 27,
  maxTime: 35,
  producer: 43,
  count: 57,
  records: 61,
} as const;
const bits = { codec: 7, hasAppendTime: 8, isTransactional: 16, isControl: 32 } as const;

/** Returns the complete batches. A broker cuts off the last one at the size that was asked for. */
export function batchesIn(all: Buffer, { crc32c }: ClientPackage): StoredBatch[] {
  const batches: StoredBatch[] = [];
  for (let start = 0; start + at.epoch <= all.length;) {
    const end = start + at.epoch + all.readUInt32BE(start + at.length);
    if (end > all.length) break;
    const bytes = all.subarray(start, end);
    const firstOffset = Number(bytes.readBigInt64BE(0));
    if (bytes[at.magic]! < 2)
      throw new FanfoldError(
        "INPUT_UNSUPPORTED",
        "kafka() cannot read messages in the formats of Kafka 0.10 and earlier.",
      );
    if (bytes.length < at.records || crc32c(bytes.subarray(at.attributes)) !== bytes.readUInt32BE(at.crc))
      throw new FanfoldError(
        "INPUT_CORRUPT",
        `The Kafka batch at offset ${firstOffset} does not match its checksum.`,
      );
    const attributes = bytes.readInt16BE(at.attributes);
    batches.push({
      bytes,
      firstOffset,
      lastOffset: firstOffset + bytes.readInt32BE(at.lastDelta),
      count: bytes.readInt32BE(at.count),
      producer: bytes.readBigInt64BE(at.producer),
      isTransactional: (attributes & bits.isTransactional) !== 0,
      isControl: (attributes & bits.isControl) !== 0,
    });
    start = end;
  }
  return batches;
}

/** The limit of an input record. A few kilobytes can decompress to gigabytes. */
export const batchBytesMax: number = 256 * 1024 * 1024;
const codecIds = { gzip: 1, lz4: 3, zstd: 4 } as const;

/** Returns the decompressed messages of a batch; undefined if they have more than `bytesMax`. */
export function recordsOf(
  { bytes, firstOffset, count }: StoredBatch,
  { compressionsAlgorithmsByBitmask: codecs }: Pick<ClientPackage, "compressionsAlgorithmsByBitmask">,
  bytesMax: number = batchBytesMax,
): Buffer | undefined {
  const [id, stored] = [
    count === 0 ? 0 : bytes.readInt16BE(at.attributes) & bits.codec,
    bytes.subarray(at.records),
  ];
  // The client's codecs take no limit. Snappy needs none beforehand, because it expands at most 22 times.
  if (id === codecIds.gzip || id === codecIds.zstd)
    try {
      return (id === codecIds.gzip ? zlib.gunzipSync : zlib.zstdDecompressSync)(stored, {
        maxOutputLength: bytesMax,
      });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE") return undefined;
      throw error;
    }
  // This is an estimate, so the exact size decides near the limit.
  if (id === codecIds.lz4 && lz4BytesMost(stored) > 2 * bytesMax) return undefined;
  const plain = codecs[id]?.decompressSync(stored);
  if (plain === undefined)
    throw new FanfoldError(
      "INPUT_UNSUPPORTED",
      `The Kafka batch at offset ${firstOffset} has an unknown compression.`,
    );
  return plain.byteLength > bytesMax
    ? undefined
    : Buffer.from(plain.buffer, plain.byteOffset, plain.byteLength);
}

/** Returns the size of an LZ4 frame if all its blocks are full, as all but the last usually are. A byte expands to at most 255. */
function lz4BytesMost(frame: Buffer): number {
  const [flags = 0, sizes = 0] = frame.subarray(4);
  const [blockBytes, checksumBytes] = [4 ** (4 + ((sizes >> 4) & 7)), flags & 16 ? 4 : 0];
  let total = 0;
  for (let start = 7 + (flags & 8) + (flags & 1) * 4; start + 4 <= frame.length;) {
    const length = frame.readUInt32LE(start) & 0x7fff_ffff;
    if (length === 0) break;
    total += Math.min(blockBytes, 255 * length);
    start += 4 + length + checksumBytes;
  }
  return total;
}

/** Steps through the messages of a batch. Their parts are positions in `bytes`, and a start of -1 means null. */
export class MessageCursor {
  readonly bytes: Buffer;
  offset = -1;
  timeMs = -1;
  keyStart = -1;
  keyEnd = -1;
  valueStart = -1;
  valueEnd = -1;
  /** Where the present message begins and ends. */
  start = 0;
  end = 0;
  readonly #firstOffset: number;
  readonly #baseMs: number;
  readonly #appendMs: number | undefined;
  #left: number;
  #at = 0;

  /** @param records the result of `recordsOf` */
  constructor({ bytes, firstOffset, count }: StoredBatch, records: Buffer) {
    const attributes = bytes.readInt16BE(at.attributes);
    this.#left = count;
    this.bytes = records;
    this.#firstOffset = firstOffset;
    this.#baseMs = Number(bytes.readBigInt64BE(at.baseTime));
    this.#appendMs = attributes & bits.hasAppendTime ? Number(bytes.readBigInt64BE(at.maxTime)) : undefined;
  }

  /** Moves to the next message, and returns whether there is one. */
  next(): boolean {
    if (this.#left === 0) return false;
    this.#left -= 1;
    this.start = this.end;
    this.#at = this.end;
    const length = this.#varint();
    this.end = this.#at + length;
    this.#at += 1; // attributes
    const timeDelta = this.#varint();
    this.timeMs = this.#appendMs ?? this.#baseMs + timeDelta;
    this.offset = this.#firstOffset + this.#varint();
    this.keyStart = this.#skipBytes();
    this.keyEnd = this.#at;
    this.valueStart = this.#skipBytes();
    this.valueEnd = this.#at;
    if (this.#at < this.end && this.end <= this.bytes.length) return true;
    throw new FanfoldError(
      "INPUT_CORRUPT",
      `The Kafka batch at offset ${this.#firstOffset} has a damaged message.`,
    );
  }

  /** Returns a copy of a part, which does not keep the batch alive. */
  copy(start: number, end: number): Buffer | undefined {
    return start < 0 ? undefined : Buffer.from(this.bytes.subarray(start, end));
  }

  headers(): { readonly name: string; readonly value: Buffer | undefined }[] {
    this.#at = this.valueEnd;
    return Array.from({ length: this.#varint() }, () => ({
      name: this.bytes.toString("utf8", this.#skipBytes(), this.#at),
      value: this.copy(this.#skipBytes(), this.#at),
    }));
  }

  #skipBytes(): number {
    const length = this.#varint();
    if (length < 0) return -1;
    this.#at += length;
    return this.#at - length;
  }

  /** Reads a zigzag number. It uses no bit shifts, because a time may need more than 32 bits. */
  #varint(): number {
    let byte = this.bytes[this.#at++]!;
    const isNegative = (byte & 1) === 1;
    let value = (byte & 127) >> 1;
    for (let scale = 64; byte > 127; scale *= 128) {
      byte = this.bytes[this.#at++]!;
      value += (byte & 127) * scale;
    }
    return isNegative ? -value - 1 : value;
  }
}
