// The steps, aggregators and window functions. `Feature` in features/feature.ts describes an entry.
import { appendFile } from "node:fs/promises";
import {
  all,
  approxDistinct,
  collect,
  corr,
  count,
  countDistinct,
  defineAggregator,
  distinct,
  fillDown,
  first,
  from,
  lag,
  last,
  lead,
  max,
  maxBy,
  mean,
  median,
  min,
  minBy,
  mode,
  overGroup,
  parquet,
  percentile,
  pivot,
  quantiles,
  rank,
  repeat,
  rolling,
  rowNumber,
  running,
  stddev,
  sum,
  topK,
  variance,
} from "fanfold";
import { orders, rates } from "./arrays.mjs";

const sales = () => from("sales");
const step = (chain, sql, more) => ({ rows: (size) => chain(sales(), size), sql, ...more });
const unchanged = (chain, more) => step(chain, "FROM sales", more);
const aggregate = (by, sql, more) =>
  step(
    (rows) => rows.groupBy("shop", { v: by() }),
    `SELECT shop, ${sql} AS v FROM sales GROUP BY shop`,
    more,
  );
const windowed = (by, sql, order = "id") =>
  step(
    (rows) => rows.window({ by: "shop", order }, { v: by() }).select("id", "v"),
    `SELECT id, ${sql} AS v FROM sales WINDOW w AS (PARTITION BY shop ORDER BY ${order})`,
  );
const joined = (kind, side = (rows) => rows) =>
  step(
    (rows) => rows.joinOn(side(from("customers")), "customer", kind),
    `FROM sales ${kind} JOIN customers USING (customer)`,
    { inputs: ["sales", "customers"] },
  );
const onArrays = (rows, share, more) => ({
  given: (size) => [orders(size), rates(size)],
  rows: (_, given) => rows(...given.map((each) => from(each))),
  inputs: [],
  writes: "array",
  share,
  ...more,
});

const columns = ["id", "shop", "kind", "customer", "cents", "items", "price", "rebate", "sold", "note"];
const summaryOf = (name) =>
  `{field: '${name}', missing: count(*) - count(${name}), values: approx_count_distinct(${name}), least: min(${name})::VARCHAR, most: max(${name})::VARCHAR,
    mean: ${["shop", "kind", "sold", "note"].includes(name) ? "NULL::DOUBLE" : `avg(${name})`}}`;
export const summaries = `[${columns.map(summaryOf)}]`;

/** Two random choices differ, so each must have rows of the input only, and their number within five deviations. */
const isShareOf = (table, share) =>
  `SELECT (SELECT count(*) FROM (FROM result EXCEPT ALL FROM ${table})) AS strangers,
    abs((SELECT count(*) FROM result) - ${share} * count(*)) < 5 * sqrt(${share} * count(*)) AS plausible FROM ${table}`;

const logSum = () =>
  defineAggregator({
    initial: () => 0,
    add: (total, { cents }) => total + Math.log(cents),
    merge: (a, b) => a + b,
  });

