/** A declared type stays until a step replaces its field. DuckDB reads the outputs. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { count, csv, decimal, from, jsonLines, parquet, type Rows, struct } from "fanfold";
import { describe, expect, it } from "vitest";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";

const folder = temporaryFolder();
let paths = 0;
const newPath = (name: string): string => join(folder, `${paths++}${name}`);
const strict = { failOnWarnings: true };

type Row = Record<string, never>;
const fields = {
  id: "int32",
  day: "date",
  at: "timestamp_us",
  price: "decimal(6,2)",
  cost: decimal(6, 2),
  item: struct({ fee: "decimal(4,1)" }),
} as const;
const line = {
  id: 7,
  day: "2026-03-02",
  at: "2026-03-02T10:00:00.000001Z",
  price: "1.50",
  cost: "2.25",
  item: { fee: "0.5" },
};

function sales(): Rows<Row> {
  const path = newPath(".jsonl");
  writeFileSync(path, `${JSON.stringify(line)}\n`);
  return from(path, jsonLines({ fields })) as never;
}

/** In a script, the plan cannot see what a helper does. */
function through(change: (row: Record<string, unknown>) => unknown): Rows<Row> {
  return sales().filter((row) => change(row) !== false);
}

const columnsIn = pythonAnswers<string, Record<string, string>>(`
import duckdb
def answer(path):
    db = duckdb.connect()
    db.sql("SET TimeZone = 'UTC'")
    table = db.read_parquet(path)
    texts = table.project("COLUMNS(*)::varchar").fetchall()[-1]
    return {name: f"{type} {text}" for name, type, text in zip(table.columns, table.types, texts)}`);

async function columnsOf(rows: Rows<unknown>): Promise<Record<string, string>> {
  const path = newPath(".parquet");
  await rows.save(path, strict);
  return columnsIn(path);
}

const declared = {
  id: "INTEGER 7",
  day: "DATE 2026-03-02",
  at: "TIMESTAMP WITH TIME ZONE 2026-03-02 10:00:00.000001+00",
  price: "DECIMAL(6,2) 1.50",
  cost: "DECIMAL(6,2) 2.25",
  item: "STRUCT(fee DECIMAL(4,1)) {'fee': 0.5}",
};

function replaceAll(row: Record<string, unknown>): void {
  const cost = (row["cost"] as { times(other: unknown): unknown }).times(row["cost"]);
  Object.assign(row, { id: "seven", day: new Date(1000), at: 5, price: 1.505, cost, item: { fee: 0.55 } });
}

describe.runIf(hasPython(["duckdb"], "kept types"))("in Parquet", () => {
  it("keeps the types after helpers and spreads", async () => {
    const one = (_row: unknown): number => 1;
    expect(await columnsOf(through(one))).toEqual(declared);
    expect(await columnsOf(sales().withFields({ n: (row) => one(row) }))).toMatchObject(declared);
    expect(await columnsOf(sales().map((row) => ({ ...row, n: 1 })))).toMatchObject(declared);
  });

  it("keeps the digits of Dates and Temporal values, alone and in a union", async () => {
    const read = (day: "date" | "plain_date" | "timestamp", at: "timestamp" | "instant") => {
      const path = newPath(".jsonl");
      writeFileSync(path, `${JSON.stringify(line)}\n`);
      const isKept = (_row: unknown): boolean => true;
      return from(path, jsonLines({ fields: { day, at } })).filter((row) =>
        isKept(row),
      ) as never as Rows<Row>;
    };
    const [dates, temporal] = [read("date", "timestamp"), read("plain_date", "instant")];
    const nanos = "TIMESTAMPTZ_NS 2026-03-02 10:00:00.000001+00";
    expect(await columnsOf(dates)).toEqual({ day: declared.day, at: declared.at });
    expect(await columnsOf(temporal)).toEqual({ day: declared.day, at: nanos });
    expect(await columnsOf(dates.union(temporal))).toEqual({
      day: declared.day,
      at: expect.stringMatching(/^TIMESTAMP.* 2026-03-02 10:00:00.000001\+00$/),
    });
    expect(await columnsOf(temporal.union(read("timestamp", "instant")))).toMatchObject({
      day: "TIMESTAMP WITH TIME ZONE 2026-03-02 00:00:00+00",
    });
  });

  it("writes the values that a helper has assigned", async () => {
    expect(await columnsOf(through(replaceAll))).toEqual({
      id: "VARCHAR seven",
      day: "TIMESTAMP WITH TIME ZONE 1970-01-01 00:00:01+00",
      at: "DOUBLE 5.0",
      price: "DOUBLE 1.505",
      cost: "DECIMAL(38,4) 5.0625",
      item: "STRUCT(fee DOUBLE) {'fee': 0.55}",
    });
    expect(await columnsOf(through((row) => Object.assign(row["item"]!, { more: "x" })))).toMatchObject({
      item: "STRUCT(fee DECIMAL(4,1), more VARCHAR) {'fee': 0.5, 'more': x}",
    });
  });

  it("writes the values that a helper assigns only in later rows", async () => {
    const path = newPath(".jsonl");
    writeFileSync(
      path,
      [1, 2].map((id) => `${JSON.stringify({ ...line, id, item: { at: line.at } })}\n`).join(""),
    );
    const change = (row: Record<string, unknown>): unknown =>
      row["id"] === 1 || Object.assign(row, { price: "n/a", item: { ...Object(row["item"]), late: true } });
    const declaration = { id: "int32", price: fields.price, item: struct({ at: fields.at }) } as const;
    expect(
      await columnsOf(from(path, jsonLines({ fields: declaration })).filter((row) => change(row) !== 0)),
    ).toEqual({
      id: "INTEGER 2",
      price: "VARCHAR n/a",
      item: `STRUCT("at" TIMESTAMP WITH TIME ZONE, late BOOLEAN) {'at': '2026-03-02 10:00:00.000001+00', 'late': true}`,
    });
  });

  it("takes a field for replaced if the source shows an assignment", async () => {
    const rows = sales().filter((row: Record<string, bigint>) => {
      row["at"] = row["at"]! / 1_000_000n;
      return true;
    });
    const path = newPath(".parquet");
    await rows.save(path, { ignoreWarnings: ["TYPE_LOST"] });
    expect(await columnsIn(path)).toEqual({ ...declared, at: "BIGINT 1772445600" });
  });

  it.each(["at", "price"])("appends to a table that has %s without its type", async (field) => {
    const path = newPath("");
    const untyped = sales().map((row) => structuredClone(row));
    await untyped.select(field).save(path, parquet(), { ignoreWarnings: ["TYPE_LOST"] });
    await through(() => true)
      .select(field)
      .save(path, parquet(), { mode: "append", ...strict });
    const [earlier, later] = await from(path, parquet()).toArray();
    expect(later).toEqual(earlier);
  });
});

