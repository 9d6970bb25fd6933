/**
 * Joins and groups of tables that fill several batches of columns. Each column has one type for a while and then other values, so that the
 * columns change their form in the middle of a batch. `FANFOLD_SEEDS=0-2000` runs other seeds.
 */
import { deepStrictEqual } from "node:assert";
import { collect, count, defineAggregator, type Input, max, min, rowNumber, sum, topK } from "@fanfold/job";
import { type Column, type RecordBatch, Utf8Texts } from "@fanfold/records";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { textOf } from "../plain-interpreter.js";
import { randomOf } from "../random-numbers.js";
import { range, run } from "../small-runs.js";

afterEach(() => void vi.unstubAllEnvs());

type Row = Record<string, unknown>;
type Random = ReturnType<typeof randomOf>;

const chosenSeeds = seeds({ sample: 3, full: 6 });

const types: readonly ((n: number) => unknown)[] = [
  (n) => n - 200,
  (n) => n * 1_000_003 - 2 ** 31,
  (n) => n / 8,
  (n) => (n === 0 ? "" : `id${n}`),
  (n) => `${"x".repeat(n % 70)}${n}`,
  (n) => new Date(n * 1000),
  (n) => (n % 5 === 0 ? BigInt(n) : BigInt.asIntN(64, BigInt(n) * 0x9e3779b97f4a7c15n)),
  (n) => `${["жук", "€", "😀", "a"][n % 4]!.repeat(n % 9)}${n}`,
];
const oddKeys = [
  null,
  undefined,
  0.5,
  Number.NaN,
  2 ** 31,
  true,
  "é",
  "€",
  "a\0b",
  "y".repeat(300),
  new Date(7),
];
const oddValues = [...oddKeys, -0, 5n, 2n ** 63n, "\ud800", [1], { a: 1 }];

function columnOf(
  random: Random,
  length: number,
  of: (row: number) => unknown,
  odd: readonly unknown[],
): unknown[] {
  const [usualUpTo, own] = [random(3 * length), [odd[random(odd.length)], odd[random(odd.length)]]];
  const hasGaps = random(3) === 0;
  return range(length).map((row) => {
    if (hasGaps && random(300) === 0) return undefined;
    return row > usualUpTo && random(400) === 0 ? own[random(2)] : of(row);
  });
}

/** Both sides of a join, told apart by `side`. One key is frequent on one of them. */
function tableOf(random: Random): Row[] {
  const length = 9_000;
  const [keys, frequent] = [[4_000, 30_000][random(2)]!, random(4)];
  const typed = (n: (row: number) => number): ((row: number) => unknown) => {
    const type = types[random(types.length)]!;
    return (row) => type(n(row));
  };
  const side = range(length).map(() => random(2));
  const key = typed((row) => (side[row] === frequent && random(2) === 0 ? 1 : 2 + random(keys)));
  const [second, own, other] = [typed(() => random(2)), typed(() => random(999)), typed(() => random(999))];
  const columns = {
    side,
    k: columnOf(random, length, key, oddKeys),
    t: columnOf(random, length, second, oddKeys),
    a: columnOf(random, length, own, oddValues),
    b: columnOf(random, length, other, oddValues),
    v: columnOf(random, length, () => random(50) / 7 - 3, [null, Number.NaN, -0, 0, 2n, 1e300]),
  };
  return range(length).map((n) =>
    Object.fromEntries(Object.entries(columns).map(([name, all]) => [name, all[n]])),
  );
}