export const features = {
  "step-select": step((rows) => rows.select("id", "shop", "cents"), "SELECT id, shop, cents FROM sales"),
  "step-drop": step((rows) => rows.drop("note"), "SELECT * EXCLUDE note FROM sales"),
  "step-rename": step(
    (rows) => rows.rename({ note: "remark" }),
    "SELECT * RENAME (note AS remark) FROM sales",
  ),
  "step-withFields": step(
    (rows) => rows.withFields({ v: (row) => row.cents * row.items }),
    "SELECT *, cents * items AS v FROM sales",
  ),
  "step-describe": step(
    (rows) => rows.describe(),
    `SELECT unnest(${summaries}, recursive := true) FROM sales`,
    { check: "SELECT field, missing, mean FROM result", writes: "jsonl" },
  ),
  "step-groupBy": step(
    (rows) => rows.groupBy(["customer", "kind"], { n: count(), v: sum("cents") }),
    "SELECT customer, kind, count(*) AS n, sum(cents) AS v FROM sales GROUP BY ALL",
  ),
  "step-joinOn": joined("inner"),
  "step-joinOn-full": joined("full"),
  "step-joinOn-anti": joined("anti"),
  "step-broadcast": joined("left", (rows) => rows.broadcast()),
  "step-joinAsOf": step(
    (rows) => rows.joinAsOf(from("rates"), { by: "shop", on: "sold" }).select("id", "rate"),
    "SELECT id, rate FROM sales ASOF LEFT JOIN rates USING (shop, sold)",
    { inputs: ["sales", "rates"] },
  ),
  "step-joinAsOf-arrays": onArrays((left, right) => left.joinAsOf(right, { by: "shop", on: "second" }), 0.3),
  "step-orderBy": step((rows) => rows.orderBy(["cents", "id"]), "FROM sales ORDER BY cents, id", {
    digest: ["sorted=cents"],
  }),
  "step-distinctOn": step(
    (rows) => rows.distinctOn("customer", { order: "-id" }),
    "SELECT DISTINCT ON (customer) * FROM sales ORDER BY id DESC",
  ),
  "step-window": step(
    (rows) => rows.window({ order: "id" }, { v: running(sum("cents")) }),
    "SELECT *, sum(cents) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING) AS v FROM sales",
  ),
  "step-map": step(
    (rows) => rows.map(({ id, note }) => ({ id, v: note.toUpperCase() })),
    "SELECT id, upper(note) AS v FROM sales",
  ),
  "step-map-side-value": step(
    (rows) =>
      rows.map(({ id, cents }, { top }) => ({ id, v: cents / top }), {
        top: rows.total("top", max("cents")),
      }),
    "SELECT id, cents / (SELECT max(cents) FROM sales) AS v FROM sales",
  ),
  "step-flatMap": step(
    (rows) => rows.flatMap(({ id, note }) => note.split(" ").map((word) => ({ id, word }))),
    "SELECT id, unnest(string_split(note, ' ')) AS word FROM sales",
  ),
  "step-filter": step((rows) => rows.filter((row) => row.cents < 1000), "FROM sales WHERE cents < 1000"),
  "step-mapAsync": onArrays(
    (rows) => rows.mapAsync("double", async ({ id, cents }) => ({ id, v: 2 * cents })),
    0.05,
  ),
  "step-mapBatches": onArrays(
    (rows) =>
      rows.mapBatches("double", async (batch) => batch.map(({ id, cents }) => ({ id, v: 2 * cents })), {
        size: 100,
      }),
    0.2,
  ),
  "step-limit": step((rows) => rows.limit(100), "FROM sales LIMIT 100"),
  "step-limit-sorted": step(
    (rows) => rows.orderBy(["-cents", "id"]).limit(100),
    "FROM sales ORDER BY cents DESC, id LIMIT 100",
  ),
  "step-distinct": step(
    (rows) => rows.select("customer", "kind").distinct(),
    "SELECT DISTINCT customer, kind FROM sales",
  ),
  "step-sample": {
    rows: () => from("wide").sample(0.01),
    sql: "FROM wide USING SAMPLE 1 PERCENT (bernoulli, 1)",
    check: isShareOf("wide", 0.01),
    inputs: ["wide"],
    share: 0.5,
  },
  "step-union": step((rows) => rows.union(sales()), "FROM sales UNION ALL FROM sales"),
  "step-split": step((rows) => rows.split({ test: 0.1 }).test, "FROM sales WHERE hash(sales) % 10 = 0", {
    check: isShareOf("sales", 0.1),
  }),
  "step-shuffle": step((rows) => rows.shuffle(1), "FROM sales ORDER BY hash(sales)"),
  "step-total": step(
    (rows) => rows.total("v", all({ v: sum("cents") })),
    "SELECT sum(cents) AS v FROM sales",
    { writes: "jsonl" },
  ),
  "step-count": step((rows) => rows.total("n", all({ n: count() })), "SELECT count(*) AS n FROM sales", {
    script: async () => [{ n: await sales().count() }],
    writes: "array",
    share: 6,
  }),
  "step-check": step(
    (rows) => rows.check("sales", { unique: "id", every: { "has a price": (row) => row.cents > 0 } }),
    "FROM sales WHERE (SELECT count(DISTINCT id) = count(*) AND bool_and(cents > 0) FROM sales)",
  ),
  "step-withPath": step(
    (rows) => rows.withPath().map(([path, { id }]) => ({ id, v: path.slice(-14) })),
    "SELECT id, filename[-14:] AS v FROM read_parquet('sales/*.parquet')",
  ),
  "step-repartition": unchanged((rows) => rows.repartition()),
  "step-persist": step((rows) => {
    const kept = rows.persist();
    return kept.filter((row) => row.items === 2).union(kept.filter((row) => row.items === 3));
  }, "WITH kept AS MATERIALIZED (FROM sales) FROM kept WHERE items = 2 UNION ALL FROM kept WHERE items = 3"),
  "step-versioned": unchanged((rows) => rows.versioned("1")),
  "step-needs": unchanged((rows) => rows.needs({ memory: "64M" })),
  "step-write": unchanged((rows) => rows, { output: (rows) => rows.write(parquet(), { files: 1 }) }),
  "step-writeBatches": onArrays((rows) => rows, 0.2, {
    output: (rows) =>
      rows.writeBatches(
        "save",
        (batch) =>
          appendFile(`batches/${process.pid}.jsonl`, batch.map((row) => `${JSON.stringify(row)}\n`).join("")),
        { size: 500 },
      ),
    writes: "batches",
  }),
  "step-repeat": step(
    (rows) =>
      repeat("centre", rows.total("mean", mean("cents")), 3, (last) =>
        rows.filter((row, { last }) => row.cents > last, { last }).total("above", mean("cents")),
      ).map((v) => ({ v })),
    [1, 2, 3].reduce(
      (last) => `SELECT avg(cents) AS v FROM sales WHERE cents > (${last})`,
      "SELECT avg(cents) FROM sales",
    ),
    { writes: "jsonl" },
  ),

  "aggregate-count": aggregate(() => count("rebate"), "count(rebate)"),
  "aggregate-countDistinct": aggregate(() => countDistinct("customer"), "count(DISTINCT customer)"),
  // The tolerance is for DuckDB's estimate, which is the coarser one.
  "aggregate-approxDistinct": aggregate(() => approxDistinct("customer"), "approx_count_distinct(customer)", {
    tolerance: 0.1,
  }),
  "aggregate-sum": aggregate(() => sum("price"), "fsum(price)"),
  "aggregate-mean": aggregate(() => mean("price"), "favg(price)"),
  "aggregate-median": aggregate(() => median("price"), "median(price)"),
  "aggregate-percentile": aggregate(() => percentile("price", 0.9), "quantile_cont(price, 0.9)"),
  // The engines break ties differently, and large groups have none.
  "aggregate-mode": step(
    (rows) => rows.groupBy("kind", { v: mode("items") }),
    "SELECT kind, mode(items) AS v FROM sales GROUP BY kind",
  ),
  "aggregate-quantiles": aggregate(
    () => quantiles("price", [0.5, 0.99]),
    "quantile_disc(price, [0.5, 0.99])",
    {
      check: "SELECT shop, v[1] AS low, v[2] AS high FROM result",
      tolerance: 0.01,
    },
  ),
  "aggregate-variance": aggregate(() => variance("price"), "var_samp(price)"),
  "aggregate-stddev": aggregate(() => stddev("price"), "stddev_samp(price)"),
  "aggregate-corr": aggregate(() => corr("price", "cents"), "corr(price, cents)", { tolerance: 1e-8 }),
  "aggregate-min": aggregate(() => min("price"), "min(price)"),
  "aggregate-max": aggregate(() => max("note"), "max(note)"),
  "aggregate-minBy": aggregate(() => minBy("sold"), "arg_min(sales, sold)"),
  "aggregate-maxBy": aggregate(() => maxBy("sold"), "arg_max(sales, sold)"),
  "aggregate-topK": aggregate(() => topK(3, "sold"), "arg_max(sales, sold, 3)"),
  "aggregate-first": aggregate(() => first("cents"), "first(cents)"),
  "aggregate-last": aggregate(() => last("cents"), "last(cents)"),
  "aggregate-collect": aggregate(() => collect("cents"), "list(cents)"),
  "aggregate-distinct": aggregate(() => distinct("cents"), "list(DISTINCT cents)", { digest: ["unordered"] }),
  "aggregate-all": aggregate(
    () => all({ low: min("cents"), high: max("cents") }),
    "{low: min(cents), high: max(cents)}",
  ),
  "aggregate-pivot": aggregate(
    () => all(pivot("kind", ["kind0", "kind1"], count())),
    "{kind0: count(*) FILTER (kind = 'kind0'), kind1: count(*) FILTER (kind = 'kind1')}",
  ),
  "aggregate-defineAggregator": aggregate(logSum, "sum(ln(cents))"),

  "window-rowNumber": windowed(rowNumber, "row_number() OVER w"),
  "window-rank": windowed(rank, "rank() OVER w", "cents"),
  "window-lag": windowed(() => lag("cents"), "lag(cents) OVER w"),
  "window-lead": windowed(() => lead("cents"), "lead(cents) OVER w"),
  "window-fillDown": windowed(() => fillDown("rebate"), "last_value(rebate IGNORE NULLS) OVER w"),
  "window-overGroup": step(
    (rows) => rows.window({ by: "shop" }, { v: overGroup(sum("cents")) }).select("id", "v"),
    "SELECT id, sum(cents) OVER (PARTITION BY shop) AS v FROM sales",
  ),
  "window-running": windowed(() => running(sum("cents")), "sum(cents) OVER (w ROWS UNBOUNDED PRECEDING)"),
  "window-rolling": windowed(
    () => rolling(mean("cents"), { rows: 7 }),
    "avg(cents) OVER (w ROWS 6 PRECEDING)",
  ),
  "window-rolling-range": windowed(
    () => rolling(max("cents"), { range: "1h" }),
    "max(cents) OVER (w RANGE INTERVAL 3599 SECONDS PRECEDING)",
    "sold",
  ),
};
