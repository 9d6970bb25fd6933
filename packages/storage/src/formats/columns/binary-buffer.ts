/** Collects the strings or bytes of one column of a row group. A value that repeats is encoded once, as long as enough of them do. */
import type { Column } from "@fanfold/dataflow";
import { ColumnBuffer } from "./column-buffers.js";
import { entriesMax, isWorthGrowing } from "./dictionary-limits.js";

/** Up to this length, a loop is faster than a call of Node's own code. */
const loopedMax = 40;
/** V8 hashes very long strings by their length alone, so a `Map` must not get many of them. */
const dictionaryBytesMax = 4 * 1024 * 1024;
/** More memory than this is not kept for the next row group. */
const keptBytesMax = 4 * 1024 * 1024;

/** Byte strings in Parquet's plain encoding: each follows its length, which has four bytes. */
export class BinaryEntries {
  count = 0;
  bytes: Buffer = Buffer.allocUnsafe(256);
  /** Entry `i` is `bytes[starts[i], starts[i + 1])`, with its length. */
  starts: Int32Array = new Int32Array(16);
  #view: DataView = viewOf(this.bytes);

  get byteLength(): number {
    return this.starts[this.count]!;
  }

  addText(text: string): void {
    const { length } = text;
    if (length <= loopedMax) {
      const start = this.#reserve(length);
      const bytes = this.bytes;
      let all = 0;
      for (let i = 0; i < length; i++) {
        const code = text.charCodeAt(i);
        all |= code;
        bytes[start + i] = code;
      }
      if (all < 0x80) {
        this.#end(start, length);
        return;
      }
    }
    const start = this.#reserve(length < 4096 ? 3 * length : Buffer.byteLength(text));
    this.#end(start, this.bytes.write(text, start));
  }

  addBytes(source: Uint8Array, from: number, to: number): void {
    const start = this.#reserve(to - from);
    copyBytes(source, from, to, this.bytes, start);
    this.#end(start, to - from);
  }

  /** Returns a view of the entry, without its length. */
  at(index: number): Buffer {
    return this.bytes.subarray(this.starts[index]! + 4, this.starts[index + 1]);
  }

  /** Returns the entries that `ids` name, in that order. */
  gathered(ids: Int32Array): BinaryEntries {
    const all = new BinaryEntries();
    const { bytes, starts } = this;
    for (const id of ids) all.addBytes(bytes, starts[id]! + 4, starts[id + 1]!);
    return all;
  }

  /** Returns where the bytes of the next entry begin. */
  #reserve(length: number): number {
    const start = this.starts[this.count]! + 4;
    if (start + length > this.bytes.length || this.count + 1 === this.starts.length)
      this.#grow(start + length);
    return start;
  }

  #grow(end: number): void {
    if (this.count + 1 === this.starts.length) this.starts = doubled(this.starts);
    if (end <= this.bytes.length) return;
    const bytes = Buffer.allocUnsafe(Math.max(end, 2 * this.bytes.length));
    this.bytes.copy(bytes, 0, 0, this.byteLength);
    this.bytes = bytes;
    this.#view = viewOf(bytes);
  }

  #end(start: number, length: number): void {
    this.#view.setInt32(start - 4, length, true);
    this.starts[++this.count] = start + length;
  }
}

/** By the index that a string has in a batch's dictionary: that string and its entry in the buffer. It saves a lookup in a `Map`. */
interface RecentTexts {
  readonly texts: (string | undefined)[];
  readonly ids: Int32Array;
}

export class BinaryBuffer extends ColumnBuffer {
  readonly #isText: boolean;
  /** The distinct values, or each value once the dictionary is given up. */
  entries: BinaryEntries = new BinaryEntries();
  #ids: Int32Array = new Int32Array(8);
  /** The entry of each value; undefined once the dictionary is given up. */
  #known: Map<string, number> | undefined = new Map();
  #recent: RecentTexts | undefined;

