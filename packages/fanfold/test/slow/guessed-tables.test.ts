import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { fileRecords } from "@fanfold/formats";
import { type AnyRow, collectWarnings, withGuessCalls } from "@fanfold/job";
import { guessReader } from "@fanfold/tables";
import {
  count,
  csv,
  definePipeline,
  from,
  type Guess,
  guess,
  inFolders,
  max,
  newFiles,
  parquet,
  sum,
} from "fanfold";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";

const home = mkdtempSync(join(tmpdir(), "fanfold-guess-"));
const database = await (
  await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" })
).connect();
afterAll(() => rmSync(home, { recursive: true }));
let paths = 0;
const fresh = (name = ""): string => join(home, `${paths++}${name}`);
const answer = async (query: string) => (await database.runAndReadAll(query)).getRowsJson();

function write(text: string, path = fresh(".csv")): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Writes nine files, of which the fifth is not sampled. */
function folder(usual: string, odd: string, place = 4, extension = "csv"): string {
  const path = fresh();
  for (let n = 0; n < 9; n += 1) write(`${n === place ? odd : usual}\n`, join(path, `${n}.${extension}`));
  return path;
}

async function outcome<T>(chain: { toArray(options: object): Promise<T[]> }) {
  const messages: string[] = [];
  const rows = await chain
    .toArray({ failOnWarnings: false, onWarning: (text: string) => messages.push(text) })
    .catch((error: Error) => void messages.push(error.message));
  return { rows, message: messages.join("\n") };
}

const read = (path: string, given = guess()) => outcome(from(path, given).orderBy("id"));

/** Runs the calls that a message prints, as a user would paste them. */
const callsIn = (message: string): Guess[] =>
  [...message.matchAll(/guess\(\{.*?\}\)/g)].map(([call]) => new Function("guess", `return ${call}`)(guess));

const silent = [
  ...["1.5", "3000000000", "", " ", "1e-3", "-inf", '"1,234.5"'].map((odd) => ["12", odd]),
  ["true", "NULL"],
  ["9007199254740993", ""],
  ["2024-03-01", "2024-03-01 10:30:00"],
  ["2024-03-01", "0000-00-00"],
  ["", "a word"],
  ["a word", ""],
  ...["NA", "null", "NaN", "-"].map((odd) => ["12", odd]),
  ["0.5", "N/A"],
  ["0.5", "NaN"],
] as [string, string][];
const named = [
  ...["01067", "12e3", "+491511", "soon", "9007199254740993", "$12.50", '"1,234"'].map((odd) => ["12", odd]),
  ["0.5", "007"],
  ["true", "maybe"],
  ["2024-03-01", "2024-13-45"],
  ["03/04/2024", "13/04/2024"],
  ...["17", "true", "2024-03-01", "21.12.2026"].map((odd) => ["", odd]),
] as [string, string][];

async function compare(early: string, late: string, isSilent: boolean, odd: string): Promise<void> {
  const [within, after] = [await read(early), await read(late)];
  expect(within.rows).toBeDefined();
  if (isSilent) return expect(after).toEqual({ rows: within.rows, message: "" });
  expect(after.message).toContain('"value"');
  expect(after.message).toContain(odd);
  const corrected = [];
  for (const call of callsIn(after.message)) corrected.push((await read(late, call)).rows);
  expect(corrected).toContainEqual(within.rows);
}

