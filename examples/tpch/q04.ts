/** Order priority checking: the orders of a quarter that had a late item, by priority. */
import { count, definePipeline } from "fanfold";
import { lineitem, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q04",
  inputs: { orders, lineitem },
  plan({ orders, lineitem }) {
    const late = lineitem.filter((row) => row.l_commitdate < row.l_receiptdate);
    const answer = orders
      .filter((row) => row.o_orderdate >= new Date("1993-07-01") && row.o_orderdate < new Date("1993-10-01"))
      .joinOn(late, { o_orderkey: "l_orderkey" }, "semi")
      .groupBy("o_orderpriority", { order_count: count() })
      .orderBy("o_orderpriority");
    return { answer };
  },
});
