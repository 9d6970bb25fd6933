import { type AnyJob, keyBy as keyByFields, pick } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { FieldCheck } from "../checks/field-check.js";
import type { EmitFunction } from "../task/emitter.js";
import { type OperatorKind, pairsTo } from "./operator.js";

type Mapper = (row: unknown, emit: EmitFunction) => void;

export const keyBy: OperatorKind<StepOf<"keyBy">> = {
  run(step, next, at) {
    const [run, take] = [mapperOf(step), pairsTo(next)];
    if (!needsCheck(step, at.pipeline.steps[step.of]!.schema)) return { push: (row) => run(row, take) };
    const check = new FieldCheck(at.task.observer, "keyBy()", [
      { field: step.value as string, isError: false },
    ]);
    return {
      push(row) {
        if (check.isOpen) check.see(row);
        run(row, take);
      },
    };
  },
  mapper: (step, at) =>
    needsCheck(step, at.pipeline.steps[step.of]!.schema) ? undefined : (mapperOf(step) as AnyJob["map"]),
};

/** A misspelled key is refused as `undefined`. A misspelled value would pass. */
function needsCheck({ value }: StepOf<"keyBy">, schema: unknown): boolean {
  return typeof value === "string" && schema === undefined;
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
