/** Loads `in` into the table `t`, and keeps old versions for an hour. */
import { delta, from, jsonLines, newFiles } from "fanfold";

const fields = { id: "int32" };
const table = delta({ fields, compact: true, vacuum: "1h" });
await from("in", newFiles(jsonLines({ fields }))).save("t", table, { mode: "append" });
