/** Small-quantity orders: the yearly revenue from items of under a fifth of their part's average quantity. */
import { definePipeline, mean, sum } from "fanfold";
import { lineitem, part } from "./tables.js";

export default definePipeline({
  name: "tpch-q17",
  inputs: { lineitem, part },
  plan({ lineitem, part }) {
    const parts = part.filter((row) => row.p_brand === "Brand#23" && row.p_container === "MED BAG");
    const items = lineitem.joinOn(parts.broadcast(), { l_partkey: "p_partkey" }, "semi");
    const answer = items
      .joinOn(items.groupBy("l_partkey", { usual: mean("l_quantity") }), "l_partkey")
      .filter((row) => row.l_quantity < 0.2 * row.usual)
      .groupBy([], { avg_yearly: sum((row) => row.l_extendedprice / 7) });
    return { answer };
  },
});
