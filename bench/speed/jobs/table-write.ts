/** Converts CSV to Parquet. The build runs it to record V8's compiled code, and `table-query.ts` on its output. */
import { csv, definePipeline, parquet } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a pipeline is its file's default export.
export default definePipeline({
  name: "bench-table-write",
  inputs: {
    sales: csv({
      header: ["id", "shop", "day", "price"],
      fields: { id: "int32", shop: "string", day: "date", price: "number" },
    }),
  },
  plan: ({ sales }) => ({ sales: sales.write(parquet()) }),
});
