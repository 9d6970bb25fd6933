/** Tables as programs and people save them, read without or with the option that the message names. */
import { type CsvOptions, csv, type FieldDeclaration, type FieldOptions, splitFields } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { planSplits, tableOf } from "../../tables/src/index.js";
import { fileOf, rangeOf, recordsOf, temporaryFolder } from "./files.js";

const folder = temporaryFolder();
type Options = CsvOptions & Partial<FieldOptions<FieldDeclaration>>;

async function rowsOf(text: string, options: Options = {}, blockBytes = 64): Promise<unknown[]> {
  const path = fileOf(folder, "table.csv", text);
  const found = await recordsOf(csv(options).reader, [rangeOf(path)], { blockBytes });
  return found.map(({ record }) => record);
}

const town = { town: "Ulm", people: "126,949", area: "118.7" };

describe("a table is read as it is written", () => {
  test.each<readonly [string, string]>([
    ["with semicolons, and a comma in a name", 'town;people;"area, km2"\nUlm;126,949;118.7\n'],
    ["with tabs", "town\tpeople\tarea\nUlm\t126,949\t118.7\n"],
    ["with bars", "town|people|area\nUlm|126,949|118.7\n"],
    ["with a line that names the separator", "sep=;\r\ntown;people;area\r\nUlm;126,949;118.7\r\n"],
    ["with blanks behind the commas", 'town, people, area\nUlm, "126,949", 118.7\n'],
    ["with blanks beside quotes", '"town" ,"people","area"\n"Ulm" ,"126,949"  ,"118.7" \n'],
    ["with a delimiter at the end of each line", 'town,people,area,\nUlm,"126,949",118.7,\n'],
    ["with a delimiter at the end of each row only", 'town,people,area\nUlm,"126,949",118.7,\n'],
    ["with a title and a date above", 'Towns\n2024-05-01\n\ntown,people,area\nUlm,"126,949",118.7\n'],
    ["with a title as a spreadsheet saves it", 'Towns,,\n,,\ntown,people,area\nUlm,"126,949",118.7\n,,\n'],
    ["with a comment above", '# by hand, 2024\ntown,people,area\nUlm,"126,949",118.7\n'],
    ["with a line of blanks at the end", 'town,people,area\nUlm,"126,949",118.7\n  \n'],
  ])("%s", async (_, text) => {
    const [row, ...others] = (await rowsOf(text)) as Record<string, string>[];
    expect(Object.values(row!)).toEqual(Object.values(town));
    expect(others).toEqual([]);
  });

  test("with a comma in a name and in each text, between other separators", async () => {
    expect(await rowsOf("lat, lon;name\n48.1, 11.5;Ulm\n")).toEqual([
      { "lat, lon": "48.1, 11.5", name: "Ulm" },
    ]);
    expect(await rowsOf("id\tcity, state\n1\tAustin, TX\n")).toEqual([
      { id: "1", "city, state": "Austin, TX" },
    ]);
    expect(await rowsOf("name,tags\nA,x;y\nB,z;w\n")).toHaveLength(2);
  });

  test("unless its first row seems to be data, where the message says what to write", async () => {
    const cities = "Ulm,126329,2024-01-01\nBonn,331885,2024-01-02\n";
    const flowers = "5.1,3.5,setosa\n4.9,3.0,setosa\n7.0,3.2,versicolor\n";
    const measures = "5.1,-3.5\n4.9,3.0\n7,3.25\n";
    const saved = "1.000000e+00,2.500000e+00\n3.000000e+00,4.500000e+00\n";
    for (const text of [cities, flowers])
      await expect(rowsOf(text)).rejects.toThrow('name the columns: csv({ header: ["…"] })');
    // Columns may be named by numbers, so these are refused only on request.
    for (const text of [measures, saved]) {
      expect(await toldOf(text)).toContain("may be data");
      await expect(rowsOf(text, { strict: true })).rejects.toThrow(
        'name the columns: csv({ header: ["…"] })',
      );
    }
    expect(await rowsOf(flowers, { header: ["length", "width", "kind"] })).toHaveLength(3);
    expect(await rowsOf(flowers, { skip: 0 })).toHaveLength(2);
    expect(await rowsOf("1.1,1.2\n12,7\n")).toEqual([{ "1.1": "12", "1.2": "7" }]);
    // Numbers and dates as names, and tables behind each other, each with its header.
    expect(await rowsOf("country,2019,2020\nDE,1,2\nFR,3,4\n")).toHaveLength(2);
    expect(await rowsOf("shop,2024-01-01,2024-01-02\nA,1,2\n")).toHaveLength(1);
    expect(await rowsOf("name,2020\nUlm,1\nname,2020\nBonn,2\n")).toHaveLength(2);
  });

  test("with one column that has no name, above rows without numbers", async () => {
    const rows = await rowsOf("name,score,,grade\nAnna,n/a,f,A\nBen,12,m,B\nCarl,14,m,C\n");
    expect(rows).toHaveLength(3);
    expect(rows[0]).toEqual({ name: "Anna", score: "n/a", column3: "f", grade: "A" });
  });

  test("unless it is a web page, as some programs save for spreadsheets", async () => {
    await expect(rowsOf("<html><table>\n<tr><td>town</td></tr>\n")).rejects.toThrow(
      "it is a web page, not CSV",
    );
  });

  test("with backslashes before quotes, from whichever row on", async () => {
    const rows = Array.from({ length: 400 }, (_, id) => `${id},"plain, ${id}"\n`).join("");
    const found = (await rowsOf(`id,note\n${rows}400,"a \\"b\\", \\\\ c\\d"\n`)) as Record<string, string>[];
    expect(found).toHaveLength(401);
    expect(found[400]).toEqual({ id: "400", note: 'a "b", \\ c\\d' });
    expect(await rowsOf('id,path\n1,"C:\\"\n')).toEqual([{ id: "1", path: "C:\\" }]);
  });

  test("with backslashes before line ends, as MySQL writes them between quotes and without", async () => {
    const text = '"1","two\\\nlines \\\\"\n"2","C:\\new"\n';
    const options = { header: ["id", "note"], escape: "\\" } as const;
    expect(await rowsOf(text, options)).toEqual([
      { id: "1", note: "two\nlines \\" },
      { id: "2", note: "C:\\new" },
    ]);
    const { reader } = splitFields({ fields: [0, 1, 2], escapes: true });
    const fieldsOf = async (line: string): Promise<unknown> =>
      (await recordsOf(reader, [rangeOf(fileOf(folder, "dump", line))])).map(({ record }) => record);
    expect(await fieldsOf("a\\\tb\tc\\\\\td\\\t\\\t\n")).toEqual([["a\tb", "c\\", "d\t\t"]]);
    await expect(fieldsOf("1\ttwo\\\nlines\t3\n")).rejects.toThrow("export with FIELDS ENCLOSED BY '\"'");
  });

  test("without quotes, with others, and without comments, where the job says so", async () => {
    expect(await rowsOf('a\tb\n5" pipe\t"x\n', { quote: false })).toEqual([{ a: '5" pipe', b: '"x' }]);
    expect(await rowsOf("a,b\n'x,y','it''s'\n", { quote: "'" })).toEqual([{ a: "x,y", b: "it's" }]);
    expect(await rowsOf("a,b\n// c, d\n1,2\n", { comment: "//" })).toEqual([{ a: "1", b: "2" }]);
    expect(await rowsOf("x\ny,\na,b\n1,2\n", { skip: 2 })).toEqual([{ a: "1", b: "2" }]);
    expect(await rowsOf("a,b\n1,2\n", { skip: 1, header: ["c", "d"] })).toEqual([{ c: "1", d: "2" }]);
  });

  test("the same in each part of a file, wherever it is cut", async () => {
    const cell = fc.constantFrom("a", "12", '"x;y"', '"say ""hi"""', "é");
    const row = fc.tuple(cell, cell, fc.constantFrom("7", "1.5")).map((cells) => `${cells.join(";")}\n`);
    const above = fc.constantFrom("", "\uFEFF", "sep=;\r\n", "Report\n\n", "Report;;\nof;May;\n");
    const cuts = fc.array(fc.nat(), { minLength: 1, maxLength: 4 });
    const { reader } = csv({ multiline: false });
    await fc.assert(
      fc.property(above, fc.array(row, { maxLength: 8 }), cuts, async (start, rows, at) => {
        const path = fileOf(folder, "parts.csv", `${start}id;name;n\n${rows.join("")}1;z;3\n`);
        const whole = await recordsOf(reader, [rangeOf(path)]);
        expect(whole).toHaveLength(rows.length + 1);
        const size = rangeOf(path).end;
        const ends = [...new Set([...at.map((cut) => 1 + (cut % size)), size])].sort((a, b) => a - b);
        const parts = ends.map((end, index) => rangeOf(path, ends[index - 1] ?? 0, end));
        const found = await Promise.all(parts.map((part) => recordsOf(reader, [part], { blockBytes: 16 })));
        expect(found.flat()).toEqual(whole);
      }),
      { numRuns: 100 },
    );
  });
});

