/** Customer distribution: how many customers have no order, one order, two orders and so on. */
import { count, definePipeline } from "fanfold";
import { customer, orders } from "./tables.js";

export default definePipeline({
  name: "tpch-q13",
  inputs: { customer, orders },
  plan({ customer, orders }) {
    const ordinary = orders.filter((row) => !/special.*requests/.test(row.o_comment));
    const answer = customer
      .joinOn(ordinary, { c_custkey: "o_custkey" }, "left")
      .groupBy("c_custkey", { c_count: count((row) => row.o_orderkey !== undefined) })
      .groupBy("c_count", { custdist: count() })
      .orderBy(["-custdist", "-c_count"]);
    return { answer };
  },
});
