/** The greatest reading of each station, by a built-in mapper on declared fields. */
import { csv, defineJob, keyBy, max, pick, tsv } from "fanfold";

const fields = { station: "string", degrees: "number" } as const;

// biome-ignore lint/style/noDefaultExport: a job is its file's default export.
export default defineJob({
  name: "bench-csv-kernel",
  input: csv({ delimiter: ";", header: ["station", "degrees"], fields, multiline: false }),
  map: keyBy("station", pick("degrees")),
  reduce: max(),
  output: tsv(),
});
