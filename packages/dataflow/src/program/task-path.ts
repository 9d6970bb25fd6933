/** The way of a task's records, as `taskPathOf` has chosen it. Feeds, buffers and operators only follow it. */
import type { NumericFold } from "@fanfold/records";

export interface TaskPath {
  /** How the records of a split reach the job's code. */
  readonly map: MapPath;
  /** Whether a batch of columns runs through a generated loop, without an object for each row. */
  readonly hasColumnLoops: boolean;
  /**
   * The work of a task that reads a shuffle: aggregate numbers in a kernel's table; pass pairs on undecoded;
   * or call the job's code with each key.
   */
  readonly reduce: "numbers" | "undecoded" | "groups" | "nothing";
  /** Whether the sums of a combiner are finished in a kernel's table, before a reducer of another kind. */
  readonly hashesSums: boolean;
  /** The form in which steps get the whole rows of a shuffle, as of a sort. */
  readonly decode: "objects" | "columns";
  /** Whether generated code writes to the buffers of the exchanges, instead of calling `emit`. */
  readonly encodesDirectly: boolean;
  /** Whether numbers are aggregated as they are emitted, and not only when the buffer is sorted. */
  readonly hasNumberTable: boolean;
  /** Whether generated code passes columns to the writers of outputs. */
  readonly writesColumns: boolean;
  /** The reason why the job has no faster path. */
  readonly obstacle: Obstacle | undefined;
}

export type MapPath =
  | KernelPath
  /** `map` is called with each record. With `isNumbered`, a word that it emits as the key needs no look-up. */
  | { readonly kind: "records"; readonly isNumbered?: boolean };

/** The names of the input fields from which a kernel builds a pair's key and value. */
export interface PairFields {
  readonly keys: readonly string[];
  readonly isTuple: boolean;
  /** Without it, the value is the constant 1. */
  readonly value: string | undefined;
}

export type KernelPath =
  /** A kernel counts words in the bytes of the input. */
  | { readonly kind: "words" }
  /** A kernel parses the declared fields from the input bytes and aggregates them in the same pass. */
  | { readonly kind: "fields"; readonly pair: PairFields; readonly fold: NumericFold }
  /** A kernel parses the declared fields from the input bytes and builds key-value pairs from them. */
  | { readonly kind: "pairs"; readonly pair: PairFields }
  /** Fixed-size records are copied without being parsed. */
  | { readonly kind: "fixedRecords" };

/** Something in a job that prevents a faster path. */
export type Obstacle =
  /** `map` is the user's own function, not a built-in mapper. */
  | "map"
  /** The job's own `partitioner` or `groupBy` function must be called for each key. */
  | "partitioner"
  | "groupBy"
  /** Some fields come from the folder names of a partitioned table. */
  | "folders"
  /** The regular expression for words is not just a repeated character class, such as `[a-z]+`. */
  | "pattern"
  | "undeclaredFields"
  | "repeatedField"
  | "bigint"
  /** Kernels cannot check dates, so they would miss a bad record even if the job does not use the field. */
  | "dates"
  /** The CSV options, such as the quote or escape character, are not supported by kernels. */
  | "cells"
  /** The job skips bad records, so it must process records one at a time to be able to undo a failed one. */
  | "skipping";
