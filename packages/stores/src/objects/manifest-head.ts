/** Reads manifests in a store: either the head, which identifies the job, or the whole manifest in parts. */
import type { ManifestHead, ManifestPart } from "../manifest.js";
import { ManifestParser, manifestChunkBytes, manifestHeadIn } from "../manifest-text.js";
import { bufferOf, chunksOf, type InputStore, isMissing, isReplaced, ObjectMissing } from "./object-store.js";

const triesMax = 3;

/** Reads the head of a manifest, which identifies its job; undefined if there is no manifest. */
export async function manifestHeadAt(store: InputStore, key: string): Promise<ManifestHead | undefined> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await readHead(store, key);
    } catch (error) {
      // Retry if the manifest was replaced or removed, because another worker may publish between the two
      // requests.
      if (tries === triesMax || !(isMissing(error) || isReplaced(error))) throw error;
    }
  }
}

export async function isManifestOf(store: InputStore, key: string, jobId: string): Promise<boolean> {
  return (await manifestHeadAt(store, key))?.jobId === jobId;
}

async function readHead(store: InputStore, key: string): Promise<ManifestHead | undefined> {
  const found = await store.find(key);
  if (found === undefined || found.bytes === 0) return undefined;
  const range = { start: 0, end: Math.min(found.bytes, manifestChunkBytes), version: found.version };
  return manifestHeadIn(bufferOf(await store.read(key, range)));
}

/** @throws `ObjectMissing`, `ObjectReplaced`; `SyntaxError` if the object is not a manifest */
export async function* manifestPartsAt(store: InputStore, key: string): AsyncGenerator<ManifestPart> {
  const found = await store.find(key);
  if (found === undefined) throw new ObjectMissing(`${key} is gone`);
  const parser = new ManifestParser();
  for await (const chunk of chunksOf(store, found, manifestChunkBytes)) yield parser.add(chunk);
  yield parser.end();
}
