import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileRecords } from "@fanfold/formats";
import { type GuessOptions, valueOfLiteral } from "@fanfold/job";
import { guessReader, surveyInput } from "@fanfold/tables";
import { count, from, guess, jsonLines, type Rows, sum } from "fanfold";
import { afterAll, describe, expect, it } from "vitest";

const home = mkdtempSync(join(tmpdir(), "fanfold-json-"));
afterAll(() => rmSync(home, { recursive: true }));
let paths = 0;
const fresh = (name: string): string => join(home, `${paths++}${name}`);

function write(text: string | Buffer, path = fresh(".jsonl")): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Writes nine files, of which the fifth is not sampled. */
function folder(usual: string, odd: string, place = 4): string {
  const path = fresh("");
  for (let n = 0; n < 9; n += 1) write(`${n === place ? odd : usual}\n`, join(path, `${n}.jsonl`));
  return path;
}

async function read(path: string, options: GuessOptions = {}) {
  const messages: string[] = [];
  const rows = await from(path, guess(options))
    .toArray({ failOnWarnings: false, onWarning: (text) => messages.push(text) })
    .catch((error: Error) => void messages.push(error.message));
  return { rows, message: messages.join("\n") };
}

const wholeOf = async (path: string) => (await surveyInput([path])).files[0]!;
const callIn = (message: string) => valueOfLiteral(/guess\((\{.*?\})\)/.exec(message)![1]!) as GuessOptions;

describe("a value after the sample", () => {
  const silent = [
    ["1", "1.5"],
    ["1", "3000000000"],
    ["1", "null"],
    ["1", '1,"w":{"a":null,"b":[2]},"__proto__":3'],
    ["true", "[null]"],
    ['"a"', "7"],
    ["null", "2.5"],
    ["null", '{"a":1}'],
    ["[]", '["a"]'],
    ["[1]", "[null,0.5]"],
    ['{"a":1}', '"none"'],
    ['[{"a":1}]', '[{"b":2},null]'],
    ['"2024-03-01"', '"2024-03-01T10:00:00Z"'],
  ] as const;
  const named = [
    ["1", "9007199254740993"],
    ["0.5", "9007199254740993"],
    ["9007199254740993", "0.5"],
    ["9007199254740993", '"12"'],
    ["null", '"2024-03-01"'],
    ['"2024-03-01"', '"soon"'],
    ['"2024-03-01"', "17"],
    ['{"a":"2024-03-01"}', "false"],
    ['"03/04/2024"', '"13/04/2024"'],
  ] as const;

  it.each([...silent, ...named])(
    "is read as within it, or named with a call: %s, then %s",
    async (usual, odd) => {
      const [early, late] = [3, 4].map((place) => folder(`{"v":${usual}}`, `{"v":${odd}}`, place)) as [
        string,
        string,
      ];
      const expected = (await read(early)).rows!;
      expected.splice(4, 0, ...expected.splice(3, 1));
      let found = await read(late);
      if (named.some(([a, b]) => a === usual && b === odd)) {
        expect(found.message).toContain(odd);
        found = await read(late, callIn(found.message.split("\n").at(-1)!));
      }
      expect(found).toEqual({ rows: expected, message: "" });
    },
  );

  it.each(['"NaN"', '"5"'])("is kept, and named if a sum would join it to the numbers: %s", async (odd) => {
    const path = folder('{"v":1}', `{"v":${odd}}`);
    const { rows, message } = await read(path);
    expect(rows![4]).toEqual({ v: JSON.parse(odd) });
    expect(message).toContain(`has the text ${odd}`);
    expect(await read(path, callIn(message))).toEqual({ rows, message: "" });
  });

  it.each([...silent, ["1", '"NaN"'] as const])(
    "does not depend on splits or on the fields that are read: %s, then %s",
    async (usual, odd) => {
      const [first, other] = [`{"n":0,"v":${usual}}\n`, `{"v":${odd}}\n`];
      const { reader } = await guessReader([write(first)], {});
      const path = write(first + other + first);
      const expected = (await read(path)).rows!;
      const file = await wholeOf(path);
      const { fileBytes } = file;
      for (const size of [7, 30, fileBytes])
        for (const columns of [undefined, ["v"]]) {
          const rows: unknown[] = [];
          for (let start = 0; start < fileBytes; start += size) {
            const ranges = [{ ...file, start, end: Math.min(start + size, fileBytes) }];
            for await (const { records } of fileRecords(reader, { columns }).batches({ ranges }))
              rows.push(...records);
          }
          expect(rows).toEqual(columns ? expected.map(({ v }) => ({ v })) : expected);
        }
    },
  );

  it("is saved as JSON as it was", async () => {
    const odd =
      '{"d":"2024-03-01T10:00:00.000Z","s":"none","l":{"a":1},"t":{"d":"2024-03-01T10:00:00.000Z"}}';
    const out = fresh(".jsonl");
    await from(folder('{"d":"2024-03-01","s":{"a":1},"l":[1],"t":{"d":"2024-03-01"}}', odd)).save(out);
    expect(readFileSync(out, "utf8").split("\n")[4]).toBe(odd);
  });
});

