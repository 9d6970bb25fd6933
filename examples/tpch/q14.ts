/** Promotion effect: the percentage of a month's revenue that came from promoted parts. */
import { definePipeline, sum } from "fanfold";
import { lineitem, netPrice, part } from "./tables.js";

export default definePipeline({
  name: "tpch-q14",
  inputs: { lineitem, part },
  plan: ({ lineitem, part }) => ({
    answer: lineitem
      .filter((row) => row.l_shipdate >= new Date("1995-09-01") && row.l_shipdate < new Date("1995-10-01"))
      .joinOn(part, { l_partkey: "p_partkey" })
      .groupBy([], {
        promoted: sum((row) => (row.p_type.startsWith("PROMO") ? netPrice(row) : 0)),
        total: sum(netPrice),
      })
      .map(({ promoted, total }) => ({ promo_revenue: (100 * promoted) / total })),
  }),
});
