/** `joinOn` with `where`, in each way that a join can run, compared with DuckDB. */
import { DuckDBInstance } from "@duckdb/node-api";
import { count, type Input, type Rows } from "@fanfold/job";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import type { PipelineRunOptions } from "./pipeline-runs.js";
import { type Plan, range, run } from "./small-runs.js";

afterEach(() => void vi.unstubAllEnvs());
const duckDb = await DuckDBInstance.create(":memory:", {
  threads: "1",
  autoinstall_known_extensions: "false",
});
afterAll(() => duckDb.closeSync());

interface Entry {
  isLoan: boolean;
  id: number;
  book: number | null;
  day: number;
  notes: string[];
}
/** Book 0 is frequent on both sides, some books are on one side only, and some rows have none. */
const entries = range(132).map(
  (id): Entry => ({
    isLoan: id % 3 > 0,
    id,
    book: id % 17 === 0 ? null : id % 4 === 0 ? 0 : (id * 7) % (id % 3 > 0 ? 45 : 59),
    day: (id * id) % 31,
    notes: ["-".repeat(id % 4 === 0 ? 600 : 1)],
  }),
);
const sideOf = (rows: Input<Entry>, isLoan: boolean) =>
  rows
    .filter((row) => row.isLoan === isLoan)
    .map(({ id, book, day, notes }) => ({ id, book, day, notes }))
    .select("id", "book", "day", "notes");
type Side = Omit<Entry, "isLoan">;
type Where = (loan: Side, repair: Side) => boolean | string | undefined;

const kinds = ["inner", "left", "semi", "anti"] as const;
type Kind = (typeof kinds)[number];

async function inDuckDb(kind: Kind, keys = "l.book = r.book"): Promise<string[]> {
  const values = entries.map(({ isLoan, id, book, day }) => `(${isLoan}, ${id}, ${book}, ${day})`);
  const right = kind === "semi" || kind === "anti" ? "NULL" : "r.id";
  const connection = await duckDb.connect();
  const result = await connection.runAndReadAll(`
    WITH t(isLoan, id, book, day) AS (VALUES ${values})
    SELECT l.id, ${right} FROM (FROM t WHERE isLoan) l ${kind} JOIN (FROM t WHERE NOT isLoan) r
    ON ${keys} AND l.day + 9 < r.day`);
  connection.closeSync();
  return result
    .getRows()
    .map((row) => row.join())
    .sort();
}

const isLater = (a: number, b: number): boolean => a + 9 < b;
const conditions: Record<string, Where> = {
  "reads fields that nothing else reads": (loan, { day }) => loan.day + 9 < day,
  "uses whole rows": (...[loan, repair]) =>
    Object.keys(loan).join() === Object.keys(repair).join() && isLater(loan.day, repair.day),
  "modifies its rows": (loan, repair) => {
    loan.day += 9 + loan.notes.length - repair.notes.length;
    loan.notes.push("seen");
    repair.id = -repair.notes.unshift("seen", "seen");
    return loan.day < repair.day--;
  },
};
const ways: Record<string, { small?: number; options?: Partial<PipelineRunOptions>; off?: string }> = {
  shuffled: {},
  "split, with a key that spills": { options: { pieces: 3, memoryBytes: 20_000 } },
  "without the analysis": { off: "analysis" },
  "with the right side broadcast": { small: 1 },
  "with the left side broadcast": { small: 0 },
  "with a broadcast table on disk": { small: 1, options: { sideBytes: 200 } },
};

function joined(rows: Input<Entry>, kind: Kind, where: Where, small?: number) {
  const [loans, repairs] = [true, false].map((isLoan, side) =>
    side === small ? sideOf(rows, isLoan).broadcast() : sideOf(rows, isLoan),
  );
  return loans!.joinOn(repairs!, "book", kind, { prefix: "r_", where }) as Rows<
    Side & { r_id?: number; r_notes?: string[] }
  >;
}

describe.each(kinds)("a join of the kind %s gives the rows of SQL's ON", (kind) => {
  it.each(Object.keys(conditions))("if its condition %s", async (name) => {
    const expected = await inDuckDb(kind);
    expect(expected.length).toBeGreaterThan(10);
    for (const [way, { small, options, off = "" }] of Object.entries(ways)) {
      if (small === 0 && kind !== "inner") continue;
      vi.stubEnv("FANFOLD_OFF", off);
      const plan: Plan<Entry> = (rows) => ({
        ids: joined(rows, kind, conditions[name]!, small).map(({ id, r_id }) => [id, r_id].join()),
      });
      const { outputs, warnings } = await run(entries, plan, { partitions: 1, splitRecords: 70, ...options });
      expect(warnings.length, way).toBe(way.endsWith("on disk") ? 1 : 0);
      expect(outputs["ids"]!.sort(), way).toEqual(expected);
    }
  });
});

