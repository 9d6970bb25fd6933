/**
 * Sorts values by a name, in bounded memory and with one open file. The values of a name keep their order.
 *
 * A full buffer is appended to a temporary file as a sorted run of groups, each a name and its values. Merging holds one name
 * per run. Once the file is large, the values of a group are compressed in blocks, which take the place of the values.
 *
 * Values pass through a few reused buffers, because V8 collects its whole heap after every few megabytes of new ones.
 */

import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { FanfoldError } from "@fanfold/job";
import {
  compressLz4,
  copyBytes,
  decodeValueAt,
  decompressLz4,
  returnBytes,
  takeBuffer,
  ValueEncoder,
} from "@fanfold/records";
import { outputError } from "../os-error.js";
import { type SpilledPart, SpillFile } from "./spill-file.js";

const bufferedBytesMax = 16 * 1024 * 1024;
/** The memory that a name takes in addition to its bytes, with its list and its place in a run. */
const overheadBytes = 380;
/** The same for a value. */
const placeBytes = 20;
/** The size of the blocks in which runs are written and read. */
const blockBytes = 256 * 1024;
/** Only a chunk with a single value is larger. */
const chunkBytesMax = 1024 * 1024;
const chunkBytesLeast = 256;
const lengthBytes = 4;
const noBytes: Buffer = Buffer.alloc(0);
/** The total read-ahead buffer size, which is divided among the sorted runs of a merge. */
const readAheadBytes = 1024 * 1024;
/** The most for one run. It is read for each name, in vain if the name has more values than fit. */
const runAheadBytesMax = 64 * 1024;
/** A smaller file, or a smaller group, is not worth the CPU time of compression. */
const plainBytesDefault = 128 * 1024 * 1024;
const compressedBytesLeast = 1024;
/** Added to the length of a group whose values are compressed blocks. */
const compressedMark = 2 ** 31;

type Encoded = readonly [bytes: Buffer, start: number, end: number];

/** A batch of values that have the same name. One name may have several batches. */
class Group<T> {
  readonly name: string;
  /** Yields the encoded values. The bytes of each are valid until the next one is asked for. */
  readonly encoded: () => Iterable<Encoded>;

  constructor(name: string, encoded: () => Iterable<Encoded>) {
    this.name = name;
    this.encoded = encoded;
  }

  *values(): Generator<T> {
    for (const place of this.encoded()) yield decodeValueAt(...place) as T;
  }
}

/** Holds values, each after its length. It grows by small chunks, because `keeps` counts only the used bytes. */
class ValueChunks {
  #chunks: Buffer[] = [];
  #index = -1;
  #current: Buffer = noBytes;
  #end = 0;
  #usedBytes = 0;

