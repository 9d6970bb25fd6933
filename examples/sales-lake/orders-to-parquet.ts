/** Rewrites orders from CSV as Parquet files: smaller, typed, and read by column. */
import { csv, definePipeline, parquet } from "fanfold";

const fields = { customer: "int32", day: "date", cents: "int32" } as const;

export default definePipeline({
  name: "orders-to-parquet",
  inputs: { orders: csv({ fields: { customer: "int32", day: "string", cents: "int32" } }) },
  plan: ({ orders }) => ({
    orders: orders.withFields({ day: ({ day }) => new Date(day) }).write(parquet({ fields })),
  }),
});
