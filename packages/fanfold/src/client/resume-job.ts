/** `resumeJob`: continues a paused job, or a failed one that has kept its results. */

import { rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { OptionNames } from "@fanfold/job";
import {
  type AnyJob,
  type AnyPipeline,
  checkedJobOptions,
  FanfoldError,
  type JobOptions,
} from "@fanfold/job";
import { type JobChange, stepAfterFailure } from "@fanfold/scheduler";
import { resolveLocation } from "@fanfold/stores";
import { makeTemporaryFolder } from "@fanfold/tables";
import { checkCall } from "../call-options.js";
import { type BundleOptions, bundleJob, bundleOptions, pathOf } from "../submission/bundle-job.js";
import { changeOf, submittedAgain } from "../submission/job-change.js";
import { bundlePathIn, howToRun, loadBundle, prepareRun } from "../submission/submission.js";
import {
  type ClientOptions,
  CoordinatorClient,
  clientOptions,
  whileLeadersChange,
} from "./coordinator-client.js";
import { fetchJob, type ReplayedJob } from "./fetch-job.js";
import { JobRun, outputFactsOf } from "./job-run.js";

export interface ResumeOptions
  extends ClientOptions,
    BundleOptions,
    Omit<JobOptions, "reducers" | "splitBytes" | "incremental"> {
  /** The job's module, when its code was changed. */
  readonly module?: URL | string;
  /** The name of the first step to run again. Default: the step that failed, and those whose code is known to have changed. Steps that depend on it also run again. */
  readonly from?: string;
}

const { reducers: _reducers, splitBytes: _splitBytes, incremental: _incremental, ...howToResume } = howToRun;

const resumeOptions: OptionNames<ResumeOptions> = {
  ...bundleOptions,
  ...howToResume,
  ...clientOptions,
  module: ["job", "jobFile"],
  from: ["step"],
};

/**
 * Continues a paused job, or a failed job that has kept its results. Finished work is reused, and the attempt limit of
 * failed tasks starts over. The job keeps its id, input, parameters and output.
 *
 * @throws `USAGE` for a job that has kept nothing, has succeeded, or was cancelled; `PLAN_DIFFERS` if steps
 *   before `from` have changed, or other steps would repeat the calls of an async step; `JOB_UNKNOWN`; the errors of `submitJob`.
 */
export async function resumeJob<J extends AnyJob | AnyPipeline = AnyJob>(
  jobId: string,
  options: ResumeOptions,
): Promise<JobRun<J>> {
  checkCall("resumeJob", options, resumeOptions);
  const { coordinators, token, surroundings } = options;
  const target = { coordinators, token, ...(surroundings === undefined ? {} : { surroundings }) };
  const job = await fetchJob(jobId, target);
  assertResumable(job, options);
  assertSkipsAllowed(job, options);
  const [change, code] = (await changeFor(job, options)) ?? [];
  await whileLeadersChange(async () => {
    const client = await CoordinatorClient.connect(target);
    try {
      if (code !== undefined) await client.storeBundle(code);
      await afterAborts(() =>
        client.request({ type: "resume", jobId, ...(change === undefined ? {} : { change }) }),
      );
    } finally {
      client.close();
    }
  });
  const run = new JobRun<J>({ ...target, jobId, ...outputFactsOf(job.spec) });
  await run.follow();
  return run;
}

const abortPollMs = 250;
/** How long to wait for sinks to roll back. A cluster without workers would never finish that. */
const abortWaitMs = 120_000;

/** Repeats the request while the job's sinks roll back. */
async function afterAborts(request: () => Promise<unknown>): Promise<unknown> {
  const untilMs = performance.now() + abortWaitMs;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      const isAborting = error instanceof FanfoldError && error.details["isAborting"] === true;
      if (!isAborting || performance.now() > untilMs) throw error;
      await pause(abortPollMs);
    }
  }
}

/** @throws `USAGE` */
function assertResumable({ summary }: ReplayedJob, { module, from }: ResumeOptions): void {
  const { id, state, keptUntilMs } = summary;
  if (keptUntilMs !== undefined) return;
  if (state === "failed" || state === "cancelled")
    throw new FanfoldError(
      "USAGE",
      `Job ${id} is ${state} and has no results to resume from. To go on, ${stepAfterFailure(summary)}`,
    );
  if (state === "succeeded") throw new FanfoldError("USAGE", `Job ${id} has succeeded.`);
  if (module !== undefined || from !== undefined)
    throw new FanfoldError(
      "USAGE",
      `Job ${id} is ${state}: only a failed job can be resumed with different code.`,
    );
}

/** Finished tasks keep their skipped records, so a job that has too many would fail again at its next result. @throws `USAGE` */
function assertSkipsAllowed({ summary, spec }: ReplayedJob, options: ResumeOptions): void {
  const { id, state, skippedRecords } = summary;
  const allowed = checkedJobOptions(options).skipBadRecords ?? spec.options.skipBadRecords ?? 0;
  const rerunsSteps = options.module !== undefined || options.from !== undefined;
  if (state !== "failed" || rerunsSteps || skippedRecords <= allowed) return;
  throw new FanfoldError(
    "USAGE",
    `The finished tasks of job ${id} have skipped ${skippedRecords} records, but it may skip only ${allowed}. ` +
      `Resume it with --skip-bad-records ${skippedRecords} or more, or run the step that skipped them again with --from STEP.`,
  );
}

type Code = Parameters<CoordinatorClient["storeBundle"]>[0];

/** Returns the change to the job's code and options, or `undefined` if it continues unchanged. */
async function changeFor(
  job: ReplayedJob,
  options: ResumeOptions,
): Promise<readonly [JobChange, Code?] | undefined> {
  const { module, from } = options;
  const { bundle, plan, options: before } = job.spec;
  const given = checkedJobOptions(options);
  const changed = {
    ...before,
    ...given,
    ...(given.cacheDir && { cacheDir: resolveLocation(given.cacheDir) }),
  };
  if (module === undefined && from === undefined)
    return Object.keys(given).length === 0 ? undefined : [{ bundle, plan, options: changed, anew: [] }];
  const dir = makeTemporaryFolder("fanfold-resume-");
  try {
    const old = { digest: bundle, code: job.code, jobFile: job.spec.name };
    const code = module === undefined ? old : await bundleJob(pathOf(module), options);
    const again = submittedAgain(job.spec, await loadBundle(code, dir));
    const next = await prepareRun(code, again, { dir, collectRecords: false, earlier: plan });
    const change = await changeOf(
      {
        spec: job.spec,
        summary: job.summary,
        load: () => loadBundle(old, dir),
        pathOf: (digest) => bundlePathIn(dir, digest),
      },
      next,
      from,
    );
    return [{ ...change, options: changed }, code];
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
