import { takenOf, warnJob } from "@fanfold/job";
import type { PipelineSteps } from "@fanfold/planner";
import type { Operator } from "../codegen/row-code.js";

/** Wraps an output, to warn if its rows turn out to have an exact time or a decimal whose type the plan has lost. */
export function watchingLostFields(
  { lostFields = [] }: PipelineSteps,
  name: string,
  output: Operator,
): Operator {
  let watched = lostFields.filter((each) => each.output === name);
  if (watched.length === 0) return output;
  const see = (row: unknown): void => {
    for (const lost of watched) {
      if (typeof takenOf(row, lost.field) !== lost.valueType) continue;
      warnJob({ code: "TYPE_LOST", text: lost.warning });
      watched = watched.filter((each) => each !== lost);
    }
  };
  return {
    push(row) {
      see(row);
      output.push(row);
    },
    generate(row, code) {
      code.line(`if (${code.bind(() => watched.length > 0)}()) ${code.bind(see)}(${row.code});`);
      code.pass(output, row);
    },
  };
}
