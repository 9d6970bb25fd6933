/** Files that are well-formed, but hold something else than their user expects: the right records, or a warning. */
import { env } from "node:process";
import { csv, type Reader, splitFields, words } from "@fanfold/job";
import { afterEach, describe, expect, test, vi } from "vitest";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
afterEach(() => {
  env["FANFOLD_OFF"] = "";
  vi.restoreAllMocks();
});

/** Reads a text as one range, or as two that meet at `cut`. */
async function read(
  { reader }: Reader<unknown>,
  text: string,
  cut?: number,
): Promise<{ readonly records: unknown[]; readonly told: string }> {
  const warnings: string[] = [];
  vi.spyOn(console, "warn").mockImplementation((message: string) => void warnings.push(message));
  const path = fileOf(folder, "input.txt", text);
  const ranges = cut === undefined ? [rangeOf(path)] : [rangeOf(path, 0, cut), rangeOf(path, cut)];
  const found = await recordsOf(reader, ranges);
  return { records: found.map(({ record }) => record), told: warnings.join("\n") };
}

describe.each(["on", "off"])("with kernels %s, the header of an appended file", (kernels) => {
  test.each([
    "isle,n\nAls,3\n",
    "isle;n;ferry\r\nAls;3;no\r\n",
    '\uFEFF"isle","n"\r\n"Als",3\r\n',
    ",isle,n\n\n0,Als,3\n",
    'isle,n,"two\nlines"\nAls,3,x\n',
  ])("is skipped above numbers: %j", async (text) => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    for (const format of [csv(), csv({ fields: { isle: "string" } }), csv({ fields: { n: "int32" } })]) {
      const [row] = (await read(format, text)).records;
      expect(await read(format, text.repeat(3))).toEqual({ records: [row, row, row], told: "" });
    }
  });

  test("is skipped at the start of a split, at the end of the file, and where the job gives the names", async () => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const part = `isle,n\n${"Als,3\n".repeat(12_000)}`;
    for (const header of [true, ["isle", "n"]] as const) {
      const format = csv({ header, fields: { isle: "string" } });
      const { records } = await read(format, `${part}isle,n\nisle,no\nisle,n`, part.length);
      expect(records.slice(11_999)).toEqual([{ isle: "Als" }, { isle: "isle" }]);
    }
  });

  test("is skipped with other quotes, and refused with its columns in another order", async () => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const first = "isle,sea,n\nAls,Baltic,3\nVen,Sound,4\n";
    for (const format of [csv(), csv({ fields: { isle: "string" } }), csv({ fields: { n: "int32" } })]) {
      expect((await read(format, `${first}"isle","sea","n"\n"Fur","Fjord",5\n`)).records).toHaveLength(3);
      await expect(read(format, `${first}sea,isle,n\nFjord,Fur,5\n`)).rejects.toThrow("in a different order");
    }
  });

  test("is known in another case", async () => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const rows = "Als,321\n".repeat(9000);
    for (const format of [csv(), csv({ fields: { isle: "string" } })])
      expect((await read(format, `Isle,area\n${rows}iSLE,AREA\n${rows}`)).records).toHaveLength(18_000);
  });

  test("is not a row that has the same numbers as the header", async () => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    expect((await read(csv({ skip: 0 }), "0,1\n1,0\n0,1\n")).records).toHaveLength(2);
  });

  test("is skipped among words, but asked about in a single column", async () => {
    env["FANFOLD_OFF"] = kernels === "off" ? "kernels,generated-code" : "";
    const text = `isle,sea\n${"Als,Baltic\n".repeat(7000)}`.repeat(2);
    const fields = { isle: "string" } as const;
    expect(await read(csv({ fields }), text)).toMatchObject({ records: { length: 14_000 }, told: "" });
    const list = "isle\nbay\nisle\n";
    expect((await read(csv({ fields, repeatedHeaders: "skip" }), list)).records).toHaveLength(1);
    expect((await read(csv({ fields, repeatedHeaders: "keep" }), list)).records).toHaveLength(2);
    expect((await read(csv({ fields }), list)).told).toMatch(/repeatedHeaders.*\[HEADER_AMBIGUOUS\]$/);
  });
});

test("a message shows only the start of a long row or cell", async () => {
  const header = Array.from({ length: 500 }, (_, index) => `isle${index}`).join("-");
  const { told } = await read(csv(), `${header}\n${header}\n`);
  expect(told).toContain(`repeats the header "${header.slice(0, 100)}"…; if`);
  const long = read(csv({ fields: { n: "int32" } }), `n\n1\n${"x".repeat(5000)}\n`);
  await expect(long).rejects.toThrow(`the field "n" is "${"x".repeat(100)}"…`);
});

