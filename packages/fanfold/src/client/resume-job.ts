/** `resumeJob`: continues a paused job, or a failed one that has kept its results. */

import { rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { chainBindingOf } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  checkedJobOptions,
  checkOptions,
  FanfoldError,
  type JobOptions,
  type OptionNames,
} from "@fanfold/job";
import { assertResumable, type JobChange } from "@fanfold/scheduler";
import { resolveLocation } from "@fanfold/stores";
import { makeTemporaryFolder } from "@fanfold/tables";
import { sentListOf } from "@fanfold/worker";
import { printWarning } from "../process-warnings.js";
import { type Brought, sealedSecretsOf, type Upload } from "../submission/brought.js";
import { type BundleOptions, bundleJob, bundleOptions, pathOf } from "../submission/bundle-job.js";
import { changeOf, submittedAgain, withInputsOfRun } from "../submission/job-change.js";
import type { SecretOptions } from "../submission/secret-options.js";
import { bundlePathIn, howToRun, loadBundle, prepareRun } from "../submission/submission.js";
import { type ClientOptions, clientOptions, targetIn } from "./coordinator-client.js";
import { fetchJob, type ReplayedJob } from "./fetch-job.js";
import { JobRun, outputFactsOf } from "./job-run.js";
import { broughtFor, withStored } from "./uploads.js";

export interface ResumeOptions
  extends ClientOptions,
    BundleOptions,
    SecretOptions,
    Omit<JobOptions, "reducers" | "splitBytes" | "incremental"> {
  /** The job's module, when its code was changed. */
  readonly module?: URL | string;
  /** The name of the first step to run again. Default: the step that failed, and those whose code is known to have changed. Steps that depend on it also run again. */
  readonly from?: string;
  /** Resumes the job although it replaces the result of a later job or due time. */
  readonly yes?: boolean;
}

const { reducers: _reducers, splitBytes: _splitBytes, incremental: _incremental, ...howToResume } = howToRun;

const resumeOptions: OptionNames<ResumeOptions> = {
  ...bundleOptions,
  ...howToResume,
  ...clientOptions,
  secrets: ["secret"],
  module: ["job", "jobFile"],
  from: ["step"],
  yes: [],
};

/**
 * Continues a paused job, or a failed job that has kept its results. Finished work is reused, and the attempt limit of
 * failed tasks starts over. The job keeps its id, input, parameters and output.
 *
 * @throws `USAGE` for a job that has kept nothing, has succeeded, was cancelled, or would replace a newer result; `PLAN_DIFFERS` if steps
 *   before `from` have changed, or other steps would repeat the calls of an async step; `JOB_UNKNOWN`; the errors of `submitJob`.
 */
export async function resumeJob<J extends AnyJob | AnyPipeline = AnyJob>(
  jobId: string,
  options: ResumeOptions,
): Promise<JobRun<J>> {
  checkOptions("resumeJob", options, resumeOptions, "USAGE");
  const target = targetIn(options);
  const secrets = sealedSecretsOf(options);
  const job = await fetchJob(jobId, target);
  assertChangeable(job, options);
  assertSkipsAllowed(job, options);
  const dir = makeTemporaryFolder("fanfold-resume-");
  try {
    const [changed, uploads = []] = (await changeFor(job, options, dir)) ?? [];
    const change = changed && { change: { ...changed, ...secrets.fields } };
    const confirmation = options.yes === true && { isConfirmed: options.yes };
    await withStored(target, [...uploads, ...secrets.uploads], (link) =>
      afterAborts(() => link.request({ type: "resume", jobId, ...change, ...confirmation })),
    );
    if (change !== undefined && job.summary.state !== "failed") warnOfIgnored(job, change.change);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
  const run = new JobRun<J>({ ...target, jobId, ...outputFactsOf(job.spec) });
  await run.follow();
  return run;
}

/** The command also passes its settings, so only the values that differ from the job's get a warning. */
function warnOfIgnored({ summary, spec }: ReplayedJob, { options, secrets }: JobChange): void {
  const before = new Map(Object.entries(spec.options));
  const ignored = Object.entries({ ...options, secrets })
    .filter(([name, value]) => !isDeepStrictEqual(value, before.get(name)))
    .map(([name]) => name);
  if (ignored.length === 0) return;
  printWarning({
    code: "OPTION_IGNORED",
    text: `Job ${summary.id} keeps its ${ignored.join(", ")}: only a failed job can be resumed with other options. To change them, cancel the job and submit it again.`,
  });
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
function assertChangeable({ summary }: ReplayedJob, { module, from }: ResumeOptions): void {
  const { id, state, keptUntilMs } = summary;
  assertResumable(summary);
  if (keptUntilMs === undefined && (module !== undefined || from !== undefined))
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

/** Returns the change to the job's code and options, or `undefined` if it continues unchanged. */
async function changeFor(
  job: ReplayedJob,
  options: ResumeOptions,
  dir: string,
): Promise<readonly [JobChange, (readonly Upload[])?] | undefined> {
  const { module, from } = options;
  const { bundle, plan, options: before, schedule } = job.spec;
  const given = checkedJobOptions(options);
  const changed = {
    ...before,
    ...given,
    ...(given.cacheDir && { cacheDir: resolveLocation(given.cacheDir) }),
  };
  const isSame = Object.keys(given).length === 0 && options.secrets === undefined;
  if (module === undefined && from === undefined)
    return isSame ? undefined : [{ bundle, plan, options: changed, anew: [] }];
  const old = { digest: bundle, code: job.code, jobFile: job.spec.name };
  const brought = module === undefined ? undefined : await broughtAgain(module, job, options, dir);
  const { bundle: code = old, fields } = brought?.finish() ?? {};
  const again = submittedAgain(job.spec, await loadBundle(code, dir));
  const policy = {
    failOnWarnings: changed.failOnWarnings === true,
    ignoreWarnings: changed.ignoreWarnings ?? [],
  };
  const next = await prepareRun(
    code,
    { ...again, ...policy },
    {
      dir,
      collectRecords: false,
      earlier: plan,
      isAccepted: code.digest === bundle,
      isRepeated: schedule !== undefined,
    },
  );
  const change = await changeOf(
    {
      spec: { ...job.spec, options: { ...before, ...policy } },
      summary: job.summary,
      load: () => loadBundle(old, dir),
      pathOf: (digest) => bundlePathIn(dir, digest),
    },
    await withInputsOfRun(next, job.spec),
    from,
  );
  return [{ ...change, ...fields, options: changed }, [...(brought?.uploads ?? []), code]];
}

/** Bundles the changed code. It keeps the job's files, unless others are given. */
async function broughtAgain(
  module: URL | string,
  job: ReplayedJob,
  options: ResumeOptions,
  dir: string,
): Promise<Brought> {
  const kept = options.files === undefined ? (sentListOf(job.code)?.files ?? []) : [];
  const bundle = await bundleJob(pathOf(module), {
    files: kept.map(({ path }) => path),
    ...options,
    earlierBinding: chainBindingOf(job.code),
  });
  const brought = await broughtFor(targetIn(options), bundle, options, { dir });
  brought.files = [...brought.files, ...kept];
  return brought;
}
