/** Loads jobs for incremental runs. Plain runs never load this file. */
import { decodeValue } from "@fanfold/dataflow";
import type { TaskAssignment } from "@fanfold/scheduler";
import { IncrementalJob } from "../incremental/incremental-job.js";
import { ObservedJob } from "../incremental/observed-job.js";
import { compiledHere } from "./compiled-here.js";
import { loadDefinition, packagesOf, resolveParams } from "./load-job.js";

/** How many loaded jobs are kept. An executor alternates between a few at most. */
const jobsMax = 8;
const jobs = new Map<string, IncrementalJob>();
let loads = 0;

/** Returns the job of an assignment, ready for an attempt. @throws as `loadDefinition` and `compile` */
export async function incrementalJobOf(
  { attempt: { jobId }, bundle, jobName, params }: TaskAssignment,
  { bundlePath, cacheDir }: { readonly bundlePath: string; readonly cacheDir: string },
): Promise<IncrementalJob> {
  const name = `${jobId} ${bundle} ${cacheDir}`;
  const job =
    jobs.get(name) ??
    new IncrementalJob(await observedJobOf(bundlePath, jobName, params as Uint8Array), {
      jobId,
      bundle,
      cacheDir,
    });
  jobs.delete(name);
  jobs.set(name, job);
  if (jobs.size > jobsMax) jobs.delete(jobs.keys().next().value!);
  job.beginAttempt();
  return job;
}

/** The module is evaluated anew, because the files that it reads may have changed since an earlier job with the same bundle. */
export function observedJobOf(
  bundlePath: string,
  jobName: string,
  encoded: Uint8Array,
): Promise<ObservedJob> {
  return ObservedJob.load(bundlePath, async () => {
    loads += 1;
    const definition = await loadDefinition(bundlePath, jobName, `?load=${loads}`);
    const params = await resolveParams(definition, decodeValue(encoded));
    const compiled = compiledHere(definition, { resolved: params, encoded });
    return { definition, params, compiled, packages: packagesOf(bundlePath) };
  });
}