  constructor(kind: "string" | "bytes") {
    super();
    this.#isText = kind === "string";
  }

  /** The entry of each value. Undefined if value `i` is entry `i`. */
  get ids(): Int32Array | undefined {
    return this.#known && this.#ids.subarray(0, this.count);
  }

  add(value: unknown): void {
    if (typeof value === "string") this.addText(value);
    else this.#addBytes(value as Uint8Array);
  }

  addText(text: string): void {
    if (this.#known === undefined || !this.#addKnown(text)) {
      this.entries.addText(text);
      this.count += 1;
    }
  }

  override addRows(column: Column, from: number, to: number): void {
    const { values, indices } = column;
    if (!this.#isText || indices === undefined) {
      super.addRows(column, from, to);
      return;
    }
    const { texts, ids } = this.#recentFor(values.length);
    const mask = ids.length - 1;
    for (let row = from; row < to; row++) {
      const index: number = indices[row]!;
      const text = values[index];
      const slot = index & mask;
      if (typeof text !== "string") this.addMissing();
      else if (this.#known === undefined) this.addText(text);
      else if (texts[slot] === text) {
        this.#setId(ids[slot]!);
        this.count += 1;
      } else {
        this.addText(text);
        texts[slot] = text;
        ids[slot] = this.#ids[this.count - 1] ?? 0;
      }
    }
  }

  valueAt(index: number): unknown {
    const bytes = this.entries.at(this.#known === undefined ? index : this.#ids[index]!);
    return this.#isText ? bytes.toString() : new Uint8Array(bytes);
  }

  override clear(): void {
    super.clear();
    if (this.entries.bytes.length > keptBytesMax) this.entries = new BinaryEntries();
    this.entries.count = 0;
    this.#known = new Map();
    this.#recent?.texts.fill(undefined);
  }

  #recentFor(values: number): RecentTexts {
    const slots = Math.min(entriesMax, 2 ** (32 - Math.clz32(values)));
    if (this.#recent === undefined || this.#recent.ids.length < slots)
      this.#recent = { texts: new Array(slots).fill(undefined), ids: new Int32Array(slots) };
    return this.#recent;
  }

  #addBytes(bytes: Uint8Array): void {
    if (this.#known !== undefined && bytes.length > dictionaryBytesMax) this.#giveUpDictionary();
    const key = this.#known && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
    if (key !== undefined && this.#addKnown(key)) return;
    this.entries.addBytes(bytes, 0, bytes.length);
    this.count += 1;
  }

  /** Appends a value that has an entry. Otherwise it returns false, and the caller adds the entry. */
  #addKnown(key: string): boolean {
    const id = this.#known!.get(key);
    if (id === undefined) {
      this.#expectEntry(key);
      return false;
    }
    this.#setId(id);
    this.count += 1;
    return true;
  }

  #expectEntry(key: string): void {
    const { entries, count } = this;
    if (isWorthGrowing(entries.count, count) && entries.byteLength < dictionaryBytesMax) {
      this.#known!.set(key, entries.count);
      this.#setId(entries.count);
    } else this.#giveUpDictionary();
  }

  #giveUpDictionary(): void {
    if (this.entries.count < this.count) this.entries = this.entries.gathered(this.ids!);
    this.#known = undefined;
  }

  #setId(id: number): void {
    if (this.count === this.#ids.length) this.#ids = doubled(this.#ids);
    this.#ids[this.count] = id;
  }
}

export function copyBytes(
  source: Uint8Array,
  from: number,
  to: number,
  target: Uint8Array,
  at: number,
): void {
  if (to - from > loopedMax) target.set(source.subarray(from, to), at);
  else for (let i = 0; i < to - from; i++) target[at + i] = source[from + i]!;
}

function doubled(values: Int32Array): Int32Array {
  const more = new Int32Array(2 * values.length);
  more.set(values);
  return more;
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
