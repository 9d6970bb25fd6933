import { arrow, definePipeline, inFolders, jsonLines, parquet } from "fanfold";

/** Copies rows of undeclared fields to each kind of typed table. */
export default definePipeline({
  name: "sparse-rows",
  inputs: { rows: jsonLines<{ hour: string }>() },
  plan({ rows }) {
    const timed = rows.map((row) => ({ ...row, hour: new Date(row.hour) }));
    return {
      flat: timed.write(parquet()),
      hours: timed.write(inFolders(["hour"], parquet())),
      feather: timed.write(arrow({ compression: "lz4" })),
    };
  },
});
