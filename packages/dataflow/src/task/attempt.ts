/**
 * Runs one attempt of a task. It manages the attempt's counters, outputs, exchanges, skipped records and
 * metrics, and calls `setup` and `teardown`. Map, reduce and sample tasks share this code. They differ only
 * in their feed, which delivers the input to the program's code.
 */

import {
  checkWarnings,
  clearlyLacks,
  collectWarnings,
  diskAdvice,
  FanfoldError,
  isIgnored,
  type MapContext,
  readerFacts,
  type Split,
  type Warning,
  type WriterSpec,
  warnJob,
  withoutQuery,
} from "@fanfold/job";
import { withoutSite } from "@fanfold/planner";
import { diskOf, type MemoryBudget, type RecordPosition } from "@fanfold/records";
import type { AttemptProgress } from "../attempt-settings.js";
import { budgetOf } from "../attempt-settings.js";
import { columnCheck } from "../checks/column-check.js";
import { Observer } from "../checks/observer.js";
import { Counters } from "../counters.js";
import { Guard } from "../guard.js";
import { isThenable, Pace } from "../pace.js";
import { createEmitter, type EmitFunction, type Emitter } from "../program/emitter.js";
import type { RowOutput, RunningTask } from "../program/program.js";
import type { TaskPath } from "../program/task-path.js";
import { onDisk } from "../segment/work-area.js";
import { RecordBuffer } from "../shuffle/record-buffer.js";
import { nameAttempt, thrownByUser, type UserPlace } from "../user-error.js";
import type {
  AttemptMetrics,
  AttemptOptions,
  AttemptPorts,
  Partitioning,
  ReduceAttemptResult,
} from "./attempt-options.js";
import { AttemptOutputs, withRowChecks } from "./attempt-outputs.js";
import { type Exchanges, exchangesOf } from "./exchanges.js";
import { KeySample } from "./key-sample.js";
import { type LateCalls, untilNothingIsLate } from "./late-calls.js";
import { MainOutput } from "./main-output.js";
import { taskPathOf } from "./record-path.js";
import { ReturnedValues, refuseIterator } from "./returned-values.js";
import { Skips } from "./skips.js";
import { createMapContext, createTaskContext } from "./task-context.js";
import { TaskFlow } from "./task-flow.js";
import { Trial } from "./trial.js";
import { vectorChecks } from "./vector-checks.js";

/** Delivers a task's input to the program's code. */
export interface Feed {
  run(): Promise<void>;
  /**
   * Calls the program's `end` function after the last record. Returns true if the stage belongs to a loop
   * that has now ended.
   */
  end(): boolean;
  progress(): Omit<AttemptProgress, "recordsOut">;
  /**
   * Returns the metrics of the input. `pairsEmitted` counts only the pairs that bypassed `emit`, such as
   * those of kernels.
   */
  metrics(): Pick<
    AttemptMetrics,
    "recordsIn" | "bytesIn" | "pairsEmitted" | "groups" | "spills" | "spilledBytes"
  >;
  close?(): void;
}

type Options = AttemptOptions & Partial<Partitioning> & { readonly sampleRecordsMax?: number | undefined };

/**
 * Runs an attempt. If it fails, its outputs and spills are removed.
 *
 * @throws errors of the input and the sinks as they are; `USER_CODE_FAILED`, `KEY_UNSUPPORTED`,
 * `VALUE_UNSUPPORTED` and the like with function, record, task and attempt; the signal's reason if aborted
 */
export async function runAttempt<O extends Options>(
  options: O,
  ports: AttemptPorts,
  feedOf: (attempt: Attempt, options: O) => Feed,
): Promise<ReduceAttemptResult> {
  return await untilNothingIsLate(options, async (told, late) => {
    const attempt = new Attempt(told, ports, late);
    try {
      return await attempt.run(() => feedOf(attempt, told));
    } catch (thrown) {
      const error = attempt.withDiskNeed(thrown);
      attempt.abort();
      throw nameAttempt(errorWithLine(error, options), options);
    } finally {
      attempt.close();
    }
  });
}

function errorWithLine(thrown: unknown, { program }: Options): unknown {
  if (!(thrown instanceof FanfoldError)) return thrown;
  const { code, details, cause } = thrown;
  const message = program.withLine?.(thrown.message) ?? thrown.message;
  return message === thrown.message ? thrown : new FanfoldError(code, message, { details, cause });
}

const discarded = { named: () => ({ write: () => undefined }) };

