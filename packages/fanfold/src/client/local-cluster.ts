/**
 * An embedded cluster for one command or program. It runs the usual coordinator and worker daemon in this
 * process, with `workers` executor processes.
 */

import { rmSync } from "node:fs";
import type { Coordinator, NodeLog } from "@fanfold/coordinator";
import { checkOptions, FanfoldError, type JobOptions, type OptionNames } from "@fanfold/job";
import { discardStaging, makeTemporaryFolder } from "@fanfold/tables";
import { createToken, nearNetwork, type Surroundings, systemSurroundings } from "@fanfold/transport";
import {
  defaultSlots,
  ExecutorsAhead,
  installationProblem,
  type SlotChoice,
  type WorkerDaemon,
} from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import type { Bundle } from "../submission/bundle-job.js";
import type { ClientOptions } from "./coordinator-client.js";

export interface LocalClusterOptions {
  /** The number of tasks that run at a time, each in a process of its own. Default: one per core, as far as memory allows. */
  readonly workers?: number;
  /** How many executors start immediately; the others start on demand. Default: all. */
  readonly workersAhead?: number;
  /** The folder for spills and map outputs. Default: the system's temporary folder. */
  readonly tempDir?: string;
  readonly log?: NodeLog;
  /** Runs a single executor inside this process, for debugging. */
  readonly isInline?: boolean;
  /**
   * Lets jobs share their processes, which is faster for many very small jobs. A job then meets whatever earlier
   * ones have left, such as globals, timers and memory. Default: each job gets new processes.
   */
  readonly reuseProcesses?: boolean;
}

/**
 * An option that only `runJob` sets, for a cluster of its own. Its value is the job's options. Such a cluster does not
 * replace its spare processes.
 */
export const forOneJob: unique symbol = Symbol("for one job");

type OwnOptions = LocalClusterOptions & {
  readonly [forOneJob]?: Pick<JobOptions, "memoryBytes" | "ignoreWarnings">;
};

function slotsOf({ isInline, workers, [forOneJob]: job = {} }: OwnOptions): SlotChoice {
  if (isInline) return { slots: 1 };
  if (workers !== undefined) return { slots: workers };
  const choice = defaultSlots(job.memoryBytes);
  if (choice.reason !== undefined)
    warnCaller(
      [{ code: "SETUP_PROBLEM", text: `${choice.reason} To choose the number, use --workers.` }],
      job,
    );
  return choice;
}

const localClusterOptions: OptionNames<LocalClusterOptions> = {
  workers: ["slots"],
  workersAhead: [],
  tempDir: [],
  log: ["logger"],
  isInline: ["inline"],
  reuseProcesses: ["reuse"],
};

/** The lease for inline runs. A process that is paused at a breakpoint sends no heartbeats. */
const inlineLeaseMs: number = 24 * 3_600_000;

const silent: NodeLog = { debug: nothing, info: nothing, warn: nothing, error: nothing };

function nothing(): void {
  // An embedded cluster logs nothing. Errors are reported with the job's result.
}

/** The clusters whose files must be removed if the process exits early. */
const clustersWithFiles = new Set<LocalCluster>();
let isWatchingExit = false;

function removeAtExit(cluster: LocalCluster): void {
  clustersWithFiles.add(cluster);
  if (isWatchingExit) return;
  isWatchingExit = true;
  process.once("exit", () => {
    for (const each of clustersWithFiles) each.abandon();
  });
}

/**
 * A cluster that is embedded in this process. By default, `runJob` starts one for each job. To run many small jobs faster, start one
 * yourself and pass it to `runJob` as `cluster`. Call `close` when you are done, or the process will not exit. Tasks run in the
 * working directory in which the cluster was started. If you remove that folder, their code must use absolute paths.
 */
export class LocalCluster {
  readonly url: string;
  readonly token: string;
  readonly dataDir: string;
  /** @internal */
  readonly slots: number;
  /** The output folder of each unfinished job. */
  readonly #outOfJobs = new Map<string, string>();
  readonly #coordinator: Coordinator;
  readonly #worker: WorkerDaemon;
  readonly #surroundings: Surroundings;

