/** Shipping modes: items that were shipped in time but arrived late, by mode and the priority of their orders. */
import { count, definePipeline } from "fanfold";
import { lineitem, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q12",
  inputs: { orders, lineitem },
  plan: ({ orders, lineitem }) => ({
    answer: lineitem
      .filter(
        (row) => ["MAIL", "SHIP"].includes(row.l_shipmode) && row.l_receiptdate.getUTCFullYear() === 1994,
      )
      .filter((row) => row.l_shipdate < row.l_commitdate && row.l_commitdate < row.l_receiptdate)
      .joinOn(orders, { l_orderkey: "o_orderkey" })
      .withFields({ isHigh: (row) => ["1-URGENT", "2-HIGH"].includes(row.o_orderpriority) })
      .groupBy("l_shipmode", {
        high_line_count: count((row) => row.isHigh),
        low_line_count: count((row) => !row.isHigh),
      })
      .orderBy("l_shipmode"),
  }),
});
