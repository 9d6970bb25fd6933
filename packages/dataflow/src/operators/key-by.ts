import { type AnyJob, keyBy as keyByFields, pick } from "@fanfold/job";
import type { Schema, StepOf } from "@fanfold/planner";
import { FieldCheck } from "../checks/field-check.js";
import type { EmitFunction } from "../task/emitter.js";
import { type OperatorKind, pairsTo } from "./operator.js";
import { RowCode } from "./row-code.js";

type Mapper = (row: unknown, emit: EmitFunction) => void;

export const keyBy: OperatorKind<StepOf<"keyBy">> = {
  run(step, next, at) {
    const { key, value } = step;
    const [run, take] = [mapperOf(step), pairsTo(next)];
    const probes = needsCheck(step, at.pipeline.steps[step.of]!.schema)
      ? [{ field: value as string, isError: false }]
      : [];
    const check = new FieldCheck(at.task.observer, "keyBy()", probes);
    const push = (row: unknown): void => {
      if (check.isOpen) check.see(row);
      run(row, take);
    };
    return {
      push,
      generate(row, code) {
        if (typeof key !== "function" && row.cells === undefined)
          return code.line(`${code.bind(push)}(${row.code});`);
        code.check(row, check);
        const partOf = (given: NonNullable<typeof key | typeof value>): string => {
          if (typeof given === "function") return code.call(given, row);
          return typeof given === "string" ? row.cell(given).code : `[${given.map(partOf).join(", ")}]`;
        };
        const own = code.compute(partOf(key));
        const taken = value === undefined ? row : new RowCode({ variable: code.compute(partOf(value)) });
        code.pass(next, new RowCode({ pair: [own, taken] }));
      },
    };
  },
  mapper: (step, at) =>
    needsCheck(step, at.pipeline.steps[step.of]!.schema) ? undefined : (mapperOf(step) as AnyJob["map"]),
};

/** A misspelled key is refused as `undefined`. A misspelled value would pass. */
function needsCheck({ value }: StepOf<"keyBy">, schema: Schema | undefined): boolean {
  return typeof value === "string" && schema?.has(value) !== true;
}

function mapperOf({ key, value }: StepOf<"keyBy">): Mapper {
  if (typeof key !== "function")
    return (value === undefined
      ? keyByFields(key as string)
      : keyByFields(key as string, pick(value as string))) as unknown as Mapper;
  if (value === undefined) return (row, emit) => emit(key(row), row);
  const valueFrom = value as (row: unknown) => unknown;
  return (row, emit) => emit(key(row), valueFrom(row));
}
