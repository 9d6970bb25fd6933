/** Product type profit: the profit on green parts, by the supplier's nation and by year. */
import { definePipeline, sum } from "fanfold";
import { lineitem, nation, netPrice, orders, part, partsupp, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q09",
  inputs: { orders, lineitem, part, partsupp, supplier, nation },
  plan({ orders, lineitem, part, partsupp, supplier, nation }) {
    const green = part.filter((row) => row.p_name.includes("green"));
    const answer = lineitem
      .joinOn(green, { l_partkey: "p_partkey" }, "semi")
      .joinOn(partsupp, { l_partkey: "ps_partkey", l_suppkey: "ps_suppkey" })
      .joinOn(supplier, { l_suppkey: "s_suppkey" })
      .joinOn(nation.broadcast(), { s_nationkey: "n_nationkey" })
      .joinOn(orders, { l_orderkey: "o_orderkey" })
      .withFields({ nation: (row) => row.n_name, o_year: (row) => row.o_orderdate.getUTCFullYear() })
      .groupBy(["nation", "o_year"], {
        sum_profit: sum((row) => netPrice(row) - row.ps_supplycost * row.l_quantity),
      })
      .orderBy(["nation", "-o_year"]);
    return { answer };
  },
});
