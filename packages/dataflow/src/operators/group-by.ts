import {
  type Aggregator,
  type AnyJob,
  aggregatesNumbers,
  composed,
  count,
  fieldsTakenBy,
  keyBy,
  partsOf,
  takenOf,
} from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { checkOfFields } from "./named-fields.js";
import type { OperatorKind, Place } from "./operator.js";
import { checkingKeys, onlyResult, shuffleOfAggregator } from "./reduce.js";
import { flatRow, getterOf, rowMaker } from "./row-literal.js";

type Step = StepOf<"groupBy">;
type AnyAggregator = Aggregator<unknown, unknown>;

export const groupBy: OperatorKind<Step> = {
  shuffle(step, at) {
    const { by, project } = aggregationOf(step, at);
    const { checks, ...shuffle } = shuffleOfAggregator(step, by, at);
    const merges = shuffle.merges === true && !aggregatesNumbers(by);
    return {
      ...shuffle,
      merges,
      ...(checks && project === undefined && { checks: { ...checks, knowsFields: true } }),
    };
  },
  mapper(step, at) {
    const { by, hasMissingKeys } = aggregationOf(step, at);
    if (hasMissingKeys || step.fields.length === 0 || !aggregatesNumbers(by)) return undefined;
    return (step.fields.length === 1
      ? keyBy(step.fields[0]!)
      : keyBy(step.fields)) as unknown as AnyJob["map"];
  },
  write(step, emit, at) {
    const label = `"${step.name}"`;
    const { project = (row: unknown): unknown => row } = aggregationOf(step, at);
    const taken = step.aggregators.flatMap(fieldsTakenBy);
    const check = checkOfFields(at, label, step.of, [...step.fields, ...taken]);
    const getters = step.fields.map(getterOf);
    const [first = (): null => null] = getters;
    return {
      push(given) {
        const row = flatRow(given, label);
        if (check.isOpen) check.see(row);
        emit(
          getters.length > 1 ? getters.map((get) => get(row) ?? null) : (first(row) ?? null),
          project(row),
        );
      },
    };
  },
  read(step, { push }, at) {
    const { fields, results } = step;
    const { by, hasMissingKeys } = aggregationOf(step, at);
    const isList = by.kind === "all";
    const make = rowMaker([
      ...fields.map((name, index) => ({
        name,
        from: 0 as const,
        field: fields.length > 1 ? index : undefined,
      })),
      ...results.map((name, index) => ({ name, from: 1 as const, field: isList ? index : undefined })),
    ]);
    if (fields.length === 0) return onlyResult(by, (result) => push(make(null, result)));
    return {
      take: checkingKeys(step.name, at, (key, result) => {
        const row = make(key, result);
        if (hasMissingKeys) {
          const nulls = (result as readonly number[])[results.length]!;
          for (let i = 0; i < fields.length; i++)
            if (row[fields[i]!] === null && (nulls & (1 << i)) === 0) row[fields[i]!] = undefined;
        }
        push(row);
      }),
    };
  },
};

interface Aggregation {
  /** Gives a list of all results, or else it is the only aggregator. */
  readonly by: AnyAggregator;
  /** Then the last result has a bit for each key field that was `null`, and not `undefined`, in some row of the group. */
  readonly hasMissingKeys: boolean;
  /** Returns the part of a row that `by` takes, if that is not the row. */
  readonly project?: (row: unknown) => unknown;
}

/** Writers and readers of the shuffle call this, and must get the same. */
function aggregationOf({ of, fields, aggregators }: Step, { id, pipeline, stage }: Place): Aggregation {
  const { schema } = pipeline.steps[of]!;
  const hasMissingKeys = fields.some((field) => schema?.get(field)?.isOptional !== false);
  if (!hasMissingKeys && aggregators.every(({ kind }) => kind === "count") && aggregators.length <= 1)
    return { by: count(), hasMissingKeys, project: () => 1 };
  const all = hasMissingKeys ? [...aggregators, nullsOf(fields)] : aggregators;
  const parts = all.flatMap(partsOf);
  const resultOf = (results: readonly unknown[]): readonly unknown[] => {
    let end = 0;
    return all.map((by) => {
      const own = results.slice(end, end + partsOf(by).length);
      end += own.length;
      return "resultOf" in by ? (by as ReturnType<typeof composed>).resultOf(own) : own[0];
    });
  };
  const by = composed(parts, resultOf);
  if (aggregatesNumbers(by) || stage.merges?.includes(id) === true) return { by, hasMissingKeys };
  // The rows travel, so each is cut down to the values that the aggregators take.
  const project = (row: unknown): unknown =>
    parts.map(({ field, of, by }) =>
      of !== undefined ? of(row) : field !== undefined ? takenOf(row, field) : by.kind === "count" ? 1 : row,
    );
  const projected = parts.map(({ by }, index) => ({
    by,
    field: undefined,
    of: (values: unknown) => (values as readonly unknown[])[index],
  }));
  return { by: composed(projected, resultOf), hasMissingKeys, project };
}

function nullsOf(fields: readonly string[]): AnyAggregator {
  const getters = fields.map(getterOf);
  const of = (row: unknown): number => {
    let bits = 0;
    for (let i = 0; i < getters.length; i++)
      if (getters[i]!(row as Readonly<Record<string, unknown>>) === null) bits |= 1 << i;
    return bits;
  };
  const or = (bits: number, more: unknown): number => bits | (more as number);
  const by: AnyAggregator = { kind: "own", initial: () => 0, add: or, merge: or, finish: (bits) => bits };
  return composed([{ field: undefined, of, by }], ([bits]) => bits);
}
