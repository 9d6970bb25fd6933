/** Each type that is asserted here stands beside the value that a run gives. */
import {
  type Aggregator,
  all,
  collect,
  count,
  Decimal,
  distinct,
  type FieldSummary,
  first,
  from,
  last,
  max,
  maxBy,
  mean,
  median,
  min,
  pivot,
  type Rows,
  running,
  sum,
  type WarningCode,
} from "fanfold";
import { describe, expect, expectTypeOf, it } from "vitest";

interface Fare {
  line: string;
  zone: "in" | "out";
  day: Date;
  paid: Decimal;
  tip?: Decimal | undefined;
  meters: bigint;
  seats?: number;
}
const [monday, friday] = [new Date("2026-03-02"), new Date("2026-03-06")];
const money = (text: string): Decimal => Decimal.from(text);
const fares = from<Fare>([
  { line: "U1", zone: "in", day: monday, paid: money("2.10"), meters: 900n, seats: 2, tip: undefined },
  { line: "U1", zone: "in", day: friday, paid: money("3.25"), meters: 100n },
]);
const none = fares.filter(() => false);
const only = async <T>(rows: Rows<T>): Promise<T> => (await rows.toArray())[0]!;

describe("a pivot", () => {
  it("has the types of the rows' fields", async () => {
    const paid = await only(fares.groupBy("line", pivot("zone", ["in", "out"], sum("paid"))));
    expectTypeOf(paid).toEqualTypeOf<{ line: string; in: Decimal | 0; out: Decimal | 0 }>();
    expect(paid).toEqual({ line: "U1", in: money("5.35"), out: 0 });
    const meters = await only(fares.groupBy([], { ...pivot("zone", ["in"], sum("meters")), n: count() }));
    expectTypeOf(meters).toEqualTypeOf<{ in: bigint; n: number }>();
    const days = await only(fares.groupBy({ l: "line" }, pivot("zone", ["in"], max("day"))));
    expectTypeOf(days.in).toEqualTypeOf<Date>();
    expect([meters.in, days.in]).toEqual([1000n, friday]);
  });

  it("tells a function the type of its row", async () => {
    const twice = await only(
      fares.groupBy("line", {
        ...pivot(
          "zone",
          ["in"],
          sum((fare) => fare.paid.times(2)),
        ),
      }),
    );
    expectTypeOf(twice.in).toEqualTypeOf<Decimal | 0>();
    const longest = await only(fares.groupBy("line", pivot("zone", ["in"], maxBy("meters"))));
    expectTypeOf(longest.in).toEqualTypeOf<Fare | undefined>();
    const nested = await only(fares.groupBy("line", { by: all(pivot("zone", ["in"], sum("paid"))) }));
    expectTypeOf(nested.by.in).toEqualTypeOf<Decimal | 0>();
    expect([twice.in, longest.in?.day, nested.by.in]).toEqual([money("10.70"), monday, money("5.35")]);
  });

  it("refuses wrong fields", () => {
    // @ts-expect-error a line is no number
    fares.groupBy("line", pivot("zone", ["in"], sum("line")));
    // @ts-expect-error there is no such field
    fares.groupBy("line", pivot("zoen", ["in"], sum("paid")));
  });
});

