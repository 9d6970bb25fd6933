/** The rules for folders that only some built-in stores have. They are no part of the interface of custom stores. */

import { isInStore } from "../places/object-place.js";
import type { InputStore } from "../places/object-store.js";
import type { StoreFolders } from "../places/store-access.js";
import { storeOf } from "./known-stores.js";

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
