/**
 * Provides the tasks of async steps (`mapAsync`, `mapBatches`) in one executor with their result journals,
 * their share of the step's call limits, and the resources that `open` creates.
 */

import { dirname } from "node:path";
import { type CallPorts, Resources } from "@fanfold/dataflow";
import type { CallLease } from "@fanfold/job";
import type { DaemonToExecutor, ExecutorToDaemon } from "@fanfold/protocol";
import { journalsAt } from "@fanfold/reuse";
import { type AttemptId, formatAttemptId, isSameAttempt } from "@fanfold/scheduler";
import { jobStartOf } from "../job-start.js";
import { useFilesOf } from "./brought-files.js";

type Order<T> = Extract<DaemonToExecutor, { readonly type: T }>;

export class ExecutorCalls {
  readonly #send: (message: ExecutorToDaemon) => void;
  readonly #resources = new Map<string, Resources>();
  #waiting: { readonly attempt: AttemptId; readonly onLease: (lease: CallLease) => void } | undefined;

  constructor(send: (message: ExecutorToDaemon) => void) {
    this.#send = send;
  }

  /** Returns the journal, leases and resources of a task; `undefined` if its stage has no async step. */
  portsOf({ assignment, workDir, bundlePath }: Order<"run">): CallPorts | undefined {
    const { attempt, options, pipeline, winner } = assignment;
    const out = pipeline?.jobOut ?? assignment.out;
    if (pipeline?.stage.makesCalls !== true) return undefined;
    // The folder of a job's files differs between workers, so the fingerprint of a cached step must leave it out.
    useFilesOf(bundlePath);
    const { jobId } = attempt;
    const resources = this.#resources.getOrInsertComputed(jobId, () => new Resources());
    const series = `${jobStartOf(assignment)} ${formatAttemptId(attempt)}`;
    const names = {
      jobId,
      series,
      attempt: formatAttemptId(attempt),
      winner: winner && formatAttemptId(winner),
    };
    return {
      journals: journalsAt({ ...names, out, localDir: dirname(workDir), cacheDir: options.cacheDir }),
      resources,
      isRealRun: options.sampleBytes === undefined && pipeline.stage.steps?.shows === undefined,
      ifMissing: pipeline.stage.steps?.shows === undefined ? undefined : "omit",
      link: (request, onLease) => {
        this.#waiting = { attempt, onLease };
        this.#send({ type: "callsRequested", attempt, request });
      },
    };
  }

  leased({ attempt, lease }: Order<"leaseCalls">): void {
    if (this.#waiting !== undefined && isSameAttempt(this.#waiting.attempt, attempt))
      this.#waiting.onLease(lease);
  }

  /** Disposes of a job's resources, and confirms it. */
  async release(jobId: string): Promise<void> {
    const resources = this.#resources.get(jobId);
    this.#resources.delete(jobId);
    await resources?.dispose();
    this.#send({ type: "jobReleased", jobId });
  }
}
