/** Notes each run of a map task. After the first four, tasks wait for the file `go`. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { defineJob, type Emit, sum, textLines, tsv } from "fanfold";

export default defineJob({
  name: "noted-maps",
  input: textLines(),
  async map(line, emit: Emit<string, number>, { params }) {
    const dir = String(params["dir"]);
    const waits = readFileSync(`${dir}/notes`, "utf8").split("\n").length > 4;
    appendFileSync(`${dir}/notes`, `${line}${waits ? " waits" : ""}\n`);
    while (waits && !existsSync(`${dir}/go`)) await sleep(5);
    emit("tasks", 1);
  },
  reduce: sum(),
  output: tsv(),
});
