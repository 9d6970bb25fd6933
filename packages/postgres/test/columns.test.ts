import { columnSpecs, list, struct } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { postgres, postgresSink } from "../src/index.js";
import { conditionOf } from "../src/source/splits.js";
import { columnText } from "../src/values/column-texts.js";
import { columnParser, declaredParser, typeIds } from "../src/values/column-values.js";
import { decodedColumn, encodedColumn, linesOf } from "../src/values/copy-text.js";

it("reads dates in the syntax of the server, and in no other", () => {
  const parse = columnParser(
    { id: typeIds.date, name: "date", modifier: -1, delimiter: "," },
    () => undefined,
  );
  expect(parse("0044-03-15 10:30:00.5+00 BC")).toEqual(new Date("-000043-03-15T10:30:00.500Z"));
  expect(parse("12031-07-04")).toEqual(new Date("+012031-07-04T00:00Z"));
  for (const text of ["2031-07-04T10:30:00", "2031-07-04 10:30", "2031-07-04 10:30:00+02", "20310704"])
    expect(() => parse(text)).toThrow("outside the range");
});

describe("the text of COPY", () => {
  it("gives back every text, wherever its bytes are cut", async () => {
    const rows = fc.array(fc.string({ unit: "grapheme" }), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(rows, fc.integer({ min: 1, max: 9 }), async (texts, size) => {
        const bytes = Buffer.from(texts.map((text) => `${encodedColumn(text)}\n`).join(""));
        async function* chunks(): AsyncGenerator<Buffer> {
          for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
        }
        const found: (string | undefined)[] = [];
        for await (const lines of linesOf(chunks())) found.push(...lines.map(decodedColumn));
        expect(found).toEqual(texts);
      }),
    );
  });

  it("tells null from its name", () => {
    expect([encodedColumn(null), encodedColumn("\\N")]).toEqual(["\\N", "\\\\N"]);
    expect([decodedColumn("\\N"), decodedColumn("\\\\N")]).toEqual([undefined, "\\N"]);
  });
});

describe("columns", () => {
  const column = (type: string) => ({ name: "c", type, delimiter: ",", hasDefault: false });
  const typeOf = (id: number, name = "type") => ({ id, name, modifier: -1, delimiter: "," });
  const warn = (): void => undefined;

  it("write and read arrays and JSON alike", async () => {
    const texts = fc.array(fc.option(fc.string()), { maxLength: 5 });
    const parse = columnParser({ ...typeOf(1_009), element: typeOf(25) }, warn);
    await fc.assert(
      fc.property(texts, (values) => {
        expect(parse(columnText(values, column("text[]"))!)).toEqual(values);
      }),
    );
    const value = { id: 2n ** 70n + 1n, n: [1.5, null], text: '12345678901234567890 "1234567890123456789"' };
    expect(columnParser(typeOf(typeIds.jsonb), warn)(columnText(value, column("jsonb"))!)).toEqual(value);
  });

  it("of JSON are read as their nested types", () => {
    const item = struct({
      price: "decimal(20,2)",
      at: "timestamp_us",
      day: "date?",
      id: "bigint",
      more: "json?",
    });
    const [spec] = columnSpecs("postgres", { items: list(item) });
    const parse = declaredParser(spec!, typeOf(typeIds.jsonb), warn);
    const text =
      '[{"price": 1234567890123456.78, "at": "1970-01-01T01:00:00.000001+01:00", "day": "2026-05-04", "id": 7, "other": 1}]';
    expect(parse(text)).toStrictEqual([
      { price: "1234567890123456.78", at: 1n, day: new Date("2026-05-04"), id: 7n, more: undefined },
    ]);
    expect(() => parse(text.replace("7,", "7.5,"))).toThrow(
      'items[].id has 7.5, which is not of type "bigint"',
    );
    expect(() => declaredParser(spec!, typeOf(25, "text"), warn)).toThrow("to_jsonb(items)");
  });

  it("keep what JSON has behind a decimal point", () => {
    const text = "[0.30000000000000004, -0.12345678901234568, 12345678901234567890]";
    expect(columnParser(typeOf(typeIds.json), warn)(text)).toEqual([
      0.30000000000000004,
      -0.12345678901234568,
      12345678901234567890n,
    ]);
  });

  it("declared as numbers are never ids that two rows would share", () => {
    const parse = declaredParser(
      { name: "id", type: "number", isOptional: false },
      typeOf(typeIds.numeric),
      warn,
    );
    expect(["9007199254740992", "1.50", "0.12345678901234567890", "7"].map(parse)).toEqual([
      9007199254740992, 1.5, 0.12345678901234568, 7,
    ]);
    for (const text of ["9007199254740993", "-1234567890123456789.00"])
      expect(() => parse(text)).toThrow('declare it as "bigint"');
  });

  it("refuse dates that a Date does not hold", () => {
    const parse = columnParser(typeOf(typeIds.timestamptz), warn);
    expect(parse("2026-12-24 08:00:00.5+00")).toEqual(new Date("2026-12-24T08:00:00.500Z"));
    expect(() => parse("294276-01-01 00:00:00+00")).toThrow('declare the column as "string"');
  });
});

describe("options", () => {
  it("name the types that can be declared", () => {
    for (const tags of ["text[]", "string[][]", "date??", 5])
      expect(() => postgres({ table: "t", fields: { tags } as never })).toThrow(
        /"tags" must be declared as one of .*"date"/,
      );
  });

  it("take no URL, and do not repeat the one that they were given", () => {
    const urlFrom = "postgres://me:secret@host/db";
    for (const make of [() => postgres({ table: "t", urlFrom }), () => postgresSink({ table: "t", urlFrom })])
      expect(make).toThrow(/^(?!.*secret).*must be the name of an environment variable/);
    expect(() => postgres({ table: "t", query: "SELECT 1" })).toThrow("specify either a table or a query");
  });
});

describe("ranges", () => {
  it("quote what a key may hold", () => {
    const split = { by: ['a"b', "c"], from: ["it's", "x\\"], to: ["z", "1"] };
    expect(conditionOf(split)).toBe(`(("a""b", "c") >= ('it''s',  E'x\\\\') AND ("a""b", "c") < ('z', '1'))`);
    expect(conditionOf({ by: ["a"], to: ["5"] })).toBe(`("a" < '5' OR "a" IS NULL)`);
  });
});
