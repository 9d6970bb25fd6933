/** `fanfold cluster check`: tests that all workers share a path, agree on the time and reach each other. */

import { FanfoldError } from "@fanfold/job";
import type { CheckedWorker } from "@fanfold/protocol";
import { resolveLocation } from "@fanfold/stores";
import type { JobCommandOptions } from "../commands/jobs.js";
import { ask } from "../connection/ask-leader.js";
import { columns } from "../display/columns.js";
import { printJson } from "../display/json-answer.js";
import { printWarning } from "../display/print-warning.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { ExitError } from "../exit-codes.js";

export async function checkCluster(given: string, options: JobCommandOptions): Promise<void> {
  const path = resolveLocation(given);
  const result = await ask(options, (client) => client.request({ type: "checkCluster", path }));
  if (result.type !== "checked")
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${result.type}.`);
  const { problems, workers } = result.check;
  if (options.json) printJson({ path, ok: problems.length === 0, problems, workers });
  else {
    const table =
      workers.length === 0
        ? []
        : [columns(["WORKER", "FILES", "BYTES", "WRITABLE", "CLOCK"], workers.map(rowOf)), ""];
    const verdict =
      problems.length === 0
        ? [`ok: all workers see the same files at ${path}, their clocks agree, and they can reach each other`]
        : problems.map((text) => `problem: ${text}`);
    process.stdout.write(`${terminalSafe([...table, ...verdict].join("\n"))}\n`);
  }
  if (workers.length > 0 && workers.every(({ files }) => files === 0))
    printWarning({
      code: "SETUP_PROBLEM",
      text: `no worker sees a file at ${path}. That is fine for an output; for an input, check the path and the mounts.`,
    });
  if (problems.length > 0) throw new ExitError(1, "The check found problems.", { isTold: true });
}

function rowOf({ workerId, files, bytes, isWritable, clockSkewMs }: CheckedWorker): string[] {
  const clock =
    clockSkewMs === null ? "-" : `${clockSkewMs < 0 ? "" : "+"}${(clockSkewMs / 1_000).toFixed(1)} s`;
  return [
    workerId,
    String(files ?? "-"),
    String(bytes ?? "-"),
    isWritable === null ? "-" : isWritable ? "yes" : "no",
    clock,
  ];
}
