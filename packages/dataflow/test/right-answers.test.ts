/** Pipelines whose result could be wrong without an error: each is right, fails, or warns with the cause. */
import { join } from "node:path";
import {
  all,
  collect,
  count,
  countDistinct,
  csv,
  definePipeline,
  defineSource,
  type Input,
  jsonLines,
  max,
  min,
  type Rows,
  sum,
  topK,
} from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { compile, PlanRun } from "../src/index.js";
import { attemptSettings, MemorySinks, memorySource } from "./memory-ports.js";
import { ascending, folder, type Plan, pipelineOf, range, run } from "./small-runs.js";

describe("a loop", () => {
  const tripling: Plan<number> = (rows, { repeat }) => {
    let escaped = rows
      .keyBy(
        (n) => n % 2,
        (n) => n,
      )
      .reduce("start", sum());
    const last = repeat("triple", escaped, 9, (pairs) => {
      escaped = pairs.mapValues((n, _side, { counters }) => {
        counters.add(`from ${n}`);
        return 3 * n;
      });
      return {
        next: escaped,
        done: escaped
          .total(
            "most",
            max(([, n]) => n),
          )
          .map((most) => most > 30),
      };
    });
    return { last, escaped };
  };

  it("that only maps the rows of a reduce ends at its round, and runs no function of a later one", async () => {
    const { outputs, outcomes } = await run([1, 2, 3], (rows, tools) => ({
      last: tripling(rows, tools)["last"],
    }));
    expect(outputs["last"]!.toSorted()).toEqual([
      [0, 18],
      [1, 36],
    ]);
    const counted = new Set(outcomes.flatMap(({ counters }) => Object.keys(counters)));
    expect([...counted].sort()).toEqual(["from 12", "from 2", "from 4", "from 6"]);
  });

  it("refuses a round's rows after it", async () => {
    await expect(run([1], tripling)).rejects.toMatchObject({
      code: "JOB_INVALID",
      message: expect.stringMatching(/output escaped.*"triple"/),
    });
  });

  it("fails, and does not wait, if a stored plan reads a round that was skipped", async () => {
    const counted: Plan<number> = (rows, tools) => ({
      n: (tripling(rows, tools)["escaped"] as Input<unknown>).total("n", count()),
    });
    const whole = compile(pipelineOf(counted), {});
    const code = whole.upTo!(whole.pipeline!.outputs[0]!.of, "n");
    const root = join(folder.path, "stored");
    const planRun = new PlanRun(
      { code, plan: code.plan(), splits: [{ ranges: [] }], partitions: 1 },
      {
        attempt: (stage, task) => attemptSettings(join(root, String(stage.id)), stage.kind, task),
        ports: () => ({ source: memorySource([50]), sinks: new MemorySinks() }),
      },
    );
    await expect(planRun.all()).rejects.toMatchObject({
      code: "JOB_INVALID",
      message: expect.stringContaining("loop ended"),
    });
  });

  it("hands on a map with tuples as keys", async () => {
    const { outputs } = await run([1, 2], (rows, { repeat }) => {
      const table = repeat(
        "same",
        rows
          .keyBy(
            (n) => [n, "x"],
            (n) => -n,
          )
          .toMap("table"),
        2,
        (last) => last,
      );
      return { found: rows.map((n, { table }) => table.get([n, "x"]), { table }) };
    });
    expect(outputs["found"]).toEqual([-1, -2]);
  });
});

describe("a function that modifies what it gets", () => {
  it("does not change the value that a join gives to several rows", async () => {
    const { outputs } = await run([1, 2, 3], (rows) => {
      const stock = rows
        .keyBy(
          () => "k",
          (n) => n,
        )
        .reduce("stock", all({ left: sum() }));
      return {
        left: rows
          .keyBy(
            () => "k",
            (n) => n,
          )
          .join("with stock", stock)
          .map(([, [n, own]]) => Object.assign(own, { left: own.left - n }).left),
      };
    });
    expect(outputs["left"]).toEqual([5, 4, 3]);
  });

  it("does not change a side value for other steps", async () => {
    const { outputs } = await run([5, 1, 3], (rows) => {
      const list = rows.total("list", collect());
      return {
        both: list.map((own, { least }) => [least, own[0]], { least: list.map((own) => own.sort()[0]) }),
      };
    });
    expect(outputs["both"]).toEqual([[1, 5]]);
  });
});

