/** The promise of a run in the calling process: a function is called at most once for each row, in order. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { switches } from "@fanfold/job";
import * as ff from "fanfold";
import { count, from, type Rows, repeat, sum } from "fanfold";
import { afterAll, afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { randomOf } from "../../../dataflow/test/random-numbers.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-closures-"));
afterAll(() => rmSync(dir, { recursive: true }));
afterEach(() => void vi.unstubAllEnvs());

type Row = { id: number; k: string; n: number };
/** Returns a new function whose result depends on all its earlier calls. */
type Stateful = () => (row: Row) => number;
type Step = readonly [
  chain: (rows: Rows<Row>, make: Stateful, name: string) => Rows<Row>,
  loop: (rows: Row[], make: Stateful) => Row[],
];

const by = (key: (row: Row) => number) => (rows: Row[]) =>
  rows
    .map((row) => [key(row), row] as const)
    .sort(([a], [b]) => a - b)
    .map(([, row]) => row);
const byId = by(({ id }) => id);
const changing = (f: (row: Row) => number) => (row: Row) => ({ ...row, n: f(row) });
const keeping = (f: (row: Row) => number) => (row: Row) => f(row) % 5 > 0;
const doubling = (f: (row: Row) => number) => (row: Row) =>
  [0, 1].slice(f(row) % 3).map((n) => ({ ...row, id: 2 * row.id + n }));
const unseen =
  (seen = new Set<number>()) =>
  ({ n }: Row) =>
    !seen.has(n) && Boolean(seen.add(n));
const total = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
const unique = (f: (row: Row) => number) => (row: Row) => f(row) * 1e7 + row.id;

function grouped(rows: Row[], fold: (own: Row[]) => number): Row[] {
  const groups = [...new Set(rows.map(({ k }) => k))].map((k) => rows.filter((row) => row.k === k));
  return byId(groups.map((own) => ({ k: own[0]!.k, id: byId(own)[0]!.id, n: fold(own) })));
}

