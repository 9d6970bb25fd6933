/** Temporary files that divide encoded values by their hash. Equal values are in one file, so each file can be counted on its own. */
import { appendFileSync, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { copyBuffer, descriptor, ValueEncoder } from "@fanfold/records";
import { writeError } from "../segment/disk-error.js";
import { onDisk } from "../segment/work-area.js";

const fileBits = 5;
export const hashedFileCount: number = 2 ** fileBits;
/** The values that are gathered for a file before they are written. */
export const chunkBytes: number = 32 * 1024;
/** A file has each chunk after its length. */
const lengthBytes = 4;

export class HashedFiles {
  readonly dir: string;
  readonly #workDir: string;
  readonly #level: number;
  readonly #chunks = Array.from({ length: hashedFileCount }, () => new ValueEncoder());

  /** @param level the depth of recursion. Each level uses a different hash. */
  constructor(workDir: string, level: number) {
    this.#workDir = workDir;
    this.#level = level;
    try {
      this.dir = mkdtempSync(join(onDisk(workDir), "distinct-"));
    } catch (thrown) {
      throw writeError(thrown, workDir);
    }
  }

  /** Returns the value's chunk, to which the caller may append what belongs to the value. */
  append(bytes: Buffer, start: number, end: number): ValueEncoder {
    let hash = Math.imul(this.#level + 1, 0x9e3779b1 | 0);
    for (let at = start; at < end; at++) {
      hash = Math.imul(hash ^ bytes[at]!, 0x85ebca6b | 0);
      hash ^= hash >>> 15;
    }
    const file = hash >>> (32 - fileBits);
    const chunk = this.#chunks[file]!;
    if (chunk.length >= chunkBytes) this.#write(file);
    chunk.appendEncoded(bytes, start, end);
    return chunk;
  }

  /** Gives the chunks of each file, and then removes the files. */
  *drain(): Generator<Iterable<Buffer>> {
    for (let file = 0; file < hashedFileCount; file++) this.#write(file);
    for (let file = 0; file < hashedFileCount; file++) yield chunksIn(join(this.dir, String(file)));
    rmSync(this.dir, { recursive: true });
  }

  #write(file: number): void {
    const chunk = this.#chunks[file]!;
    const framed = Buffer.allocUnsafe(lengthBytes + chunk.length);
    copyBuffer(chunk.bytes, framed, framed.writeUInt32LE(chunk.length), 0, chunk.length);
    chunk.length = 0;
    try {
      appendFileSync(join(this.dir, String(file)), framed);
    } catch (thrown) {
      throw writeError(thrown, this.#workDir);
    }
  }
}

function* chunksIn(path: string): Generator<Buffer> {
  using file = descriptor(openSync(path, "r"));
  for (const head = Buffer.alloc(lengthBytes); readSync(file.fd, head) > 0;) {
    const bytes = Buffer.allocUnsafe(head.readUInt32LE());
    yield bytes.subarray(0, readSync(file.fd, bytes));
  }
}
