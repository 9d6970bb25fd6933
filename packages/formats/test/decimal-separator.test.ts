/** Numbers as German and English tables have them, read without an option where the table tells. */
import { env } from "node:process";
import { type CsvOptions, csv, type FieldDeclaration } from "@fanfold/job";
import { afterEach, describe, expect, test } from "vitest";
import { planSplits } from "../../tables/src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
afterEach(() => {
  env["FANFOLD_OFF"] = "";
});

/** The values of the column `n`, by kernels and without. */
async function numbersIn(
  text: string,
  options: CsvOptions = {},
  type: "number" | "int32" | "bigint" = "number",
): Promise<unknown[]> {
  const fields: FieldDeclaration = { n: type };
  const ranges = [rangeOf(fileOf(folder, "numbers.csv", text))];
  const found: unknown[][] = [];
  for (const kernels of ["on", "off"]) {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const rows = await recordsOf(csv({ ...options, fields }).reader, ranges);
    found.push(rows.map(({ record }) => (record as { readonly n: unknown }).n));
  }
  expect(found[0]).toEqual(found[1]);
  return found[0]!;
}

describe("a table tells its decimal separator", () => {
  test.each<readonly [string, string, readonly number[]]>([
    ["a number with decimals", "town;n\nUlm;126.329\nAu;12,5\n", [126329, 12.5]],
    ["a number of several groups", "town;n\nUlm;126.329\nBerlin;3.677.472\n", [126329, 3677472]],
    ["another column", "town;area;n\nUlm;118,68;1 126\nBonn;141,06;331\n", [1126, 331]],
    ["points, with tabs between cells", "town\tn\nUlm\t48.401\nAu\t0.5\n", [48.401, 0.5]],
    ["points in another column", "town;price;n\nUlm;12.99;48.401\nAu;7.80;11.988\n", [48.401, 11.988]],
    ["a quoted number between commas", 'town,n\nUlm,"1.234,5"\nAu,126.329\n', [1234.5, 126329]],
    ["points, and thousands in quotes", 'town,share,n\nUlm,1.5,"126,329"\n', [126329]],
    ["commas between cells", "town,n\nUlm,48.401\nAu,11.988\n", [48.401, 11.988]],
  ])("by %s", async (_, text, numbers) => {
    expect(await numbersIn(text)).toEqual(numbers);
  });

  test("but commas in another column make no thousands of what may be decimals", async () => {
    const asked = '"8.250" may be 8.250 or 8250: use csv(';
    await expect(numbersIn("id;fee;n\nA;7,90;8.250\nB;12,00;151.125\n")).rejects.toThrow(asked);
    await expect(numbersIn("fee;n\n7,90;8.000\n", {}, "int32")).rejects.toThrow("may be 8.000 or 8000");
    expect(await numbersIn("fee;n\n7,90;8.000\n1,10;8.250\n", {}, "int32")).toEqual([8000, 8250]);
  });

  test("also where a column shows it only after a thousand rows", async () => {
    const text = `fee;n\n${"7,90;3\n".repeat(1000)}1,10;8.000\n1,10;1.000.000\n`;
    const ranges = [rangeOf(fileOf(folder, "settled.csv", text))];
    for (const n of ["number", "int32"] as const) {
      const rows = await recordsOf(csv({ fields: { fee: "number", n } }).reader, ranges);
      expect(rows[1000]!.record).toEqual({ fee: 1.1, n: 8000 });
    }
  });

  test("but not by times, versions and words in other columns", async () => {
    for (const other of ["12.30", "1.100.200", "v1.5", "a 2,5"])
      await expect(numbersIn(`x;n\n${other};126.329\n`)).rejects.toThrow(
        '"126.329" may be 126.329 or 126329',
      );
  });
});

describe("a point in a column beside one with decimal commas", () => {
  const late = (cell: string): string => `fee;n\n${"7,90;3\n".repeat(10_000)}1,10;${cell}\n`;

  test.each(["on", "off"])("is refused far down in the file too, with kernels %s", async (kernels) => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const { reader } = csv({ fields: { fee: "number", n: "number" } });
    const ranges = [rangeOf(fileOf(folder, "late.csv", late("-41.375")))];
    await expect(recordsOf(reader, ranges)).rejects.toThrow('"-41.375" may be -41.375 or -41375: use csv(');
    const told = csv({ delimiter: ";", fields: { fee: "number", n: "int32" } }).reader;
    const round = [rangeOf(fileOf(folder, "round.csv", late("7.000")))];
    await expect(recordsOf(told, round)).rejects.toThrow('"7.000" may be');
  });

  test.each([
    ["41.37", "number", 41.37],
    ["0.375", "number", 0.375],
    ["41.375,5", "number", 41375.5],
    ["1.041.375", "number", 1041375],
    ["41.375", "int32", 41375],
  ] as const)("is read where %s can be only one %s", async (cell, type, value) => {
    expect((await numbersIn(late(cell), {}, type)).at(-1)).toBe(value);
  });

  test.each<readonly [string, string, CsvOptions]>([
    ["the job names the delimiter", late("41.375"), { delimiter: ";" }],
    ["commas are between cells", 'fee,n\n"7,90",9\n"12,00",41.375\n', {}],
  ])("is refused if %s", async (_, text, options) => {
    await expect(numbersIn(text, options)).rejects.toThrow('"41.375" may be 41.375 or 41375');
  });
});

test.each(["on", "off"])("0.375 is never 375, with kernels %s", async (kernels) => {
  env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
  const { reader } = csv({ fields: { n: "number" }, decimal: "," });
  const ranges = [rangeOf(fileOf(folder, "zero.csv", "id;n\nA;0.375\n"))];
  await expect(recordsOf(reader, ranges)).rejects.toThrow('"0.375", not a number');
});

describe("a table that does not tell it", () => {
  const text = "town;n\nUlm;126.329\nBonn;331.885\n";

  test("is refused when the job is planned, with the option to write", async () => {
    const path = fileOf(folder, "open.csv", text);
    const { reader } = csv({ fields: { n: "number" } });
    const plan = planSplits({ inputs: [path], reader, splitBytes: undefined });
    await expect(plan).rejects.toMatchObject({
      code: "RECORD_MALFORMED",
      message: expect.stringMatching(
        /line 2 of .*"126\.329" may be 126\.329 or 126329: use csv\(\{ decimal: "\."/,
      ),
    });
    expect(await numbersIn(text, { decimal: "," })).toEqual([126329, 331885]);
    expect(await numbersIn(text, { decimal: "." })).toEqual([126.329, 331.885]);
    await expect(numbersIn(text.replace(/\..../g, ".000"), {}, "int32")).rejects.toThrow(
      "may be 126.000 or 126000",
    );
  });

  test("is refused later, where only later rows have such a number", async () => {
    const rows = Array.from({ length: 20_000 }, (_, index) => `town ${index};${index % 1000}\n`).join("");
    for (const [type, kernels] of [
      ["number", "on"],
      ["number", "off"],
      ["bigint", "on"],
    ] as const) {
      env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
      const { reader } = csv({ fields: { n: type } });
      const ranges = [rangeOf(fileOf(folder, "later.csv", `town;n\n${rows}Ulm;126.329\n`))];
      await expect(recordsOf(reader, ranges)).rejects.toThrow('"126.329" may be 126.329 or 126329: use csv(');
    }
  });

  test("is refused if the job names the delimiter too", async () => {
    for (const each of [text, `town;n\n${"Ulm;7\n".repeat(12_000)}Au;126.329\n`])
      await expect(numbersIn(each, { delimiter: ";" })).rejects.toThrow('"126.329" may be');
  });
});
