/** Joins whose functions modify the objects that matches share, compared with nested loops that copy each match. */
import { count, type Input, type Rows } from "@fanfold/job";
import { afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { randomOf } from "../random-numbers.js";
import { range, run } from "../small-runs.js";

afterEach(() => void vi.unstubAllEnvs());

const partOf = (n: number) => ({
  list: [n, n + 0.5] as number[] & { seen?: number },
  inner: { n, text: "a" },
  day: new Date(n),
  vector: Float32Array.of(n),
  names: new Map([["n", n]]),
});
type Part = ReturnType<typeof partOf>;
type Row = { side: number; k: number; id: number };
type Match = { a: number; b: number; left: Part; right: Part; tags?: number[] };

const shown = ({ list, inner, day, vector, names }: Part) =>
  JSON.stringify([list, list.seen, inner, +day, vector[0], [...names]]);
const changes: readonly ((part: Part) => unknown)[] = [
  ({ list }) => list.push(1),
  ({ list }) => Object.assign(list, { seen: (list.seen ?? 0) + 1 }),
  ({ inner }) => inner.n++,
  ({ inner }) => Reflect.deleteProperty(inner, "text"),
  ({ inner }) => Object.assign(inner, { text: "b" }),
  ({ day }) => day.setTime(+day + 1),
  ({ vector }) => vector.fill(-1),
  ({ names }) => names.clear(),
  ({ list }) => list.pop()!.toFixed(),
];
const times: readonly ((match: Match) => boolean)[] = [
  () => true,
  ({ a, b }) => (a * 31 + b) % 499 === 7,
  ({ a }) => a % 200 > 190,
  ({ a }) => a === 590,
];

const leftOf = (rows: Input<Row>) =>
  rows.filter(({ side }) => side === 0).map(({ k, id }) => ({ k, a: id, left: partOf(id) }));
const rightOf = (rows: Input<Row>) =>
  rows.filter(({ side }) => side === 1).map(({ k, id }) => ({ k, b: id, right: partOf(id), tags: [id] }));
const joins: readonly ((rows: Input<Row>) => Rows<Match>)[] = [
  (rows) => leftOf(rows).joinOn(rightOf(rows), "k"),
  (rows) => leftOf(rows).joinOn(rightOf(rows).broadcast(), "k"),
  (rows) =>
    leftOf(rows)
      .map((row) => structuredClone(row))
      .joinOn(rightOf(rows).broadcast(), "k"),
  (rows) => rightOf(rows).joinOn(leftOf(rows), "k"),
  (rows) =>
    leftOf(rows)
      .keyBy(({ k }) => k)
      .join(
        "both",
        rightOf(rows).keyBy(({ k }) => k),
      )
      .map(([, [left, right]]) => ({ ...left, ...right })),
];

function tableOf(keys: number, rightsPerKey: number): Row[] {
  return [600, keys * rightsPerKey].flatMap((rows, side) =>
    range(rows).map((id) => ({ side, k: id % keys, id })),
  );
}

function matchesOf(table: readonly Row[]): Match[] {
  const [lefts, rights] = [0, 1].map((own) => table.filter(({ side }) => side === own));
  return lefts!.flatMap(({ k, id: a }) =>
    rights!.flatMap(({ k: other, id: b }) =>
      k === other ? { a, b, left: partOf(a), right: partOf(b) } : [],
    ),
  );
}

it.each(seeds({ sample: 40, full: 600 }))(
  "gives each match its own objects, however rarely they are modified: seed %i",
  async (seed) => {
    const random = randomOf(seed);
    const pick = <T>(all: readonly T[]): T => all[random(all.length)]!;
    const [change, isDue, join, side] = [
      pick(changes),
      pick(times),
      pick(joins),
      pick(["left", "right"] as const),
    ];
    const table = tableOf(pick([1, 3, 40]), pick([1, 4, 4]));
    const use = (match: Match): string => {
      if (isDue(match)) change(match[side]);
      return shown(match.left) + shown(match.right);
    };
    vi.stubEnv("FANFOLD_OFF", pick(["", "", "", "generated-code", "shared-matches"]));
    const { outputs } = await run(
      table,
      (rows) => {
        const texts = join(rows).map((match) => use(match));
        return {
          texts,
          counted: texts
            .map((text) => ({ text }))
            .groupBy("text", { n: count() })
            .flatMap(({ text, n }) => range(n).map(() => text)),
        };
      },
      {
        partitions: 1 + random(2),
        splitRecords: 1_000,
        memoryBytes: pick([100_000, 2 ** 26, 2 ** 26]),
        skipBadRecords: pick([0, 0, 5]),
      },
    );
    const expected = matchesOf(table).map(use).sort();
    expect([outputs["texts"]!.toSorted(), outputs["counted"]!.toSorted()]).toEqual([expected, expected]);
  },
);

it.each(range(joins.length))(
  "calls a function once for each match of join %i, whatever it modifies or keeps",
  async (n) => {
    const table = tableOf(3, 4);
    const late: readonly ((match: Match, previous: Match | undefined) => unknown)[] = [
      // The second reversal would undo the first.
      ({ a, right }) => (a === 400 || a === 580) && right.list.reverse(),
      ({ a, left }) => a === 590 && left.list.reverse(),
      ({ a }, kept) => a > 500 && kept?.right.list.push(1) && kept.a !== a && kept.left.list.push(1),
    ];
    for (const change of late) {
      let [calls, previous]: [number, Match?] = [0];
      const use = (match: Match): string => {
        calls += 1;
        change(match, previous);
        previous = match;
        return shown(match.left) + shown(match.right);
      };
      const options = { partitions: 1, splitRecords: 1_000, memoryBytes: 2 ** 26 };
      const { outputs } = await run(
        table,
        (rows) => ({ texts: joins[n]!(rows).map((match) => use(match)) }),
        options,
      );
      expect(calls).toBe(2_400);
      expect(outputs["texts"]!.toSorted()).toEqual(matchesOf(table).map(use).sort());
    }
  },
);

it.each(range(joins.length))(
  "shares the objects of join %i among functions that cannot modify them",
  async (n) => {
    const objectsOf = async (steps: (matches: Rows<Match>) => Rows<unknown>) => {
      const objects = new Set<unknown>();
      const onRow = (_name: string, row: unknown) => void objects.add(row);
      await run(tableOf(3, 4), (rows) => ({ tags: steps(joins[n]!(rows)) }), {
        partitions: 1,
        splitRecords: 1_000,
        memoryBytes: 2 ** 26,
        onRow,
      });
      return objects.size;
    };
    expect(await objectsOf((all) => all.map(({ tags }) => tags))).toBeLessThan(400);
    expect(
      await objectsOf((all) => all.map(({ tags }) => tags!).map((tags) => Object.assign(tags, [0]))),
    ).toBe(2_400);
  },
);

it("copies the arrays of a streamed row for each match, with their fields and their aliases", async () => {
  const listsOf = (n: number) =>
    [[[n], [n]], Array(2).fill([n]), [Object.assign([n], { note: "x" }), [n]]][n % 3]!;
  const use = ([first, second]: number[][]) => JSON.stringify([first!.push(0), { ...first }, second]);
  const { outputs } = await run(range(6), (rows) => ({
    texts: rows
      .map((n) => ({ k: 1, lists: listsOf(n) }))
      .joinOn(rows.map((n) => ({ k: 1, n })).broadcast(), "k")
      .map(({ lists }) => use(lists)),
  }));
  expect(outputs["texts"]).toEqual(range(36).map((n) => use(listsOf(Math.floor(n / 6)))));
});

type Marked = { k: number; id: number; inner: object; vector: Float32Array; long: number[] };
const mark = Symbol("mark");

it.each<readonly [string, (row: Marked) => unknown, (row: Marked) => boolean]>([
  ["a symbol", ({ inner }) => Reflect.set(inner, mark, 1), ({ inner }) => mark in inner],
  [
    "a hidden field",
    ({ inner }) => Object.defineProperty(inner, "h", { value: 1 }),
    ({ inner }) => "h" in inner,
  ],
  ["freezing", ({ inner }) => Object.freeze(inner), ({ inner }) => Object.isFrozen(inner)],
  ["a field of a typed array", ({ vector }) => Reflect.set(vector, "h", 1), ({ vector }) => "h" in vector],
  ["an element of a long array", ({ long }) => long.fill(-1, 177, 178), ({ long }) => long[177] === -1],
])("keeps %s from later matches", async (_what, change, isChanged) => {
  const table = range(800).map((id) => ({
    k: 1,
    id,
    inner: {},
    vector: Float32Array.of(1),
    long: range(id === 0 ? 300 : 0),
  }));
  const { outputs } = await run(table, (rows) => ({
    changed: rows
      .select("k", "id")
      .joinOn(rows.filter(({ id }) => id === 0).drop("id"), "k")
      .filter((row) => (row.id !== 500 || Boolean(change(row))) && isChanged(row))
      .select("id"),
  }));
  expect(outputs["changed"]).toEqual([{ id: 500 }]);
});
