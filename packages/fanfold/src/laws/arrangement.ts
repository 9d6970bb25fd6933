/** Arrangements: the ways of running a job that must all give the same result. */

export type Law = "splits" | "reducers" | "recordOrder" | "attempts" | "combiner";

export interface Arrangement {
  /** The number of map tasks. */
  readonly splits: number;
  readonly reducers: number;
  /** The seed for shuffling the records. If undefined, they keep their order. */
  readonly orderSeed: number | undefined;
  /** The attempt number. Attempt 2 runs the tasks in reverse order. */
  readonly attempt: number;
  /** `nested` combines each half of a key's values, and then the two results. */
  readonly combiner: "off" | "on" | "nested";
}

const plain: Arrangement = { splits: 3, reducers: 2, orderSeed: undefined, attempt: 1, combiner: "on" };

interface Comparison {
  readonly law: Law;
  readonly one: Arrangement;
  readonly other: Arrangement;
}

/** The statement of each law, for error messages. */
export const lawTexts: Readonly<Record<Law, string>> = {
  splits: "the answer must not depend on how the input is divided into splits",
  reducers: "the answer must not depend on the number of reducers",
  recordOrder: "the answer must not depend on the order of the records",
  attempts: "a task that runs again must produce the same output",
  combiner: "the answer must be the same with and without the combiner, however often it is applied",
};

/**
 * Returns pairs of run configurations (such as different numbers of splits) that must give the same result.
 * Each pair names the law that it tests.
 */
export function comparisons(hasReduce: boolean, hasCombine: boolean): readonly Comparison[] {
  const pairs: Comparison[] = [];
  // Check determinism first, because a nondeterministic job would appear to break all laws.
  pairs.push({ law: "attempts", one: plain, other: { ...plain, attempt: 2 } });
  // Run without the combiner, so that its faults are not blamed on another law.
  const bare: Arrangement = { ...plain, combiner: hasCombine ? "off" : "on" };
  for (const splits of [1, 2, 7]) pairs.push({ law: "splits", one: bare, other: { ...bare, splits } });
  if (hasReduce) {
    for (const reducers of [1, 3, 8])
      pairs.push({ law: "reducers", one: bare, other: { ...bare, reducers } });
  }
  for (const orderSeed of [1, 2, 3])
    pairs.push({ law: "recordOrder", one: bare, other: { ...bare, orderSeed } });
  if (hasCombine) {
    for (const splits of [1, 3]) {
      const off: Arrangement = { ...bare, splits };
      pairs.push({ law: "combiner", one: off, other: { ...off, combiner: "on" } });
      pairs.push({ law: "combiner", one: off, other: { ...off, combiner: "nested" } });
    }
  }
  return pairs;
}

export function describeArrangement({ law, one, other }: Comparison): readonly [one: string, other: string] {
  switch (law) {
    case "splits":
      return [count(one.splits, "split"), count(other.splits, "split")];
    case "reducers":
      return [count(one.reducers, "reducer"), count(other.reducers, "reducer")];
    case "recordOrder":
      return ["records as given", "records in another order"];
    case "attempts":
      return ["the first attempt of each task", "the second attempt of each task"];
    case "combiner":
      return ["no combiner", other.combiner === "on" ? "the combiner" : "the combiner applied twice"];
  }
}

function count(n: number, what: string): string {
  return `${n} ${what}${n === 1 ? "" : "s"}`;
}
