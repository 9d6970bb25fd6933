/** Generates pipelines on days and times, each with the same query in SQL. The process's time zone is that of the query. */
import { count, csv, guess, jsonLines, lag, max, min, parquet, rolling, rowNumber, sum } from "fanfold";
import { Draws } from "../tables/draws.js";
import { hourOf, instantOf, rebuilt, weekdayOf, zonedOf } from "./time-functions.js";

// biome-ignore lint/suspicious/noExplicitAny: the fields and their forms are drawn
type Row = Record<string, any>;
type StepName =
  | "map"
  | "filter"
  | "select"
  | "withFields"
  | "repartition"
  | "distinct"
  | "distinctOn"
  | "groupBy"
  | "joinOn"
  | "joinAsOf"
  | "window"
  | "orderBy"
  | "limit";
type Rows = { readonly [step in StepName]: (...given: unknown[]) => Rows };

/** The moments at which the clocks of Los Angeles and Lord Howe change, and a midnight in UTC. */
const changes = ["03-08T10:00", "11-01T09:00", "04-04T15:00", "10-03T15:30", "06-01T00:00"].map((text) =>
  Temporal.Instant.from(`2026-${text}Z`),
);

function timeOf(draws: Draws, hasMicros: boolean): Temporal.Instant {
  const minutes = draws.pick([0, 0, 30, 90, 510, 1440]) * (draws.below(7) - 3);
  return draws
    .pick(changes)
    .add({ minutes })
    .add({ microseconds: hasMicros ? draws.pick([0, 1, 2, 999, 1001]) : 0 });
}

/** Returns the rows of both tables, with their times as text. */
export function randomTables(seed: number): Record<"events" | "marks", Row[]> {
  const draws = new Draws(seed);
  const hasMicros = !draws.oneIn(4);
  const rowsOf = (length: number): Row[] =>
    Array.from({ length }, (_, id) => ({
      id,
      day: String(timeOf(draws, false)).slice(0, 10),
      at: String(timeOf(draws, hasMicros)),
    }));
  return { events: rowsOf(120), marks: rowsOf(25) };
}

/** Returns the extension and the reader of each table. */
export function readersOf(seed: number) {
  const draws = new Draws(seed + 1);
  const readerOf = () => {
    const extension = draws.pick(["csv", "jsonl", "parquet"] as const);
    const fields = {
      id: "int32",
      day: draws.pick(["date", "plain_date"]),
      at: draws.pick(["timestamp", "instant"]),
    };
    const format = { csv, jsonl: jsonLines, parquet }[extension] as typeof csv;
    return {
      extension,
      reader: draws.oneIn(4) && extension !== "jsonl" ? guess() : format({ fields: fields as never }),
    };
  };
  return { events: readerOf(), marks: readerOf() };
}

/** The rows always have a unique `id`, a `day` and a time `at`. Further fields are numbers and texts. */
interface Query {
  readonly rows: Rows;
  readonly sql: string;
}

type Step = (query: Query, draws: Draws, more: { readonly marks: Rows; readonly name: string }) => Query;

const select = (list: string, { sql }: Query, rest = ""): string => `SELECT ${list} FROM (${sql}) q ${rest}`;
const groupOf = (draws: Draws): string => draws.pick(["day", "at"]);

