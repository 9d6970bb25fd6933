/** The steps before a job's first task. Workers, scripts and other engines share them, so that all have the same rules. */

import type { Basis, OutputOptions, Split, Warn } from "@fanfold/job";
import type { WorkerOrder } from "@fanfold/protocol";
import {
  checkDestination,
  checkStoppedJob,
  openBasis,
  splitsByInput,
  type TableInput,
  withStagedSources,
} from "@fanfold/tables";
import type { Opened, OpenJob } from "../executor/job-opening.js";
import { folderOptionsOf } from "../run-options.js";
import { RunDigests, type RunIdentity } from "./run-digests.js";
import { outsOf } from "./storage-view.js";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }>;

export interface JobListing
  extends OutputOptions,
    Pick<ListOrder, "jobId" | "sources" | "out" | "folders" | "cache"> {
  readonly splitBytes?: number | undefined;
  readonly keepsNumbers?: ListOrder["keepsNumbers"];
  /** Whether the job ends with this process. */
  readonly isAlone?: boolean;
  /** Needed for a run with a key or a mode. Its parameters are decoded. */
  readonly run?: RunIdentity | undefined;
  /** The output in whose staging folder sources write their files. Default: `out`. */
  readonly sourcesOut?: string;
}

export interface ListingMeans {
  /** Runs the job's setup code, if it has any. */
  readonly open?: OpenJob | undefined;
  readonly warn?: Warn | undefined;
  /** Takes the splits of each input in turn. */
  take(source: number, splits: readonly Split[]): unknown;
}

/** Checks the outputs, and lists the inputs without them. Returns the state of the outputs, if the job depends on it. */
export async function listJob(
  job: JobListing,
  { open, warn, take }: ListingMeans,
): Promise<Basis | undefined> {
  const { sources, out, splitBytes, keepsNumbers, force, mode, cache, tables } = job;
  const excludes = outsOf(job);
  const isOnlyOwn = cache !== undefined && mode === undefined && !force;
  const replacing = isOnlyOwn ? { force: true, owner: cache.jobName } : {};
  // A retried job still has the basis of its first run.
  const { basis: _, ...options } = folderOptionsOf(job);
  for (const each of excludes) await checkDestination(each, { ...options, ...replacing, warn });
  let sinks: Opened["sinks"] = {};
  const known =
    open &&
    (await withStagedSources({ ...job, out: job.sourcesOut ?? out }, async (files) => {
      const opened = await open({ files });
      sinks = opened.sinks;
      for (const warning of opened.warnings ?? []) warn?.(warning);
      return opened.splits;
    }));
  const digests = job.run && new RunDigests(job.run, sources, out);
  const key = job.once && { ...job.once, digest: (await digests?.ofKey(job.once)) ?? 1 };
  const start = await openBasis({ ...options, out, sources, sinks, warn, key });
  if (start.isRepeat) return { tables: [], sinks: [], isRepeat: true };
  const followed = open && (await followSources(start.sources, open, warn));
  const listing = {
    splitBytes,
    keepsNumbers,
    isStable: cache !== undefined,
    combining: cache,
    excludes,
    tables,
    warn,
  };
  let source = 0;
  const append = mode === "append" && (job.once ?? job.loading) === undefined ? digests : undefined;
  for await (const splits of splitsByInput(
    start.sources,
    listing,
    known?.map((own, n) => followed?.[n] ?? own),
  )) {
    start.see(source, splits);
    digests?.see(source, splits);
    await take(source++, splits);
  }
  const origin = append?.origin();
  if (origin !== undefined && out !== null)
    await checkStoppedJob(out, { origin, recover: job.recover, warn });
  const basis = await start.end(key && digests && { ...key, digest: await digests.ofKey(key) });
  return origin === undefined ? basis : { tables: [], sinks: [], ...basis, origin };
}

/** Lists the sources of `newRows()`. That takes a second call of the job's code, because the first one tells the marks of its sinks. */
async function followSources(
  sources: readonly TableInput[],
  open: OpenJob,
  warn: Warn | undefined,
): Promise<Opened["splits"]> {
  const cursor = sources.find((each) => each.reader.kind === "source" && each.cursor)?.cursor;
  if (cursor === undefined) return [];
  const {
    splits,
    moves = [],
    warnings = [],
  } = await open({ interval: { since: cursor.since, until: cursor.until } });
  for (const warning of warnings) warn?.(warning);
  for (const [index, move] of moves.entries()) if (move !== null) sources[index]!.cursor!.move(move);
  return splits;
}
