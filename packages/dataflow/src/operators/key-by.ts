import { type AnyJob, keyBy as keyByFields, mapperSpecOf, pick } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { FieldCheck, type Probe } from "../checks/field-check.js";
import type { EmitFunction } from "../task/emitter.js";
import { type OperatorKind, type Place, pairsTo } from "./operator.js";
import { RowCode } from "./row-code.js";

type Mapper = (row: unknown, emit: EmitFunction) => void;

export const keyBy: OperatorKind<StepOf<"keyBy">> = {
  run(step, next, at) {
    const { key, value } = step;
    const [run, take] = [mapperOf(step), pairsTo(next)];
    const check = new FieldCheck(at.task.observer, "keyBy()", probesOf(step, at));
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
          typeof given === "string" ? `${partOf(given)} ?? null` : partOf(given);
        const own = code.compute(keyOf(key));
        const taken = value === undefined ? row : new RowCode({ variable: code.compute(partOf(value)) });
        code.pass(next, new RowCode({ pair: [own, taken] }));
      },
    };
  },
  mapper: (step, at) => (probesOf(step, at).length > 0 ? undefined : (mapperOf(step) as AnyJob["map"])),
};

/** A misspelled key would put all rows in one group. Released versions accept a misspelled value, so that is only a warning. */
function probesOf({ of, key, value }: StepOf<"keyBy">, { pipeline }: Place): readonly Probe[] {
  const { schema, isSparse = false } = pipeline.steps[of]!;
  const probes = [
    ...(typeof key === "function" ? [] : [key].flat()).map((field) => ({ field, isError: !isSparse })),
    ...(typeof value === "string" ? [{ field: value, isError: false }] : []),
  ];
  return probes.filter(({ field }) => schema?.has(field) !== true);
}

/** Returns a built-in mapper that gives `null` for a missing field of the key. Kernels leave such rows to it. */
function withNulls(map: Mapper): Mapper {
  let take: EmitFunction;
  const orNull = (part: unknown): unknown => part ?? null;
  const { isTuple } = mapperSpecOf(map as AnyJob["map"]) as { readonly isTuple: boolean };
  const emit: EmitFunction = (key, value) =>
    take(isTuple ? (key as unknown[]).map(orNull) : (key ?? null), value);
  const mapper: Mapper = (row, given) => {
    take = given;
    map(row, emit);
  };
  return Object.assign(mapper, map);
}

function mapperOf({ key, value }: StepOf<"keyBy">): Mapper {
  if (typeof key !== "function")
    return withNulls(
      (value === undefined
        ? keyByFields(key as string)
        : keyByFields(key as string, pick(value as string))) as unknown as Mapper,
    );
  if (value === undefined) return (row, emit) => emit(key(row), row);
  const valueFrom = value as (row: unknown) => unknown;
  return (row, emit) => emit(key(row), valueFrom(row));
}
