/** The greatest reading of each station, from rows of texts. */
import { csv, defineJob, type Emit, max, tsv } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a job is its file's default export.
export default defineJob({
  name: "bench-csv",
  input: csv({ delimiter: ";", header: ["station", "degrees"], multiline: false }),
  map(row, emit: Emit<string, number>) {
    emit(String(row["station"]), Number(row["degrees"]));
  },
  reduce: max(),
  output: tsv(),
});
