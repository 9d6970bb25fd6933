/**
 * Sorts values by a name, in bounded memory and with one open file. The values of a name keep their order.
 *
 * A full buffer is appended to a temporary file as a sorted run of groups, each a name and its values. Merging holds one name
 * per run.
 */

import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { copyBytes, decodeValueAt, ValueEncoder } from "@fanfold/records";
import { outputError } from "../os-error.js";
import { type SpilledPart, SpillFile } from "./spill-file.js";

const bufferedBytesMax = 16 * 1024 * 1024;
/** The memory that a name takes in addition to its bytes, with its list and its place in a run. */
const overheadBytes = 380;
/** The same for a value. */
const placeBytes = 20;
const writtenBytes = 64 * 1024;
const lengthBytes = 4;
const noBytes: Buffer = Buffer.alloc(0);
/** The total read-ahead buffer size, which is divided among the sorted runs of a merge. */
const readAheadBytes = 1024 * 1024;

/** A batch of values that have the same name. One name may have several batches. */
class Group<T> {
  readonly name: string;
  readonly #read: () => Buffer;

  constructor(name: string, read: () => Buffer) {
    this.name = name;
    this.#read = read;
  }

  *values(): Generator<T> {
    for (const place of this.encoded()) yield decodeValueAt(...place) as T;
  }

  *encoded(): Generator<readonly [bytes: Buffer, start: number, end: number]> {
    for (let at = 0, bytes = this.#read(); at < bytes.length; ) {
      const start = at + lengthBytes;
      at = start + bytes.readUInt32LE(at);
      yield [bytes, start, at];
    }
  }
}

interface Head<T> {
  readonly group: Group<T>;
  readonly run: number;
}

export class DiskSort<T> {
  readonly #spill: SpillFile;
  readonly #keeps: (bytes: number) => boolean;
  /** The buffered values, each after its length. All runs use this memory, because new memory makes V8 collect its whole heap. */
  #values: Buffer = noBytes;
  #valuesEnd = 0;
  /** Where the values of each name begin. */
  readonly #buffered = new Map<string, number[]>();
  readonly #encoder = new ValueEncoder();
  #bufferedBytes = 0;
  readonly #runs: SpilledPart[] = [];

  /**
   * @param folder returns the folder for the temporary file. It is called only if the values do not fit in memory.
   * @param keeps returns whether values of this size may stay in memory
   */
  constructor(folder: () => string = systemFolder, keeps: (bytes: number) => boolean = () => true) {
    this.#spill = new SpillFile(folder);
    this.#keeps = keeps;
  }

  /** @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`, `VALUE_UNSUPPORTED` */
  add(name: string, value: T): void {
    const length = this.#encoder.encode(value);
    this.addEncoded(name, this.#encoder.bytes, 0, length);
  }

  addEncoded(name: string, bytes: Buffer, start: number, end: number): void {
    const at = this.#valuesEnd;
    const starts = this.#buffered.get(name);
    if (starts === undefined) {
      this.#buffered.set(name, [at]);
      this.#bufferedBytes += name.length + overheadBytes;
    } else starts.push(at);
    this.#valuesEnd += lengthBytes + end - start;
    if (this.#valuesEnd > this.#values.length) {
      // It grows in small steps, because `keeps` counts only the used bytes.
      const grown = Buffer.allocUnsafe(Math.ceil(1.25 * this.#valuesEnd));
      this.#values.copy(grown, 0, 0, at);
      this.#values = grown;
    }
    this.#values.writeUInt32LE(end - start, at);
    copyBytes(this.#values, at + lengthBytes, bytes, start, end);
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
    [this.#values, this.#valuesEnd] = [noBytes, 0];
    this.#spill.close();
  }

  #bytesOf(name: string): Buffer {
    const [values, starts] = [this.#values, this.#buffered.get(name)!];
    const bytes = Buffer.allocUnsafe(
      starts.reduce((sum, start) => sum + lengthBytes + values.readUInt32LE(start), 0),
    );
    let at = 0;
    for (const start of starts) {
      const length = lengthBytes + values.readUInt32LE(start);
      copyBytes(bytes, at, values, start, start + length);
      at += length;
    }
    return bytes;
  }

  #spillRun(): void {
    const { start } = this.#spill.append(noBytes);
    const parts: Uint8Array[] = [];
    let bytes = 0;
    for (const name of [...this.#buffered.keys()].sort()) {
      parts.push(Buffer.from(name), this.#bytesOf(name));
      bytes += parts.at(-1)!.length;
      if (bytes < writtenBytes) continue;
      this.#spill.append(framed(parts.splice(0)));
      bytes = 0;
    }
    const last = this.#spill.append(framed(parts));
    this.#runs.push({ start, length: last.start + last.length - start });
    this.#valuesEnd = 0;
    this.#buffered.clear();
    this.#bufferedBytes = 0;
  }

  *#bufferedRun(): Generator<Group<T>, undefined> {
    for (const name of [...this.#buffered.keys()].sort()) yield new Group(name, () => this.#bytesOf(name));
  }

  *#spilledRun({ start, length: runBytes }: SpilledPart): Generator<Group<T>, undefined> {
    const end = start + runBytes;
    const share = Math.floor(readAheadBytes / this.#runs.length);
    let [held, heldAt]: [Buffer, number] = [Buffer.alloc(0), start];
    const read = (at: number, length: number): Buffer => {
      if (at < heldAt || length > share) return this.#spill.read(at, length);
      if (at + length > heldAt + held.length)
        [held, heldAt] = [this.#spill.read(at, Math.min(share, end - at)), at];
      return held.subarray(at - heldAt, at - heldAt + length);
    };
    for (let at = start; at < end; ) {
      const nameBytes = read(at, lengthBytes).readUInt32LE();
      const head = read(at + lengthBytes, nameBytes + lengthBytes);
      const [valuesAt, bytes] = [at + lengthBytes + head.length, head.readUInt32LE(nameBytes)];
      yield new Group(head.toString("utf8", 0, nameBytes), () => read(valuesAt, bytes));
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

/** Concatenates the parts, each preceded by its length. */
function framed(parts: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.allocUnsafe(parts.reduce((sum, part) => sum + lengthBytes + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.writeUInt32LE(part.length, at);
    bytes.set(part, at + lengthBytes);
    at += lengthBytes + part.length;
  }
  return bytes;
}
