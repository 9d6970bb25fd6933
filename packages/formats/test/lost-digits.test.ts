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
  const cut = /^[^\n]*"at" has times with microseconds[^\n]*"string" \[PRECISION_LOST\]$/;

  it.each([
    ["2031-01-02 03:04:05.678901", {}, cut],
    ["2031-01-02T03:04:05.678000001Z", {}, cut],
    ["02.01.2031 03:04:05.6789", { dateFormat: "dd.MM.yyyy HH:mm:ss.SSS" }, cut],
    ["2031-01-02 03:04:05.678000", {}, /^$/],
  ])("are reported once in text: %s", async (at, options, warning) => {
    const expected = {
      result: [0, 1].map(() => ({ at: new Date("2031-01-02T03:04:05.678Z") })),
      warnings: expect.stringMatching(warning),
    };
    for (const skipsMalformed of [false, true]) {
      expect(
        await read(csv({ fields, ...options }).reader, file(`at\n${at}\n${at}\n`), { skipsMalformed }),
      ).toEqual(expected);
      expect(
        await read(jsonLines({ fields, ...options }).reader, file(`{"at":"${at}"}\n`.repeat(2)), {
          skipsMalformed,
        }),
      ).toEqual(expected);
    }
  });

  it("are reported in the name of a folder", async () => {
    const partition = join(folder, "table", "at=2031-01-02 03%3A04%3A05.000007");
    mkdirSync(partition, { recursive: true });
    fileOf(partition, "part.csv", "n\n1\n");
    const { reader } = inFolders(["at"], csv({ fields: { ...fields, n: "int32" } }));
    expect((await read(reader, join(folder, "table"))).warnings).toMatch(cut);
  });

  const python = pythonAnswers<object, unknown>(`
import pyarrow as pa, pyarrow.feather as feather, pyarrow.parquet as pq
def answer(request):
    times = pa.array([0, request["time"]], pa.timestamp(request["unit"]))
    table = pa.table({"at": pa.ListArray.from_arrays([0, 1, 2], times) if request["isList"] else times, "n": [1, 2]})
    pq.write_table(table, request["path"] + ".parquet")
    feather.write_feather(table, request["path"] + ".arrow")`);

  it.runIf(hasPython(["pyarrow"], "times in tables")).each([
    ["us", -1, false, cut],
    ["us", 2 ** 52 + 1, false, cut],
    ["ns", 1000, false, cut],
    ["us", 1, true, cut],
    ["us", -7000, false, /^$/],
    ["ns", 7_000_000, true, /^$/],
  ])("are reported once in Parquet and Arrow: %s %d", async (unit, time, isList, warning) => {
    const stem = join(folder, `times-${files++}`);
    await python({ path: stem, unit, time, isList });
    for (const format of [parquet, arrow]) {
      const path = `${stem}.${format().reader.kind}`;
      expect((await read(format().reader, path)).warnings).toMatch(warning);
      expect((await read(format().reader, path, { columns: ["n"] })).warnings).toBe("");
      const asText = format({ fields: { at: isList ? "string[]" : "string" } });
      expect((await read(asText.reader, path)).warnings).toBe("");
    }
  });
});
