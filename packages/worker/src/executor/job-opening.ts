/**
 * Runs a job's setup code in a separate process before the first task: sinks check that they can accept the
 * output, and sources list their splits. This is called opening the job. A run of a schedule gets its inputs in the same way.
 */

import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type Compiled, compileAccepted } from "@fanfold/dataflow";
import {
  describeThrown,
  type ErrorReport,
  extensionOf,
  FanfoldError,
  isPipeline,
  isTransientError,
  type OutputOptions,
  type SinkState,
  type SourceFileContext,
  type SourceSpec,
  type Split,
  type SplitsContext,
  sinkWarner,
  type Warning,
  withHiddenFields,
} from "@fanfold/job";
import type { WorkerOrder } from "@fanfold/protocol";
import { decodeValue } from "@fanfold/records";
import type { JobSource } from "@fanfold/scheduler";
import { attachedReader } from "@fanfold/stores";
import {
  type Advance,
  advanceSource,
  type Interval,
  type Move,
  type SourceFiles,
  splitsOfSource,
  writeSourceFile,
} from "@fanfold/tables";
import type { Disk } from "../disk/disk-calls.js";
import { runOfSinks } from "../run-options.js";
import { loadDefinition, resolveParams } from "./load-job.js";
import { inputsOfRun, type RunInputs } from "./run-inputs.js";
import { sourcesOf } from "./sink-step.js";
import { inUserProcess, type LoadableCode, type UserProcessOptions } from "./user-process.js";

type ListOrder = Extract<WorkerOrder, { type: "listInputs" }>;

/** One of the two calls of a job's setup code. */
export interface OpeningPart {
  /** The first checks the sinks, and lists the sources that do not depend on their state. */
  readonly files?: SourceFiles | undefined;
  /** The second lists only the sources of `newRows()`. */
  readonly interval?: Interval | undefined;
}

export type OpenJob = (part: OpeningPart) => Promise<Opened>;

/** The message that the process reads from its standard input, as one line of JSON. */
export interface OpeningOrder extends OpeningPart {
  readonly opensJob: true;
  readonly bundlePath: string;
  readonly jobId: string;
  readonly jobName: string;
  /** The job's parameters, encoded and then in base64. */
  readonly params: string;
  readonly splitBytes?: number | undefined;
  readonly skipsSinks?: boolean | undefined;
  /** Set if the job has an input of `newFiles()` or `newRows()`. */
  readonly loadsFiles?: boolean;
  readonly once?: OutputOptions["once"];
  readonly partition?: OutputOptions["partition"];
  readonly limits?: Pick<SourceFileContext, "threads" | "memoryBytes">;
  /** Set to only bind these inputs of a schedule to a run. */
  readonly binding?: { readonly sources: readonly JobSource[] } & Pick<
    NonNullable<ListOrder["binding"]>,
    "withConditions" | "appended"
  >;
}

export interface OpeningOptions extends UserProcessOptions {
  readonly slots?: number;
  readonly executorBytesMax?: number;
}

export interface OpeningAnswer {
  /** The splits of each input of the job, each encoded and then in base64; `null` for an input of files. */
  readonly splits?: readonly (readonly string[] | null)[];
  readonly sinks?: Opened["sinks"];
  readonly warnings?: Opened["warnings"];
  readonly moves?: Opened["moves"];
  /** The answer to `binding`. */
  readonly bound?: RunInputs;
  readonly error?: ErrorReport;
}

export interface Opened {
  /** The splits of each input that is a source. */
  readonly splits: readonly (readonly Split[] | null)[];
  /** The state of each built-in sink, by the name of its output. */
  readonly sinks: Readonly<Record<string, SinkState>>;
  readonly warnings?: readonly Warning[] | undefined;
  /** For an `interval`: the move of each input, or `null`. */
  readonly moves?: readonly (Move | null)[] | undefined;
}

interface ProcessWork {
  readonly code: NonNullable<ListOrder["code"]>;
  readonly fields: Partial<OpeningOrder>;
  readonly onProgress?: (message: string) => void;
}

