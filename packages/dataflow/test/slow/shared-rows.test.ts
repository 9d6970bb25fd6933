/** Rows that several consumers get: branches, and rows from one call that share objects. */
import { format } from "node:util";
import {
  defineAggregator,
  defineJob,
  type Emit,
  type Input,
  jsonLines,
  pivot,
  type Rows,
  sum,
  topK,
} from "@fanfold/job";
import { afterEach, describe, expect, it, vi } from "vitest";
import { ascending, type Plan, range, run } from "../small-runs.js";

describe("a function that modifies its row", () => {
  type Line = { readonly order: { left: number } };
  const linesOf = (left: number): Line[] => {
    const order = { left };
    return [{ order }, { order }];
  };
  const emitsLines = defineJob({
    name: "lines",
    input: jsonLines<number>(),
    map: (n, emit: Emit<number, number>) => emit(n, n),
    reduce(n: number, _values: Iterable<number>, emit: Emit<number, Line>) {
      for (const line of linesOf(n)) emit(n, line);
    },
  });

  it.each<[string, (rows: Input<number>) => Rows<Line>]>([
    ["flatMap repeats", (rows) => rows.flatMap((left) => Array<Line>(2).fill({ order: { left } }))],
    ["flatMap puts into several rows", (rows) => rows.flatMap(linesOf)],
    [
      "a generator puts into several rows",
      (rows) =>
        rows.flatMap(function* (n) {
          yield* linesOf(n);
        }),
    ],
    ["groups puts into several rows", (rows) => rows.keyBy((n) => n).groups("lines", linesOf)],
    ["a job emits in several rows", (rows) => rows.through("lines", emitsLines).map(([, line]) => line)],
  ])("does not change an object that %s, and is reported", async (_name, lines) => {
    const { outputs, warnings } = await run([5, 9], (rows) => ({
      left: lines(rows).map(({ order }) => --order.left),
    }));
    expect([ascending(outputs["left"]), warnings]).toEqual([
      [4, 4, 8, 8],
      [expect.stringMatching(/one call of "(flatMap|lines)" share an object/)],
    ]);
  });

  it("finds the repeated object among many rows, and in a map", async () => {
    const { outputs } = await run([100], (rows) => ({
      left: rows
        .flatMap((n) => {
          const orders = range(n).map(() => ({ left: 1 }));
          return [...orders, orders[0]!].map((order) => new Map([["order", order]]));
        })
        .map((line) => --line.get("order")!.left),
    }));
    expect(outputs["left"]).toEqual(Array(101).fill(0));
  });

  it.each([false, true])(
    "does not visit a tree for each row that points into it (generator: %s)",
    async (isLazy) => {
      let visits = 0;
      const ownKeys = (target: object) => {
        visits += 1;
        return Reflect.ownKeys(target);
      };
      const leaf = () => new Proxy({ value: 1 }, { ownKeys });
      const tree = range(50).map(() => range(50).map(leaf));
      await run(range(300), (rows) => ({
        sizes: rows
          .flatMap(() => (isLazy ? [{ tree }, { tree }].values() : [{ tree }, { tree }]))
          .map((row) => row.tree.toReversed().length),
      }));
      expect(visits).toBeLessThan((300 * 50 * 50) / 3);
    },
  );

  it("is reported if the rows of one call share too much to copy it for each", async () => {
    const warningsOf = async (use: (list: number[]) => unknown) => {
      const plan: Plan<number> = (rows) => ({
        used: rows.flatMap((n) => Array<number[]>(n).fill(range(500))).map(use),
      });
      return (await run([200], plan)).warnings;
    };
    expect(await warningsOf((list) => list.pop())).toContainEqual(
      expect.stringMatching(/modified a large array.*share.*Copy/),
    );
    expect(await warningsOf((list) => list.toReversed()[0])).toEqual([]);
  });
});

