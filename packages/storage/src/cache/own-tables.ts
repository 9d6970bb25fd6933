/** Finds out from their logs whether Delta tables hold only the rows of one run of a job. */
import type { Destination } from "../output/committer.js";
import { bytesOf, wholeFile } from "../stores/whole-files.js";
import { type Action, logFolder, versionName } from "../tables/delta/actions.js";
import { Snapshot } from "../tables/delta/snapshot.js";
import { TableTarget } from "../tables/delta/table-target.js";

interface CommitInfo {
  readonly engineInfo?: string;
  readonly userMetadata?: string;
  readonly operationParameters?: { readonly mode?: string };
}

/**
 * Returns whether all Delta tables of the destination hold only rows of the named job. A table that does not
 * exist yet counts as such. @throws if a log cannot be read
 */
export async function areTablesOf(jobName: string, destination: Destination): Promise<boolean> {
  for (const table of destination.tables!)
    if (!(await isTableOf(jobName, new TableTarget(table, destination).root))) return false;
  return true;
}

/**
 * Returns whether a Delta table holds only the rows of one run of the named job. Commits of other programs
 * that change no rows, such as a compaction or a vacuum, are ignored.
 */
async function isTableOf(jobName: string, root: string): Promise<boolean> {
  const latest = await Snapshot.of(root);
  for (let version = latest.version; version >= 0; version -= 1) {
    const actions = await actionsOf(root, version);
    const info: CommitInfo = actions.find(({ commitInfo }) => commitInfo)?.commitInfo ?? {};
    if (info.engineInfo?.startsWith("Fanfold/") && info.userMetadata === jobName) {
      const { files } = version === latest.version ? latest : await Snapshot.of(root, version);
      const keepsOthers = files.size > actions.filter(({ add }) => add).length;
      return !keepsOthers && info.operationParameters?.mode !== "Append";
    }
    if (actions.some(({ add, remove }) => (add ?? remove)?.dataChange)) return false;
  }
  return latest.version < 0;
}

async function actionsOf(root: string, version: number): Promise<readonly Action[]> {
  const bytes = await bytesOf(await wholeFile(`${root}/${logFolder}/${versionName(version)}.json`));
  const lines = bytes.toString().split("\n");
  return lines.filter((line) => line.trim() !== "").map((line) => JSON.parse(line));
}
