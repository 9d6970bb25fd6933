/** National market share: Brazil's share of the American market for one type of part, by year. */
import { definePipeline, sum } from "fanfold";
import { customer, lineitem, nation, netPrice, orders, part, region, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q08",
  inputs: { customer, orders, lineitem, part, supplier, nation, region },
  plan({ customer, orders, lineitem, part, supplier, nation, region }) {
    const america = region.filter((row) => row.r_name === "AMERICA");
    const markets = nation.joinOn(america.broadcast(), { n_regionkey: "r_regionkey" });
    const buyers = customer.joinOn(markets.broadcast(), { c_nationkey: "n_nationkey" });
    const parts = part.filter((row) => row.p_type === "ECONOMY ANODIZED STEEL");
    const answer = lineitem
      .joinOn(parts.broadcast(), { l_partkey: "p_partkey" }, "semi")
      .joinOn(orders, { l_orderkey: "o_orderkey" })
      .withFields({ o_year: (row) => row.o_orderdate.getUTCFullYear() })
      .filter((row) => row.o_year === 1995 || row.o_year === 1996)
      .joinOn(buyers, { o_custkey: "c_custkey" }, "semi")
      .joinOn(supplier, { l_suppkey: "s_suppkey" })
      .joinOn(nation.broadcast(), { s_nationkey: "n_nationkey" })
      .groupBy("o_year", {
        brazil: sum((row) => (row.n_name === "BRAZIL" ? netPrice(row) : 0)),
        total: sum(netPrice),
      })
      .map(({ o_year, brazil, total }) => ({ o_year, mkt_share: brazil / total }))
      .orderBy("o_year");
    return { answer };
  },
});
