/** `select` and `withFields`. */
import type { StepOf } from "@fanfold/planner";
import { settled } from "./map.js";
import { checkOfFields } from "./named-fields.js";
import type { OperatorKind } from "./operator.js";
import { ByFields, copied, flatRow, rowMaker } from "./row-literal.js";

export const select: OperatorKind<StepOf<"select">> = {
  run({ of, fields }, { push }, at) {
    const make = rowMaker(copied(fields, 0));
    const check = checkOfFields(at, "select()", of, fields);
    return {
      push(row) {
        if (check.isOpen) check.see(row);
        push(make(flatRow(row, "select()")));
      },
    };
  },
};

export const withFields: OperatorKind<StepOf<"withFields">> = {
  run({ fields, runs, side }, { push }, at) {
    const [sides, { context }] = [at.sides(side), at.task];
    const makers = new ByFields("withFields()", (names) =>
      rowMaker(
        [...new Set([...names, ...fields])].map((name) =>
          fields.includes(name)
            ? { name, from: 1, field: fields.indexOf(name) }
            : { name, from: 0, field: name },
        ),
      ),
    );
    const values: unknown[] = [];
    return {
      push(row) {
        const make = makers.of(row);
        for (let i = 0; i < runs.length; i++)
          values[i] = settled(runs[i]!(row, sides, context), "withFields");
        push(make(row, values));
      },
    };
  },
};
