import {
  all,
  count,
  countDistinct,
  definePipeline,
  delta,
  first,
  type Input,
  jsonLines,
  last,
  max,
  maxBy,
  mean,
  min,
  newFiles,
  overGroup,
  rowNumber,
  sinkExtension,
  sum,
  topK,
} from "@fanfold/job";
import { expect, it } from "vitest";
import { orderTestOf, stepsOfPipeline } from "../src/index.js";

type Row = { id: number; doc: string; at: number };
type Plan = (inputs: Record<"fresh" | "lookup" | "table", Input<Row>>) => object;

const fields = { id: "int32", doc: "string?", at: "int32?" } as const;
const upsert = (more: object = {}) => delta({ fields, upsert: "id", ...more });
const sink = (extension: object) =>
  ({ prepare() {}, commit() {}, abort() {}, [sinkExtension]: { upsert: {}, ...extension } }) as never;

function planned(plan: Plan, isAccepted = false) {
  const inputs = { fresh: newFiles(jsonLines<Row>()), lookup: jsonLines<Row>(), table: delta<Row>() };
  return stepsOfPipeline(definePipeline({ name: "p", inputs, plan: plan as never }), {}, { isAccepted });
}

const counts = (rows: Input<Row>) => rows.groupBy("id", { at: count() });
const [aggregates, drops, repeats] = [
  /aggregates only the rows of newFiles/,
  /limit\(\) drops/,
  /output out has rows that do not/,
];

it.each<[string, RegExp, Plan]>([
  ["counts into an upsert", aggregates, ({ fresh }) => ({ out: counts(fresh).write(upsert()) })],
  [
    "counts into a sink's key",
    aggregates,
    ({ fresh }) => ({ out: counts(fresh).write(sink({ isKeyed: true })) }),
  ],
  [
    "a sum beside the version",
    aggregates,
    ({ fresh }) => ({
      out: fresh.groupBy("id", { at: max("at"), n: sum("at") }).write(upsert({ newer: "at" })),
    }),
  ],
  [
    "a maximum that is no version",
    aggregates,
    ({ fresh }) => ({ out: fresh.groupBy("id", { at: max("at") }).write(upsert()) }),
  ],
  [
    "the first value of a field",
    aggregates,
    ({ fresh }) => ({ out: fresh.groupBy("id", { at: first("at") }).write(upsert()) }),
  ],
  [
    "counts that are joined to a lookup",
    aggregates,
    ({ fresh, lookup }) => ({ out: lookup.select("id").joinOn(counts(fresh), "id").write(upsert()) }),
  ],
  [
    "a reduce",
    aggregates,
    ({ fresh }) => ({
      out: fresh
        .keyBy((row) => row.id)
        .reduce("n", count())
        .map(([id, at]) => ({ id, at }))
        .write(upsert()),
    }),
  ],
  [
    "a window's aggregate",
    aggregates,
    ({ fresh }) => ({ out: fresh.window({ by: "doc" }, { n: overGroup(count()) }).write(upsert()) }),
  ],
  ["a limit", drops, ({ fresh }) => ({ out: fresh.limit(5) })],
  ["a limit after a sort", drops, ({ fresh }) => ({ out: fresh.orderBy("at").limit(5) })],
  [
    "a limit after a join",
    drops,
    ({ fresh, lookup }) => ({ out: fresh.joinOn(lookup.select("id"), "id").limit(5) }),
  ],
  [
    "a limit before an aggregate",
    drops,
    ({ fresh }) => ({ out: fresh.limit(5).groupBy("id", { n: count() }) }),
  ],
  ["an appended lookup", repeats, ({ fresh, lookup }) => ({ fresh, out: counts(lookup) })],
  [
    "a lookup for a sink without a key",
    repeats,
    ({ fresh, lookup }) => ({ fresh, out: lookup.write(sink({ isKeyed: false })) }),
  ],
  ["a lookup in a union", repeats, ({ fresh, lookup }) => ({ out: fresh.union(lookup).select("id") })],
])("refuses %s, unless the job is already stored", (_, message, plan) => {
  expect(() => planned(plan)).toThrow(
    expect.objectContaining({ code: "JOB_INVALID", message: expect.stringMatching(message) }),
  );
  expect(planned(plan, true).outputs).not.toEqual([]);
});

