/** Sorts and windows of a program's own rows, which stay objects, against the same runs with encoded rows. */
import { spawnSync } from "node:child_process";
import { inspect } from "node:util";
import { type Switch, watchPaths } from "@fanfold/job";
import * as fc from "fast-check";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../test/sweeps.js";
import { Decimal, from, lag, lead, rank, rowNumber } from "../src/index.js";
import { memoryBytesMin } from "../src/internal.js";

afterEach(() => {
  vi.unstubAllEnvs();
  watchPaths(undefined);
});

type Row = Record<string, unknown>;
const rowsOf = (rows: Iterable<unknown>) =>
  from(rows as Iterable<{ a: number; b: number; c: number; id: number }>);
const shown = (value: unknown): string =>
  inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });

async function bothWays(run: (onWarning: (text: string) => void) => Promise<unknown>) {
  const outcomes = [];
  for (const off of ["", "held-rows"]) {
    vi.stubEnv("FANFOLD_OFF", off);
    const warnings: string[] = [];
    const answer = await run((text) => warnings.push(text)).catch(({ code, message }) => [code, message]);
    outcomes.push(shown({ answer, warnings }));
  }
  return outcomes;
}

class Price {
  cents = 5;
}

const numbers = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.double({ min: -1e15, max: 1e15, noNaN: true }),
  fc.constantFrom(-0, 2 ** 53 - 1, 1 - 2 ** 53, Number.MIN_VALUE),
);
const dates = fc.integer({ min: -2, max: 2 }).map((day) => new Date(day * 864e5));
const texts = fc.constantFrom("", "a", "a\0", "\uffff", "\u{10000}", "\ud800", "long enough to be a slice");
const missing = fc.constantFrom(null, undefined);
const unusual = fc.constantFrom<unknown>(
  ...[Number.NaN, Infinity, -Infinity, 2 ** 53, 7n, 2n ** 200n, true, [1], "x".repeat(2000), { a: 1 }],
  ...[new Date(Number.NaN), Decimal.from("1.50"), new Map([[1, 2]]), new Price(), () => 1, Symbol.iterator],
  ...[Object.create(null), new Uint8Array(2), Object.assign([1], { more: 2 }), { [Symbol.iterator]: 1 }],
);
/** Most columns have one type, and the others change it late. */
const column = fc
  .tuple(fc.constantFrom<fc.Arbitrary<unknown>>(numbers, numbers, dates, texts), fc.nat(5))
  .map(([usual, kind]) =>
    kind < 3
      ? usual
      : fc.oneof({ arbitrary: usual, weight: 40 }, kind < 5 ? missing : fc.oneof(unusual, numbers)),
  );
const payload = fc.oneof(
  column,
  fc.constant(fc.anything({ withDate: true, withSparseArray: true, maxDepth: 2 })),
);
const tables = fc.tuple(column, column, payload, fc.constantFrom(0, 5, 200)).chain(([a, b, c, minLength]) =>
  fc.array(fc.record({ a, b, c }, { requiredKeys: ["a", "b"], noNullPrototype: true }), {
    minLength,
    maxLength: minLength + 20,
  }),
);
const order = fc.constantFrom(["a"], ["-a"], ["a", "b"], ["-b", "a"], ["b", "-a", "id"], ["a", "-id"]);
type Step = (rows: ReturnType<typeof rowsOf>) => { toArray(options: object): Promise<unknown> };
const steps = fc.oneof(
  order.map(
    (fields): Step =>
      (rows) =>
        rows.orderBy(fields as never),
  ),
  order.map(
    (fields): Step =>
      (rows) =>
        rows
          .select("a", "b", "id")
          .orderBy(fields as never)
          .orderBy("b"),
  ),
  fc.constant<Step>((rows) => rows.sortBy("by a", (row) => row.a ?? null)),
  fc.tuple(fc.constantFrom([], ["b"], ["b", "a"]), order).map(
    ([by, fields]): Step =>
      (rows) =>
        rows.window({ by, order: fields } as never, {
          n: rowNumber(),
          r: rank(),
          c0: lag("c"),
          b1: lead("b"),
        }),
  ),
);

it.each(seeds({ sample: 1, full: 20 }))(
  "gives the rows, order, warnings and errors of encoded rows: seed %i",
  async (seed) => {
    const taken = new Set<Switch>();
    watchPaths(taken);
    await fc.assert(
      fc.property(tables, steps, async (table, step) => {
        const rows = table.map((row, id) => ({ ...row, id }));
        const before = shown(rows);
        const [held, encoded] = await bothWays((onWarning) => step(rowsOf(rows)).toArray({ onWarning }));
        expect(held).toBe(encoded);
        expect(shown(rows)).toBe(before);
      }),
      { numRuns: 300, seed },
    );
    expect(taken).toContain("held-rows");
  },
  60_000,
);

