/**
 * Compares a table's manifest with the partitions that exist, because retention deletes old ones behind its back.
 *
 * A store is listed once, and the names are compared on disk. The result only changes the manifest: no file is removed because of it,
 * and readers find files by listing.
 */

import { DiskSort, type InputFiles, type ManifestFile, paced } from "@fanfold/stores";
import { partitionFolderOf } from "../../input/partition-folder.js";
import { hasJobId } from "../published-names.js";

/** Stands in place of a position in the manifest, and says that a folder exists. */
const exists = -1;

/** Returns for each file of the manifest, by its position: 1 if its whole partition is gone. */
export async function surveyPartitions(
  files: InputFiles,
  oldFiles: AsyncIterable<ManifestFile>,
  jobId: string,
): Promise<Uint8Array> {
  const folders = new DiskSort<number>();
  let [count, depth] = [0, 0];
  /** The common start of all partition folders. */
  let prefix: string | undefined;
  try {
    for await (const { name } of oldFiles) {
      const [folder, position] = [partitionFolderOf(name), count++];
      if (folder === undefined) continue;
      folders.add(folder, position);
      prefix ??= folder;
      while (!folder.startsWith(prefix)) prefix = prefix.slice(0, -1);
      depth = Math.max(depth, folder.split("/").length);
    }
    if (files.isFolderRemoved === undefined && prefix !== undefined)
      await listFolders(files, { prefix, depth, jobId }, (folder) => folders.add(folder, exists));
    const removed = new Uint8Array(count);
    for await (const [folder, positions] of paced(folders.entries()))
      if (files.isFolderRemoved?.(folder) ?? !positions.includes(exists))
        for (const position of positions) removed[position] = 1;
    return removed;
  } finally {
    folders.close();
  }
}

async function listFolders(
  files: InputFiles,
  { prefix, depth, jobId }: { readonly prefix: string; readonly depth: number; readonly jobId: string },
  see: (folder: string) => void,
): Promise<void> {
  // A store with folders would need a request to enter each partition, and its name is enough.
  const isWanted = (folder: string): boolean => {
    see(folder);
    return folder.split("/").length < depth;
  };
  let previous: string | undefined;
  // The prefix is cut at a separator, because it could otherwise end within a character.
  for await (const page of files.list(prefix.replace(/[^/=]*$/, ""), isWanted)) {
    for (const { name } of page) {
      const folder = partitionFolderOf(name);
      // An earlier try of this commit may have added files already.
      if (folder === undefined || folder === previous || hasJobId(name, jobId)) continue;
      see(folder);
      previous = folder;
    }
  }
}