describe("rows that several stages need", () => {
  const draw = (): number => Math.random();
  const split = (drawn: Pick<Input<{ n: number; lot: number }>, "filter">) => ({
    low: drawn
      .filter(({ lot }) => lot < 0.5)
      .sortBy("by lot", ({ lot }) => lot)
      .map(({ n }) => n),
    high: drawn.filter(({ lot }) => lot >= 0.5).map(({ n }) => n),
  });

  it.each<[string, Plan<number>]>([
    ["visibly random", (rows) => split(rows.map((n) => ({ n, lot: Math.random() })))],
    ["from an unknown helper before a sort", (rows) => split(rows.map((n) => ({ n, lot: draw() })))],
    ["persisted", (rows) => split(rows.map((n) => ({ n, lot: draw() })).persist())],
  ])("are computed once if they are %s, and keep their order", async (_name, plan) => {
    const { outputs } = await run(range(300), plan);
    expect(ascending([...outputs["low"]!, ...outputs["high"]!])).toEqual(range(300));
    expect(outputs["high"]).toEqual(ascending(outputs["high"]));
  });

  const shares = (drawn: Pick<Input<{ n: number; lot: number }>, "map" | "total">) => ({
    shares: drawn.map(({ lot }, { all }) => lot / all, { all: drawn.total("all", sum("lot")) }),
  });

  type Drawn = Rows<{ n: number; lot: number }>;
  const whole = (drawn: Drawn, field: "n" | "lot") =>
    drawn.map((row, { all }) => ({ ...row, all }), { all: drawn.total(field, sum(field)) });

  it.each<[string, number, (drawn: Drawn) => Record<string, Rows<unknown>>]>([
    [
      "no stage",
      0,
      (drawn) => ({ a: drawn.map(({ n }, { all }) => n / all, { all: drawn.total("n", sum("n")) }) }),
    ],
    ["only the later stage", 0, (drawn) => ({ a: whole(drawn, "n") })],
    [
      "only the earlier stage",
      0,
      (drawn) => ({
        a: drawn.map(({ n }, { all }) => n * all, {
          all: drawn.total(
            "most",
            max(({ n, lot }) => n + lot),
          ),
        }),
      }),
    ],
    ["a total and whole rows", 1, (drawn) => ({ a: whole(drawn, "lot") })],
    ["the outputs of two stages", 1, (drawn) => ({ a: whole(drawn, "n"), b: drawn })],
    [
      "one step in two stages",
      1,
      (drawn) => {
        const lots = drawn.map(({ lot }) => lot);
        const [all, n] = [lots.total("lots", sum()), drawn.total("n", sum("n"))];
        return {
          a: lots.map((lot, side) => lot / side.all, { all }),
          b: drawn.map((row, side) => row.n / side.n, { n }),
        };
      },
    ],
  ])("may differ in a field that %s would use, with %i warnings", async (_name, expected, plan) => {
    const { warnings } = await run(range(300), (rows) => plan(rows.map((n) => ({ n, lot: draw() }))));
    expect(warnings).toEqual(Array(expected).fill(expect.stringContaining("is not deterministic")));
  });

  it("give a warning if the stages give the same ids to other rows", async () => {
    let calls = 0;
    const rowOf = (n: number) => ({ id: ++calls > 4 ? 3 - n : n, name: n, mail: n });
    const { warnings } = await run(range(4), (rows) => {
      const people = rows.map((n) => rowOf(n));
      const names = people.map(({ id, name }) => [id, name]).total("names", collect());
      return { both: people.map(({ id, mail }, side) => [mail, id, side.names], { names }) };
    });
    expect(warnings).toEqual([expect.stringContaining("is not deterministic")]);
  });

  it("give a warning if their values differ", async () => {
    const { warnings } = await run(range(300), (rows) => shares(rows.map((n) => ({ n, lot: draw() }))));
    expect(warnings).toEqual([expect.stringMatching(/is not deterministic.*Add persist\(\)/)]);
  });

  it("fail the job if their counts differ, and the error names the fix", async () => {
    let calls = 0;
    const rowsOf = (n: number) => (++calls > 5 ? [{ n, lot: 0 }] : []);
    const failure = run(range(300), (rows) => shares(rows.flatMap((n) => rowsOf(n))));
    await expect(failure).rejects.toMatchObject({
      message: expect.stringMatching(/flatMap\(\) after "rows".* not deterministic.*persist\(\)/),
      details: { reason: "notDeterministic" },
    });
  });

  it.each([0, 5])("are all compared, with a limit of %i skipped records", async (skipBadRecords) => {
    const warningsOf = async (drawn: number) => {
      const rowOf = (n: number) => ({
        n: skipBadRecords > 0 && n === 3 ? JSON.parse("") : n,
        lot: n === drawn ? draw() : 1,
      });
      const plan: Plan<number> = (rows) => shares(rows.map((n) => rowOf(n)));
      return (await run(range(1_500), plan, { splitRecords: 1_500, skipBadRecords })).warnings;
    };
    expect(await warningsOf(1_301)).toEqual([expect.stringContaining("is not deterministic")]);
    expect(await warningsOf(-1)).toEqual([]);
  });

  it("come from a new closure each time", async () => {
    const { outputs } = await run(
      range(20),
      (rows) => {
        const seen = new Set<number>();
        const firsts = rows.filter((n) => !seen.has(n % 5) && seen.add(n % 5) !== undefined);
        return { shares: firsts.map((_n, { all }) => all, { all: firsts.total("all", count()) }) };
      },
      { splitRecords: 20 },
    );
    expect(outputs["shares"]).toEqual([5, 5, 5, 5, 5]);
  });

  it("are read once from a database", () => {
    const source = defineSource({ name: "db", splits: () => [0], read: () => [1] });
    const pipeline = definePipeline({
      name: "p",
      inputs: { db: { reader: { ...source.reader, isPlain: true } } as typeof source },
      plan: ({ db }) => ({
        sorted: db.sortBy("sorted", (n) => n),
        shares: db.map((_n, { all }) => all, { all: db.total("all", count()) }),
      }),
    });
    const { stages } = compile(pipeline, {}).plan();
    expect(stages.filter(({ input }) => input.type !== "exchanges")).toHaveLength(1);
  });

  it("count once, although a sort takes a sample of them", async () => {
    const { outcomes } = await run(range(9), (rows) => {
      const sums = rows
        .keyBy(
          (n) => n,
          (n) => n,
        )
        .reduce("sums", sum());
      return {
        sorted: sums
          .map((pair, _side, { counters }) => counters.add("rows") ?? pair)
          .sortBy("sorted", ([key]) => key),
      };
    });
    expect(outcomes.reduce((all, { counters }) => all + (counters["rows"] ?? 0), 0)).toBe(9);
  });
});

