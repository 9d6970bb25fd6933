/** The interface that each kind of table implements. `known-tables.ts` chooses among the implementations. */

import type { RecordSourceLimits } from "@fanfold/formats";
import type { InputSpec, ScanRequest, Split } from "@fanfold/job";
import type { RecordSource } from "@fanfold/records";
import type { SplitRequest } from "../input/plan-splits.js";
import type { Cursor } from "../input/position-load.js";

/** One input of a job. */
export interface TableInput<Spec = InputSpec> {
  /** Absolute paths, globs or locations in a store. Only listing needs them. */
  readonly inputs: readonly string[];
  readonly reader: Spec;
  /** The listing may leave out files in which no row meets these conditions. */
  readonly where?: ScanRequest["where"];
  readonly columns?: ScanRequest["columns"];
  readonly selection?: SplitRequest["selection"];
  /** Set for an input of `newRows()` in a load. Without it, all rows are read. */
  readonly cursor?: Cursor | undefined;
}

export interface SplitOptions extends Partial<Omit<SplitRequest, "inputs" | "reader" | "where">> {
  /** Parameters of the run, for sources. */
  readonly params?: unknown;
}

/**
 * The splits of each input that the job's own code has already listed in another process; `null` for the
 * other inputs.
 */
export type KnownSplits = readonly (readonly Split[] | null)[];

export interface Table {
  /** Estimates the size on the client, quickly. It never fails: a bad input is reported by the worker, which may see other files. */
  statistics(asksStores?: boolean): Promise<{ readonly bytes?: number }>;
  /**
   * Lists the table, once per job. The splits alone determine the rows, so every attempt reads the same ones.
   */
  splits(options: SplitOptions): Promise<Split[]>;
  read(request: RecordSourceLimits): RecordSource;
  /** Describes the format of a split's first file, for `explain`. */
  describe(split: Split, request: ScanRequest): Promise<string | undefined>;
}
