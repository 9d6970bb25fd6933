/** `JobRun`: the client's handle to a submitted job, with its events, result and output. */

import { existsSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { readRecords } from "@fanfold/formats";
import {
  type AnyJob,
  type AnyPipeline,
  FanfoldError,
  isIgnored,
  isMergeOutput,
  loadSummary,
  type NewRowCounts,
  type OutputOf,
  type OutputPair,
  type StoreUsage,
  textsOf,
  totalStoreUsage,
  type Warning,
  type WarningCode,
  type WarningOptions,
  warningOf,
  warningsIn,
} from "@fanfold/job";
import { JobLogRing } from "@fanfold/protocol";
import { isFinalState, type JobSpec, type JobSummary, type PublishedFile } from "@fanfold/scheduler";
import { mountedLocations } from "@fanfold/stores";
import { heldPrefix, makeTemporaryFolder } from "@fanfold/tables";
import { systemSurroundings } from "@fanfold/transport";
import { warnOnce, wasWarned } from "../process-warnings.js";
import { type ClientOptions, isPassing, whileLeadersChange } from "./coordinator-client.js";
import { HeldOutput } from "./held-output.js";
import { type JobEvent, JobEvents } from "./job-events.js";
import { SharedLink } from "./shared-link.js";

/**
 * Makes optional members readable without a check for `undefined`, while objects may still omit them. Released
 * programs do both: they read such members, and omit them in test stubs. It works because a type that is inferred
 * from a mapped type keeps the `?` of its members, but not their `undefined`.
 */
type AlwaysPresent<S> = S extends OrUndefined<infer T> ? T : never;
type OrUndefined<T> = { [N in keyof T]: T[N] | undefined };

type Warnings = AlwaysPresent<{
  /**
   * The warnings, each with its cause and fix. If `events()` was not called, they are also printed as process
   * warnings.
   */
  readonly warnings?: readonly string[];
  /** The code of each warning. */
  readonly warningCodes?: readonly WarningCode[];
}>;

/** The result of a successful job. Fanfold's results always have `warnings` and `warningCodes`; one that you build for a test may leave them out. */
export interface JobResult extends Warnings {
  readonly jobId: string;
  readonly name: string;
  /** The output folder, or null when nothing was published. */
  readonly out: string | null;
  /** Published files, relative to `out`. */
  readonly files: readonly PublishedFile[];
  readonly counters: Readonly<Record<string, number>>;
  /** Bad records that were skipped; they are in `_skipped` of the output. */
  readonly skippedRecords: number;
  /** Bad input files that were skipped; absent if there are none. They are listed in `_skipped` too. */
  readonly skippedFiles?: number;
  /** The `requests`, `retries`, `bytesRead`, `bytesWritten` and `waitMs` of stores. Absent if the job has used none. */
  readonly storeUsage?: StoreUsage;
  readonly stages: JobSummary["stages"];
  readonly times: JobSummary["times"];
  /** Set if all outputs already had the key of `once`, so that the job did nothing. */
  readonly isRepeat?: true;
  /** Set for a job with `newFiles()`: how many files it has loaded, and how many new ones wait for a later run. */
  readonly newFiles?: { readonly loaded: number; readonly waiting: number };
  /** Set for a job with `newRows()`. */
  readonly newRows?: NewRowCounts;
}

/** The pause between attempts to reconnect, and the total time after which the client gives up. */
const reconnectPauseMs = 500;
const reconnectTimeoutMs = 60_000;

export interface JobRunOptions extends ClientOptions, Pick<WarningOptions, "ignoreWarnings"> {
  readonly jobId: string;
  /** The output folder is temporary, so the result does not report it. */
  readonly hidesOutput?: boolean;
  /**
   * The output names of a pipeline. They cannot be derived from the files, because an empty output may have
   * none.
   */
  readonly outputNames?: readonly string[];
  /** The requests with which this client has guessed readers and measured inputs. */
  readonly storeUsage?: StoreUsage;
  readonly hasRecords?: boolean;
  /** Warn if the output is not on this machine. */
  readonly checksOutput?: boolean;
  /** Adds the line of its step to a message. Coordinators cannot, because they have no code. @internal */
  readonly withLine?: (message: string) => string;
  /** Called once when the job has ended, before `result()` settles. */
  readonly onEnd?: () => Promise<void>;
  /** Called by `close`. */
  readonly onClose?: () => void;
}

export function outputFactsOf({
  plan,
  options,
}: JobSpec): Pick<JobRunOptions, "outputNames" | "hasRecords" | "ignoreWarnings"> {
  const names = plan.stages.flatMap(({ steps }) => steps?.outputs ?? []);
  return {
    outputNames: [...new Set(names)].filter((name) => !isMergeOutput(name)),
    hasRecords: options.collectRecords,
    ignoreWarnings: options.ignoreWarnings ?? [],
  };
}

/** A submitted job. Its type parameter `J` is the job's definition, so that `output()` has its types. */
export class JobRun<J extends AnyJob | AnyPipeline = AnyJob> {
  readonly id: string;
  readonly #options: JobRunOptions;
  readonly #events = new JobEvents();
  readonly #wakers = new Set<() => void>();
  readonly #ended = Promise.withResolvers<JobSummary>();
  #client: SharedLink | undefined;
  #job: JobSummary | undefined;
  #clusterId: string | null = null;
  readonly #lines = new JobLogRing();
  /** By their texts. */
  readonly #warnings = new Map<string, Warning>();
  #hasEventReader = false;
  #isOver = false;

  constructor(options: JobRunOptions) {
    this.id = options.jobId;
    this.#options = options;
    // `result()` reports a failure. It must not become an unhandled rejection before that is called.
    this.#ended.promise.catch(() => undefined);
  }

  /** Starts to watch the job; resolves when its state is known. */
  follow(): Promise<void> {
    return whileLeadersChange(() => this.#followOnce());
  }

  async #followOnce(): Promise<void> {
    // Until the watch has started, a lost connection only makes this call fail.
    let isWatching = false;
    const { coordinators, token, surroundings = systemSurroundings } = this.#options;
    const target = { coordinators, token, surroundings };
    const client = await SharedLink.open(target, {
      jobId: this.id,
      onJobChanged: (job) => this.#changed(job),
      onJobLog: (entries) => {
        // A new leader repeats the lines that the previous one sent.
        const news = this.#lines.add(entries).get(this.id) ?? [];
        for (const entry of news) {
          const isOfJob = entry.source === "planning" || entry.source === "publishing";
          if (isOfJob && entry.level !== "info")
            this.#warnings.set(
              entry.message,
              warningOf({ code: entry.code ?? "COMMIT_REPORT", text: entry.message }),
            );
          this.#push({ type: "logged", entry });
        }
      },
      onLost: (reason) => {
        if (isWatching) void this.#followAgain(reason);
      },
    });
    this.#client = client;
    try {
      // Check the cluster's id only if the job is unknown. A cluster that was restored from a backup has a new id,
      // but may know the job.
      const result = await client.request({ type: "watchJob", jobId: this.id }).catch((error: unknown) => {
        if (error instanceof FanfoldError && error.code === "JOB_UNKNOWN")
          this.#checkCluster(client.clusterId);
        throw error;
      });
      this.#clusterId = client.clusterId;
      isWatching = true;
      if (result.type === "job") this.#changed(result.job);
    } catch (error) {
      client.close();
      throw error;
    }
  }

  /** Resolves to true when the job's input has been listed, or to false if the job ends before that. */
  async planned(): Promise<boolean> {
    for (;;) {
      if (this.#job !== undefined && this.#job.times.plannedMs !== null) return true;
      if (this.#isOver) return false;
      await new Promise<void>((resolve) => this.#wakers.add(resolve));
    }
  }

  /** The job's last known state. */
  get job(): JobSummary | undefined {
    return this.#job;
  }

  /**
   * Resolves when the job has succeeded.
   *
   * @throws the error that the job failed with; `JOB_CANCELLED`; `NO_COORDINATOR` if the cluster stays
   *   unreachable.
   */
  async result(): Promise<JobResult> {
    const job = await this.#ended.promise;
    if (job.state === "succeeded") {
      const { id, name, counters, skippedRecords, stages, times, outputs, load } = job;
      const out = this.#options.hidesOutput ? null : job.out;
      const files = outputs.filter((file) => !isRecordsFile(file) && !isHeldFile(file));
      const warnings = [...this.#warnings.values()];
      if (!this.#hasEventReader) warnings.forEach(warnOnce);
      const loaded = loadSummary(load);
      const skipped = {
        skippedRecords,
        ...(job.skippedFiles !== undefined && { skippedFiles: job.skippedFiles }),
      };
      return {
        jobId: id,
        name,
        out,
        counters,
        ...skipped,
        ...totalStoreUsage(job.storeUsage, this.#options.storeUsage),
        ...textsOf(warnings),
        stages,
        times,
        files,
        ...loaded,
        ...(job.isRepeat && { isRepeat: true }),
      };
    }
    if (job.error !== null)
      throw FanfoldError.fromReport({ ...job.error, message: this.#withLine(job.error.message) });
    if (job.state === "cancelled") throw new FanfoldError("JOB_CANCELLED", `Job ${job.id} was cancelled.`);
    throw new FanfoldError("JOB_FAILED", `Job ${job.id} failed.`);
  }

  /**
   * Yields all events from the job's start to its end. It may be called several times; a late caller may get only the latest 10,000
   * log lines.
   */
  async *events(): AsyncGenerator<JobEvent, void, undefined> {
    this.#hasEventReader = true;
    const read = this.#events.reader();
    let shown: JobSummary | undefined;
    for (;;) {
      for (let event = read(); event !== undefined; event = read()) yield event;
      if (this.#job !== undefined && this.#job !== shown) {
        shown = this.#job;
        yield { type: "progressed", job: shown };
        continue;
      }
      if (this.#isOver) return;
      await new Promise<void>((resolve) => this.#wakers.add(resolve));
    }
  }

  /**
   * Cancels the job, so that it leaves no output. Resolves when the cancellation is decided. Has no effect on a job that has ended,
   * or whose commit is decided.
   */
  async cancel(): Promise<void> {
    const deadline = performance.now() + reconnectTimeoutMs;
    while (!this.#isOver) {
      try {
        await this.#client?.request({ type: "cancel", jobId: this.id });
        return;
      } catch (error) {
        if (!isPassing(error) || performance.now() > deadline) throw error;
        await new Promise((resolve) => setTimeout(resolve, reconnectPauseMs));
      }
    }
  }

  /**
   * Waits for the job to succeed, and yields its main output as typed pairs, in the order of the output files. For a
   * pipeline, yields the rows or the value of the named output; the name is optional if there is only one.
   *
   * @throws the same errors as `result()`; `USAGE` for a job that was submitted without keeping records.
   */
  output(): AsyncGenerator<OutputPair<J>, void, undefined>;
  output<N extends string>(name: N): AsyncGenerator<OutputOf<J, N>, void, undefined>;
  async *output(wanted?: string): AsyncGenerator<unknown, void, undefined> {
    const job = await this.result().then(() => this.#job);
    const all = (job?.outputs ?? []).filter(isRecordsFile);
    const { hasRecords, outputNames = [] } = this.#options;
    if (
      !hasRecords &&
      all.length === 0 &&
      job?.stages.some((stage) => stage.tasks > 0 && stage.kind !== "sample")
    ) {
      throw new FanfoldError(
        "USAGE",
        "This job kept no records to read back: read its output files, or submit it with collectRecords: true.",
      );
    }
    const outputs = [...new Set([...all.map(outputOfFile), ...outputNames])];
    const isPipeline = job?.stages.some((stage) => stage.name !== undefined) === true;
    if (isPipeline && wanted === undefined && outputs.length > 1)
      throw new FanfoldError("USAGE", `Specify which output to read: ${outputs.join(", ")}.`);
    const name = isPipeline ? (wanted ?? outputs[0]) : wanted;
    if (name !== undefined && !outputs.includes(name))
      throw new FanfoldError(
        "USAGE",
        `There is no output ${name}. Available outputs: ${outputs.join(", ")}.`,
      );
    for await (const path of this.#pathsOf(
      all.filter((file) => name === undefined || outputOfFile(file) === name),
    ))
      for (const pair of readRecords(path)) yield name === undefined ? pair : pair[1];
  }

  /**
   * Yields a local path for each file. A file that is held on a worker is downloaded first, and the copy is removed
   * when the next path is requested.
   */
  async *#pathsOf(files: readonly PublishedFile[]): AsyncGenerator<string> {
    if (!files.some(isHeldFile)) return yield* files.map(({ name }) => name);
    const [held, dir] = [new HeldOutput(this.#options, this.id), makeTemporaryFolder("fanfold-output-")];
    try {
      for (const file of files) {
        await held.download(file, join(dir, "records"));
        yield join(dir, "records");
      }
    } finally {
      held.close();
      rmSync(dir, { recursive: true, force: true });
    }
  }

  /**
   * Releases the records that `output()` reads. That also happens automatically when the process exits, and on a cluster
   * after a day.
   */
  close(): void {
    this.#options.onClose?.();
    if (this.#job?.outputs.some(isHeldFile)) void new HeldOutput(this.#options, this.id).drop();
  }

  /**
   * Throws if the coordinators now belong to another cluster, which explains why they do not know the job.
   */
  #checkCluster(found: string | null): void {
    const before = this.#clusterId;
    if (before === null || found === null || found === before) return;
    const message = `Job ${this.id} belongs to cluster ${before}, but the coordinators now belong to cluster ${found}. Was a data folder replaced?`;
    throw new FanfoldError("JOB_UNKNOWN", message, { details: { cluster: found, jobCluster: before } });
  }

  #changed(job: JobSummary): void {
    if (this.#isOver) return;
    const before = this.#job?.state;
    this.#job = job;
    // The error of a stop repeats its warning.
    for (const warning of warningsIn(job))
      if (!job.error?.message.startsWith(warning.text)) this.#warned(warning);
    const { out, state } = job;
    if (
      this.#options.checksOutput &&
      state === "succeeded" &&
      out !== null &&
      !mountedLocations([out]).every(existsSync)
    )
      this.#warned({
        code: "SETUP_PROBLEM",
        text: `The output is at ${out} on the workers, but this machine cannot access it. To get it here, use a shared folder, an s3:// path, --out - or run.output().`,
      });
    if (job.state !== before) this.#push({ type: "stateChanged", state: job.state, job });
    this.#wake();
    if (isFinalState(job.state)) void this.#end(() => this.#ended.resolve(job));
  }

  /** Adds a warning to the events once, unless this process has printed it. */
  #warned({ code, text }: Warning): void {
    if (this.#warnings.has(text) || isIgnored(code, this.#options)) return;
    const message = this.#withLine(text);
    this.#warnings.set(text, { code, text: message });
    if (wasWarned(message)) return;
    const attempt = { jobId: this.id, stage: 0, task: 0, attempt: 0, epoch: 0 };
    const entry = {
      attempt,
      workerId: "job",
      sequence: this.#warnings.size,
      atMs: Date.now(),
      message,
      code,
    };
    this.#push({ type: "logged", entry: { ...entry, level: "warn", source: "warning" } });
  }

  #withLine(message: string): string {
    return this.#options.withLine?.(message) ?? message;
  }

  async #end(tell: () => void): Promise<void> {
    this.#isOver = true;
    this.#client?.close();
    await this.#options.onEnd?.();
    tell();
    this.#wake();
  }

  async #followAgain(reason: string): Promise<void> {
    if (this.#isOver) return;
    this.#push({ type: "linkLost", reason });
    const deadline = performance.now() + reconnectTimeoutMs;
    for (;;) {
      try {
        await this.follow();
        return;
      } catch (error) {
        if (!isPassing(error) || performance.now() > deadline) {
          await this.#end(() => this.#ended.reject(FanfoldError.from(error)));
          return;
        }
        await new Promise((resolve) => setTimeout(resolve, reconnectPauseMs));
      }
    }
  }

  #push(event: JobEvent): void {
    this.#events.push(event);
    this.#wake();
  }

  #wake(): void {
    const wakers = [...this.#wakers];
    this.#wakers.clear();
    for (const wake of wakers) wake();
  }
}

function isHeldFile({ name }: PublishedFile): boolean {
  return name.startsWith(heldPrefix);
}

function isRecordsFile(file: PublishedFile): boolean {
  return file.name.endsWith(".records");
}

/** Returns the output that a records file belongs to: `byAuthor` for `byAuthor-00003.records`. */
function outputOfFile({ name }: PublishedFile): string {
  return basename(name.replace(heldPrefix, "")).replace(/-\d+\.records$/, "");
}
