/** Connects the stages of a merge to their table. The phases are loaded only when a task runs one. */
import type { OutputOptions, WriterSpec } from "@fanfold/job";
import { tableRoot } from "../../output/committer.js";
import { MergeColumns } from "./merge-columns.js";
import type { Workplace } from "./merge-files.js";
import type { PhaseTask, phases } from "./merge-phases.js";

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
      const [{ phases }, { MergeFiles }, { Snapshot }] = await Promise.all([
        import("./merge-phases.js"),
        import("./merge-files.js"),
        import("./snapshot.js"),
      ]);
      const root = tableRoot(out, output);
      const { version } = basis!.tables.find((table) => table.root === root)!;
      const files = new MergeFiles({ root, jobId, columns: new MergeColumns(writer) }, task);
      let loading: ReturnType<PhaseTask["snapshot"]> | undefined;
      const snapshot: PhaseTask["snapshot"] = async () => {
        if (!force && version >= 0) loading ??= Snapshot.of(root, version);
        return loading;
      };
      await phases[phase]({ ...task, files, snapshot }).finally(() => files.close());
    },
  };
}
