/** What a worker does for a job as a whole: by itself where folders are concerned, and by the job's code for sources and sinks. */

import { isDeepStrictEqual } from "node:util";
import type { WorkerOrder, WorkerToCoordinator } from "@fanfold/protocol";
import { JobOpenings } from "../executor/job-opening.js";
import { SinkSteps, type SinkStepsOptions } from "../executor/sink-step.js";
import type { JobFolders } from "../job-folders.js";
import type { BundleCache } from "./bundle-cache.js";
import type { JobLogBuffer } from "./job-log-buffer.js";
import type { OutputService } from "./output-service.js";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }>;

interface JobWorkDependencies {
  readonly outputs: OutputService;
  readonly folders: JobFolders;
  readonly bundles: BundleCache;
  readonly lines: JobLogBuffer;
}

export class JobWork {
  readonly #dependencies: JobWorkDependencies;
  readonly #sinkSteps: SinkSteps;
  readonly #openings: JobOpenings;
  readonly #listings = new Map<
    string,
    { readonly order: ListOrder; readonly answer: Promise<WorkerToCoordinator> }
  >();

  constructor(options: SinkStepsOptions, dependencies: JobWorkDependencies) {
    this.#dependencies = dependencies;
    this.#sinkSteps = new SinkSteps(options, dependencies.folders, (jobId, message) =>
      dependencies.lines.addJobWarning(jobId, "publishing", message),
    );
    this.#openings = new JobOpenings(options);
  }

  /** A new leader repeats the order. It gets the answer of the running listing, which may take minutes and a gigabyte. */
  list(order: ListOrder): Promise<WorkerToCoordinator> {
    const running = this.#listings.get(order.jobId);
    if (running !== undefined && isDeepStrictEqual(running.order, order)) return running.answer;
    const answer = this.#list(order).finally(() => this.#listings.delete(order.jobId));
    this.#listings.set(order.jobId, { order, answer });
    return answer;
  }

  #list(order: ListOrder): Promise<WorkerToCoordinator> {
    const { outputs, bundles, lines } = this.#dependencies;
    const { code, jobId } = order;
    const open =
      code === undefined ? undefined : () => this.#openings.run(order, bundles.pathOf(code.bundle));
    return outputs.listInputs(order, open, (message) => lines.addJobWarning(jobId, "planning", message));
  }

  async publish(order: Extract<WorkerOrder, { type: "publishOutput" }>): Promise<WorkerToCoordinator> {
    const { outputs, folders, bundles, lines } = this.#dependencies;
    const { kind, jobId, bundle, round } = order;
    const warn = (message: string): void => lines.addJobWarning(jobId, "publishing", message);
    const answer = await (kind === "folder"
      ? outputs.publishOutput(order, folders.recordsDir(jobId), { warn })
      : this.#sinkSteps.run(order, bundles.pathOf(bundle)));
    return round !== undefined && answer.type === "outputPublished" ? { ...answer, round } : answer;
  }

  /** Ends what the code of a job that is over still does before the first task. */
  forget(jobId: string): void {
    this.#listings.delete(jobId);
    this.#openings.forget(jobId);
  }

  /** Ends all processes. */
  close(): void {
    this.#sinkSteps.close();
    this.#openings.close();
  }
}
