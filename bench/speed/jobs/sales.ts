/** Revenue by shop, after a filter that reads two long texts. */
import { csv, definePipeline, sum } from "fanfold";

const fields = { shop: "string", product: "string", payment: "string", cents: "number" } as const;

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-sales",
  inputs: { sales: csv({ fields, header: Object.keys(fields) }) },
  plan: ({ sales }) => ({
    revenue: sales
      .filter((sale) => /juice|water/.test(sale.product) && !sale.payment.startsWith("cash"))
      .groupBy("shop", { cents: sum("cents") }),
  }),
});
