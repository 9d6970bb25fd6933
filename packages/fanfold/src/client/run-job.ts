/** `runJob` runs a job on an embedded cluster, and `submitJob` submits it to a running one. */

import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import {
  type AnyJob,
  type AnyPipeline,
  checkedJobOptions,
  checkOptions,
  FanfoldError,
  needsAnotherRun,
  type OptionNames,
  shownOption,
} from "@fanfold/job";
import { encodeValue } from "@fanfold/records";
import { foldersOf, type JobSpec } from "@fanfold/scheduler";
import { needsStoreRun, resolveLocation, StoreRun } from "@fanfold/stores";
import { handOverListings, temporaryFolder } from "@fanfold/tables";
import { pinVariables, unpinVariables } from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import { sealedSecretsOf, type Upload, withFilesInPlace } from "../submission/brought.js";
import { type Bundle, bundleJob, pathOf } from "../submission/bundle-job.js";
import type { GivenRecords } from "../submission/given-records.js";
import { stepLinesOf } from "../submission/mapped-stacks.js";
import { prepareRun, type SubmitOptions, submitOptions } from "../submission/submission.js";
import { type ClientOptions, clientOptions, targetIn } from "./coordinator-client.js";
import { JobRun, outputFactsOf } from "./job-run.js";
import { forOneJob, LocalCluster, type LocalClusterOptions } from "./local-cluster.js";
import { inTurn, sharedBundle, sharedDefinition } from "./submission-burst.js";
import { forCluster } from "./unshared-files.js";
import { broughtFor, withStored } from "./uploads.js";

export interface RunOptions extends SubmitOptions {
  /**
   * Records in place of an input's files: an array, an iterable or an async iterable of plain data; for a pipeline, by the
   * name of the input. They are written to temporary files before the job starts.
   */
  readonly records?: GivenRecords;
  /**
   * Runs the job on this existing cluster, which is faster for many small jobs. `workers`, `tempDir` and `inline` must
   * then be set on the cluster.
   */
  readonly cluster?: LocalCluster;
  /** The number of executor processes. Default: one per core, as far as memory allows. */
  readonly workers?: number;
  /** Aborting cancels the job. */
  readonly signal?: AbortSignal;
  /** Keep the output as typed records for `run.output()`; default true. */
  readonly collectRecords?: boolean;
  /** The folder for spills, map outputs and records while the job runs. Default: the system's temporary folder. */
  readonly tempDir?: string;
  /** Runs tasks one at a time in this process, for debugging. If user code exits, so does this process. */
  readonly inline?: boolean;
}

export const runOptions: OptionNames<RunOptions> = {
  ...submitOptions,
  records: ["rows"],
  cluster: [],
  workers: ["slots"],
  signal: ["abortSignal"],
  collectRecords: [],
  tempDir: [],
  inline: ["isInline"],
};

/**
 * Runs a job on this machine, on a cluster that exists only for that job. Resolves as soon as its input is listed. Use
 * `run.result()` to wait for it, `run.events()` to follow its progress, and `run.output()` to read its output.
 *
 * You pass the job's module instead of the job itself, so that it cannot depend on a closure by accident. To get its
 * types, write `runJob<typeof job>(new URL("./job.ts", import.meta.url), …)`.
 *
 * @throws errors that are found before the job starts: `JOB_NOT_FOUND`, `JOB_BUNDLE_FAILED`, `JOB_INVALID`,
 * `PARAMS_INVALID`, `USAGE` …
 */
export async function runJob<J extends AnyJob | AnyPipeline = AnyJob>(
  module: URL | string,
  options: RunOptions,
): Promise<JobRun<J>> {
  const run = await runChanged<J>(module, options, (spec) => Promise.resolve(spec));
  if (!needsAnotherRun(run.job?.load, options.reload)) return run;
  await run.result().finally(() => run.close());
  return await runJob<J>(module, options);
}

type SpecChange = (spec: JobSpec) => Promise<JobSpec>;

/** Like `runJob`, but submits the spec that `change` returns. */
export async function runChanged<J extends AnyJob | AnyPipeline = AnyJob>(
  module: URL | string,
  options: RunOptions,
  change: SpecChange,
): Promise<JobRun<J>> {
  const jobFile = pathOf(module);
  checkOptions("runJob", options, runOptions, "USAGE");
  options.signal?.throwIfAborted();
  return await withStoreRun(options, async (own) => {
    const [place, bundle] = await startPlace(jobFile, own);
    try {
      return await runOn<J>(place, bundle, own, change);
    } catch (error) {
      await place.end(false);
      place.remove();
      throw error;
    }
  });
}

type InRun<Options> = Options & { readonly storeRun: StoreRun };

/** Gives all of the client's reads for one submission one run. */
async function withStoreRun<Options, T>(
  options: Options,
  start: (own: InRun<Options>) => Promise<T>,
): Promise<T> {
  const storeRun = new StoreRun();
  try {
    return await start({ ...options, storeRun });
  } finally {
    storeRun.end();
  }
}

