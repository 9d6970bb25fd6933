/**
 * The interface that the operator of each kind of step implements. Within a stage, each operator passes a row
 * on by calling the next operator directly.
 */

import type { AnyJob, StageSteps, StepExchange } from "@fanfold/job";
import type { PipelineSteps, SideSteps, SideValues } from "@fanfold/planner";
import type { Demand } from "../calls/flow.js";
import type { EmitFunction } from "../program/emitter.js";
import type { JoinSpec, ReduceChain, RunningTask } from "../program/program.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { Shuffle } from "../shuffle-spec.js";
import type { Operator } from "./row-code.js";

export type Pairs = readonly (readonly [key: unknown, value: unknown])[];

/**
 * A broadcast input, such as a side value: the segments from an earlier stage that each task reads in full,
 * and the memory limit for their data.
 */
export interface Given {
  readonly slices: readonly SegmentSlice[];
  readonly bytesMax: number;
  /** Set if the job can switch to a plan without broadcast joins. */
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
}

/** Extends `Place` with the running task and its side values. */
export interface RunningPlace extends Place {
  readonly task: RunningTask;
  /** The context that is passed to the step's functions. */
  readonly context: RunningTask["context"];
  /** Returns the side values for the step's functions. */
  sides(side: SideSteps): SideValues;
  value(id: number): unknown;
  /** The demand for the step's rows. */
  readonly demand: Demand | undefined;
  /** Returns the segments of a join's broadcast side, if the stage has one. */
  table(): Given | undefined;
  /** Whether a later function of this stage may modify the step's rows. */
  readonly mayBeModified: boolean;
  /** The same for the objects inside those rows. */
  readonly mayPartsBeModified: boolean;
  /** Whether a later function of this stage may look the step's rows up by object identity. */
  readonly usesIdentity: boolean;
}

/**
 * The implementation of one kind of step. A step that runs in the same tasks as its input has `run`. One that
 * begins a stage has `read`. One that produces a side value has `value` or `compute`.
 */
export interface OperatorKind<S> {
  run?(step: S, next: Operator, at: RunningPlace): Operator;
  /**
   * Returns a built-in mapper or a `map` function that is equivalent to `run`, or to `write` for a step
   * without `run`.
   */
  mapper?(step: S, at: Place): AnyJob["map"] | undefined;
  /** Describes the shuffle that delivers this step's input. Default: plain pairs. */
  shuffle?(step: S, at: Place, exchange?: StepExchange): Shuffle;
  /** Returns the operator that writes rows to the shuffle before this step. Default: each row is a pair. */
  write?(step: S, emit: EmitFunction, at: RunningPlace, exchange: StepExchange): Operator;
  join?(step: S, at: Place): JoinSpec;
  read?(step: S, next: Operator, at: RunningPlace): ReduceChain;
  /** Builds a side value from the pairs that were read for it. Default: the value of the only pair. */
  value?(pairs: Pairs, at: RunningPlace): unknown;
  compute?(step: S, at: RunningPlace): unknown;
}

/** Returns an `emit` function that passes each key and value to an operator as a pair. */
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

/** Returns an operator that emits each row as a value with the key `null`. */
export function withoutKey(emit: EmitFunction): Operator {
  return { push: (row) => emit(null, row) };
}

/**
 * Keeps the order of rows across partitions: neighbouring tasks write to the same partition or to
 * neighbouring ones.
 */
export function inTaskOrder(at: Place): Shuffle {
  return { partitioner: (_key: unknown, partitions: number) => partitionInTaskOrder(at, partitions) };
}

export function partitionInTaskOrder({ taskIndex, tasks }: Place, partitions: number): number {
  return Math.floor((taskIndex * partitions) / tasks);
}

/**
 * Returns the context for a step's functions. If an earlier stage has run the same step, its counters are
 * ignored here, so that nothing is counted twice.
 */
export function contextAt<C extends object>({ id, stage }: Place, { context }: { readonly context: C }): C {
  return stage.repeats?.includes(id) === true ? { ...context, counters: { add: () => undefined } } : context;
}
