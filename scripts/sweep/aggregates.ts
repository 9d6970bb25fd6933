/** Aggregators, each with the plain loop that it must equal. */
import { type Draft, need } from "./draft.js";
import {
  columnsOf,
  compare,
  fieldOf,
  groupsOf,
  isMissing,
  type Kind,
  keyKinds,
  type Row,
  sumOf,
} from "./plain-values.js";
import { literal, member } from "./source-text.js";

export type AggregateName =
  | "count"
  | "sum"
  | "mean"
  | "min"
  | "max"
  | "countDistinct"
  | "median"
  | "percentile"
  | "mode"
  | "last"
  | "countPresent";

interface Aggregate {
  readonly kinds: readonly Kind[];
  of(present: unknown[], all: readonly unknown[]): unknown;
}

const share = 0.75;

const aggregates: Readonly<Record<AggregateName, Aggregate>> = {
  count: { kinds: keyKinds, of: (_, all) => all.length },
  sum: { kinds: ["number", "bigint", "decimal"], of: sumOf },
  mean: {
    kinds: ["number"],
    of: (values) => (values.length === 0 ? undefined : Number(sumOf(values)) / values.length),
  },
  min: { kinds: keyKinds, of: (values) => values.sort(compare)[0] },
  max: { kinds: keyKinds, of: (values) => values.sort((a, b) => compare(a, b, -1))[0] },
  countDistinct: { kinds: keyKinds, of: (values) => groupsOf(values, (value) => value).size },
  countPresent: { kinds: [...keyKinds, "list"], of: (values) => values.length },
  median: {
    kinds: ["number"],
    of(values) {
      const sorted = (values as number[]).filter((value) => !Number.isNaN(value)).sort(compare);
      if (sorted.length === 0) return undefined;
      return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
    },
  },
  percentile: {
    kinds: ["number"],
    of(values) {
      const sorted = (values as number[]).filter((value) => !Number.isNaN(value)).sort(compare);
      if (sorted.length === 0) return undefined;
      const place = (sorted.length - 1) * share;
      const [low, high] = [sorted[Math.floor(place)]!, sorted[Math.ceil(place)]!];
      need(sorted.every((value) => Math.abs(value) < 1e300));
      return place % 1 === 0.5 ? (low + high) / 2 : low + (place % 1) * (high - low);
    },
  },
  mode: {
    kinds: keyKinds,
    of: (values) =>
      [...groupsOf(values, (value) => value).values()].sort(
        (a, b) => b.length - a.length || compare(a[0], b[0]),
      )[0]?.[0],
  },
  last: { kinds: [...keyKinds, "list"], of: (_, all) => all.at(-1) },
};

export interface Aggregated {
  readonly field: string;
  readonly code: string;
  of(rows: readonly Row[]): unknown;
}

/** Applies an aggregator to some field that suits it. */
export function aggregated(draft: Draft, name: AggregateName): Aggregated {
  const { kinds, of } = aggregates[name];
  need(name !== "last" || draft.isOrdered);
  const field = draft.field(kinds);
  const kind = columnsOf(draft.rows).get(field);
  const valuesOf = (rows: readonly Row[]): unknown[] => rows.map((row) => fieldOf(row, field));
  if (!name.startsWith("count"))
    draft.isLax ||= valuesOf(draft.rows).some(
      (value) => Object.is(value, -0) || (isMissing(value) && name !== "sum"),
    );
  const taken = draft.draws.chance(0.15) ? draft.function([field], (value) => value)[0] : literal(field);
  return {
    field,
    code:
      name === "count"
        ? "count()"
        : name === "countPresent"
          ? customCount(draft, field)
          : `${name}(${taken}${name === "percentile" ? `, ${share}` : ""})`,
    of(rows) {
      const present = valuesOf(rows).filter((value) => !isMissing(value));
      // The type of an empty sum of decimals depends on whether the plan knows the column.
      need(name !== "sum" || present.length > 0 || kind !== "decimal");
      return of(present, valuesOf(rows));
    },
  };
}

/** Custom aggregators get copies of rows, unless the analysis shows that they only read them. */
function customCount({ draws }: Draft, field: string): string {
  const value = member("row", field);
  need(!(field in {}));
  const add = draws.one([
    `(seen, row) => ${value} == null ? seen : [...seen, 1]`,
    `(seen, row) => { if (${value} != null) seen.push(${value}); return seen; }`,
    `(seen, row) => { if (${value} != null) seen.push(1); ${value} = null; return seen; }`,
  ]);
  const merge = draws.chance(0.7) ? "merge: (a, b) => a.concat(b), " : "";
  return `defineAggregator({ initial: () => [], add: ${add}, ${merge}finish: (seen) => seen.length })`;
}