/** The cluster and the temporary files of one job. */
interface JobPlace {
  readonly cluster: LocalCluster;
  /** The folder for this job's temporary files. */
  readonly dir: string;
  /** Cleans up when the job has ended. */
  readonly end: (keepsRecords: boolean) => Promise<void>;
  /** Removes the job's records, once they are no longer read. */
  readonly remove: () => void;
}

async function startPlace(jobFile: string, options: RunOptions): Promise<[JobPlace, Bundle]> {
  const { cluster } = options;
  if (cluster !== undefined) {
    refuseClusterOptions(options);
    const bundle = await localBundle(jobFile, options);
    const dir = mkdtempSync(join(cluster.dataDir, "run-"));
    const remove = (): void => rmSync(dir, { recursive: true, force: true });
    return [{ cluster, dir, end: () => Promise.resolve(), remove }, bundle];
  }
  // The bundler runs in its own process. Start it first, so that it works while the cluster starts.
  const bundling = localBundle(jobFile, options);
  const [own, bundle] = await settleBoth(LocalCluster.start(clusterOptions(options)), bundling);
  // The top level of a module may read its secrets, which arrive with the job.
  if (options.secrets === undefined) preload(own, bundle, options);
  const dir = join(own.dataDir, "client");
  const end = async (keepsRecords: boolean): Promise<void> => {
    await own.close();
    // This removes folders in parallel, which leaves little work for the synchronous `remove`.
    if (!keepsRecords) await rm(own.dataDir, { recursive: true, force: true }).catch(() => undefined);
  };
  return [{ cluster: own, dir, end, remove: () => own.removeFiles() }, bundle];
}

async function localBundle(jobFile: string, options: RunOptions): Promise<Bundle> {
  return await withFilesInPlace(await bundleJob(jobFile, options), options);
}

function preload(cluster: LocalCluster, bundle: Bundle, { params = {}, incremental }: RunOptions): void {
  try {
    cluster.preload(bundle, "job", incremental === true ? encodeValue(params) : undefined);
  } catch {
    // Ignore parameters that cannot be encoded. The submission reports that error.
  }
}

function refuseClusterOptions(options: RunOptions): void {
  for (const name of ["workers", "tempDir", "inline"] as const) {
    if (options[name] === undefined) continue;
    throw new FanfoldError(
      "USAGE",
      `${name} cannot be used with an existing cluster; pass it to LocalCluster.start instead.`,
    );
  }
}

function clusterOptions(options: RunOptions): LocalClusterOptions {
  const { workers, tempDir, inline, memoryBytes, ignoreWarnings } = options;
  if (workers !== undefined && !(Number.isSafeInteger(workers) && workers >= 1 && workers <= workersMax)) {
    throw new FanfoldError(
      "USAGE",
      `workers must be a whole number from 1 to ${workersMax}, not ${shownOption(workers)}.`,
    );
  }
  return {
    ...{ [forOneJob]: checkedJobOptions({ memoryBytes, ignoreWarnings }) },
    ...(workers === undefined ? {} : { workers }),
    workersAhead,
    ...(tempDir === undefined ? {} : { tempDir }),
    ...(inline === undefined ? {} : { isInline: inline }),
  };
}

/** The executors that start while the job is bundled and listed. The others start when its tasks wait for them. */
const workersAhead = 2;

/** A larger number of executors on one machine is assumed to be a typo. */
const workersMax = 1_024;

async function settleBoth(
  starting: Promise<LocalCluster>,
  bundling: Promise<Bundle>,
): Promise<[LocalCluster, Bundle]> {
  const [cluster, bundle] = await Promise.allSettled([starting, bundling]);
  if (cluster.status === "rejected") throw cluster.reason;
  if (bundle.status === "rejected") {
    await cluster.value.close();
    cluster.value.removeFiles();
    throw bundle.reason;
  }
  return [cluster.value, bundle.value];
}

async function runOn<J extends AnyJob | AnyPipeline>(
  place: JobPlace,
  bundle: Bundle,
  options: InRun<RunOptions>,
  change: SpecChange,
): Promise<JobRun<J>> {
  const { cluster, dir } = place;
  const collectRecords = options.collectRecords ?? true;
  const secrets = sealedSecretsOf(options);
  // Without an output folder, the job publishes into its temporary folder.
  const out = resolveLocation(options.out ?? join(dir, "output"));
  // An embedded cluster keeps no results for a resume.
  const submission = await prepareRun(
    bundle,
    { ...options, keepMs: 0, out },
    {
      dir,
      collectRecords,
      hidesOutput: options.out === undefined,
      slots: cluster.slots,
      records: options.records,
      storeRun: options.storeRun,
      signal: options.signal,
    },
  );
  const { target } = cluster;
  const spec = { ...(await change(submission.spec)), ...secrets.fields };
  const submitted = submit(spec, [bundle, ...secrets.uploads], target);
  // On a cluster with other jobs, the listing may come much later than the guess.
  const listings = options.cluster === undefined ? handOverListings(options.storeRun) : undefined;
  if (usesStores(spec)) pinVariables(submitted, options.storeRun.variables, listings);
  const jobId = await submitted;
  cluster.beginJob(jobId, out);
  const cancel = (): void => void run.cancel().catch(() => undefined);
  const run: JobRun<J> = new JobRun<J>({
    ...target,
    jobId,
    ...outputFactsOf(submission.spec),
    withLine: stepLinesOf(submission.steps),
    storeUsage: options.storeRun.meter.usage,
    hidesOutput: options.out === undefined,
    onEnd: async () => {
      await cluster.endJob(jobId, out).finally(() => unpinVariables(jobId));
      options.signal?.removeEventListener("abort", cancel);
      await place.end(collectRecords);
      if (!collectRecords) place.remove();
    },
    onClose: () => {
      cluster.removeRecords(jobId);
      place.remove();
    },
  });
  await run.follow();
  // Listen before planning ends, because listing a large input can be slow.
  if (options.signal?.aborted === true) cancel();
  else options.signal?.addEventListener("abort", cancel, { once: true });
  // Throw planning errors, such as a missing input, from this call.
  if (!(await run.planned())) await run.result();
  return run;
}