it.each<[string, Plan]>([
  ["appended counts", ({ fresh }) => ({ out: counts(fresh) })],
  ["whole groups", ({ fresh }) => ({ out: counts(fresh).write(upsert({ wholeGroups: true })) })],
  [
    "a sync of the run's groups",
    ({ fresh }) => ({
      out: fresh.groupBy(["doc", "id"], { at: count() }).write(delta({ fields, sync: "id", within: "doc" })),
    }),
  ],
  [
    "the newest row by maxBy",
    ({ fresh }) => ({
      out: fresh
        .groupBy("id", { row: maxBy("at") })
        .map(({ row }) => row!)
        .write(upsert()),
    }),
  ],
  [
    "the newest row by a function",
    ({ fresh }) => ({
      out: fresh
        .groupBy("id", { row: maxBy((row: Row) => -row.at) })
        .map(({ row }) => row!)
        .write(upsert()),
    }),
  ],
  [
    "the last values with their version",
    ({ fresh }) => ({
      out: fresh.groupBy("id", { at: max("at"), doc: last("doc") }).write(upsert({ newer: "at" })),
    }),
  ],
  [
    "the first of duplicates",
    ({ fresh }) => ({
      out: fresh
        .keyBy((row) => row.id)
        .reduce("one", first())
        .map(([, row]) => row)
        .write(upsert()),
    }),
  ],
  [
    "the newest row by its number",
    ({ fresh }) => ({
      out: fresh
        .window({ by: "id", order: "-at" }, { n: rowNumber() })
        .filter(({ n }) => n === 1)
        .write(upsert()),
    }),
  ],
  [
    "new rows with the counts of a lookup",
    ({ fresh, lookup }) => ({ out: fresh.select("id").joinOn(counts(lookup), "id").write(upsert()) }),
  ],
  [
    "a recount of the groups that have new rows",
    ({ fresh, table }) => ({
      out: table.joinOn(fresh, "id", "semi").groupBy("id", { at: count() }).write(upsert()),
    }),
  ],
  ["a limit on a lookup", ({ fresh, lookup }) => ({ out: fresh.joinOn(lookup.select("id").limit(5), "id") })],
  ["a sample beside all rows", ({ fresh }) => ({ fresh, out: fresh.limit(5) })],
  ["the top of a run's counts", ({ fresh }) => ({ out: counts(fresh).orderBy("-at").limit(5) })],
  ["topK", ({ fresh }) => ({ out: fresh.total("top", topK(5, "at")) })],
  [
    "a top n in a check",
    ({ fresh }) => {
      fresh
        .orderBy("-at")
        .limit(5)
        .check("newest", { every: { "has a time": (row) => row.at > 0 } });
      return { fresh };
    },
  ],
  ["a merged lookup", ({ fresh, lookup }) => ({ fresh, out: counts(lookup).write(upsert()) })],
  [
    "a lookup that replaces its table",
    ({ fresh, lookup }) => ({ fresh, out: lookup.write(sink({ isKeyed: false, replacesAll: true })) }),
  ],
  [
    "the rows of a lookup that new rows choose",
    ({ fresh, lookup }) => ({ out: lookup.joinOn(fresh, "id", "semi") }),
  ],
])("accepts %s", (_, plan) => {
  expect(planned(plan).outputs).not.toEqual([]);
});

type Fresh = Parameters<Plan>[0];
const totals = (rows: { write(to: never): unknown }, combine: object = { at: "sum" }, more: object = {}) => ({
  out: rows.write(sink({ isKeyed: true, upsert: { combine, ...more } })),
});
const [needsSum, uncombinable, notSingle, usesParts, compares, notNew] = [
  /computes "at" .* needs that column, with combine: { "at": "sum" }/,
  /computes "at" .* cannot be combined/,
  /only the results of a single groupBy/,
  /uses results that cover only the new rows/,
  /compares only the new rows/,
  /rows that do not come from newFiles/,
];
const byId = ({ fresh }: Fresh, at: object) => fresh.groupBy("id", { at: at as never });

