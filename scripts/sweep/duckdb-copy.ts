import { renameSync } from "node:fs";
import { type DuckDBConnection, DuckDBInstance } from "@duckdb/node-api";
import type { Draws } from "./draws.js";

const settings = { threads: "1", autoinstall_known_extensions: "false", autoload_known_extensions: "false" };
let connection: DuckDBConnection | undefined;

/** Lets DuckDB write a Parquet file again, with its own encodings and statistics. */
export async function copyWithDuckdb(file: string, draws: Draws): Promise<void> {
  connection ??= await (await DuckDBInstance.create(":memory:", settings)).connect();
  const options = draws.one([
    "",
    ", DICTIONARY_SIZE_LIMIT 0",
    ", DICTIONARY_SIZE_LIMIT 0",
    ", PARQUET_VERSION V2",
  ]);
  const path = file.replaceAll("'", "''");
  await connection.run(
    `COPY (FROM read_parquet('${path}')) TO '${path}.new' (FORMAT parquet, ROW_GROUP_SIZE 2048${options})`,
  );
  renameSync(`${file}.new`, file);
}
