/** Runs one phase of a merge in one task. */
import {
  counterOf,
  MergeColumns,
  type MergeStep,
  type MergingJob,
  tableRoot,
  writerIn,
} from "@fanfold/tables";
import { Snapshot } from "../log/snapshot.js";
import { MergeFiles, type Workplace } from "./merge-files.js";
import { phases } from "./merge-phases.js";
import type { PhaseTask } from "./merge-task.js";
import { layoutOf } from "./table-layout.js";

export async function runPhase(
  { out, jobId, options }: MergingJob,
  { phase, output, writer, isOrdered = false }: MergeStep,
  task: Omit<PhaseTask, "files" | "snapshot" | "skipped"> & Workplace,
): Promise<void> {
  const { basis, force, skipped } = options;
  const root = tableRoot(out, output);
  const { version } = basis!.tables.find((table) => table.root === root)!;
  const { mode } = writer.table!.upsert!;
  let loading: ReturnType<PhaseTask["snapshot"]> | undefined;
  const snapshot: PhaseTask["snapshot"] = async () => {
    if ((!force || mode !== undefined) && version >= 0) loading ??= Snapshot.of(root, version);
    return loading;
  };
  const columns = new MergeColumns(
    writerIn(options, output, writer),
    mode && layoutOf(writer, await snapshot()),
  );
  const files = new MergeFiles({ root, jobId, columns }, task);
  const count: PhaseTask["count"] = (name, rows) => task.count(counterOf(output, name), rows);
  await phases[phase as keyof typeof phases]({ ...task, count, files, snapshot, skipped, isOrdered }).finally(
    () => files.close(),
  );
}