describe("a late field", () => {
  type Row = { k: number; t: number; s: object; late?: number };
  const odd = { k: 2, t: 5, s: { a: 1, b: "x" }, late: 7 };
  const path = folder('{"k":1,"t":5,"s":{"a":1}}', JSON.stringify(odd));
  const rows = from<Row>(path);
  const other = from<{ k: number; name: string }>(write("k,name\n1,a\n2,b\n", fresh(".csv")));

  it("survives steps", async () => {
    const times = from<{ k: number; t: number }>(write("k,t\n2,5\n", fresh(".csv")));
    for (const chain of [
      rows.withFields({ twice: ({ k }) => 2 * k }).orderBy("k"),
      rows.drop("t"),
      rows.rename({ t: "u" }),
      rows.select("k", "late"),
      rows.distinct(),
      rows.joinOn(other, "k"),
      other.joinOn(rows, "k", "full"),
      other.joinOn(rows, "k").select("k", "late"),
      times.joinAsOf(rows, { by: "k", on: "t" }),
    ])
      expect(await chain.toArray()).toContainEqual(expect.objectContaining({ k: 2, late: 7 }));
  });

  it("can be named, unlike a field that no row has", async () => {
    expect(await rows.groupBy("t", { n: sum("late") }).toArray()).toEqual([{ t: 5, n: 7 }]);
    expect(await rows.total("n", count()).toArray()).toEqual([9]);
    await expect(
      from(path)
        .groupBy("t", { n: sum("never") })
        .toArray(),
    ).rejects.toThrow('"never"');
    await expect(from(path).select("never").toArray()).rejects.toThrow('"never"');
  });

  it.each([".jsonl", ".parquet"])("is saved as %s", async (extension) => {
    const out = fresh(extension);
    await rows.save(out);
    expect((await read(out)).rows![4]).toEqual(odd);
  });

  it("is saved as CSV with the call that the error prints", async () => {
    const out = fresh(".csv");
    await from(path, guess(callIn(await rows.save(out).then(String, String)))).save(out);
    expect((await read(out)).rows![4]).toMatchObject({ k: 2, late: 7 });
  });

  it("is any rare one, if there are too many names to declare", async () => {
    const all = Array.from({ length: 6000 }, (_, n) => ({ n, [`a${n}`]: 1, [`b${n}`]: 2, [`c${n}`]: 3 }));
    expect((await read(write(JSON.stringify(all), fresh(".json")))).rows).toStrictEqual(all);
  });
});

