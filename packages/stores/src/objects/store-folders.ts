/** The rules for folders that only some built-in stores have. They are no part of the interface of custom stores. */

import { storeOf } from "./known-stores.js";
import { isInStore } from "./object-place.js";
import type { InputStore } from "./object-store.js";
import type { StoreFolders } from "./store-access.js";

/** Returns a function that escapes the partition folders of a file's name so that the place of `out` keeps their values. */
export async function partitionEscapeAt(out: string): Promise<(name: string) => string> {
  const store = isInStore(out) ? ((await storeOf(out)).store as Partial<StoreFolders>) : undefined;
  return (name) => (store?.dropsFinalDots ? name.replaceAll("./", "%2E/") : name);
}

/** Removes the folders that remain after all objects with a prefix were removed. */
export async function removeEmptyFolders(
  store: InputStore & Partial<StoreFolders>,
  prefix: string,
): Promise<void> {
  await store.removeEmptyFolders?.(prefix.replace(/\/$/, ""));
}
