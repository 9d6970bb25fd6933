import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { surveyInput } from "@fanfold/tables";
import { arrow, delta, from, guess, list, parquet, struct, sum } from "fanfold";
import { afterAll, expect, it } from "vitest";

const home = mkdtempSync(join(tmpdir(), "fanfold-integers-"));
afterAll(() => rmSync(home, { recursive: true }));
let paths = 0;
const fresh = (end: string): string => join(home, `${paths++}${end}`);
const large = 2n ** 53n + 1n;
const fields = { year: "bigint", id: "bigint", legs: list(struct({ km: "bigint" })) } as const;
const typesIn = async (path: string) =>
  (await surveyInput([path])).fields.map(({ type, parts }) =>
    (parts?.[0]?.parts?.[0]?.type ?? type).replace("?", ""),
  );

it.each([
  [".parquet", parquet({ fields })],
  [".arrow", arrow({ fields })],
  [".delta", delta({ fields })],
])("guesses numbers for the small integers of %s, and copies them as integers", async (end, writer) => {
  const [path, copy] = [fresh(end), fresh(".parquet")];
  await from([{ year: 2024n, id: large, legs: [{ km: 3n }] }]).save(path, writer);
  const rows = from<{ year: number }>(path).filter(({ year }) => new Set([2024]).has(year));
  expect(await rows.toArray()).toEqual([{ year: 2024, id: large, legs: [{ km: 3 }] }]);
  await rows.orderBy("year").save(copy);
  expect(await typesIn(copy)).toEqual(["bigint", "bigint", "bigint"]);
  await rows.groupBy([], { years: sum("year") }).save(copy, { force: true });
  expect(await typesIn(copy)).toEqual(["bigint"]);
});

it("refuses a large integer after the sample, unless no step uses it", async () => {
  const dir = fresh("");
  mkdirSync(dir);
  // The fifth of nine files is not sampled.
  for (let n = 0; n < 9; n++) await from([{ n, id: n === 4 ? large : 1n }]).save(join(dir, `${n}.parquet`));
  await expect(from(dir).toArray()).rejects.toThrow('guess({ fields: { id: "bigint?" } })');
  expect((await from(dir, guess({ fields: { id: "bigint?" } })).toArray())[4]).toEqual({ n: 4, id: large });
  expect(await from(dir).select("n").toArray()).toHaveLength(9);
});

it("reads files that lack a column, unless they seem to have it under another name", async () => {
  const read = async (later: object) => {
    const dir = fresh("");
    mkdirSync(dir);
    await from([{ id: 1, amount: 2 }]).save(join(dir, "a.parquet"));
    await from([later]).save(join(dir, "b.parquet"));
    return await from(dir).toArray({ onWarning() {} });
  };
  expect(await read({ id: 2, amount: 3, amount_note: "new" })).toHaveLength(2);
  await expect(read({ id: 2, amount_eur: 3 })).rejects.toThrow('"amount_eur"');
});

it("writes an optional column that no row has, unless its name seems misspelled", async () => {
  const saved = (row: object) =>
    from([row]).save(fresh(".parquet"), parquet({ fields: { id: "int32", note: "string?" } }));
  expect((await saved({ id: 1, town: "Ulm" })).warnings).toEqual([]);
  await expect(saved({ id: 1, Note: "x" })).rejects.toThrow('"note"');
});
