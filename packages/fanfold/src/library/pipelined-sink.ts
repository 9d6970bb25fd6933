/** Passes the rows of a pipelined chain to a sink that commits them in batches, while the run goes on. */
import { basename } from "node:path";
import {
  describeThrown,
  extensionOf,
  FanfoldError,
  type PipelinedTransaction,
  type SinkFlow,
  sinkWarner,
} from "@fanfold/job";
import { orderTestOf, timeUnitsOf } from "@fanfold/planner";
import { decodeValue, encodeValue, type SinkFactory } from "@fanfold/records";
import type { PlannedChains } from "./chain-plan.js";
import type { RunScope } from "./run-scope.js";

/** How long the first row of a batch waits for more. */
const lingerMs = 200;
/** So many bytes make a batch, however few rows they are. */
const batchBytes: number = 16 * 1024 * 1024;

/**
 * Returns `undefined` if the rows must wait for the commit: when a check or another output could still fail the run, or a later
 * stage could read what has been written.
 */
export function pipelinedSinkOf(
  { code, spec, params }: PlannedChains,
  scope: RunScope,
  run: Pick<PipelinedTransaction, "jobId" | "pagedReads">,
): PipelinedSink | undefined {
  const { steps, outputs } = code.pipeline!;
  const { name: output, of, sink } = outputs[0]!;
  const flow = extensionOf(sink)?.flow;
  if (flow === undefined || outputs.length > 1 || !steps[of]!.isPipelined) return undefined;
  if (steps.some((step) => step.type === "verdict" && !step.warns)) return undefined;
  if (spec.plan.stages.filter((stage) => stage.steps?.outputs.includes(output)).length > 1) return undefined;
  const { signal, warn } = scope;
  const planned = {
    timeUnits: timeUnitsOf(code.pipeline!, output),
    isOrderedWithin: orderTestOf(code.pipeline!, output),
  };
  return new PipelinedSink(output, scope, (first) =>
    flow({ ...run, jobName: spec.name, output, params, ...planned, signal, warn: sinkWarner(warn) }, first),
  );
}

export class PipelinedSink {
  readonly output: string;
  readonly #scope: RunScope;
  readonly #stop = new AbortController();
  #begin: ((first: unknown) => SinkFlow | undefined) | undefined;
  #flow: SinkFlow | undefined;
  /** They are encoded as for any sink, so later changes of their objects do not reach the table. */
  readonly #waiting: Uint8Array[] = [];
  #bytes = 0;
  #isDue = false;
  #timer: NodeJS.Timeout | undefined;
  /** It never rejects. */
  #writing: Promise<void> | undefined;
  #room: Promise<void> | undefined;

  constructor(output: string, scope: RunScope, begin: (first: unknown) => SinkFlow | undefined) {
    this.output = output;
    this.#scope = scope;
    this.#begin = begin;
  }

  /** Stops the tasks when the run is aborted or a batch fails, even if the input is silent. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** One batch may wait while another is written. */
  readonly backlog = (): Promise<void> | undefined => {
    if (this.#isBehind())
      this.#room ??= (async () => {
        while (this.#isBehind()) await this.#writing;
        this.#room = undefined;
      })();
    return this.#room;
  };

  /** The output's file stays empty, unless the sink declines to flow. */
  before(files: SinkFactory): SinkFactory {
    return {
      ...files,
      open: (writer, path, memory) => {
        const file = files.open(writer, path, memory);
        if (basename(path) !== this.output) return file;
        return {
          writeValue: (row) => this.#take(row) || file.writeValue(row),
          writePair: (key, value) => file.writePair(key, value),
          settled: async (rest) => file.settled?.(rest),
          close: () => file.close(),
          abort: () => file.abort(),
        };
      },
    };
  }

  /** Runs the tasks, and writes their last rows. Those are written after a failed step too, because their calls are paid. */
  async during<T>(tasks: () => Promise<T>): Promise<T> {
    const { signal } = this.#scope;
    const abort = (): void => this.#stop.abort(signal.reason);
    signal.throwIfAborted();
    signal.addEventListener("abort", abort);
    try {
      const result = await tasks()
        .catch((error: unknown) => Promise.reject(this.signal.aborted ? this.signal.reason : error))
        .finally(() => this.#drain());
      if (!this.signal.aborted) await this.#flow?.finish().catch((thrown: unknown) => this.#fail(thrown));
      this.signal.throwIfAborted();
      return result;
    } catch (error) {
      this.#stop.abort(error);
      throw this.#withWritten(error, (await this.#flow?.abandon()) ?? 0);
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  #take(row: unknown): boolean {
    if (this.#begin !== undefined) this.#flow = this.#begin(decodeValue(encodeValue(row)));
    this.#begin = undefined;
    if (this.#flow === undefined) return false;
    const bytes = encodeValue(row);
    this.#waiting.push(bytes);
    this.#bytes += bytes.length;
    this.#pump();
    return true;
  }

  #isFull(): boolean {
    return this.#waiting.length >= this.#flow!.batchRows || this.#bytes >= batchBytes;
  }

  #isBehind(): boolean {
    return this.#writing !== undefined && this.#isFull();
  }

  #pump(): void {
    if (this.#waiting.length === 0 || this.signal.aborted) return;
    this.#timer ??= setTimeout(() => this.#flush(), lingerMs);
    if (this.#writing !== undefined || !(this.#isDue || this.#isFull())) return;
    const batch = this.#waiting.splice(0, this.#flow!.batchRows);
    for (const { length } of batch) this.#bytes -= length;
    clearTimeout(this.#timer);
    [this.#timer, this.#isDue] = [undefined, false];
    this.#writing = this.#flow!.write(batch.map((bytes) => decodeValue(bytes)))
      .catch((thrown: unknown) => this.#fail(thrown))
      .then(() => {
        this.#writing = undefined;
        this.#pump();
      });
  }

  #flush(): void {
    this.#isDue = true;
    this.#pump();
  }

  async #drain(): Promise<void> {
    for (this.#flush(); this.#writing !== undefined; this.#flush()) await this.#writing;
    clearTimeout(this.#timer);
  }

  #fail(cause: unknown): void {
    const message = `commit of sink "${this.output}" threw ${describeThrown(cause)}`;
    this.#stop.abort(
      cause instanceof FanfoldError ? cause : new FanfoldError("USER_CODE_FAILED", message, { cause }),
    );
  }

  #withWritten(error: unknown, rows: number): unknown {
    if (rows === 0) return error;
    const written = `earlier batches have changed ${rows} ${rows === 1 ? "row" : "rows"}`;
    // The reason of a signal belongs to the caller.
    if (this.#scope.signal.aborted)
      this.#scope.warn({ code: "COMMIT_REPORT", text: `The run was aborted; ${written}.` });
    const { code, message, details, cause } = FanfoldError.from(error);
    return new FanfoldError(code, `${message.replace(/\.$/, "")}; ${written}`, {
      cause,
      details: { ...details, isPartlyPublished: true },
    });
  }
}