const steps: Record<string, Step> = {
  map: [(rows, make) => rows.map(changing(make())), (rows, make) => rows.map(changing(make()))],
  filter: [(rows, make) => rows.filter(keeping(make())), (rows, make) => rows.filter(keeping(make()))],
  seen: [(rows) => rows.filter(unseen()), (rows) => rows.filter(unseen())],
  flatMap: [(rows, make) => rows.flatMap(doubling(make())), (rows, make) => rows.flatMap(doubling(make()))],
  withFields: [(rows, make) => rows.withFields({ n: make() }), (rows, make) => rows.map(changing(make()))],
  mapAsync: [
    (rows, make, name) => rows.mapAsync(name, changing(make())),
    (rows, make) => rows.map(changing(make())),
  ],
  sortBy: [(rows, make, name) => rows.sortBy(name, unique(make())), (rows, make) => by(unique(make()))(rows)],
  top: [
    (rows, make, name) => rows.sortBy(name, unique(make())).limit(90),
    (rows, make) => by(unique(make()))(rows).slice(0, 90),
  ],
  // The filter looks pure, but the next step changes its variable.
  variable: [
    (rows) => {
      let least = 0;
      return rows
        .filter((row) => row.n >= least)
        .map((row) => {
          least = row.n >> 2;
          return row;
        });
    },
    (rows) =>
      rows.reduce<Row[]>((kept, row) => (row.n >= (kept.at(-1)?.n ?? 0) >> 2 ? kept.concat(row) : kept), []),
  ],
  side: [
    (rows, make, name) => {
      const f = make();
      const all = rows.total(name, sum(make())).map((n) => f({ id: 0, k: "", n: n ?? 0 }));
      const add = (row: Row, side: { all: number }) => ({ ...row, n: row.n + side.all });
      return rows.map(add, { all }).orderBy("id").map(add, { all });
    },
    (rows, make) => {
      const all = rows.length === 0 ? 0 : make()({ id: 0, k: "", n: total(rows.map(make())) });
      return byId(rows).map((row) => ({ ...row, n: row.n + 2 * all }));
    },
  ],
  sum: [
    (rows, make) => rows.groupBy("k", { id: ff.min("id"), n: sum(make()) }).orderBy("id"),
    (rows, make) => grouped(rows.map(changing(make())), (own) => total(own.map(({ n }) => n))),
  ],
  maxBy: [
    (rows, make) =>
      rows
        .groupBy("k", { id: ff.min("id"), best: ff.maxBy(unique(make())) })
        .map(({ k, id, best }) => ({ k, id, n: best!.id }))
        .orderBy("id"),
    (rows, make) => grouped(by(unique(make()))(rows), (own) => own.at(-1)!.id),
  ],
  window: [
    (rows, make) => rows.window({ order: "id" }, { n: ff.running(sum(make())) }),
    (rows, make) => {
      const numbers = byId(rows.map(changing(make()))).map(({ n }) => n);
      return byId(rows).map((row, at) => ({ ...row, n: total(numbers.slice(0, at + 1)) }));
    },
  ],
  rolling: [
    (rows, make) =>
      rows
        .window(
          { order: "id" },
          {
            last: ff.rolling(ff.all({ a: sum(make()), b: ff.topK(1, unique(make())), c: sum("n") }), {
              rows: 3,
            }),
          },
        )
        .map(({ id, k, last }) => ({ id, k, n: last.a + last.b[0]!.id + last.c })),
    (rows, make) => {
      const f = make();
      return rows
        .map((row) => ({ ...row, taken: f(row) }))
        .sort((a, b) => a.id - b.id)
        .map(({ id, k }, at, all) => {
          const last = all.slice(Math.max(0, at - 2), at + 1).sort((a, b) => a.taken - b.taken);
          return { id, k, n: total(last.map(({ taken, n }) => taken + n)) + last.at(-1)!.id };
        });
    },
  ],
  pivot: [
    (rows, make) =>
      rows
        .withFields({ kind: (row) => (row.id % 2 === 0 ? "even" : "odd") })
        .groupBy("k", { id: ff.min("id"), all: ff.collect(), ...ff.pivot("kind", ["even"], sum(make())) })
        .map(({ k, id, even, all }) => ({ k, id, n: (even ?? 0) + Object.keys(all[0]!).length }))
        .orderBy("id"),
    (rows, make) => {
      const f = make();
      return grouped(
        rows.map(changing((row) => (row.id % 2 === 0 ? f(row) : 0))),
        (own) => 4 + total(own.map(({ n }) => n)),
      );
    },
  ],
  reduce: [
    (rows, make, name) =>
      rows
        .keyBy("k")
        .reduce(name, ff.all({ id: ff.min("id"), n: ff.count(keeping(make())) }))
        .map(([k, own]) => ({ k, ...own }))
        .orderBy("id"),
    (rows, make) => {
      const kept = rows.filter(keeping(make()));
      return grouped(rows, (own) => own.filter((row) => kept.includes(row)).length);
    },
  ],
  split: [
    (rows, make) => {
      const { most, rest } = rows.split({ most: keeping(make()) });
      return most.orderBy("id").union(rest.map(changing(make())));
    },
    (rows, make) => {
      const most = rows.filter(keeping(make()));
      return [...byId(most), ...rows.filter((row) => !most.includes(row)).map(changing(make()))];
    },
  ],
  selfJoin: [
    (rows) =>
      rows
        .drop("n")
        .joinOn(rows.groupBy("k", { n: count() }).broadcast(), "k")
        .orderBy("id"),
    (rows) => byId(rows).map((row) => ({ ...row, n: rows.filter(({ k }) => k === row.k).length })),
  ],
  loop: [
    (rows, make, name) =>
      repeat(name, rows, 4, (last, round) => {
        const next = last.map(changing(make()));
        return { next, done: next.total("n", count()).map(() => round === 2) };
      }),
    (rows, make) => rows.map(changing(make())).map(changing(make())),
  ],
};

const stateful: Stateful = () => {
  let state = 1;
  return (row) => {
    state = (state * 31 + row.id + row.n) % 1009;
    return state;
  };
};

async function inputOf(kind: number, rows: Row[], seed: number): Promise<Rows<Row>> {
  if (kind < 2) return kind === 0 ? from(rows) : from(rows.values());
  const extension = ["csv", "jsonl", "parquet"][kind - 2];
  for (const half of [0, 1])
    await from(rows.slice(150 * half, 150 + 150 * half)).save(join(dir, `${seed}`, `${half}.${extension}`));
  return from<Row>(join(dir, `${seed}`));
}

