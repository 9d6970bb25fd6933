/**
 * A cluster on this machine, for as long as one command or program needs it: the same coordinator and worker daemon
 * as on a fleet, in this process, and as many executor processes as there are workers.
 */
import { rmSync } from "node:fs";
import { Coordinator, type NodeLog } from "@fanfold/coordinator";
import { discardStaging, isInStore, makeTemporaryFolder } from "@fanfold/storage";
import { createToken, nearNetwork, type Surroundings, systemSurroundings } from "@fanfold/transport";
import { availableCores, ExecutorsAhead, loadInlineExecutor, WorkerDaemon } from "@fanfold/worker";
import { checkCall } from "../call-options.js";
import type { Bundle } from "../submission/bundle-job.js";
import type { ClientOptions } from "./coordinator-client.js";

export interface LocalClusterOptions {
  /** The number of executor processes. Default: one per core that this process may use. */
  readonly workers?: number;
  /** How many executors start immediately; the others start on demand. Default: all. */
  readonly workersAhead?: number;
  /** The folder for spills and map outputs. Default: the system's temporary folder. */
  readonly tempDir?: string;
  readonly log?: NodeLog;
  /** Runs a single executor inside this process, for debugging. */
  readonly isInline?: boolean;
}

/** A process that stands at a breakpoint is silent for as long as somebody looks at it. */
const inlineLeaseMs: number = 24 * 3_600_000;

const silent: NodeLog = { debug: nothing, info: nothing, warn: nothing, error: nothing };

function nothing(): void {
  // An embedded cluster is quiet: what matters comes with the job's result.
}

/** Clusters that have files: a process that ends in the middle of something leaves none behind. */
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
 * A cluster that is embedded in this process. By default, `runJob` starts one for each job. To run many small jobs faster,
 * start one yourself and pass it to `runJob` as `cluster`. Call `close` when you are done, or the process will not exit.
 */
export class LocalCluster {
  readonly url: string;
  readonly token: string;
  readonly dataDir: string;
  /** Where the jobs that are not over publish. */
  readonly #outOfJobs = new Map<string, string>();
  readonly #coordinator: Coordinator;
  readonly #worker: WorkerDaemon;
  readonly #surroundings: Surroundings;

  static async start(options: LocalClusterOptions = {}): Promise<LocalCluster> {
    checkCall("LocalCluster.start", options);
    const dataDir = makeTemporaryFolder("fanfold-", options.tempDir);
    const token = createToken();
    const log = options.log ?? silent;
    const { isInline = false, workers = availableCores() } = options;
    const slots = isInline ? 1 : workers;
    const { workersAhead = slots } = options;
    const ahead = new ExecutorsAhead(isInline ? 0 : Math.min(slots, workersAhead));
    try {
      const lease = isInline ? { leaseMs: inlineLeaseMs } : {};
      const surroundings = { ...systemSurroundings, network: nearNetwork() };
      const coordinator = await Coordinator.start(
        { token, ...lease },
        { log, surroundings, onFatal: () => undefined },
      );
      const startExecutor = isInline ? await loadInlineExecutor() : ahead.startExecutor;
      const coordinators = [coordinator.url];
      const worker = new WorkerDaemon(
        { name: "local", slots, slotsAhead: workersAhead, coordinators, token, dataDir, isAlone: true },
        { log, surroundings, startExecutor },
      );
      await worker.start();
      return new LocalCluster(coordinator, worker, { dataDir, token, surroundings });
    } finally {
      ahead.end();
    }
  }

  private constructor(
    coordinator: Coordinator,
    worker: WorkerDaemon,
    place: { readonly dataDir: string; readonly token: string; readonly surroundings: Surroundings },
  ) {
    this.#coordinator = coordinator;
    this.#worker = worker;
    this.url = coordinator.url;
    this.token = place.token;
    this.dataDir = place.dataDir;
    this.#surroundings = place.surroundings;
    removeAtExit(this);
  }

  /** Executors load the job's code while the job is still being submitted. */
  preload(bundle: Bundle, jobName: string): void {
    this.#worker.preload(bundle.digest, bundle.code, jobName);
  }

  /** How this process reaches it. */
  get target(): ClientOptions {
    return { coordinators: [this.url], token: this.token, surroundings: this.#surroundings };
  }

  get executorPids(): readonly number[] {
    return this.#worker.status.executorPids;
  }

  /** From now on until `endJob`, the end of this process removes what the job has staged. */
  beginJob(jobId: string, out: string): void {
    this.#outOfJobs.set(jobId, out);
  }

  /**
   * Removes what a job that is over has left: what its sinks and further folders had prepared, if it came to nothing;
   * segments, and staging beside its output.
   */
  async endJob(jobId: string, out: string): Promise<void> {
    await this.#coordinator.settled(jobId);
    await this.#worker.discardJob(jobId, out);
    this.#outOfJobs.delete(jobId);
  }

  /** Removes the typed records that the cluster keeps of a job. */
  removeRecords(jobId: string): void {
    rmSync(this.#worker.recordsDir(jobId), { recursive: true, force: true });
  }

  /** `abandon`, for a job that this cluster may not know of. */
  abandonJob(jobId: string, out: string): void {
    this.beginJob(jobId, out);
    this.abandon();
  }

  /** The last thing a process does, with no time to wait: kills the executors and removes the files of all jobs. */
  abandon(): void {
    this.#worker.killExecutors();
    this.removeFiles();
    // No service answers in time. What is left there is not seen, and docs/s3.md says how the service removes it.
    for (const [jobId, out] of this.#outOfJobs) if (!isInStore(out)) discardStaging(out, jobId);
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
