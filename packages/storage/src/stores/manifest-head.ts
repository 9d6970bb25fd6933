/** Tells whose output is at a place in a store, without reading its list of files. */
import type { ManifestHead } from "../manifest.js";
import { manifestChunkBytes, manifestHeadIn } from "../manifest-text.js";
import { bufferOf, type InputStore } from "./object-store.js";

/** Returns undefined where there is no manifest. */
export async function manifestHeadAt(store: InputStore, key: string): Promise<ManifestHead | undefined> {
  const found = await store.find(key);
  if (found === undefined || found.bytes === 0) return undefined;
  const range = { start: 0, end: Math.min(found.bytes, manifestChunkBytes), version: found.version };
  return manifestHeadIn(bufferOf(await store.read(key, range)));
}
