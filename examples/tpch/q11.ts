/** Important stock: the parts that make up over 0.01 % of the value of the stock in Germany. */
import { definePipeline, sum } from "fanfold";
import { nation, partsupp, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q11",
  inputs: { partsupp, supplier, nation },
  plan({ partsupp, supplier, nation }) {
    const germany = nation.filter((row) => row.n_name === "GERMANY");
    const suppliers = supplier.joinOn(germany.broadcast(), { s_nationkey: "n_nationkey" });
    const stock = partsupp
      .joinOn(suppliers, { ps_suppkey: "s_suppkey" }, "semi")
      .groupBy("ps_partkey", { value: sum((row) => row.ps_supplycost * row.ps_availqty) });
    const total = stock.total("all stock", sum("value"));
    return {
      answer: stock
        .filter((row, { total }) => row.value > total * 0.0001, { total })
        .orderBy(["-value", "ps_partkey"]),
    };
  },
});
