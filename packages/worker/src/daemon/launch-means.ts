/** What an executor needs besides an attempt's files: the job's code, its whole split, and for data on S3 the way there. */
import type { TaskAssignment } from "@fanfold/scheduler";
import { isOnS3, s3Access } from "@fanfold/storage";
import type { RunOrder } from "../pool/executor-pool.js";
import { expandedSplit } from "./compressed-split.js";

export type LaunchMeans = Pick<RunOrder, "assignment" | "bundlePath" | "s3Access">;

/**
 * Executors of a cluster do not have the worker's variables. Credentials are given to them for jobs that need them, and are
 * nowhere written down.
 */
export async function launchMeansOf(
  given: TaskAssignment,
  bundlePath: Promise<string>,
): Promise<LaunchMeans> {
  const code = { bundlePath: await bundlePath };
  const assignment = given.split === undefined ? given : { ...given, split: expandedSplit(given.split) };
  const access = usesS3(assignment) ? { s3Access: JSON.stringify(await s3Access()) } : {};
  return { assignment, ...code, ...access };
}

function usesS3({ out, folders = [], split, options }: TaskAssignment): boolean {
  const outs = [out ?? "", options.cacheDir ?? "", ...folders.map((folder) => folder.out)];
  return outs.some(isOnS3) || split?.ranges.some(({ path }) => isOnS3(path)) === true;
}
