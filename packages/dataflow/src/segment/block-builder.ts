/** Gathers records into the columns of one block's payload. Its buffers are reused from block to block. */
import { blockBytes, copyBuffer, copyBytes } from "@fanfold/records";
import { payloadHeadBytes, widthOf } from "./segment-format.js";

const recordsAtFirst = 4096;

export class BlockBuilder {
  records = 0;
  /**
   * The bytes of the keys. The buffer is allocated at the first record, because it is unused if a kernel
   * builds the blocks.
   */
  #keys: Buffer = nothing;
  #values: Buffer = nothing;
  #keysUsed = 0;
  #valuesUsed = 0;
  #keyLengths = new Uint32Array(recordsAtFirst);
  #valueLengths = new Uint32Array(recordsAtFirst);

  /** The bytes so far. A block is full when this reaches `blockBytes`. */
  get bytes(): number {
    return this.#keysUsed + this.#valuesUsed + this.records * 2;
  }

  /**
   * Appends the record `keys[keyStart, keyEnd)`, `values[valueStart, valueEnd)`. Returns false, and appends
   * nothing, if the block is full.
   */
  append(
    keys: Buffer,
    keyStart: number,
    keyEnd: number,
    values: Buffer,
    valueStart: number,
    valueEnd: number,
  ): boolean {
    if (this.bytes >= blockBytes) return false;
    const keyLength = keyEnd - keyStart;
    const valueLength = valueEnd - valueStart;
    const index = this.records;
    if (index === this.#keyLengths.length) this.#growLengths();
    this.#keyLengths[index] = keyLength;
    this.#valueLengths[index] = valueLength;
    if (this.#keysUsed + keyLength > this.#keys.length) {
      this.#keys = grow(this.#keys, this.#keysUsed, keyLength);
    }
    if (this.#valuesUsed + valueLength > this.#values.length) {
      this.#values = grow(this.#values, this.#valuesUsed, valueLength);
    }
    copyBytes(this.#keys, this.#keysUsed, keys, keyStart, keyEnd);
    copyBytes(this.#values, this.#valuesUsed, values, valueStart, valueEnd);
    this.#keysUsed += keyLength;
    this.#valuesUsed += valueLength;
    this.records = index + 1;
    return true;
  }

  /** The maximum number of bytes that `write` needs. */
  get payloadBytesMax(): number {
    return payloadHeadBytes + this.records * 8 + this.#keysUsed + this.#valuesUsed;
  }

  /** Writes the payload at `at` and returns where it ends; the builder is empty afterwards. */
  write(target: Buffer, at: number): number {
    const keys = spread(this.#keyLengths, this.records);
    const values = spread(this.#valueLengths, this.records);
    target[at] = keys.width;
    target[at + 1] = values.width;
    target[at + 2] = 0;
    target[at + 3] = 0;
    target.writeUInt32LE(keys.width === 0 ? keys.most : 0, at + 4);
    target.writeUInt32LE(values.width === 0 ? values.most : 0, at + 8);
    let end = at + payloadHeadBytes;
    end = writeLengths(target, end, this.#keyLengths, this.records, keys.width);
    end = writeLengths(target, end, this.#valueLengths, this.records, values.width);
    target.set(this.#keys.subarray(0, this.#keysUsed), end);
    end += this.#keysUsed;
    target.set(this.#values.subarray(0, this.#valuesUsed), end);
    end += this.#valuesUsed;
    this.#reset();
    return end;
  }

  #reset(): void {
    this.records = 0;
    this.#keysUsed = 0;
    this.#valuesUsed = 0;
    // Drop a buffer that a very large value has grown, so that it does not hold that memory for the rest of
    // the attempt.
    if (this.#values.length > blockBytes * 16) this.#values = nothing;
  }

  #growLengths(): void {
    for (const column of ["keys", "values"] as const) {
      const old = column === "keys" ? this.#keyLengths : this.#valueLengths;
      const grown = new Uint32Array(old.length * 2);
      grown.set(old);
      if (column === "keys") this.#keyLengths = grown;
      else this.#valueLengths = grown;
    }
  }
}

const nothing: Buffer = Buffer.alloc(0);

function grow(buffer: Buffer, used: number, more: number): Buffer {
  const grown = Buffer.allocUnsafeSlow(Math.max(used + more, buffer.length * 2, blockBytes));
  copyBuffer(buffer, grown, 0, 0, used);
  return grown;
}

/**
 * Returns the largest length (`most`), and the bytes needed to store each length (`width`), which is 0 if all
 * lengths are equal.
 */
function spread(lengths: Uint32Array, count: number): { width: number; most: number } {
  let least = lengths[0]!;
  let most = least;
  for (let i = 1; i < count; i++) {
    const length = lengths[i]!;
    if (length < least) least = length;
    else if (length > most) most = length;
  }
  return { width: widthOf(least, most), most };
}

/** Writes a column of lengths at `at` and returns where it ends. */
function writeLengths(
  target: Buffer,
  at: number,
  lengths: Uint32Array,
  count: number,
  width: number,
): number {
  if (width === 1) {
    for (let i = 0; i < count; i++) target[at + i] = lengths[i]!;
  } else if (width === 2) {
    for (let i = 0, to = at; i < count; i++, to += 2) {
      const length = lengths[i]!;
      target[to] = length & 0xff;
      target[to + 1] = length >>> 8;
    }
  } else if (width === 4) {
    for (let i = 0; i < count; i++) target.writeUInt32LE(lengths[i]!, at + 4 * i);
  }
  return at + count * width;
}
