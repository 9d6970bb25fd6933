/**
 * The interface that each kind of step implements. Other code asks a kind for its properties, and tests the
 * type of a step only to use the fields of that type.
 */

import type {
  Aggregator,
  Exchange,
  FieldPath,
  InputSpec,
  PartitionPiece,
  StepContext,
  StepExchange,
} from "@fanfold/job";
import type { Decisions } from "./decisions.js";
import type { ColumnTypes, TypeEntries } from "./field-types.js";
import type { Schema } from "./schema.js";
import type { Size, Sizes } from "./size.js";
import type { BundledFunctions, Fields } from "./source/function-fields.js";
import type { UserFunction } from "./user-function.js";

/** Maps the name of each side input to the number of its step. */
export type SideSteps = Readonly<Record<string, number>>;
export type SideValues = Readonly<Record<string, unknown>>;
export type RowFunction = (row: unknown, side: SideValues, context: StepContext) => unknown;
export type Sources = readonly { readonly name: string; readonly reader: InputSpec }[];

/** The round of a loop in which a step was made. */
export interface Round {
  /** The loop's whole name, such as `outer/inner#2`. */
  readonly loop: string;
  readonly number: number;
}

/** Unlike a schema, this list never causes an error, and never adds fields to a row. */
export interface ListedFields {
  readonly names: readonly string[];
  /** False if a function may have added other fields. */
  readonly isComplete: boolean;
  /** Whether some rows lack some of the fields, because they come from different sides of a union. */
  readonly isUneven: boolean;
}

/** The properties that the builder records for a step of any kind. */
export interface RecordedStep {
  readonly type: string;
  readonly round?: Round | undefined;
  /**
   * The number of the `kept` step that decides whether the loop ends early. The step that has this field is
   * skipped if the `kept` step has ended the loop, or was skipped itself.
   */
  readonly unless?: number | undefined;
  readonly schema?: Schema | undefined;
  /** The fields of rows that have no `schema`, if the object literal of a `map` tells them. */
  readonly listed?: ListedFields | undefined;
  /**
   * Whether the step's rows come from an outer join. If so, it is not an error if all of them lack a field.
   */
  readonly isSparse?: boolean;
  /**
   * Whether the step's rows come from an outer join whose sides have unknown fields. A row without a match
   * then has fewer fields than the others.
   */
  readonly hasVaryingFields?: boolean;
  /** Whether a function may have added fields to the step's rows that `schema` does not list. */
  readonly mayHaveMoreFields?: boolean;
  /** Set if `schema` comes from a sample of JSON, so that later rows may have other fields too. */
  readonly mayHaveLateFields?: true;
  /**
   * Whether the step's rows are known to be plain data, without class instances or objects from a function's
   * closure.
   */
  readonly isPlain?: boolean;
  /** `row`: its functions may set the fields of their row. `parts`: they may also keep it, or modify the objects in it. */
  readonly mayModify?: "row" | "parts" | undefined;
  /** Whether its functions do nothing but compute their results. */
  readonly isHarmless?: boolean;
  /** Whether they are harmless, and give the same results for the same arguments. */
  readonly isPure?: boolean;
  /** Set in a script for `pipelined()` and all later steps. Async steps and limits then run in the task of their input. */
  readonly isPipelined?: true;
  /** The arguments of the `versioned()` calls on the step's rows. */
  readonly versions?: readonly string[];
}

