/**
 * The program of one task: the source of its records, the code that processes them, and its outputs.
 *
 * Jobs and pipelines both compile to programs, so the code that runs an attempt need not tell them apart. A program
 * contains functions, so it is built where the task runs,
 * and is never stored or sent.
 */

import {
  type AnyJob,
  type Exchange,
  type InputSpec,
  type JoinOnKind,
  jsonLines,
  type MapContext,
  mergesStates,
  type ScanRequest,
  type Stage,
  type Writer,
  type WriterSpec,
} from "@fanfold/job";
import type { SideValues, StepOf } from "@fanfold/planner";
import type { ColumnBatch, MemoryBudget } from "@fanfold/records";
import type { GroupFold } from "../aggregate/fold-group.js";
import type { PartialGroups } from "../aggregate/partial-groups.js";
import type { KeyRange } from "../calls/call-keys.js";
import type { Flow } from "../calls/flow.js";
import type { Observer } from "../checks/observer.js";
import type { RecordView } from "../segment/record-view.js";
import type { HeldRows } from "../shuffle/held-rows.js";
import type { LimitedTarget } from "../shuffle/limited-target.js";
import type { RecordBuffer } from "../shuffle/record-buffer.js";
import type { Shuffle } from "../shuffle-spec.js";
import type { EmitFunction } from "./emitter.js";
import type { MergePort } from "./merge-port.js";
import type { TaskPath } from "./task-path.js";

/** The files that a task writes. */
export interface ProgramOutputs {
  /** The format of the main output, which takes the pairs if the task writes no shuffle. */
  readonly main?: WriterSpec;
  /** The declared outputs for `context.output(name)`. If none are declared, any name may be used. */
  readonly named?: Readonly<Record<string, Writer>> | undefined;
  /** The outputs of a pipeline's stage. Each task writes one file per output, even if it is empty. */
  readonly rows: readonly {
    readonly name: string;
    readonly writer: WriterSpec;
    /** The fields of the output's rows, if the plan knows them. */
    readonly fields?: readonly string[];
  }[];
  /** The format in which the task writes a sample, to measure it. */
  readonly measured?: WriterSpec;
  /** Names of the outputs that go to sinks. */
  readonly sinks: readonly string[];
}

/** An output of a pipeline. Its functions do not use `this`. */
export interface RowOutput {
  readonly write: (value: unknown) => void;
  /** Appends a batch of rows that is given as columns; see `RecordSink.writeColumns`. */
  readonly writeColumns?: (batch: ColumnBatch) => boolean;
}

/** The parts of a running attempt that a program's code uses. */
export interface RunningTask {
  /**
   * The `emit` function of each shuffle that the task writes or, if there is none, that of the main output.
   */
  readonly emits: readonly EmitFunction[];
  /** Like `emits`, but their pairs stay if the record is then skipped. */
  readonly finalEmits: readonly EmitFunction[];
  /** For each exchange, the buffer behind its `emit`, if generated code may add to it directly. */
  readonly direct: readonly (PartialGroups | RecordBuffer | LimitedTarget | undefined)[];
  /** For each exchange whose rows may stay objects, what takes them before `emit` and `direct` may be used. */
  readonly held: readonly (HeldRows | undefined)[];
  readonly context: MapContext<unknown>;
  readonly observer: Observer;
  readonly flow: Flow;
  readonly memory: MemoryBudget;
  readonly path: TaskPath;
  /** The folder for temporary files. */
  readonly workDir: string;
  readonly skipsBadRecords: boolean;
  /** The job's number of partitions. */
  readonly partitions: number;
  readonly merges?: MergePort | undefined;
  /**
   * Set if the task reads a shuffle and may skip bad records. `row` calls `take` to process one row, and
   * undoes its effects if it fails.
   */
  readonly tried?: { row(take: () => void, row: unknown): void } | undefined;
  /** Set if the task may skip bad records. `emitterTo` holds back the calls of `emit` until their record has succeeded. */
  readonly trial: { emitterTo(emit: EmitFunction, check: EmitFunction): EmitFunction } | undefined;
  /** `hash` identifies the records that were skipped so far. */
  readonly skipped: { readonly hash: number };
  /** Calls `release` when the attempt has ended in any way. */
  atClose(release: () => void): void;
  output(name: string): RowOutput;
  readonly outputs: {
    takesObjects(name: string): boolean;
    folderNamer(writer: WriterSpec): (row: unknown) => string;
  };
  /** Makes the next rows of a numbered output go to a new file. */
  beginFile(output: string, number: string): void;
  /** Returns the size of a file with these rows; `undefined` if the task writes no real files. */
  sizeOfFile(writer: WriterSpec, rows: readonly unknown[]): number | undefined;
  /** Whether every exchange has as many pairs as its limit allows. */
  isFull(): boolean;
  /** Wraps `emit` for user code, so that an error in it fails the attempt even if user code catches it. */
  guarded(emit: EmitFunction): EmitFunction;
  /** Keeps an error of `emit` from failing the attempt, because a step has handled it. */
  handled(thrown: unknown): void;
}

