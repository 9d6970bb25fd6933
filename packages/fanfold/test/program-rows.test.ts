/** The shortcuts for the program's own rows must not show in what its functions and loops see. */
import { type Switch, watchPaths } from "@fanfold/job";
import { afterEach, expect, test } from "vitest";
import { from } from "../src/index.js";

const numbers = (length: number): number[] => Array.from({ length }, (_, n) => n);

afterEach(() => watchPaths(undefined));

test("a chain of withFields leaves its input alone, and each step reads the row before it", async () => {
  const [taken, name] = [new Set<Switch>(), "b" as const];
  watchPaths(taken);
  const rows = await from([Object.freeze({ a: 1 }), Object.freeze({ a: 5 })])
    .withFields({ b: (row) => row.a + 1 })
    .filter((row) => row.b < 5)
    .withFields({ c: ({ a }) => a, a: (row) => row[name], b: (row) => row.a })
    .toArray();
  expect(JSON.stringify(rows)).toBe('[{"a":2,"b":1,"c":1}]');
  expect(taken).toContain("own-rows");
});

type Seen = { a: number; self(): Seen };

test.each<(row: Seen) => () => unknown>([
  (row) => () => row.a,
  (row) => Reflect.get.bind(null, row, "a"),
  (row) => Reflect.get.bind(null, row.self(), "a"),
  (...rows) => Reflect.get.bind(null, rows[0], "a"),
])("a later step does not change a row that a function still has: %s", async (later) => {
  function self(this: Seen): Seen {
    return this;
  }
  const [row] = await from([{ self }])
    .withFields({ a: () => 1 })
    .withFields({ later })
    .withFields({ a: () => 2 })
    .toArray();
  expect([row!.later(), row!.a]).toEqual([1, 2]);
});

test("rare and common shapes keep the order of their fields", async () => {
  const names = ["b", "__proto__", "7", "sum", "constructor", ..."uvwxyz"];
  const rows = [...numbers(2048), ...numbers(600).fill(2047)].map((bits) =>
    Object.fromEntries([
      ["id", bits] as const,
      ...names.filter((_, n) => (bits >> n) & 1).map((name) => [name, 1] as const),
    ]),
  ) as { id: number; b?: number }[];
  const made = await from(rows)
    .withFields({ sum: (row) => row.id + 1 })
    .drop("b")
    .toArray();
  expect(made.map((row) => JSON.stringify(row))).toEqual(
    rows.map((row) => JSON.stringify({ ...row, sum: row.id + 1, b: undefined })),
  );
});

test.each(["throws", "aborts"])("a generator is closed at the row whose function %s", async (how) => {
  const [events, stop] = [[] as unknown[], new AbortController()];
  function* endless(): Generator<unknown> {
    try {
      for (let n = 0; ; n++) {
        events.push("read");
        yield n === 1 ? Promise.resolve(n) : n;
      }
    } finally {
      events.push("closed");
    }
  }
  const chain = from(endless()).map((n) => {
    events.push(n);
    if (n === 2 && how === "throws") throw new Error("enough");
    if (n === 2) stop.abort(new Error("enough"));
    return n;
  });
  await expect(chain.toArray({ signal: stop.signal })).rejects.toThrow(
    how === "throws" ? "enough, at row 3 of from()" : "enough",
  );
  expect(events).toEqual(["read", 0, "read", 1, "read", 2, "closed"]);
});

test("an iterator answers overlapping calls in order, and has no rows after return()", async () => {
  const rows = from(numbers(2000))[Symbol.asyncIterator]();
  const answers = [await rows.next(), ...(await Promise.all(numbers(700).map(() => rows.next())))];
  expect(answers.map(({ value }) => value)).toEqual(numbers(701));
  const last = [...(await Promise.all([rows.return!(), rows.next()])), await rows.next()];
  expect(last.map(({ done }) => done)).toEqual([true, true, true]);
});
