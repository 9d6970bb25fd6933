/**
 * Collects the strings or bytes of one column of a row group. It builds a dictionary as long as enough values
 * repeat.
 */
import { type Column, copyBuffer, copyWords, textSlackBytes, Utf8Texts, viewOf } from "@fanfold/records";
import { type BufferContent, ColumnBuffer } from "./column-buffers.js";
import { entriesMax, isWorthGrowing } from "./dictionary-limits.js";

/**
 * Values up to this length are copied with a loop, which is faster for them than a call into Node's native
 * code.
 */
const loopedMax = 40;
/** The largest dictionary, since readers must hold it in memory. */
const dictionaryBytesMax = 4 * 1024 * 1024;
/** A buffer larger than this is released instead of being reused for the next row group. */
const keptBytesMax = 4 * 1024 * 1024;
/**
 * The room after the last entry. The Maglev compiler of Node 24 takes a word that is written to the last eight bytes of a view for
 * out of bounds. From then on, V8 compiles that store in `copyWords` as a call, for all its users.
 */
const slackBytes: number = textSlackBytes + 4;

/** Byte strings in Parquet's plain encoding: each follows its length, which has four bytes. */
export class BinaryEntries {
  count = 0;
  bytes: Buffer = Buffer.allocUnsafe(256);
  /** Entry `i` is `bytes[starts[i], starts[i + 1])`, with its length. */
  starts: Int32Array = new Int32Array(16);
  view: DataView = viewOf(this.bytes);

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

  /** Copies an entry word by word. The source must have `textSlackBytes` of padding after its end. */
  addWords(source: DataView, from: number, to: number): void {
    const start = this.#reserve(to - from);
    copyWords(this.view, start, source, from, to);
    this.#end(start, to - from);
  }

  /** Returns a hash of the last entry. */
  hashOfLast(): number {
    const [view, end] = [this.view, this.starts[this.count]!];
    // With its length, an entry has at least one word, so the last word may overlap the one before.
    let hash = view.getInt32(end - 4, true);
    for (let at = this.starts[this.count - 1]! + 4; at < end - 4; at += 4) {
      hash = Math.imul(hash, 0x85ebca6b | 0);
      hash ^= (hash >>> 15) ^ view.getInt32(at, true);
    }
    return Math.imul(hash ^ (hash >>> 16), 0x9e3779b1 | 0);
  }

  equalsLast(index: number): boolean {
    const [view, starts] = [this.view, this.starts];
    const [start, end] = [starts[this.count - 1]!, starts[this.count]!];
    const shift = starts[index]! - start;
    if (starts[index + 1]! - shift !== end) return false;
    for (let at = start + 4; at < end - 4; at += 4)
      if (view.getInt32(at, true) !== view.getInt32(at + shift, true)) return false;
    return view.getInt32(end - 4, true) === view.getInt32(end - 4 + shift, true);
  }

  /** Returns a view of the entry, without its length. */
  at(index: number): Buffer {
    return this.bytes.subarray(this.starts[index]! + 4, this.starts[index + 1]);
  }

  /** Returns the entries that `ids` name, in that order. */
  gathered(ids: Int32Array): BinaryEntries {
    const all = new BinaryEntries();
    const { view, starts } = this;
    for (let i = 0; i < ids.length; i++) all.addWords(view, starts[ids[i]!]! + 4, starts[ids[i]! + 1]!);
    return all;
  }

  /** Returns where the bytes of the next entry begin. */
  #reserve(length: number): number {
    const start = this.starts[this.count]! + 4;
    const end = start + length + slackBytes;
    if (end > this.bytes.length || this.count + 1 === this.starts.length) this.#grow(end);
    return start;
  }

  #grow(end: number): void {
    if (this.count + 1 === this.starts.length) this.starts = doubled(this.starts);
    if (end > this.bytes.length) this.moveTo(Buffer.allocUnsafe(Math.max(end, 2 * this.bytes.length)));
  }

  /** Stores the entries in `bytes` from now on, if that is the larger buffer. */
  moveTo(bytes: Buffer): void {
    if (bytes.length <= this.bytes.length) return;
    copyBuffer(this.bytes, bytes, 0, 0, this.byteLength);
    this.bytes = bytes;
    this.view = viewOf(bytes);
  }

  #end(start: number, length: number): void {
    this.view.setInt32(start - 4, length, true);
    this.starts[++this.count] = start + length;
  }
}

/**
 * Maps the entries of a batch's dictionary to entries of this buffer, which saves encoding and hashing the
 * string for each row.
 */
interface KnownEntries {
  readonly values: Column["values"];
  /**
   * Maps each index of the batch's dictionary to this buffer's entry number plus `base`. A value below `base`
   * is stale, from an earlier row group.
   */
  readonly ids: Int32Array;
  base: number;
}

export class BinaryBuffer extends ColumnBuffer {
  readonly #isText: boolean;
  /** The distinct values. Once the dictionary has been abandoned, it holds every value, including repeated ones. */
  entries: BinaryEntries = new BinaryEntries();
  #ids: Int32Array = new Int32Array(8);
  /** False once the dictionary has been abandoned, because it grew too large or too few values repeated. */
  #hasDictionary = true;
  /**
   * A hash table with open addressing. A slot holds an entry's index plus one, and at most a quarter of the
   * slots are used.
   */
  #slots: Uint16Array = new Uint16Array(16);
  #known: KnownEntries | undefined;

  constructor(kind: "string" | "bytes") {
    super();
    this.#isText = kind === "string";
  }

