/** Finds out from its log who has changed the rows of a Delta table. */
import { FanfoldError } from "@fanfold/job";
import { bytesOf, wholeFile } from "@fanfold/stores";
import { notOwnOutput } from "@fanfold/tables";
import { type Action, logFolder, versionName } from "./actions.js";
import { Snapshot } from "./snapshot.js";

interface CommitInfo {
  readonly engineInfo?: string;
  readonly userMetadata?: string;
  readonly operationParameters?: { readonly mode?: string };
}

/**
 * Fails if `owner` is set, and this version of the table may hold other rows than those of one run of that job.
 *
 * @throws `OUTPUT_EXISTS`; another error if the log cannot be read
 */
export async function checkTableOwner(snapshot: Snapshot, owner: string | undefined): Promise<void> {
  if (owner === undefined) return;
  const isOwn = await isTableOf(owner, snapshot).catch((error: unknown) => {
    // Commits that have been cleaned up prove nothing.
    if (error instanceof FanfoldError && error.code === "INPUT_NOT_FOUND") return false;
    throw error;
  });
  if (!isOwn) throw notOwnOutput(snapshot.root, owner);
}

/**
 * Returns whether a Delta table holds only the rows of one run of the named job. Commits of other programs
 * that change no rows, such as a compaction or a vacuum, are ignored.
 */
async function isTableOf(jobName: string, latest: Snapshot): Promise<boolean> {
  const { root } = latest;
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

/** Returns whether a commit after `version` has changed rows, or may have. A compaction changes none. */
export async function hasChangedSince(version: number, latest: Snapshot): Promise<boolean> {
  for (let next = version + 1; next <= latest.version; next += 1)
    if ((await actionsOf(latest.root, next)).some(({ add, remove }) => (add ?? remove)?.dataChange))
      return true;
  return latest.version < version;
}

export async function actionsOf(root: string, version: number): Promise<readonly Action[]> {
  const bytes = await bytesOf(await wholeFile(`${root}/${logFolder}/${versionName(version)}.json`));
  const lines = bytes.toString().split("\n");
  return lines.filter((line) => line.trim() !== "").map((line) => JSON.parse(line));
}
