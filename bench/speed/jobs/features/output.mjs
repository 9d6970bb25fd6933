import { parquet } from "fanfold";

/** Returns the outputs of a feature, for a job or for `saveAll`. */
export function outputsOf({ rows, output, writes = "parquet" }, size, given) {
  const chain = rows(size, given);
  return { rows: output?.(chain) ?? (writes === "parquet" ? chain.write(parquet()) : chain) };
}
