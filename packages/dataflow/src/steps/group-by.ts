import {
  type Aggregator,
  type AggregatorPart,
  type AnyJob,
  aggregatesNumbers,
  composed,
  count,
  Decimal,
  digitsOf,
  fieldsTakenBy,
  hasPlainDays,
  isComposition,
  isDecimalType,
  keyBy,
  partsOf,
  partsWithin,
  pick,
  takenOf,
  thrownInField,
} from "@fanfold/job";
import { columnsOfStep, fieldsOfAggregators, type StepOf } from "@fanfold/planner";
import { compiledAggregator } from "../aggregate/compiled-aggregator.js";
import { PartialGroups } from "../aggregate/partial-groups.js";
import { KeyCheck } from "../checks/key-check.js";
import { Observer } from "../checks/observer.js";
import { addCode, isNullOrDay } from "../codegen/grouping-code.js";
import { checkKeyField, checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, Place } from "../codegen/operator.js";
import type { Operator } from "../codegen/row-code.js";
import { type Cell, rowPusher } from "../codegen/row-code.js";
import { type FieldValues, flatRow, getterOf } from "../codegen/row-literal.js";
import { asDay } from "./day-keys.js";
import { onlyResult, shuffleOfAggregator } from "./reduce.js";

type Step = StepOf<"groupBy">;
type AnyAggregator = Aggregator<unknown, unknown>;

export const groupBy: OperatorKind<Step> = {
  shuffle(step, at) {
    const { by, project, field, merges = false } = aggregatorOf(step, at);
    const { checks, ...shuffle } = shuffleOfAggregator(step, by, at);
    return {
      ...shuffle,
      merges,
      ...(checks &&
        (project === undefined || (by.kind === "sum" && field === undefined)) && {
          checks: { ...checks, knowsFields: true },
        }),
    };
  },
  /**
   * Runs the step without a shuffle. This is used when the rows come from a `groupBy` with the same fields,
   * so that each row is a whole group.
   */
  run(step, given, at) {
    const [{ fields, results, aggregators }, next] = [step, withDecimalZeros(step, given, at)];
    const [getters, compiled] = [fields.map(getterOf), aggregators.map(compiledAggregator)];
    const sources = [...fields, ...results].map((name, field) => ({ name, from: 0 as const, field }));
    const push = rowPusher(sources, next);
    return {
      push(row) {
        const cells = getters.map((get) => get(row as FieldValues));
        for (const by of compiled) cells.push(by.finish(by.add(by.initial() as never, row) as never));
        push(cells, undefined);
      },
    };
  },
  mapper(step, at) {
    const { by, hasMissingKeys, project, field, merges } = aggregatorOf(step, at);
    if (merges || hasMissingKeys || step.fields.length === 0 || !aggregatesNumbers(by)) return undefined;
    const key = (step.fields.length === 1 ? step.fields[0]! : step.fields) as string;
    if (project === undefined || by.kind === "count") return keyBy(key) as unknown as AnyJob["map"];
    return field === undefined ? undefined : (keyBy(key, pick(field)) as unknown as AnyJob["map"]);
  },
  write(step, emit, at, exchange) {
    const label = `"${step.name}"`;
    const { project, hasMissingKeys } = aggregatorOf(step, at);
    const groups = at.task.direct[at.stage.exchanges.indexOf(exchange)];
    const taken = step.aggregators.flatMap(fieldsTakenBy);
    const ranks = step.aggregators
      .flatMap(partsWithin)
      .flatMap(({ field, original }) =>
        typeof original?.by.rank === "string" ? { field: original.by.rank, within: field } : [],
      );
    const check = checkOfFields(at, label, step.of, [...step.fields, ...taken], ranks);
    const getters = step.fields.map((field) => {
      const get = getterOf(field);
      return (row: FieldValues) => checkKeyField(get(row), label, field);
    });
    const [first = (): null => null] = getters;
    return {
      push(given) {
        const row = flatRow(given, label);
        if (check.isOpen) check.see(row);
        emit(
          getters.length > 1 ? getters.map((get) => get(row) ?? null) : (first(row) ?? null),
          project === undefined ? row : project(row),
        );
      },
      generate(row, code) {
        code.flat(row, label, check);
        const cells = step.fields.map((field): Cell => {
          const cell = row.cell(field);
          if (cell.isScalar === true || cell.source?.kind.isDictionary === true) return cell;
          const [part, given] = [code.compute(cell.code), [label, field].map((name) => code.bind(name))];
          code.line(
            `if (typeof ${part} === "object") ${code.bind(checkKeyField)}(${part}, ${given.join()});`,
          );
          return { code: part };
        });
        const parts = cells.map((cell) => `${cell.code} ?? null`);
        const keyCode = parts.length > 1 ? `[${parts.join(", ")}]` : (parts[0] ?? "null");
        if (groups instanceof PartialGroups) {
          const own = { parts: step.aggregators.flatMap(partsOf), isProjected: project !== undefined };
          return addCode(groups, { ...own, cells, key: keyCode, hasMissingKeys, row }, code);
        }
        const key = code.compute(keyCode);
        const used = fieldsOfAggregators(step.aggregators);
        const value = code.part(row, used && hasMissingKeys ? new Set([...used, ...step.fields]) : used);
        code.line(`${code.bind(emit)}(${key}, ${project ? `${code.bind(project)}(${value})` : value});`);
      },
    };
  },
  read(step, given, at) {
    const [{ fields, results }, next] = [step, withDecimalZeros(step, given, at)];
    const { by, hasMissingKeys } = aggregatorOf(step, at);
    const isList = by.kind === "all";
    const sources = [
      ...fields.map((name, index) => ({
        name,
        from: 0 as const,
        field: fields.length > 1 ? index : undefined,
      })),
      ...results.map((name, index) => ({ name, from: 1 as const, field: isList ? index : undefined })),
    ];
    const push = rowPusher(sources, next);
    if (fields.length === 0) return onlyResult(by, (result) => push(null, result));
    const isSampled = hasSampledKeys(at.pipeline, step.of, fields);
    const restored = (part: unknown, index: number, result: unknown): unknown => {
      if (typeof part !== "object") return part;
      if (!hasMissingKeys) return part ?? (isSampled ? undefined : null);
      return (result as readonly unknown[])[results.length + index] === 0 ? (part ?? undefined) : asDay(part);
    };
    // The types of identities are not those of the user's values, so nobody is told of a mixture.
    const observer = at.pipeline.steps[step.of]!.type === "identities" ? new Observer() : at.task.observer;
    const keys = new KeyCheck(observer, `"${step.name}"`, "group");
    return {
      take(key, result) {
        keys.see(key);
        const parts = key as readonly unknown[];
        if (fields.length === 1) push(restored(key, 0, result), result);
        else
          push(
            parts.some((part) => typeof part === "object")
              ? parts.map((part, n) => restored(part, n, result))
              : key,
            result,
          );
      },
    };
  },
};

