/** `fanfold show`: prints the rows of a pipeline's step. */
import { stepRows } from "fanfold";
import { type ClusterOptions, targetOf } from "../connection/target.js";
import { terminalSafe } from "../display/terminal-safe.js";

export interface ShowOptions extends ClusterOptions {
  readonly head?: number;
}

const rowsDefault = 20;

export async function show(jobId: string, step: string, options: ShowOptions): Promise<void> {
  const target = targetOf(options);
  for await (const line of stepRows(jobId, step, { ...target, rows: options.head ?? rowsDefault }))
    process.stdout.write(`${terminalSafe(line)}\n`);
}