interface ChainParts {
  /**
   * Whether further input would change nothing. It is checked periodically, so that the task can stop reading
   * early.
   */
  isDone?(): boolean;
  /** Called after the last record. Returns true if the stage's loop has ended. */
  end?(): boolean;
}

/** Does the work of `map` for the rows `[from, to)` of some columns, and keeps `position` at the current row. */
export type ColumnLoop = (batch: ColumnBatch, from: number, to: number, position: { index: number }) => void;

/**
 * Runs the filters that precede a built-in mapper on batches of columns. All batches must have the same
 * column layout.
 */
export interface Selection {
  /** The fields that the filters read. */
  readonly fields: ReadonlySet<string>;
  /**
   * Returns the indexes of the rows before `end` that pass the filters. The row at `end`, if there is one,
   * must be processed by the JavaScript path.
   */
  select(batch: ColumnBatch): { readonly rows: Int32Array; readonly end: number };
}

/** The chain of operators that receives the records of a split. */
export interface MapChain extends ChainParts {
  readonly map: AnyJob["map"];
  /**
   * The `this` with which `map` is called if bad records are skipped. Jobs written for earlier releases may
   * rely on it.
   */
  readonly receiver?: unknown;
  /**
   * The filters that must run before the program's `map`, if there are any. Only the rows that pass them are
   * mapped.
   */
  readonly selection?: Selection;
  /**
   * Returns a generated loop over the batch's columns; `undefined` if the batch must be converted to row
   * objects.
   */
  loopFor?(batch: ColumnBatch): ColumnLoop | undefined;
}

/**
 * Rows from a shuffle that are buffered as columns. The task passes them on when the buffer is full, and at
 * the end of its input.
 */
export interface PendingRows {
  /** The number of rows that are buffered, and not yet passed on. */
  readonly length: number;
  readonly isFull: boolean;
  /** The row for which user code has thrown an error; `undefined` if there was no error. */
  readonly failed: { readonly row: unknown } | undefined;
  /**
   * Buffers the value of a record. Returns false if it cannot; the buffer is then empty, and the caller must
   * pass the value to `push`.
   */
  add(record: RecordView): boolean;
  /** Passes on at most `rows` buffered rows. Returns true if none is left; until then, none may be added. */
  deliver(rows: number): boolean;
}

/** The chain of operators that receives the records of a shuffle. */
export interface ReduceChain extends ChainParts {
  /** Takes each key with its aggregate or joined pair, or each pair that `reduce` emits. */
  readonly take?: EmitFunction;
  /**
   * Like `take`, for joined pairs whose left or right value also occurs in other pairs, because a key has
   * several matches. Default: `take`.
   */
  readonly takeShared?: EmitFunction | undefined;
  /** Set for a join with a condition. It takes each left value with all right values of its key, and finds the matches. */
  readonly takeCandidates?: ((left: unknown, rights: Iterable<unknown>) => void) | undefined;
  /** A column buffer that the task may use as a faster alternative to `push`. */
  readonly pendingObjects?: PendingRows | undefined;
  /** Takes each key with all its values, if the shuffle has no aggregator. */
  readonly reduce?:
    | ((key: unknown, values: Iterable<unknown>, emit: EmitFunction, context: unknown) => unknown)
    | undefined;
  /** Takes each value by itself, if keys do not matter. */
  readonly push?: (row: unknown) => void;
  /** Set if the shuffle's keys are internal, so that errors name the row instead of the key. */
  readonly hidesKeys?: true;
  /** Returns the row that a value stands for, which errors name. Default: the value. */
  readonly rowOf?: (value: unknown) => unknown;
  readonly calls?: CallChain;
}

/** The chain of operators that receives the results of an async step. */
export interface CallChain {
  readonly step: StepOf<"mapAsync">;
  /** The range of the row hashes that belong to this task. */
  readonly range: KeyRange;
  sides(): SideValues;
  /**
   * Takes an encoded result with the original position of its row: the relative position of the task that
   * sent the row, and the row's index in that task.
   */
  take(place: number, index: number, result: Uint8Array): void;
}

