/** Pipelines put together at random, whose rows are pairs of numbers or texts. */
import { basename } from "node:path";
import {
  all,
  collect,
  count,
  defineJob,
  definePipeline,
  type Emit,
  jsonLines,
  type Keyed,
  max,
  mean,
  min,
  type PlanTools,
  type Rows,
  sum,
  topK,
  type Value,
} from "fanfold";

/** A number from 0 to `below`. */
type Random = (below: number) => number;

/** Numbers that look like chance and are the same each time (mulberry32). */
function randomOf(seed: number): Random {
  let state = seed;
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * below);
  };
}

type Pairs = Keyed<number, number>;

/** Three to eight steps, chosen by the parameter `seed`. The last three are the outputs. */
export default definePipeline({
  name: "random",
  inputs: { a: jsonLines<number>(), b: jsonLines<number>() },
  plan({ a, b }, { value, repeat, params }) {
    const seed = Number(params["seed"]);
    const random = randomOf(seed);
    const named = b.withPath().map(([path, row]) => row + basename(path).length);
    const rows: Pairs[] = [keyed(a, 7), keyed(b, 5), keyed(named, 6)];
    const values: Value<number>[] = [value(3)];
    const all: [string, Pairs | Value<number>][] = [];
    for (let i = 0; i < 3 + (seed % 6); i += 1) {
      const from = rows[random(rows.length)]!;
      const n = values[random(values.length)]!;
      const name = `s${i}`;
      const other = rows[random(rows.length)]!;
      const made = next(from, { name, n, other, kind: random(kinds), repeat });
      if ("mapValues" in made) rows.push(made);
      else values.push(made);
      all.push([name, made]);
    }
    return Object.fromEntries(all.slice(-3));
  },
});

/** Cases of `next`. */
const kinds = 18;

interface Given {
  readonly repeat: PlanTools<unknown>["repeat"];
  readonly name: string;
  readonly n: Value<number>;
  readonly kind: number;
  readonly other: Pairs;
}

function keyed(rows: Rows<number>, keys: number): Pairs {
  return rows.keyBy(
    (row) => row % keys,
    (row) => row,
  );
}

function next(from: Pairs, given: Given): Pairs | Value<number> {
  const { name, n, kind, other } = given;
  switch (kind) {
    case 0:
      return from.mapValues((each, { n }) => (each + n) % 1000, { n });
    case 1:
      return from.filter(([, each], { n }) => (each + n) % 3 !== 0, { n });
    case 2:
      return keyed(
        from.flatMap(([key, each]) => [key, each % 10]),
        9,
      );
    case 3:
      return from.reduce(name, sum()).mapValues((total) => total % 1000);
    case 4:
      return from.reduce(name, count());
    case 5:
      return from.reduce(name, max()).keyBy(
        ([key]) => key % 3,
        ([, most]) => most,
      );
    case 6:
      return from
        .join(name, other.reduce(`${name} first`, mean()), "left")
        .mapValues(([each, average = 0]) => (each + Math.round(average)) % 1000);
    case 7:
      // Few keys on both sides: not all against all.
      return from
        .reduce(`${name} left`, sum())
        .join(name, other, "full")
        .mapValues(([left = 1, right = 2]) => (left + right) % 1000);
    case 8: {
      const sorted = from.groups(
        name,
        function* (key, all) {
          let place = 0;
          for (const each of all) yield [key, each * (place++ % 4)] as const;
        },
        { order: (each) => each },
      );
      return sorted.keyBy(
        ([key]) => key,
        ([, each]) => each % 1000,
      );
    }
    case 9:
      return from
        .map(([, each]) => each)
        .total(name, sum())
        .map((total) => total % 10);
    case 10: {
      const table = from.reduce(`${name} all`, collect()).toMap(name);
      return other.mapValues((each, { table }) => (each + (table.get(each % 7)?.length ?? 0)) % 1000, {
        table,
      });
    }
    default:
      return nextOfOthers(from, given);
  }
}

function nextOfOthers(from: Pairs, { name, n, kind, other, repeat }: Given): Pairs | Value<number> {
  switch (kind) {
    case 11:
      return from
        .reduce(`${name} left`, min())
        .join(name, other, "right")
        .mapValues(([least = 1, each]) => (least + each) % 1000);
    case 12:
      // All against all, of few.
      return fewOf(from, `${name} left`)
        .join(name, fewOf(other, `${name} right`))
        .mapValues(([left, right]) => (3 * left + right) % 1000);
    case 13:
      return from
        .sortBy(name, ([key, each]) => [each % 10, key], n === undefined ? "ascending" : "descending")
        .keyBy(
          ([key]) => key,
          ([, each]) => each,
        );
    case 14:
      return from.through(name, counted).keyBy(
        ([key]) => key,
        ([, last]) => last,
      );
    case 15:
      return from
        .reduce(name, all({ least: min(), total: sum(), count: count() }))
        .mapValues(({ least, total, count }) => (least + total + count) % 1000);
    case 16: {
      const start = from.reduce(`${name} start`, sum());
      return repeat(name, start, 3, (last) => {
        const next = last.join("with others", other.reduce("others", count()), "left").mapValues(grown);
        const most = next.map(([, each]) => each).total("most", max());
        return { next, done: most.map((each) => each > 800) };
      });
    }
    default:
      return repeat(name, n, 4, (last) => {
        const more = from.map(([, each], { last }) => (each * last) % 11, { last }).total("sum", sum());
        return more.map((each) => each % 13);
      });
  }
}

/** Up to three values of each key. */
function fewOf(rows: Pairs, name: string): Pairs {
  return rows
    .reduce(
      name,
      topK(3, (each) => each),
    )
    .flatMap(([key, most]) => most.map((each) => [key, each] as const))
    .keyBy(
      ([key]) => key,
      ([, each]) => each,
    );
}

const grown = ([each, others = 1]: readonly [number, number | undefined]): number =>
  (2 * each + others) % 1000;

const counted = defineJob({
  name: "counted",
  input: jsonLines<readonly [number, number]>(),
  map: ([key, each], emit: Emit<number, number>) => emit(key % 4, each % 9),
  reduce: (key: number, values: Iterable<number>, emit: Emit<number, number>) => {
    let last = 0;
    for (const each of values) last = Math.max(last, each);
    emit(key, last);
  },
});
