import type { Basis } from "./basis.js";
import type { WriterSpec } from "./formats/format.js";
import type { SkippedInput } from "./formats/skipped-input.js";
import type { MarkStep } from "./marks.js";
import type { Warning } from "./warning-list.js";

/** How a job changes an existing output: it adds its files, or replaces the partitions that it writes and keeps the others. */
export type OutputMode = "append" | "replace-partitions";

export const outputModes: readonly OutputMode[] = ["append", "replace-partitions"];

/** How a job treats its output folder. Only `tables` acts on these options; the scheduler passes them on as a whole. */
export interface OutputOptions {
  /** Whether to replace an existing output. It stays in place until the new one is published. */
  readonly force: boolean;
  /** Update an existing output. */
  readonly mode?: OutputMode;
  /** Set if some outputs are tables with a transaction log, such as Delta tables. It lists the outputs of plain files too. */
  readonly tables?: readonly OutputTable[];
  /** Set if the job has an input of `newFiles()` or `newRows()`: the job's name, and absolute globs of files to read again. */
  readonly loading?: {
    readonly name: string;
    readonly reload: readonly string[];
    /** The checks that demand some of the new rows. */
    readonly checks?: readonly string[];
    /** The subfolders of plain files, each of which has its own mark; the output folder itself is `""`. Without any, the job has one mark there. */
    readonly folders?: readonly string[];
  };
  /** Set if each output takes the rows of this name and key only once. */
  readonly once?: {
    readonly name: string;
    readonly key: string;
    /** The subfolders of plain files, each of which has its own keys. Without any, the output folder has them. */
    readonly folders?: readonly string[];
    /**
     * Who can tell that a run is a repeat. `folder`: the output folder and the built-in sinks; the folder commits last, and so
     * also stands for custom sinks. `sinks`: the built-in sinks, which are all outputs.
     */
    readonly knownBy: "folder" | "sinks" | "nobody";
  };
  /** With `replace-partitions`: the values of the partition that is replaced, by column. */
  readonly partition?: Readonly<Record<string, string>>;
  /** With `replace-partitions` and without `partition`: the largest share of its rows that a partition may lose. */
  readonly maxDeleted?: number;
  /** The user's answers to refusals, such as `finish=JOB`. */
  readonly recover?: readonly string[];
  /** Set once the inputs are listed, if the job depends on the state of its outputs. */
  readonly basis?: Basis;
  /** Set for one task or sink, if the stages before it have skipped input. It is never stored. */
  readonly skipped?: SkippedInput;
}

export interface OutputTable {
  /** The subfolder of a pipeline's output; absent for a job, whose output folder is the table. */
  readonly name?: string;
  readonly writer: WriterSpec;
}

/** Picks the output's options from a larger object. */
export function outputOptionsOf(options: OutputOptions): OutputOptions {
  const { force, mode, tables, loading, once, partition, maxDeleted, recover, basis } = options;
  return {
    force,
    ...(mode && { mode }),
    ...(tables && { tables }),
    ...(loading && { loading }),
    ...(once && { once }),
    ...(partition && { partition }),
    ...(maxDeleted !== undefined && { maxDeleted }),
    ...(recover && { recover }),
    ...(basis && { basis }),
  };
}

/** Returns the advice for an output that takes no rows, because another run has brought them. A run that catches up expects that. */
export function takenWarnings(place: string, step: MarkStep | undefined): readonly Warning[] {
  if (step === undefined || step.ahead.length > 0) return [];
  const rows =
    step.key === undefined
      ? "these rows from another run"
      : `the rows of the key ${JSON.stringify(step.key)}`;
  return [{ code: "COMMIT_REPORT", text: `${place} already has ${rows}, so this run adds none there` }];
}

/** Whether the job may change an existing output. In a store, its files then go next to the old ones, with the job's id in their names. */
export function isUpdate(options: OutputOptions & { readonly incremental?: boolean | undefined }): boolean {
  const { force, incremental, mode, tables } = options;
  return force || incremental === true || mode !== undefined || tables !== undefined;
}

/** Returns the warnings of a load without new files. It runs no task, so its checks cannot notice a feed that has stopped. */
export function idleLoadWarnings({ loading, basis }: OutputOptions): readonly Warning[] {
  return (loading?.checks ?? []).map((label) => ({
    code: "INPUT_EMPTY",
    text: `The check "${label}" demands some rows, but there are no new ${basis?.load?.rows ? "rows" : "files"}.`,
  }));
}