describe("a table of one column, whose texts have commas in them", () => {
  test.each<readonly [string, CsvOptions]>([
    ["name\nSmith, John\nDoe, Jane\n", {}],
    ["name\nSmith, John\nCher\nKing, Martin, Jr.\n", {}],
    ["Smith, John\nDoe, Jane\n", { header: ["name"] }],
    [`price\n${"12,50\n".repeat(30)}`, {}],
    [`url\n${"http://a/?x=1;y=2\n".repeat(30)}`, {}],
  ])("is refused by strict, and read with the option that the message names: %j", async (text, options) => {
    const message = await rowsOf(text, { ...options, strict: true }).then(
      String,
      (error: Error) => error.message,
    );
    const told = /if the table has one column, use csv\(\{ delimiter: (".+?") \}\)/.exec(message)?.[1];
    expect(message).not.toContain("1 columns");
    const rows = await rowsOf(text, { ...options, delimiter: JSON.parse(told!) as string });
    const lines = text.trimEnd().split("\n");
    expect(rows.flatMap((row) => Object.values(row as object))).toEqual(
      lines.slice(options.header === undefined ? 1 : 0),
    );
  });
});

/** What is told of a table while it is read. */
async function toldOf(text: string, options: Options = {}): Promise<string> {
  const warning = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  try {
    return await rowsOf(text, options).then(
      () => warning.mock.calls.join(),
      (error: Error) => error.message,
    );
  } finally {
    warning.mockRestore();
  }
}

