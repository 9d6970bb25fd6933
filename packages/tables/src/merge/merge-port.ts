/** Connects the stages of a merge to their table. The code of merges is loaded only when it is used. */
import { isFields } from "@fanfold/formats";
import { isInCatalog, type OutputOptions, type OutputTable } from "@fanfold/job";
import { counterOf, MergeColumns } from "../kinds/merge-columns.js";
import type { MergeTable, NewFile, StoredFile } from "../kinds/merge-table.js";
import { codeOf, type MergeStep } from "../kinds/table-code.js";
import { descriptionIn, writerIn } from "../kinds/table-forms.js";
import type { PublishRequest } from "../output/publish-request.js";
import type { TableMerge } from "./table-merge.js";

/** It matches `MergePort` of `dataflow`. */
export interface MergePort {
  pairOf(step: MergeStep): ((row: unknown) => readonly [key: unknown, value: unknown]) | undefined;
  run(step: MergeStep, task: object): Promise<void>;
}

export function mergePortOf(out: string, jobId: string, options: OutputOptions): MergePort {
  // A trial must not change a catalog's table.
  const isTrial = ({ output, writer }: MergeStep): boolean =>
    isInCatalog(writer) && descriptionIn(options, output) === undefined;
  return {
    pairOf: (step) =>
      isTrial(step) ? undefined : new MergeColumns(writerIn(options, step.output, step.writer)).changes(),
    async run(step, task) {
      if (isTrial(step)) return;
      const table = await (await codeOf(step.writer.table!)).merged({ out, jobId, options }, step);
      await (await import("./merge-phases.js")).runPhase(
        table,
        { ...step, skipped: options.skipped },
        task as never,
      );
    },
  };
}

/** Returns what the tasks of a merge have found. */
export async function mergeOf<Stored extends StoredFile, New extends NewFile>(
  request: PublishRequest,
  output: OutputTable,
  table: MergeTable<Stored, New>,
): Promise<TableMerge<Stored, New>> {
  return await (await import("./table-merge.js")).TableMerge.of(request, output, table);
}

/** Whether an update or a sync has found no row to change. It goes by the counters, because those outlast the job's staging. */
export function changesNoRow({ name, writer }: OutputTable, { counters }: PublishRequest): boolean {
  return (
    writer.table!.upsert?.mode !== undefined &&
    ["inserted", "updated", "deleted"].every((count) => counters[counterOf(name, count)] === 0)
  );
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
