/** Which checks a run includes, and that a check which passes changes nothing. */
import { exportedChains } from "@fanfold/planner";
import { count, from, type Rows } from "fanfold";
import { describe, expect, it } from "vitest";

const seats = () => from([1, 2, 2, 3].map((seat) => ({ seat })));
const unique = { unique: "seat" } as const;

/** Returns the run's warnings, and then its number of rows or the code of its error. */
async function outcomeOf(rows: Rows<unknown>): Promise<unknown[]> {
  const warnings: string[] = [];
  const end = await rows.toArray({ onWarning: (text) => warnings.push(text) }).then(
    ({ length }) => length,
    ({ code }) => code,
  );
  return [...warnings, end];
}

describe.each([{}, { skipBadRecords: 1 }])("with the options %o", (options) => {
  const isKnown = (row: object): boolean => Reflect.has(row, "n");
  it.each([false, true])(
    "gives later functions the program's own objects; side value: %s",
    async (hasSide) => {
      const stock = { left: 9 };
      const given = [1, 2, 3].map((n) => ({ n, stock, link: new URL("file:///a") }));
      const left = await from(given)
        .filter(({ n }) => n > 0)
        .check("a", { unique: "n" })
        .check("b", { every: { known: (row) => isKnown(row) } })
        .map(
          (row) => given.includes(row) && --row.stock.left,
          hasSide ? { n: seats().total("n", count()) } : {},
        )
        .toArray({ ...options, onWarning: expect.unreachable });
      expect([left, stock.left]).toEqual([[8, 7, 6], 6]);
    },
  );
});

it("writes no batch before the verdict of a check that waits for a side value", async () => {
  const written: unknown[] = [];
  const rows = seats()
    .check("seats", unique)
    .map((row, { n }) => row.seat / n, { n: seats().total("n", count()) });
  await expect(rows.writeBatches("send", (batch) => written.push(batch), { size: 1 }).run()).rejects.toThrow(
    "2 of 4",
  );
  expect(written).toEqual([]);
});

it("guards every run of the rows that a dropped check branches from", async () => {
  const rows = seats();
  rows.filter(({ seat }) => seat > 1).check("seats", unique);
  for (const each of [rows, rows.limit(1), rows]) expect(await outcomeOf(each)).toEqual(["CHECK_FAILED"]);
});

it.each([false, true])("judges each request by its own check; names differ: %s", async (differ) => {
  const all = seats();
  const request = (wanted: number) => {
    const own = all.filter(({ seat }) => seat === wanted);
    own.select("seat").check(differ ? `seat ${wanted}` : "seat", unique);
    return outcomeOf(own.limit(5));
  };
  expect(await Promise.all([1, 2, 3].map(request))).toEqual([[1], ["CHECK_FAILED"], [1]]);
  expect([await request(1), await outcomeOf(all)]).toEqual([[1], [4]]);
  expect(all).toMatchObject({ guards: new Set(), unjudged: new Set() });
});

it("replaces a check that is stated again after a run, but not within one", async () => {
  const rows = seats();
  rows.check("size", { rows: { max: 1 } });
  expect(await outcomeOf(rows)).toEqual(["CHECK_FAILED"]);
  rows.check("size", { rows: { max: 4 } });
  expect(await outcomeOf(rows)).toEqual([4]);
  for (const max of [1, 4]) rows.check("size", { rows: { max } });
  expect(await outcomeOf(rows)).toEqual(["JOB_INVALID"]);
});

it.each<[string, (rows: ReturnType<typeof seats>) => unknown]>([
  ["has a step that never runs", (rows) => rows.check("seats", unique).select("seat")],
  ["begins at another input", (rows) => seats().union(rows).check("seats", unique)],
  [
    "was stopped early",
    async (rows) => {
      for await (const _ of rows.check("seats", unique)) break;
    },
  ],
])("stops once for a check that %s", async (_, prepare) => {
  const rows = seats();
  await prepare(rows);
  expect([await outcomeOf(rows), await outcomeOf(rows)]).toEqual([["DOUBTFUL_RESULT"], [4]]);
});

it("does not warn about the check of other rows that run later", async () => {
  const rows = seats();
  const later = rows
    .filter(({ seat }) => seat > 1)
    .check("seats", unique)
    .limit(1);
  expect([await outcomeOf(rows), await outcomeOf(later)]).toEqual([[4], ["CHECK_FAILED"]]);
});

it("plans the same job at each call of an exported function", () => {
  const rows = seats();
  const exported = () => {
    rows.union(seats()).check("seats", unique);
    return rows;
  };
  expect([1, 2].map(() => exportedChains(exported, {})!.inputs.size)).toEqual([2, 2]);
});
