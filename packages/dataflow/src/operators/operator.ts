/** The interface that runs each kind of step. A row passes through a chain of plain calls to wherever it leaves the stage. */
import type { AnyJob, StageSteps, StepExchange } from "@fanfold/job";
import type { PipelineSteps, SideSteps, SideValues } from "@fanfold/planner";
import type { JoinSpec, ReduceChain, RunningTask, Shuffle } from "../program.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { EmitFunction } from "../task/emitter.js";
import type { Code, RowCode } from "./row-code.js";

/** Takes the rows of a step. Its functions do not use `this`. */
export interface Operator {
  readonly push: (row: unknown) => void;
  /** Takes a row that is a pair, without the array. */
  readonly pushPair?: EmitFunction | undefined;
  /** Writes code that does the same as `push`. */
  readonly generate?: ((row: RowCode, code: Code) => void) | undefined;
  /** Passes on the rows that it has held back, after the last row of the task. */
  readonly end?: (() => void) | undefined;
}

export type Pairs = readonly (readonly [key: unknown, value: unknown])[];

/** The segments of a result that each task reads whole, and the memory that it may take. */
export interface Given {
  readonly slices: readonly SegmentSlice[];
  readonly bytesMax: number;
  /** The job can change to a plan without broadcasts. */
  readonly canFallBack?: boolean | undefined;
}

/** The position of a step in its pipeline, stage and task. */
export interface Place {
  readonly id: number;
  readonly pipeline: PipelineSteps;
  readonly stage: StageSteps;
  /** The index of the task, and the number of tasks in the stage. */
  readonly taskIndex: number;
  readonly tasks: number;
  /** The memory that a side value may take. */
  readonly valueBytesMax: number;
}

/** The position of a step, with access to the running task. */
export interface RunningPlace extends Place {
  readonly task: RunningTask;
  /** The context that is passed to the step's functions. */
  readonly context: RunningTask["context"];
  /** Returns the side values for the step's functions. */
  sides(side: SideSteps): SideValues;
  value(id: number): unknown;
  /** Returns the table or the keys of a join, if the stage is given them. */
  table(): Given | undefined;
  /** Whether a later function of this stage may modify the step's rows. */
  readonly mayBeModified: boolean;
  /** Whether such a function may look them up by their identity. */
  readonly usesIdentity: boolean;
}

/** A step that runs in the tasks of its input has `run`; one that begins a stage has `read`; a value has `value` or `compute`. */
export interface OperatorKind<S> {
  run?(step: S, next: Operator, at: RunningPlace): Operator;
  /** Returns the built-in mapper or function that does all of `run`, or of `write` if it has none. */
  mapper?(step: S, at: Place): AnyJob["map"] | undefined;
  /** Describes the exchange that serves this step. Default: plain pairs. */
  shuffle?(step: S, at: Place, exchange?: StepExchange): Shuffle;
  /** Sends rows to that exchange. Default: each row is a pair. */
  write?(step: S, emit: EmitFunction, at: RunningPlace, exchange: StepExchange): Operator;
  join?(step: S, at: Place): JoinSpec;
  read?(step: S, next: Operator, at: RunningPlace): ReduceChain;
  /** Makes a value of the pairs that were read for it. Default: the value of the only pair. */
  value?(pairs: Pairs): unknown;
  compute?(step: S, at: RunningPlace): unknown;
}

/** Returns the function that gives pairs to an operator. */
export function pairsTo({ push, pushPair }: Operator): EmitFunction {
  return pushPair ?? ((key, value) => push([key, value]));
}

/** Returns an operator for rows that are pairs. */
export function ofPairs(pushPair: EmitFunction): Operator {
  return {
    pushPair,
    push: (row) => pushPair((row as readonly unknown[])[0], (row as readonly unknown[])[1]),
  };
}

/** Sends rows without a key. */
export function withoutKey(emit: EmitFunction): Operator {
  return { push: (row) => emit(null, row) };
}

/**
 * Keeps the order of rows across partitions: neighbouring tasks write to the same partition or to
 * neighbouring ones.
 */
export function inTaskOrder({ taskIndex, tasks }: Place): Shuffle {
  return { partitioner: (_key: unknown, partitions: number) => Math.floor((taskIndex * partitions) / tasks) };
}

/** Returns the context for a step's functions. Those that an earlier stage has run too do not add to the counters again. */
export function contextAt<C extends object>({ id, stage }: Place, { context }: { readonly context: C }): C {
  return stage.repeats?.includes(id) === true ? { ...context, counters: { add: () => undefined } } : context;
}
