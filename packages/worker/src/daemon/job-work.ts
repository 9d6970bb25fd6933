/**
 * Runs a worker's job-level work, such as listing inputs and publishing outputs. Folders are handled by
 * the daemon's `Storage`, and sources and sinks by the job's code.
 */

import { once } from "node:events";
import { isDeepStrictEqual } from "node:util";
import { FanfoldError, type Split, type Warn, WarningList } from "@fanfold/job";
import type { WorkerOrder, WorkerToCoordinator } from "@fanfold/protocol";
import { JobOpenings, type OpeningOptions, type OpeningPart } from "../executor/job-opening.js";
import { type SinkFiles, SinkSteps, type SinkStepsOptions } from "../executor/sink-step.js";
import type { JobFolders } from "../job-folders.js";
import type { BusyExecutor } from "../pool/executor-pool.js";
import type { NodeLog } from "../ports.js";
import type { Storage } from "../storage/storage-calls.js";
import { viewOfError } from "../storage/storage-view.js";
import { answerQuestion, heldCheckMs, removeOldHeld } from "./client-questions.js";
import type { JobCode } from "./job-code.js";
import type { JobLogBuffer } from "./job-log-buffer.js";
import { answerProbe, type Prober } from "./probe.js";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }>;
type WorkOrder = Extract<
  WorkerOrder,
  { type: "listInputs" | "checkStorage" | "leaveOut" | "publishOutput" | "probe" | "question" }
>;

interface JobWorkDependencies {
  readonly storage: Storage;
  readonly folders: JobFolders;
  readonly code: JobCode;
  readonly lines: JobLogBuffer;
  readonly prober: Prober;
  readonly log: NodeLog;
  executors(): readonly BusyExecutor[];
  /** Sends the answer when the work is done. */
  track(what: string, work: Promise<WorkerToCoordinator>): void;
}

/**
 * Blanks the fields that differ when two leaders order the same listing, so that the orders can be compared.
 */
const ofTerm = { epoch: 0, mark: "" } as const;

export class JobWork {
  readonly #dependencies: JobWorkDependencies;
  readonly #isAlone: boolean;
  readonly #cwd: string;
  readonly #sinkSteps: SinkSteps;
  readonly #openings: JobOpenings;
  readonly #stopRemoving: () => void;
  readonly #listings = new Map<
    string,
    { readonly order: ListOrder; readonly answer: Promise<WorkerToCoordinator> }
  >();