const steps: readonly Step[] = [
  ({ rows, sql }) => ({ rows: rows.map(rebuilt), sql }),
  ({ rows, sql }, draws) => ({ rows: draws.oneIn(2) ? rows.repartition() : rows.distinct(), sql }),
  ({ rows, sql }) => ({ rows: rows.withFields({ at: (row: Row) => zonedOf(row["at"]) }), sql }),
  (query) => ({
    rows: query.rows.withFields({ day: (row: Row) => zonedOf(row["at"]).toPlainDate() }),
    sql: select('* REPLACE ("at"::DATE AS day)', query),
  }),
  (query, _, { name }) => ({
    rows: query.rows.withFields({
      [name]: (row: Row) => `${row["day"]} ${weekdayOf(row["day"])} ${hourOf(row["at"])}`,
    }),
    sql: select(`*, concat_ws(' ', day, dayofweek(day), hour("at")) AS ${name}`, query),
  }),
  (query, draws) => {
    const since = timeOf(draws, false);
    const date = new Date(since.epochMilliseconds);
    const orderOf = (row: Row): number => Temporal.Instant.compare(instantOf(row["at"]), since);
    // Operators see the whole milliseconds of a Date, so only `>=` is exact for one.
    const [sign, keeps] = draws.oneIn(2)
      ? [">", (row: Row) => orderOf(row) > 0]
      : [">=", (row: Row) => (row["at"] instanceof Date ? row["at"] >= date : orderOf(row) >= 0)];
    return { rows: query.rows.filter(keeps), sql: select("*", query, `WHERE "at" ${sign} '${since}'`) };
  },
  (query, draws, { name }) => {
    const [key, other] = draws.oneIn(2) ? ["day", "at"] : ["at", "day"];
    const [by, call] = draws.oneIn(2) ? [min, "min"] : [max, "max"];
    return {
      rows: query.rows.groupBy(key, { id: min("id"), [other]: by(other), [name]: count() }),
      sql: select(
        `"${key}", min(id) AS id, ${call}("${other}") AS "${other}", count(*) AS ${name}`,
        query,
        "GROUP BY 1",
      ),
    };
  },
  (query, draws, { marks }) => {
    const [key, kind] = [groupOf(draws), draws.pick(["semi", "anti"])];
    return {
      rows: query.rows.joinOn(marks.select(key), key, kind),
      sql: select("*", query, `${kind} JOIN marks USING ("${key}")`),
    };
  },
  (query, _, { marks, name }) => ({
    rows: query.rows.joinAsOf(marks.groupBy("at", { [name]: min("id") }), { on: "at" }),
    sql: select(
      `q.*, ${name}`,
      query,
      `ASOF LEFT JOIN (SELECT "at", min(id) AS ${name} FROM marks GROUP BY 1) m ON q."at" >= m."at"`,
    ),
  }),
  (query, draws, { name }) => {
    const days = draws.pick([1, 2, 7]);
    return {
      rows: query.rows.window({ order: "day" }, { [name]: rolling(sum("id"), { range: { days } }) }),
      sql: select(
        `*, sum(id) OVER (ORDER BY day RANGE INTERVAL ${days - 1} DAYS PRECEDING) AS ${name}`,
        query,
      ),
    };
  },
  (query, _, { name }) => ({
    rows: query.rows.window({ order: "at" }, { [name]: rolling(count(), { range: "90m" }) }),
    sql: select(`*, count(*) OVER (ORDER BY epoch_us("at") RANGE 5399999999 PRECEDING) AS ${name}`, query),
  }),
  (query, draws, { name }) => {
    const [by, over] = draws.oneIn(2) ? ["day", "at"] : ["at", "day"];
    const [field, call] = draws.oneIn(2) ? [rowNumber(), "row_number()"] : [lag("id" as never), "lag(id)"];
    return {
      rows: query.rows.window({ by, order: [`-${over}`, "id"] }, { [name]: field }),
      sql: select(`*, ${call} OVER (PARTITION BY "${by}" ORDER BY "${over}" DESC, id) AS ${name}`, query),
    };
  },
  (query) => ({
    rows: query.rows.distinctOn("day", { order: ["-at", "id"] }),
    sql: select("*", query, 'QUALIFY row_number() OVER (PARTITION BY day ORDER BY "at" DESC, id) = 1'),
  }),
  (query, draws) => {
    const [key, sign, length] = [groupOf(draws), draws.pick(["", "-"]), draws.pick([7, 60])];
    return {
      rows: query.rows.orderBy([sign + key, "id"]).limit(length),
      sql: select("*", query, `ORDER BY "${key}" ${sign && "DESC"}, id LIMIT ${length}`),
    };
  },
];

export function randomQuery(seed: number, { events, marks }: Record<"events" | "marks", Rows>): Query {
  const draws = new Draws(seed);
  return draws.some(steps, 1, 5).reduce((query, step, n) => step(query, draws, { marks, name: `f${n}` }), {
    rows: events,
    sql: "FROM events",
  });
}