export class Attempt implements RunningTask {
  readonly guard: Guard;
  readonly outputs: AttemptOutputs;
  readonly pace: Pace;
  readonly flow: TaskFlow;
  readonly memory: MemoryBudget;
  readonly path: TaskPath;
  readonly observer: Observer = new Observer();
  readonly position: RecordPosition = { batch: undefined, index: 0 };
  readonly context: MapContext<unknown>;
  readonly emits: readonly EmitFunction[];
  readonly finalEmits: readonly EmitFunction[];
  readonly direct: RunningTask["direct"];
  readonly held: RunningTask["held"];
  readonly returned: ReturnedValues;
  /** Set if bad records are skipped. */
  readonly skips: Skips | undefined;
  /** Counts and saves both bad records and bad files. */
  readonly skipped: Skips;
  readonly trial: Trial | undefined;
  tried: RunningTask["tried"];
  readonly exchanges: Exchanges | undefined;
  /**
   * Set in a task that samples keys for range partitioning. Emitted pairs then go to this sample instead of a
   * shuffle. The task's outputs, counters and skipped records are discarded, because its records will be read
   * again.
   */
  readonly sample: KeySample | undefined;
  readonly workDir: string;
  readonly merges: AttemptPorts["merges"];
  readonly #releases: (() => void)[] = [];
  readonly #options: Options;
  readonly #counters: Counters = new Counters();
  readonly #emitters: Emitter[];
  readonly #written: Pick<AttemptOutputs, "named">;
  #takeWarnings: () => readonly Warning[] = () => [];
  #feed: Feed | undefined;
  #judgedSpills = 0;

