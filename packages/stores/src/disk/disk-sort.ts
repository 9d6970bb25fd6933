/**
 * Sorts values by a name, in bounded memory and with one open file. The values of a name keep their order.
 *
 * A full buffer is appended to a temporary file as a sorted run of groups, each a name and its values. Merging holds one name
 * per run.
 */
import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { decodeValue, encodeValue } from "@fanfold/records";
import { outputError } from "../os-error.js";
import { type SpilledPart, SpillFile } from "./spill-file.js";

const bufferedBytesMax = 16 * 1024 * 1024;
/** The memory that a value or a name takes in addition to its bytes. */
const overheadBytes = 200;
const lengthBytes = 4;
/** The total read-ahead buffer size, which is divided among the sorted runs of a merge. */
const readAheadBytes = 1024 * 1024;

/** A batch of values that have the same name. One name may have several batches. */
interface Group<T> {
  readonly name: string;
  values(): Iterable<T>;
}

interface Head<T> {
  readonly group: Group<T>;
  readonly run: number;
}

export class DiskSort<T> {
  readonly #spill: SpillFile;
  readonly #keeps: (bytes: number) => boolean;
  readonly #buffered = new Map<string, Uint8Array[]>();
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
    const bytes = encodeValue(value);
    const values = this.#buffered.get(name);
    if (values === undefined) {
      this.#buffered.set(name, [bytes]);
      this.#bufferedBytes += name.length + overheadBytes;
    } else values.push(bytes);
    this.#bufferedBytes += bytes.length + overheadBytes;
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
    this.#spill.close();
  }

  #spillRun(): void {
    const names = [...this.#buffered.keys()].sort();
    const bytes = framed(names.flatMap((name) => [Buffer.from(name), framed(this.#buffered.get(name)!)]));
    this.#runs.push(this.#spill.append(bytes));
    this.#buffered.clear();
    this.#bufferedBytes = 0;
  }

  *#bufferedRun(): Generator<Group<T>, undefined> {
    for (const name of [...this.#buffered.keys()].sort())
      yield { name, values: () => valuesIn(framed(this.#buffered.get(name)!)) };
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
      yield { name: head.toString("utf8", 0, nameBytes), values: () => valuesIn(read(valuesAt, bytes)) };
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

function* valuesIn<T>(bytes: Buffer): Generator<T> {
  for (let at = 0; at < bytes.length; ) {
    const start = at + lengthBytes;
    at = start + bytes.readUInt32LE(at);
    yield decodeValue(bytes.subarray(start, at)) as T;
  }
}
