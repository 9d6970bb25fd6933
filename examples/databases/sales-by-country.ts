/** Orders of a PostgreSQL table by the countries of a file, as a table that each run replaces at once. */
import { count, csv, definePipeline, sum } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";

export default definePipeline({
  name: "sales-by-country",
  inputs: {
    orders: postgres({ table: "orders", fields: { customer: "int32", cents: "int32" } }),
    customers: csv({ fields: { id: "int32", country: "string" } }),
  },
  plan: ({ orders, customers }) => ({
    countries: orders
      .joinOn(customers, { customer: "id" })
      .groupBy("country", { orders: count(), cents: sum("cents") })
      .write(
        postgresSink({
          table: "sales_by_country",
          create: { country: "text PRIMARY KEY", orders: "bigint", cents: "bigint" },
          replace: true,
        }),
      ),
  }),
});