describe("the first row of a table that may have no header", () => {
  test.each(["5,3\n7,2\n", "7\n5\n9\n", "118,5\n141,7\n9,4\n"])(
    "is refused by strict if it is all numbers: %j",
    async (text) => {
      const reason = 'may be data or the header; if it is data, name the columns: csv({ header: ["…"] })';
      expect(await toldOf(text)).toContain(reason);
      await expect(rowsOf(text, { strict: true })).rejects.toThrow(reason);
      expect(await toldOf(text, { skip: 0 })).toBe("");
      expect(await toldOf(text, { fields: { [/^\d+/.exec(text)![0]]: "number" } })).toBe("");
    },
  );

  test.each([
    "Ulm,Baden\nAu,Bayern\nRot,Baden\n",
    "Ada\nAlan\nAda\n",
    "0,1\n0,2\n1,2\n",
    "2019,2020\n2001,2004\n",
    "Ulm,5\nAu,7\nBonn,9\n",
    "A17,ada@example.org\nB5,bob@example.com\n",
    "a,b\nx,y\na,b\nz,w\n",
  ])("is the header with a warning if it may be data: %j", async (text) => {
    expect(await toldOf(text)).toContain("the first row may be data or the header");
    expect(await toldOf(text, { skip: 0 })).toBe("");
    const header = text
      .split("\n")[0]!
      .split(",")
      .map((_, index) => `c${index}`);
    expect(await toldOf(text, { header })).toBe("");
  });

  test.each([
    "name,city\nAnna,Ulm\nBob,Ulm\n",
    "town,2019,2020\nUlm,5,7\nAu,7,8\n",
    "name,1,2,3\nAnna,5,7,8\nBob,7,8,9\n",
    "0,1,2\n5,3,4\n7,2,9\n",
    "2019,2020\n3,4\n",
    "price,town\n5,Ulm\n7,price\n",
    "x1,x2\n5,Ulm\n7,Au\n",
  ])("is the header without a word if that is clear: %j", async (text) => {
    expect(await toldOf(text)).toBe("");
  });
});

