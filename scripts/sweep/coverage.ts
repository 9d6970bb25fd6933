/** Counts the optimizations that runs have taken, alone and in pairs. */
import { type Switch, switches } from "@fanfold/job";

/** Only the `identity()` of a `defineJob` passes pairs undecoded. Such a job has no planner rules, and aggregates nothing. */
const withUndecodedPairs: readonly Switch[] = [
  "kernels",
  "generated-code",
  "analysis",
  "kernel-map",
  "json-paths",
  "parquet-paths",
  "text-bytes",
  "read-ahead",
  "object-cache",
];

/** The paths that only some readers have. */
const readersOf: Readonly<Partial<Record<Switch, readonly string[]>>> = {
  "json-paths": ["nested JSON"],
  "parse-late": ["nested JSON"],
  "parquet-paths": ["Parquet"],
  "text-bytes": ["Parquet", "flat text"],
  "skip-data": ["Parquet"],
  "numbered-words": ["words"],
  "recalled-texts": ["flat text"],
  "kernel-map": ["flat text"],
};

/** These paths find or publish files, and never see their contents. */
const withoutRows: readonly Switch[] = ["folder-listing", "listing-reuse"];

/** Only a client chooses `group-objects`, and `test/pipelines/small-objects.test.ts` compares its jobs. */
export const swept: readonly Switch[] = switches.filter((name) => name !== "group-objects");

type Pair = readonly [Switch, Switch];

/** Whether the rows of one input can take both paths. */
function canMeet(pair: Pair): boolean {
  if (pair.some((name) => withoutRows.includes(name))) return false;
  if (pair.includes("undecoded-pairs")) return pair.some((name) => withUndecodedPairs.includes(name));
  const [first, second] = pair.map((name) => readersOf[name]);
  return first === undefined || second === undefined || first.some((reader) => second.includes(reader));
}

export class Coverage {
  readonly runs: Map<Switch, number> = new Map(switches.map((name) => [name, 0]));
  readonly #met = new Map(switches.map((name) => [name, new Set<Switch>()]));

  add(taken: ReadonlySet<Switch>): void {
    for (const name of taken) {
      this.runs.set(name, this.runs.get(name)! + 1);
      for (const other of taken) this.#met.get(name)!.add(other);
    }
  }

  rarest(count: number): Switch[] {
    return swept.toSorted((a, b) => this.runs.get(a)! - this.runs.get(b)!).slice(0, count);
  }

  get neverRan(): Switch[] {
    return swept.filter((name) => this.runs.get(name) === 0);
  }

  /** The pairs that one run could take, but none did. */
  get neverMet(): Pair[] {
    const pairs = swept.flatMap((a, n) => swept.slice(n + 1).map((b): Pair => [a, b]));
    return pairs.filter((pair) => canMeet(pair) && !this.haveMet(pair));
  }

  haveMet([a, b]: Pair): boolean {
    return this.#met.get(a)!.has(b);
  }
}
