/** Minimum cost supplier: who in Europe offers each brass part of size 15 at the lowest cost. */
import { definePipeline, min } from "fanfold";
import { nation, part, partsupp, region, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q02",
  inputs: { part, partsupp, supplier, nation, region },
  plan({ part, partsupp, supplier, nation, region }) {
    const europe = region.filter((row) => row.r_name === "EUROPE");
    const parts = part.filter((row) => row.p_size === 15 && row.p_type.endsWith("BRASS"));
    const offers = partsupp
      .joinOn(parts.broadcast(), { ps_partkey: "p_partkey" })
      .joinOn(supplier, { ps_suppkey: "s_suppkey" })
      .joinOn(nation.broadcast(), { s_nationkey: "n_nationkey" })
      .joinOn(europe.broadcast(), { n_regionkey: "r_regionkey" }, "semi");
    const lowest = offers.groupBy("ps_partkey", { ps_supplycost: min("ps_supplycost") });
    const answer = offers
      .joinOn(lowest, ["ps_partkey", "ps_supplycost"], "semi")
      .select("s_acctbal", "s_name", "n_name", "p_partkey", "p_mfgr", "s_address", "s_phone", "s_comment")
      .orderBy(["-s_acctbal", "n_name", "s_name", "p_partkey"])
      .limit(100);
    return { answer };
  },
});