it("writes kept and assigned values as text", async () => {
  const textOf = async (rows: Rows<Row>, name: string): Promise<string> => {
    const path = newPath(name);
    await rows.save(path, strict);
    return readFileSync(path, "utf8");
  };
  const flat = (rows: Rows<Row>) => rows.select("id", "day", "at", "price") as Rows<Row>;
  expect(await textOf(flat(through(() => true)), ".csv")).toBe(
    `id,day,at,price\n7,2026-03-02,${line.at},1.50\n`,
  );
  expect(await textOf(flat(through(replaceAll)), ".csv")).toBe(
    "id,day,at,price\nseven,1970-01-01T00:00:01.000Z,5,1.505\n",
  );
  expect(JSON.parse(await textOf(through(replaceAll), ".jsonl"))).toMatchObject({
    at: 5,
    price: 1.505,
    item: { fee: 0.55 },
  });
});

it("keeps the time that a helper has put in place of a day, as the key of a pair", async () => {
  const rows = through((row) => Object.assign(row, { day: row["day"] && new Date(1000) }));
  const [[key]] = (await rows.keyBy("day").reduce("n", count()).toArray()) as unknown as [[Date]];
  expect(String(key)).toBe(String(new Date(1000)));
});

describe("an exact time", () => {
  const times = () => {
    const path = newPath(".csv");
    writeFileSync(path, `at,day,ns\n${line.at},2026-03-03,${line.at}\n`);
    return from(path, csv({ fields: { at: "timestamp_us", day: "date", ns: "timestamp_ns" } }));
  };
  // biome-ignore lint/suspicious/noExplicitAny: TypeScript refuses these comparisons, but node does not check types
  type Test = (row: any) => boolean;
  const [since, sinceUs] = [new Date("2026-01-01"), 1_767_225_600_000_000n];

  it.each<[string, Test]>([
    ["microseconds", ({ at }) => at >= new Date("2026-10-25")],
    ["nanoseconds", (row) => row.day > row.ns],
    ["microseconds", (row) => row.at >= since],
    ["microseconds", (row) => row.day > since && since < row.at],
  ])("is not compared with a Date: %s, %s", async (unit, test) => {
    await expect(times().filter(test).count()).rejects.toMatchObject({
      code: "JOB_INVALID",
      message: expect.stringMatching(`bigint of ${unit}.*"timestamp".*"instant"`),
    });
  });

  it.each<Test>([
    (row) => row.at >= sinceUs,
    (row) => row.day > since && row.at > sinceUs && row.day > since,
    (row) => row.day > since && sinceUs < row.at,
    (row) => row.at >= BigInt(new Date("2026-01-01").getTime()) * 1000n,
    (row) => row.at >= +since * 1000,
    (row) => row.at / 1000n >= (new Date("2026-01-01") as never),
    (row) => new Date(Number(row.at / 1000n)) < row.day,
    (row) => {
      let time: unknown = row.at;
      time = new Date(Number((time as bigint) / 1000n));
      return (time as Date) > new Date("2026-01-01");
    },
  ])("may be converted or compared in its unit: %s", async (test) => {
    expect(await times().filter(test).count()).toBe(1);
  });

  it("may be replaced by a Date in a helper", async () => {
    const rows = through((row) => Object.assign(row, { at: new Date(line.at) }));
    expect(await rows.filter((row) => (row["at"]! as Date) > new Date("2026-01-01")).count()).toBe(1);
  });
});
