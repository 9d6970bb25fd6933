/** Decodes Kafka's record batches (https://kafka.apache.org/documentation/#recordbatch). */
import { FanfoldError } from "@fanfold/job";
import type { ClientPackage } from "./client-package.js";

export interface StoredBatch {
  readonly bytes: Buffer;
  readonly firstOffset: number;
  /** Compaction may have removed the message with this offset. */
  readonly lastOffset: number;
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
      producer: bytes.readBigInt64BE(at.producer),
      isTransactional: (attributes & bits.isTransactional) !== 0,
      isControl: (attributes & bits.isControl) !== 0,
    });
    start = end;
  }
  return batches;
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

  constructor(
    { bytes, firstOffset }: StoredBatch,
    { compressionsAlgorithmsByBitmask: codecs }: ClientPackage,
  ) {
    const [attributes, stored] = [bytes.readInt16BE(at.attributes), bytes.subarray(at.records)];
    this.#left = bytes.readInt32BE(at.count);
    const codec = codecs[this.#left === 0 ? 0 : attributes & bits.codec];
    if (codec === undefined)
      throw new FanfoldError(
        "INPUT_UNSUPPORTED",
        `The Kafka batch at offset ${firstOffset} has an unknown compression.`,
      );
    const plain = codec.decompressSync(stored);
    this.bytes = Buffer.from(plain.buffer, plain.byteOffset, plain.byteLength);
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
