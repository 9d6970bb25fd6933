/** Reads a folder of any size in bounded memory, whereas `readdir` holds all names at once. */
import { type Dir, type Dirent, opendirSync, readdirSync, statSync } from "node:fs";
import { osCodeOf } from "../os-error.js";

/** A folder with fewer entries is read whole, and closed, before the first is yielded. */
const batchSize = 1024;

/** Yields the entries in batches, each sorted by name; no entries if the folder does not exist. */
export function* entryBatches(folder: string): Generator<Dirent[]> {
  let batch: Dirent[] = [];
  let dir: Dir | undefined;
  try {
    // Opening a `Dir` costs several times as much as reading a small folder whole.
    if (isSmallLeaf(folder)) batch = readdirSync(folder, { withFileTypes: true });
    else dir = opendirSync(folder);
    for (let entry = dir?.readSync(); entry; entry = dir?.readSync()) {
      if (batch.push(entry) < batchSize) continue;
      yield batch.sort(byName);
      batch = [];
    }
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT" && osCodeOf(error) !== "ENOTDIR") throw error;
  } finally {
    dir?.closeSync();
  }
  yield batch.sort(byName);
}

export function* entriesIn(folder: string): Generator<Dirent> {
  for (const batch of entryBatches(folder)) yield* batch;
}

/**
 * Yields the entries to a caller that moves or removes them. Some file systems skip entries if a folder
 * changes while it is read, so a large folder is read again until it stops shrinking. Entries that remain may
 * be yielded more than once.
 */
export function* entriesToTake(folder: string): Generator<Dirent> {
  for (let before = Number.POSITIVE_INFINITY; ;) {
    let count = 0;
    for (const batch of entryBatches(folder)) {
      count += batch.length;
      yield* batch;
    }
    if (count < batchSize || count >= before) return;
    before = count;
  }
}

/**
 * Whether a folder is small and has no subfolders. A folder's link count is two plus its number of
 * subfolders. File systems that do not count links usually report one.
 */
function isSmallLeaf(folder: string): boolean {
  const { nlink, size } = statSync(folder);
  return nlink === 2 && size > 0 && size <= 4096;
}

function byName(a: Dirent, b: Dirent): number {
  return a.name < b.name ? -1 : 1;
}

/**
 * Whether a name in an output is a partition folder such as `date=2026-12-21`, or is inside one. Only such entries
 * can be more numerous than the job's tasks.
 */
export function isValueFolder(name: string): boolean {
  return name.includes("=");
}
