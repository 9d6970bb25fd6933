/** Watches the values of fields for the traps that the plan could not judge by their types. */
import { type Warning, warnJob } from "@fanfold/job";
import { aboutStep, type PipelineSteps, pathOf, type Traps, valuesAt } from "@fanfold/planner";
import type { Observer } from "./observer.js";

/** The first rows are all looked at, and then one in so many. */
export const looks = { first: 2_000, every: 101 } as const;
/** A trap is judged early after so many values that fit it, or that do not. */
const enough = { fitting: 100, others: 10 } as const;

interface Watch {
  readonly step: number;
  readonly paths: readonly (readonly string[])[];
  readonly judge: ReturnType<Traps["values"][number]["open"]>;
  fitting: number;
  others: number;
  warning?: Warning;
}

export class ValueProbe {
  /** Whether rows must still be counted with `isDue`. */
  isOpen: boolean;
  readonly #pipeline: PipelineSteps;
  #watches: readonly Watch[];
  #rows = 0;

  constructor(pipeline: PipelineSteps, traps: Traps["values"], observer: Observer) {
    this.#pipeline = pipeline;
    this.#watches = traps.map(({ step, fields, open }) => ({
      step,
      paths: fields.map(pathOf),
      judge: open(),
      fitting: 0,
      others: 0,
    }));
    this.isOpen = traps.length > 0;
    observer.atEnd(() => {
      for (const watch of this.#watches) this.#report(watch);
    });
  }

  /** Counts a row, and returns whether to pass it to `see`. */
  isDue(): boolean {
    return ++this.#rows <= looks.first || this.#rows % looks.every === 0;
  }

  see(row: unknown): void {
    this.#watches = this.#watches.filter((watch) => {
      const verdict = watch.judge(
        watch.paths.map((path) => valuesAt(row, path)[0]),
        row,
      );
      if (verdict === undefined) return true;
      if (verdict === false) return ++watch.others < enough.others || watch.others < watch.fitting;
      if (verdict !== true) watch.warning ??= verdict;
      return ++watch.fitting < enough.fitting || !this.#report(watch);
    });
    this.isOpen = this.#watches.length > 0;
  }

  /** Nearly all values must fit, because a field may have several types on purpose. */
  #report({ step, paths, warning, fitting, others }: Watch): boolean {
    if (warning === undefined || fitting < 4 * others) return false;
    // An operation on two fields has a trap for each.
    const topic = `${step} ${paths.toSorted()}`;
    warnJob({ ...warning, topic, text: aboutStep(this.#pipeline, step, warning.text) });
    return true;
  }
}
