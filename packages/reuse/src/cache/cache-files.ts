/** The files of a task cache, on a disk or in an object store. A file appears whole or not at all, and may be removed at any time. */
import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { chunksOf, inParallel, isInStore, outputStoreOf, type UploadedPart } from "@fanfold/stores";

export interface CacheFiles {
  /** Returns the names of all files below a folder, relative to it. */
  list(folder: string): Promise<readonly string[]>;
  /** Like `list`, with the size and time of each file, which is slower on a disk. */
  measure(folder: string): Promise<readonly MeasuredFile[]>;
  /**
   * Reads a file in chunks; yields nothing if it does not exist. A chunk is valid until the next one is
   * requested.
   */
  read(name: string): AsyncGenerator<Uint8Array>;
  /** Writes about `bytes` bytes. If `chunks` throws, no file appears. */
  write(name: string, chunks?: AsyncIterable<Uint8Array>, bytes?: number): Promise<void>;
  remove(names: readonly string[]): Promise<void>;
}

export interface MeasuredFile {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedMs: number;
}

export const unfinishedEnding = ".unfinished";
const mebibyte: number = 1024 * 1024;

export function cacheFilesAt(location: string): CacheFiles {
  return isInStore(location) ? filesInStore(location) : filesOnDisk(location);
}

/** The buffer of the last read that has ended. Filling new memory takes longer than the read itself. */
let spareChunk: Buffer | undefined;

/** Yields the bytes of a local file. A chunk is valid until the next one is requested. */
export async function* chunksOfFile(path: string): AsyncGenerator<Uint8Array> {
  const file = fs.openSync(path, "r");
  const chunk = spareChunk ?? Buffer.allocUnsafeSlow(mebibyte);
  spareChunk = undefined;
  try {
    for (let read = fs.readSync(file, chunk); read > 0; read = fs.readSync(file, chunk))
      yield chunk.subarray(0, read);
  } finally {
    spareChunk = chunk;
    fs.closeSync(file);
  }
}

function filesOnDisk(root: string): CacheFiles {
  const list = async (folder: string): Promise<readonly string[]> => {
    const entries = await fs.promises.readdir(join(root, folder), { withFileTypes: true }).catch(ifGone([]));
    const names = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
    for (const { name } of entries.filter((entry) => entry.isDirectory()))
      for (const below of await list(`${folder}/${name}`)) names.push(`${name}/${below}`);
    return names;
  };
  return {
    list,
    async measure(folder) {
      const found = await inParallel(await list(folder), requestsAtATime, async (name) => {
        const stats = await fs.promises.stat(join(root, folder, name)).catch(ifGone(undefined));
        return stats === undefined ? [] : [{ name, bytes: stats.size, modifiedMs: stats.mtimeMs }];
      });
      return found.flat();
    },
    async *read(name) {
      if (fs.existsSync(join(root, name))) yield* chunksOfFile(join(root, name));
    },
    async write(name, chunks, bytes = 0) {
      const path = join(root, name);
      fs.mkdirSync(dirname(path), { recursive: true });
      if (chunks === undefined) return fs.writeFileSync(path, "");
      checkRoom(root, bytes);
      await writeWhole(path, chunks);
    },
    async remove(names) {
      const paths = names.map((name) => join(root, name));
      await inParallel(paths, requestsAtATime, (path) => fs.promises.unlink(path).catch(ifGone(undefined)));
      for (const folder of new Set(paths.map(dirname)))
        await fs.promises.rmdir(folder).catch(() => undefined);
    },
  };
}

/**
 * Writes a file under a temporary name, and renames it. It is not synced, because a file that a crash has
 * truncated fails its checksum.
 */
async function writeWhole(path: string, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  const unfinished = `${path}.${randomUUID()}${unfinishedEnding}`;
  const file = fs.openSync(unfinished, "wx");
  try {
    try {
      for await (const chunk of chunks) fs.writeFileSync(file, chunk);
    } finally {
      fs.closeSync(file);
    }
    fs.renameSync(unfinished, path);
  } catch (error) {
    fs.rmSync(unfinished, { force: true });
    throw error;
  }
}

/**
 * The free disk space that the cache leaves unused. The cache is usually on the output's disk, whose last
 * space the job itself needs.
 */
const spare = { share: 0.05, bytesMax: 1024 * mebibyte } as const;

function checkRoom(root: string, bytes: number): void {
  const { bavail, blocks, bsize } = fs.statfsSync(root);
  const spareBytes = Math.min(spare.bytesMax, blocks * bsize * spare.share);
  if (blocks > 0 && bavail * bsize < bytes + spareBytes) throw new Error("the disk is nearly full");
}

function ifGone<T>(value: T): (error: NodeJS.ErrnoException) => T {
  return (error) => {
    if (error.code === "ENOENT") return value;
    throw error;
  };
}

const requestsAtATime = 16;
const partBytesLeast: number = 8 * mebibyte;
/** The maximum number of parts of an upload, safely below the 10,000 that S3 allows. */
const partsMax = 9_000;

function filesInStore(root: string): CacheFiles {
  const at = (name: string): ReturnType<typeof outputStoreOf> => outputStoreOf(`${root}/${name}`);
  const measure = async (folder: string): Promise<readonly MeasuredFile[]> => {
    const { store, key } = await at(folder);
    const found: MeasuredFile[] = [];
    for await (const page of store.list(`${key}/`))
      for (const object of page) found.push({ ...object, name: object.key.slice(key.length + 1) });
    return found;
  };
  return {
    measure,
    list: async (folder) => (await measure(folder)).map(({ name }) => name),
    async *read(name) {
      const { store, key } = await at(name);
      const found = await store.find(key);
      if (found !== undefined) yield* chunksOf(store, found, partBytesLeast);
    },
    async write(name, chunks, bytes = 0) {
      const { store, key } = await at(name);
      if (chunks === undefined) return await store.write(key, new Uint8Array(0));
      if (bytes <= partBytesLeast) {
        const all: Uint8Array[] = [];
        for await (const chunk of chunks) all.push(Buffer.from(chunk));
        return await store.write(key, Buffer.concat(all));
      }
      const upload = await store.beginUpload(key, randomUUID());
      try {
        const parts: UploadedPart[] = [];
        for await (const part of inParts(chunks, Math.max(partBytesLeast, Math.ceil(bytes / partsMax))))
          parts.push(await store.uploadPart(upload, parts.length + 1, part));
        await store.completeUpload(upload, parts);
      } catch (error) {
        await store.dropUpload(upload).catch(() => undefined);
        throw error;
      }
    },
    async remove(names) {
      await inParallel(names, requestsAtATime, async (name) => {
        const { store, key } = await at(name);
        await store.remove(key);
      });
    },
  };
}

/** Regroups chunks into parts. All parts but the last have `partBytes` bytes. */
async function* inParts(chunks: AsyncIterable<Uint8Array>, partBytes: number): AsyncGenerator<Uint8Array> {
  let [part, filled] = [Buffer.allocUnsafe(partBytes), 0];
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; ) {
      const piece = chunk.subarray(at, at + partBytes - filled);
      part.set(piece, filled);
      [at, filled] = [at + piece.length, filled + piece.length];
      if (filled < partBytes) continue;
      yield part;
      [part, filled] = [Buffer.allocUnsafe(partBytes), 0];
    }
  }
  if (filled > 0) yield part.subarray(0, filled);
}
