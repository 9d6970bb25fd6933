/** Implements `Files` for any object store. */
import { randomUUID } from "node:crypto";
import { type Chunks, type Files, type InputFiles, requestsAtATime } from "../files.js";
import { inParallel } from "../in-parallel.js";
import { ManifestParser, manifestChunkBytes, manifestHeadIn } from "../manifest-text.js";
import {
  bufferOf,
  chunksOf,
  type InputStore,
  isMissing,
  isReplaced,
  ObjectMissing,
  type ObjectStore,
  type Upload,
} from "../places/object-store.js";
import {
  type ObjectStart,
  obeysConditions,
  type ProbedStore,
  partBytesLeast,
  writeInParts,
} from "../places/object-writes.js";
import { ServiceError } from "../requests/service-error.js";

/** The maximum number of parts of an upload, safely below the 10,000 that S3 allows. */
const partsMax = 9_000;
/** A lock is replaced far more often than a manifest. */
const triesMax = { note: 10, head: 3 } as const;

/** A built-in store whose service can begin a listing at a key. */
interface OrderedStore {
  /** Like `list`, but it may leave out the keys that sort before `after`. */
  listAfter(prefix: string, after: string): ReturnType<InputStore["list"]>;
}

/** `root` is a key without a final slash. It is empty for a whole bucket. */
export function inputFilesInStore(store: InputStore & Partial<OrderedStore>, root: string): InputFiles {
  const base = root === "" ? "" : `${root}/`;
  const files: InputFiles = {
    async stat(name) {
      const found = await store.find(keyOf(root, name));
      if (found === undefined) throw new ObjectMissing(`${keyOf(root, name)} is gone`);
      return { name, bytes: found.bytes, modifiedMs: found.modifiedMs, version: found.version };
    },
    async *list(prefix, isWanted, after) {
      const wanted =
        isWanted && ((key: string) => key.length <= base.length || isWanted(key.slice(base.length)));
      const rest = after === undefined ? undefined : store.listAfter?.(base + prefix, base + after);
      for await (const page of rest ?? store.list(base + prefix, wanted)) {
        // Other programs mark a folder with an empty object whose key ends in a slash.
        yield page
          .filter(({ key }) => !key.endsWith("/"))
          .map(({ key, bytes, modifiedMs, version }) => {
            const name = key.slice(base.length);
            return { name, stat: async () => ({ name, bytes, modifiedMs, version }) };
          });
      }
    },
    async *read(file, requestBytes = partBytesLeast) {
      const key = keyOf(root, typeof file === "string" ? file : file.name);
      const found = typeof file === "string" ? await store.find(key) : file;
      if (found !== undefined)
        yield* chunksOf(store, { ...found, key, version: found.version! }, requestBytes);
    },
    async note(name) {
      const found = await startOf(store, keyOf(root, name), Number.POSITIVE_INFINITY, triesMax.note);
      return found && { text: found.start.toString(), version: found.version, modifiedMs: found.modifiedMs };
    },
    async head(name) {
      const found = await startOf(store, keyOf(root, name), manifestChunkBytes, triesMax.head);
      return found && manifestHeadIn(found.start);
    },
    async *parts(name) {
      const parser = new ManifestParser();
      const key = keyOf(root, name);
      const found = await startOf(store, key, manifestChunkBytes, 1);
      if (found === undefined) throw new ObjectMissing(`${key} is gone`);
      for await (const chunk of chunksFrom(store, found, manifestChunkBytes)) yield parser.add(chunk);
      yield parser.end();
    },
  };
  return files;
}

export function filesInStore(store: ProbedStore, root: string): Files {
  return {
    ...inputFilesInStore(store, root),
    makeFolder: () => undefined,
    write: (name, content) =>
      "chunks" in content
        ? writeChunks(store, keyOf(root, name), content)
        : store.write(keyOf(root, name), content),
    stage: async (bytes) => ({
      async create(name, onDoubt) {
        let isRepeated = false;
        try {
          await store.writeIf!(keyOf(root, name), bytes, undefined, async () => {
            isRepeated = true;
          });
        } catch (error) {
          const isRefused = error instanceof ServiceError && error.status >= 400 && error.status < 500;
          if (isRepeated || !isRefused) onDoubt?.();
          throw error;
        }
      },
      replace: (name) => store.write(keyOf(root, name), bytes),
      discard: async () => undefined,
    }),
    canCreate: () => obeysConditions(store, keyOf(root, `.fanfold-${randomUUID()}`)),
    remove: async (names) =>
      void (await inParallel(names, requestsAtATime, (name) => store.remove(keyOf(root, name)))),
    contains: async (folder) => !folder.split("/").includes(".."),
    machine: () => undefined,
    space: () => undefined,
  };
}

function keyOf(root: string, name: string): string {
  return root === "" || name === "" ? root + name : `${root}/${name}`;
}

/** Returns an object with its first bytes; undefined if it does not exist. */
export async function startOf(
  store: InputStore & Pick<ProbedStore, "findWithStart">,
  key: string,
  bytesMax: number,
  tries: number = triesMax.note,
): Promise<ObjectStart | undefined> {
  const known = store.findWithStart === undefined ? "unknown" : await store.findWithStart(key, bytesMax);
  if (known !== "unknown") return known;
  try {
    const found = await store.find(key);
    if (found === undefined) return undefined;
    const { version, modifiedMs, bytes } = found;
    const start =
      bytes === 0
        ? Buffer.alloc(0)
        : await store.read(key, { start: 0, end: Math.min(bytes, bytesMax), version });
    return { key, bytes, version, modifiedMs, start: bufferOf(start) };
  } catch (error) {
    // Another process may have changed the object between the two requests.
    if (tries === 1 || !(isMissing(error) || isReplaced(error))) throw error;
    return startOf(store, key, bytesMax, tries - 1);
  }
}

/** Yields the start of an object, and then reads the rest of that version. */
export async function* chunksFrom(
  store: InputStore,
  found: ObjectStart,
  chunkBytes: number,
): AsyncGenerator<Uint8Array> {
  const { key, bytes, version } = found;
  if (bytes > 0) yield found.start;
  for (let start = found.start.length; start < bytes; start += chunkBytes)
    yield await store.read(key, { start, end: Math.min(bytes, start + chunkBytes), version });
}

async function writeChunks(store: ObjectStore, key: string, { chunks, bytes }: Chunks): Promise<void> {
  let upload: Upload | undefined;
  const begin = async (): Promise<Upload> => {
    upload = await store.beginUpload(key, randomUUID());
    return upload;
  };
  try {
    await writeInParts(
      store,
      { key, begin, partBytes: Math.max(partBytesLeast, Math.ceil(bytes / partsMax)) },
      chunks,
    );
  } catch (error) {
    if (upload !== undefined) await store.dropUpload(upload).catch(() => undefined);
    throw error;
  }
}