function usesStores(spec: JobSpec): boolean {
  const inputs = [spec, ...(spec.sources ?? [])].flatMap((each) => each.inputs);
  return needsStoreRun([...foldersOf(spec), spec.options.cacheDir, ...inputs]);
}

export interface RemoteOptions extends SubmitOptions {
  /** URLs of the coordinators. */
  readonly coordinators: readonly string[];
  readonly token: string;
  /** For a cluster with TLS: `securedBy({ ca })`. */
  readonly surroundings?: ClientOptions["surroundings"];
  /** An idempotency key: submitting again with the same key returns the same job. */
  readonly key?: string;
  /** Keep the output as typed records on the workers, for `run.output()`. Default: true without `out`, false with it. */
  readonly collectRecords?: boolean;
}

const remoteOptions: OptionNames<RemoteOptions> = {
  ...submitOptions,
  ...clientOptions,
  key: [],
  collectRecords: [],
};

/**
 * Submits a job to a running cluster. Its output, and inputs over 8 MiB, must be at paths that the workers can access.
 * Resolves when the coordinator has accepted the job. The job keeps running if this process exits.
 *
 * @throws `NO_COORDINATOR`, `UNAUTHORIZED`; the errors of `runJob`.
 */
export async function submitJob<J extends AnyJob | AnyPipeline = AnyJob>(
  module: URL | string,
  options: RemoteOptions,
): Promise<JobRun<J>> {
  const jobFile = pathOf(module);
  checkOptions("submitJob", options, remoteOptions, "USAGE");
  return await withStoreRun(options, (own) => submitFile<J>(jobFile, own));
}

async function submitFile<J extends AnyJob | AnyPipeline>(
  jobFile: string,
  options: InRun<RemoteOptions>,
): Promise<JobRun<J>> {
  const { storeRun } = options;
  const secrets = sealedSecretsOf(options);
  const bundle = await sharedBundle(jobFile, options);
  using dir = temporaryFolder("fanfold-submit-");
  const { collectRecords = options.out === undefined } = options;
  const definition = await sharedDefinition(bundle, dir.path);
  const prepared = await inTurn(() =>
    prepareRun(bundle, options, { dir: dir.path, definition, collectRecords, storeRun }),
  );
  const held = (collectRecords || options.out === undefined) && { holdsOutput: true as const };
  const target = targetIn(options);
  const brought = await broughtFor(target, bundle, options, { dir: dir.path });
  const { bundle: listing, fields } = brought.finish();
  const spec = {
    ...prepared.spec,
    ...fields,
    ...secrets.fields,
    options: { ...prepared.spec.options, ...held },
  };
  const sent = await forCluster({ ...prepared, bundle: listing, spec }, options, target);
  const jobId = await submit(
    sent.spec,
    [...brought.uploads, sent.bundle, ...secrets.uploads],
    target,
    options.key,
  );
  const run = new JobRun<J>({
    ...target,
    jobId,
    ...outputFactsOf(spec),
    withLine: stepLinesOf(prepared.steps),
    checksOutput: true,
    storeUsage: storeRun.meter.usage,
  });
  await run.follow();
  return run;
}

/** Repeats the submission until a leader accepts it. The key ensures that only one job is created. */
function submit(
  spec: JobSpec,
  uploads: readonly Upload[],
  target: ClientOptions,
  key: string = randomUUID(),
): Promise<string> {
  let requests = 0;
  return withStored(target, uploads, async (link) => {
    requests += 1;
    const result = await link.request({ type: "submit", spec, key });
    if (result.type !== "accepted")
      throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${result.type}.`);
    // If the request was repeated, the existing job may be the one that the first request started.
    if (!result.isNew && requests === 1)
      warnCaller(
        [
          {
            code: "COMMIT_REPORT",
            text: `Job ${result.jobId} already has the key ${JSON.stringify(key)}, so no new job was started. To run again, use another key.`,
          },
        ],
        spec.options,
      );
    return result.jobId;
  });
}
