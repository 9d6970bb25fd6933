/** Names that the records of a job's files have, and those that the job expects. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type CsvOptions, csv, type FieldDeclaration, type FieldOptions, jsonLines } from "@fanfold/job";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "../../formats/test/files.js";
import { planSplits } from "../src/index.js";

const folder = temporaryFolder();
const warning = vi.spyOn(console, "warn");
beforeEach(() => void warning.mockReset().mockImplementation(() => undefined));
afterEach(() => void warning.mockReset());

const told = (): string[] => warning.mock.calls.map(([message]) => String(message));

describe("an optional field that no record has", () => {
  test("is told with the columns of the table, once", async () => {
    const { reader } = csv({ fields: { isle: "string", huoses: "int32?", ferry: "string?" } });
    const files = ["a.csv", "b.csv"].map((name) =>
      fileOf(folder, name, "isle,houses,ferry\nMön,12,\nHven,7,x\n"),
    );
    const found = await recordsOf(
      reader,
      files.map((path) => rangeOf(path)),
    );
    expect(found).toHaveLength(4);
    expect(told()).toEqual([
      expect.stringContaining(
        'a.csv: there is no column "huoses"; the columns are "isle", "houses", "ferry"',
      ),
    ]);
  });

  test("is told with the fields of JSON, unless a later record has it or there is no other name", async () => {
    const read = async (text: string): Promise<string[]> => {
      warning.mockClear();
      const { reader } = jsonLines({ fields: { isle: "string", houses: "int32?" } });
      await recordsOf(reader, [rangeOf(fileOf(folder, "isles.json", text))]);
      return told();
    };
    const message = 'the first 2 records have no field "houses"; the fields are "isle", "Houses"';
    const lacking = '{"isle":"Mön","Houses":12}\n{"isle":"Hven"}\n';
    expect(await read(lacking)).toEqual([expect.stringContaining(message)]);
    expect(await read('[\n  {"isle": "Mön",\n   "Houses": 12},\n  {"isle": "Hven"}\n]')).toHaveLength(1);
    expect(await read(`${lacking}{"isle":"Ven","houses":null}\n`)).toEqual([]);
    expect(await read('{"isle":"Mön"}\n')).toEqual([]);
  });
});

describe("files of one input", () => {
  type Options = CsvOptions & Partial<FieldOptions<FieldDeclaration>>;
  const plan = async (files: Readonly<Record<string, string>>, options: Options = {}): Promise<string[]> => {
    const place = join(folder, String(Object.keys(files).join()));
    mkdirSync(place, { recursive: true });
    warning.mockClear();
    for (const [name, text] of Object.entries(files)) fileOf(place, name, text);
    await planSplits({ inputs: [place], reader: csv(options).reader, splitBytes: undefined });
    return told();
  };

  test("that are parts with different headers are planned, with a warning that these may be data", async () => {
    const parts = { "part-0.csv": "isle,houses\nMön,12\n", "part-1.csv": "isle,ferry\nAls,no\n" };
    expect(await plan(parts)).toEqual([expect.stringContaining('begins with "isle", "ferry", but')]);
    const rows = { "part-2.csv": "Mön,Denmark\n", "part-3.csv": "Als,Denmark\n" };
    const advice = [expect.stringContaining('csv({ header: ["…"] })')];
    expect(await plan(rows)).toEqual(advice);
    expect(await plan(rows, { fields: { isle: "string" } })).toEqual(advice);
    expect(await plan(rows, { header: ["isle", "country"] })).toEqual([]);
    expect(await plan(rows, { skip: 0 })).toEqual([]);
  });

  test("that have different headers are told, but not those with more columns or without rows", async () => {
    const isles = "isle,houses\nMön,12\n";
    const [message, ...others] = await plan({
      "a.csv": isles,
      "b.csv": "town,people\nUlm,9\n",
      "c.csv": "x,y\n1,b\n",
    });
    expect(message).toContain('b.csv begins with "town", "people", but');
    expect(others).toEqual([]);
    expect(await plan({ "d.csv": isles, "e.csv": "isle,houses,ferry\nAls,3,no\n" })).toEqual([]);
    expect(await plan({ "part-4.csv": isles, "part-5.csv": "key,value\n" })).toEqual([]);
    expect(
      await plan({ "f.csv": isles, "g.csv": "town,isle\nUlm,no\n" }, { fields: { isle: "string" } }),
    ).toEqual([]);
  });
});