/** Stores values as a reader would. */
function stored(name: string, all: readonly unknown[]): Column {
  const present = all.filter((value) => value !== undefined);
  let next = 0;
  const indices = Int32Array.from(all, (value) => (value === undefined ? present.length : next++));
  if (present.every((value) => typeof value === "number"))
    return { name, indices, holds: "scalars", values: Float64Array.from(present) };
  if (!present.every((value) => typeof value === "string" && value.isWellFormed() && !value.includes("\0")))
    return { name, holds: "any", values: all };
  let end = 0;
  const bounds = (present as string[]).flatMap((text) => {
    const start = end;
    end += Buffer.byteLength(text);
    return [start, end];
  });
  const values = new Utf8Texts(Buffer.from(`${present.join("")}    `), Int32Array.from(bounds), {
    isAscii: end === present.join("").length,
  });
  return { name, indices, holds: "texts", values };
}

async function* batchesOf(all: readonly (readonly [string, unknown])[]): AsyncGenerator<RecordBatch> {
  for (let first = 0; first < all.length; first += 700) {
    const records = all.slice(first, first + 700).map(([, row]) => row as Row);
    const columns = Object.keys(records[0]!).map((name) =>
      stored(
        name,
        records.map((row) => row[name]),
      ),
    );
    const offsetOf = (index: number): number => first + index;
    yield { path: "/in/a", records, offsetOf, inputBytes: 1, columns: { count: records.length, columns } };
  }
}

/** Returns the rows, which must be the same and in the same order without generated code and with other memory. */
async function rowsOf(
  table: readonly Row[],
  plan: (rows: Input<Row>) => unknown,
  seed: number,
): Promise<string[]> {
  const once = async (memoryBytes: number) => {
    const options = { batchesOf, memoryBytes, partitions: 1 + (seed % 2) };
    const { outputs, warnings } = await run(table, (rows) => ({ rows: plan(rows) }), options);
    return { rows: outputs["rows"]!, warnings: warnings.toSorted() };
  };
  const inColumns = await once(seed % 3 === 0 ? 200_000 : 8 * 2 ** 20);
  vi.stubEnv("FANFOLD_OFF", "kernels,generated-code");
  deepStrictEqual(inColumns, await once(64 * 2 ** 20));
  return inColumns.rows.map(textOf);
}

function groupsOf(rows: readonly Row[], keyOf: (row: Row) => string): Map<string, Row[]> {
  const groups = new Map<string, Row[]>();
  for (const row of rows) groups.get(keyOf(row))?.push(row) ?? groups.set(keyOf(row), [row]);
  return groups;
}

it.each(chosenSeeds)("a join gives the matches of each row, with seed %i", async (seed) => {
  const random = randomOf(seed);
  const table = tableOf(random);
  const kind = (["inner", "left", "right", "full", "semi", "anti"] as const)[seed % 6]!;
  const on = random(2) === 0 ? ["k"] : ["k", "t"];
  const got = await rowsOf(
    table,
    (rows) =>
      rows
        .filter(({ side }) => side === 0)
        .select(...on, "a")
        .joinOn(rows.filter(({ side }) => side === 1).select(...on, "b"), on as never, kind as never),
    seed,
  );
  const keyOf = (row: Row): string => textOf(on.map((field) => row[field]));
  const sides = [0, 1].map((side) => table.filter((row) => row["side"] === side));
  const byKey = sides.map((rows) =>
    groupsOf(
      rows.filter((row) => on.every((field) => row[field] != null)),
      keyOf,
    ),
  );
  const pick = (row: Row, field: string): Row =>
    Object.fromEntries([...on, field].map((name) => [name, row[name]]));
  const expected = sides[0]!.flatMap((row) => {
    const matches = byKey[1]!.get(keyOf(row)) ?? [];
    if (kind === "semi" || kind === "anti")
      return matches.length > 0 === (kind === "semi") ? [pick(row, "a")] : [];
    const isKept = matches.length === 0 && (kind === "left" || kind === "full");
    return (isKept ? [{} as Row] : matches).map(({ b }) => ({ ...pick(row, "a"), b }));
  });
  for (const row of kind === "right" || kind === "full" ? sides[1]! : [])
    if (!byKey[0]!.has(keyOf(row))) expected.push({ ...pick(row, "b"), a: undefined });
  expect(got.toSorted()).toEqual(expected.map(textOf).sort());
});