describe("a cell after the sample is read as within it, or named with a call that does so", () => {
  it.each([...silent, ...named])("in another file: %j, then %j", async (usual, odd) => {
    const [early, late] = [3, 4].map((place) =>
      folder(`id,value,shop\n1,${usual},Ulm`, `id,value,shop\n1,${usual},Ulm\n2,${odd},Ulm`, place),
    );
    await compare(
      early!,
      late!,
      silent.some((pair) => pair[0] === usual && pair[1] === odd),
      odd,
    );
  });

  it("in a later row, however the file is split", async () => {
    const layout = {
      pair: fc.constantFrom(...silent, ...named),
      end: fc.constantFrom("\n", "\r\n"),
      isLast: fc.boolean(),
      at: fc.integer({ min: 11_000, max: 11_999 }),
      splits: fc.integer({ min: 2, max: 9 }),
    };
    const property = fc.property(fc.record(layout), async ({ pair, end, isLast, at, splits }) => {
      const line = (...cells: string[]) => `${(isLast ? cells.reverse() : cells).join()}${end}`;
      const usual = line(pair[0], "1", "a long name ".repeat(8));
      const [early, late] = [5, at].map((place) =>
        write(
          line("value", "id", "shop") +
            usual.repeat(place) +
            line(pair[1], "2", "Ulm") +
            usual.repeat(12_000 - place),
        ),
      ) as [string, string];
      // The guess reads on in a column that is empty at first.
      await compare(early, late, silent.includes(pair) || pair[0] === "", pair[1]);
      const { rows } = await outcome(from(late));
      if (rows !== undefined) expect(await rowsOfSplits(late, splits)).toEqual(rows);
    });
    await fc.assert(property, { numRuns: process.env["FANFOLD_SWEEPS"] === "full" ? 100 : 4 });
  });

  it("beyond the last column", async () => {
    const path = write(`id,shop\n${"1,a long name of a shop\n".repeat(20_000)}2,Ulm,Donau\n`);
    const { rows } = await read(path, callsIn((await read(path)).message)[0]);
    expect([rows!.length, rows!.at(-1)]).toEqual([20_001, { id: 2, shop: "Ulm", column3: "Donau" }]);
  });

  it("with a decimal comma between semicolons", async () => {
    const [early, late] = [3, 4].map((place) =>
      folder("id;value\n1;12", `id;value\n${"1;12\n".repeat(20_000)}2;1.234,5`, place),
    );
    for (const path of [early!, late!])
      expect(
        await from(path)
          .filter(({ id }) => id === 2)
          .toArray(),
      ).toEqual([{ id: 2, value: 1234.5 }]);
  });

  it.each([
    ["csv", "a,b,n\n1,2,3", "a,b,n\n,2,4\n1,2,\nNA,2,1\n0.5,,2"],
    ["jsonl", '{"a":1,"b":2,"n":3}', '{"b":2,"n":4}\n{"a":1,"b":2}\n{"a":null,"b":2,"n":1}\n{"a":0.5,"n":2}'],
  ])("in the key of a grouping of %s", async (extension, usual, odd) => {
    const [early, late] = [3, 4].map((place) => from(folder(usual, odd, place, extension)));
    for (const keys of [["a"], ["a", "b"]])
      for (const by of [{ n: count() }, { n: sum("n") }, { n: sum("n"), all: count(), top: max("n") }])
        expect(await outcome(late!.groupBy(keys, by as never))).toStrictEqual({
          rows: await early!.groupBy(keys, by as never).toArray(),
          message: "",
        });
  });

  it("also where a kernel makes the groups, and not in a column that no step reads", async () => {
    const path = folder("shop,zip,other\nUlm,89073,1", "shop,zip,other\nUlm,01067,1\nUlm,,x\nUlm,0.5,2");
    const { rows, message } = await outcome(from(path).groupBy("shop", { total: sum("zip") }));
    expect([rows, message]).toEqual([undefined, expect.stringContaining("01067")]);
    expect(
      await from(path, callsIn(message)[0]!)
        .groupBy("shop", { total: sum("zip") })
        .toArray(),
    ).toEqual([{ shop: "Ulm", total: 8 * 89_073 + 1067.5 }]);
    expect(await outcome(from(path).groupBy("shop", { n: count() }))).toEqual({
      rows: [{ shop: "Ulm", n: 11 }],
      message: "",
    });
  });
});

async function rowsOfSplits(path: string, splits: number): Promise<unknown[]> {
  const [{ reader }, { size, mtimeMs }, rows] = [
    await guessReader([path], {}),
    statSync(path),
    [] as unknown[],
  ];
  const dropWarnings = collectWarnings();
  for (let n = 0; n < splits; n += 1) {
    const [start, end] = [n, n + 1].map((each) => Math.floor((each * size) / splits)) as [number, number];
    const ranges = [{ path, start, end, fileBytes: size, modifiedMs: mtimeMs }];
    for await (const { records } of fileRecords(reader).batches({ ranges })) rows.push(...records);
  }
  dropWarnings();
  return rows;
}

