import type { WriterSpec } from "@fanfold/job";
import { type PipelineSteps, timeChangeOf } from "@fanfold/planner";
import { type Operator, RowCode } from "../codegen/row-code.js";
import { timeConverter } from "../program/converted-times.js";

/** Wraps an output, to give it the exact times of the step `of` in the units that its writer declares. */
export function convertingTimes(
  next: Operator,
  pipeline: PipelineSteps,
  { of, writer }: { readonly of: number; readonly writer: WriterSpec },
): Operator {
  const change = timeChangeOf(pipeline, of, writer);
  if (change?.kind !== "struct") return next;
  const convert = timeConverter(change);
  const push = (row: unknown): void => next.push(convert(row));
  return {
    ...(next.end && { end: next.end }),
    push,
    generate(row, code) {
      if (row.cells === undefined) return code.line(`${code.bind(push)}(${row.code});`);
      const cells = new Map(row.cells);
      for (const [name, part] of change.fields) {
        const cell = cells.get(name);
        if (cell !== undefined)
          cells.set(name, { code: code.compute(`${code.bind(timeConverter(part))}(${cell.code})`) });
      }
      code.pass(next, new RowCode({ cells }));
    },
  };
}
