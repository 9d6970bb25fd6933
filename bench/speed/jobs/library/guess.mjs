// Prints the milliseconds of one query in a new process, and its answer. Arguments: the file, and "guessed" or "declared".
import { csv, from, guess, jsonLines, sum } from "fanfold";

const [path, way] = process.argv.slice(2);
const declared = (path.endsWith(".csv") ? csv : jsonLines)({ fields: { shop: "int32", cents: "int32" } });
const started = performance.now();
const rows = await from(path, way === "guessed" ? guess() : declared)
  .groupBy("shop", { cents: sum("cents") })
  .toArray();
console.log(JSON.stringify([performance.now() - started, rows]));