describe("a file outside the sample", () => {
  it.each(["id,shop,day\n2,Graz,2024-03-01", "id\n2", "Shop;ID\nGraz;2"])(
    "is read as within it: %j",
    async (odd) => {
      const [early, late] = [
        await read(folder("id,shop\n1,Ulm", odd, 3)),
        await read(folder("id,shop\n1,Ulm", odd)),
      ];
      expect(late.rows).toHaveLength(9);
      expect(late.rows).toEqual(early.rows);
    },
  );

  it("may have nulls, fractions and further columns in Parquet", async () => {
    const path = fresh();
    mkdirSync(path);
    for (let n = 0; n < 9; n += 1)
      await database.run(
        `copy (select ${n} as id, ${n === 4 ? "null::text a, 1.5::double b, 7 c" : "'x' a, 1 b"}) to '${path}/${n}.parquet'`,
      );
    const expected = await answer(
      `select a, b, c from read_parquet('${path}/*', union_by_name = true) order by id`,
    );
    expect((await read(path)).rows!.map(({ a, b, c }) => [a ?? null, b, c ?? null])).toEqual(expected);
  });

  it("keeps the values of another stored type, or names them with a call", async () => {
    const path = fresh();
    mkdirSync(path);
    for (let n = 0; n < 9; n += 1)
      await database.run(
        `copy (select ${n} as id, ${n === 4 ? "4::bigint a, 0.1::double b, 1.5::double c" : "'x' a, 1::float b, 1::bigint c"}) to '${path}/${n}.parquet'`,
      );
    const { rows } = await read(path, callsIn((await read(path)).message)[0]);
    expect(rows![4]).toEqual({ id: 4, a: "4", b: 0.1, c: 1.5 });
  });

  it("gets a call if it would lose a row", async () => {
    const path = folder("id,land,n\n1,DE,17", "2,FR,3\n2,FR,4");
    const { rows } = await read(path, callsIn((await read(path)).message)[0]);
    expect(rows).toContainEqual({ id: 2, land: "FR", n: 3 });
  });

  it("gets a warning if its delimiter suggests another decimal separator", async () => {
    expect((await read(folder("id;kg\n1;0,75", "id,kg\n2,3.125"))).message).toContain(
      '4.csv: "3.125" may be 3125',
    );
  });

  it("is left out with a warning if it describes a table, but not among other prose", async () => {
    const [tables, prose] = [folder("id\n1", "id\n2"), folder("Once upon", "a time", 4, "txt")];
    for (const path of [tables, prose]) write("# Sales\n", join(path, "README.md"));
    const { rows, message } = await read(tables);
    expect([rows!.length, message]).toEqual([9, expect.stringContaining('"README.md"')]);
    expect(await from(prose).toArray()).toContain("# Sales");
  });
});

describe("a guessed type is saved, and widens", () => {
  const typesOf = async (path: string) =>
    (await answer(`describe from read_parquet('${path}', hive_partitioning = false)`)).map((row) => row[1]);
  const sales = () => folder("id,amount,day\n1,2,2024-03-01", "id,amount,day\n2,0.5,2024-03-01 10:30:00");

  it("in one file, in partitions, and in the first row", async () => {
    const [path, one, parts, first] = [sales(), fresh(".parquet"), fresh(), fresh(".parquet")];
    await from(path).save(one);
    await from(path).save(parts, inFolders(["id"], parquet()));
    await from(path)
      .filter(({ id }) => id === 2)
      .save(first);
    const wide = ["DOUBLE", "TIMESTAMP WITH TIME ZONE"];
    expect([await typesOf(one), await typesOf(first), await typesOf(`${parts}/id=1/*`)]).toEqual([
      ["INTEGER", ...wide],
      ["INTEGER", ...wide],
      wide,
    ]);
    expect(await answer(`select sum(amount), max(epoch(day)) - min(epoch(day)) from '${one}'`)).toEqual([
      [16.5, 37_800],
    ]);
  });

  it.each([".csv", ".arrow"])("in %s", async (extension) => {
    const [path, copy] = [sales(), fresh(extension)];
    await from(path).save(copy);
    expect(await read(copy)).toEqual(await read(path));
    if (extension === ".csv") expect(readFileSync(copy, "utf8")).toContain("1,2,2024-03-01\n");
  });

  it.each([
    ["null", "2.5", "DOUBLE"],
    ["null", "null", "VARCHAR"],
    ["1", '"one"', "JSON"],
    ["[1]", "[0.5]", "DOUBLE[]"],
    ['{"a":1,"b":2}', '{"a":0.5,"b":2,"c":"x"}', "STRUCT(a DOUBLE, b INTEGER, c VARCHAR)"],
    ['{"a":{},"b":2}', '{"a":{"c":1},"b":[1]}', "STRUCT(a JSON, b JSON)"],
  ])("from %s to %s", async (usual, odd, type) => {
    const [early, late] = [3, 4].map((place) =>
      folder(`{"id":1,"v":${usual}}`, `{"id":2,"v":${odd}}`, place, "jsonl"),
    ) as [string, string];
    const copy = fresh(".parquet");
    await from(late).save(copy, { failOnWarnings: false });
    expect(await typesOf(copy)).toEqual(["INTEGER", type]);
    expect((await read(copy)).rows).toEqual((await read(early)).rows);
  });

  it("stores objects without fields as JSON", async () => {
    const copy = fresh(".parquet");
    await from([{ a: {}, b: [{ c: {} }] }]).save(copy);
    expect(await answer(`from '${copy}'`)).toEqual([["{}", [{ c: "{}" }]]]);
  });
});

