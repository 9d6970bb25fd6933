/** Connects the stages of a merge to their table. The phases are loaded only when a task runs one. */
import type { OutputOptions, WriterSpec } from "@fanfold/job";
import { tableRoot } from "../../output/committer.js";
import { counterOf, MergeColumns } from "./merge-columns.js";
import type { Workplace } from "./merge-files.js";
import type { phases } from "./merge-phases.js";
import type { PhaseTask } from "./merge-task.js";

interface MergeStep {
  readonly phase: keyof typeof phases;
  readonly output: string;
  readonly writer: WriterSpec;
}

/** It matches `MergePort` of `dataflow`. */
export interface MergePort {
  pairOf(step: MergeStep): (row: unknown) => readonly [key: unknown, value: unknown];
  run(step: MergeStep, task: Omit<PhaseTask, "files" | "snapshot"> & Workplace): Promise<void>;
}

export function mergePortOf(out: string, jobId: string, { basis, force }: OutputOptions): MergePort {
  return {
    pairOf: ({ writer }) => new MergeColumns(writer).changes(),
    async run({ phase, output, writer }, task) {
      const [{ phases }, { MergeFiles }, { Snapshot }, { layoutOf }] = await Promise.all([
        import("./merge-phases.js"),
        import("./merge-files.js"),
        import("./snapshot.js"),
        import("./table-layout.js"),
      ]);
      const root = tableRoot(out, output);
      const { version } = basis!.tables.find((table) => table.root === root)!;
      const { mode } = writer.table!.upsert!;
      let loading: ReturnType<PhaseTask["snapshot"]> | undefined;
      const snapshot: PhaseTask["snapshot"] = async () => {
        if ((!force || mode !== undefined) && version >= 0) loading ??= Snapshot.of(root, version);
        return loading;
      };
      const columns = new MergeColumns(writer, mode && layoutOf(writer, await snapshot()));
      const files = new MergeFiles({ root, jobId, columns }, task);
      const count: PhaseTask["count"] = (name, rows) => task.count(counterOf(output, name), rows);
      await phases[phase]({ ...task, count, files, snapshot }).finally(() => files.close());
    },
  };
}
