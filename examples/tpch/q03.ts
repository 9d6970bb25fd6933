/** Shipping priority: the ten most valuable orders that were not yet shipped. */
import { definePipeline, sum } from "fanfold";
import { customer, lineitem, netPrice, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q03",
  inputs: { customer, orders, lineitem },
  plan({ customer, orders, lineitem }) {
    const builders = customer.filter((row) => row.c_mktsegment === "BUILDING");
    const placed = orders
      .filter((row) => row.o_orderdate < new Date("1995-03-15"))
      .joinOn(builders, { o_custkey: "c_custkey" }, "semi");
    const answer = lineitem
      .filter((row) => row.l_shipdate > new Date("1995-03-15"))
      .joinOn(placed, { l_orderkey: "o_orderkey" })
      .groupBy(["l_orderkey", "o_orderdate", "o_shippriority"], { revenue: sum(netPrice) })
      .orderBy(["-revenue", "o_orderdate"])
      .limit(10);
    return { answer };
  },
});
