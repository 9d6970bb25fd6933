import type { WriterSpec } from "./formats/format.js";

/** How a job changes an existing output: it adds its files, or replaces the partitions that it writes and keeps the others. */
export type OutputMode = "append" | "replace-partitions";

export const outputModes: readonly OutputMode[] = ["append", "replace-partitions"];

/** How a job treats its output folder. Only `tables` acts on these options; the scheduler passes them on as a whole. */
export interface OutputOptions {
  /** Whether to replace an existing output. It stays in place until the new one is published. */
  readonly force: boolean;
  /** Update an existing output. */
  readonly mode?: OutputMode;
  /** Set if the outputs are tables with a transaction log, such as Delta tables. */
  readonly tables?: readonly OutputTable[];
}

export interface OutputTable {
  /** The subfolder of a pipeline's output; absent for a job, whose output folder is the table. */
  readonly name?: string;
  readonly writer: WriterSpec;
}

/** Picks the output's options from a larger object. */
export function outputOptionsOf({ force, mode, tables }: OutputOptions): OutputOptions {
  return { force, ...(mode && { mode }), ...(tables && { tables }) };
}

/** Whether the job's files go next to those of earlier jobs, and so need the job's id in their names. */
export function isUpdate({ mode, tables }: OutputOptions): boolean {
  return mode !== undefined || tables !== undefined;
}
