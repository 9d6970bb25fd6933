/** Parts and suppliers: how many suppliers without complaints offer each kind of part. */
import { countDistinct, definePipeline } from "fanfold";
import { part, partsupp, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q16",
  inputs: { part, partsupp, supplier },
  plan({ part, partsupp, supplier }) {
    const criticized = supplier.filter((row) => /Customer.*Complaints/.test(row.s_comment));
    const answer = part
      .filter((row) => row.p_brand !== "Brand#45" && !row.p_type.startsWith("MEDIUM POLISHED"))
      .filter((row) => [49, 14, 23, 45, 19, 3, 36, 9].includes(row.p_size))
      .joinOn(partsupp, { p_partkey: "ps_partkey" })
      .joinOn(criticized.broadcast(), { ps_suppkey: "s_suppkey" }, "anti")
      .groupBy(["p_brand", "p_type", "p_size"], { supplier_cnt: countDistinct("ps_suppkey") })
      .orderBy(["-supplier_cnt", "p_brand", "p_type", "p_size"]);
    return { answer };
  },
});
