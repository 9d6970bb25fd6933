/** Chooses the implementation of `Files`. The code for stores is loaded only when a location needs it. */
import { filesOnDisk } from "../disk/files-on-disk.js";
import type { Files, InputFiles } from "../files.js";
import { osCodeOf } from "../os-error.js";
import { isInStore } from "../places/object-place.js";
import { isMissing } from "../places/object-store.js";

/** @throws `USAGE` for an unknown store, and for a read-only one unless the files are an input */
export function filesAt(location: string): Promise<Files>;
export function filesAt(location: string, use: "input"): Promise<InputFiles>;
export async function filesAt(location: string, use?: "input"): Promise<InputFiles> {
  if (!isInStore(location)) return filesOnDisk(location);
  const { outputStoreOf, storeOf } = await import("./known-stores.js");
  const { filesInStore, inputFilesInStore } = await import("./files-in-store.js");
  return use === "input"
    ? storeOf(location).then(({ store, key }) => inputFilesInStore(store, key))
    : outputStoreOf(location).then(({ store, key }) => filesInStore(store, key));
}

/** Whether an error of `Files` says that the file does not exist. */
export function isGone(error: unknown): boolean {
  return isMissing(error) || osCodeOf(error) === "ENOENT";
}
