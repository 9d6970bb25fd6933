import { isInStore } from "../places/object-place.js";
import { inStoreRun, type StoreRunOptions } from "../store-run.js";

/** Work on disks gets no run, and so does not pay for it. */
export function needsStoreRun(locations: readonly (string | null | undefined)[]): boolean {
  return locations.some((each) => typeof each === "string" && isInStore(each));
}

/** Calls `work` in a run if one of the locations is in a store. */
export function inStoreRunAt<T>(
  locations: readonly (string | null | undefined)[],
  work: () => Promise<T>,
  options?: StoreRunOptions,
): Promise<T> {
  return needsStoreRun(locations) ? inStoreRun(work, options) : work();
}
