/** `fanfold cache`: lists the cached results of incremental runs and async steps, and removes them. */
import { bytesText } from "@fanfold/history";
import {
  type CachedJob,
  type CachedStep,
  cacheDirName,
  cachedJobs,
  cachedSteps,
  removeCachedStep,
  TaskCache,
  unusedResults,
} from "@fanfold/reuse";
import { resolveLocation } from "@fanfold/stores";
import { FanfoldError } from "fanfold";
import { columns } from "../display/columns.js";
import { counted, countText } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";

export interface CacheOptions {
  readonly cacheDir?: string;
  readonly job?: string;
  readonly step?: string;
  /** In milliseconds. */
  readonly olderThan?: number;
  readonly oldVersions: boolean;
  readonly unused: boolean;
  readonly prune: boolean;
  readonly json: boolean;
}

export async function cache(options: CacheOptions): Promise<void> {
  const { job, step, olderThan, oldVersions, unused, prune } = options;
  if (prune && (job ?? step) === undefined && olderThan === undefined && !oldVersions && !unused)
    throw new FanfoldError(
      "USAGE",
      "Specify what to prune: --job NAME, --step NAME, --older-than TIME, --old-versions or --unused.",
    );
  const dir = resolveLocation(options.cacheDir ?? cacheDirName);
  const jobs = (step === undefined && !oldVersions && !unused ? await cachedJobs(dir) : []).filter(
    (each) =>
      each.job === (job ?? each.job) && (olderThan === undefined || Date.now() - each.usedMs > olderThan),
  );
  const chosen = (job === undefined ? await cachedSteps(dir) : []).filter(
    (each, index, all) =>
      each.step === (step ?? each.step) &&
      (olderThan === undefined || Date.now() - each.writtenMs > olderThan) &&
      (!oldVersions || all[index + 1]?.step === each.step),
  );
  if (unused)
    for (const [index, each] of chosen.entries()) chosen[index] = await unusedResults(dir, each, options);
  else if (prune) for (const each of chosen) await removeCachedStep(dir, each);
  if (prune) for (const each of jobs) await new TaskCache(dir, each.job).clear();
  if (options.json)
    return printJson(prune ? { dir, removed: chosen, removedJobs: jobs } : { dir, steps: chosen, jobs });
  if (jobs.length > 0)
    process.stdout.write(`${columns(["JOB", "TASKS", "SIZE", "USED"], jobs.map(cellsOfJob))}\n`);
  if (jobs.length > 0 && chosen.length > 0) process.stdout.write("\n");
  if (chosen.length > 0)
    process.stdout.write(
      `${columns(["STEP", "VERSION", "RESULTS", "SIZE", "WRITTEN"], chosen.map(cellsOf))}\n`,
    );
  const results = counted(
    [...chosen.map((each) => each.results), ...jobs.map((each) => each.tasks)].reduce((sum, n) => sum + n, 0),
    "result",
  );
  process.stderr.write(
    `${terminalSafe(prune ? `Removed ${results} from ${dir}` : `${results} in ${dir}`)}\n`,
  );
}

function cellsOf({ step, version, results, bytes, writtenMs }: CachedStep): readonly string[] {
  return [
    terminalSafe(step),
    terminalSafe(version),
    countText(results),
    bytesText(bytes),
    timeText(writtenMs),
  ];
}

function cellsOfJob({ job, tasks, bytes, usedMs }: CachedJob): readonly string[] {
  return [terminalSafe(job), countText(tasks), bytesText(bytes), timeText(usedMs)];
}

function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 16)}Z`;
}
