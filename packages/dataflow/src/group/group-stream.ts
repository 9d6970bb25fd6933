/**
 * Divides a sorted stream into groups: records with equal keys or, with `groupBy`, with equal group keys.
 *
 * Keys are compared as bytes, without decoding. With `groupBy`, the user's function is called once per
 * distinct key.
 */
import { FanfoldError, type Key } from "@fanfold/job";
import { compareBytes, copyBytes, decodeKeyAt, equalBytes, KeyEncoder } from "@fanfold/records";
import type { RecordStream, RecordView } from "../segment/record-view.js";
import { thrownByUser } from "../user-error.js";

export type GroupBy = (key: Key) => unknown;

export class GroupStream {
  readonly view: RecordView;
  /** Whether `view` holds an unconsumed record of the current group. */
  isInGroup = false;
  /** Number of the current group, from 1. */
  group = 0;
  /** The number of records read so far, including the current one. */
  records = 0;
  readonly #stream: RecordStream;
  readonly #groupBy: GroupBy | undefined;
  readonly #encoder: KeyEncoder | undefined;
  /** The key of the current run of equal keys. */
  #key: Buffer = Buffer.alloc(256);
  #keyLength = 0;
  /** With `groupBy`: the encoded key of the current group, and the key itself. */
  #groupBytes: Buffer = Buffer.alloc(0);
  #groupKey: unknown;
  /** Whether `view` holds a record at all. */
  #hasRecord: boolean;
  /** The error of a failed read. It is kept, because user code may have caught it. */
  #failure: unknown;
  #hasFailed = false;

  constructor(stream: RecordStream, groupBy?: GroupBy) {
    this.#stream = stream;
    this.view = stream.view;
    this.#groupBy = groupBy;
    this.#encoder = groupBy === undefined ? undefined : new KeyEncoder();
    this.#hasRecord = stream.next();
  }

  /** Moves to the first record of the next group, skipping the rest of this one. Returns false at the end. */
  nextGroup(): boolean {
    while (this.isInGroup) this.advance();
    if (this.#hasFailed) throw this.#failure;
    if (!this.#hasRecord) return false;
    this.#saveKey();
    if (this.#groupBy !== undefined) this.#startGroup();
    this.group += 1;
    this.isInGroup = true;
    return true;
  }

  /** Moves to the next record. `isInGroup` then tells whether it belongs to the group. */
  advance(): void {
    try {
      this.records += 1;
      const isSameKey = this.view.repeats > 0;
      this.#hasRecord = this.#stream.next();
      this.isInGroup = this.#hasRecord && (isSameKey || this.#continues());
    } catch (thrown) {
      this.isInGroup = false;
      this.#hasFailed = true;
      this.#failure = thrown;
      throw thrown;
    }
  }

  /** Returns the key that `reduce` gets: a new object each time, unless it comes from `groupBy`. */
  keyOfGroup(): unknown {
    return this.#groupBy === undefined ? decodeKeyAt(this.#key, 0, this.#keyLength) : this.#groupKey;
  }

  /** The encoded key of the current run of equal keys, in `[0, keyLength)`. Valid until the next group. */
  get keyBytes(): Buffer {
    return this.#key;
  }

  get keyLength(): number {
    return this.#keyLength;
  }

  #continues(): boolean {
    const view = this.view;
    if (equalBytes(view.bytes, view.keyStart, view.keyEnd, this.#key, 0, this.#keyLength)) return true;
    return this.#groupBy !== undefined && this.#continuesGroup();
  }

  #continuesGroup(): boolean {
    const view = this.view;
    const encoder = this.#encoder!;
    this.#encodeGroup(decodeKeyAt(view.bytes, view.keyStart, view.keyEnd));
    const order = compareBytes(
      encoder.bytes,
      0,
      encoder.length,
      this.#groupBytes,
      0,
      this.#groupBytes.length,
    );
    if (order < 0) {
      const torn =
        "groupBy returned a smaller group key for a larger key, which would split groups: it must return a prefix of the key";
      const key = decodeKeyAt(view.bytes, view.keyStart, view.keyEnd);
      throw thrownByUser(new FanfoldError("GROUP_NOT_CONTIGUOUS", torn), { function: "groupBy", key });
    }
    if (order === 0) this.#saveKey();
    return order === 0;
  }

  #startGroup(): void {
    this.#groupKey = this.#encodeGroup(decodeKeyAt(this.#key, 0, this.#keyLength));
    this.#groupBytes = this.#encoder!.copy();
  }

  /** Calls `groupBy` for a key, and returns the group key. Its bytes stay in the encoder. */
  #encodeGroup(key: Key): unknown {
    try {
      const groupKey = this.#groupBy!(key);
      this.#encoder!.encode(groupKey);
      return groupKey;
    } catch (thrown) {
      throw thrownByUser(thrown, { function: "groupBy", key });
    }
  }

  #saveKey(): void {
    const view = this.view;
    const length = view.keyEnd - view.keyStart;
    if (length > this.#key.length) this.#key = Buffer.alloc(length * 2);
    copyBytes(this.#key, 0, view.bytes, view.keyStart, view.keyEnd);
    this.#keyLength = length;
  }
}