describe("a table that two delimiters cut alike", () => {
  const text = "id,from;to\n3,17;19\n4,20;21\n";
  const byCommas = [
    { id: "3", "from;to": "17;19" },
    { id: "4", "from;to": "20;21" },
  ];

  test("is cut as the job says, or as its fields need it", async () => {
    expect(await rowsOf(text, { delimiter: "," })).toEqual(byCommas);
    expect(await rowsOf(text, { fields: { id: "int32" } })).toEqual([{ id: 3 }, { id: 4 }]);
    expect(await rowsOf(text, { fields: { id: "int32" }, delimiter: "," })).toEqual([{ id: 3 }, { id: 4 }]);
    expect(await rowsOf(text, { fields: { to: "int32" } })).toEqual([{ to: 19 }, { to: 21 }]);
  });

  test("is told where neither says it", async () => {
    expect(await toldOf(text)).toContain('use csv({ delimiter: ";" }) or csv({ delimiter: "," })');
    expect(await toldOf(text, { delimiter: ";" })).toBe("");
  });
});

describe("what a job says of its files", () => {
  test.each<readonly [string, Options, string]>([
    ["a,b\n1,2\n", { delimiter: ";" }, '"," is the delimiter, not ";"'],
    ["a;b\n1;2\n", { delimiter: ",", header: ["a", "b"] }, 'use csv({ delimiter: ";" })'],
    ["town;area, km2\nUlm;118,68\nAu;141,06\n", { delimiter: "," }, '";" is the delimiter, not ","'],
    ["name,tags\nA,x;y\nB,z;w\n", { delimiter: ";" }, '"," is the delimiter, not ";"'],
    [`Report\na,b\n${"x,1\n".repeat(12)}`, { delimiter: ";" }, '"," is the delimiter, not ";"'],
    [
      "Ulm,Baden\nAu,Bayern\n",
      { fields: { town: "string" } },
      'if these are data, name the columns: csv({ header: ["…"] })',
    ],
    ["sep=;\na;b\n1;2\n", { delimiter: "," }, 'use csv({ delimiter: ";" })'],
    ["Notes\nfirst,last\nAda,Byron\n", {}, "use csv({ skip: 1 })"],
    [
      "Name,Price\nTea,2\n",
      { fields: { cost: "number" } },
      'no column "cost"; the columns are "Name", "Price"',
    ],
  ])("is compared with %j when it is planned: %j", async (text, options, message) => {
    const path = fileOf(folder, "planned.csv", text);
    const plan = planSplits({ inputs: [path], reader: csv(options).reader, splitBytes: undefined });
    await expect(plan).rejects.toMatchObject({
      code: "RECORD_MALFORMED",
      message: expect.stringContaining(message),
      details: { path, offset: 0, retry: "never" },
    });
  });

  test("is of no use where the header has a quote that is never closed, which is told at once", async () => {
    const path = fileOf(folder, "unclosed.csv", `a,"b\n${"1,2\n".repeat(3_000_000)}`);
    const plan = planSplits({ inputs: [path], reader: csv().reader, splitBytes: undefined });
    await expect(plan).rejects.toThrow("a quote is never closed");
    const wide = Array.from({ length: 9000 }, (_, index) => `"column ${index}"`).join();
    expect(
      Object.keys((await rowsOf(`${wide}\n${wide}\n`, { repeatedHeaders: "keep" }))[0] as object),
    ).toHaveLength(9000);
  });

  test("is told with what the file shows", async () => {
    const path = fileOf(folder, "shown.csv", 'Report;;\nid;"the name";n\n1;"a \\"b\\"";2\n');
    const told = await tableOf({ inputs: [], ...csv() }).describe({ ranges: [rangeOf(path)] }, {});
    expect(told).toBe(
      '";" between cells; header in line 2; backslashes before quotes; columns "id", "the name", "n"',
    );
  });
});

