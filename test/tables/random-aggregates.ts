/** Each aggregator with the SQL that gives the same. */
import {
  all,
  approxDistinct,
  collect,
  corr,
  count,
  countDistinct,
  defineAggregator,
  distinct,
  first,
  max,
  maxBy,
  mean,
  median,
  min,
  minBy,
  pivot,
  quantiles,
  stddev,
  sum,
  topK,
  variance,
} from "fanfold";
import type { Draws } from "./draws.js";
import { type Column, type ColumnType, plain, type Row } from "./random-tables.js";

export interface Aggregate {
  readonly aggregator: unknown;
  readonly sql: string;
  readonly type: ColumnType;
  /** Makes one exact value of a result that is a list, an estimate or `NaN`, so that later steps can use it. */
  readonly finish?: (result: never) => unknown;
}

const isPresent = (value: unknown): boolean => value !== null && value !== undefined;
const orNull = (value: number): number | null => (Number.isNaN(value) ? null : value + 0);

/** Rounds to quarters at an irrational boundary, which no result lies on. DuckDB's last digits depend on the order of the rows. */
const rounded = (value: number): number | null => orNull(Math.floor(4 * value + Math.SQRT1_2) / 4);
const roundedSql = (sql: string): string => `floor(4 * ${sql} + sqrt(0.5)) / 4`;

function ofAnyColumn({ name, type }: Column): Aggregate[] {
  const read = (row: Row) => row[name] as number;
  const fieldOf = (row: Row | undefined): unknown => row?.[name];
  const present = (list: unknown[]): number => list.filter(isPresent).length;
  const presentCount = defineAggregator({
    initial: () => 0,
    add: (n, row: Row) => n + Number(isPresent(row[name])),
    merge: (n, later) => n + later,
  });
  return [
    { aggregator: count(), sql: "count(*)", type: "number" },
    { aggregator: count((row: Row) => isPresent(row[name])), sql: `count(${name})`, type: "number" },
    { aggregator: count(name), sql: `count(${name})`, type: "number" },
    { aggregator: presentCount, sql: `count(${name})`, type: "number" },
    { aggregator: countDistinct(name), sql: `count(DISTINCT ${name})`, type: "number" },
    { aggregator: approxDistinct(name), sql: `count(DISTINCT ${name})`, type: "number" },
    { aggregator: min(name), sql: `min(${name})`, type },
    { aggregator: max(name), sql: `max(${name})`, type },
    { aggregator: max(read), sql: `max(${name})`, type },
    { aggregator: collect(name), sql: `count(${name})`, type: "number", finish: present },
    { aggregator: distinct(name), sql: `count(DISTINCT ${name})`, type: "number", finish: present },
    { aggregator: first(), sql: "count(*) > 0", type: "boolean", finish: isPresent },
    { aggregator: maxBy<Row>(read), sql: `max(${name})`, type, finish: fieldOf },
    { aggregator: minBy<Row>(name as never), sql: `min(${name})`, type, finish: fieldOf },
  ];
}

function ofNumbers({ name }: Column, other: string, share: number): Aggregate[] {
  // Rounding removes the error of 1 % from whole numbers below 40.
  const small = (row: Row) => (isPresent(row[name]) ? Math.floor(row[name] as number) % 40 : undefined);
  const total = `coalesce(sum(${name}), 0)`;
  const aggregates = [
    { aggregator: sum(name), sql: total },
    { aggregator: sum((row: Row) => row[name] as number), sql: total },
    {
      aggregator: mean(name),
      sql: `floor(4 * sum(${name}) / count(${name})) / 4`,
      finish: (value: number) => orNull(Math.floor(4 * value) / 4),
    },
    {
      aggregator: quantiles(small, [share]),
      sql: `percentile_disc(${share}) WITHIN GROUP (ORDER BY floor(${name}) % 40 + 0)`,
      finish: ([value]: [number]) => orNull(Math.round(value)),
    },
    {
      aggregator: topK(2, (row: Row) => row[name] as number),
      sql: `max(${name}, 2)[2]`,
      finish: (rows: Row[]) => rows[1]?.[name],
    },
    {
      aggregator: median(name),
      sql: `median(${name})`,
      finish: (value?: number) => (value === undefined ? null : value + 0),
    },
    { aggregator: variance(name), sql: roundedSql(`var_samp(${name})`), finish: rounded },
    { aggregator: stddev(name), sql: roundedSql(`stddev_samp(${name})`), finish: rounded },
    {
      aggregator: corr(name, other),
      sql: roundedSql(`nullif(corr(${name}, ${other}), 'NaN')`),
      finish: rounded,
    },
    {
      aggregator: pivot(other, [1, 2], sum(name))[2],
      sql: `coalesce(sum(CASE ${other} WHEN 2 THEN ${name} END), 0)`,
    },
    {
      aggregator: all([sum(name), count()]),
      sql: `${total} + count(*)`,
      finish: ([a, b]: [number, number]) => a + b,
    },
  ];
  return aggregates.map((aggregate) => ({ ...aggregate, type: "number" }));
}

export function randomAggregate(draws: Draws, columns: readonly Column[]): Aggregate {
  const column = draws.pick(columns);
  if ((column.type === "id" || column.type === "decimal") && draws.oneIn(3))
    return {
      aggregator: sum(column.name),
      sql: `coalesce(sum(${column.name}), 0)`,
      type: "number",
      finish: plain,
    };
  if (column.type !== "number" || draws.oneIn(3)) return draws.pick(ofAnyColumn(column));
  const other = draws.pick(columns.filter(({ type }) => type === "number"));
  return draws.pick(ofNumbers(column, other.name, draws.pick([0, 0.25, 0.5, 1])));
}
