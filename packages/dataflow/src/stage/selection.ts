/** Runs the filters before a built-in mapper on columns, so that a kernel can still do the mapper's work for the rows that pass. */
import { fieldsReadBy, type Step, type StepOf } from "@fanfold/planner";
import type { RunningPlace } from "../codegen/operator.js";
import type { Operator } from "../codegen/row-code.js";
import { columnLoops } from "../codegen/row-code.js";
import type { Selection } from "../program/program.js";
import { filter } from "../steps/map.js";

/**
 * Returns whether a step is a filter that can run on columns. It must have no side effects, because a kernel
 * may leave rows to the JavaScript path, which filters them again.
 */
export function canSelect(step: Step): boolean {
  return step.type === "filter" && step.isHarmless === true && fieldsReadBy(step.run) !== undefined;
}

export function selectionOf(places: readonly RunningPlace[]): Selection {
  const stepAt = ({ id, pipeline }: RunningPlace): StepOf<"filter"> => pipeline.steps[id] as StepOf<"filter">;
  const kept = { rows: new Int32Array(0), count: 0 };
  const last: Operator = {
    push: () => undefined,
    generate(_row, code) {
      const name = code.bind(kept);
      code.line(`${name}.rows[${name}.count++] = i;`);
    },
  };
  const position = { index: 0 };
  let loopFor: ReturnType<typeof columnLoops> | undefined;
  return {
    fields: new Set(places.flatMap((at) => [...fieldsReadBy(stepAt(at).run)!])),
    select(batch) {
      if (kept.rows.length < batch.count) kept.rows = new Int32Array(batch.count);
      kept.count = 0;
      position.index = 0;
      loopFor ??= columnLoops(places.reduceRight((next, at) => filter.run!(stepAt(at), next, at), last));
      const loop = loopFor(batch);
      try {
        loop?.(batch, 0, batch.count, position);
        if (loop !== undefined) position.index = batch.count;
      } catch {
        // Stop at the row that failed. The JavaScript path gets the same error there, and reports its
        // position.
      }
      return { rows: kept.rows.subarray(0, kept.count), end: position.index };
    },
  };
}