  static async start(options: LocalClusterOptions = {}): Promise<LocalCluster> {
    checkOptions("LocalCluster.start", options, localClusterOptions, "USAGE");
    const problem = options.isInline ? undefined : installationProblem();
    if (problem !== undefined) throw new FanfoldError("USAGE", problem);
    const dataDir = makeTemporaryFolder("fanfold-", options.tempDir);
    const token = createToken();
    const log = options.log ?? silent;
    const { isInline = false } = options;
    const { slots, cores } = slotsOf(options);
    const { workersAhead = slots } = options;
    const ahead = new ExecutorsAhead(isInline ? 0 : Math.min(slots, workersAhead));
    try {
      const daemons = await import("./daemons.js");
      const lease = isInline ? { leaseMs: inlineLeaseMs } : {};
      const surroundings = { ...systemSurroundings, network: nearNetwork() };
      const coordinator = await daemons.Coordinator.start(
        { token, ...lease },
        { log, surroundings, onFatal: () => undefined },
      );
      const startExecutor = isInline ? await daemons.loadInlineExecutor() : ahead.startExecutor;
      const coordinators = [coordinator.url];
      const sharesProcesses = isInline || options.reuseProcesses === true;
      const processes = {
        slots,
        cores,
        slotsAhead: workersAhead,
        isForOneJob: forOneJob in options,
        sharesProcesses,
      };
      const worker = new daemons.WorkerDaemon(
        { name: "local", ...processes, coordinators, token, dataDir, isAlone: true },
        { log, surroundings, startExecutor, hostLoad: () => daemons.loadOfFolder(dataDir) },
      );
      await worker.start();
      return new LocalCluster(coordinator, worker, { dataDir, token, slots, surroundings });
    } finally {
      ahead.end();
    }
  }

  private constructor(
    coordinator: Coordinator,
    worker: WorkerDaemon,
    place: Pick<LocalCluster, "dataDir" | "token" | "slots"> & { readonly surroundings: Surroundings },
  ) {
    this.#coordinator = coordinator;
    this.#worker = worker;
    this.url = coordinator.url;
    this.token = place.token;
    this.dataDir = place.dataDir;
    this.slots = place.slots;
    this.#surroundings = place.surroundings;
    removeAtExit(this);
  }

  /** Lets the executors load a job's code while the job is still being submitted. An incremental job gives its encoded `params`. @internal */
  preload(bundle: Bundle, jobName: string, params?: Uint8Array): void {
    this.#worker.preload(bundle.digest, bundle.code, jobName, params);
  }

  /** The options for connecting to this cluster. @internal */
  get target(): ClientOptions {
    return { coordinators: [this.url], token: this.token, surroundings: this.#surroundings };
  }

  /** @internal */
  get executorPids(): readonly number[] {
    return this.#worker.status.executorPids;
  }

  /** Registers a job, so that its staged files are removed if this process exits before `endJob`. @internal */
  beginJob(jobId: string, out: string): void {
    this.#outOfJobs.set(jobId, out);
  }

  /**
   * Cleans up after a job has ended. Waits for its sinks and folders to commit or abort, then removes its
   * segments and staged files.
   * @internal
   */
  async endJob(jobId: string, out: string): Promise<void> {
    await this.#coordinator.settled(jobId);
    await this.#worker.discardJob(jobId, out);
    this.#outOfJobs.delete(jobId);
  }

  /** Removes the typed records that the cluster keeps of a job. @internal */
  removeRecords(jobId: string): void {
    rmSync(this.#worker.recordsDir(jobId), { recursive: true, force: true });
  }

  /** Like `abandon`, but also cleans up a job that `beginJob` may not have registered. @internal */
  abandonJob(jobId: string, out: string): void {
    this.beginJob(jobId, out);
    this.abandon();
  }

  /**
   * Kills the executors and removes the files of all jobs. It is synchronous, for use when the process exits.
   * @internal
   */
  abandon(): void {
    this.#worker.killExecutors();
    this.removeFiles();
    for (const [jobId, out] of this.#outOfJobs) discardStaging(out, jobId);
  }

  /** Stops all of the cluster's processes. Typed results remain readable until `removeFiles` is called. */
  async close(): Promise<void> {
    await this.#worker.close();
    await this.#coordinator.close();
  }

  removeFiles(): void {
    rmSync(this.dataDir, { recursive: true, force: true });
    clustersWithFiles.delete(this);
  }
}