describe("guess()", () => {
  const path = write("id,zip,day,price\n1,89073,03/04/2024,2.5\n");

  it("corrects one choice, and guesses the rest", async () => {
    expect(await read(path, guess({ dateFormat: "dd/MM/yyyy", fields: { zip: "string" } }))).toEqual({
      rows: [{ id: 1, zip: "89073", day: new Date("2024-04-03"), price: 2.5 }],
      message: "",
    });
  });

  it("checks declared fields strictly, and names mistakes", async () => {
    expect((await read(path, guess({ fields: { price: "int32" } }))).message).toContain(
      "not a 32-bit integer",
    );
    expect((await read(path, guess({ fields: { prize: "number" } }))).message).toContain(
      'did you mean "price"?',
    );
    expect(() => guess({ sep: ";" } as never)).toThrow('did you mean "delimiter"?');
    expect(() => newFiles(guess() as never)).toThrow("only as the second argument of from()");
    expect(() =>
      definePipeline({ name: "p", inputs: { a: guess() as never }, plan: ({ a }) => ({ a }) }),
    ).toThrow("only as the second");
  });

  it("keeps the user's options in printed calls, and leaves cells alone", () => {
    const message = 'the cell "csv({ skip: 1 })": use csv({ fields: { "a b)": "date" }, nulls: ["-"] })';
    expect(withGuessCalls(message, { skip: 2, fields: { zip: "string" }, nulls: ["?"] })).toBe(
      'the cell "csv({ skip: 1 })": use guess({ skip: 2, fields: { zip: "string", "a b)": "date" }, nulls: ["?", "-"] })',
    );
  });

  it("reads a table that is named as JSON, and says that XML gives lines", async () => {
    expect((await read(write("id\tshop\n1\tUlm\n", fresh(".json")))).rows).toEqual([{ id: 1, shop: "Ulm" }]);
    const xml = write("<shops>\n<shop/>\n</shops>\n", fresh(".xml"));
    const { rows, message } = await outcome(from(xml));
    expect(await outcome(from(xml, callsIn(message)[0]!))).toEqual({ rows, message: "" });
  });
});

describe("a guessed date that is compared with text", () => {
  const path = write("id,day\n1,2024-01-05\n2,2024-03-01\n");
  const [text, date] = ["2024-02-01", new Date("2030-01-01")];
  type Test = (row: AnyRow) => boolean;

  it.each<Test>([
    (row) => row["day"] >= "2024-02-01",
    ({ day }) => day === "2024-03-01",
    ({ day, id }) => id > 0 && text < day,
  ])("gets a warning with a call: %s", async (test) => {
    const { message } = await outcome(from(path).filter(test));
    expect(await outcome(from(path, callsIn(message)[0]!).filter(test))).toEqual({
      rows: [{ id: 2, day: "2024-03-01" }],
      message: "",
    });
    expect((await outcome(from(path, csv()).filter(test as never))).message).toBe("");
  });

  it.each<Test>([({ day }) => day >= date, ({ day }) => !(day < date)])(
    "is distinguished from one that is compared with a Date: %s",
    async (test) => {
      expect(await outcome(from(path).filter(test))).toEqual({ rows: [], message: "" });
    },
  );
});