  constructor(options: SinkStepsOptions & OpeningOptions, dependencies: JobWorkDependencies) {
    this.#isAlone = options.isAlone ?? false;
    this.#cwd = options.cwd ?? process.cwd();
    this.#dependencies = dependencies;
    const { folders, storage } = dependencies;
    const files: SinkFiles = {
      folders,
      localValues: ({ signal, ...values }) =>
        storage.of(values.jobId).sinkValues(values, async () => {
          if (!signal.aborted) await once(signal, "abort");
        }),
    };
    this.#sinkSteps = new SinkSteps(options, files, (jobId, warning) =>
      dependencies.lines.addJobWarning(jobId, "publishing", warning),
    );
    this.#openings = new JobOpenings(options, folders.disk);
    const { clock } = options;
    this.#stopRemoving = clock.every(heldCheckMs, () => void removeOldHeld(folders, clock.nowMs()), true);
  }

  obey(order: WorkOrder): void {
    const { storage, folders, lines, prober, log, executors, track } = this.#dependencies;
    switch (order.type) {
      case "listInputs":
        track(`listInputs ${order.jobId}`, this.#listOnce(order));
        return;
      case "checkStorage":
        track(`checkStorage ${order.jobId}`, this.#check(order));
        return;
      case "leaveOut": {
        const message = `worker ${prober.workerId} is excluded from this job: it ${order.reason}`;
        log.warn({ job: order.jobId }, message);
        lines.addJobWarning(order.jobId, "planning", { code: "SETUP_PROBLEM", text: message });
        return;
      }
      case "publishOutput":
        track(`publishOutput ${order.jobId}`, this.#publish(order));
        return;
      case "question":
        track(
          `question ${order.id}`,
          answerQuestion(order, folders, {
            clock: prober.surroundings.clock,
            executors,
            storage,
            cwd: this.#cwd,
          }),
        );
        return;
      case "probe":
        track(`probe ${order.probe}`, answerProbe(order, prober));
        return;
    }
  }

  /**
   * Lists a job's inputs, unless the same listing is already running. A new leader repeats the order, and
   * then gets the answer of the running listing, which may take minutes and a gigabyte of memory.
   */
  #listOnce(given: ListOrder): Promise<WorkerToCoordinator> {
    // A lone worker leaves no marker file, because no other worker would look for it.
    const { mark: _mark, ...unmarked } = given;
    const order: ListOrder = this.#isAlone ? unmarked : given;
    const running = this.#listings.get(order.jobId);
    const isSame =
      running !== undefined && isDeepStrictEqual({ ...running.order, ...ofTerm }, { ...order, ...ofTerm });
    if (isSame) return running.answer;
    const answer = this.#list(order)
      .then((listed) => this.#dependencies.code.maskAnswer(order.jobId, listed))
      .finally(() => this.#listings.delete(order.jobId));
    this.#listings.set(order.jobId, { order, answer });
    return answer;
  }

  async #list(order: ListOrder): Promise<WorkerToCoordinator> {
    const { storage, lines } = this.#dependencies;
    const { code, binding, jobId } = order;
    const onProgress = (message: string): void => lines.addPlanningProgress(jobId, message);
    const open =
      code === undefined
        ? undefined
        : (part: OpeningPart) =>
            this.#openings.run(order, this.#dependencies.code.of(jobId, code.bundle), {
              ...part,
              onProgress,
            });
    const { warn, withWarnings } = this.#warningsOf(jobId, "planning");
    const batches: (readonly Split[])[] = [];
    // A repeated call begins at the first batch again.
    const take = (index: number, batch: readonly Split[]): void =>
      void batches.splice(index, batches.length, batch);
    // A failed listing also reports the inputs of its run, so that the job shows them.
    let bound: Partial<Pick<ListOrder, "sources">> = {};
    try {
      if (binding !== undefined)
        bound = await this.#openings.bind(order, this.#dependencies.code.of(jobId, binding.bundle));
      const answer = await storage
        .of(jobId)
        .listInputs(take, { ...order, ...bound, isAlone: this.#isAlone }, open, warn);
      if (answer.type !== "inputsListed") return answer;
      if (answer.splits === undefined) return { ...answer, ...bound };
      return withWarnings({ ...answer, ...bound, splits: answer.splits.concat(...batches) });
    } catch (cause) {
      // With a view, the leader tries other workers.
      const error = FanfoldError.from(cause, "INPUT_UNREADABLE");
      return { type: "inputsListed", jobId, error: error.toReport(), view: viewOfError(error), ...bound };
    }
  }

  async #check(order: Extract<WorkerOrder, { type: "checkStorage" }>): Promise<WorkerToCoordinator> {
    const { jobId, check } = order;
    try {
      return await this.#dependencies.storage.of(jobId).checkStorage(order);
    } catch (error) {
      return {
        type: "storageChecked",
        jobId,
        check,
        view: viewOfError(FanfoldError.from(error, "INPUT_UNREADABLE")),
      };
    }
  }

  async #publish(order: Extract<WorkerOrder, { type: "publishOutput" }>): Promise<WorkerToCoordinator> {
    const { storage, folders, code } = this.#dependencies;
    const { kind, jobId, bundle, round, step, participant } = order;
    const failed = (cause: unknown): WorkerToCoordinator => {
      const error = FanfoldError.from(cause, "OUTPUT_UNWRITABLE").toReport();
      return { type: "outputPublished", jobId, step, participant, error };
    };
    const { warn, withWarnings } = this.#warningsOf(jobId, "publishing");
    const answer = await (kind === "folder"
      ? storage.of(jobId).publishOutput(order, folders.recordsDir(jobId), warn).then(withWarnings, failed)
      : this.#sinkSteps.run(order, code.of(jobId, bundle))
    ).then((done) => code.maskAnswer(jobId, done));
    // An abort comes after the end of its job.
    if (order.step === "abort") code.forget(jobId);
    const isCommitted = order.step === "commit" && answer.type === "outputPublished" && !answer.error;
    if (isCommitted && order.cacheDir !== undefined)
      await storage
        .of(jobId)
        .noteSuccess(order.cacheDir, order.jobName, jobId)
        .catch((error: Error) =>
          warn({
            code: "UPKEEP_INCOMPLETE",
            text: `The cache ${order.cacheDir} could not be pruned: ${error.message}`,
          }),
        );
    return round !== undefined && answer.type === "outputPublished" ? { ...answer, round } : answer;
  }

  /** A warning goes to the job's log at once, since the work may wait or fail. The answer brings it to the job table, which judges it. */
  #warningsOf(
    jobId: string,
    source: "planning" | "publishing",
  ): { warn: Warn; withWarnings(answer: WorkerToCoordinator): WorkerToCoordinator } {
    const list = new WarningList();
    return {
      warn: (warning) => {
        if (list.add(warning)) this.#dependencies.lines.addJobWarning(jobId, source, warning);
      },
      withWarnings: (answer) => {
        const hasRoom = answer.type === "inputsListed" || answer.type === "outputPublished";
        return hasRoom && list.stored.length > 0 ? { ...answer, warnings: list.stored } : answer;
      },
    };
  }

  /** Cancels the listing and the setup code of a job that has ended. */
  forget(jobId: string): void {
    this.#listings.delete(jobId);
    this.#openings.forget(jobId);
  }

  /** Kills all processes that run sinks and sources. */
  close(): void {
    this.#sinkSteps.close();
    this.#openings.close();
    this.#stopRemoving();
  }
}
