/** Notices `===` on objects in fields whose types the plan does not know, by the values of the rows. */
import { Decimal, hashOf, isDateObject, isMissing, isTemporal, warnJob } from "@fanfold/job";
import { comparedFields, type PipelineSteps, type Trap, warningWithLine } from "@fanfold/planner";

/** A task looks at so many rows. */
const rowsMax = 10_000;

export class IdentityProbe {
  /** Whether rows must still be passed to `see`. */
  isOpen: boolean;
  readonly #pipeline: PipelineSteps;
  #traps: readonly Trap[];
  #rows = 0;

  constructor(pipeline: PipelineSteps, step: number) {
    this.#pipeline = pipeline;
    this.#traps = comparedFields(pipeline, step);
    this.isOpen = this.#traps.length > 0;
  }

  see(read: (field: string) => unknown): void {
    this.#traps = this.#traps.filter(({ field, other, warning, step }) => {
      const values = [field!, other ?? []].flat().map(read);
      if (values.some(isMissing)) return true;
      if (values.some((value) => typeof value !== "object")) return false;
      if (!areConfused(values)) return true;
      warnJob(warningWithLine(this.#pipeline, warning, step));
      return false;
    });
    this.isOpen = this.#traps.length > 0 && ++this.#rows < rowsMax;
  }

  /** The fields that `see` reads. */
  get fields(): ReadonlySet<string> {
    return new Set(this.#traps.flatMap(({ field, other }) => [field!, other ?? []].flat()));
  }
}

/** A getter or a proxy could tell that it is asked once more. */
export function dataOf(row: unknown, field: string): unknown {
  return typeof row === "object" && row !== null
    ? Object.getOwnPropertyDescriptor(row, field)?.value
    : undefined;
}

/** A program may mean the identity of its own objects, so those count only if they look the same. */
function areConfused(values: readonly unknown[]): boolean {
  const [a, b] = values;
  if (a === b) return false;
  if (values.every((value) => isDateObject(value) || value instanceof Decimal || isTemporal(value)))
    return true;
  return values.length === 1 || (Array.isArray(a) === Array.isArray(b) && hashOf(a, 0) === hashOf(b, 0));
}
