import {
  count,
  definePipeline,
  delta,
  first,
  type Input,
  jsonLines,
  last,
  max,
  maxBy,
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
