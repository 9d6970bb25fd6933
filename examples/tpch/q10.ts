/** Returned items: the twenty customers who returned the most of a quarter's orders, by value. */
import { definePipeline, sum } from "fanfold";
import { customer, lineitem, nation, netPrice, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q10",
  inputs: { customer, orders, lineitem, nation },
  plan({ customer, orders, lineitem, nation }) {
    const quarter = orders.filter(
      (row) => row.o_orderdate >= new Date("1993-10-01") && row.o_orderdate < new Date("1994-01-01"),
    );
    const answer = lineitem
      .filter((row) => row.l_returnflag === "R")
      .joinOn(quarter, { l_orderkey: "o_orderkey" })
      .groupBy("o_custkey", { revenue: sum(netPrice) })
      .joinOn(customer, { o_custkey: "c_custkey" })
      .joinOn(nation.broadcast(), { c_nationkey: "n_nationkey" })
      .select("c_custkey", "c_name", "revenue", "c_acctbal", "n_name", "c_address", "c_phone", "c_comment")
      .orderBy("-revenue")
      .limit(20);
    return { answer };
  },
});
