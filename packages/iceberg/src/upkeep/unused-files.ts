/**
 * Finds and deletes the files that only expired snapshots need. Nothing is listed, so a file that was never committed is never found.
 * A file is needed if one with its name is, in whatever folder, because programs spell locations differently.
 */
import { posix } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { filesAt, inParallel, isGone, requestsAtATime } from "@fanfold/stores";
import { hasLiveFiles, isData, type Manifest, statuses } from "../format/manifests.js";
import type { Metadata, Snapshot } from "../format/metadata.js";
import { pathOf, type Table } from "../format/table.js";

/** The locations of expired snapshots' own files. */
export interface Remains {
  readonly lists: readonly string[];
  readonly statistics: readonly string[];
}

/** Each holds a whole manifest in memory. */
const manifestsAtATime = 8;

const nameOf = (location: string): string => posix.basename(location).normalize().toLowerCase();

export function statisticsOf(metadata: Metadata): NonNullable<Metadata["statistics"]> {
  return [...(metadata.statistics ?? []), ...(metadata["partition-statistics"] ?? [])];
}

/**
 * Returns groups of locations in the order in which they must be deleted, so that the rest can be found again after a failure.
 *
 * @param table a state after the expiry. Each later snapshot has only new files, and those of one of its snapshots.
 * @param retained the snapshots whose files stay
 */
export async function unusedFiles(
  table: Table,
  retained: readonly Snapshot[],
  remains: Remains,
): Promise<readonly (readonly string[])[]> {
  const lists = without(
    remains.lists,
    retained.flatMap((each) => each["manifest-list"] ?? []),
  );
  const statistics = without(
    remains.statistics,
    statisticsOf(table.metadata).map((each) => each["statistics-path"]),
  );
  if (lists.length === 0) return [statistics];
  const expired = new Map<string, { readonly manifest: Manifest; lists: number }>();
  let listCount = 0;
  await inParallel(lists, requestsAtATime, async (list) => {
    const manifests = await table.manifestsOf({ "manifest-list": list }).catch(unlessMissing);
    if (manifests !== undefined) listCount += 1;
    for (const [path, manifest] of new Map(manifests?.map((each) => [each.manifest_path, each])))
      expired.getOrInsert(path, { manifest, lists: 0 }).lists += 1;
  });
  const needed = new Map<string, Manifest>();
  await inParallel(retained, requestsAtATime, async (snapshot) => {
    for (const manifest of await table.manifestsOf(snapshot)) needed.set(manifest.manifest_path, manifest);
  });
  const manifests = without([...expired.keys()], [...needed.keys()]);
  // A snapshot has each data file only once. So a manifest that all expired snapshots share has no file of their other manifests,
  // which spares reading the old part of a table. Deletion vectors in different manifests may share a file.
  const others = [...needed.values()].filter(
    (each) => !isData(each) || expired.get(each.manifest_path)?.lists !== listCount,
  );
  const dropped = manifests.map((path) => expired.get(path)!.manifest);
  return [[...(await filesOnlyIn(table, dropped, others)), ...statistics], manifests, lists];
}

async function filesOnlyIn(
  table: Table,
  dropped: readonly Manifest[],
  others: readonly Manifest[],
): Promise<string[]> {
  const files = new Map<string, Set<string>>();
  const eachFile = async (manifest: Manifest, take: (location: string) => void): Promise<void> => {
    for await (const block of table.entriesOf(manifest))
      for (const { status, data_file: file } of block) if (status !== statuses.deleted) take(file.file_path);
  };
  await inParallel(dropped.filter(hasLiveFiles), manifestsAtATime, (manifest) =>
    eachFile(manifest, (location) => files.getOrInsert(nameOf(location), new Set()).add(location)).catch(
      unlessMissing,
    ),
  );
  await inParallel(others.filter(hasLiveFiles), manifestsAtATime, async (manifest) => {
    if (files.size > 0) await eachFile(manifest, (location) => files.delete(nameOf(location)));
  });
  return [...files.values()].flatMap((locations) => [...locations]);
}

function without(locations: readonly string[], needed: readonly string[]): string[] {
  const names = new Set(needed.map(nameOf));
  return locations.filter((each) => !names.has(nameOf(each)));
}

export function isMissing(error: unknown): boolean {
  return isGone(error) || (error instanceof FanfoldError && error.code === "INPUT_NOT_FOUND");
}

/** Another vacuum, or an earlier try, may have deleted a file of an expired snapshot. */
function unlessMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}

/** Deletes those of the files that are below the table's own locations. Others were imported, and belong to someone else. */
export async function removeOwnFiles(table: Table, locations: readonly string[]): Promise<void> {
  const { location, properties } = table.metadata;
  const roots = [location, properties["write.data.path"], properties["write.metadata.path"]].flatMap(
    (each) => (each === undefined ? [] : table.pathOf(each).replace(/\/+$/, "")),
  );
  const byRoot = Map.groupBy(locations.map(pathOf), (path) =>
    roots.find((root) => path.startsWith(`${root}/`)),
  );
  for (const [root, paths] of byRoot) {
    if (root === undefined) continue;
    const [files, own] = [await filesAt(root), [] as string[][]];
    const names = paths.map((path) => path.slice(root.length + 1));
    for (const [folder, inFolder] of Map.groupBy(names, (name) => posix.dirname(name)))
      if (await files.contains(folder)) own.push(inFolder);
    await files.remove(own.flat());
  }
}
