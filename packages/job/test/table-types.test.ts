/** The types of the steps on tables. `tsc -p tsconfig.test.json` checks them; nothing here runs. */
import { expectTypeOf, it } from "vitest";
import {
  corr,
  count,
  type Decimal,
  distinct,
  type Key,
  lag,
  lead,
  maxBy,
  mean,
  median,
  pivot,
  type Rows,
  rank,
  rolling,
  rowNumber,
  running,
  stddev,
  sum,
  topK,
  tsv,
  type Writer,
} from "../src/index.js";

interface Sale {
  readonly id: number;
  readonly shop: string | undefined;
  readonly day: Date;
  readonly price: number;
}
interface Shop {
  readonly id: number;
  readonly shop: string;
  readonly town: string;
}
interface Tables {
  readonly sales: Rows<Sale>;
  readonly shops: Rows<Shop>;
  readonly rates: Rows<{ readonly day: Date; readonly rate: number }>;
  readonly unknown: Rows<Readonly<Record<string, string>>>;
}

const compiles = (name: string, check: (tables: Tables) => void): void => it(name, () => void check);
declare function rowOf<T>(rows: Rows<T>): { -readonly [N in keyof T]: T[N] };

compiles("window() adds the results of its functions", ({ sales }) => {
  const row = rowOf(
    sales.window(
      { by: "shop", order: ["-day", "id"] },
      {
        n: rowNumber(),
        place: rank({ dense: true }),
        before: lag("day"),
        after: lead("price", 2),
        total: running(sum("price")),
        dear: running(count(({ price }) => price > 1)),
        week: rolling(mean("price"), { range: "7d" }),
      },
    ),
  );
  expectTypeOf(row.before).toEqualTypeOf<Date | undefined>();
  expectTypeOf(row.after).toEqualTypeOf<number | undefined>();
  expectTypeOf([row.n, row.place, row.total, row.dear, row.week, row.id]).toEqualTypeOf<number[]>();
  // @ts-expect-error
  sales.window({ order: "dya" }, {});
  // @ts-expect-error
  sales.window({ order: "day" }, { before: lag("prcie") });
  // @ts-expect-error
  sales.window({ order: "day" }, { total: running(sum("prcie")) });
  // @ts-expect-error
  sales.distinctOn("shp", { order: "day" });
});

compiles("the aggregators take the fields of the rows", ({ sales }) => {
  const row = rowOf(
    sales.groupBy("day", {
      middle: median("price"),
      spread: stddev(({ price }) => price),
      r: corr("id", "price"),
      best: maxBy("price"),
      ...pivot("shop", ["north", "south"], sum("price")),
    }),
  );
  expectTypeOf([row.middle, row.north, row.south]).toEqualTypeOf<number[]>();
  expectTypeOf(row.spread).toEqualTypeOf<number | undefined>();
  expectTypeOf(row.r).toBeNumber();
  expectTypeOf(row.best).toEqualTypeOf<Sale | undefined>();
  expectTypeOf(rowOf(sales.groupBy("day", pivot("shop", ["north"], sum("price")))).north).toBeNumber();
  expectTypeOf(rowOf(sales.groupBy("day", pivot("id", [1, 2], count())))[2]).toBeNumber();
  // @ts-expect-error
  sales.groupBy("day", pivot("shp", ["north"], sum("price")));
  // @ts-expect-error
  sales.groupBy("day", { r: corr("id", "prcie") });
  // @ts-expect-error
  sales.groupBy("day", { best: maxBy("prcie") });
});

compiles("rename(), drop() and keyBy() follow the fields", ({ sales }) => {
  const fewer = sales.rename({ id: "sale" }).drop("day", "shop");
  const row = rowOf(fewer);
  expectTypeOf<keyof typeof row>().toEqualTypeOf<"sale" | "price">();
  expectTypeOf(row.sale).toBeNumber();
  sales.keyBy("shop").map(([key]) => key satisfies string | null);
  // @ts-expect-error
  sales.keyBy("shop").map(([key]) => key.length);
  sales.keyBy(["shop", "id"]).map(([key]) => key satisfies readonly [string | null, number]);
  // @ts-expect-error
  sales.rename({ id: "sale", prcie: "cost" });
  // @ts-expect-error
  sales.drop("prcie");
});