/** A member that does not apply to a kind is set to `undefined`, so that it cannot be forgotten. */
export interface StepKind<S> {
  /** Undefined for a step that gives a single value. */
  readonly rows: RowFacts | undefined;
  /** The names of the step's properties that are hashed into the plan's digest, in order. */
  readonly hashed: readonly (keyof S & string)[];
  /** Returns the earlier steps whose rows or value the step takes, without its side values. */
  inputs(step: S): readonly number[];
  needs(step: S, place: StepPlace): Needs;
  /** Returns the step's arguments as plain data, without step numbers and functions. */
  readonly args: ((step: S, sources: Sources) => unknown) | undefined;
  /** Returns the user's functions that the step calls. */
  readonly functions: ((step: S) => readonly UserFunction[]) | undefined;
  /** Returns the fields that the step orders by, computes with or matches. */
  readonly operands: ((step: S, place: TypedPlace) => Operands<S>) | undefined;
  /** Returns the fields of the step's rows, if they are known. If it is set, `hasVaryingFields` passes through the step. */
  readonly schema:
    | ((step: S, inputs: readonly (Schema | undefined)[], sources: Sources) => Schema | undefined)
    | undefined;
  /** Returns the column types of the step's rows, as far as they follow from those of its inputs. */
  readonly types: ((step: S, inputs: readonly ColumnTypes[], place: InputsPlace) => TypeEntries) | undefined;
  /** Estimates the size of the step's rows from those of its inputs. */
  readonly size: ((step: S, inputs: Sizes) => Size) | undefined;
  /** Whether rows that are grouped and sorted by the fields `keys` still are after the step. */
  readonly keepsGroups: ((step: S, keys: readonly string[]) => boolean) | undefined;
  /** Describes what the step does in a task, for `explain` and errors. */
  describe(step: S, place: { readonly isHead: boolean }): string;

  // The remaining members are optional, because results are right without them.

  /**
   * Returns the input fields that the step needs, given that later steps use the fields `wanted` of its
   * output. For key-value pairs, both refer to fields of the value. Default: whole rows.
   */
  uses?(
    step: S,
    wanted: Fields,
    place: StepPlace & { readonly top: BundledFunctions; isInInputOrder(): boolean },
  ): Fields;
  /**
   * Returns the nested values that the step needs of the fields that `uses` returns. It needs any other of
   * those fields whole, which is the default.
   */
  paths?(step: S, wanted: readonly FieldPath[], top: BundledFunctions): readonly FieldPath[];
  /** Set if nothing that the step's functions do to their rows, or return, reaches its own rows. */
  readonly dropsChanges?: true;
  /** Set if each row holds the results of these aggregators for one key. */
  aggregators?(step: S): readonly Aggregator<unknown, unknown>[];
  /** Whether the step's operator can shuffle partial aggregates instead of rows (see `Decisions.merges`). */
  canMerge?(step: S): boolean;
  /**
   * Set if the step's operator can run without a shuffle after a step with an equal `grouping` (see
   * `Decisions.inPlace`). `keys` are the fields that must not change in between.
   */
  grouping?(step: S): { readonly keys: readonly string[]; readonly layout: unknown };
  /** Describes what the step computes from the data that it has read, such as `compute the value`. */
  describeCall?(step: S): string;
  /** Describes how a task writes its rows for this step. Undefined if it simply sorts them by key. */
  describeWrite?(step: S, exchange: StepExchange): string | undefined;
}

export interface RowFacts {
  /**
   * `kept`: the input's fields pass through the step. `new`: it builds new rows. `listed`: it builds rows with
   * exactly the fields of its schema. `mixed`: its rows come from several inputs, whose fields may differ.
   */
  readonly fields: "kept" | "new" | "listed" | "mixed";
  /** Whether the rows are decoded from a shuffle, so that they are plain data even if the input is not. */
  readonly isDecoded: boolean;
  /** Whether the rows have the order of the step's only input. */
  readonly keepsOrder: boolean;
  /** Whether a `broadcast()` mark on the only input holds for these rows too. The step must not add rows. */
  readonly keepsBroadcast: boolean;
  /**
   * The position that the rows depend on, which an incremental run adds to a task's key. `task`: the index of
   * the task that runs the step. `writer`: the index and number of the tasks that write its shuffle. `order`:
   * only the partition that such a task writes to, if neighbouring tasks write to neighbouring partitions.
   */
  readonly position: "none" | "task" | "writer" | "order";
}