describe.each(["on", "off"])("with the analysis %s", (analysis) => {
  afterEach(() => void vi.unstubAllEnvs());
  const inOneTask: typeof run = (records, plan) => {
    vi.stubEnv("FANFOLD_OFF", analysis === "off" ? "analysis" : "");
    return run(records, plan, { splitRecords: records.length });
  };
  type Trip = { km: number; total?: number; at: { stop: number } };
  const trips = [3, 4, 5].map((km): Trip => ({ km, at: { stop: km } }));
  const copyOfTrip = (trip: Trip): Trip => ({ ...trip });

  it.each<[string, (rows: Rows<Trip>) => Rows<Trip>]>([
    ["an input", (rows) => rows],
    ["a helper function", (rows) => rows.map((trip) => copyOfTrip(trip))],
  ])(
    "a function keeps its previous row of %s, while another branch modifies the same rows",
    async (_name, made) => {
      const { outputs, warnings } = await inOneTask(trips, (given) => {
        const rows = made(given);
        let previous: Trip | undefined;
        const totals = rows.map((trip) => {
          trip.total = (previous?.total ?? 0) + (previous?.km ?? 0);
          previous = trip;
          return trip.total;
        });
        return { totals, miles: rows.map((trip) => Object.assign(trip, { km: 0 }).total ?? "none"), rows };
      });
      expect(outputs).toEqual({ totals: [0, 3, 7], miles: ["none", "none", "none"], rows: trips });
      expect(warnings).toEqual([]);
    },
  );

  it("a nested object is kept apart too, or the job warns that it could not be", async () => {
    const stepsOf = (rows: Rows<Trip>) => {
      let previous = { stop: 0 };
      const steps = rows.map(({ at }) => {
        const step = at.stop - previous.stop;
        previous = at;
        return step;
      });
      return { steps, moved: rows.map(({ at }) => (at.stop *= 10)), rows };
    };
    const plain = await inOneTask(trips, (rows) => stepsOf(rows.map((trip) => ({ ...trip }))));
    expect([plain.outputs["steps"], plain.warnings]).toEqual([[3, 1, 1], []]);
    const lent = await inOneTask(trips, (rows) => stepsOf(rows.map((trip) => copyOfTrip(trip))));
    expect([lent.outputs["rows"], lent.warnings]).toEqual([
      trips,
      [expect.stringMatching(/branches share.*Copy it/)],
    ]);
  });

  it("constants keep their identity, instances their class, and getters stay getters", async () => {
    class Badge {
      uses = 0;
      name() {
        return "crew";
      }
    }
    const [gold, frozen] = [{ rank: 1 }, Object.freeze({ rank: 2 })];
    const isFrozen = (row: object) => row === frozen;
    const { outputs, warnings } = await inOneTask([3], (rows) => {
      const made = rows.map((n) => ({
        n,
        tier: gold,
        badge: new Badge(),
        url: new URL("https://a.example/?q=1"),
        match: /(?<digit>\d)/.exec(String(n))!,
        tags: ["a"],
        at: new Date(n),
        seen: new Map([[1, 2]]),
        bytes: Buffer.from("ab"),
      }));
      const spoilt = made.map((row) => {
        Object.assign(row, { n: 0 }).tags.push("b");
        row.at.setTime(9);
        row.seen.clear();
        row.bytes.fill(0);
        row.url.searchParams.delete("q");
        return [row.tier === gold, ++row.badge.uses, row.badge.name(), row.match.groups!["digit"]];
      });
      const kept = made.map(({ n, tier, badge, url, tags, at, seen, bytes }) =>
        [n, tier === gold, badge.uses, url.search, tags, at.getTime(), seen.size, bytes].join(),
      );
      const sized = rows.map((n) => ({
        n,
        get double() {
          return 2 * this.n;
        },
      }));
      const tiers = rows.map(() => frozen);
      return {
        spoilt,
        kept,
        doubled: sized.map((row) => Object.assign(row, { n: 5 }).double),
        undoubled: sized.map((row) => row.double),
        frozen: tiers.map(isFrozen),
        tiers,
      };
    });
    expect(outputs).toMatchObject({
      spoilt: [[true, 1, "crew", "3"]],
      kept: ["3,true,0,?q=1,a,3,1,ab"],
      doubled: [10],
      undoubled: [6],
      frozen: [true],
    });
    expect(warnings).toEqual([]);
  });

  it("a large table that every row refers to is reported if it is modified", async () => {
    const table = range(500);
    const { warnings } = await inOneTask(range(200), (rows) => {
      const made = rows.map((n) => ({ n, table }));
      return { a: made.map((row) => row.table.push(1)), b: made.map((row) => row.table.length) };
    });
    expect(warnings).toEqual([expect.stringContaining("modified a large array")]);
  });

  it("a generator keeps the rows that it has yielded, while a later step modifies them", async () => {
    const { outputs } = await inOneTask(trips, (rows) => ({
      miles: rows
        .keyBy(() => 1)
        .groups("totals", function* (_key, all) {
          let previous: Trip | undefined;
          for (const trip of all) {
            trip.total = (previous?.total ?? 0) + trip.km;
            yield trip;
            previous = trip;
          }
        })
        .map((trip) => (trip.total! *= 10)),
    }));
    expect(outputs["miles"]).toEqual([30, 70, 120]);
  });

  it("branches and aggregators find rows and constants by their identity", async () => {
    const gold = { rank: 1 };
    const golden = defineAggregator({
      initial: () => 0,
      add: (n, row: { tier: object }) => n + (row.tier === gold ? 1 : 0),
      merge: (a, b) => a + b,
    });
    const { outputs } = await inOneTask([1, 2], (rows) => {
      const notes = new WeakMap<object, number>();
      const made = rows.map(() => ({ tier: gold })).filter((row, _side) => Boolean(notes.set(row, 7)));
      return {
        a: made.map((row) => notes.get(row)),
        b: made.map((row) => notes.has(row)),
        n: made.total("n", golden),
      };
    });
    expect(outputs).toEqual({ a: [7, 7], b: [true, true], n: [2] });
  });

  it("an aggregator finds constants through helpers, whatever it keeps or modifies", async () => {
    const [rail, road] = [{ stops: ["a"] }, { stops: [] }];
    const fares = new Map<object, number>([
      [rail, 10],
      [road, 1],
    ]);
    const fareOf = (way: object) => fares.get(way) ?? Number.NaN;
    type Ride = { n: number; by: { way: object }; paid?: number };
    const plus = (a: number, b: number) => a + b;
    const total = <V>(f: (value: V) => number) =>
      defineAggregator({ initial: () => 0, add: (sum, value: V) => sum + f(value), merge: plus });
    const dearer = (a: Ride | null, b: Ride | null) =>
      a === null || (b !== null && fareOf(b.by.way) > fareOf(a.by.way)) ? b : a;
    const listed = defineAggregator({
      initial: (): Ride[] => [],
      add(list, ride: Ride) {
        ride.paid = fareOf(ride.by.way);
        list.push(ride);
        return list;
      },
      merge: (a, b) => [...a, ...b],
      finish: (list) => list.map(({ n, paid }) => n * paid!).reduce(plus),
    });
    const numbers = range(600);
    const { outputs, warnings } = await inOneTask(numbers, (rows) => {
      const reused: Ride = { n: 0, by: { way: road } };
      const rides = rows.map((n) => Object.assign(reused, { n, by: { way: n % 3 === 2 ? rail : road } }));
      return {
        ways: rides.map(({ by }) => by.way).total("ways", total(fareOf)),
        byStop: rides
          .map((ride) => ({ ...ride, stop: ride.n % 2 }))
          .groupBy(
            [],
            pivot(
              "stop",
              [0, 1],
              total((ride: Ride) => fareOf(ride.by.way)),
            ),
          ),
        all: rides.groupBy([], {
          paid: listed,
          fares: total((ride: Ride) => fareOf(ride.by.way) + (ride.paid ?? 0)),
          dearest: defineAggregator<Ride, Ride | null, number>({
            initial: () => null,
            add: dearer,
            merge: (a, b) => a ?? b,
            finish: (ride) => ride!.n,
          }),
        }),
      };
    });
    const paid = numbers.map((n) => n * (n % 3 === 2 ? 10 : 1)).reduce(plus);
    expect(outputs).toEqual({
      ways: [2400],
      byStop: [{ 0: 1200, 1: 1200 }],
      all: [{ paid, fares: 2400, dearest: 2 }],
    });
    expect(warnings).toEqual([]);
  });

  it("an aggregator with helpers keeps nested objects as they were, and modifies them only for itself", async () => {
    type Reading = { at: { n: number }; seen: number[] };
    const keep = (list: Reading[], reading: Reading) => [...list, reading];
    const double = ({ at }: Reading) => (at.n *= 2);
    const join = (first: Reading | null, { seen }: Reading) => (first?.seen.push(...seen) ? first : null);
    const merge = <S>(a: S, b: S) => (a === null || a === 0 || (a as []).length === 0 ? b : a);
    const { outputs } = await inOneTask([1, 2, 3], (rows) => {
      const at = { n: 0 };
      const readings = rows.map((n): Reading => ({ at: Object.assign(at, { n }), seen: [n] }));
      const joined = defineAggregator<Reading, Reading | null>({
        initial: () => null,
        add: (first, reading) => join(first, reading) ?? reading,
        merge,
      });
      return {
        all: readings.groupBy([], {
          doubled: defineAggregator({ initial: () => 0, add: (n, each: Reading) => n + double(each), merge }),
          joined,
          kept: defineAggregator({
            initial: () => [],
            add: (list: Reading[], each: Reading) => keep(list, each),
            merge,
          }),
        }),
      };
    });
    const kept = [1, 2, 3].map((n) => ({ at: { n }, seen: [n] }));
    expect(outputs["all"]).toEqual([{ doubled: 12, joined: { at: { n: 1 }, seen: [1, 2, 3] }, kept }]);
  });

  it("arrays, maps, sets and dates keep their own fields in every branch and aggregator", async () => {
    const labels = (row: readonly { tag: { n: number } }[]) => row.map(({ tag }) => tag.n).join();
    const { outputs } = await inOneTask([4], (rows) => {
      const tagged = rows.map((n) =>
        [[n], new Map(), new Set(), new Date(0)].map((each) => Object.assign(each, { tag: { n } })),
      );
      const plain = rows.map((n) => {
        const list: number[] & { unit?: string } = [n, n];
        list.unit = "km";
        return list;
      });
      const units = defineAggregator({
        initial: () => "",
        add: (text, list: { unit?: string }) => text + list.unit,
        merge: (a, b) => a + b,
      });
      return {
        spoilt: tagged.map((row) =>
          labels(row.map((each) => Object.assign(each, { tag: { n: each.tag.n + 1 } }))),
        ),
        tagged: tagged.map(labels),
        popped: plain.map((list) => `${list.pop()} ${list.unit}`),
        units: plain.total("units", units),
      };
    });
    expect(outputs).toEqual({ spoilt: ["5,5,5,5"], tagged: ["4,4,4,4"], popped: ["4 km"], units: ["km"] });
  });

  it("helpers find rows by their identity, also after another branch has modified them", async () => {
    type Row = { n: number; inner: { n: number }; note?: number | undefined };
    const notes = new WeakMap<Row, number>();
    const noteOf = (row: Row) => notes.get(row);
    const noted = (rows: Input<number>) =>
      rows.map((n): Row => ({ n, inner: { n } })).filter((row) => Boolean(notes.set(row, row.n * 7)));
    const reading = await inOneTask([1, 2], (rows) => {
      const made = noted(rows);
      return {
        a: made.map((row) => ++row.n * ++row.inner.n),
        b: made.map((row) => [row.n * row.inner.n, noteOf(row)].join()),
      };
    });
    expect(reading).toMatchObject({ outputs: { a: [4, 9], b: ["1,7", "4,14"] }, warnings: [] });
    const modifying = await inOneTask([1, 2], (rows) => {
      const made = noted(rows);
      const a = made.map((row) => Object.assign(row, { note: noteOf(row) }));
      return { a: a.map(({ note }) => note), b: made.map((row) => [row.note, noteOf(row)].join()) };
    });
    expect(modifying).toMatchObject({
      outputs: { a: [7, 14], b: [",7", ",14"] },
      warnings: [expect.stringContaining("look up by its identity")],
    });
  });

  it("a branch that keeps and modifies its rows is not disturbed by branches that seem to look them up", async () => {
    const stock = { get: (row: { n: number }) => ++row.n };
    const { outputs } = await inOneTask([10, 20, 30], (rows) => {
      const made = rows.map((n) => ({ n }));
      let last: { n: number } | undefined;
      const balances = made.map((row) => {
        row.n += last?.n ?? 0;
        last = row;
        return row;
      });
      return {
        a: balances.map((row) => format("%j", row)),
        b: made.map((row) => stock.get(row)),
        c: made.map((row) => stock.get(row)),
      };
    });
    expect(outputs).toEqual({ a: ['{"n":10}', '{"n":30}', '{"n":60}'], b: [11, 21, 31], c: [11, 21, 31] });
  });

  it("an instance with private members and an iterator keep working in all branches", async () => {
    class Account {
      readonly #owner = "ada";
      balance = 1;
      get owner() {
        return this.#owner;
      }
    }
    const { outputs, warnings } = await inOneTask([1], (rows) => {
      const made = rows.map(() => ({ account: new Account(), days: [4, 5].values() }));
      return {
        paid: made.map(({ account }) => [++account.balance, account.owner]),
        kept: made.map(({ account, days }) => [account.balance, account.owner, ...days]),
      };
    });
    expect(outputs).toEqual({ paid: [[2, "ada"]], kept: [[1, "ada", 4, 5]] });
    expect(warnings).toEqual([expect.stringContaining("private members")]);
  });

  it("a wide row with a long list is copied for each of its matches", async () => {
    const wide = { ...Object.fromEntries(range(200).map((n) => [`c${n}`, n])), left: 5, list: range(300) };
    const { outputs, warnings } = await inOneTask(range(50), (rows) => ({
      left: rows
        .keyBy(() => 1)
        .join(
          "with stock",
          rows
            .filter((n) => n === 0)
            .keyBy(
              () => 1,
              () => wide,
            ),
        )
        .map(([, [, own]]) => --own.left + ++own.list[299]!),
    }));
    expect([outputs["left"], warnings]).toEqual([Array(50).fill(304), []]);
  });

  it("the functions of aggregators neither change other branches nor see their changes", async () => {
    const longer = (a: Trip | null, b: Trip | null) => (a === null || (b !== null && b.km > a.km) ? b : a);
    const longest = defineAggregator<Trip, Trip | null>({ initial: () => null, add: longer, merge: longer });
    const { outputs } = await inOneTask(trips.toReversed(), (rows) => {
      const reused = { km: 0, at: { stop: 0 } };
      return {
        longest: rows.map(({ km }) => Object.assign(reused, { km })).total("longest", longest),
        top: rows.total(
          "top",
          topK<Trip>(1, (trip) => (trip.km *= -1)),
        ),
        rows,
      };
    });
    expect([outputs["longest"], outputs["rows"]]).toEqual([[{ km: 5, at: { stop: 0 } }], trips.toReversed()]);
  });

  it("a counter in the plan starts again in each task, even behind a getter", async () => {
    vi.stubEnv("FANFOLD_OFF", analysis === "off" ? "analysis" : "");
    const { outputs } = await run(range(6), (rows) => {
      let count = 0;
      const ids = {
        get next() {
          return ++count;
        },
      };
      return { sum: rows.map(() => ids.next + 0).total("sum", sum()) };
    });
    expect(outputs["sum"]).toEqual([3 * (1 + 2)]);
  });
});
