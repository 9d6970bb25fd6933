/** A mistake in a function stops the run for every kind of input, and the right program that most resembles it does not. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { inJob, inScript, type Plan } from "./both-runs.js";
import * as otherFile from "./other-file.js";

// biome-ignore lint/suspicious/noExplicitAny: these functions read fields that their rows lack
type Any = any;
const { count, csv, from, guess, jsonLines, max, parquet, sum }: Any = fanfold;

const sales = Array.from({ length: 40 }, (_, n) => ({
  id: n,
  town: ["Ulm", "Graz", "Bern"][n % 3],
  zip: [89073, 80100, 30110][n % 3],
  amount: 5 + ((n * 137) % 2000),
  currency: n % 2 ? "EUR" : "USD",
}));

async function saved(name: string, rows: readonly object[] = sales): Promise<string> {
  const path = join(tempFolder(), name);
  await from(rows).save(path);
  return path;
}

const outcomeOf = (chain: Any): Promise<string> =>
  chain.toArray({ onWarning() {} }).then(
    () => "passes",
    (error: Any) => `${error.details?.warningCode} ${error.message}`,
  );

const { isCostly } = otherFile;
const rates: Any = { EUR: 1, USD: 2 };
const worth = (sale: Any) => Number(sale.price) * 2;
const worthOrZero = (sale: Any) => Number(sale.price ?? 0) * 2;

describe.each<[string, () => Promise<Any>]>([
  ["an array", async () => from(sales)],
  ["an iterator", async () => from(sales.values())],
  ["guessed JSON", async () => from(await saved("a.jsonl"))],
  ["jsonLines()", async () => from(await saved("a.jsonl"), jsonLines())],
  ["guessed CSV", async () => from(await saved("a.csv"))],
  ["csv()", async () => from(await saved("a.csv"), csv())],
  ["guessed Parquet", async () => from(await saved("a.parquet"))],
  ["parquet()", async () => from(await saved("a.parquet"), parquet())],
])("in %s", (_name, input) => {
  const towns = () => from([{ town: "Ulm", land: "DE" }]);

  it.each<[string, (rows: Any) => Any]>([
    [
      '"amout".*mean "amount"',
      (rows) => rows.filter((row: Any) => row.amout > 5).groupBy([], { n: count() }),
    ],
    ['"amout".*mean "amount"', (rows) => rows.map((row: Any) => row.amout ?? 0)],
    ['"amout".*mean "amount"', (rows) => rows.filter((row: Any) => isCostly(row))],
    ['"price"', (rows) => rows.map((row: Any) => worth(row))],
    [
      '"price"',
      (rows) =>
        rows.total(
          "all",
          sum((row: Any) => row.price),
        ),
    ],
    ['"price"', (rows) => rows.groupBy("town", { best: fanfold.maxBy((row: Any) => row.price) })],
    [
      '"price"',
      (rows) =>
        rows.mapBatches("ask", async (batch: Any) => batch.map((row: Any) => row.price > 5), { size: 9 }),
    ],
    ['"amout"', (rows) => rows.filter((row: Any) => "amout" in row)],
    ['"amout"', (rows) => rows.map((row: Any) => (row.amout ? row.amount : 0))],
    ['"zpi"', (rows) => rows.filter((row: Any) => row.zpi !== undefined)],
    ['"zip"', (rows) => rows.select("id", "town").map((row: Any) => row.zip ?? 0)],
    ['"price"', (rows) => rows.filter((row: Any) => row.town === "Bern" && row.price > 5)],
    ['"price"', (rows) => rows.filter(({ town, price }: Any) => town === "Bern" && price > 5)],
    [
      '"price"',
      (rows) =>
        rows
          .orderBy("town")
          .limit(3)
          .map(({ id, price }: Any) => ({ id, price })),
    ],
    ['"money"', (rows) => rows.withFields({ euros: (row: Any) => row.amount * rates[row.money] })],
    ['"city"', (rows) => rows.groupBy({ city: (row: Any) => row.city }, { n: count() })],
    ['"country"', (rows) => rows.joinOn(towns(), "town", "left").filter((row: Any) => row.country === "DE")],
  ])("the absent field %s stops %s", async (text, plan) => {
    expect(await outcomeOf(plan(await input()))).toMatch(
      new RegExp(`^FIELD_MISSING mistakes.test.ts:\\d+: .*${text}`),
    );
  });

  it.each<(rows: Any) => Any>([
    (rows) => rows.map((row: Any) => worthOrZero(row)),
    (rows) => rows.select("id").map(worthOrZero),
    (rows) => rows.map((row: Any) => row.Amount ?? row.amount),
    (rows) =>
      rows.map((row: Any) => {
        let own = row;
        own = { ...own, total: 2 * own.amount };
        return own.total;
      }),
    (rows) => rows.map((row: Any) => row.amount * (rates[row.money] ?? 1)),
    (rows) =>
      rows.map((row: Any) => {
        const price = Number(row.price);
        return Number.isNaN(price) ? 0 : price;
      }),
    (rows) =>
      rows.map((row: Any) => {
        const rate = rates[row.money];
        return rate === undefined ? 1 : rate;
      }),
    (rows) =>
      rows
        .filter((row: Any) => row.town === "Linz")
        .joinOn(towns(), "town")
        .map((row: Any) => row.land),
    (rows) =>
      rows
        .filter((row: Any) => row.town === "Graz")
        .joinOn(towns(), "town", "left")
        .map((row: Any) => [row.land]),
    (rows) => rows.filter((row: Any) => Object.assign(row, { seen: 1 })).map((row: Any) => row.seen + 1),
    (rows) => rows.map((row: Any) => row.town.length + String(row.zip).length),
  ])("no stop comes for %s", async (plan) => {
    expect(await outcomeOf(plan(await input()))).toBe("passes");
  });
});

describe("events with optional and nested fields", () => {
  const events = Array.from({ length: 3000 }, (_, n) => ({
    type: n % 2 ? "view" : "buy",
    user: { name: `u${n}`, ...(n === 2900 && { nick: "x" }) },
    ...(n % 2 === 0 && { items: [{ price: n, count: 1 }] }),
    ...(n === 2901 && { referrer: "mail" }),
  }));

  describe.each<[string, () => Promise<Any>]>([
    ["an array", async () => from(events)],
    ["guessed JSON", async () => from(await saved("a.jsonl", events))],
    ["jsonLines()", async () => from(await saved("a.jsonl", events), jsonLines())],
  ])("in %s", (_name, input) => {
    it.each<(rows: Any) => Any>([
      (rows) => rows.filter((row: Any) => row.type === "buy").map((row: Any) => ({ from: row.referrer })),
      (rows) => rows.filter((row: Any) => row.type === "refund").map((row: Any) => row.refund * 2),
      (rows) => rows.map((row: Any) => (row.type === "refund" ? -row.refund : 0)),
      (rows) => rows.map(({ type, refund }: Any) => (type === "refund" ? -refund : 0)),
      (rows) => rows.filter((row: Any) => row.error),
      (rows) => rows.filter((row: Any) => row.type === "buy").groupBy("referrer", { last: max("referrer") }),
      (rows) => rows.orderBy("type").limit(2).select("type", "referrer"),
      (rows) => rows.select("type", "referrer").limit(2),
      (rows) => rows.groupBy([], { back: sum((row: Any) => (row.type === "refund" ? 1 : undefined)) }),
      (rows) => rows.groupBy("type", { errors: count((row: Any) => row.error) }),
      (rows) => rows.map((row: Any) => [row.user.nick, row.referrer]).limit(2),
      (rows) => rows.filter((row: Any) => row.user.nick === "x"),
      (rows) => rows.map((row: Any) => row.items?.map((item: Any) => item.price * (item.rebate ?? 1)) ?? []),
    ])("no stop comes for %s", async (plan) => {
      expect(await outcomeOf(plan(await input()))).toBe("passes");
    });

    it.each<[string, (rows: Any) => Any]>([
      ['"user.nmae"', (rows) => rows.filter((row: Any) => row.user.nmae === "u1")],
      [
        '"items[].cost"',
        (rows) => rows.map((row: Any) => (row.items ?? []).map((item: Any) => item.cost * 2)),
      ],
      ['"cost"', (rows) => rows.flatMap((row: Any) => row.items ?? []).map((item: Any) => item.cost * 2)],
      ['"bonus"', (rows) => rows.map(({ type, bonus }: Any) => (type === "buy" ? -bonus : 0))],
    ])("the absent field %s stops %s", async (field, plan) => {
      expect(await outcomeOf(plan(await input()))).toContain(`reads the field ${field}, which its rows lack`);
    });
  });
});

it("an array's absent field stops before any call", async () => {
  const ask = vi.fn();
  const chain = from(sales).mapAsync("ask", async (row: Any) => await ask(`Where is ${row.city}?`));
  expect(await outcomeOf(chain)).toMatch(/^FIELD_MISSING /);
  expect(ask).not.toHaveBeenCalled();
});

it("a field with the prefix of a join stops even with a default", async () => {
  const towns = from([{ name: "Ulm", land: "DE" }]).select("name", "land");
  const joined = from(await saved("a.csv")).joinOn(towns, { town: "name" }, "left", { prefix: "t_" });
  expect(await outcomeOf(joined.map((row: Any) => row.t_land ?? "?"))).toMatch(/prefix renames only.*"land"/);
});

describe.each([
  ["a script", inScript],
  ["a job", inJob],
] as const)("in %s, by the values", (_place, run) => {
  const rows = sales.map((sale) => ({
    ...sale,
    text: String(sale.amount),
    fee: String(sale.id),
    code: String(sale.id).padStart(3, "0"),
    paid: sale.id % 2 === 0,
    ...(sale.id % 2 === 0 && { tip: 1 }),
    day: `2026-03-${10 + (sale.id % 9)}`,
    clock: `${8 + (sale.id % 5)}:30`,
    size: sale.id % 2 ? sale.id : "large",
  }));
  const wanted: Any = { zip: "89073", id: 7 };

  it.each<[string, Plan]>([
    ["TYPES_MIXED", (all) => all.filter((row: Any) => row.zip === "89073")],
    ["TYPES_MIXED", (all) => all.filter((row: Any) => row.zip !== wanted.zip)],
    ["TYPES_MIXED", (all) => all.filter((row: Any) => row.fee === wanted.id)],
    ["TYPES_MIXED", (all) => all.map((row: Any) => ([5, 142].includes(row.text) ? 1 : 0))],
    ["TYPES_MIXED", (all) => all.groupBy([], { n: count((row: Any) => row.paid === "true") })],
    [
      "TYPES_MIXED",
      (all) => all.map((row: Any) => ({ zip: row.zip, name: new Map([["30110", 1]]).get(row.zip) ?? 0 })),
    ],
    ["NULL_AMBIGUOUS", (all) => all.groupBy([], { all: sum((row: Any) => row.tip * 2) })],
    [
      "ARGUMENT_MISREAD",
      (all) =>
        all.withFields({
          twice: (row: Any) => {
            2 * row.amount;
          },
        }),
    ],
    ["BIGINT_AS_NUMBER", (all) => all.filter((row: Any) => row.id === 7n)],
    ["DATE_AS_TEXT", (all) => all.filter((row: Any) => row.day > new Date("2026-03-12"))],
    ["TEXT_AS_NUMBER", (all) => all.map((row: Any) => row.text + row.fee)],
    ["TEXT_AS_NUMBER", (all) => all.filter((row: Any) => row.text > row.fee)],
    ["TEXT_AS_NUMBER", (all) => all.filter((row: Any) => row.text > "900")],
    ["TYPES_MIXED", (all) => all.filter((row: Any) => (new Date(row.day).getUTCDay() as Any) === "0")],
    ["TYPES_MIXED", (all) => all.filter((row: Any) => row.day.slice(0, 4) === 2026)],
    [
      "TYPES_MIXED",
      (all) => all.filter((row: Any) => ((new Date(row.day).getUTCMonth() + 1) as Any) === "03"),
    ],
    [
      "TYPES_MIXED",
      (all) =>
        all.map((row: Any) => {
          switch (row.id) {
            case 1:
              return "first";
            case "2":
              return "second";
            default:
              return "later";
          }
        }),
    ],
    ["TEXT_AS_NUMBER", (all) => all.map(({ tip = "0" }: Any) => tip + 2)],
    ["ARGUMENT_MISREAD", (all) => all.map((row: Any) => (Math as Any).round(row.amount / 7, 2))],
    ["ARGUMENT_MISREAD", (all) => all.map((row: Any) => row.clock.split(":").map(parseInt))],
    ["ARGUMENT_MISREAD", (all) => all.filter((row: Any) => row.town.startsWith("U", "G"))],
    ["ARGUMENT_MISREAD", (all) => all.filter((row: Any) => (/ulm/ as Any).test(row.town, "i"))],
    [
      "FIELD_MISSING",
      (all) =>
        all.map((row: Any, side: Any) => row.amount / side.total, { all: all.total("all", sum("amount")) }),
    ],
    [
      "FIELD_MISSING",
      (all) => all.select("id", "amount").union(all.select("id", "tip").rename({ tip: "amonut" })),
    ],
    ["TEXT_AS_NUMBER", (all) => all.orderBy("-text").limit(1)],
    ["TEXT_AS_NUMBER", (all) => all.groupBy("town", { most: max("text") })],
    ["TEXT_AS_NUMBER", (all) => all.sortBy("clock", (row: Any) => row.clock)],
    [
      "TYPES_MIXED",
      (all) => all.groupBy({ key: (row: Any) => (row.paid ? row.id : row.fee) }, { n: count() }),
    ],
  ])("%s is found in %s", async (code, plan) => {
    expect((await run(plan, rows)).codes).toEqual([code]);
  });

  it.each<Plan>([
    (all) => all.filter((row: Any) => row.zip === 89073 || row.zip === "89073"),
    (all) => all.filter((row: Any) => row.id === wanted.id && row.size === "large" && row.size !== 3),
    (all) => all.filter((row: Any) => row.text > 100 && row.day > "2026-03-12"),
    (all) =>
      all.map((row: Any) => [
        row.text * row.fee,
        row.town + row.zip,
        row.fee + row.code,
        `${row.text}${row.fee}`,
      ]),
    (all) =>
      all.groupBy([], {
        a: sum((row: Any) => (row.paid ? row.tip * 2 : 0)),
        b: sum((row: Any) => (row.tip ?? 0) * 2),
      }),
    (all) => all.filter((row: Any) => row.code >= "020" && row.amount > "900" && row.day >= "2026"),
    (all) => all.filter((row: Any) => row.day.slice(0, 4) === "2026" && Number(row.fee) % 2 === 0),
    (all) =>
      all.map((row: Any) => {
        switch (row.size) {
          case 1:
          case "1":
          case "large":
            return Math.round(Math.max(row.id, 2));
          default:
            return row.town.includes("r", 1) ? Number(row.tip ?? "0") + 2 : (row.fee ?? "0") + row.town;
        }
      }),
    (all) =>
      all.map((row: Any, side: Any) => row.amount / side.all.valueOf(), {
        all: all.total("all", sum("amount")),
      }),
    (all) => all.select("id", "amount").union(all.select("id", "tip")),
    (all) =>
      all.mapAsync("share", async (row: Any, { side }: Any) => row.amount / side.all, {
        side: { all: all.total("all", sum("amount")) },
      }),
    (all) => all.orderBy(["code", "day", "town"]),
    (all) => all.groupBy("size", { all: sum("amount") }),
  ])("nothing is found in %s", async (plan) => {
    expect((await run(plan, rows)).codes).toEqual([]);
  });
});

describe("in a guessed CSV file", () => {
  const file = (): string => {
    const path = join(tempFolder(), "a.csv");
    writeFileSync(path, "zip,age\n10115,30\n980,NA\n");
    return path;
  };

  it("a number is never equal to a text, unless the remedy makes it one", async () => {
    const berlin = (reader?: unknown) => from(file(), reader).filter((row: Any) => row.zip === "10115");
    expect(await outcomeOf(berlin())).toContain('guess({ fields: { zip: "string?" } })');
    const declared = guess({ fields: { zip: "string?" } });
    expect(await berlin(declared).count()).toBe(1);
    expect(await outcomeOf(from(file(), declared).orderBy("zip"))).toBe("passes");
  });

  it("a text is never equal to a number", async () => {
    const rows = from(await saved("a.csv")).filter((row: Any) => row.town === 3);
    expect(await outcomeOf(rows)).toMatch(/^TYPES_MIXED .*"town" with a number/);
  });

  it("a missing value is not null", async () => {
    expect(await outcomeOf(from(file()).filter((row: Any) => row.age !== null))).toContain("!= null");
    expect(
      await from(file())
        .filter((row: Any) => row.age !== null && row.age !== undefined)
        .count(),
    ).toBe(1);
  });

  it("pivot takes the text of a number for that number", async () => {
    const counts = fanfold.pivot("zip", ["980", 10115], count());
    expect(await from(file()).groupBy([], counts).toArray()).toEqual([{ 980: 1, 10115: 1 }]);
  });

  it("a missing value is never equal to its mark", async () => {
    expect(await outcomeOf(from(file()).filter((row: Any) => row.age !== "NA"))).toContain(
      "Compare it with undefined",
    );
    expect(await outcomeOf(from(file()).filter((row: Any) => row.zip !== "NA"))).toBe("passes");
  });
});

it("a job names the line of one among several filters", async () => {
  const [path, job] = [await saved("a.jsonl"), join(tempFolder(), "job.mjs")];
  writeFileSync(
    job,
    `import { from, jsonLines } from "fanfold";
    export default from(${JSON.stringify(path)}, jsonLines())
      .filter((row) => row.id > 1)
      .filter((row) => row.price > 1);`,
  );
  const run = await fanfold.runJob(job, { inline: true });
  await expect(run.result().finally(() => run.close())).rejects.toThrow(/^job.mjs:4: filter\(\) .*"price"/);
});
