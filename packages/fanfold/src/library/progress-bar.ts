import type { AttemptProgress } from "@fanfold/dataflow";
import { type Stage, visibleText } from "@fanfold/job";

const cells = 20;
const clearLine = "\r\u001b[K";
/** A rate over a shorter time is mostly noise. */
const rateAfterMs = 500;

/**
 * One line on standard error, which must be a terminal. It shows the current stage alone, because the work of the later ones is
 * not known: a grouping may leave them three rows or a billion.
 */
export class ProgressBar {
  readonly #stages: number;
  #current:
    | { readonly label: string; readonly rows: number | undefined; readonly startMs: number }
    | undefined;

  constructor(stages: number) {
    this.#stages = stages;
  }

  /** @param rows the number of rows that the stage will read, if it is known */
  start({ id, name = "" }: Stage, rows: number | undefined): void {
    const label = visibleText(name) + (this.#stages > 1 ? ` (${id + 1}/${this.#stages})` : "");
    this.#current = { label, rows, startMs: performance.now() };
  }

  show({ bytesIn, bytesTotal, recordsIn }: AttemptProgress): void {
    const { label, rows, startMs } = this.#current!;
    const [done, total] = rows === undefined ? [bytesIn, bytesTotal] : [recordsIn, rows];
    const share = total > 0 ? Math.min(1, done / total) : undefined;
    const ms = performance.now() - startMs;
    const parts = [`${recordsIn.toLocaleString("en")} rows`];
    if (ms >= rateAfterMs) parts.push(`${rateText((1000 * recordsIn) / ms)}/s`);
    if (ms >= rateAfterMs && share && share < 1)
      parts.push(`${timeText((ms / 1000) * (1 / share - 1))} left`);
    const bar =
      share === undefined
        ? ""
        : `[${"#".repeat(Math.floor(share * cells)).padEnd(cells, "-")}] ${Math.floor(100 * share)}% `;
    // A line that wraps could not be erased, so the name comes last.
    const line = `${bar}${parts.join(", ")}: ${label}`;
    process.stderr.write(clearLine + line.slice(0, (process.stderr.columns || 80) - 1));
  }

  clear(): void {
    process.stderr.write(clearLine);
  }
}

function rateText(perSecond: number): string {
  return perSecond.toLocaleString("en", { maximumSignificantDigits: 2 });
}

function timeText(seconds: number): string {
  if (seconds < 100) return `${Math.ceil(seconds)} s`;
  return seconds < 6_000 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3_600).toFixed(1)} h`;
}
