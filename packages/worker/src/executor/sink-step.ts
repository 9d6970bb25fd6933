/**
 * Runs one commit step of a custom sink in a separate process, because user code never runs in the daemon.
 * The process ends with the step, so a sink that leaks or hangs affects nothing else.
 */

import { rm } from "node:fs/promises";
import { type Compiled, compileAccepted, orderTestOf, timeUnitsOf } from "@fanfold/dataflow";
import { readRecords } from "@fanfold/formats";
import {
  collectWarnings,
  describeThrown,
  extensionOf,
  FanfoldError,
  isTransientError,
  type LoadingTransaction,
  type MarkStep,
  markStepOf,
  mergeCounters,
  type OutputOptions,
  type SinkTransaction,
  type SkippedInput,
  sinkWarner,
  skippedFor,
  stepProgress,
  type TransactionalSink,
  type Warn,
  type Warning,
  warnJob,
  withHiddenFields,
} from "@fanfold/job";
import type { WorkerOrder, WorkerToCoordinator } from "@fanfold/protocol";
import { decodeValue } from "@fanfold/records";
import type { PublicationStep } from "@fanfold/scheduler";
import type { localValues } from "@fanfold/tables";
import { pause, systemSurroundings } from "@fanfold/transport";
import type { JobFolders } from "../job-folders.js";
import { runOfSinks } from "../run-options.js";
import { loadDefinition, resolveParams } from "./load-job.js";
import {
  inUserProcess,
  type LoadableCode,
  type UserAnswer,
  type UserProcessOptions,
} from "./user-process.js";

export type PublishOrder = Extract<WorkerOrder, { type: "publishOutput" }>;

/** The message that the process reads from its standard input, as one line of JSON. */
export interface SinkStepOrder extends Pick<OutputOptions, "once" | "partition"> {
  readonly sinkStep: PublicationStep;
  readonly bundlePath: string;
  readonly jobId: string;
  readonly jobName: string;
  readonly output: string;
  /** The job's parameters, encoded and then in base64. */
  readonly params: string;
  /** The files with the sink's values from the winning attempts, in task order. */
  readonly paths: readonly string[];
  readonly ownerPid?: number | undefined;
  readonly load?: MarkStep | undefined;
  readonly skipped?: SkippedInput | undefined;
}

export interface SinkStepsOptions extends UserProcessOptions {
  /** Set if the coordinator runs in this process too, so that jobs end with the process. */
  readonly isAlone?: boolean;
}

export interface SinkAnswer extends UserAnswer {
  readonly counters?: Readonly<Record<string, number>>;
  readonly warnings?: readonly Warning[];
}

export interface SinkFiles {
  readonly folders: JobFolders;
  readonly localValues: typeof localValues;
}

type Printer = (jobId: string, line: { readonly text: string }) => void;

interface RunningStep {
  readonly step: PublicationStep;
  readonly round: number | undefined;
  readonly answer: Promise<SinkAnswer>;
  stop(): void;
}

/**
 * Tracks the sink steps that run on this worker, one at a time per sink and job. A repeated request joins the
 * running step. A request for a different step kills it first, so that a slow `prepare` cannot write anything
 * after the `abort`.
 */
export class SinkSteps {
  readonly #options: SinkStepsOptions;
  readonly #files: SinkFiles;
  readonly #warn: Printer;
  readonly #running = new Map<string, RunningStep>();

  constructor(options: SinkStepsOptions, files: SinkFiles, warn: Printer) {
    this.#warn = warn;
    this.#options = options;
    this.#files = files;
  }

  /** Runs the step that an order asks for, and gives its answer. Never rejects. */
  async run(order: PublishOrder, loadable: Promise<LoadableCode>): Promise<WorkerToCoordinator> {
    const { jobId, step, participant } = order;
    const answer = { type: "outputPublished" as const, jobId, step, participant };
    const { error, counters, warnings = [] } = await this.#answerTo(order, loadable);
    return error === undefined
      ? {
          ...answer,
          manifest: { out: null, files: [] },
          ...(counters && { counters }),
          ...(warnings.length > 0 && { warnings }),
        }
      : { ...answer, error };
  }

