/** Values that a number or a Date cannot hold are kept, refused or reported. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { arrow, csv, inFolders, jsonLines, parquet, type ReaderSpec } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { createSinkFactory, type RecordSourceLimits } from "../src/index.js";
import { fileOf, rowsIn, temporaryFolder } from "./files.js";
import { hasPython, pythonAnswers } from "./python.js";
import { withWarnings } from "./warnings.js";

const folder = temporaryFolder();
let files = 0;
const file = (text: string) => fileOf(folder, `file-${files++}`, text);
const read = (reader: ReaderSpec, path: string, limits?: RecordSourceLimits) =>
  withWarnings(() => rowsIn(reader, path, limits));

describe.each([false, true])("a long integer (skipping bad records: %s)", (skipsMalformed) => {
  it("is a number in JSON only if that has its value and its digits", async () => {
    const path = file(
      "7000000000000000100\n-7000000000000000100\n7000000000000001024\n7000000000000000000\n",
    );
    expect((await read(jsonLines().reader, path, { skipsMalformed })).result).toEqual([
      7000000000000000100n,
      -7000000000000000100n,
      7000000000000001024n,
      7e18,
    ]);
  });

  it("keeps its digits in a bigint field, whatever else its line has", async () => {
    const path = file(
      '{"t":1790000000123000000,"x":NaN}\n{"t":1790000000000000000} {"t":-9007199254740992}\n',
    );
    expect(
      (await read(jsonLines({ fields: { t: "bigint" } }).reader, path, { skipsMalformed })).result,
    ).toEqual([1790000000123000000n, 1790000000000000000n, -9007199254740992n].map((t) => ({ t })));
  });

  it.each([
    [jsonLines, (digits: string) => `{"id":${digits}}\n`],
    [csv, (digits: string) => `id\n${digits}\n`],
  ])("is reported if a number field changes its value: %#", async (format, textOf) => {
    const idOf = (digits: string, options = {}) =>
      read((format as typeof csv)({ fields: { id: "number" }, ...options }).reader, file(textOf(digits)), {
        skipsMalformed,
      });
    expect(await idOf("7000000000000001000")).toEqual({
      result: [{ id: 7000000000000001000 }],
      warnings: expect.stringMatching(
        /"id" has 7000000000000001000, .* only as 7000000000000001024; .*"bigint"/,
      ),
    });
    expect((await idOf("7000000000000000000")).warnings).toBe("");
    expect((await idOf("7000000000000001000", { longNumbers: "round" })).warnings).toBe("");
  });
});

it("a large double that jsonLines() has written is read back as that number", async () => {
  const rows = [7000000000000001000, 7e18, -(2 ** 60)].map((size) => ({ size }));
  const sink = createSinkFactory().open(jsonLines().writer, join(folder, "doubles"));
  for (const row of rows) sink.writeValue(row);
  const { path } = sink.close();
  for (const { reader } of [jsonLines(), jsonLines({ fields: { size: "number" } })])
    expect(await read(reader, path)).toEqual({ result: rows, warnings: "" });
});

describe("digits below a millisecond", () => {
  const fields = { at: "timestamp" } as const;
  const asJson = async (reader: ReaderSpec, path: string, limits?: RecordSourceLimits) =>
    JSON.parse(JSON.stringify(await read(reader, path, limits)));

  it.each([
    ["2031-01-02 03:04:05.678901", {}, "678901"],
    ["2031-01-02 04:04:05.67801+01", {}, "678010"],
    ["2031-01-02T03:04:05.678000001Z", {}, "678000001"],
    ["02.01.2031 03:04:05.6789", { dateFormat: "dd.MM.yyyy HH:mm:ss.SSS" }, "678900"],
    ["2031-01-02 03:04:05.678000000000", {}, "678"],
  ])("are kept in text: %s", async (at, options, digits) => {
    const expected = { result: [0, 1].map(() => ({ at: `2031-01-02T03:04:05.${digits}Z` })), warnings: "" };
    for (const skipsMalformed of [false, true]) {
      expect(
        await asJson(csv({ fields, ...options }).reader, file(`at\n${at}\n${at}\n`), { skipsMalformed }),
      ).toEqual(expected);
      expect(
        await asJson(jsonLines({ fields, ...options }).reader, file(`{"at":"${at}"}\n`.repeat(2)), {
          skipsMalformed,
        }),
      ).toEqual(expected);
    }
  });

  it("are refused beyond nanoseconds", async () => {
    await expect(
      rowsIn(csv({ fields }).reader, file("at\n2031-01-02 03:04:05.0000000001\n")),
    ).rejects.toThrow(/byte 3.*05\.0000000001.*finer than nanoseconds/);
  });

  it("are kept in the name of a folder", async () => {
    const partition = join(folder, "table", "at=2031-01-02 03%3A04%3A05.000007");
    mkdirSync(partition, { recursive: true });
    fileOf(partition, "part.csv", "n\n1\n");
    const { reader } = inFolders(["at"], csv({ fields: { ...fields, n: "int32" } }));
    expect((await asJson(reader, join(folder, "table"))).result).toEqual([
      { n: 1, at: "2031-01-02T03:04:05.000007Z" },
    ]);
  });

  const python = pythonAnswers<object, unknown>(`
import pyarrow as pa, pyarrow.feather as feather, pyarrow.parquet as pq
def answer(request):
    times = pa.array([0, request["time"]], pa.timestamp(request["unit"]))
    table = pa.table({"at": pa.ListArray.from_arrays([0, 1, 2], times) if request["isList"] else times, "n": [1, 2]})
    pq.write_table(table, request["path"] + ".parquet")
    feather.write_feather(table, request["path"] + ".arrow")`);

  it.runIf(hasPython(["pyarrow"], "times in tables")).each([
    ["us", -1, false, "1969-12-31T23:59:59.999999Z"],
    ["us", 2 ** 52 + 1, false, "2112-09-17T23:53:47.370497Z"],
    ["ns", -1, false, "1969-12-31T23:59:59.999999999Z"],
    ["us", 1, true, "1970-01-01T00:00:00.000001Z"],
    ["ns", 7_000_001, true, "1970-01-01T00:00:00.007000001Z"],
  ])("are kept in Parquet and Arrow: %s %d", async (unit, time, isList, text) => {
    const stem = join(folder, `times-${files++}`);
    await python({ path: stem, unit, time, isList });
    const declarations = (["timestamp", "instant"] as const).map((type) => ({
      at: isList ? (`${type}[]` as const) : type,
    }));
    for (const format of [parquet, arrow])
      for (const { reader } of [format(), ...declarations.map((own) => format({ fields: own }))]) {
        const { result, warnings } = await asJson(reader, `${stem}.${reader.kind}`);
        expect([result[1].at, warnings]).toEqual([isList ? [text] : text, ""]);
      }
  });
});
