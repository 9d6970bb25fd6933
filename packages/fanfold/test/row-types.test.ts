import { collect, distinct, first, from, lag, max, min, type Rows } from "fanfold";
import { expect, expectTypeOf, it } from "vitest";

type Trip =
  { by: "boat"; isle: string; day: number; knots: number } | { by: "foot"; isle: string; day: number };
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

it("follows the fields through forty steps", async () => {
  const rows = isles
    .withFields({ f0: (row) => row.area + 1 })
    .withFields({ f1: (row) => row.f0 + 1 })
    .withFields({ f2: (row) => row.f1 + 1 })
    .withFields({ f3: (row) => row.f2 + 1 })
    .withFields({ f4: (row) => row.f3 + 1 })
    .withFields({ f5: (row) => row.f4 + 1 })
    .withFields({ f6: (row) => row.f5 + 1 })
    .withFields({ f7: (row) => row.f6 + 1 })
    .withFields({ f8: (row) => row.f7 + 1 })
    .withFields({ f9: (row) => row.f8 + 1 })
    .withFields({ f10: (row) => row.f9 + 1 })
    .withFields({ f11: (row) => row.f10 + 1 })
    .withFields({ f12: (row) => row.f11 + 1 })
    .withFields({ f13: (row) => row.f12 + 1 })
    .withFields({ f14: (row) => row.f13 + 1 })
    .withFields({ f15: (row) => row.f14 + 1 })
    .withFields({ f16: (row) => row.f15 + 1 })
    .withFields({ f17: (row) => row.f16 + 1 })
    .withFields({ f18: (row) => row.f17 + 1 })
    .withFields({ f19: (row) => row.f18 + 1 })
    .withFields({ f20: (row) => row.f19 + 1 })
    .withFields({ f21: (row) => row.f20 + 1 })
    .withFields({ f22: (row) => row.f21 + 1 })
    .withFields({ f23: (row) => row.f22 + 1 })
    .withFields({ f24: (row) => row.f23 + 1 })
    .withFields({ f25: (row) => row.f24 + 1 })
    .withFields({ f26: (row) => row.f25 + 1 })
    .withFields({ f27: (row) => row.f26 + 1 })
    .withFields({ f28: (row) => row.f27 + 1 })
    .withFields({ f29: (row) => row.f28 + 1 })
    .withFields({ f30: (row) => row.f29 + 1 })
    .withFields({ f31: (row) => row.f30 + 1 })
    .withFields({ f32: (row) => row.f31 + 1 })
    .withFields({ f33: (row) => row.f32 + 1 })
    .withFields({ f34: (row) => row.f33 + 1 })
    .withFields({ f35: (row) => row.f34 + 1 })
    .withFields({ f36: (row) => row.f35 + 1 })
    .withFields({ f37: (row) => row.f36 + 1 })
    .withFields({ f38: (row) => row.f37 + 1 })
    .withFields({ f39: (row) => row.f38 + 1 });
  expect(await rows.map((row) => row.isle.length + row.f39).toArray()).toEqual([355]);
});
