/** Tells whose output is at a place in a store, without reading its list of files. */
import type { ManifestHead } from "../manifest.js";
import { manifestChunkBytes, manifestHeadIn } from "../manifest-text.js";
import { bufferOf, type InputStore, isMissing, isReplaced } from "./object-store.js";

const triesMax = 3;

/** Returns undefined where there is no manifest. */
export async function manifestHeadAt(store: InputStore, key: string): Promise<ManifestHead | undefined> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await readHead(store, key);
    } catch (error) {
      // Another worker may publish between the two requests.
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
