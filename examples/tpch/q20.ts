/** Potential part promotion: suppliers in Canada who hold more of a forest part than half of what they shipped in a year. */
import { definePipeline, sum } from "fanfold";
import { lineitem, nation, part, partsupp, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q20",
  inputs: { lineitem, part, partsupp, supplier, nation },
  plan({ lineitem, part, partsupp, supplier, nation }) {
    const canada = nation.filter((row) => row.n_name === "CANADA");
    const forest = part.filter((row) => row.p_name.startsWith("forest"));
    const excess = lineitem
      .filter((row) => row.l_shipdate.getUTCFullYear() === 1994)
      .joinOn(forest.broadcast(), { l_partkey: "p_partkey" }, "semi")
      .groupBy(["l_partkey", "l_suppkey"], { shipped: sum("l_quantity") })
      .joinOn(partsupp, { l_partkey: "ps_partkey", l_suppkey: "ps_suppkey" })
      .filter((row) => row.ps_availqty > row.shipped / 2);
    const answer = supplier
      .joinOn(canada.broadcast(), { s_nationkey: "n_nationkey" }, "semi")
      .joinOn(excess, { s_suppkey: "l_suppkey" }, "semi")
      .select("s_name", "s_address")
      .orderBy("s_name");
    return { answer };
  },
});
