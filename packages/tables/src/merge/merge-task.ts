/** A task of a merge, and the values that its phases pass on. */
import type { MergeCounts, SkippedInput } from "@fanfold/job";
import type { Absence } from "../kinds/absent-fields.js";
import type { Row } from "../kinds/merge-columns.js";
import type { MergeFile, NewFile } from "../kinds/merge-table.js";
import type { KeySummary } from "./key-summary.js";
import type { MergeFiles } from "./merge-files.js";

export interface PhaseTask {
  readonly groups: Iterable<readonly [key: unknown, values: Iterable<unknown>]>;
  emit(key: unknown, value: unknown): void;
  count(name: string, rows: number): void;
  readonly index: number;
  readonly partitions: number;
  rest(): Promise<void> | undefined;
  readonly files: MergeFiles;
  /** Whether the later of two changes with equal `newer` wins. */
  readonly isOrdered?: boolean;
  readonly skipped: SkippedInput | undefined;
}

/** The result of one task of the first phase. */
export interface Changes {
  readonly index: number;
  readonly files: readonly NewFile[];
  readonly summary: Summary;
}

/** A result of the last phase. `kept` are the files that hold the remaining rows of `file`, and is absent if all remain. */
export type Outcome =
  | { readonly summary: Summary }
  | { readonly counts: Partial<MergeCounts> }
  // The table has rows that a sync lacks, whether it deletes them or not.
  | { readonly lacksRows: true }
  // The absent fields that lose stored values.
  | { readonly erased: readonly number[] }
  | { readonly file: MergeFile; readonly kept?: readonly NewFile[] };

/** An outcome on its way to the last phase, with the number of its file. Outcomes that cannot lose rows have the number 0. */
export type Numbered = readonly [number: number, outcome: Outcome];

export interface Summary extends KeySummary {
  /** The job's values of `within`. */
  readonly groups?: KeySummary;
  /** The optional fields that no row has; unset if all rows are deletions. */
  readonly absent?: readonly Absence[];
  readonly skipped?: SkippedInput;
}

/** The part of a row that an update, a sync or `combine` needs. A deletion has none. */
export interface Content {
  /** Equal for rows with equal values in the job's columns. */
  readonly digest: string;
  /** Set for `within`, if the row may be in one of the job's groups. */
  readonly group?: string;
  /** Set if the new row is made of both. */
  readonly row?: Row;
}

export type Place = readonly [
  file: number,
  row: number,
  isStored: boolean,
  rank: unknown,
  content?: Content | undefined,
  atRisk?: readonly number[],
];

export const rowsPerRest = 256;
