import { all, count, csv, definePipeline, max, mean, min, sum, tsv } from "fanfold";

/** Tables of several aggregates, by each way to write them. */
export default definePipeline({
  name: "shop-figures",
  inputs: { sales: csv({ fields: { shop: "string", day: "string", price: "number" } }) },
  plan({ sales }) {
    const prices = sales.keyBy("shop", "price");
    const byName = prices.reduce("by name", all({ min: min(), mean: mean(), max: max() }));
    const byPlace = prices.reduce("by place", all([count(), sum()]));
    const latest = sales.total("latest", all({ latest: max("day"), revenue: sum("price") }));
    const dearest = sales.keyBy("shop").reduce("dearest", all({ most: max("price"), n: count() }));
    const shares = prices
      .join("with dearest", dearest)
      .map(([shop, [price, { most, n }]]) => ({ shop, share: price / most, n }));
    return {
      byName: byName.write(csv({ columns: ["key", "min", "mean", "max"] })),
      byPlace: byPlace.write(tsv()),
      counts: prices.reduce("counts", count()).write(csv()),
      latest,
      shares: shares.write(csv({ columns: ["shop", "share", "n"] })),
    };
  },
});