it.each([
  ["numbers", (id: number) => (id * 7919) % 1000],
  ["texts", (id: number) => `key ${(id * 7919) % 1000}`],
])("keeps equal %s in their order when the rows outgrow the budget", async (_, keyOf) => {
  const rows = Array.from({ length: 60_000 }, (_, id) => ({ id, key: keyOf(id), tags: [id] }));
  const ids = await from(rows)
    .orderBy("key")
    .map((row) => row.tags[0])
    .toArray({ memoryBytes: memoryBytesMin });
  const expected = rows.toSorted((x, y) => (x.key < y.key ? -1 : x.key > y.key ? 1 : 0));
  expect(ids).toEqual(expected.map(({ id }) => id));
});

it("gives later steps and the caller objects of their own, at every depth", async () => {
  const shared = { tags: ["a"], at: new Date(0) };
  const rows = Array.from({ length: 300 }, (_, id) => ({ id, shared }));
  const sorted = await from(rows)
    .orderBy("-id")
    .map((row) => {
      row.shared.tags.push("b");
      row.shared.at.setTime(row.id);
      row.id = -1;
      return row;
    })
    .toArray({ onWarning: () => undefined });
  expect(sorted[1]).toEqual({ id: -1, shared: { tags: ["a", "b"], at: new Date(298) } });
  expect(rows).toEqual(rows.map((_, id) => ({ id, shared: { tags: ["a"], at: new Date(0) } })));
});

it("keeps each state of a cursor that reuses its object", async () => {
  function* cursor() {
    const row = { id: 0, inner: { n: 0 } };
    for (row.id = 1; row.id <= 3; row.id++)
      yield Object.assign(row, { inner: Object.assign(row.inner, { n: row.id }) });
  }
  expect(await from(cursor()).orderBy("-id").toArray()).toEqual(
    [3, 2, 1].map((id) => ({ id, inner: { n: id } })),
  );
});

it("sorts by a field that is not enumerable, also after a hand-over", async () => {
  const rows: Row[] = [2, 3, 1].map((rank) => Object.defineProperty({ id: rank }, "a", { value: rank }));
  rows[2]!["set"] = new Set();
  const [held, encoded] = await bothWays((onWarning) => rowsOf(rows).orderBy("a").toArray({ onWarning }));
  expect(held).toBe(encoded);
});

it("names the same row or key when a later step fails", async () => {
  const fails = (row: { id: number }): number => {
    if (row.id === 2) throw new Error("no");
    return row.id;
  };
  const rows = from([3, 2, 1].map((id) => ({ id })));
  for (const sorted of [rows.orderBy("id"), rows.sortBy("label", (row) => `row ${row.id}`)]) {
    const [held, encoded] = await bothWays(() => sorted.map(fails).toArray());
    expect(held).toBe(encoded);
    expect(held).toMatch(/USER_CODE_FAILED/);
  }
});

it("does not keep the long text from which a field was sliced", () => {
  const script = `import { from } from ${JSON.stringify(new URL("../dist/index.js", import.meta.url).href)};
    const titled = from(Array(400).keys()).map((id) => ({ id, title: Buffer.alloc(5e5, "ab").toString().slice(0, 20) }));
    console.log((await titled.orderBy("-id").toArray()).length);`;
  const args = ["--max-old-space-size=100", "--input-type=module", "-e", script];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" }).stdout).toBe("400\n");
});

it("gives the caller a joined row of its own, also if it has only primitives", async () => {
  const [left, right] = [[{ id: 1, tags: ["a"] }, { id: 2 }], [1, 1, 2].map((id) => ({ id, n: id }))];
  const joined: Row[] = await from<{ id: number }>(left).joinOn(from(right), "id").toArray();
  expect(new Set([...joined, ...left, ...right]).size).toBe(8);
  expect(new Set([left[0]!.tags, ...joined.flatMap(({ tags }) => (tags ? [tags] : []))]).size).toBe(3);
});

it("adds a field to rows of very many shapes as it does to rows of one", async () => {
  const rows = Array.from(
    { length: 12_000 },
    (_, n): Row => ({ [`f${n}`]: n, ...(n % 7 === 0 && { twice: 0 }), n }),
  );
  Object.assign(rows[11_999]!, { [Symbol.iterator]: 1 });
  const made = await from(rows)
    .withFields({ twice: (row) => 2 * (row["n"] as number) })
    .toArray();
  const expected = rows.map((row, n) => Object.entries({ ...row, twice: 2 * n }));
  expect(made.map((row) => Reflect.ownKeys(row).map((name) => [name, row[name as never]]))).toEqual(expected);
});
