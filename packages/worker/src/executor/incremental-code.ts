/** Loads jobs for incremental runs. Plain runs never load this file. */

import { provideChains } from "@fanfold/dataflow";
import { decodeValue } from "@fanfold/records";
import { IncrementalJob, ObservedJob } from "@fanfold/reuse";
import type { TaskAssignment } from "@fanfold/scheduler";
import { jobStartOf } from "../job-start.js";
import { useFilesOf } from "./brought-files.js";
import { compiledHere } from "./compiled-here.js";
import { loadDefinition, packagesOf, resolveParams } from "./load-job.js";

export { forecast, IncrementalJob } from "@fanfold/reuse";

/** How many loaded jobs are kept. An executor alternates between a few at most. */
const jobsMax = 8;
const jobs = new Map<string, IncrementalJob>();
let loads = 0;
let preloaded:
  | {
      readonly bundlePath: string;
      readonly params: Uint8Array;
      readonly job: Promise<ObservedJob | undefined>;
    }
  | undefined;

/**
 * Loads a job's code ahead of its first task. The job must be the next one to run. Errors are left for a task
 * to report.
 */
export function preloadObserved(bundlePath: string, jobName: string, params: Uint8Array): void {
  if (loads > 0) return;
  preloaded = { bundlePath, params, job: observedJobOf(bundlePath, jobName, params).catch(() => undefined) };
}

async function takePreloaded(bundlePath: string, params: Uint8Array): Promise<ObservedJob | undefined> {
  const taken = preloaded;
  preloaded = undefined;
  const job = await taken?.job;
  return taken?.bundlePath === bundlePath && Buffer.compare(taken.params, params) === 0 ? job : undefined;
}

/** Returns the job of an assignment, ready for an attempt. @throws the same errors as `loadDefinition` and `compile` */
export async function incrementalJobOf(
  assignment: TaskAssignment,
  { bundlePath, cacheDir }: { readonly bundlePath: string; readonly cacheDir: string },
): Promise<IncrementalJob> {
  const { bundle, jobName, params } = assignment;
  const { jobId } = assignment.attempt;
  const name = `${jobStartOf(assignment)} ${bundle} ${cacheDir}`;
  const encoded = params as Uint8Array;
  const load = async (): Promise<ObservedJob> =>
    (await takePreloaded(bundlePath, encoded)) ?? (await observedJobOf(bundlePath, jobName, encoded));
  const out = assignment.pipeline?.jobOut ?? assignment.out;
  const job = jobs.get(name) ?? new IncrementalJob(await load(), { jobId, bundle, cacheDir, out });
  jobs.delete(name);
  jobs.set(name, job);
  if (jobs.size > jobsMax) jobs.delete(jobs.keys().next().value!);
  job.beginAttempt();
  return job;
}

/**
 * Loads a job while observing what its code reads. The module is evaluated anew, because the files that it
 * reads may have changed since an earlier job with the same bundle.
 */
export function observedJobOf(
  bundlePath: string,
  jobName: string,
  encoded: Uint8Array,
): Promise<ObservedJob> {
  loads += 1;
  useFilesOf(bundlePath);
  const query = `?load=${loads}`;
  // Before the globals are noted, so that it does not count as a change by the job.
  provideChains();
  return ObservedJob.load(bundlePath, async () => {
    const definition = await loadDefinition(bundlePath, jobName, query);
    const params = await resolveParams(definition, decodeValue(encoded));
    const compiled = compiledHere(definition, { resolved: params, encoded });
    return { definition, params, compiled, packages: packagesOf(bundlePath) };
  });
}