describe("an aggregator in a constant", () => {
  const figures = {
    paid: sum("paid"),
    meters: sum("meters"),
    seats: sum("seats"),
    usual: mean("paid"),
    middle: median("seats"),
    since: min("day"),
    tip: last("tip"),
    zones: collect("zone"),
    n: count(),
    ...pivot("zone", ["out"], sum("paid")),
  };

  it("has the result that its rows give", async () => {
    const row = await only(fares.groupBy([], figures));
    expectTypeOf(row).toEqualTypeOf<{
      paid: Decimal | 0;
      meters: bigint;
      seats: number;
      usual: number;
      middle: number | undefined;
      since: Date;
      tip: Decimal | undefined;
      zones: ("in" | "out")[];
      n: number;
      out: Decimal | 0;
    }>();
    expect(row).toEqual({
      paid: money("5.35"),
      meters: 1000n,
      seats: 2,
      usual: 2.675,
      middle: 2,
      since: monday,
      zones: ["in", "in"],
      n: 2,
      out: 0,
    });
  });

  it("works with every form of keys, and beside other aggregators", async () => {
    const { paid } = figures;
    const named = await only(fares.groupBy({ size: (fare) => fare.line.length }, { paid }));
    const listed = await only(fares.groupBy(["line", "zone"], { paid, top: max((fare) => fare.meters) }));
    expectTypeOf([named.size, listed.zone, listed.top] as const).toEqualTypeOf<
      readonly [number, "in" | "out", bigint]
    >();
    expect([named.paid, listed.paid] satisfies (Decimal | 0)[]).toEqual([money("5.35"), money("5.35")]);
  });

  it("has both results if it is one of two", async () => {
    const chosen = (isTotal: boolean) => (isTotal ? sum("paid") : mean("paid"));
    const row = await only(fares.groupBy("line", { figure: chosen(false) }));
    expectTypeOf(row.figure).toEqualTypeOf<Decimal | number>();
    expect(row.figure).toBe(2.675);
  });

  it("refuses wrong fields", () => {
    const [text, misspelled, pivoted] = [sum("line"), last("tpi"), pivot("zoen", ["in"], sum("paid"))];
    // @ts-expect-error a line is no number
    fares.groupBy("line", { text });
    // @ts-expect-error there is no such field
    fares.groupBy("line", { ...figures, misspelled });
    // @ts-expect-error there is no such field
    fares.groupBy("line", pivoted);
  });

  it("can still be replaced by another, or be chosen from a table", async () => {
    let plain: Aggregator<{ n: number }, number> = sum("n");
    plain = mean("n");
    const figure = (how: "sum" | "mean") =>
      from([{ n: 4 }]).groupBy([], { plain, chosen: { sum, mean }[how]("n") });
    expect(await only(figure("sum"))).toEqual({ plain: 4, chosen: 4 });
  });
});

it("first, last, collect and distinct take an optional field", async () => {
  const row = await only(
    fares.groupBy([], { a: first("seats"), b: last("seats"), c: collect("seats"), d: distinct("seats") }),
  );
  type Seats = number | undefined;
  expectTypeOf(row).toEqualTypeOf<{ a: Seats; b: Seats; c: Seats[]; d: Seats[] }>();
  expect(row).toEqual({ a: 2, b: undefined, c: [2, undefined], d: [2, undefined] });
  // @ts-expect-error there is no such field
  fares.groupBy([], { a: first("saets") });
  // @ts-expect-error there is no such field
  fares.groupBy([], { a: distinct("saets") });
});

it("a sum of no decimals is the number 0, as its type says", async () => {
  const { a } = await only(none.groupBy([], { a: sum("paid") }));
  const { b } = await only(fares.groupBy("line", { b: sum("tip") }));
  expectTypeOf([a, b]).toEqualTypeOf<(Decimal | 0)[]>();
  expect([a, b, Decimal.from(b).round(2)]).toEqual([0, 0, money("0.00")]);
});

it("generic functions can pass their aggregators on", async () => {
  const byLine = <R>(by: { readonly [N in keyof R]: Aggregator<Fare, R[N]> }) => fares.groupBy("line", by);
  const named = <T extends { line: string }, R>(rows: Rows<T>, by: Aggregator<T, R>): Rows<{ it: R }> =>
    rows.groupBy({ line: (row) => row.line }, { it: by });
  const soFar = <R>(by: Aggregator<Fare, R>): Rows<R> =>
    fares.window({ order: "day" }, { it: running(by) }).map((row) => row.it);
  const seats = <T extends { seats: number }>(rows: Rows<T>): Rows<{ it: number }> =>
    rows.groupBy([], { it: sum("seats") });
  expect(await only(seats(from([{ seats: 3 }])))).toEqual({ it: 3 });
  const counts = [await only(byLine({ it: count() })), await only(named(fares, count()))];
  expect([...counts.map(({ it }) => it), await only(soFar(count()))]).toEqual([2, 2, 1]);
});

it("exports the types of summaries and warning codes", async () => {
  const summary: FieldSummary = await only(fares.select("seats").describe());
  const ignoreWarnings: WarningCode[] = ["TYPES_MIXED"];
  expect([summary.missing, await fares.count({ ignoreWarnings })]).toEqual([1, 2]);
});
