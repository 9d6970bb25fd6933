/** Random calls of `window`, `distinctOn` and `joinAsOf`, each with the SQL that gives the same rows. */
import { lag, lead, rank, rolling, rowNumber, running } from "fanfold";
import type { Draws } from "./draws.js";
import { randomAggregate } from "./random-aggregates.js";
import type { Query, Rows } from "./random-queries.js";
import type { Column, Row } from "./random-tables.js";

export interface Step {
  readonly rows: Rows;
  readonly columns: readonly Column[];
  readonly sql: string;
}

interface WindowField extends Omit<Column, "name"> {
  readonly call: unknown;
  readonly sql: string;
  readonly finish?: ((result: never) => unknown) | undefined;
}

const namesOf = (columns: readonly Column[]): string[] => columns.map(({ name }) => name);
const hasDistances = ({ type }: Column): boolean => ["number", "bigint", "date"].includes(type);

/** In SQL, dates are numbers: 4,000 times those that they were made from. */
function distanceOf(draws: Draws, { type }: Column): { given: number | string; amount: number } {
  const amount = draws.pick([0.25, 1, 2, 3.5]);
  return type === "date" ? { given: `${4 * amount}s`, amount: 4000 * amount } : { given: amount, amount };
}

function overOf(
  draws: Draws,
  by: readonly Column[],
  keys: readonly Column[],
): { order: string[]; sql: string } {
  const order = keys.map(({ name }) => draws.pick([name, `-${name}`]));
  const terms = order.map((field) => `${field.replace(/^-(.*)/, "$1 DESC")} NULLS LAST`);
  return { order, sql: `${by.length === 0 ? "" : `PARTITION BY ${namesOf(by)}`} ORDER BY ${terms}` };
}

/** A frame is a list of rows, and a subquery aggregates it. That works for every expression of aggregates. */
function ofFrame(
  draws: Draws,
  columns: readonly Column[],
  call: (by: never) => unknown,
  frame: string,
): WindowField {
  const { aggregator, sql, ...rest } = randomAggregate(draws, columns);
  return {
    ...rest,
    call: call(aggregator as never),
    sql: `(SELECT ${sql} FROM numbered f WHERE f.part = w.part AND ${frame})`,
  };
}

interface Groups {
  readonly by: readonly Column[];
  readonly keys: readonly Column[];
  readonly over: ReturnType<typeof overOf>;
}

export function randomWindow(
  draws: Draws,
  { rows, columns, view }: Query,
  name: string,
  field: () => string,
  earlier?: Groups,
): Step & { readonly groups: Groups } {
  const by = earlier?.by ?? draws.some(columns, 0, 2);
  // With all columns in the order, only equal rows tie. Otherwise, only functions that treat ties alike are drawn.
  const hasTies = earlier !== undefined || draws.oneIn(2);
  const keys =
    earlier?.keys ??
    (hasTies ? draws.some(columns, 1, draws.pick([1, 1, 2])) : draws.some(columns, columns.length));
  const over = earlier?.over ?? overOf(draws, by, keys);
  const choices: (() => WindowField)[] = [
    () => ({ call: rank(), type: "number", sql: "rank() OVER o" }),
    () => ({ call: rank({ dense: true }), type: "number", sql: "dense_rank() OVER o" }),
  ];
  const [key] = keys as [Column];
  if (keys.length === 1 && hasDistances(key)) {
    const { given, amount } = distanceOf(draws, key);
    const gap = `${over.order[0] === key.name ? "" : "-"}(w.${key.name} - f.${key.name})`;
    const frame = `(f.${key.name} IS NOT DISTINCT FROM w.${key.name} OR ${gap} > 0 AND ${gap} < ${amount})`;
    const choice = (): WindowField =>
      ofFrame(draws, columns, (by) => rolling(by, { range: given as number }), frame);
    choices.push(choice, choice, choice, choice);
  }
  if (!hasTies) {
    const neighbour = (f: typeof lag) => (): WindowField => {
      const [column, count] = [draws.pick(columns), draws.pick([undefined, 0, 1, 2, 5])];
      const sql = `${f === lag ? "lag" : "lead"}(${column.name}, ${count ?? 1}) OVER (PARTITION BY part ORDER BY place)`;
      return { call: f<Row, string>(column.name, count), type: column.type, sql };
    };
    const count = draws.pick([1, 2, 3, 4]);
    choices.push(
      () => ({ call: rowNumber(), type: "number", sql: "place" }),
      neighbour(lag),
      neighbour(lead),
      () => ofFrame(draws, columns, running, "f.place <= w.place"),
      () =>
        ofFrame(
          draws,
          columns,
          (by) => rolling(by, { rows: count }),
          `w.place - f.place BETWEEN 0 AND ${count - 1}`,
        ),
    );
  }
  const added = Array.from({ length: 1 + draws.below(3) }, () => ({
    name: field(),
    ...draws.pick(choices)(),
  }));
  const windowed = rows.window(
    { ...(by.length > 0 && { by: namesOf(by) }), order: over.order, name },
    Object.fromEntries(added.map(({ name, call }) => [name, call])),
  );
  const finishers = added.flatMap(({ name, finish }) =>
    finish ? [[name, (row: Row) => finish(row[name] as never)]] : [],
  );
  const part = by.length === 0 ? "0" : `dense_rank() OVER (ORDER BY ${namesOf(by)})`;
  return {
    rows: finishers.length === 0 ? windowed : windowed.withFields(Object.fromEntries(finishers)),
    columns: [...columns, ...added],
    groups: { by, keys, over },
    sql: `WITH numbered AS MATERIALIZED (SELECT *, ${part} AS part, row_number() OVER (${over.sql}) AS place FROM ${view})
      SELECT ${[...namesOf(columns), ...added.map(({ name, sql }) => `${sql} AS ${name}`)]} FROM numbered w WINDOW o AS (${over.sql})`,
  };
}

