/**
 * The engine may give an aggregator a row several times, or after a shuffle: to try the row before it is skipped, to slide
 * a window, or because the aggregator cannot merge. So in the calling process, the function of an aggregator such as `sum(f)`
 * moves into a step of its own, and the aggregator takes the result as a field.
 */
import {
  type Aggregator,
  type AggregatorPart,
  aggregatorName,
  composed,
  fieldsTakenBy,
  hoistedField,
  isComposition,
  maxBy,
  minBy,
  partsOf,
  partsWithin,
  topK,
  type WindowCall,
  withOwnFields,
} from "@fanfold/job";
import { KeyedRows, PlannedRows } from "../builder/planned-rows.js";
import { usesParameter } from "../function-source.js";
import { treeOf } from "../syntax-tree.js";

type AnyAggregator = Aggregator<unknown, unknown>;
type Take = (row: unknown) => unknown;
type Ranked = { readonly rank: never; readonly row: unknown };

/** Plans an aggregating step whose aggregators have functions. Returns undefined for any other call. */
export function withHoistedFunctions(
  rows: PlannedRows,
  method: string,
  [first, second, third]: readonly unknown[],
): unknown {
  const fields: Record<string, Take> = {};
  const hoisted = (by: unknown): unknown => (isAggregator(by) ? withFieldsFor(by, fields) : by);
  const extendedRows = (hoistedFor: readonly string[]): PlannedRows => {
    const own = {
      fields: Object.keys(fields),
      runs: Object.values(fields),
      side: {},
      hoistedFor,
      dropsChanges: method === "window",
    };
    return new PlannedRows(rows.list, rows.list.add({ type: "withFields", of: rows.step, ...own }));
  };
  const namedBy = (all: readonly unknown[]): readonly string[] =>
    all
      .filter(isAggregator)
      .flatMap(fieldsTakenBy)
      .filter((name) => !Object.hasOwn(fields, name));
  const entries: [string, unknown][] = Object.entries(second ?? {});
  if (method === "groupBy" && hasFunctions(entries.map(([, by]) => by))) {
    const aggregators = Object.fromEntries(entries.map(([name, by]) => [name, hoisted(by)]));
    const keys = [first].flat().filter((name) => typeof name === "string");
    return extendedRows([...keys, ...namedBy(Object.values(aggregators))]).groupBy(first, aggregators, third);
  }
  const givenTo = (call: unknown): readonly unknown[] => (call as WindowCall | undefined)?.given ?? [];
  if (method === "window" && hasFunctions(entries.flatMap(([, call]) => givenTo(call)))) {
    const calls = Object.fromEntries(
      entries.map(([name, call]) => [name, { ...(call as object), given: givenTo(call).map(hoisted) }]),
    );
    return extendedRows([]).window(first, calls).drop(Object.keys(fields));
  }
  if (!(method === "total" || (method === "reduce" && rows instanceof KeyedRows)) || !hasFunctions([second]))
    return undefined;
  const by = hoisted(second);
  const named = namedBy([by]);
  if (method === "total" && rows.schema !== undefined) return extendedRows(named).total(first, by);
  // These rows need not be objects.
  const takes = Object.entries(fields);
  const extended = (row: unknown): object => {
    const own: Record<string, unknown> = named.length > 0 ? { ...(withOwnFields(row, named) as object) } : {};
    for (const [name, take] of takes) own[name] = take(row);
    return own;
  };
  return method === "total"
    ? rows.map(extended).total(first, by)
    : (rows as KeyedRows).mapValues(extended).reduce(first, by);
}

function isAggregator(by: unknown): by is AnyAggregator {
  return typeof (by as Partial<AnyAggregator> | undefined)?.add === "function";
}

function hasFunctions(given: readonly unknown[]): boolean {
  return given
    .filter(isAggregator)
    .flatMap(partsWithin)
    .some(({ of, by }) => typeof (of ?? by.rank) === "function");
}

function takesFields({ field, of, by }: AggregatorPart): boolean {
  return of === undefined && (field !== undefined || by.fields !== undefined || by.kind === "count");
}

/** Adds a field for each part that calls a function or takes whole rows, and returns the aggregator of those fields. */
function withFieldsFor(
  given: AnyAggregator,
  fields: Record<string, Take>,
  reaches?: (row: unknown) => boolean,
): AnyAggregator {
  if (partsWithin(given).every(takesFields)) return given;
  const parts = partsOf(given).map((part): AggregatorPart => {
    const { inner, chosen } = part.by;
    if (chosen)
      return {
        ...part,
        by: chosen.with(withFieldsFor(inner!, fields, (row) => chosen.has(row) && reaches?.(row) !== false)),
      };
    if (takesFields(part)) return part;
    const { of = (row) => row, by } = part;
    const field = hoistedField(aggregatorName(by.kind), Object.keys(fields).length + 1);
    const rank = typeof by.rank === "function" ? (by.rank as Take) : undefined;
    const take: Take = rank ? (row) => ({ rank: rank(row), row }) : withOneArgument(of);
    fields[field] = reaches ? (row) => (reaches(row) ? take(row) : undefined) : take;
    return { field, by: rank ? ofRanked(by) : by };
  });
  return composed(parts, isComposition(given) ? given.resultOf : ([result]) => result);
}

/** A step passes more arguments than an aggregator does. A wrapper would hide which fields the function reads. */
function withOneArgument(f: Take): Take {
  return f.length === 1 && treeOf(f)?.params.length === 1 && !usesParameter(f, 1) ? f : (row) => f(row);
}

function ofRanked({ kind, args }: AnyAggregator): AnyAggregator {
  const rankOf = ({ rank }: Ranked): never => rank;
  const by = (
    kind === "topK" ? topK(args![0] as number, rankOf) : (kind === "maxBy" ? maxBy : minBy)(rankOf)
  ) as AnyAggregator;
  const rowsOf = (best: unknown): unknown =>
    kind === "topK" ? (best as Ranked[]).map(({ row }) => row) : (best as Ranked | undefined)?.row;
  return { ...by, finish: (state) => rowsOf(by.finish(state)) };
}
