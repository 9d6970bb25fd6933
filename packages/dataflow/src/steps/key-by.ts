import { type AnyJob, keyBy as keyByFields, pick } from "@fanfold/job";
import { columnsOfStep, elsewhereOf, kindOf, type Schema, type StepOf } from "@fanfold/planner";
import { FieldCheck } from "../checks/field-check.js";
import { type OperatorKind, type Place, pairsTo } from "../codegen/operator.js";
import { RowCode } from "../codegen/row-code.js";
import type { EmitFunction } from "../program/emitter.js";

type Mapper = (row: unknown, emit: EmitFunction) => void;

export const keyBy: OperatorKind<StepOf<"keyBy">> = {
  run(step, next, at) {
    const { key, value } = step;
    const givesNull = !at.task.skipsBadRecords && groupsByOptional(step, at);
    const [run, take] = [mapperOf(step), givesNull ? withNulls(step, pairsTo(next)) : pairsTo(next)];
    const probes = needsCheck(step, at.pipeline.steps[step.of]!.schema)
      ? [{ field: value as string, isError: false }]
      : [];
    const check = new FieldCheck(at.task.observer, "keyBy()", probes, (field) =>
      elsewhereOf(at.pipeline, step.of, field),
    );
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
          return typeof given === "string" ? row.cell(given).code : `[${given.map(keyOf).join(", ")}]`;
        };
        const keyOf = (given: typeof key): string =>
          givesNull && typeof given === "string" ? `${partOf(given)} ?? null` : partOf(given);
        const own = code.compute(keyOf(key));
        const taken = value === undefined ? row : new RowCode({ variable: code.compute(partOf(value)) });
        code.pass(next, new RowCode({ pair: [own, taken] }));
      },
    };
  },
  mapper: (step, at) =>
    needsCheck(step, at.pipeline.steps[step.of]!.schema) || groupsByOptional(step, at)
      ? undefined
      : (mapperOf(step) as AnyJob["map"]),
};

/**
 * Whether the field that is used as the value must be checked. A misspelled key field fails anyway, because
 * `undefined` is not a valid key, but a misspelled value field would go unnoticed.
 */
function needsCheck({ value }: StepOf<"keyBy">, schema: Schema | undefined): boolean {
  return typeof value === "string" && schema?.has(value) !== true;
}

/**
 * Whether a missing key field should become `null`. That is the case if a key field is declared as optional,
 * and the pairs go only to grouping steps.
 * In other jobs, user code can see the `undefined`, or the row is skipped as a bad record, and that behavior
 * must be kept.
 */
function groupsByOptional({ of, key }: StepOf<"keyBy">, { id, pipeline }: Place): boolean {
  if (typeof key === "function") return false;
  const [fields, { schema }] = [[key].flat(), pipeline.steps[of]!];
  const isDeclared = (field: string): boolean =>
    columnsOfStep(pipeline, of).some(({ name }) => name === field);
  return (
    fields.some((field) => schema?.get(field)?.isOptional === true) &&
    fields.every(isDeclared) &&
    !pipeline.outputs.some((output) => output.of === id) &&
    pipeline.steps.every(
      (step) => step.type === "reduce" || step.type === "groups" || !kindOf(step).inputs(step).includes(id),
    )
  );
}

function withNulls({ key: fields }: StepOf<"keyBy">, take: EmitFunction): EmitFunction {
  if (typeof fields === "string") return (key, value) => take(key ?? null, value);
  return (key, value) =>
    take(
      (key as unknown[]).map((part) => part ?? null),
      value,
    );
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
