/**
 * Finds the files of a table that no retained version needs. The retained commits themselves say which files are needed, because another
 * program's checkpoint may have dropped tombstones. Any other file is unused only if a commit has removed it, or if it is named after a
 * job that has ended.
 */
import { posix } from "node:path";
import { filesAt, inParallel, isGone, manifestName, requestsAtATime } from "@fanfold/stores";
import { type Action, decodedPath, type FileAction, logFolder } from "../log/actions.js";
import { actionsOf } from "../log/own-table.js";
import type { Snapshot } from "../log/snapshot.js";
import { jobOfFile } from "../log/table-jobs.js";
import { located } from "../read/deletion-vector.js";

interface Expiry extends Record<"expired" | "retained", readonly { readonly version: number }[]> {
  readonly running: ReadonlySet<string>;
  readonly leftBeforeMs: number;
  /** Set if the log begins within the retention, so that only the time of a tombstone tells whether it has expired. */
  readonly removedBeforeMs: number | undefined;
}

/** Matches a file that makes a folder in the table another table, or a plain output. */
const innerOutput = new RegExp(`^(.+/)(?:${logFolder}/|${manifestName}$)`);

/** Also returns the `unknown` files: old data files of other programs, which the log does not mention. */
export async function unusedFiles(
  oldest: Snapshot,
  expiry: Expiry,
): Promise<Record<"unused" | "unknown", readonly string[]>> {
  const { needed, removed } = await loggedFiles(oldest, expiry);
  const columns = oldest.metadata!.partitionColumns;
  const isPartition = (folder: string, at: number): boolean => folder.startsWith(`${columns[at]}=`);
  const isVisible = (name: string): boolean =>
    name.split("/").every((part, at) => !/^[._]/.test(part) || isPartition(part, at));
  const mayBeLeft = (name: string): boolean =>
    name.endsWith(".parquet") &&
    !expiry.running.has(jobOfFile(name) ?? "") &&
    name.split("/").slice(0, -1).every(isPartition);
  const [unused, left, inner]: [string[], string[], Set<string>] = [[], [], new Set()];
  const files = await filesAt(oldest.root);
  // Only listed names are deleted. A listing follows no links, so no path in the log can lead out of the table.
  for await (const page of files.list("", (folder) => isVisible(folder) || innerOutput.test(folder)))
    for (const { name, stat } of page) {
      const [, folder] = innerOutput.exec(name) ?? [];
      if (folder !== undefined) inner.add(folder);
      if (!isVisible(name) || needed.has(folded(name)) || needed.has(folded(`/${posix.basename(name)}`)))
        continue;
      const isOld = (): Promise<boolean> =>
        stat().then(
          ({ modifiedMs }) => modifiedMs < expiry.leftBeforeMs,
          (error: unknown) => !isGone(error) && Promise.reject(error),
        );
      if (removed.has(name)) unused.push(name);
      else if (mayBeLeft(name) && (await isOld())) left.push(name);
    }
  const own = left.filter((name) => ![...inner].some((folder) => name.startsWith(folder)));
  return { unused: [...unused, ...own.filter(jobOfFile)], unknown: own.filter((name) => !jobOfFile(name)) };
}

async function loggedFiles(
  oldest: Snapshot,
  { expired, retained, removedBeforeMs }: Expiry,
): Promise<Record<"needed" | "removed", ReadonlySet<string>>> {
  const { root } = oldest;
  const [needed, removed] = [new Set<string>(), new Set<string>()];
  const need = (file: FileAction): void => {
    // An absolute or roundabout path may lead into the table, so it protects every file with its last part.
    for (const path of [file.path, ...pathsOf(root, file)])
      needed.add(folded(/^\/|:\/|\/\/|(^|\/)\.\.?\//.test(path) ? `/${posix.basename(path)}` : path));
  };
  const read = (commits: Expiry["expired"], see: (action: Action) => void): Promise<unknown> =>
    inParallel(commits, requestsAtATime, async ({ version }) =>
      (await actionsOf(root, version)).forEach(see),
    );
  oldest.files.forEach(need);
  await read(retained, ({ add }) => add && need(add));
  const expire = ({ remove }: Action): void => {
    if (!remove) return;
    if (removedBeforeMs !== undefined && (remove.deletionTimestamp ?? removedBeforeMs) >= removedBeforeMs)
      need(remove);
    else for (const path of pathsOf(root, remove)) removed.add(path);
  };
  await read(expired, expire);
  for (const action of oldest.actions()) expire(action);
  return { needed, removed };
}

/** Returns the paths of a data file and of its deletion vector. */
function pathsOf(root: string, { path, deletionVector }: FileAction): readonly string[] {
  const vector = deletionVector && located(root, deletionVector);
  if (!vector || !("path" in vector)) return [decodedPath(path)];
  return [decodedPath(path), vector.path.slice(deletionVector.storageType === "u" ? root.length + 1 : 0)];
}

/** Some disks ignore case and the form of accents. */
function folded(name: string): string {
  return name.normalize().toLowerCase();
}