/** The members of a kind that gives a single value. */
export const givesValue: Readonly<Record<"rows" | "schema" | "types" | "size" | "keepsGroups", undefined>> = {
  rows: undefined,
  schema: undefined,
  types: undefined,
  size: undefined,
  keepsGroups: undefined,
};

/** A field of a step's rows: either its name, or a function that may only return that field, also in a tuple. */
export type FieldUse = readonly [of: number, field: string | UserFunction | undefined];
export type FieldMatch = readonly (readonly [of: number, field: string])[];

/** The uses of fields that matter if they are decimals or exact times (see `builder/exact-fields.ts`). */
export interface Operands<S> {
  /** The fields that the step sorts by or does arithmetic on. */
  readonly ordered?: readonly FieldUse[];
  /** The sets of fields that must have compatible types, such as corresponding key fields of a join. */
  readonly matched?: readonly FieldMatch[];
  /** Like `matched`, for the keys of pairs. */
  readonly matchedKeys?: readonly FieldMatch[];
  /** The step's properties with durations, converted to the unit of the field that they apply to. */
  readonly inUnits?: Partial<Omit<S, "type">>;
}

export interface TypedPlace {
  readonly steps: readonly RecordedStep[];
  typedFields(of: number): readonly string[];
  /** Returns `any` for an array, or if the type is unknown. */
  typeOf(of: number, field: string): string;
}

export interface InputsPlace {
  readonly schema: Schema | undefined;
  readonly inputs: readonly RecordedStep[];
  readonly sources: Sources;
}

export interface StepPlace {
  readonly id: number;
  readonly steps: readonly RecordedStep[];
  readonly decided: Decisions;
}

/** How a step gets its input. */
export type Needs =
  /** The step begins a stage with one task per split. */
  | { readonly type: "source"; readonly source: number }
  /** The step runs in the tasks that have the rows of the step `of`. */
  | {
      readonly type: "sameTask";
      readonly of: number;
      /** An additional input that every task of the step reads in full. */
      readonly table?: Wanted;
      /**
       * Set if the step's result depends on which rows are in one task, so that partitions must not be split.
       */
      readonly keepsTasks?: true;
    }
  /**
   * The step begins a stage that reads shuffles. Each side lists one or more exchanges. If a loop ended early
   * and some of them were skipped, the last one that was written is read.
   */
  | {
      readonly type: "shuffle";
      readonly sides: readonly (readonly Wanted[])[];
      readonly tasks: "partitions" | "one";
      /** How a large partition may be split among tasks. */
      readonly cut?: PartitionPiece["by"] | undefined;
      /** Other steps that this step runs while it reads the shuffle. */
      readonly absorbs?: readonly number[];
      /** Set if the stage calls the function of an async step. */
      readonly makesCalls?: true;
    }
  /** A value that each task computes from other values. */
  | { readonly type: "computed" }
  /** A value that each task reads from an exchange. */
  | { readonly type: "read"; readonly from: readonly Wanted[] };

/** An exchange that a step needs. */
export interface Wanted extends StepExchange {
  readonly partitions: Exchange["partitions"];
  /**
   * How rows are assigned to partitions. `ranges`: by sampled ranges of keys. `tasks`: by the task or
   * position of a row. Default: by the hash of the key.
   */
  readonly spread?: "ranges" | "tasks";
  /**
   * The number of a step that can end a loop. If it does, the exchange is skipped. Default: the `unless` of
   * the step `of`.
   */
  readonly unless?: number | undefined;
}

/**
 * Returns a shuffle of the rows of step `of`, partitioned by key. If `by` is given, the exchange belongs to
 * that step alone; otherwise several steps may share it.
 */
export function byKey(of: number, by?: number): readonly Wanted[] {
  return [{ of, ...(by === undefined ? {} : { by }), partitions: "all" }];
}

/** Returns a shuffle input that one task reads whole. */
export function inOneTask(of: number, by: number): readonly Wanted[] {
  return [{ of, by, partitions: "one" }];
}
