/** Local supplier volume: revenue in each nation of Asia where customer and supplier are both of that nation. */
import { definePipeline, sum } from "fanfold";
import { customer, lineitem, nation, netPrice, orders, region, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q05",
  inputs: { customer, orders, lineitem, supplier, nation, region },
  plan({ customer, orders, lineitem, supplier, nation, region }) {
    const asia = region.filter((row) => row.r_name === "ASIA");
    const nations = nation.joinOn(asia.broadcast(), { n_regionkey: "r_regionkey" });
    const answer = orders
      .filter((row) => row.o_orderdate.getUTCFullYear() === 1994)
      .joinOn(customer, { o_custkey: "c_custkey" })
      .joinOn(nations.broadcast(), { c_nationkey: "n_nationkey" })
      .joinOn(lineitem, { o_orderkey: "l_orderkey" })
      .joinOn(supplier, { l_suppkey: "s_suppkey", c_nationkey: "s_nationkey" }, "semi")
      .groupBy("n_name", { revenue: sum(netPrice) })
      .orderBy("-revenue");
    return { answer };
  },
});