const texts = defineAggregator({
  initial: () => "",
  add: (all: string, row: Row) => `${all}${textOf(row["a"])}`,
});
const choices: readonly Record<string, unknown>[] = [
  { n: count(), total: sum("v"), low: min("v"), high: max("v") },
  { low: min("t") },
  { all: collect("a"), total: sum("v"), n: count() },
  { texts, high: max("v") },
];

it.each(chosenSeeds)("groups get the results of their own rows, with seed %i", async (seed) => {
  const random = randomOf(seed + 1e6);
  const table = tableOf(random);
  const by = choices[seed % choices.length] as Record<string, ReturnType<typeof count>>;
  const fields = random(2) === 0 ? ["k"] : ["k", "t"];
  const got = await rowsOf(table, (rows) => rows.groupBy(fields as never, by), seed);
  const groups = groupsOf(table, (row) => textOf(fields.map((field) => row[field] ?? null)));
  const expected = [...groups.values()].map((own) => {
    const keyOf = (field: string): unknown => own.map((row) => row[field]).find((part) => part !== undefined);
    const results = Object.entries(by).map(([name, { initial, add, finish }]) => [
      name,
      finish(own.reduce((state, row) => add(state as never, row), initial()) as never),
    ]);
    return Object.fromEntries([...fields.map((field) => [field, keyOf(field)]), ...results]);
  });
  expect(got.toSorted()).toEqual(expected.map(textOf).sort());
});

it.each(chosenSeeds)("a sort and a window keep each row whole, with seed %i", async (seed) => {
  const table = tableOf(randomOf(seed + 2e6)).map((row, n) => ({ ...row, 7: n, place: (n * 7919) % 9_001 }));
  const plan = (rows: Input<Row>) => {
    const own = rows as Input<{ place: number; side: number }>;
    return seed % 2 === 0
      ? own.orderBy("-place")
      : own.window({ by: "side", order: "place" }, { n: rowNumber() }).drop("n").orderBy("-place");
  };
  expect(await rowsOf(table, plan, seed)).toEqual(table.toSorted((a, b) => b.place - a.place).map(textOf));
});

it("an error after a sort names its own row", async () => {
  const failure = run(
    range(6_000).map((k) => ({ k })),
    (rows) => ({
      rows: rows.orderBy("k").map(({ k }) => (k === 4_321 ? JSON.parse("{") : k)),
    }),
  );
  await expect(failure).rejects.toThrow(/row \{ ?"?k"?: ?4321/);
});

it("topK() keeps the first of equal values, whatever their types", async () => {
  const random = randomOf(5);
  const values = [0, -0, 1, 1n, 2, 2n, 0.5, null, Number.NaN];
  const table = range(3_000).map(() => ({ k: random(400), v: values[random(values.length)] }));
  const by = topK<number>(3);
  const got = await rowsOf(
    table,
    (rows) => (rows as Input<{ k: number; v: number }>).keyBy("k", "v").reduce("top", by),
    0,
  );
  const expected = [...groupsOf(table, ({ k }) => String(k))].map(([key, own]) => [
    Number(key),
    by.finish(own.reduce((state, { v }) => by.add(state as never, v as number), by.initial()) as never),
  ]);
  expect(got.toSorted()).toEqual(expected.map(textOf).sort());
});

it.each(["join", "groupBy"])("an error after a %s names the key of its own row", async (step) => {
  const table = range(6_000).map((n) => ({ k: n, v: n }));
  const failure = run(table, (rows) => {
    const own = rows.select("k");
    const made =
      step === "join"
        ? own.joinOn(rows.select("k", "v"), "k")
        : rows.groupBy("k", { v: max("v"), n: count() });
    return { rows: made.map(({ v }) => (v === 4_321 ? JSON.parse("{") : v)) };
  });
  await expect(failure).rejects.toThrow(/key 4321/);
});