describe("keys", () => {
  it.each<[string, Plan<number>, RegExp]>([
    [
      "join",
      (rows) => ({
        j: rows
          .keyBy((n): string | number => n)
          .join(
            "ids",
            rows.keyBy((n) => String(n)),
          ),
      }),
      /"ids".*number and string.*never match/,
    ],
    [
      "join of tuples",
      (rows) => ({
        j: rows
          .keyBy((n): ["a", number | bigint] => ["a", n])
          .join(
            "ids",
            rows.keyBy((n) => ["a", BigInt(n)]),
          ),
      }),
      /bigint and number in part 2/,
    ],
    [
      "broadcast join",
      (rows) => ({
        j: rows
          .map((id) => ({ id }))
          .joinOn(rows.map((n) => ({ id: new Date(n) as never as number })).broadcast(), "id"),
      }),
      /"join on id".*Date and number/,
    ],
    [
      "sort",
      (rows) => ({ s: rows.sortBy("order", (n) => (n === 4 ? "4" : n), "descending") }),
      /"order".*sorted by type/,
    ],
    [
      "reduce",
      (rows) => ({ r: rows.keyBy((n) => (n === 4 ? 1n : 1)).reduce("ones", count()) }),
      /"ones".*different groups/,
    ],
    [
      "max",
      (rows) => ({ m: rows.map((n) => (n === 4 ? "4" : n)).total("most", max<string | number>()) }),
      /max\(\).*number and string/,
    ],
    [
      "join on null",
      (rows) => ({
        j: rows
          .keyBy(() => [1, null])
          .join(
            "blanks",
            rows.keyBy(() => [1, null]),
          ),
      }),
      /"blanks".*null/,
    ],
  ])("of mixed types, or null, give one warning in a %s", async (_name, plan, expected) => {
    expect((await run(range(6), plan)).warnings).toEqual([expect.stringMatching(expected)]);
  });

  it("give no warning if they are numbers, long ids and null", async () => {
    const { warnings } = await run([1, 2n ** 60n, null], (rows) => ({
      n: rows.keyBy((id) => id).reduce("ids", count()),
    }));
    expect(warnings).toEqual([]);
  });
});