interface ProgramParts<Chain> {
  readonly jobName: string;
  /** The shuffles that the task writes. */
  readonly exchanges: readonly (Exchange & Shuffle)[];
  readonly outputs: ProgramOutputs;
  /** The estimated memory of the side values and broadcast tables. */
  readonly sideBytes?: number;
  /** The first step of a pipeline's stage. */
  readonly head?: number;
  readonly setup?: AnyJob["setup"] | undefined;
  readonly teardown?: AnyJob["teardown"] | undefined;
  /** How errors name the user's code. Default: `map` or `reduce`. */
  readonly subject?: string;
  /** Adds to a message about a step of a pipeline the line that added the step. */
  readonly withLine?: (message: string) => string;
  /** Whether user code may hold `emit` or the context, and so could call them after it has returned. */
  mayCallLate(): boolean;
  /** Whether a record stays unmodified, and has at most one effect, which comes last. A bad one then leaves nothing to undo. */
  isStraight?(): boolean;
  /** Set for a sort's sample that calls the stage's functions for few rows. */
  readonly sparesCalls?: boolean | undefined;
  /** Connects the user's code to an attempt. */
  open(task: RunningTask): Chain;
}

/** The program of a task that reads a split. */
export interface MapProgram extends ProgramParts<MapChain> {
  readonly kind: "map";
  readonly reader: InputSpec;
  readonly scan?: ScanRequest;
  /** Set if no step drops rows before the shuffle. */
  readonly keepsRows?: boolean | undefined;
  /**
   * Set if a single `map` function does all of the task's work, apart from the filters in `selection`. If it is a
   * built-in mapper, a WebAssembly kernel can run in its place.
   */
  readonly map: AnyJob["map"] | undefined;
}

/** The program of a task that reads a partition of one shuffle, or of two that are joined. */
export interface ReduceProgram extends ProgramParts<ReduceChain> {
  readonly kind: "reduce";
  readonly shuffle: Shuffle;
  readonly join?: JoinSpec | undefined;
  /** Set if the stage calls the function of an async step. */
  readonly makesCalls?: true | undefined;
  /** Set if the stage is a phase of a merge into a table. */
  readonly merge?: StepOf<"merge"> | undefined;
  /** Set if the stage reads rows that an earlier stage has stored. */
  readonly isStored?: boolean | undefined;
  /** Set if the head passes each row on as it is, so that a sample may leave rows out. */
  readonly passesRows?: boolean | undefined;
  /** Set if the stage begins with the groups of an aggregation, stored or not. */
  readonly readsGroups?: boolean | undefined;
}

export type Program = MapProgram | ReduceProgram;

/** Aggregates all values of a key to one value, on one side of a join. */
export interface JoinFold {
  readonly fold: GroupFold;
  /** Transforms the aggregate before it is joined. */
  readonly finish: (value: unknown) => unknown;
}

/** Describes the join of two shuffles. */
export interface JoinSpec {
  readonly kind: JoinOnKind;
  /** Names the join in warnings. */
  readonly step: string;
  /**
   * For each side that is aggregated before the join: its shuffle, and the function that transforms each
   * aggregate.
   */
  readonly folds: readonly (
    | { readonly shuffle: Shuffle; open(task: RunningTask): JoinFold["finish"] }
    | undefined
  )[];
}

export function shuffleOfJob({ combine, partitioner, groupBy, reduce }: AnyJob, step: string): Shuffle {
  const isPlain = combine === undefined && groupBy === undefined && typeof partitioner !== "function";
  const merges = isPlain && typeof reduce === "object" && mergesStates(reduce);
  return { combine, partitioner, groupBy, reduce, merges, checks: { step } };
}

/**
 * The type of the program for a job's stage of kind `K`. A sample stage uses the same program as the map
 * stage.
 */
export type JobProgram<K extends Stage["kind"]> = K extends "reduce" ? ReduceProgram : MapProgram;

export function programOfJob<K extends Stage["kind"]>(job: AnyJob, kind: K): JobProgram<K>;
export function programOfJob(job: AnyJob, kind: Stage["kind"]): Program {
  const { map, reduce, output = jsonLines(), sinks = {} } = job;
  const shuffle = shuffleOfJob(job, "reduce");
  const parts = {
    jobName: job.name,
    outputs: { main: output.writer, named: job.outputs, rows: [], sinks: Object.keys(sinks) },
    // Hooks that are written as methods may use `this`.
    setup: job.setup?.bind(job),
    teardown: job.teardown?.bind(job),
    mayCallLate: () =>
      kind !== "reduce" || [reduce, job.setup, job.teardown].some((f) => typeof f === "function"),
  };
  if (kind === "reduce") {
    const called = typeof reduce === "function" ? (reduce as ReduceChain["reduce"]) : undefined;
    return {
      ...parts,
      kind,
      shuffle,
      exchanges: [],
      open: ({ emits }) => ({ take: emits[0]!, reduce: called }),
    };
  }
  const exchanges = reduce === undefined ? [] : [{ ...shuffle, partitions: "all" } as const];
  return {
    ...parts,
    kind: "map",
    reader: job.input.reader,
    map,
    exchanges,
    open: () => ({ map, receiver: job }),
  };
}