compiles("a prefix renames a field that both sides of a join have", ({ sales, shops, rates, unknown }) => {
  expectTypeOf(rowOf(sales.joinOn(shops, "shop", "left", { prefix: "shop_" })).shop_id).toEqualTypeOf<
    number | undefined
  >();
  expectTypeOf(rowOf(sales.joinAsOf(rates, { on: "day" })).rate).toEqualTypeOf<number | undefined>();
  expectTypeOf(rowOf(sales.joinAsOf(rates, { on: "day" })).day).toEqualTypeOf<Date>();
  const twice = sales.joinAsOf(sales, { by: ["shop"], on: "day", prefix: "last_" });
  expectTypeOf(rowOf(twice).last_day).toEqualTypeOf<Date | undefined>();
  sales.joinOn(shops, ["shop", "id"]);
  sales.joinOn(shops, { shop: "shop", id: "id" });
  sales.joinOn(shops, "shop", "semi");
  sales.joinOn(unknown, { shop: "name" });
  sales.joinOn<Shop, "left">(shops, ["shop", "id"], "left");
  // @ts-expect-error
  sales.joinOn(shops.drop("id"), { shop: "shop", prcie: "town" });
  // @ts-expect-error
  sales.joinAsOf(sales, { by: "shop", on: "day" });
  // @ts-expect-error
  sales.joinAsOf(rates, { on: "dya" });
});

compiles("union() makes the fields of only some sides optional", ({ sales, shops }) => {
  const row = rowOf(sales.union(shops));
  expectTypeOf(row.id).toEqualTypeOf<number>();
  expectTypeOf(row.town).toEqualTypeOf<string | undefined>();
  expectTypeOf(row.price).toEqualTypeOf<number | undefined>();
  expectTypeOf(rowOf(sales.drop("day").union(sales)).day).toEqualTypeOf<Date | undefined>();
  expectTypeOf(sales.union(sales, sales)).toEqualTypeOf<Rows<Sale>>();
});

compiles("joinOn() accepts types that share a field, as released versions do", ({ sales, shops }) => {
  expectTypeOf(rowOf(sales.joinOn(shops, "shop")).town).toBeString();
  expectTypeOf(rowOf(sales.joinOn(shops.drop("shop"), { shop: "town" })).id).toBeNumber();
});

compiles("code that is generic in its rows compiles as with released versions", ({ sales, shops }) => {
  const both = <T>(a: Rows<T>, ...others: Rows<T>[]): Rows<T> => a.union(...others).union(a);
  const joined = <T extends Sale>(rows: Rows<T>): unknown => rows.joinOn(shops, "shop" as never);
  const wider: Rows<{ readonly id: number }> = sales;
  const widened = <T extends Sale>(rows: Rows<T>): Rows<Sale> => rows;
  const any: Rows<unknown> = sales;
  void [both, joined, wider, widened, any];
});

it("takes a shared aggregator for decimals", () => {
  const [unique, best, shops] = [distinct(), topK(2), distinct("shop")];
  void ((prices: Rows<Decimal>, towns: Rows<Shop>) => {
    prices.total("unique", unique);
    prices.total("best", best);
    prices.total("own", topK(2)).map((top) => expectTypeOf(top).toEqualTypeOf<Decimal[]>());
    prices.total("all", distinct()).map((all) => expectTypeOf(all).toEqualTypeOf<Decimal[]>());
    towns.groupBy("town", { shops }).map((row) => row.shops satisfies unknown[]);
    towns
      .groupBy("town", { ids: distinct("id") })
      .map(({ ids }) => expectTypeOf(ids).toEqualTypeOf<number[]>());
  });
  void (<K extends Key>(keys: Rows<K>) => keys.total("generic", distinct()).map((all): K[] => all));
});

it("takes tsv and write as callbacks that get other arguments", () => {
  tsv satisfies (options: { header: boolean }) => Writer;
  void (({ sales }: Tables) => ["a"].map(tsv).map(sales.write, sales));
});
