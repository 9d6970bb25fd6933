import { csv, definePipeline, inFolders, jsonLines } from "fanfold";

/** Copies rows of undeclared fields to CSV. */
export default definePipeline({
  name: "sparse-csv",
  inputs: { rows: jsonLines<{ day: number }>() },
  plan: ({ rows }) => ({ flat: rows.write(csv()), days: rows.write(inFolders(["day"], csv())) }),
});
