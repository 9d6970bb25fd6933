/**
 * Notices a filter that compares a Date with a variable that holds a text, or a bigint with one that holds a number. The
 * function has no effects, so it can be asked whether it would keep a dropped row if the field had that other type.
 */
import { asDate, isTemporal, warnJob } from "@fanfold/job";
import { type PipelineSteps, type Trap, warningWithLine } from "@fanfold/planner";

/** The first dropped rows are all tried, and then one in so many. */
const tried = { first: 1_000, every: 251 } as const;

export class TypeProbe {
  readonly #pipeline: PipelineSteps;
  #traps: readonly Trap[];
  readonly #keeps: (row: unknown) => unknown;
  #dropped = 0;

  constructor(pipeline: PipelineSteps, traps: readonly Trap[], keeps: (row: unknown) => unknown) {
    this.#pipeline = pipeline;
    this.#traps = traps;
    this.#keeps = keeps;
  }

  /** Counts a dropped row, and returns whether to pass it to `see`. */
  isDue(): boolean {
    return ++this.#dropped <= tried.first || this.#dropped % tried.every === 0;
  }

  see(row: Readonly<Record<string, unknown>>): void {
    const found = this.#traps.find(({ field = "" }) => {
      try {
        const other = inOtherType(row[field]);
        // Against a Date, a text compares like NaN, which a negation turns into true.
        return (
          other !== undefined &&
          this.#keeps({ ...row, [field]: other }) &&
          !this.#keeps({ ...row, [field]: Number.NaN })
        );
      } catch {
        return false;
      }
    });
    if (found === undefined) return;
    warnJob(warningWithLine(this.#pipeline, found.warning, found.step));
    this.#traps = [];
  }
}

function inOtherType(value: unknown): string | number | undefined {
  if (typeof value === "bigint") return Number(value);
  return isTemporal(value) ? String(value) : asDate(value)?.toISOString().replace("T00:00:00.000Z", "");
}