/** The sum of no values is the number 0. In a column that is known to hold decimals, it must equal their zero. */
function withDecimalZeros({ results }: Step, next: Operator, { pipeline, id }: Place): Operator {
  const zeros = columnsOfStep(pipeline, id).flatMap(({ name, type, isDecimal }) =>
    isDecimal === true && isDecimalType(type) && results.includes(name)
      ? [[name, new Decimal(0n, digitsOf(type).scale)] as const]
      : [],
  );
  if (zeros.length === 0) return next;
  return {
    push(given) {
      const row = given as Record<string, unknown>;
      for (const [name, zero] of zeros) if (row[name] === 0) row[name] = zero;
      next.push(row);
    },
  };
}

interface StepAggregator {
  /**
   * The aggregator to run. It is either the step's only aggregator, or a combination of all of them that
   * returns a list of their results.
   */
  readonly by: AnyAggregator;
  /**
   * Whether a key field may be missing or a day. `null` and `undefined` fall into the same group, and so do a day and a plain `Date`.
   * The results then end with one extra count per key field: the number of the group's rows in which it is `null` or a day.
   */
  readonly hasMissingKeys: boolean;
  /**
   * Whether map tasks shuffle partial aggregates. These are the states of `by`, except that a part without a
   * `merge` function sends the list of its input values.
   */
  readonly merges?: boolean;
  /** The name of the field that `project` returns, if it simply reads one field. */
  readonly field?: string | undefined;
  /** Returns the part of a row that the aggregator `by` takes. It is absent if the aggregator takes the whole row. */
  readonly project?: (row: unknown) => unknown;
}

/**
 * Returns how the step aggregates. Writers and readers of the shuffle both call this, and must get the same
 * result.
 */
