/** The operators of `select` and `withFields`. */

import { isDeepStrictEqual } from "node:util";
import { aggregatorOfField, copyOf, fieldOf } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { checkMask, copiableRow } from "../codegen/instance-rows.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind } from "../codegen/operator.js";
import { newRowsTo, staysOwn } from "../codegen/own-rows.js";
import { Code, type Operator, RowCode } from "../codegen/row-code.js";
import { copied, extenderOf, flatRow, getterOf, rowMaker } from "../codegen/row-literal.js";
import { settled } from "./map.js";

export const select: OperatorKind<StepOf<"select">> = {
  run({ of, fields }, next, at) {
    const make = rowMaker(copied(fields, 0));
    const check = checkOfFields(at, "select()", of, fields);
    return {
      push(row) {
        if (check.isOpen) check.see(row);
        next.push(make(flatRow(row, "select()")));
      },
      generate(row, code) {
        code.flat(row, "select()", check);
        code.pass(next, new RowCode({ cells: new Map(fields.map((field) => [field, row.cell(field)])) }));
      },
    };
  },
};

export const withFields: OperatorKind<StepOf<"withFields">> = {
  run({ of, fields, runs, side, hoistedFor, dropsChanges }, next, at) {
    if (dropsChanges && at.pipeline.steps[at.id]!.mayModify) return droppingChanges(fields, runs, next);
    const [sides, { context }] = [at.sides(side), at];
    const labels = fields.map((field) => aggregatorOfField(field) ?? "withFields");
    const makers = extenderOf(`${labels[0] ?? "withFields"}()`, fields, !at.pipeline.steps[at.id]!.mayModify);
    const named = (hoistedFor ?? []).map((name) => ({ name, get: getterOf(name) }));
    const values: unknown[] = [];
    // A grouping takes only the fields that it names, and reads them from the instance.
    const converts = hoistedFor === undefined && !at.pipeline.steps[of]!.isPlain;
    const pass = newRowsTo(next);
    const resultsOf = (row: RowCode, code: Code): readonly string[] =>
      runs.map((run, n) =>
        code.compute(
          `${code.bind(settled)}(${code.call(run, row, sides, context)}, ${JSON.stringify(labels[n])})`,
        ),
      );
    const assigning = (): Operator["pushOwn"] => {
      const code = new Code();
      for (const [n, result] of resultsOf(new RowCode({ variable: "row" }), code).entries())
        code.line(`row[${JSON.stringify(fields[n])}] = ${result};`);
      code.line(`${code.bind(next.pushOwn ?? next.push)}(row);`);
      return code.toFunction("row");
    };
    const push = (row: unknown): void => {
      const make = makers.of(row);
      for (let i = 0; i < runs.length; i++) values[i] = settled(runs[i]!(row, sides, context), labels[i]!);
      const plain = converts ? copiableRow(row) : row;
      if (plain !== row)
        for (const [n, name] of fields.entries()) checkMask(name, row as object, plain as object, values[n]);
      const made = (plain === row ? make : makers.of(plain))(plain, values);
      for (const { name, get } of named) {
        const inherited = get(made) === undefined ? fieldOf(row as object, name) : undefined;
        if (inherited !== undefined) made[name] = inherited;
      }
      pass(made);
    };
    return {
      push,
      pushOwn: staysOwn(runs) && !fields.some((field) => field in Object.prototype) ? assigning() : undefined,
      generate(row, code) {
        const names = row.cells?.keys();
        if (names === undefined) return code.line(`${code.bind(push)}(${row.code});`);
        const results = resultsOf(row, code);
        const cells = new Map([...names].map((name) => [name, row.cell(name)]));
        for (const [index, field] of fields.entries()) cells.set(field, { code: results[index]! });
        code.pass(next, new RowCode({ cells }));
      },
    };
  },
};

/** The functions get the row itself until one has changed it, because they may look it up by its identity. */
function droppingChanges(
  fields: readonly string[],
  runs: StepOf<"withFields">["runs"],
  next: Operator,
): Operator {
  const label = `${aggregatorOfField(fields[0]!)}()`;
  const [copiers, makers] = [extenderOf(label, []), extenderOf(label, fields)];
  return {
    push(row) {
      const kept = copyOf(copiers.of(row)(row));
      const values = runs.map((run, n) => {
        const given = n === 0 || isDeepStrictEqual({ ...(row as object) }, { ...kept }) ? row : copyOf(kept);
        return settled((run as (row: unknown) => unknown)(given), aggregatorOfField(fields[n]!)!);
      });
      next.push(makers.of(kept)(kept, values));
    },
  };
}
