import { type Warning, warningLine } from "@fanfold/job";
import { terminalSafe } from "./terminal-safe.js";

export function printWarning(warning: Warning): void {
  process.stderr.write(`${terminalSafe(warningLine(warning))}\n`);
}