describe("a copy of JSON", () => {
  const lines = [
    '{"id":1790012345678901234,"day":"2001-02-03","at":"2001-02-03T04:05:06+02:00","mail":"a","legs":[{"at":"2001-02-03T04:05:06Z"},{}]}',
    '{"id":7,"mail":null}',
    '{"id":8,"legs":[{"at":null}]}',
  ];
  const path = write(lines.join("\n"));
  type Row = { id: bigint; at?: Date };
  async function copied(rows: Rows<unknown>, writer = jsonLines()) {
    const out = fresh(".jsonl");
    const { warningCodes = [] } = await rows.save(out, writer, { onWarning() {} });
    return [readFileSync(out, "utf8").trim().split("\n"), warningCodes] as const;
  }

  it("keeps long numbers, absent fields and the texts of times", async () => {
    const early = from<Row>(path).filter(({ at }) => !at || at.getUTCHours() === 2);
    for (const rows of [early, early.withFields({ n: () => 1 }).drop("n"), from(path, jsonLines()).limit(3)])
      expect(await copied(rows)).toEqual([lines, []]);
    expect((await copied(early, jsonLines({ bigints: "string" })))[0][1]).toBe('{"id":"7","mail":null}');
  });

  it("writes a changed time, and says that a sort has converted one", async () => {
    const [[changed]] = await copied(from<Row>(path).filter(({ at }) => !at || at.setUTCHours(9) > 0));
    expect(changed).toContain('"at":"2001-02-03T09:05:06.000Z"');
    const [sorted, codes] = await copied(from<Row>(path).orderBy("id"));
    expect([sorted.slice(0, 2), codes]).toEqual([lines.slice(1), ["OUTPUT_FORM"]]);
  });
});

it("stops at a late time only if a function compares it", async () => {
  const rows = from<{ at?: Date }>(folder('{"n":1}', '{"n":1,"at":"2024-03-01"}'));
  expect(await rows.filter(({ at }) => at !== undefined).toArray({ onWarning() {} })).toHaveLength(1);
  await expect(rows.filter(({ at }) => at! > new Date(0)).toArray()).rejects.toThrow("stays text");
});

it("prints a call that keeps a nested text", async () => {
  const path = write('{"v":{"a":"0420-01-02"}}');
  expect(await read(path, callIn((await read(path)).message))).toEqual({
    rows: [{ v: { a: "0420-01-02" } }],
    message: "",
  });
});

describe("the records within a document", () => {
  const items = Array.from({ length: 9 }, (_, n) => ({ n, text: '"],\\{丢' }));
  const page = { note: '"ü":[', skip: { ü: { items: [0] } }, ü: { 丢: "items", items, after: [[]] } };

  it.each(["utf8", "utf16le"] as const)("are read with the call of the warning, in %s", async (encoding) => {
    const path = write(Buffer.from(`\uFEFF${JSON.stringify(page, null, 1)}`, encoding), fresh(".json"));
    const { rows, message } = await read(path);
    expect(rows).toEqual([page]);
    expect(await read(path, callIn(message))).toEqual({ rows: items, message: "" });
  });

  it("cause no warning in a folder or in JSON lines, whose documents are all read", async () => {
    const line = JSON.stringify(page);
    for (const path of [folder(line, line), write(line)]) expect((await read(path)).message).toBe("");
    expect((await read(write(`${line}\n{"ü":{"items":null}}\n${line}`), { at: "ü.items" })).rows).toEqual([
      ...items,
      ...items,
    ]);
  });

  it("are streamed, however long the text around them is", async () => {
    const path = write(JSON.stringify(["x".repeat(300_000), Array(30_000).fill({ n: 1 })]));
    const source = fileRecords(jsonLines({ at: [1] }).reader, { recordBytesMax: 100_000 });
    let rows = 0;
    for await (const { records } of source.batches({ ranges: [await wholeOf(path)] })) rows += records.length;
    expect(rows).toBe(30_000);
  });

  it.each([
    ['{"a":{"b":[]}}', 'no array at "a": it has "a", "a.b"'],
    ['{"a":[{"n":1}', "truncated"],
    ['{"a":[{"n":1},]}', "not a JSON value"],
  ])("are refused in %s", async (text, message) => {
    expect(await read(write(text, fresh(".json")), { at: "a" })).toEqual({
      message: expect.stringContaining(message),
    });
  });
});
