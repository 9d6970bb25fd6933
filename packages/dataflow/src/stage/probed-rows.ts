import type { PipelineSteps } from "@fanfold/planner";
import { dataOf, IdentityProbe } from "../checks/identity-probe.js";
import type { Operator } from "../codegen/row-code.js";

/** Returns an operator that looks at the fields which a step's functions compare; undefined if there are none. */
export function probingRows(pipeline: PipelineSteps, step: number): Operator | undefined {
  // A join shows its pairs to a probe of its own.
  const probe = pipeline.steps[step]!.type === "joinOn" ? undefined : new IdentityProbe(pipeline, step);
  if (probe?.isOpen !== true) return undefined;
  const { fields } = probe;
  const push = (row: unknown): void => {
    if (probe.isOpen) probe.see((field) => dataOf(row, field));
  };
  return {
    push,
    generate: (row, code) =>
      code.line(`if (${code.bind(probe)}.isOpen) ${code.bind(push)}(${code.part(row, fields)});`),
  };
}
