/** Moves the functions of aggregators into fields of the row, so that the aggregators read nothing but fields. */
import {
  type Aggregator,
  type AggregatorPart,
  aggregatorName,
  composed,
  hoistedField,
  isComposition,
  maxBy,
  minBy,
  partsOf,
  partsWithin,
  topK,
} from "@fanfold/job";
import { usesParameter } from "../source/function-source.js";
import { treeOf } from "../source/syntax-tree.js";
import { wrapping } from "../user-function.js";

type AnyAggregator = Aggregator<unknown, unknown>;
export type Take = (row: unknown) => unknown;
type Ranked = { readonly rank: never; readonly row: unknown };

function takesFields({ field, of, by }: AggregatorPart): boolean {
  return of === undefined && (field !== undefined || by.fields !== undefined || by.kind === "count");
}

/** Adds a field for each part that calls a function or takes whole rows, and returns the aggregator of those fields. */
export function withFieldsFor(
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
    const { of, by } = part;
    const field = hoistedField(aggregatorName(by.kind), Object.keys(fields).length + 1);
    const rank = typeof by.rank === "function" ? (by.rank as Take) : undefined;
    const take: Take = rank
      ? wrapping(rank, (row) => ({ rank: rank(row), row }))
      : of
        ? withOneArgument(of)
        : wrapping(undefined, (row) => row);
    fields[field] = reaches ? wrapping(take, (row) => (reaches(row) ? take(row) : undefined)) : take;
    return { field, by: rank ? ofRanked(by) : by, ...(of === undefined && { original: part }) };
  });
  return composed(parts, isComposition(given) ? given.resultOf : ([result]) => result);
}

/** A step passes more arguments than an aggregator does. A wrapper would hide which fields the function reads. */
export function withOneArgument(f: Take): Take {
  return f.length === 1 && treeOf(f)?.params.length === 1 && !usesParameter(f, 1)
    ? f
    : wrapping(f, (row) => f(row));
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