it.each<[string, RegExp, Plan]>([
  ["a count without its rule", needsSum, ({ fresh }) => totals(counts(fresh), { doc: "max" })],
  ["a count with another rule", needsSum, ({ fresh }) => totals(counts(fresh), { at: "max" })],
  [
    "a count for a Delta table with another rule",
    needsSum,
    ({ fresh }) => ({ out: counts(fresh).write(upsert({ combine: { at: "min" } })) }),
  ],
  ["a minimum as a maximum", /"at": "min"/, (rows) => totals(byId(rows, min("at")), { at: "max" })],
  ["a mean", uncombinable, (rows) => totals(byId(rows, mean("at")))],
  ["a count of distinct values", uncombinable, (rows) => totals(byId(rows, countDistinct("doc")))],
  ["a first value", uncombinable, (rows) => totals(byId(rows, first("at")), { doc: "max" })],
  ["a sum of last values", uncombinable, (rows) => totals(byId(rows, last("at")))],
  ["a count within an object", uncombinable, (rows) => totals(byId(rows, all({ n: count() })))],
  ["a count under a new name", /"n": "sum"/, ({ fresh }) => totals(counts(fresh).rename({ at: "n" }))],
  [
    "results that a map swaps",
    /"doc": "sum"/,
    ({ fresh }) =>
      totals(
        fresh
          .groupBy("id", { at: count(), doc: max("at") })
          .map(({ id, at, doc }) => ({ id, doc: at, at: doc })),
        { at: "sum", doc: "max" },
      ),
  ],
  ["counts of counts", notSingle, ({ fresh }) => totals(counts(fresh).groupBy("at", { n: count() }))],
  [
    "a window's sum",
    notSingle,
    ({ fresh }) => totals(fresh.window({ by: "doc" }, { n: overGroup(count()) }), { n: "sum" }),
  ],
  ["a filter on a count", usesParts, ({ fresh }) => totals(counts(fresh).filter(({ at }) => at > 9))],
  ["the top of a run's counts", usesParts, ({ fresh }) => totals(counts(fresh).orderBy("-at").limit(5))],
  [
    "a field that is computed from a count",
    usesParts,
    ({ fresh }) => totals(counts(fresh).withFields({ isBusy: ({ at }) => at > 9 })),
  ],
  [
    "a map that computes from a count",
    usesParts,
    ({ fresh }) => totals(counts(fresh).map(({ id, at }) => ({ id, at: at * at }))),
  ],
  [
    "a join on a count",
    usesParts,
    ({ fresh, lookup }) => totals(counts(fresh).joinOn(lookup.select("at", "doc"), "at")),
  ],
  [
    "a count of distinct rows",
    compares,
    ({ fresh }) => totals(fresh.select("id", "doc").distinct().groupBy("id", { at: count() })),
  ],
  [
    "a count of groups",
    compares,
    ({ fresh }) => totals(fresh.groupBy(["id", "doc"], {}).groupBy("id", { at: count() })),
  ],
  ["the newest row of each key", compares, ({ fresh }) => totals(fresh.distinctOn("id", { order: "-at" }))],
  ["the counts of a lookup", notNew, ({ fresh, lookup }) => ({ fresh, ...totals(counts(lookup)) })],
  ["a lookup in a union", notNew, ({ fresh, lookup }) => totals(counts(fresh.union(lookup) as never))],
  [
    "a recount of the groups that have new rows",
    notNew,
    ({ fresh, table }) => totals(table.joinOn(fresh, "id", "semi").groupBy("id", { at: count() })),
  ],
])("refuses to combine %s", (_, message, plan) => {
  expect(() => planned(plan)).toThrow(
    expect.objectContaining({ code: "JOB_INVALID", message: expect.stringMatching(message) }),
  );
});

