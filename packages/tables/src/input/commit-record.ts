/** The record that another program keeps of its commits, compared with a listing. */
import { sep } from "node:path";
import { filesAt } from "@fanfold/stores";

/**
 * A listed file that does not simply count, or a recorded one that is gone.
 *
 * - `uncommitted`: the record matches its folder, and shows that the file does not count.
 * - `unclear`: the file does not count by the record, but the record may not cover it.
 * - `earlier`: the file is from before the record, so it is read.
 * - `rewritten`: the file has taken the place of all recorded ones in its folder.
 * - `expired`: the file is gone, like all that were committed before it.
 * - `absent`: the file is gone.
 */
export type Finding = "uncommitted" | "unclear" | "earlier" | "rewritten" | "expired" | "absent";

/** By path. */
export type Findings = ReadonlyMap<string, Finding>;

/** A folder whose record decides about some of the listed files. */
export interface RecordedFolder {
  readonly program: string;
  /** Ends in a separator. */
  readonly folder: string;
  readonly paths: readonly string[];
  /** @throws `UpdatedWhileListed`, or any error if the record cannot be read */
  compare(): Promise<Findings>;
}

export function nameOf(path: string): string {
  return path.slice(Math.max(path.lastIndexOf("/"), path.lastIndexOf(sep)) + 1);
}

/** Returns a path up to its last separator. */
export function folderOf(path: string): string {
  return path.slice(0, path.length - nameOf(path).length);
}

/** Returns the names that a folder has now. A listing lacks those that the job does not read, and those that came later. */
export async function namesIn(folder: string, prefix: string): Promise<ReadonlySet<string>> {
  const names = new Set<string>();
  for await (const page of (await filesAt(folder.slice(0, -1), "input")).list(prefix, () => false))
    for (const { name } of page) names.add(name);
  return names;
}