export function randomDistinctOn(draws: Draws, { rows, columns, view }: Query, name: string): Step {
  const by = draws.some(columns, 0, 2);
  const keys = draws.some(columns, 1);
  const { order, sql } = overOf(draws, by, keys);
  const count = draws.pick([undefined, 2, 3]);
  // Rows that tie are equal in these columns.
  const kept = [...new Set([...by, ...keys])];
  return {
    rows: rows.distinctOn(namesOf(by), { order, rows: count, name }).select(...namesOf(kept)),
    columns: kept,
    sql: `SELECT ${namesOf(kept)} FROM ${view} QUALIFY row_number() OVER (${sql}) <= ${count ?? 1}`,
  };
}

/** Returns `undefined` if the sides have no columns to join by. */
export function randomAsOf(
  draws: Draws,
  [left, right]: readonly [Query, Query],
  name: string,
  prefix: string,
): Step | undefined {
  const pairs = draws.some(left.columns, left.columns.length).flatMap((own) => {
    const partner = draws.pick(right.columns.filter(({ type }) => type === own.type));
    return partner === undefined || own.type === "boolean" ? [] : [[own, partner] as const];
  });
  const keys = pairs.slice(0, draws.pick([1, 2, 2]));
  if (keys.length === 0) return undefined;
  const [on, ...by] = keys.map(([own]) => own) as [Column, ...Column[]];
  const direction = draws.pick(["backward", "forward"]);
  const tolerance = hasDistances(on) && draws.oneIn(2) ? distanceOf(draws, on) : undefined;
  const hasPrefix = draws.oneIn(2);
  // The only other column follows from the keys, so it does not matter which of several ties is matched.
  const mark = { name: `${prefix}mark`, type: on.type };
  const sources = [...keys, [mark, keys[0]![1]] as const];
  const other = right.rows.map(
    new Function("row", `return { ${sources.map(([to, from]) => `${to.name}: row.${from.name}`)} }`),
  );
  const rows = (hasPrefix ? left.rows.select(...namesOf(left.columns)) : left.rows).joinAsOf(other, {
    by: namesOf(by),
    on: on.name,
    direction,
    tolerance: tolerance?.given,
    prefix: hasPrefix ? prefix : undefined,
    name,
  });
  const added = hasPrefix ? [mark, { name: prefix + on.name, type: on.type }] : [mark];
  const isNear = tolerance === undefined ? "true" : `abs(l.${on.name} - r.${on.name}) <= ${tolerance.amount}`;
  const conditions = [
    ...by.map(({ name }) => `l.${name} = r.${name}`),
    `l.${on.name} ${direction === "forward" ? "<=" : ">="} r.${on.name}`,
  ];
  return {
    // Without any match, no row would have the fields, and later steps would take them for misspelled.
    rows: rows.withFields(Object.fromEntries(added.map(({ name }) => [name, (row: Row) => row[name]]))),
    columns: [...left.columns, ...added],
    sql: `SELECT l.*, ${added.map(({ name }) => `CASE WHEN ${isNear} THEN r.${on.name} END AS ${name}`)} FROM ${left.view} l
      ASOF LEFT JOIN (SELECT ${keys.map(([to, from]) => `${from.name} AS ${to.name}`)} FROM ${right.view}) r ON ${conditions.join(" AND ")}`,
  };
}
