/**
 * The format of a cached task: one file with its outcome and all files that it wrote.
 *
 *     length of the head (4)   SHA-256 of the head (32)   head   file   file …   CRC-32 of the files (4)
 *
 * The head is an encoded value with the entry's key, the outcome, and the name and size of each file. Numbers are little-endian.
 */
import { createHash } from "node:crypto";
import { closeSync, mkdirSync, openSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { crc32 } from "node:zlib";
import { decodeValue, encodeValue } from "@fanfold/records";
import { chunksOfFile } from "@fanfold/stores";

export interface EntryFile {
  /** A relative path. */
  readonly name: string;
  /** Where the file is now. */
  readonly path: string;
}

/** An entry whose head is intact. It must be closed. */
export interface OpenEntry {
  readonly outcome: unknown;
  /**
   * Writes each file to the path that `pathOf` gives, or only checks it if that is `undefined`.
   *
   * @throws if the entry is damaged or a file cannot be written; no file is left then
   */
  restore(pathOf: (name: string) => string | undefined, onChunk: () => Promise<void>): Promise<void>;
  close(): Promise<void>;
}

interface Head {
  readonly key: string;
  readonly outcome: unknown;
  readonly files: readonly { readonly name: string; readonly bytes: number }[];
}

const startBytes = 36;
const crcBytes = 4;

export function entryOf(
  key: string,
  outcome: unknown,
  given: readonly EntryFile[],
): { readonly bytes: number; readonly chunks: AsyncIterable<Uint8Array> } {
  const files = given.map(({ name, path }) => ({ name, bytes: statSync(path).size }));
  const head = encodeValue({ key, outcome, files } satisfies Head);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield Buffer.concat([uint32(head.length), digestOf(head), head]);
    let crc = 0;
    for (const { path } of given) {
      for (const chunk of chunksOfFile(path)) {
        crc = crc32(chunk, crc);
        yield chunk;
      }
    }
    yield uint32(crc);
  }
  const bytes = files.reduce((sum, file) => sum + file.bytes, startBytes + head.length + crcBytes);
  return { bytes, chunks: chunks() };
}

/**
 * Opens a cache entry from its bytes; `undefined` if there are none. @throws if the head is damaged, or is
 * that of another key
 */
export async function openEntry(
  key: string,
  chunks: AsyncGenerator<Uint8Array>,
): Promise<OpenEntry | undefined> {
  const first = await chunks.next();
  if (first.done) return undefined;
  const reader = new ChunkReader(chunks, first.value);
  const close = async (): Promise<void> => void (await chunks.return(undefined));
  try {
    const start = await reader.bytes(startBytes);
    const bytes = await reader.bytes(start.readUInt32LE());
    if (!digestOf(bytes).equals(start.subarray(4))) throw damaged();
    const head = decodeValue(bytes) as Head;
    if (head.key !== key || head.files.some(({ name }) => name.split(/[\\/]/).includes("..")))
      throw damaged();
    return {
      outcome: head.outcome,
      restore: (pathOf, onChunk) => restore(head, reader, pathOf, onChunk),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function restore(
  { files }: Head,
  reader: ChunkReader,
  pathOf: (name: string) => string | undefined,
  onChunk: () => Promise<void>,
): Promise<void> {
  const written: string[] = [];
  try {
    let crc = 0;
    for (const { name, bytes } of files) {
      const path = pathOf(name);
      if (path !== undefined) mkdirSync(dirname(path), { recursive: true });
      const file = path === undefined ? undefined : openSync(path, "w");
      if (path !== undefined) written.push(path);
      try {
        for await (const chunk of reader.chunks(bytes)) {
          crc = crc32(chunk, crc);
          if (file !== undefined) writeFileSync(file, chunk);
          await onChunk();
        }
      } finally {
        if (file !== undefined) closeSync(file);
      }
    }
    if ((await reader.bytes(crcBytes)).readUInt32LE() !== crc) throw damaged();
  } catch (error) {
    for (const path of written) rmSync(path, { force: true });
    throw error;
  }
}

class ChunkReader {
  readonly #source: AsyncIterator<Uint8Array>;
  #rest: Uint8Array;

  constructor(source: AsyncIterator<Uint8Array>, first: Uint8Array) {
    this.#source = source;
    this.#rest = first;
  }

  async *chunks(bytes: number): AsyncGenerator<Uint8Array> {
    for (let left = bytes; left > 0;) {
      if (this.#rest.length === 0) {
        const next = await this.#source.next();
        if (next.done) throw damaged();
        this.#rest = next.value;
      }
      const chunk = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(chunk.length);
      left -= chunk.length;
      yield chunk;
    }
  }

  async bytes(count: number): Promise<Buffer> {
    const copies: Buffer[] = [];
    for await (const chunk of this.chunks(count)) copies.push(Buffer.from(chunk));
    return Buffer.concat(copies);
  }
}

function damaged(): Error {
  return new Error("the entry is damaged");
}

function digestOf(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest();
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}
