import { collect, distinct, first, from, lag, max, min, type Rows } from "fanfold";
import { expect, expectTypeOf, it } from "vitest";

type Trip =
  | { by: "boat"; isle: string; day: number; knots: number }
  | { by: "foot"; isle: string; day: number };
const trips = from<Trip>([
  { by: "boat", isle: "Als", day: 1, knots: 9 },
  { by: "foot", isle: "Als", day: 2 },
]);
const isles = from([{ isle: "Als", area: 312 }]);

it("keeps the variants of a union", async () => {
  const rows = trips
    .withFields({ week: (trip) => trip.day / 7 })
    .window({ by: "isle", order: "day" }, { before: lag("day") })
    .joinOn(isles, "isle")
    .drop("isle")
    .orderBy("day");
  expect(await rows.map((row) => (row.by === "boat" ? row.knots : row.area)).toArray()).toEqual([9, 312]);
  // @ts-expect-error only a boat has knots
  rows.map((row) => row.knots);
  // @ts-expect-error it was dropped
  rows.map((row) => row.isle);
  isles.joinOn(trips, "isle", "left").map((row) => row.by === "boat" && row.knots);
  rows.union(isles).map((row) => row.area);
  rows.groupBy("by", { last: max("day") }).select("last") satisfies Rows<{ last: number }>;
  rows satisfies Rows<unknown>;
});

it("leaves the rows of generic functions usable", async () => {
  const marked = <T extends { isle: string }>(rows: Rows<T>) => {
    const all = rows.withFields({ n: () => 1 });
    all.map((row) => [row.isle, row.n]);
    return all;
  };
  const rows = await marked(isles).toArray();
  expectTypeOf(rows).toEqualTypeOf<{ isle: string; area: number; n: number }[]>();
});

it("aggregates any field of untyped rows", () => {
  const rows = from("trips.csv");
  rows.groupBy("isle", { all: collect("day"), top: max("day") });
  const grouped = rows.withFields({ week: () => 1 }).groupBy("isle", {
    a: max("day"),
    b: min("week"),
    c: collect("day"),
    d: first("day"),
    e: distinct("day"),
  });
  expectTypeOf<Awaited<ReturnType<typeof grouped.toArray>>[number]["b"]>().toEqualTypeOf<number>();
  // @ts-expect-error typed rows are still checked
  trips.groupBy("isle", { top: max("dya") });
});
