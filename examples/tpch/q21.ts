/** Suppliers who kept orders waiting: those in Saudi Arabia who were the only late one of an order's several suppliers. */
import { count, countDistinct, definePipeline } from "fanfold";
import { lineitem, nation, orders, supplier } from "./tables.js";

export default definePipeline({
  name: "tpch-q21",
  inputs: { orders, lineitem, supplier, nation },
  plan({ orders, lineitem, supplier, nation }) {
    const saudiArabia = nation.filter((row) => row.n_name === "SAUDI ARABIA");
    const suppliers = supplier.joinOn(saudiArabia.broadcast(), { s_nationkey: "n_nationkey" });
    const finished = orders.filter((row) => row.o_orderstatus === "F");
    const items = lineitem.withFields({
      lateSupplier: (row) => (row.l_receiptdate > row.l_commitdate ? row.l_suppkey : undefined),
    });
    const heldUpByOne = items
      .groupBy("l_orderkey", { all: countDistinct("l_suppkey"), late: countDistinct("lateSupplier") })
      .filter((row) => row.all > 1 && row.late === 1);
    const answer = items
      .joinOn(suppliers.broadcast(), { lateSupplier: "s_suppkey" })
      .joinOn(heldUpByOne, "l_orderkey", "semi")
      .joinOn(finished, { l_orderkey: "o_orderkey" }, "semi")
      .groupBy("s_name", { numwait: count() })
      .orderBy(["-numwait", "s_name"])
      .limit(100);
    return { answer };
  },
});