describe("ids with an exponent", () => {
  const table = (id: string, other = "4711"): string => `item;id\nrope;${other}\nsail;${id}\n`;

  test.each(["9.87654E+17", "4,00638E+12", "1E+18", "9.876543210987654e+17"])("are told: %s", async (id) => {
    for (const format of [csv(), csv({ fields: { id: "string" } }), csv({ fields: { id: "number" } })])
      expect((await read(format, table(id))).told).toContain(`the column "id" has ${id}; if that is an id`);
    await expect(read(csv({ fields: { id: "bigint" } }), table(id))).rejects.toThrow(
      "dropped its last digits",
    );
  });

  test("are told far from the beginning, unless that has measurements", async () => {
    const rows = "rope,4711\n".repeat(20_000);
    for (const format of [csv(), csv({ fields: { id: "string" } }), csv({ fields: { id: "number" } })]) {
      expect((await read(format, `item,id\noar,0.25\n${rows}sail,9.87654E+17\n`)).told).toBe("");
      expect((await read(format, `item,id\n${rows}sail,9.87654E+17\n${rows}`)).told).toContain(
        "has 9.87654E+17",
      );
    }
  });

  test("are not suspected in measurements, or in columns that the job does not read", async () => {
    for (const text of [table("6.02214E+23"), table("9.87654E+17", "0.25"), table("2.5E+12", "3E+02")])
      expect((await read(csv(), text)).told).toBe("");
    expect((await read(csv({ fields: { item: "string" } }), table("9.87654E+17"))).told).toBe("");
  });
});

describe("rows that are not data", () => {
  const rows = "rope\t4\t2\nsail\t9\t1\n";
  const header = "item\tweight\tn\n";

  test.each(["Total\t13\t3\n", '"Summe:"\t13\t3\r\n\t\t\r\n', "Grand Total\t13\t3"])(
    "are told: %j",
    async (last) => {
      for (const format of [csv(), csv({ fields: { n: "int32" } }), splitFields({ fields: [0] })])
        expect((await read(format, header + rows + last)).told).toContain("may be a row of totals");
    },
  );

  test("are not suspected in names that begin alike, in categories, or in comments", async () => {
    for (const last of ["Total Recall\t1\t1\n", "total\t1\t1\n", "Total\t1\t1\nTotal\t2\t2\n"])
      expect((await read(csv(), header + rows + last)).told).toBe("");
    expect((await read(csv({ comment: "Total" }), `${header}${rows}Total\t13\t3\n`)).told).toBe("");
  });

  test("are told if they hold units, but not if they lack values", async () => {
    expect((await read(csv(), `${header}\tkg\t\n${rows}`)).told).toContain(
      '"kg" above the numbers of "weight"',
    );
    expect((await read(csv(), `${header}mast\tNA\t-\n${rows}`)).told).toBe("");
  });

  test("are told by splitFields() if they are empty", async () => {
    const told = async (text: string): Promise<string> =>
      (await read(splitFields({ fields: [0] }), text)).told;
    expect(await told(`Stock\t\t\n\t\t\n${rows}`)).toContain("that contain only delimiters");
    expect(await told(`${rows.repeat(5000)}\t\t\r\n`)).toContain("that contain only delimiters");
    expect(await told(`${rows}\t\t7\n`)).toBe("");
  });
});

describe("words", () => {
  test.each([
    ["U+00A0", `${"calm sea\n".repeat(9000)}9\u00a0knots`],
    ["U+202F", "9\u202fknots"],
  ])("that %s joins are told, and split as the warning says", async (name, text) => {
    const { told } = await read(words(), text);
    expect(told).toContain(`(${name}), which join words; to split at them, use words({ pattern: /\\S+/ })`);
    const split = await read(words({ pattern: /\S+/ }), text);
    expect([split.records.slice(-2), split.told]).toEqual([["9", "knots"], ""]);
  });

  test("that a pattern cuts at a separate accent are told", async () => {
    const text = "Mo\u0308n";
    expect((await read(words({ pattern: /\p{L}+/u }), text)).told).toContain("add \\p{M}");
    expect(await read(words({ pattern: /[\p{L}\p{M}]+/u }), text)).toEqual({ records: [text], told: "" });
    expect((await read(words({ pattern: /[a-z]+/ }), text)).told).toBe("");
    expect((await read(words(), `à «${text}»`)).told).toBe("");
  });
});