describe("rows that lack cells", () => {
  test("are refused by strict, unless the job or the file's habit says that these are empty", async () => {
    await expect(rowsOf("a,b,c\n1,2,3\n4,5\n", { strict: true })).rejects.toThrow(
      "2 fields for 3 columns; if the missing ones",
    );
    const filled = { a: "4", b: "5", c: "" };
    expect(await rowsOf("a,b,c\n1,2,3\n4,5\n", { fill: true })).toContainEqual(filled);
    const habit = `a,b,c\n${`${"1,2,3\n".repeat(200)}4,5\n`.repeat(17)}`;
    expect((await rowsOf(habit)).filter((row) => (row as typeof filled).c === "")).toEqual(
      new Array(17).fill(filled),
    );
    await expect(rowsOf(habit, { fill: false })).rejects.toThrow("2 fields for 3 columns");
  });

  test("are not those of delimiters alone, which have no record", async () => {
    expect(await rowsOf('a,b,c\n,,\n1,,\n"",,\n , ,\n')).toEqual([
      { a: "1", b: "", c: "" },
      { a: "", b: "", c: "" },
    ]);
  });
});

describe("columns", () => {
  test("without a name, or with that of another, get one", async () => {
    const text = ",name,name, price ,name_2\n0,a,b,1,c\n";
    expect(await rowsOf(text)).toEqual([{ column1: "0", name: "a", name_3: "b", price: "1", name_2: "c" }]);
  });

  test("are found by names that differ in case and blanks, in rows as in declared fields", async () => {
    const text = "Unit Price,SHOP\n2.5,Ulm\n";
    const [row] = (await rowsOf(text)) as Record<string, unknown>[];
    expect([row!["unitprice"], row!["shop"], row!["SHOP"]]).toEqual(["2.5", "Ulm", "Ulm"]);
    expect(Object.keys(row!)).toEqual(["Unit Price", "SHOP"]);
    expect(await rowsOf(text, { fields: { shop: "string", "unit price": "number" } })).toEqual([
      { shop: "Ulm", "unit price": 2.5 },
    ]);
    await expect(rowsOf("Id,ID\n1,2\n", { fields: { id: "string" } })).rejects.toThrow('are "Id", "ID"');
  });

  test("that a row does not have are undefined, and told of once", async () => {
    const warning = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    const rows = (await rowsOf("a,b\n1,2\n3,4\n")) as Record<string, unknown>[];
    expect(rows.map((row) => row["cost"] ?? "none")).toEqual(["none", "none"]);
    expect(await Promise.resolve(rows[0])).toBe(rows[0]);
    expect([JSON.stringify(rows[0]), String(rows[0]), "cost" in rows[0]!]).toEqual([
      '{"a":"1","b":"2"}',
      "[object Object]",
      false,
    ]);
    expect(warning.mock.calls).toEqual([
      [
        expect.stringMatching(
          /^warning: csv: a row has no column "cost", so it is undefined; the columns are "a", "b"; if these are data/,
        ),
      ],
    ]);
    warning.mockRestore();
  });
});
