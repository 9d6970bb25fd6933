/**
 * Takes as long a record as `LIMP_MS` says, in the environment of the worker; throws where `BROKEN` is set. Where `GATE`
 * is, a process's records after the tenth wait until there is such a file.
 */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { defineJob, type Emit, sum, textLines, tsv } from "fanfold";

const pauseMs = Number(process.env["LIMP_MS"] ?? 10);

const gate = process.env["GATE"];
const recordsBeforeGate = 10;
let records = 0;

export default defineJob({
  name: "limping",
  input: textLines(),
  async map(line, emit: Emit<string, number>, context) {
    if (process.env["BROKEN"] !== undefined) throw new Error("no such device");
    await sleep(pauseMs);
    records += 1;
    while (gate !== undefined && records > recordsBeforeGate && !existsSync(gate)) await sleep(pauseMs);
    context.log.info(`a record in process ${process.pid}`);
    emit(line.split(" ")[0] ?? "", 1);
  },
  reduce: sum(),
  output: tsv(),
});