it.each(seeds({ sample: 60, full: 1500 }))(
  "functions with state give the rows of a plain loop: seed %i",
  async (seed) => {
    const random = randomOf(seed);
    // Quotes and escapes make the kernels hand a line to JavaScript.
    const rows = Array.from({ length: 300 }, (_, id) => ({
      id,
      k: `${random(9) === 0 ? '"\n' : "k"}${random(40)}`,
      n: random(500),
    }));
    const names = Array.from(
      { length: 1 + random(5) },
      () => Object.keys(steps)[random(Object.keys(steps).length)]!,
    );
    const off = random(2) === 0 ? "" : switches.filter(() => random(4) === 0).join();
    vi.stubEnv("FANFOLD_OFF", off);
    const chain = names.reduce(
      (last, name, n) => steps[name]![0](last, stateful, `step ${n}`),
      await inputOf(random(5), rows, seed),
    );
    const got = await chain.toArray({ skipBadRecords: random(4) === 0 ? 1 : 0, onWarning: expect.fail });
    expect(got, `${names} without ${off}`).toEqual(
      names.reduce((last, name) => steps[name]![1](last, stateful), rows),
    );
  },
);

it("calls no function again when its rows spill, in runs that overlap", async () => {
  const size = 60_000;
  const path = join(dir, "large.csv");
  writeFileSync(
    path,
    `id,k\n${Array.from({ length: size }, (_, id) => `${id},${`k${(id * 7919) % 30_000}`.padEnd(150, "x")}\n`).join("")}`,
  );
  const uses: Record<string, (rows: Rows<Row>, f: (row: Row) => number) => unknown> = {
    sum: (rows, f) => rows.groupBy("k", { n: sum(f) }),
    distinct: (rows, f) => rows.groupBy("k", { n: ff.countDistinct(f) }),
    maxBy: (rows, f) => rows.groupBy("k", { n: ff.maxBy(f) }),
    topK: (rows, f) => rows.groupBy("k", { n: ff.topK(2, f) }),
    median: (rows, f) => rows.groupBy("k", { n: ff.median(f) }),
    sortBy: (rows, f) => rows.sortBy("s", f),
    order: (rows, f) => rows.keyBy("k").groups("g", (k) => [k], { order: f }),
    unused: (rows, f) => rows.withFields({ other: f }).select("k"),
    filter: (rows, f) => rows.filter((row) => f(row) > 0).groupBy("k", { n: count() }),
    join: (rows, f) =>
      rows.keyBy(f).join(
        "j",
        from([1]).keyBy((n) => n),
      ),
  };
  const calls = await Promise.all(
    Object.entries(uses).map(async ([name, use]) => {
      const ids: number[] = [];
      await (use(from<Row>(path), ({ id }) => ids.push(id)) as Rows<unknown>)
        .total("all", count())
        .toArray({ memoryBytes: 8 * 2 ** 20 });
      return [name, ids.length, ids.every((id, at) => id === at)].join();
    }),
  );
  expect(calls).toEqual(Object.keys(uses).map((name) => `${name},${size},true`));
});

it("skips a row with a transient error without trying it again, and counts skips over all stages", async () => {
  const calls: number[] = [];
  const failingAt = (bad: number) => (n: number) => {
    calls.push(n);
    if (n === bad) throw Object.assign(new Error("reset"), { code: "ECONNRESET" });
    return n;
  };
  const chain = from([3, 2, 1])
    .map(failingAt(2))
    .sortBy("s", (n) => n)
    .map(failingAt(3));
  const warnings: string[] = [];
  expect(await chain.toArray({ skipBadRecords: 2, onWarning: (text) => warnings.push(text) })).toEqual([1]);
  expect([calls, warnings]).toEqual([[3, 2, 1, 1, 3], [expect.stringMatching(/skipped: 2\..*reset/)]]);
  await expect(chain.toArray({ skipBadRecords: 1 })).rejects.toMatchObject({ code: "SKIP_LIMIT_EXCEEDED" });
});

it("shares the call of equal rows, gives it the same key in each run, and keeps a cache", async () => {
  const calls: string[] = [];
  const keysOf = (rows: string[], options = {}) =>
    from(rows)
      .mapAsync("ask", (row, { idempotencyKey }) => calls.push(row) && idempotencyKey, options)
      .toArray({ cacheDir: join(dir, "cache") });
  const [c, a, again] = await keysOf(["c", "a", "c"]);
  expect([again, ...(await keysOf(["a"]))]).toEqual([c, a]);
  for (const rows of [["x"], ["y", "x"]]) await keysOf(rows, { cache: { version: "1" } });
  expect(calls).toEqual(["c", "a", "a", "x", "y"]);
});
