import { defineJob, jsonLines, parquet } from "fanfold";

/** Copies rows of undeclared fields to a named output, which can have a folder of its own. */
export default defineJob({
  name: "sparse-output",
  input: jsonLines<object>(),
  map: (row, _emit, context) => context.output("copy").write(row),
  outputs: { copy: parquet() },
});