it.each(kinds)("a %s join without keys tests all pairs", async (kind) => {
  const expected = await inDuckDb(kind, "true");
  for (const [way, { small, options, off = "" }] of Object.entries(ways)) {
    vi.stubEnv("FANFOLD_OFF", off);
    const plan: Plan<Entry> = (rows) => {
      const [loans, repairs] = [true, false].map((isLoan, side) =>
        side === small ? sideOf(rows, isLoan).broadcast() : sideOf(rows, isLoan),
      );
      const given = { prefix: "r_", where: (loan: Side, repair: Side) => loan.day + 9 < repair.day } as const;
      const pairs =
        kind === "inner" ? loans!.joinOn(repairs!, [], given) : loans!.joinOn(repairs!, [], kind, given);
      return { ids: (pairs as Rows<Side & { r_id?: number }>).map(({ id, r_id }) => [id, r_id].join()) };
    };
    const { outputs } = await run(entries, plan, { partitions: 2, splitRecords: 70, ...options });
    expect(outputs["ids"]!.sort(), way).toEqual(expected);
  }
});

it("a condition that calls a helper gets copies only of the lists that it reads", async () => {
  const copied: unknown[] = [];
  const isCopy = (row: Side): boolean =>
    copied.push(Object.getOwnPropertyDescriptor(row, "notes")!.value) > 0;
  const where: Where = (loan, repair) =>
    isCopy(repair) && isLater(loan.day, repair.day) && repair.notes.pop();
  const { outputs } = await run(entries, (rows) => ({
    ids: joined(rows, "inner", where, 1).map(({ id, r_id }) => [id, r_id].join()),
  }));
  expect(outputs["ids"]!.sort()).toEqual(await inDuckDb("inner"));
  expect(new Set(copied)).toEqual(new Set([undefined]));
});

it.each([undefined, 0, 1])(
  "a later change to a match reaches no other, with side %s broadcast",
  async (small) => {
    const where: Where = (loan, repair) =>
      loan.notes.length + repair.notes.length === 2 && loan.day + 9 < repair.day;
    const { outputs } = await run(entries, (rows) => ({
      ids: joined(rows, "inner", where, small).map((row) =>
        row.notes.push("a") + row.r_notes!.push("b") === 4 ? [row.id, row.r_id].join() : "shared",
      ),
    }));
    expect(outputs["ids"]!.sort()).toEqual(await inDuckDb("inner"));
  },
);

it.each([undefined, 1])("a semi join adds no fields, with side %s broadcast", async (small) => {
  const { outputs } = await run(entries, (rows) => {
    const repairs = sideOf(rows, false).rename({ day: "due" });
    const where = (loan: Side, { due }: { due: number }): boolean => loan.day < due;
    return {
      late: sideOf(rows, true).joinOn(small ? repairs.broadcast() : repairs, "book", "semi", { where }),
    };
  });
  expect([...new Set(outputs["late"]!.map((row) => Object.keys(row!).join()))]).toEqual([
    "id,book,day,notes",
  ]);
});

it.each([undefined, 1])("an error skips only its left row, with side %s broadcast", async (small) => {
  const where: Where = (loan, repair) => {
    if (loan.id === 4 && repair.id === 120) throw new Error("torn");
    return loan.day + 9 < repair.day;
  };
  const plan: Plan<Entry> = (rows) => ({
    ids: joined(rows, "left", where, small).map(({ id, r_id }) => [id, r_id].join()),
  });
  await expect(run(entries, plan)).rejects.toThrow("torn");
  const { outputs } = await run(entries, plan, { skipBadRecords: 1 });
  expect(outputs["ids"]!.sort()).toEqual((await inDuckDb("left")).filter((ids) => !ids.startsWith("4,")));
});

it.each([
  ["right", () => true, "not with a right join; swap the sides"],
  ["full", () => true, "not with a full join"],
  ["left", "day", 'joinOn: where takes a function, not "day"'],
  ["left", async () => true, "joinOn: where cannot take an async function"],
  ["left", () => Promise.resolve(false), "returned a promise"],
])("a %s join refuses the condition %s", async (kind, where, message) => {
  const plan: Plan<Entry> = (rows) => ({ n: joined(rows, kind as Kind, where as never).total("n", count()) });
  await expect(run(entries, plan)).rejects.toThrow(message);
});

it("refuses a right field that could be taken for one with the prefix", async () => {
  const plan: Plan<{ k: number; r_id: number }> = (rows) => ({
    pairs: rows
      .map(({ k }) => ({ k, id: 1 }))
      .joinOn(rows, "k", "inner", { prefix: "r_", where: (left, right) => left.id === right.r_id }),
  });
  await expect(run([{ k: 1, r_id: 1 }], plan)).rejects.toThrow('has the field "r_id"; use another prefix');
});
