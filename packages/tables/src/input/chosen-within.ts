/**
 * Searches a rejected folder on a disk for folders that are chosen after all. The innermost folder of a name gives a partition
 * column its value, so `day=5` may hold `orders/day=2`, and a folder's own name cannot rule out what is below it.
 *
 * The search reads only names, and ignores errors: a partition that is not wanted may be unreadable, or about to be replaced.
 */
import { type Dirent, readdirSync, realpathSync, type Stats, statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join, sep } from "node:path";
import { paced } from "@fanfold/stores";
import { sortByBytes } from "./byte-order.js";
import { isHidden } from "./ignored-names.js";

/**
 * The size of a folder above which its names are read asynchronously, because a synchronous read would delay
 * heartbeats.
 */
export const largeFolderBytes = 100_000;

/**
 * Yields the outermost chosen folders below a path that was rejected as a folder. If the path turns out to be a file,
 * whose name defines no partition, it is yielded if it is chosen as one.
 */
export async function* chosenWithin(
  path: string,
  isChosen: (path: string) => boolean,
): AsyncGenerator<string> {
  const stats = quietly(() => statSync(path));
  if (stats?.isFile() === true && isChosen(path)) yield path;
  const linked = new Set<string | undefined>();
  async function* below(folder: string, { size }: Stats): AsyncGenerator<string> {
    const entries = (await entriesOf(folder, size)).filter((each) => !each.isFile() && !isHidden(each.name));
    for await (const entry of paced(sortByBytes(entries, ({ name }) => name + sep))) {
      const inner = join(folder, entry.name);
      const own = quietly(() => statSync(inner));
      if (own?.isDirectory() !== true) continue;
      if (isChosen(inner + sep)) yield inner;
      else if (!entry.isSymbolicLink() || isFirstLink(inner)) yield* below(inner, own);
    }
  }
  // Only links can form a cycle.
  const isFirstLink = (link: string): boolean =>
    linked.size < linked.add(quietly(() => realpathSync.native(link))).size;
  if (stats?.isDirectory() === true) yield* below(path, stats);
}

async function entriesOf(folder: string, bytes: number): Promise<Dirent[]> {
  if (bytes > largeFolderBytes) return readdir(folder, { withFileTypes: true }).catch(() => []);
  return quietly(() => readdirSync(folder, { withFileTypes: true })) ?? [];
}

export function quietly<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}
