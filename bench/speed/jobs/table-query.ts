/** A query on Parquet with the usual table steps. The build runs it to record V8's compiled code for them. */
import { count, definePipeline, mean, parquet, sum } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-table-query",
  inputs: { sales: parquet({ fields: { id: "number", shop: "string", day: "string", price: "number" } }) },
  plan({ sales }) {
    const shops = sales
      .filter((row) => row.price > 1 && row.day >= "2024-01-01")
      .groupBy("shop", { usual: mean("price"), sales: count() });
    const totals = sales.groupBy(["id", "shop"], { total: sum((row) => row.price * 2) });
    const answer = sales
      .select("id", "day")
      .joinOn(totals, "id")
      .joinOn(shops.broadcast(), "shop")
      .map((row) => ({ ...row, excess: row.total - row.usual }))
      .orderBy(["-excess", "id"]);
    return { answer, first: answer.limit(10) };
  },
});
