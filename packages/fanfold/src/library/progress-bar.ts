import type { AttemptProgress } from "@fanfold/dataflow";
import type { Stage } from "@fanfold/job";
import { visibleText } from "@fanfold/job";

const cells = 20;
const clearLine = "\r\u001b[K";

/** One line on standard error, which must be a terminal. */
export class ProgressBar {
  readonly #stages: number;

  constructor(stages: number) {
    this.#stages = stages;
  }

  show({ id, name = "" }: Stage, { bytesIn, bytesTotal, recordsIn }: AttemptProgress): void {
    const share = (id + (bytesTotal > 0 ? Math.min(1, bytesIn / bytesTotal) : 0)) / this.#stages;
    const bar = "#".repeat(Math.round(share * cells)).padEnd(cells, "-");
    const line = `[${bar}] ${visibleText(name)}: ${recordsIn.toLocaleString("en")} rows`;
    // A line that wraps could not be erased.
    process.stderr.write(clearLine + line.slice(0, (process.stderr.columns || 80) - 1));
  }

  clear(): void {
    process.stderr.write(clearLine);
  }
}