it.each<[string, Plan]>([
  [
    "counts in a Delta table",
    ({ fresh }) => ({ out: counts(fresh).write(upsert({ combine: { at: "sum" } })) }),
  ],
  [
    "each kind of result",
    ({ fresh }) =>
      totals(
        fresh.groupBy("id", { a: sum("at"), b: min("at"), c: max((row: Row) => -row.at), doc: last("doc") }),
        { a: "sum", b: "min", c: "max" },
      ),
  ],
  ["a count of a field", (rows) => totals(byId(rows, count("doc")))],
  [
    "a count with a condition",
    (rows) =>
      totals(
        byId(
          rows,
          count((row: Row) => row.at > 0),
        ),
      ),
  ],
  ["rows without an aggregate", ({ fresh }) => totals(fresh)],
  ["computed keys", ({ fresh }) => totals(fresh.groupBy({ id: (row) => row.id % 9 }, { at: sum("id") }))],
  ["a count under a new name", ({ fresh }) => totals(counts(fresh).rename({ at: "n" }), { n: "sum" })],
  [
    "a count that a map copies",
    ({ fresh }) =>
      totals(
        counts(fresh).map((row) => ({ id: row.id, n: row.at })),
        { n: "sum" },
      ),
  ],
  [
    "counts whose mean is dropped",
    ({ fresh }) => totals(fresh.groupBy("id", { at: count(), m: mean("at") }).drop("m")),
  ],
  ["a filter before the count", ({ fresh }) => totals(counts(fresh.filter(({ at }) => at > 9) as never))],
  ["a filter on a key", ({ fresh }) => totals(counts(fresh).filter(({ id }) => id > 9))],
  [
    "a field that is computed from a key",
    ({ fresh }) => totals(counts(fresh).withFields({ doc: ({ id }) => `${id}` })),
  ],
  ["sorted counts", ({ fresh }) => totals(counts(fresh).orderBy("-at"))],
  [
    "checked counts",
    ({ fresh }) => totals(counts(fresh).check("counts", { every: { "is positive": ({ at }) => at > 0 } })),
  ],
  [
    "counts with a lookup",
    ({ fresh, lookup }) => totals(counts(fresh).joinOn(lookup.select("id", "doc"), "id")),
  ],
  [
    "counts of rows that a distinct lookup chooses",
    ({ fresh, lookup }) =>
      totals(fresh.joinOn(lookup.select("id").distinct(), "id").groupBy("id", { at: count() })),
  ],
  [
    "the maximum of distinct rows",
    ({ fresh }) => totals(fresh.distinct().groupBy("id", { at: max("at") }), { at: "max" }),
  ],
  [
    "the maximum of a lookup",
    ({ fresh, lookup }) => ({ fresh, ...totals(lookup.groupBy("id", { at: max("at") }), { at: "max" }) }),
  ],
  [
    "the distinct counts of whole groups",
    (rows) => totals(byId(rows, countDistinct("doc")), { at: "sum" }, { wholeGroups: true }),
  ],
])("combines %s", (_, plan) => {
  expect(planned(plan).outputs).not.toEqual([]);
});

it.each<[boolean, string, Plan]>([
  [true, "files", ({ fresh }) => ({ out: fresh.filter(Boolean).select("id", "at") })],
  [true, "files that are sorted by the version", ({ fresh }) => ({ out: fresh.orderBy("at") })],
  [
    true,
    "a table that is sorted by a further field",
    ({ fresh, table }) => ({ out: fresh.union(table).orderBy("doc").write(upsert()) }),
  ],
  [false, "a table", ({ table }) => ({ out: table.write(upsert()) })],
  [
    false,
    "a table that is sorted by the version",
    ({ table }) => ({ out: table.orderBy(["id", "at"]).write(upsert()) }),
  ],
  [false, "a union", ({ fresh, lookup }) => ({ out: fresh.union(lookup).write(upsert()) })],
  [false, "a join", ({ fresh, lookup }) => ({ out: fresh.joinOn(lookup.select("doc"), "doc") })],
])("finds an order among equal changes: %s for %s", (isOrdered, _, plan) => {
  expect(orderTestOf(planned(plan), "out")(["id", "at"])).toBe(isOrdered);
});
