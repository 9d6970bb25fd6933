import { from } from "fanfold";
import { duckdb } from "fanfold/duckdb";
import { fields, summarized } from "./formats.mjs";

export const features = {
  "read-duckdb": summarized(() => from(duckdb({ query: "FROM 'sales/*.parquet'", fields }))),
};
