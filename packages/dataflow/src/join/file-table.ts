/** A join table on disk, for rows that do not fit in memory. */
import { closeSync, openSync, readSync, writeSync } from "node:fs";
import { bytesHash, copyBuffer, decodeValueAt, KeyEncoder } from "@fanfold/records";
import { writeError } from "../segment/disk-error.js";
import type { RecordView } from "../segment/record-view.js";
import type { JoinTable } from "./join-table.js";

/**
 * The size of a record's header: the position of the next record in its bucket, and the lengths of its
 * key and value.
 */
const headBytes = 16;
const readBytes = 512;
const pendingBytesMax = 2 ** 20;

/**
 * A hash table whose buckets are linked lists of records in a file. A record's entry number is its offset in
 * the file, divided by `headBytes` and rounded down.
 */
export class FileTable implements JoinTable {
  readonly isUnique = false;
  readonly isInMemory = false;
  readonly #path: string;
  readonly #file: number;
  /** The file offsets of the first and the last record of each bucket; -1 if the bucket is empty. */
  readonly #firsts: Float64Array;
  readonly #lasts: Float64Array;
  readonly #key = new KeyEncoder();
  /** The records that are not yet written, by position. */
  readonly #pending = new Map<number, Buffer>();
  #written = 0;
  #end = 0;
  /** The record that was read last. */
  #record = Buffer.alloc(readBytes);

  constructor(path: string, bytesMax: number) {
    this.#path = path;
    this.#file = openSync(path, "w+");
    this.#firsts = new Float64Array(Math.ceil(bytesMax / 16)).fill(-1);
    this.#lasts = this.#firsts.slice();
  }

  /** The size of the file. */
  get bytes(): number {
    return this.#end;
  }

  /** @throws the same errors as `flush` */
  add({ bytes, keyStart, keyEnd, valueStart, valueEnd }: RecordView): boolean {
    const bucket = bytesHash(bytes, keyStart, keyEnd) % this.#firsts.length;
    const record = Buffer.allocUnsafe(headBytes + keyEnd - keyStart + valueEnd - valueStart);
    record.writeDoubleLE(-1, 0);
    record.writeUInt32LE(copyBuffer(bytes, record, headBytes, keyStart, keyEnd), 8);
    record.writeUInt32LE(copyBuffer(bytes, record, headBytes + keyEnd - keyStart, valueStart, valueEnd), 12);
    if (this.#lasts[bucket]! < 0) this.#firsts[bucket] = this.#end;
    else this.#link(this.#lasts[bucket]!, this.#end);
    this.#lasts[bucket] = this.#end;
    this.#pending.set(this.#end, record);
    this.#end += record.length;
    if (this.#end - this.#written > pendingBytesMax) this.flush();
    return true;
  }

  /** @throws `DISK_FULL`, `OUTPUT_UNWRITABLE` */
  flush(): void {
    this.#write(Buffer.concat([...this.#pending.values()]), this.#written);
    this.#pending.clear();
    this.#written = this.#end;
  }

  first(key: unknown): number {
    const length = this.#key.encode(key);
    return this.#matchFrom(this.#firsts[bytesHash(this.#key.bytes, 0, length) % this.#firsts.length]!);
  }

  next(): number {
    return this.#matchFrom(this.#record.readDoubleLE(0));
  }

  row(): unknown {
    const start = headBytes + this.#record.readUInt32LE(8);
    return decodeValueAt(this.#record, start, start + this.#record.readUInt32LE(12));
  }

  close(): void {
    closeSync(this.#file);
  }

  #link(from: number, to: number): void {
    const record = this.#pending.get(from) ?? Buffer.allocUnsafe(8);
    record.writeDoubleLE(to, 0);
    if (from < this.#written) this.#write(record, from);
  }

  #write(bytes: Buffer, position: number): void {
    try {
      for (let at = 0; at < bytes.length;)
        at += writeSync(this.#file, bytes, at, bytes.length - at, position + at);
    } catch (thrown) {
      throw writeError(thrown, this.#path);
    }
  }

  #matchFrom(first: number): number {
    const { bytes, length } = this.#key;
    for (let position = first; position >= 0; position = this.#record.readDoubleLE(0)) {
      readSync(this.#file, this.#record, 0, readBytes, position);
      const keyEnd = headBytes + this.#record.readUInt32LE(8);
      const end = keyEnd + this.#record.readUInt32LE(12);
      if (keyEnd - headBytes !== length) continue;
      if (end > this.#record.length) this.#record = Buffer.alloc(end);
      if (end > readBytes) readSync(this.#file, this.#record, 0, end, position);
      if (bytes.compare(this.#record, headBytes, keyEnd, 0, length) === 0)
        return Math.floor(position / headBytes);
    }
    return -1;
  }
}
