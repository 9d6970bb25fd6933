/** Forecasting revenue change: what some discounts on small quantities cost in a year. */
import { definePipeline, sum } from "fanfold";
import { lineitem } from "./tables.js";

export default definePipeline({
  name: "tpch-q06",
  inputs: { lineitem },
  plan: ({ lineitem }) => ({
    answer: lineitem
      .filter((row) => row.l_shipdate.getUTCFullYear() === 1994 && row.l_quantity < 24)
      .filter((row) => row.l_discount >= 0.05 && row.l_discount <= 0.07)
      .groupBy([], { revenue: sum((row) => row.l_extendedprice * row.l_discount) }),
  }),
});