  constructor(options: Options, ports: AttemptPorts, late: LateCalls) {
    const { program, sampleRecordsMax, skipBadRecords: max = 0, stage, taskIndex: task } = options;
    const guard = new Guard(late);
    this.#options = options;
    this.guard = guard;
    this.workDir = options.workDir;
    this.merges = ports.merges;
    this.path = taskPathOf(program, options);
    this.memory = budgetOf(options);
    this.memory.reserveBytes(program.sideBytes ?? 0);
    this.outputs = new AttemptOutputs(program.outputs, ports.sinks, options.outputDir, this.memory);
    this.flow = new TaskFlow(this, options, ports.calls);
    this.pace = new Pace(options.isGuest ? { ...options, backlog: this.flow.backlog } : options, () =>
      this.#progress(),
    );
    if (sampleRecordsMax === undefined) this.exchanges = exchangesOf(options, this);
    else {
      const ranges = program.kind === "reduce" && program.readsGroups ? options.partitions : undefined;
      this.sample = new KeySample({
        shuffle: program.exchanges[0] ?? {},
        sampleRecordsMax,
        ranges,
        isCostly: program.sparesCalls === true,
      });
    }
    const own = this.sample === undefined ? this.outputs : undefined;
    const parts = {
      outputs: own ?? discarded,
      counters: this.#counters,
      guard,
      writesLast: this.path.hasColumnLoops,
    };
    const reader = program.kind === "map" ? program.reader.kind : "source";
    const countsRows = reader !== "source" && readerFacts[reader].place === "row";
    this.skipped = new Skips(
      {
        max,
        filesMax: options.skipBadFiles,
        stage,
        task,
        head: program.head,
        countsRows,
        listener: ports.skipListener,
      },
      own,
    );
    this.skips = max === 0 ? undefined : this.skipped;
    const trial = max === 0 ? undefined : new Trial(parts);
    this.trial = trial;
    const targets = this.exchanges?.targets ?? [this.sample ?? new MainOutput(this.outputs, program.kind)];
    this.#emitters = targets.map((target) => createEmitter(target, guard));
    this.emits = this.#emitters.map(
      ({ emit }, index) => trial?.emitterTo(emit, (key, value) => targets[index]!.check(key, value)) ?? emit,
    );
    this.finalEmits = this.#emitters.map(({ emit }) => emit);
    // A table keeps a part of a row that fails while it is added.
    this.direct =
      this.exchanges?.direct.map((each) =>
        trial === undefined || each instanceof RecordBuffer ? each : undefined,
      ) ?? [];
    this.held = this.exchanges?.held ?? [];
    const unchecked = trial === undefined ? parts : { ...trial, guard };
    const vectors = options.skipBadRecords ? vectorChecks(options.program.outputs) : [];
    const checks = vectors.length === 0 ? ports.rowChecks : new Map([...vectors, ...(ports.rowChecks ?? [])]);
    const seen = { ...unchecked, outputs: withRowChecks(unchecked.outputs, checks) };
    this.#written = seen.outputs;
    this.context =
      program.kind === "map"
        ? createMapContext(options, seen, this.position)
        : (createTaskContext(options, seen) as MapContext<unknown>);
    const effects = (): number => this.#pairs + this.outputs.records + (trial?.buffered ?? 0);
    this.returned = new ReturnedValues(options, { name: program.kind, effects });
  }

  get partitions(): number {
    return this.#options.partitions ?? 0;
  }

  get skipsBadRecords(): boolean {
    return (this.#options.skipBadRecords ?? 0) > 0;
  }

  output(name: string): RowOutput {
    return this.#written.named(name);
  }

  beginFile(output: string, number: string): void {
    this.outputs.beginFile(output, number);
  }

  sizeOfFile(writer: WriterSpec, rows: readonly unknown[]): number | undefined {
    return this.outputs.sizeOfFile(writer, rows, onDisk(this.workDir));
  }

  atClose(release: () => void): void {
    this.#releases.push(release);
  }

  isFull(): boolean {
    return this.exchanges?.isFull ?? false;
  }

  guarded(emit: EmitFunction): EmitFunction {
    const emitter = createEmitter({ emit, check: () => undefined }, this.guard);
    this.#emitters.push({ ...emitter, pairs: () => 0 });
    return emitter.emit;
  }

  handled(thrown: unknown): void {
    if (this.guard.failure === thrown) this.guard.forgive();
  }

  /**
   * Wraps an error of user code with the function and record that caused it. If the framework has thrown an
   * error to user code (recorded in `guard`), that error is used instead, because user code may have caught
   * it.
   */
  readonly blame = (thrown: unknown, place: UserPlace): FanfoldError =>
    thrownByUser(this.guard.hasFailed ? this.guard.failure : thrown, {
      subject: this.#options.program.subject,
      ...place,
    });

  async run(feedOf: () => Feed): Promise<ReduceAttemptResult> {
    const { signal, collectRecords, onWarning, startWarnings = [] } = this.#options;
    signal.throwIfAborted();
    const take = collectWarnings(
      onWarning && ((warning) => onWarning(reported(warning, this.#options))),
      columnCheck(this.observer, this.#options.columnNeeds),
    );
    this.#takeWarnings = () => take().map((warning) => reported(warning, this.#options));
    for (const warning of startWarnings) warnJob(warning);
    if (this.#options.failOnWarnings) checkWarnings(startWarnings, this.#options);
    await this.outputs.load();
    if (this.sample === undefined) this.outputs.openAll(collectRecords, this.exchanges === undefined);
    // Creating the feed computes a pipeline's side values, which runs user code, so it goes through `#call`.
    const feed = this.#call(feedOf);
    this.#feed = feed;
    await this.#callHook("setup");
    this.pace.isRowByRow = this.flow.isActive;
    const endsLoop = await this.flow.run(async () => {
      await feed.run();
      return this.#call(() => feed.end());
    });
    await this.#callHook("teardown");
    this.returned.end();
    this.#call(() => this.exchanges?.flush());
    this.#end("returned");
    const shuffled = await this.exchanges?.finish(this.pace);
    const outputs = await this.outputs.close(this.pace);
    this.pace.finish();
    const read = feed.metrics();
    const ofSinks = outputs.filter(({ name }) => this.#options.program.outputs.sinks.includes(name));
    const metrics = {
      ...read,
      ...(ofSinks.length > 0 && { sinkRecords: ofSinks.reduce((total, file) => total + file.records, 0) }),
      pairsEmitted: read.pairsEmitted + this.#pairs,
      recordsOut: (shuffled?.records ?? 0) + this.outputs.records + this.flow.written,
      bytesOut: outputs.reduce((total, file) => total + file.bytes, shuffled?.bytes ?? 0),
      spills: read.spills + (this.exchanges?.spills ?? 0),
      spilledBytes: read.spilledBytes + (this.exchanges?.spilledBytes ?? 0),
    };
    this.exchanges?.observe(
      this.#emitters.map(
        ({ pairs }) => pairs() + (this.#options.program.kind === "map" ? read.pairsEmitted : 0),
      ),
    );
    const observed = this.sample === undefined ? this.observer.end() : undefined;
    const warnings = this.#takeWarnings();
    const all = { outputs, metrics, ...(warnings.length === 0 ? {} : { warnings }) };
    if (this.sample !== undefined) return { ...all, counters: {}, keySample: this.sample.packed() };
    const counters = this.#counters.toRecord();
    return {
      ...all,
      ...shuffled?.files,
      counters,
      skipped: this.skips === undefined && !this.#options.skipBadFiles ? undefined : this.skipped.summary,
      ...(observed && { observed }),
      ...(endsLoop ? { endsLoop } : {}),
    };
  }

  /** Adds to `DISK_FULL` how much the whole task would write there, judging by the share of its input that it has read. */
  withDiskNeed(thrown: unknown): unknown {
    if (!(thrown instanceof FanfoldError) || thrown.code !== "DISK_FULL") return thrown;
    const { code, message, details, cause } = thrown;
    const shuffled = details["use"] === "output" ? 0 : (this.exchanges?.diskBytes ?? 0);
    const written = Math.max(shuffled, Number(details["fileBytes"] ?? 0));
    const { bytesIn = 0, bytesTotal = 0 } = this.#feed?.progress() ?? {};
    // The size of a stream is unknown.
    if (written === 0 || bytesIn === 0 || bytesTotal < bytesIn) return thrown;
    const taskBytes = Math.round((written * bytesTotal) / bytesIn);
    return new FanfoldError(code, message, { details: { ...details, taskBytes }, cause });
  }

  abort(): void {
    this.#end("failed");
    this.exchanges?.abort();
    this.outputs.abort();
    // Take the pending warnings, so that they do not reach the next job of this process. Log them, in case
    // they explain the failure.
    for (const { code, text } of this.#takeWarnings())
      if (text !== "" && !isIgnored(code, this.#options)) this.#options.log.warn(text);
  }

  close(): void {
    this.#feed?.close?.();
    for (const release of this.#releases.splice(0)) release();
  }

  /**
   * The number of pairs so far, whether passed to `emit` or written directly to a buffer by generated code.
   */
  get #pairs(): number {
    const direct = this.direct.reduce((total, target) => total + (target?.directPairs ?? 0), 0);
    return this.#emitters.reduce((total, { pairs }) => total + pairs(), direct);
  }

  /** Runs user code outside the processing of any record, and wraps its errors. */
  #call<T>(action: () => T): T {
    try {
      const result = action();
      this.guard.check();
      return result;
    } catch (thrown) {
      throw this.blame(thrown, { function: "map" });
    }
  }

  async #callHook(name: "setup" | "teardown"): Promise<void> {
    try {
      const returned: unknown = this.#options.program[name]?.(this.context);
      refuseIterator(isThenable(returned) ? await returned : returned);
      this.guard.check();
    } catch (thrown) {
      throw this.blame(thrown, { function: name });
    }
  }

  #end(how: "returned" | "failed"): void {
    this.guard.end(how);
    for (const emitter of this.#emitters) emitter.close();
  }

  /** The leader judges by finished tasks, but a script, or a job on one gzip file, reads all in one task. */
  #adviseOnDisk(read: Pick<AttemptProgress, "bytesIn" | "bytesTotal">, keepsRows = false): void {
    const { bytesIn, bytesTotal = 0 } = read;
    const { spills = 0, spilledBytes = 0 } = this.exchanges ?? {};
    // Only just after a spill are all rows that were read on the disk.
    if (spills <= this.#judgedSpills || bytesIn === 0 || bytesTotal <= bytesIn) return;
    const neededBytes = (spilledBytes * (bytesTotal - bytesIn)) / bytesIn;
    const need = { neededBytes, freeBytes: diskOf(this.workDir).freeBytes ?? Infinity };
    const lacks = clearlyLacks(need, { writtenBytes: spilledBytes, keepsRows });
    this.#judgedSpills = lacks ? Infinity : spills;
    const option = this.#options.isGuest ? "TMPDIR" : "--temp-dir (for a worker, --data-dir)";
    if (lacks) warnJob(diskAdvice(need, `Free some space, or choose another folder with ${option}.`));
  }

  #progress(): AttemptProgress {
    const feed = this.#feed!;
    const { program } = this.#options;
    const isMap = program.kind === "map";
    const [read, { passedShare }] = [feed.progress(), this.flow];
    if (isMap) this.#adviseOnDisk(read, program.keepsRows);
    return {
      ...read,
      recordsIn: Math.round(read.recordsIn * passedShare),
      bytesIn: Math.round(read.bytesIn * passedShare),
      recordsOut: isMap ? this.#pairs + feed.metrics().pairsEmitted : this.outputs.records,
    };
  }
}

/** Returns a warning with the line of its step, and without the query of an input's URL, which may be a credential. */
function reported(
  warning: Warning,
  { split, program }: AttemptOptions & { readonly split?: Split },
): Warning {
  const cleaned = (text: string): string =>
    (split?.ranges ?? []).reduce((rest, { path }) => withoutQuery(path, rest), text);
  const text = cleaned(program.withLine?.(warning.text) ?? warning.text);
  // A cached result has its warnings without their lines, and they must not be shown beside the new ones.
  const topic = warning.topic ?? (withoutSite(text) === text ? undefined : withoutSite(text));
  return { ...warning, text, ...(topic && { topic: cleaned(topic) }) };
}
