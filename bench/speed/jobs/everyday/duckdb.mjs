// DuckDB has only the works on files.
import { DuckDBInstance } from "@duckdb/node-api";

const totals = (rows, key = "shop") =>
  `SELECT ${key}, count(*) n, sum(cents)::BIGINT total FROM ${rows} GROUP BY ALL`;
const copy =
  (query, extension = "jsonl") =>
  async () => {
    const instance = await DuckDBInstance.create(":memory:", {
      threads: "1",
      autoinstall_known_extensions: "false",
    });
    await (await instance.connect()).run(
      `COPY (${query}) TO 'out.${extension}' ${extension === "json" ? "(ARRAY)" : ""}`,
    );
  };

export const works = {
  "csv-group": copy(totals("'sales.csv' WHERE cents > 500")),
  "csv-plain": copy(totals("'sales.csv'", "kind")),
  "csv-dates": copy(totals("'sales.csv'", "month(day) - 1 AS month")),
  "csv-gzip": copy(totals("'sales.csv.gz'")),
  "csv-to-jsonl": copy("FROM 'sales.csv'"),
  "csv-to-json": copy("FROM 'sales.csv' WHERE kind <> 'gift'", "json"),
  "csv-dedupe": copy("SELECT DISTINCT ON (user) * FROM 'sales.csv' ORDER BY id", "csv"),
  "csv-sort-top": copy("SELECT id, cents FROM 'sales.csv' ORDER BY cents DESC, id LIMIT 10"),
  "csv-pivot": copy("PIVOT 'sales.csv' ON kind IN ('card', 'cash', 'gift') USING sum(cents) GROUP BY day"),
  "csv-sort": copy("FROM 'sales.csv' ORDER BY cents, id", "csv"),
  "csv-join": copy(totals("'sales.csv' JOIN 'shops.csv' USING (shop)", "town")),
  "csv-window": copy(
    totals("(SELECT shop, sum(cents) OVER (PARTITION BY shop ORDER BY id) cents FROM 'sales.csv')"),
  ),
  "jsonl-group": copy(totals("'events.jsonl' WHERE device.version > 2")),
  "jsonl-to-csv": copy("SELECT id, user, cents, note FROM 'events.jsonl'", "csv"),
  "json-group": copy(totals("'events.json'")),
  "wide-copy": copy("FROM 'wide-10.csv' WHERE c0 > 0", "csv"),
  "small-files": copy(totals("'small-10/*.csv'")),
};
