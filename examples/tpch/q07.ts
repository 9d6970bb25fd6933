/** Volume shipping: the value of goods shipped between France and Germany, by direction and year. */
import { definePipeline, sum } from "fanfold";
import { customer, lineitem, nation, netPrice, orders, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q07",
  inputs: { customer, orders, lineitem, supplier, nation },
  plan({ customer, orders, lineitem, supplier, nation }) {
    const nations = nation.filter((row) => ["FRANCE", "GERMANY"].includes(row.n_name));
    const from = nations.map((row) => ({ s_nationkey: row.n_nationkey, supp_nation: row.n_name }));
    const to = nations.map((row) => ({ c_nationkey: row.n_nationkey, cust_nation: row.n_name }));
    const answer = lineitem
      .withFields({ l_year: (row) => row.l_shipdate.getUTCFullYear() })
      .filter((row) => row.l_year === 1995 || row.l_year === 1996)
      .joinOn(supplier.joinOn(from.broadcast(), "s_nationkey"), { l_suppkey: "s_suppkey" })
      .joinOn(orders, { l_orderkey: "o_orderkey" })
      .joinOn(customer.joinOn(to.broadcast(), "c_nationkey"), { o_custkey: "c_custkey" })
      .filter((row) => row.supp_nation !== row.cust_nation)
      .groupBy(["supp_nation", "cust_nation", "l_year"], { revenue: sum(netPrice) })
      .orderBy(["supp_nation", "cust_nation", "l_year"]);
    return { answer };
  },
});