  /** Returns the value's place, which `chunkOf` and `startOf` take. */
  add(bytes: Buffer, start: number, end: number): number {
    const length = lengthBytes + end - start;
    if (this.#end + length > this.#current.length) this.#advance(length);
    const at = this.#end;
    this.#current.writeUInt32LE(end - start, at);
    copyBytes(this.#current, at + lengthBytes, bytes, start, end);
    this.#end += length;
    return this.#index * chunkBytesMax + at;
  }

  chunkOf(place: number): Buffer {
    return this.#chunks[Math.floor(place / chunkBytesMax)]!;
  }

  /** Returns the position of the value's length in its chunk. */
  startOf(place: number): number {
    return place % chunkBytesMax;
  }

  /** Returns the size of these values with their lengths. */
  sizeOfAll(places: readonly number[]): number {
    return places.reduce((sum, place) => sum + this.#sizeOf(place), 0);
  }

  putAll(places: readonly number[], writer: BlockWriter): void {
    for (const place of places) writer.put(this.chunkOf(place), this.startOf(place), this.#sizeOf(place));
  }

  #sizeOf(place: number): number {
    return lengthBytes + this.chunkOf(place).readUInt32LE(this.startOf(place));
  }

  /** Drops the values, and keeps their memory for the next ones. */
  clear(): void {
    this.#chunks = this.#chunks.slice(0, this.#index + 1).filter(({ length }) => length <= chunkBytesMax);
    [this.#index, this.#current, this.#end, this.#usedBytes] = [-1, noBytes, 0, 0];
  }

  #advance(length: number): void {
    this.#usedBytes += this.#end;
    const usual = Math.min(chunkBytesMax, Math.max(chunkBytesLeast, this.#usedBytes >>> 2));
    const kept = this.#chunks[++this.#index];
    // A whole number of such values fits, so that large ones leave no gaps.
    const size = length * Math.max(1, Math.floor(usual / length));
    this.#current = kept !== undefined && kept.length >= length ? kept : Buffer.allocUnsafe(size);
    this.#chunks[this.#index] = this.#current;
    this.#end = 0;
  }
}

/** Gathers pieces into blocks, and never divides one. */
class BlockWriter {
  readonly #block: Buffer;
  readonly #take: (bytes: Buffer) => unknown;
  #used = 0;

  constructor(block: Buffer, take: (bytes: Buffer) => unknown) {
    this.#block = block;
    this.#take = take;
  }

  put(bytes: Buffer, from = 0, length: number = bytes.length): void {
    if (this.#used + length > blockBytes) this.flush();
    if (length > blockBytes) this.#take(bytes.subarray(from, from + length));
    else {
      copyBytes(this.#block, this.#used, bytes, from, from + length);
      this.#used += length;
    }
  }

  flush(): void {
    if (this.#used > 0) this.#take(this.#block.subarray(0, this.#used));
    this.#used = 0;
  }
}

interface Head<T> {
  readonly group: Group<T>;
  readonly run: number;
}

export class DiskSort<T> {
  readonly #spill: SpillFile;
  readonly #keeps: (bytes: number) => boolean;
  readonly #plainBytes: number;
  #values = new ValueChunks();
  /** The buffer for writing and reading runs, while nothing uses it. */
  #block: Buffer | undefined;
  #plainBlock: Buffer | undefined;
  #blocks = new ValueChunks();
  /** The places of each name's values. */
  readonly #buffered = new Map<string, number[]>();
  readonly #encoder = new ValueEncoder();
  #bufferedBytes = 0;
  readonly #runs: SpilledPart[] = [];

  /**
   * @param folder returns the folder for the temporary file. It is called only if the values do not fit in memory.
   * @param keeps returns whether values of this size may stay in memory
   * @param plainBytes the size of the file from which further runs are compressed
   */
  constructor(
    folder: () => string = systemFolder,
    keeps: (bytes: number) => boolean = () => true,
    plainBytes: number = plainBytesDefault,
  ) {
    this.#plainBytes = plainBytes;
    this.#spill = new SpillFile(folder);
    this.#keeps = keeps;
  }

  /** @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`, `VALUE_UNSUPPORTED` */
  add(name: string, value: T): void {
    const length = this.#encoder.encode(value);
    this.addEncoded(name, this.#encoder.bytes, 0, length);
  }

  addEncoded(name: string, bytes: Buffer, start: number, end: number): void {
    const place = this.#values.add(bytes, start, end);
    const places = this.#buffered.get(name);
    if (places === undefined) {
      this.#buffered.set(name, [place]);
      this.#bufferedBytes += name.length + overheadBytes;
    } else places.push(place);
    this.#bufferedBytes += end - start + placeBytes;
    if (this.#bufferedBytes >= bufferedBytesMax || !this.#keeps(this.#bufferedBytes)) this.#spillRun();
  }

  /** Yields each name once, in JavaScript's string order, with the groups of its values. */
  *groups(): Generator<readonly [name: string, groups: readonly Group<T>[]]> {
    const runs = [...this.#runs.map((run) => this.#spilledRun(run)), this.#bufferedRun()];
    const heads: Head<T>[] = [];
    const advance = (run: number): void => {
      const group = runs[run]!.next().value;
      if (group !== undefined) insert(heads, { group, run });
    };
    for (const run of runs.keys()) advance(run);
    while (heads.length > 0) {
      const { name } = heads.at(-1)!.group;
      const groups: Group<T>[] = [];
      while (heads.at(-1)?.group.name === name) {
        const { group, run } = heads.pop()!;
        groups.push(group);
        advance(run);
      }
      yield [name, groups];
    }
  }

  /** Like `groups`, but the values of one name must fit in memory. */
  *entries(): Generator<readonly [name: string, values: T[]]> {
    for (const [name, groups] of this.groups()) yield [name, groups.flatMap((group) => [...group.values()])];
  }

  /** Releases the buffer and the temporary file. */
  close(): void {
    this.#buffered.clear();
    [this.#values, this.#blocks] = [new ValueChunks(), new ValueChunks()];
    this.#block = this.#plainBlock = undefined;
    this.#spill.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #spillRun(): void {
    const { start } = this.#spill.append(noBytes);
    const [values, block] = [this.#values, this.#block ?? Buffer.allocUnsafe(blockBytes)];
    const run = new BlockWriter(block, (bytes) => this.#spill.append(bytes));
    const isLarge = start >= this.#plainBytes;
    for (const name of [...this.#buffered.keys()].sort()) {
      const places = this.#buffered.get(name)!;
      const bytes = values.sizeOfAll(places);
      if (isLarge && bytes >= compressedBytesLeast) this.#putCompressed(name, places, run);
      else {
        run.put(groupHead(name, bytes));
        values.putAll(places, run);
      }
    }
    run.flush();
    const last = this.#spill.append(noBytes);
    this.#runs.push({ start, length: last.start - start });
    this.#block = block;
    values.clear();
    this.#buffered.clear();
    this.#bufferedBytes = 0;
  }

  /** The length of a group precedes it, so its blocks wait in chunks. */
  #putCompressed(name: string, places: readonly number[], run: BlockWriter): void {
    this.#plainBlock ??= Buffer.allocUnsafe(blockBytes);
    const [values, blocks, blockPlaces] = [this.#values, this.#blocks, [] as number[]];
    const plain = new BlockWriter(this.#plainBlock, (bytes) => {
      const stored = compressLz4(bytes);
      blockPlaces.push(blocks.add(stored, 0, stored.length));
    });
    values.putAll(places, plain);
    plain.flush();
    run.put(groupHead(name, compressedMark + blocks.sizeOfAll(blockPlaces)));
    blocks.putAll(blockPlaces, run);
    blocks.clear();
  }

  *#bufferedRun(): Generator<Group<T>, undefined> {
    for (const name of [...this.#buffered.keys()].sort())
      yield new Group(name, () => this.#bufferedValues(name));
  }

  *#bufferedValues(name: string): Generator<Encoded> {
    const values = this.#values;
    for (const place of this.#buffered.get(name)!) {
      const [chunk, at] = [values.chunkOf(place), values.startOf(place)];
      yield [chunk, at + lengthBytes, at + lengthBytes + chunk.readUInt32LE(at)];
    }
  }

  *#spilledValues({ start, length }: SpilledPart): Generator<Encoded> {
    // Another group that is read meanwhile gets a block of its own.
    const block = this.#block ?? Buffer.allocUnsafe(blockBytes);
    this.#block = undefined;
    try {
      for (let at = start, end = start + length; at < end;) {
        const filled = Math.min(blockBytes, end - at);
        const first = lengthBytes + this.#spill.read(at, filled, block).readUInt32LE();
        at += yield* first > filled ? valuesIn(this.#spill.read(at, first), first) : valuesIn(block, filled);
      }
    } finally {
      this.#block = block;
    }
  }

  *#spilledRun({ start, length: runBytes }: SpilledPart): Generator<Group<T>, undefined> {
    const end = start + runBytes;
    const share = Math.min(runAheadBytesMax, Math.floor(readAheadBytes / this.#runs.length));
    let [held, heldAt]: [Buffer, number] = [Buffer.alloc(0), start];
    const read = (at: number, length: number): Buffer => {
      if (at < heldAt || length > share) return this.#spill.read(at, length);
      if (at + length > heldAt + held.length)
        [held, heldAt] = [this.#spill.read(at, Math.min(share, end - at)), at];
      return held.subarray(at - heldAt, at - heldAt + length);
    };
    for (let at = start; at < end;) {
      const nameBytes = read(at, lengthBytes).readUInt32LE();
      const head = read(at + lengthBytes, nameBytes + lengthBytes);
      const [valuesAt, marked] = [at + lengthBytes + head.length, head.readUInt32LE(nameBytes)];
      const bytes = marked % compressedMark;
      const stored = (): Iterable<Encoded> =>
        bytes > share
          ? this.#spilledValues({ start: valuesAt, length: bytes })
          : valuesIn(read(valuesAt, bytes), bytes);
      yield new Group(
        head.toString("utf8", 0, nameBytes),
        marked === bytes ? stored : () => decompressed(stored()),
      );
      at = valuesAt + bytes;
    }
  }
}

function systemFolder(): string {
  try {
    mkdirSync(tmpdir(), { recursive: true });
    return tmpdir();
  } catch (error) {
    throw outputError(tmpdir(), error, "temporary files");
  }
}

/** Keeps `heads` in descending order of name and run, so that the next one is the last. */
function insert<T>(heads: Head<T>[], head: Head<T>): void {
  let [low, high] = [0, heads.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const { group, run } = heads[middle]!;
    if (group.name === head.group.name ? run > head.run : group.name > head.group.name) low = middle + 1;
    else high = middle;
  }
  heads.splice(low, 0, head);
}

/** Returns the bytes before a group's values in a run: the length of its name, the name, and the length of the values. */
function groupHead(name: string, valueBytes: number): Buffer {
  const nameBytes = Buffer.byteLength(name);
  const head = Buffer.allocUnsafe(nameBytes + 2 * lengthBytes);
  head.writeUInt32LE(nameBytes);
  head.write(name, lengthBytes);
  head.writeUInt32LE(valueBytes, lengthBytes + nameBytes);
  return head;
}

function* decompressed(blocks: Iterable<Encoded>): Generator<Encoded> {
  for (const [bytes, start, end] of blocks) {
    const plain = decompressLz4(bytes.subarray(start, end));
    if (plain === undefined)
      throw new FanfoldError("SEGMENT_CORRUPT", "a block of a temporary file does not decompress");
    // The caller may decompress something else meanwhile.
    const own = takeBuffer(Math.max(blockBytes, plain.length));
    copyBytes(own, 0, plain, 0, plain.length);
    yield* valuesIn(own, plain.length);
    returnBytes(own);
  }
}

/** Yields the values that lie whole within the first `length` bytes, and returns the end of the last. */
function* valuesIn(bytes: Buffer, length: number): Generator<Encoded, number> {
  let at = 0;
  while (at + lengthBytes <= length) {
    const end = at + lengthBytes + bytes.readUInt32LE(at);
    if (end > length) break;
    yield [bytes, at + lengthBytes, end];
    at = end;
  }
  return at;
}
