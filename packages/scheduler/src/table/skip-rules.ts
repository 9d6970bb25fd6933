/**
 * Counts the bad records that a job has skipped. Only winning attempts count, so a record counts once however
 * often its task runs, and however many stages read it. The job fails when the count exceeds its limit.
 */
import {
  type ErrorReport,
  type JobOptions,
  type OutputOptions,
  type SkipDigest,
  skipDigestsIn,
  withoutSkipDigests,
} from "@fanfold/job";
import { skippedNamedMax } from "../limits.js";
import type { JobSpec } from "./job-spec.js";
import type { SkippedRecords } from "./task-result.js";

/** The skipped records of each task that has any, keyed by `stage/task`. */
export type Skips = Map<string, SkippedRecords>;

/** Records the skipped records of a task's winner, replacing those of an earlier winner. */
export function noteSkipped(
  skips: Skips,
  id: { readonly stage: number; readonly task: number },
  skipped: SkippedRecords | undefined,
): void {
  const name = `${id.stage}/${id.task}`;
  if (skipped === undefined || skipped.count === 0) skips.delete(name);
  else skips.set(name, skipped);
}

/** Returns the totals for a job's summary. */
export function skippedCounts(skips: Skips): {
  readonly skippedRecords: number;
  readonly skippedFiles?: number;
} {
  const totals = { records: 0, files: 0 };
  /** The stage in which each digest counts. */
  const stages = new Map<string, number>();
  for (const [name, skipped] of skips) {
    const [stage, { count, files = 0 }] = [Number.parseInt(name, 10), skipped];
    totals.records += count - files;
    totals.files += files;
    for (const digest of digestsOf(skipped))
      if (!stages.has(digest.hash)) stages.set(digest.hash, stage);
      else if (stages.get(digest.hash) !== stage) totals[digest.unit] -= digest.count;
  }
  return { skippedRecords: totals.records, ...(totals.files > 0 && { skippedFiles: totals.files }) };
}

/** Returns what these stages, and all that they depend on, have skipped. */
export function skippedUpTo(
  skips: Skips,
  { plan: { stages }, sources, reader }: Pick<JobSpec, "plan" | "sources" | "reader">,
  last: readonly number[],
): Pick<OutputOptions, "skipped"> {
  if (skips.size === 0) return {};
  const ids = new Set(last);
  for (const id of ids) for (const earlier of stages[id]?.after ?? []) ids.add(earlier);
  const own = new Map([...skips].filter(([name]) => ids.has(Number.parseInt(name, 10))));
  const { skippedRecords: records, skippedFiles: files = 0 } = skippedCounts(own);
  const isOfNewFiles = (name: string): boolean => {
    const { input } = stages[Number.parseInt(name, 10)]!;
    const source = "source" in input ? input.source : undefined;
    return "newFiles" in (sources?.[source ?? 0]?.reader ?? reader);
  };
  const areLoadedLater = files > 0 && [...own].every(([name, each]) => !each.files || isOfNewFiles(name));
  return own.size === 0 ? {} : { skipped: { records, files, ...(areLoadedLater && { areLoadedLater }) } };
}

/** Returns what was skipped on the way to an output. Any stage of a MapReduce job may write it. */
export function skippedBefore(output: string, skips: Skips, spec: JobSpec): Pick<OutputOptions, "skipped"> {
  const writers = spec.plan.stages.filter(({ steps }) => steps?.outputs.includes(output) ?? true);
  return skippedUpTo(
    skips,
    spec,
    writers.map(({ id }) => id),
  );
}

/** Returns the paths of the first few files that were skipped. */
export function skippedPaths(skips: Skips): string[] {
  return [...new Set([...skips.values()].flatMap(({ paths = [] }) => paths))].slice(0, skippedNamedMax);
}

/** The totals are computed after every task, so each description is parsed only once. */
const parsedDigests = new WeakMap<SkippedRecords, readonly SkipDigest[]>();

function digestsOf(skipped: SkippedRecords): readonly SkipDigest[] {
  return parsedDigests.getOrInsertComputed(skipped, ({ first }) => skipDigestsIn(first[0] ?? ""));
}

/** Drops the per-task counts and keeps only the total and the first paths. Call it when the job has ended. */
export function forgetSkippedTasks(skips: Skips): void {
  const { skippedRecords, skippedFiles: files = 0 } = skippedCounts(skips);
  const count = skippedRecords + files;
  const paths = skippedPaths(skips);
  skips.clear();
  if (count > 0)
    skips.set("all", { count, ...(files > 0 && { files }), ...(paths.length > 0 && { paths }), first: [] });
}

/** Returns the error if a job has skipped more records or files than it may, and otherwise `undefined`. */
export function skipError(
  skips: Skips,
  { skipBadRecords = 0, skipBadFiles = 0 }: Pick<JobOptions, "skipBadRecords" | "skipBadFiles">,
): ErrorReport | undefined {
  const { skippedRecords, skippedFiles = 0 } = skippedCounts(skips);
  const [what, count, max] =
    skippedFiles > skipBadFiles
      ? ["files", skippedFiles, skipBadFiles]
      : ["records", skippedRecords, skipBadRecords];
  if (count <= max) return undefined;
  const first = [...new Set([...skips.values()].flatMap(({ first }) => first.map(withoutSkipDigests)))].slice(
    0,
    skippedNamedMax,
  );
  const message =
    `found ${count} bad ${what}, but the job may skip only ${max}; the first ones are\n` +
    first.map((text) => `  ${text}`).join("\n");
  return { code: "SKIP_LIMIT_EXCEEDED", message, details: { max, count } };
}
