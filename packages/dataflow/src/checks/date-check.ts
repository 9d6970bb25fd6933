/**
 * Notices a filter that compares a guessed Date with a variable that holds a text. The function has no effects, so it can be
 * asked whether it would keep a dropped row if the date were text.
 */
import { warnJob } from "@fanfold/job";
import type { ComparedDate } from "@fanfold/planner";

/** The first dropped rows are all tried, and then one in so many. */
const tried = { first: 1_000, every: 251 } as const;

export class DateCheck {
  #dates: readonly ComparedDate[];
  readonly #keeps: (row: unknown) => unknown;
  #dropped = 0;

  constructor(dates: readonly ComparedDate[], keeps: (row: unknown) => unknown) {
    this.#dates = dates;
    this.#keeps = keeps;
  }

  /** Counts a dropped row, and returns whether to pass it to `see`. */
  isDue(): boolean {
    return ++this.#dropped <= tried.first || this.#dropped % tried.every === 0;
  }

  see(row: Readonly<Record<string, unknown>>): void {
    const found = this.#dates.find(({ field }) => {
      try {
        const text = (row[field] as Date | undefined)?.toISOString().replace("T00:00:00.000Z", "");
        // Against a Date, a text compares like NaN, which a negation turns into true.
        return (
          text && this.#keeps({ ...row, [field]: text }) && !this.#keeps({ ...row, [field]: Number.NaN })
        );
      } catch {
        return false;
      }
    });
    if (found === undefined) return;
    warnJob(found.warning);
    this.#dates = [];
  }
}