/** Tracks the processes on this worker that run a job's setup code. */
export class JobOpenings {
  readonly #options: OpeningOptions;
  readonly #disk: Disk;
  readonly #running = new Map<string, AbortController>();

  constructor(options: OpeningOptions, disk: Disk) {
    this.#disk = disk;
    this.#options = options;
  }

  /** @throws what the job's code throws */
  async run(
    order: ListOrder,
    loadable: Promise<LoadableCode>,
    { onProgress, ...part }: OpeningPart & { onProgress(message: string): void },
  ): Promise<Opened> {
    const { splitBytes, code } = order;
    if (code === undefined) return { splits: [], sinks: {} };
    const isLater = order.sources.every(({ reader }) => reader.kind !== "source" || reader.newRows);
    // A process takes a good part of the time of a frequent load.
    if (code.skipsSinks && order.loading && isLater && !part.interval)
      return { splits: order.sources.map(() => null), sinks: {} };
    const { slots = 1, executorBytesMax } = this.#options;
    const answer = await this.#inProcess(order, loadable, {
      code,
      fields: {
        splitBytes,
        skipsSinks: code.skipsSinks,
        loadsFiles: order.loading !== undefined,
        once: order.once,
        partition: order.partition,
        ...part,
        limits: { threads: slots, memoryBytes: executorBytesMax && slots * executorBytesMax },
      },
      onProgress,
    });
    const isAttached = order.sources.some(({ reader }) => isDeepStrictEqual(reader, attachedReader));
    const attached = isAttached ? await this.#disk.attachedSplits((await loadable).bundlePath) : undefined;
    // The cache of an incremental job would keep the records that a task skips for a sink's present state.
    const { sinks = {} } = order.cache === undefined ? answer : {};
    return {
      splits: splitsIn(answer).map((own, index) => attached?.[index] ?? own),
      sinks,
      warnings: answer.warnings,
      moves: answer.moves,
    };
  }

  /** Returns the inputs of an order that has a `binding`. @throws what the job's code throws; `PLAN_DIFFERS` */
  async bind(order: ListOrder, loadable: Promise<LoadableCode>): Promise<RunInputs> {
    const code = order.binding!;
    const binding = { sources: order.sources, withConditions: code.withConditions, appended: code.appended! };
    return (await this.#inProcess(order, loadable, { code, fields: { binding } })).bound!;
  }

  async #inProcess(
    { jobId, stallTimeoutMs }: ListOrder,
    loadable: Promise<LoadableCode>,
    { code: { jobName, params }, fields, onProgress }: ProcessWork,
  ): Promise<OpeningAnswer> {
    const stopped = new AbortController();
    this.#running.get(jobId)?.abort();
    this.#running.set(jobId, stopped);
    try {
      const { bundlePath, secrets } = await loadable;
      const opening: OpeningOrder = {
        ...fields,
        opensJob: true,
        bundlePath,
        jobId,
        jobName,
        params: Buffer.from(params as Uint8Array).toString("base64"),
      };
      const answer = await inUserProcess<OpeningAnswer>(opening, {
        ...this.#options,
        jobId,
        secrets,
        what: `the start of ${jobName}`,
        stopped: stopped.signal,
        // A query that writes a file may take as long as a stage does.
        stallTimeoutMs: fields.files?.length ? Number.POSITIVE_INFINITY : stallTimeoutMs,
        onProgress,
      });
      if (answer.error !== undefined) throw FanfoldError.fromReport(answer.error);
      return answer;
    } finally {
      if (this.#running.get(jobId) === stopped) this.#running.delete(jobId);
    }
  }

  /** Kills the process that runs a job's setup code, once that job has ended. */
  forget(jobId: string): void {
    this.#running.get(jobId)?.abort();
  }

  close(): void {
    for (const stopped of this.#running.values()) stopped.abort();
  }
}

function splitsIn({ splits = [] }: OpeningAnswer): readonly (readonly Split[] | null)[] {
  return splits.map((own) => own?.map((data) => ({ ranges: [], data: Buffer.from(data, "base64") })) ?? null);
}

/**
 * Runs the setup code, in the child process. @throws `USER_CODE_FAILED` with the error of a sink or source
 */
export async function performOpening(
  order: OpeningOrder,
  onProgress?: (message: string) => void,
): Promise<OpeningAnswer> {
  const { bundlePath, jobName } = order;
  const definition = await loadDefinition(bundlePath, jobName);
  const given = decodeValue(Buffer.from(order.params, "base64"));
  const params = await resolveParams(definition, given);
  if (order.binding !== undefined && isPipeline(definition)) {
    const run = { ...order.binding, params, code: readFileSync(bundlePath) };
    const { dueTime } = Object(given) as { readonly dueTime?: string };
    for (const ms of dueTime === undefined ? [] : (run.appended ?? [])) {
      const name = new Date(ms).toISOString();
      const other = { name, params: await resolveParams(definition, { ...Object(given), dueTime: name }) };
      (await import("./repeated-rows.js")).assertOtherRows(definition, run, [
        other,
        { name: dueTime!, params },
      ]);
    }
    return { bound: inputsOfRun(definition, run) };
  }
  const { splits, ...opened } = await openJob(compileAccepted(definition, params), {
    ...order,
    params,
    onProgress,
  });
  return {
    splits: splits.map((own) => own?.map(({ data }) => Buffer.from(data!).toString("base64")) ?? null),
    ...opened,
  };
}

type OpeningHere = Omit<OpeningOrder, "opensJob" | "bundlePath" | "params"> &
  Pick<SourceFileContext, "params" | "onProgress" | "signal">;

/** Runs the setup code of a job that this process has loaded. @throws `USER_CODE_FAILED` with the error of a sink or source */
export async function openJob({ sinks, sources }: Compiled, order: OpeningHere): Promise<Opened> {
  const { jobId, jobName, splitBytes, params, onProgress, signal } = order;
  const states: Record<string, SinkState> = {};
  const warnings: Warning[] = [];
  const contextOf = ({ messages }: SourceSpec): SplitsContext => ({
    params,
    splitBytes,
    ...(messages && { warn: (warning: Warning) => void warnings.push(warning) }),
  });
  if (order.interval !== undefined) {
    const advances: (Advance | undefined)[] = [];
    for (const { reader } of sources)
      advances.push(
        reader.kind === "source" && reader.newRows
          ? await advanceSource(reader, order.interval, contextOf(reader))
          : undefined,
      );
    const [splits, moves] = [
      advances.map((each) => each?.splits ?? null),
      advances.map((each) => each?.move ?? null),
    ];
    return { splits, moves, sinks: {}, warnings };
  }
  const means = {
    ...sourcesOf({ sinks, sources }),
    warn: sinkWarner((warning) => void warnings.push(warning)),
  };
  for (const [output, sink] of order.skipsSinks ? [] : Object.entries(sinks)) {
    try {
      const [transaction, extension] = [
        { jobId, ...runOfSinks(jobName, order), output, params },
        extensionOf(sink),
      ];
      if (extension === undefined) await sink.check?.(withHiddenFields(transaction, means));
      else states[output] = await extension.open({ ...transaction, ...means }, order.loadsFiles === true);
    } catch (thrown) {
      const message = `check of sink "${output}" threw ${describeThrown(thrown)}`;
      // An outage of the sink's server is no fault of the job's code.
      const code = isTransientError(thrown) ? "OUTPUT_UNWRITABLE" : "USER_CODE_FAILED";
      throw new FanfoldError(code, message, { cause: thrown });
    }
  }
  const splits: (readonly Split[] | null)[] = [];
  for (const [index, { reader }] of sources.entries()) {
    const path = order.files?.[index];
    if (reader.kind === "source" && path)
      await writeSourceFile(reader, path, { params, ...order.limits, onProgress, signal });
    const hasSplits =
      reader.kind === "source" && reader.file === undefined && !(reader.newRows && order.loadsFiles);
    splits.push(hasSplits ? await splitsOfSource(reader, contextOf(reader)) : null);
  }
  return { splits, sinks: states, warnings };
}
