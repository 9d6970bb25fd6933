/** Top supplier: the suppliers with the highest revenue of a quarter. */
import { definePipeline, max, sum } from "fanfold";
import { lineitem, netPrice, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q15",
  inputs: { lineitem, supplier },
  plan({ lineitem, supplier }) {
    const revenues = lineitem
      .filter((row) => row.l_shipdate >= new Date("1996-01-01") && row.l_shipdate < new Date("1996-04-01"))
      .groupBy("l_suppkey", { total_revenue: sum(netPrice) });
    const highest = revenues.total("highest", max("total_revenue"));
    const best = revenues.filter((row, { highest }) => row.total_revenue === highest, { highest });
    const answer = supplier
      .joinOn(best.broadcast(), { s_suppkey: "l_suppkey" })
      .select("s_suppkey", "s_name", "s_address", "s_phone", "total_revenue")
      .orderBy("s_suppkey");
    return { answer };
  },
});