  /** The entry of each value. Undefined if value `i` is entry `i`. */
  get ids(): Int32Array | undefined {
    return this.#hasDictionary ? this.#ids.subarray(0, this.count) : undefined;
  }

  add(value: unknown): void {
    if (typeof value === "string") this.addText(value);
    else {
      this.entries.addBytes(value as Uint8Array, 0, (value as Uint8Array).length);
      this.#countLast();
    }
  }

  addText(text: string): void {
    this.entries.addText(text);
    this.#countLast();
  }

  override addRows(column: Column, from: number, to: number): void {
    const { values, indices } = column;
    if (this.#isText && indices !== undefined && column.isDictionary === true)
      this.#addIndexed(values, indices, from, to);
    else if (values instanceof Utf8Texts) this.#addTexts(values, indices, from, to);
    else super.addRows(column, from, to);
  }

  #addTexts({ view, bounds, length }: Utf8Texts, indices: Column["indices"], from: number, to: number): void {
    for (let row = from; row < to; row++) {
      const index = indices === undefined ? row : indices[row]!;
      if (index >= length) this.addMissing();
      else {
        this.entries.addWords(view, bounds[2 * index]!, bounds[2 * index + 1]!);
        this.#countLast();
      }
    }
  }

  #addIndexed(values: Column["values"], indices: Int32Array, from: number, to: number): void {
    if (this.#known?.values !== values)
      this.#known = { values, ids: new Int32Array(values.length + 1), base: 1 };
    const { ids, base } = this.#known;
    while (this.count + to - from > this.#ids.length) this.#ids = doubled(this.#ids);
    const own = this.#ids;
    for (let row = from; row < to; row++) {
      const index = indices[row]!;
      const id = ids[index]! - base;
      if (id >= 0 && this.#hasDictionary) own[this.count++] = id;
      else {
        const before = this.count;
        if (values instanceof Utf8Texts) this.#addTexts(values, indices, row, row + 1);
        else if (typeof values[index] === "string") this.addText(values[index]);
        else this.addMissing();
        if (this.#hasDictionary && this.count > before) ids[index] = own[this.count - 1]! + base;
      }
    }
  }

  valueAt(index: number): unknown {
    const bytes = this.entries.at(this.#hasDictionary ? this.#ids[index]! : index);
    return this.#isText ? bytes.toString() : new Uint8Array(bytes);
  }

  content(): BufferContent {
    const { bytes, byteLength, starts, count } = this.entries;
    return { bytes: bytes.subarray(0, byteLength), rest: [starts.subarray(0, count + 1), this.ids] };
  }

  addContent({ bytes, rest }: BufferContent): void {
    const [starts, ids] = rest as [Int32Array, Int32Array | undefined];
    for (let i = 0; i < (ids?.length ?? starts.length - 1); i++) {
      const id = ids?.[i] ?? i;
      this.entries.addBytes(bytes, starts[id]! + 4, starts[id + 1]!);
      this.#countLast();
    }
  }

  override useRoom(room: ArrayBuffer): void {
    this.entries.moveTo(Buffer.from(room));
  }

  override clear(freesMemory: boolean): void {
    super.clear(freesMemory);
    if (freesMemory || this.entries.bytes.length > keptBytesMax) this.entries = new BinaryEntries();
    if (freesMemory) [this.#ids, this.#slots] = [new Int32Array(8), new Uint16Array(16)];
    this.entries.count = 0;
    this.#hasDictionary = true;
    this.#slots.fill(0);
    if (this.#known === undefined) return;
    this.#known.base += entriesMax;
    if (this.#known.base >= 2 ** 30) this.#known = undefined;
  }

  /**
   * Records the value that was just appended to `entries`. If the dictionary already has that value, the new
   * entry is removed and the existing one is used.
   */
  #countLast(): void {
    if (!this.#hasDictionary) {
      this.count += 1;
      return;
    }
    const [entries, slots] = [this.entries, this.#slots];
    let slot = entries.hashOfLast() >>> Math.clz32(slots.length - 1);
    while (slots[slot] !== 0 && !entries.equalsLast(slots[slot]! - 1)) slot = (slot + 1) & (slots.length - 1);
    if (slots[slot] === 0) this.#addEntry(slot);
    else {
      entries.count -= 1;
      this.#setId(slots[slot]! - 1);
      this.count += 1;
    }
  }

  #addEntry(slot: number): void {
    const { entries } = this;
    const id = entries.count - 1;
    this.#hasDictionary = isWorthGrowing(id, this.count) && entries.starts[id]! < dictionaryBytesMax;
    this.#setId(id);
    this.count += 1;
    this.#slots[slot] = id + 1;
    if (!this.#hasDictionary && entries.count < this.count) {
      this.entries = entries.gathered(this.#ids.subarray(0, this.count));
      // The old buffer may have been sized for the whole row group.
      this.entries.moveTo(entries.bytes);
    }
    if (this.#hasDictionary && 4 * entries.count > this.#slots.length) this.#growSlots();
  }

  #growSlots(): void {
    const [entries, slots] = [this.entries, new Uint16Array(4 * this.#slots.length)];
    const { count } = entries;
    for (let id = 0; id < count; id++) {
      entries.count = id + 1;
      let slot = entries.hashOfLast() >>> Math.clz32(slots.length - 1);
      while (slots[slot] !== 0) slot = (slot + 1) & (slots.length - 1);
      slots[slot] = id + 1;
    }
    this.#slots = slots;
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