  /** Kills all running steps. */
  close(): void {
    for (const { stop } of this.#running.values()) stop();
  }

  #answerTo(order: PublishOrder, loadable: Promise<LoadableCode>): Promise<SinkAnswer> {
    const key = `${order.jobId}/${order.participant}`;
    const before = this.#running.get(key);
    if (before?.step === order.step && before.round === order.round) return before.answer;
    before?.stop();
    const stopped = new AbortController();
    const begin = async (): Promise<SinkAnswer> => {
      await before?.answer;
      try {
        return await this.#perform(order, await loadable, stopped.signal);
      } catch (thrown) {
        return { error: FanfoldError.from(thrown).toReport() };
      } finally {
        if (this.#running.get(key) === running) this.#running.delete(key);
      }
    };
    const running: RunningStep = {
      step: order.step,
      round: order.round,
      answer: begin(),
      stop: () => stopped.abort(),
    };
    this.#running.set(key, running);
    return running.answer;
  }

  async #perform(
    order: PublishOrder,
    { bundlePath, secrets }: LoadableCode,
    signal: AbortSignal,
  ): Promise<SinkAnswer> {
    const { step, name, main: out, jobId, participant, winners, stallTimeoutMs } = order;
    const what = `${step} of sink "${name}"`;
    const onPrinted = (line: string): void => this.#warn(jobId, { text: `${what}: ${line}` });
    const onWarning: Warn = (warning) => this.#warn(jobId, warning);
    // The last step may start a notification or an upload. A program of `prepare` could write after the abort.
    const keepsPrograms = step !== "prepare";
    const options = { ...this.#options, secrets, what, stopped: signal, onPrinted, onWarning, keepsPrograms };
    const ownerPid = this.#options.isAlone === true ? process.pid : undefined;
    const runWith = (paths: readonly string[]): Promise<SinkAnswer> =>
      inUserProcess(
        { ...stepOf(order, bundlePath, paths), ownerPid },
        { ...options, stallTimeoutMs, jobId: order.jobId },
      );
    if (step !== "prepare") return runWith([]);
    const files = winners.flatMap(({ outputs }) => outputs);

    const dir = await this.#files.folders.sinkValuesDir(jobId, participant);
    try {
      return await runWith(await this.#files.localValues({ out, jobId, files, dir, signal }));
    } finally {
      await rm(dir, { recursive: true, force: true, maxRetries: 3 });
    }
  }
}

function stepOf(order: PublishOrder, bundlePath: string, paths: readonly string[]): SinkStepOrder {
  return {
    sinkStep: order.step,
    bundlePath,
    // Use a new id in each round of the commit, because a sink may remember an aborted id in order to stop a
    // late `prepare`.
    jobId: order.round === undefined ? order.jobId : `${order.jobId}-${order.round + 1}`,
    jobName: order.jobName,
    output: order.name,
    params: Buffer.from(order.params as Uint8Array).toString("base64"),
    paths,
    load: markStepOf(order, order.name),
    ...(order.once && { once: order.once }),
    ...(order.partition && { partition: order.partition }),
    skipped: order.skipped,
  };
}

/** Runs the step, in the child process. @throws `USER_CODE_FAILED` with the sink's error */
export async function performSinkStep(
  order: SinkStepOrder,
  tell: (message: object) => void,
): Promise<SinkAnswer> {
  const { bundlePath, jobId, jobName, output, ownerPid, load } = order;
  const job = await loadDefinition(bundlePath, jobName);
  const params = await resolveParams(job, decodeValue(Buffer.from(order.params, "base64")));
  const transaction = {
    jobId,
    ...runOfSinks(jobName, order),
    output,
    params,
    ...(ownerPid === undefined ? {} : { ownerPid }),
    ...(load && { load }),
  };
  return await runSinkStep(compileAccepted(job, params), transaction, {
    ...order,
    warn: (warning) => tell({ warning }),
  });
}

interface StepHere extends Pick<SinkStepOrder, "sinkStep" | "paths" | "skipped"> {
  /** Gets each warning at once. The answer of a step that succeeds lists them too. */
  readonly warn: Warn;
}

export type SinkCode = Pick<Compiled, "sinks" | "sources" | "pipeline">;

export function sourcesOf({ sources }: SinkCode): Pick<LoadingTransaction, "sources"> {
  return { sources: sources.flatMap(({ reader }) => (reader.kind === "source" ? reader : [])) };
}

/** Runs a step of a sink that this process has loaded. @throws `USER_CODE_FAILED` with the sink's error */
export async function runSinkStep(
  code: SinkCode,
  plain: SinkTransaction,
  step: StepHere,
): Promise<SinkAnswer> {
  const [{ sinkStep, skipped }, { output }] = [step, plain];
  const sink = code.sinks[output];
  if (sink === undefined) throw new FanfoldError("JOB_INVALID", `the job has no sink "${output}"`);
  const extension = extensionOf(sink);
  const take = collectWarnings(step.warn);
  const warn = sinkWarner(warnJob);
  const timeUnits = code.pipeline && timeUnitsOf(code.pipeline, output);
  const means = {
    skipped: skippedFor(extension, skipped),
    warn,
    isOrderedWithin: code.pipeline && orderTestOf(code.pipeline, output),
    ...sourcesOf(code),
  };
  const transaction =
    extension === undefined ? withHiddenFields(plain, means) : { ...plain, ...means, timeUnits };
  try {
    if (sinkStep === "commit" && extension?.commit !== undefined) {
      const counts = await extension.commit(transaction, () => stepProgress()?.note());
      return { warnings: take(), ...(counts && { counters: mergeCounters(output, counts) }) };
    }
    if (sinkStep === "prepare") await prepare(sink, transaction, step);
    else await sink[sinkStep](transaction);
    return { warnings: take() };
  } catch (thrown) {
    take();
    if (thrown instanceof FanfoldError && thrown.code !== "USER_CODE_FAILED") throw thrown;
    const { code, message: reason } = (thrown ?? {}) as Partial<FanfoldError>;
    if (code === "OUTPUT_CONFLICT" && extension !== undefined) throw new FanfoldError(code, reason!);
    const message = `${sinkStep} of sink "${output}" threw ${describeThrown(thrown)}`;
    throw new FanfoldError("USER_CODE_FAILED", message, { cause: thrown });
  }
}

/** The delay before each retry of `prepare`. */
const prepareRetriesMs = [1_000, 4_000];
/** A try that has taken no row in this time is not repeated, because it has waited for its server already. */
const retryWithinMs = 4 * 60_000;

/**
 * Calls the sink's `prepare`, and retries transient errors as a task would. A failure would discard the work
 * of all tasks.
 */
async function prepare(
  sink: TransactionalSink,
  transaction: SinkTransaction,
  { paths }: StepHere,
): Promise<void> {
  const { clock } = systemSurroundings;
  const progress = stepProgress();
  for (const waitMs of [...prepareRetriesMs, undefined]) {
    const startMs = clock.elapsedMs();
    let hasTaken = false;
    const onTaken = (): void => {
      hasTaken = true;
      progress?.note();
    };
    try {
      return await sink.prepare(transaction, valuesIn(paths, onTaken));
    } catch (thrown) {
      const hasWaited = !hasTaken && clock.elapsedMs() - startMs > retryWithinMs;
      if (waitMs === undefined || !isTransientError(thrown) || hasWaited) throw thrown;
      progress?.note();
      warnJob({ code: "WAITING", text: `trying again after ${describeThrown(thrown)}` });
      await pause(clock, waitMs);
    }
  }
}

function* valuesIn(paths: readonly string[], onTaken: () => void): Generator<unknown> {
  for (const path of paths)
    for (const [, value] of readRecords(path)) {
      onTaken();
      yield value;
    }
}
