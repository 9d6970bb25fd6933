/** Groups and joins by columns that Parquet stores as dictionaries, and writes the results as columns. */
import { count, csv, definePipeline, jsonLines, max, mean, parquet, sum } from "fanfold";

export default definePipeline({
  name: "dictionaries",
  inputs: {
    sales: parquet({
      fields: { id: "int32", shop: "string?", item: "int32?", day: "date", price: "number?" },
    }),
    days: parquet({ fields: { id: "int32", day: "date" } }),
    shops: parquet({ fields: { shop: "string", town: "string?", floor: "int32" } }),
  },
  plan({ sales, days, shops }) {
    const placed = sales.joinOn(shops.broadcast(), "shop", "left");
    const moved = days.filter(({ day, id }) => (id % 3 === 0 ? day.setUTCFullYear(2001) > 0 : true));
    const figures = { n: count(), total: sum("price"), mean: mean("price"), last: max("id") };
    return {
      placed: placed.withFields({ twice: ({ id }) => 2 * id }).write(parquet()),
      cheap: placed
        .select("id", "town", "price")
        .filter(({ price }) => (price ?? 0) < 5)
        .write(csv()),
      moved: moved.write(parquet()),
      byItem: sales.groupBy(["shop", "item"], figures).write(jsonLines()),
      byTown: placed.groupBy(["town", "day"], figures).write(parquet()),
    };
  },
});
