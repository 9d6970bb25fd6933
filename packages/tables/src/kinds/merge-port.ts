/** Connects the stages of a merge to their table. The phases are loaded only when a task runs one. */
import { isFields } from "@fanfold/formats";
import type { OutputOptions } from "@fanfold/job";
import { MergeColumns } from "./merge-columns.js";
import { codeOf, type MergeStep } from "./table-code.js";
import { writerIn } from "./table-forms.js";

/** It matches `MergePort` of `dataflow`. */
export interface MergePort {
  pairOf(step: MergeStep): (row: unknown) => readonly [key: unknown, value: unknown];
  run(step: MergeStep, task: object): Promise<void>;
}

export function mergePortOf(out: string, jobId: string, options: OutputOptions): MergePort {
  return {
    pairOf: ({ output, writer }) => new MergeColumns(writerIn(options, output, writer)).changes(),
    run: async (step, task) =>
      (await codeOf(step.writer.table!)).merge!({ out, jobId, options }, step, task as never),
  };
}

/** Returns the check of a merge for each table that takes its rows without one. A row that fails it can be skipped, unlike a writer's error. */
export function tableRowChecks(options: OutputOptions): (readonly [string, (row: unknown) => void])[] {
  return (options.tables ?? []).flatMap(({ name = "part", writer }) => {
    if (writer.table === undefined || writer.table.upsert !== undefined) return [];
    const check = new MergeColumns(writerIn(options, name, writer)).changes();
    // The writer also takes pairs and single values.
    return [[name, (row: unknown) => void (isFields(row) && check(row))] as const];
  });
}
