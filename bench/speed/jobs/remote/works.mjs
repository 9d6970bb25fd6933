/** The works of `pnpm bench remote`. Each returns its rows and, if they are a table to save, its writer. */
import { count, delta, from, inFolders, parquet, sum } from "fanfold";

const lake = (path) => from(`s3://lake/${path}`);
const totals = (rows, key = "shop") => rows.groupBy(key, { amount: sum("amount") });

export const works = {
  "small-files": () => [totals(lake("small"))],
  "gzip-files": () => [totals(lake("logs"))],
  limit: () => [lake("logs").limit(5)],
  "long-listing": () => [lake("tree").limit(5)],
  "two-columns": () => [totals(lake("columns"))],
  count: () => [lake("vectors").groupBy([], { amount: count() })],
  "two-folders": () => [totals(lake("days").filter((row) => row.day >= "d0803" && row.day <= "d0804"))],
  "delta-read": () => [totals(lake("commits"))],
  "small-join": () => [totals(lake("hours").joinOn(lake("towns.csv"), "shop"), "town")],
  "large-csv": () => [totals(lake("large.csv"))],
  "few-rows": () => [lake("few.csv"), parquet()],
  "delta-append": () => [
    lake("few.csv"),
    delta({ fields: { shop: "string", amount: "int32", note: "string" } }),
  ],
  convert: () => [lake("hours"), parquet()],
  "large-output": () => [lake("large.csv"), parquet()],
  "partitioned-output": () => [lake("hours"), inFolders(["shop"], parquet())],
};
