/** The writers of CSV and JSON lines give the same file for objects and for column batches, and other parsers read the rows back. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { csv, Decimal, jsonLines } from "@fanfold/job";
import { type ColumnBatch, putNumberText, rowsOf } from "@fanfold/records";
import { parse } from "csv-parse/sync";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { jsonTextOf } from "../src/values/json-text.js";
import { isoText } from "../src/values/time-bytes.js";
import { temporaryFolder } from "./files.js";
import { kinds, openedSink, randomTable, seeded, ways, writtenEachWay } from "./random-tables.js";

const folder = temporaryFolder();

function textOf(value: unknown): string {
  if (value instanceof Date) return value.toISOString();
  return value instanceof Uint8Array ? Buffer.from(value).toString("base64") : String(value);
}

async function writtenText(format: Parameters<typeof writtenEachWay>[0], batches: readonly ColumnBatch[]) {
  const files = await writtenEachWay(format, batches, join(folder, "lines"));
  const rows = batches.reduce((all, { count }) => all + count, 0);
  expect(files.map(({ sha256, records }) => [sha256, records])).toEqual(
    files.map(() => [files[0]!.sha256, rows]),
  );
  return readFileSync(files[0]!.path, "utf8");
}

describe.each([1, 2, 3, 4])("a random table (%i)", (seed) => {
  const { fields, batches } = randomTable(seeded(seed), 1200, [...kinds, "string", "number"]);
  const names = Object.keys(fields);
  const rows = batches.flatMap((batch) => rowsOf(batch, true) as unknown[][]);

  test.each([",", ";", "\t", "||", "."])("is read back from CSV with the delimiter %j", async (delimiter) => {
    const cells = rows.map((row) => row.map((value) => textOf(value ?? "")));
    const found = await writtenText(csv({ delimiter }), batches);
    expect(JSON.stringify(parse(found, { delimiter }))).toBe(JSON.stringify([names, ...cells]));
    const declared = await writtenText(csv({ delimiter, columns: names.toReversed() }), batches);
    expect(JSON.stringify(parse(declared, { delimiter }))).toBe(
      JSON.stringify([names, ...cells].map((row) => row.toReversed())),
    );
  });

  test("is read back from JSON lines", async () => {
    const lines = (await writtenText(jsonLines(), batches)).trimEnd().split("\n");
    const isJson = (value: unknown) => typeof value === "boolean" || value === null || Number.isFinite(value);
    expect(lines.map((line) => Object.entries(JSON.parse(line)))).toEqual(
      rows.map((row) => row.map((value = null, n) => [names[n], isJson(value) ? value : textOf(value)])),
    );
  });
});

test("a Date has the text of toISOString(), also that of its own class", async () => {
  const days = Array.from({ length: 160_000 }, (_, day) => day * 86_400_000 - (day % 2));
  const others = await fc.sample(fc.integer({ min: -1e13, max: 3e14 }), { numRuns: 5000 });
  const dates = [...days, ...others, -1, Date.UTC(10_000, 0) - 1, Date.UTC(10_000, 0)].map(
    (time) => new Date(time),
  );
  class Zoned extends Date {
    override toISOString(): string {
      return "1970-01-01T01:00:00.000+01:00";
    }
  }
  expect([...dates, new Zoned(0)].filter((date) => isoText(date) !== date.toISOString())).toEqual([]);
});

describe.each(["", "generated-code"])("declared types, with FANFOLD_OFF=%s", (off) => {
  const fields = { day: "date?", at: "timestamp", price: "decimal(9,2)", n: "int32" } as const;
  const times = Float64Array.from({ length: 200 }, (_, n) => (n - 100) * 37 * 86_400_000);
  const batch: ColumnBatch = {
    count: times.length,
    columns: [
      { name: "day", values: times, holds: "times" },
      { name: "at", values: times, holds: "times" },
      { name: "price", values: Array.from(times, (_, n) => n + 0.5), holds: "scalars" },
      { name: "n", values: [...times.keys()], holds: "scalars" },
    ],
  };
  const rows = Array.from(times, (time, n) => {
    const at = new Date(time).toISOString();
    return { day: at.slice(0, 10), at, price: `${n}.50`, n };
  });
  const switchOff = () => {
    vi.stubEnv("FANFOLD_OFF", off);
    onTestFinished(() => void vi.unstubAllEnvs());
  };

  test("give each row the same text", async () => {
    switchOff();
    const twice = [...rows, ...rows];
    const lines = twice.map((row) => `${Object.values(row)}\n`).join("");
    expect(await writtenText(csv({ fields }), [batch, batch])).toBe(`day,at,price,n\n${lines}`);
    expect(await writtenText(csv({ fields, dateFormat: { day: "dd.MM.yyyy" } }), [batch, batch])).toBe(
      `day,at,price,n\n${lines.replaceAll(/^(\d+)-(\d+)-(\d+)/gm, "$3.$2.$1")}`,
    );
    expect(await writtenText(jsonLines({ fields }), [batch, batch])).toBe(
      twice.map((row) => `${JSON.stringify(row)}\n`).join(""),
    );
  });

  test.each([csv({ fields }), jsonLines({ fields })])(
    "refuse a time of day in a late row (%#)",
    async (format) => {
      switchOff();
      const sink = await openedSink(format, join(folder, "late"));
      ways.objects(sink, batch);
      expect(() => sink.writeValue({ day: new Date(1), at: new Date(1), price: 1, n: 1 })).toThrow(
        "has a time of day",
      );
      sink.abort();
    },
  );

  test("are not needed for nested rows with Dates", async () => {
    switchOff();
    const sink = await openedSink(jsonLines(), join(folder, "nested"));
    const nested = Array.from(times, (time, n) => ({
      at: new Date(time),
      parts: n % 7 ? { list: [n, 'é"', new Date(n)] } : n,
      ...(n % 50 === 49 && { more: {} }),
    }));
    for (const row of nested) sink.writeValue(row);
    expect(readFileSync(sink.close().path, "utf8")).toBe(
      nested.map((row) => `${JSON.stringify(row)}\n`).join(""),
    );
  });
});

describe("nested values in JSON lines", () => {
  const nestedIn = (levels: number, value: unknown): unknown =>
    levels === 0 ? value : nestedIn(levels - 1, levels % 2 ? [value] : { value });
  const batchOf = (values: unknown[]): ColumnBatch => ({
    count: values.length,
    columns: [{ name: "v", values, holds: "any" }],
  });
  class Zoned extends Date {
    override toISOString(): string {
      return "1970-01-01T01:00:00.000+01:00";
    }
  }
  const unusual = [
    ...["\ud800", "a\udc00", "😀", '"\\\n', "€".repeat(64), "€".repeat(65), -0, 2 ** 60, 1e21, 0.1 + 0.2],
    ...[Decimal.from("1.50"), new Zoned(0), new Date(0), new URL("file:///a"), /a"/, new Error("e")],
    JSON.parse('{"__proto__":{"b":1},"2":2,"1":1,"toJSON":3,"\\ud800":4}'),
    Object.defineProperty({}, "toJSON", { value: () => [1n] }),
    Object.assign([1], { toJSON: () => 2 }),
    Object.create({ inherited: 1 }, { own: { value: 2, enumerable: true } }),
    { [Symbol.toStringTag]: "Error", at: new Date(0) },
    nestedIn(40, new Date(1)),
  ];

  test("have the same text as on the general path", async () => {
    const anything = fc.anything({
      values: [
        fc.constantFrom(...unusual),
        fc.double(),
        fc.integer(),
        fc.constantFrom(null, undefined, true),
      ],
      key: fc.string({ unit: "binary" }),
      maxDepth: 3,
      maxKeys: 4,
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withNullPrototype: true,
      withSparseArray: true,
      withTypedArray: true,
    });
    const values = [...(await fc.sample(anything, { numRuns: 1500 })), ...unusual, nestedIn(254, 1n)].flatMap(
      (value) => [value, [value, undefined]],
    );
    expect((await writtenText(jsonLines(), [batchOf(values)])).split("\n")).toEqual([
      ...values.map((v) => jsonTextOf({ v })),
      "",
    ]);
  });

  const cycle: unknown[] = [new Date(0)];
  cycle.push({ cycle });
  test.each([
    [cycle, "with a cycle"],
    [nestedIn(256, 1n), "over 256 levels"],
    [[new Date(0), { f: () => 1 }], "a function cannot be written"],
    [[new Date(0), Promise.resolve()], "a promise cannot be written"],
  ])("leave no part of a row that fails (%#)", async (v, message) => {
    const sink = await openedSink(jsonLines(), join(folder, "nested-failure"));
    expect(sink.writeColumns!(batchOf([[1n]]))).toBe(true);
    expect(sink.writeColumns!(batchOf([[2n], v]))).toBe(false);
    expect(() => sink.writeValue({ v })).toThrow(message);
    expect(readFileSync(sink.close().path, "utf8")).toBe('{"v":["1"]}\n');
  });
});

describe("a batch of text rows", () => {
  const batchOf = (columns: Record<string, unknown[]>): ColumnBatch => ({
    count: Object.values(columns)[0]!.length,
    columns: Object.entries(columns).map(([name, values]) => ({ name, values, holds: "any" })),
  });

  test.each([
    [csv(), batchOf({ a: [1, "\ud800"] }), "lone surrogate"],
    [csv(), batchOf({ a: [1], b: [2] }), 'the field "b" has no column'],
    [jsonLines(), batchOf({ a: [1, Symbol()] }), "a symbol cannot be written"],
  ])("is refused as a whole if a row would fail (%#)", async (format, bad, message) => {
    const sink = await openedSink(format, join(folder, "refused"));
    sink.writeValue({ a: 0 });
    expect(sink.writeColumns!(batchOf({ a: [1, 2] }))).toBe(true);
    expect(sink.writeColumns!(bad)).toBe(false);
    const { path, records } = sink.close();
    expect([records, readFileSync(path, "utf8").match(/\d/g)]).toEqual([3, ["0", "1", "2"]]);
    const other = await openedSink(format, join(folder, "failed"));
    other.writeValue({ a: 0 });
    expect(() => ways.objects(other, bad)).toThrow(message);
    other.abort();
  });

  test("keeps its place among rows of other shapes, and empty rows stay rows", async () => {
    const many = (value: unknown) => Array.from({ length: 100 }, () => value);
    const batches = [
      batchOf({ a: many(1) }),
      batchOf({ a: [[2]] }),
      batchOf({ a: [null] }),
      batchOf({ a: many(3) }),
    ];
    expect(await writtenText(csv(), batches)).toBe(`a\n${"1\n".repeat(100)}[2]\n""\n${"3\n".repeat(100)}`);
    const numbered = {
      count: 100,
      columns: ["b", "1"].map((name) => ({ name, values: many(name), holds: "any" as const })),
    };
    expect(await writtenText(jsonLines(), [...batches, numbered])).toBe(
      `${'{"a":1}\n'.repeat(100)}{"a":[2]}\n{"a":null}\n${'{"a":3}\n'.repeat(100)}${'{"1":"1","b":"b"}\n'.repeat(100)}`,
    );
  });
});

test("a number is written as String() writes it, or left to String()", async () => {
  const decimals = fc
    .tuple(fc.maxSafeInteger(), fc.nat(15), fc.nat(8))
    .map(([n, cut, places]) => Math.trunc(n / 10 ** cut) / 10 ** places);
  const bytes = Buffer.alloc(32);
  let written = 0;
  await fc.assert(
    fc.property(fc.oneof(decimals, fc.double(), fc.integer()), (value) => {
      const end = putNumberText(bytes, 0, value);
      if (end >= 0) written += 1;
      return end < 0 || bytes.toString("latin1", 0, end) === String(value);
    }),
    {
      numRuns: 20_000,
      examples: [[1e-6], [1e-7], [999_999_999.999999], [-(2 ** 31)], [2 ** 31 - 1], [0], [10.5]],
    },
  );
  expect(written).toBeGreaterThan(8000);
});
