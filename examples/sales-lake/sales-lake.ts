/**
 * Sales by day and country, from where the data lives: orders are Parquet files on S3, customers a table of PostgreSQL. The result is a
 * table in folders, such as `date=2026-12-21/country=de/`, which DuckDB and Spark read as well. Totals by country go to
 * PostgreSQL in the same commit.
 *
 *     fanfold run sales-lake.ts --input orders=s3://shop/orders --out s3://shop/report
 */
import { definePipeline, inFolders, parquet, sum } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";

export default definePipeline({
  name: "sales-lake",
  inputs: {
    orders: parquet({ fields: { customer: "int32", day: "date", cents: "int32" } }),
    customers: postgres({ table: "customers", fields: { id: "int32", country: "string" } }),
  },
  plan({ orders, customers }) {
    const sales = orders
      .joinOn(customers, { customer: "id" })
      .withFields({ date: ({ day }) => day })
      .groupBy(["date", "country"], { cents: sum("cents") });
    const table = parquet({ fields: { date: "date", country: "string", cents: "bigint" } });
    const totals = postgresSink({
      table: "totals",
      create: { country: "text", cents: "bigint" },
      columns: ["country", "cents"],
      replace: true,
    });
    return {
      sales: sales.write(inFolders(["date", "country"], table)),
      totals: sales.groupBy("country", { cents: sum("cents") }).write(totals),
    };
  },
});
