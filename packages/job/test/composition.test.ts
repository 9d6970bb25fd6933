import { describe, expect, expectTypeOf, it } from "vitest";
import {
  type Aggregator,
  all,
  collect,
  count,
  defineJob,
  definePipeline,
  distinct,
  type Emit,
  first,
  jsonLines,
  keyBy,
  max,
  mean,
  min,
  type OutputPair,
  pick,
  sum,
  topK,
  type Value,
} from "../src/index.js";

interface Sale {
  readonly shop: string;
  readonly day: string;
  readonly price: number;
  readonly weight: number;
}

const sales: readonly Sale[] = [
  { shop: "a", day: "2024-05-02", price: 0.1, weight: 7 },
  { shop: "b", day: "2024-05-01", price: 0.2, weight: 3 },
  { shop: "a", day: "2024-05-03", price: 0.3, weight: 5 },
];

function fold<V, R>(aggregator: Aggregator<V, R>, values: readonly V[]): R {
  let state = aggregator.initial();
  for (const value of values) state = aggregator.add(state as never, value);
  return aggregator.finish(state as never);
}

describe("several aggregators in one pass", () => {
  it("give what each gives alone, in the shape in which they were named", () => {
    const values = [4, -2, 7.5];
    expect(fold(all({ min: min(), mean: mean(), max: max() }), values)).toEqual({
      min: -2,
      mean: 9.5 / 3,
      max: 7.5,
    });
    expect(fold(all([count(), sum(), topK(2)]), values)).toEqual([3, 9.5, [7.5, 4]]);
  });

  it("take the value, or fields of it, and may be nested", () => {
    const report = all({
      n: count(),
      price: all([min("price"), max("price")]),
      more: all({ revenue: sum("price"), weight: mean("weight"), latest: max<"day", Sale>("day") }),
      days: collect("day"),
      shops: distinct<"shop", Sale>("shop"),
      earliest: first("day"),
      heaviest: topK(1, (sale: Sale) => sale.weight),
    });
    expect(fold(report, sales)).toEqual({
      n: 3,
      price: [0.1, 0.3],
      more: { revenue: 0.6, weight: 5, latest: "2024-05-03" },
      days: ["2024-05-02", "2024-05-01", "2024-05-03"],
      shops: ["a", "b"],
      earliest: "2024-05-02",
      heaviest: [sales[0]],
    });
  });

  it("of nothing are what each is of nothing", () => {
    const nothing = fold(all([count(), sum(), mean(), min(), first(), collect()]), []);
    expect(nothing).toEqual([0, 0, undefined, undefined, undefined, []]);
  });

  it("keep names that mean something to objects", () => {
    const odd = fold(
      all(JSON.parse('{"__proto__": 1}', (key, value) => (key === "__proto__" ? sum() : value))),
      [1, 2],
    );
    expect(Object.entries(odd as object)).toEqual([["__proto__", 3]]);
    const missing = { price: 3 } as { price: number; valueOf: () => number };
    expect(fold(collect("valueOf" as never), [missing])).toEqual([undefined]);
  });

  it("say which field is not what they take", () => {
    const odd = [{ price: "3" }] as unknown as Sale[];
    expect(() => fold(all({ a: count(), b: sum("price") }), odd)).toThrow(
      'sum() takes numbers, but got a value of type string, in the field "price"',
    );
  });

  it("refuse what is no aggregator", () => {
    const given = all as (aggregators: unknown) => unknown;
    expect(() => given({ min })).toThrow('all: "min" is not an aggregator; call it, as in min()');
    expect(() => given([sum(), 3])).toThrow('all: "1" is not an aggregator');
    for (const none of [undefined, {}, [], null]) expect(() => given(none)).toThrow("all: pass an object");
    expect(() => (sum as (field: unknown) => unknown)(3)).toThrow("sum: the argument must be a field");
    const combine = all({ a: sum() }) as never;
    const job = {
      name: "t",
      input: jsonLines<number>(),
      map: (n: number, emit: Emit<number, number>) => emit(n, n),
    };
    expect(() => defineJob({ ...job, combine, reduce: sum() })).toThrow('"combine" must be');
  });
});

describe("their types", () => {
  it("follow from the aggregators alone", () => {
    expectTypeOf(all({ min: min(), mean: mean(), max: max() })).toEqualTypeOf<
      Aggregator<number, { min: number; mean: number; max: number }>
    >();
    expectTypeOf(all([min(), count()])).toEqualTypeOf<Aggregator<number, [number, number]>>();
    const fields = all({ total: sum("price"), most: max("weight") });
    expectTypeOf(fields).toExtend<Aggregator<Sale, { total: number; most: number }>>();
    expectTypeOf(fields).not.toExtend<Aggregator<{ price: number }, unknown>>();
  });

  it("reach the output of a job", () => {
    const job = defineJob({
      name: "t",
      input: jsonLines<Sale>(),
      map(sale, emit: Emit<string, Sale>) {
        emit(sale.shop, sale);
      },
      reduce: all({ n: count(), total: sum("price"), latest: max<"day", Sale>("day") }),
    });
    expectTypeOf<OutputPair<typeof job>>().toEqualTypeOf<
      [key: string, value: { n: number; total: number; latest: string }]
    >();
    const picked = defineJob({
      name: "t",
      input: jsonLines<Sale>(),
      map: keyBy("shop", pick("price")),
      reduce: all([min(), mean()]),
    });
    expectTypeOf<OutputPair<typeof picked>>().toEqualTypeOf<[key: string, value: [number, number]]>();
  });

  it("know the fields of a pipeline's rows", () => {
    definePipeline({
      name: "t",
      inputs: { sales: jsonLines<Sale>() },
      plan({ sales: rows }) {
        const shops = rows.keyBy("shop").reduce("shops", all({ total: sum("price"), latest: max("day") }));
        shops.mapValues((shop) => expectTypeOf(shop).toEqualTypeOf<{ total: number; latest: string }>());
        const latest = rows.total("latest", all([max("day"), distinct("weight"), all({ n: count() })]));
        expectTypeOf(latest).toEqualTypeOf<Value<[string, number[], { n: number }]>>();
        // @ts-expect-error: a text has no sum.
        rows.total("days", all({ total: sum("day") }));
        // @ts-expect-error: no such field.
        rows.total("misspelt", max("wieght"));
        return { shops, latest };
      },
    });
  });
});