function aggregatorOf({ of, fields, aggregators }: Step, { id, pipeline, stage }: Place): StepAggregator {
  const { schema } = pipeline.steps[of]!;
  const types = new Map(
    columnsOfStep(pipeline, of).map(({ name, type, minimum }) => [
      name,
      minimum === "assumed" ? "any" : type,
    ]),
  );
  const hasMissingKeys =
    (!hasPlainDays() && fields.some((field) => ["date", "any"].includes(types.get(field) ?? "any"))) ||
    (fields.some((field) => schema?.get(field)?.isOptional !== false) &&
      !hasSampledKeys(pipeline, of, fields));
  const canMerge = stage.merges?.includes(id) === true;
  // Shuffle a single count or sum as bare numbers only if a kernel reads the input, or if the aggregator's
  // states cannot be merged.
  const prefersNumbers = !hasMissingKeys && (!canMerge || isReadByKernel(pipeline, of));
  if (prefersNumbers && aggregators.every(({ kind }) => kind === "count") && aggregators.length <= 1)
    return { by: count(), hasMissingKeys, project: () => 1 };
  const plain = prefersNumbers ? plainSumOf(aggregators) : undefined;
  if (plain !== undefined) return { ...plain, hasMissingKeys };
  const all = hasMissingKeys ? [...aggregators, ...fields.map(nullsOf)] : aggregators;
  const parts = all.flatMap(partsOf);
  const resultOf = (results: readonly unknown[]): readonly unknown[] => {
    const own: unknown[] = [];
    let at = 0;
    for (const by of all) {
      if (!isComposition(by)) own.push(results[at++]);
      else if (by.parts.length === 1) own.push(by.resultOf([results[at++]]));
      else {
        own.push(by.resultOf(results.slice(at, at + by.parts.length)));
        at += by.parts.length;
      }
    }
    return own;
  };
  const by = composed(parts, all.every(isOwnResult) ? (results) => results : resultOf);
  if (prefersNumbers && aggregatesNumbers(by)) return { by, hasMissingKeys };
  if (canMerge) return { by, hasMissingKeys, merges: true };
  // The aggregators' input values are shuffled, and only reduce tasks call the aggregators.
  const project = (row: unknown): unknown =>
    parts.map(({ field, of, by }) =>
      of !== undefined ? of(row) : field !== undefined ? takenOf(row, field) : by.kind === "count" ? 1 : row,
    );
  const projected = parts.map(({ by }, index) => ({
    by: by.kind === "count" || by.kind === "countWhere" ? by : withoutMerge(by),
    field: undefined,
    of: (values: unknown) => (values as readonly unknown[])[index],
  }));
  return { by: composed(projected, by.resultOf), hasMissingKeys, project, merges: true };
}

/** Whether an aggregator has one part, whose result it returns unchanged. */
function isOwnResult(by: AnyAggregator): boolean {
  return !isComposition(by) || (by.parts.length === 1 && by.resultOf([0]) === 0);
}

function withoutMerge({ merge: _merge, ...by }: AnyAggregator): AnyAggregator {
  return by;
}

/**
 * Whether the keys come straight from a guessed reader, whose sample had them in every row. A later row may lack them, but they are
 * then never `null`, so a kernel can group the others.
 */
function hasSampledKeys(
  { steps, sources }: Place["pipeline"],
  id: number,
  fields: readonly string[],
): boolean {
  let step = steps[id]!;
  while (step.type === "filter" && !step.mayHaveMoreFields) step = steps[step.of]!;
  const reader = step.type === "input" && !step.withPath ? sources[step.source]!.reader : undefined;
  const sampled = reader !== undefined && "guessed" in reader ? (reader.guessed.sampled ?? []) : [];
  return fields.every((field) =>
    sampled.some(({ name, type, isOptional }) => name === field && type !== "any" && !isOptional),
  );
}

/** Whether the rows are those of a text file with declared fields, perhaps filtered. */
function isReadByKernel({ steps, sources }: Place["pipeline"], id: number): boolean {
  let step = steps[id]!;
  while (step.type === "filter") step = steps[step.of]!;
  return step.type === "input" && ["csv", "jsonLines"].includes(sources[step.source]!.reader.kind);
}

/**
 * Returns the aggregation for a step that asks only for one sum; `undefined` for any other. Kernels can
 * compute such a sum on both sides of the shuffle.
 */
function plainSumOf([only, ...others]: readonly AnyAggregator[]):
  | Omit<StepAggregator, "hasMissingKeys">
  | undefined {
  if (others.length > 0 || !isComposition(only) || only.parts.length > 1) return undefined;
  const [{ by, field, of = getterOf(field ?? "") }] = only.parts as readonly [AggregatorPart];
  // The result must be the bare sum, but `all()` of one aggregator puts it into an object.
  if (by.kind !== "sum" || only.resultOf([0]) !== 0) return undefined;
  const project = (row: unknown): unknown => {
    const value = of(row as never);
    // Check the value here. The reducer would refuse it too, but could name neither its row nor its field.
    if (typeof value !== "number") {
      try {
        by.add(by.initial() as never, value);
      } catch (thrown) {
        throw thrownInField(thrown, field);
      }
    }
    return value;
  };
  return { by, project, field };
}

/** Counts the rows in which a field is `null` or a day. */
function nullsOf(field: string): AnyAggregator {
  const get = getterOf(field);
  return count((row: unknown) => isNullOrDay(get(row as FieldValues)));
}
