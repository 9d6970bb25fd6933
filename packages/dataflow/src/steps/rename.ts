/** The operators of `rename` and `drop`. */
import { FanfoldError, generated } from "@fanfold/job";
import { fieldsReadBy, renamedFields, type Step, type StepOf } from "@fanfold/planner";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind } from "../codegen/operator.js";
import { newRowsTo } from "../codegen/own-rows.js";
import { RowCode } from "../codegen/row-code.js";
import { ByFields, reshaper } from "../codegen/row-literal.js";

export const rename: OperatorKind<StepOf<"rename" | "drop">> = {
  run(step, next, at) {
    const label = `${step.type}()`;
    const named = step.isPrefix ? [] : step.fields;
    const check = checkOfFields(at, label, step.of, named);
    const sourcesOf = (names: Iterable<string>): readonly (readonly [name: string, field: string])[] => {
      try {
        return [...renamedFields(step, names)];
      } catch (thrown) {
        throw new FanfoldError("USER_CODE_FAILED", `${label}: ${(thrown as Error).message}`, {
          details: { function: "map", retry: "never" },
        });
      }
    };
    const inOrder = plannedOrder(step, at.pipeline.steps);
    const makers = new ByFields(label, (names, isCommon) =>
      reshaper(
        sourcesOf(inOrder(names)).map(([name, field]) => ({ name, from: 0, field })),
        { named },
        isCommon,
      ),
    );
    const pass = newRowsTo(next);
    const push = (row: unknown): void => {
      if (check.isOpen) check.see(row);
      pass(makers.of(row)(row));
    };
    return {
      push,
      generate(row, code) {
        const { cells } = row;
        // Use `push` if the fields are unknown or a new name clashes with one of them, so that the clash
        // fails only when a row arrives.
        if (cells === undefined || step.names.some((name) => cells.has(name) && !step.fields.includes(name)))
          return code.line(`${code.bind(push)}(${row.code});`);
        code.check(row, check);
        const renamed = sourcesOf(cells.keys()).map(([name, field]) => [name, row.cell(field)] as const);
        code.pass(next, new RowCode({ cells: new Map(renamed) }));
      },
    };
  },
};

/**
 * An object lists a field such as `2026` first, wherever it was added. Generated code has no object between its steps,
 * so such a field keeps its planned place when it is renamed. Returns the function that gives the same order without
 * generated code.
 */
function plannedOrder(
  { of, fields }: StepOf<"rename" | "drop">,
  steps: readonly Step[],
): (names: readonly string[]) => readonly string[] {
  const isNeeded =
    fields.some((field) => /^\d+$/.test(field)) && givesCells(steps, of) && !generated("return true;");
  if (!isNeeded) return (names) => names;
  const planned = [...(steps[of]!.schema?.keys() ?? [])];
  return (names) =>
    names.every((name) => planned.includes(name)) ? planned.filter((name) => names.includes(name)) : names;
}

/** Whether generated code passes on the fields of a step's rows without creating an object. */
function givesCells(steps: readonly Step[], id: number): boolean {
  const step = steps[id]!;
  if (step.type === "filter") return fieldsReadBy(step.run) !== undefined && givesCells(steps, step.of);
  if (step.type === "withFields" || step.type === "rename" || step.type === "drop")
    return givesCells(steps, step.of);
  return ["input", "select", "groupBy", "joinOn"].includes(step.type);
}
