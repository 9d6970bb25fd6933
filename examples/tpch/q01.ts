/** Pricing summary: quantities and prices of shipped items, by their status. */
import { count, definePipeline, mean, sum } from "fanfold";
import { lineitem, netPrice } from "./tables.js";

export default definePipeline({
  name: "tpch-q01",
  inputs: { lineitem },
  plan: ({ lineitem }) => ({
    answer: lineitem
      .filter((row) => row.l_shipdate <= new Date("1998-09-02"))
      .groupBy(["l_returnflag", "l_linestatus"], {
        sum_qty: sum("l_quantity"),
        sum_base_price: sum("l_extendedprice"),
        sum_disc_price: sum(netPrice),
        sum_charge: sum((row) => netPrice(row) * (1 + row.l_tax)),
        avg_qty: mean("l_quantity"),
        avg_price: mean("l_extendedprice"),
        avg_disc: mean("l_discount"),
        count_order: count(),
      })
      .orderBy(["l_returnflag", "l_linestatus"]),
  }),
});
