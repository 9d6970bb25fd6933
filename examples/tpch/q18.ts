/** Large volume customers: the hundred most valuable orders of more than 300 units. */
import { definePipeline, sum } from "fanfold";
import { customer, lineitem, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q18",
  inputs: { customer, orders, lineitem },
  plan: ({ customer, orders, lineitem }) => ({
    answer: lineitem
      .groupBy("l_orderkey", { quantity: sum("l_quantity") })
      .filter((row) => row.quantity > 300)
      .joinOn(orders, { l_orderkey: "o_orderkey" })
      .joinOn(customer, { o_custkey: "c_custkey" })
      .select("c_name", "c_custkey", "o_orderkey", "o_orderdate", "o_totalprice", "quantity")
      .orderBy(["-o_totalprice", "o_orderdate"])
      .limit(100),
  }),
});