describe("a field that no row has", () => {
  type Row = Record<string, number>;
  const rows: Row[] = [{ shop: 1 }, { shop: 1 }, { shop: 2 }, { shop: 2, price: 3 }];

  it.each<[string, Plan<Row>]>([
    ["select", (rows) => ({ r: rows.select("shpo") })],
    ["groupBy", (rows) => ({ r: rows.groupBy("shpo") })],
    ["an aggregator of groupBy", (rows) => ({ r: rows.groupBy("shop", { n: max("shpo") }) })],
    ["orderBy", (rows) => ({ r: rows.orderBy("-shpo").limit(1) })],
    ["joinOn", (rows) => ({ r: rows.joinOn(rows, { shop: "shpo" }, "anti") })],
    ["sum", (rows) => ({ r: rows.total("all", sum("shpo")) })],
    ["topK", (rows) => ({ r: rows.groupBy([], { best: topK<Row>(1, "shpo") }) })],
    ["countDistinct", (rows) => ({ r: rows.keyBy("shop").reduce("all", countDistinct("shpo")) })],
  ])("fails %s", async (_name, plan) => {
    await expect(run(rows, plan)).rejects.toThrow(/no field "shpo"; did you mean "shop"\?$/);
  });

  it.each<[string, Plan<Row>]>([
    ["max", (rows) => ({ r: rows.total("all", max("shpo")) })],
    ["collect", (rows) => ({ r: rows.keyBy("shop").reduce("all", collect("shpo") as never) })],
    ["keyBy", (rows) => ({ r: rows.keyBy("shop", "shpo") })],
    ["a function", (rows) => ({ r: rows.groupBy("shop", { n: sum((row) => row["shpo"]) }) })],
    [
      "topK",
      (rows) => ({
        r: rows.total(
          "all",
          topK(1, (row) => row["shpo"]),
        ),
      }),
    ],
    [
      "plain values",
      (rows) => ({ r: rows.map((row) => row["shpo"]).total("all", min<number | undefined>()) }),
    ],
  ])("is a warning for %s", async (_name, plan) => {
    expect((await run(rows, plan)).warnings).toEqual([expect.stringMatching(/"shpo"|misspelled/)]);
  });

  it("fails count, which skips only missing values", async () => {
    const counted = (field: string) =>
      run([{ shop: 0 }, { shop: null }, { shop: "" }, {}], (rows) => ({
        r: rows.groupBy([], { n: count(field) }),
      }));
    expect((await counted("shop")).outputs["r"]).toEqual([{ n: 2 }]);
    await expect(counted("shpo")).rejects.toThrow('"shpo"');
  });

  it("is not one that only the last task has", async () => {
    const { outputs, warnings } = await run(rows, (rows) => ({
      r: rows.groupBy([], { sum: sum("price"), most: max((row) => row["price"]) }),
    }));
    expect([outputs["r"], warnings]).toEqual([[{ sum: 3, most: 3 }], []]);
  });

  it("is refused when the plan is built, if the fields are declared", () => {
    const inputs = { rows: jsonLines({ fields: { shop: "string", price: "number" } }) };
    const planned = (plan: Plan<Row>) => () =>
      compile(
        definePipeline({ name: "p", inputs, plan: ({ rows }, tools) => plan(rows as never, tools) as never }),
        {},
      );
    expect(
      planned((rows) => ({ r: rows.groupBy("shop", { n: count() }).orderBy("price" as never) })),
    ).toThrow('Pipeline p: orderBy: the rows have no field "price"; they have "shop", "n".');
    expect(planned((rows) => ({ r: rows.total("all", topK<Row>(1, "prize")) }))).toThrow('mean "price"');
    expect(planned((rows) => ({ r: rows.orderBy("shop", "descending" as never) }))).toThrow("as a list");
    expect(planned((rows) => ({ r: rows.distinct("shop" as never) }))).toThrow("compares whole rows");
    const outer = (rows: Rows<Row>) =>
      rows.joinOn(
        rows.map(({ shop }) => ({ shop, n: 1 })),
        "shop",
        "left",
      );
    expect(planned((rows) => ({ r: outer(rows).limit(1).write(csv()) }))).toThrow("Name them with select()");
    expect(planned((rows) => ({ r: outer(rows).select("shop", "n").write(csv()) }))).not.toThrow();
    expect(planned((rows) => ({ r: rows.joinOn(rows, "shop") }))).toThrow(
      'both sides have the field "price"',
    );
  });
});

it("refuses a field that both sides of a join have", async () => {
  await expect(run([{ id: 1, name: "a" }], (rows) => ({ r: rows.joinOn(rows, "id") }))).rejects.toThrow(
    'both sides have the field "name"',
  );
});

it.each<[string, Plan<number>]>([
  ["an async map", (rows) => ({ r: rows.map(async (n) => n) })],
  [
    "a map that returns a promise",
    (rows) => ({ r: rows.map((n) => Promise.resolve(n)).filter(() => false) }),
  ],
  ["promises from flatMap", (rows) => ({ r: rows.flatMap((n) => [Promise.resolve(n)]) })],
  ["an async field", (rows) => ({ r: rows.map((n) => ({ n })).withFields({ m: () => Promise.resolve(1) }) })],
  ["an async value", (_rows, { value }) => ({ r: value(1).map((n) => Promise.resolve(n)) })],
  ["an async aggregator", (rows) => ({ r: rows.total("n", count((async () => true) as never)) })],
])("refuses %s", async (_name, plan) => {
  await expect(run([1], plan)).rejects.toThrow(/promise|async/);
});
