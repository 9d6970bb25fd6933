import type { Key } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { FieldCheck } from "../checks/field-check.js";
import { type OperatorKind, ofPairs, pairsTo } from "../codegen/operator.js";

/** These phases work on whole files, and their keys are the numbers of those. */
const roundRobin = (key: Key, partitions: number): number => (key as number) % partitions;

export const merge: OperatorKind<StepOf<"merge">> = {
  shuffle: ({ phase }) => (phase === "keys" || phase === "rewrite" ? { partitioner: roundRobin } : {}),
  write(step, emit, { task, pipeline }) {
    if (step.phase !== "changes") return ofPairs(emit);
    // Without a table, as in `testJob`, there is nothing to merge into.
    const pairOf = task.merges?.pairOf(step);
    const { newer = [] } = step.writer.table!.upsert!;
    // The builder has checked the fields that it knows.
    const { schema, mayHaveMoreFields, listed } = pipeline.steps[step.of]!;
    const isChecked = listed?.isComplete ?? (schema !== undefined && !mayHaveMoreFields);
    const probes = isChecked ? [] : [newer].flat().map((field) => ({ field, isError: false }));
    const check = new FieldCheck(task.observer, `newer of the output ${step.output}`, probes);
    return {
      push(row) {
        if (check.isOpen) check.see(row);
        if (pairOf !== undefined) emit(...pairOf(row));
      },
    };
  },
  read: (_step, next) => ({ take: pairsTo(next) }),
};
