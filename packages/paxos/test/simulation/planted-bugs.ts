/** Looks for each planted mistake, and writes down how many seeds that took. */
import { type Mutation, mutated, mutations } from "./mutations.js";
import { runSeed } from "./run-seeds.js";

export interface Find {
  readonly seed: number;
  readonly failure: string;
}

/** The first seed from `first` on at which the mistake shows, or undefined if there is none among `seedsMax`. */
export function findMutation(mutation: Mutation, first: number, seedsMax: number): Find | undefined {
  const rules = mutated(mutation);
  for (let seed = first; seed < first + seedsMax; seed++) {
    const { failure } = runSeed(seed, rules, mutation.watched === true);
    const counts = !mutation.safetyOnly || !failure?.startsWith("not live");
    if (failure !== undefined && counts) return { seed, failure };
  }
  return undefined;
}

export interface Search {
  readonly mutation: Mutation;
  /** Seeds each hunt took, in order of size; Infinity for one that found nothing. */
  readonly hunts: readonly number[];
  /** A seed at which it shows. */
  readonly seed: number;
  readonly failure: string;
}

/** Hunts for a mistake several times, each time among other seeds. */
export function search(mutation: Mutation, hunts: number, seedsMax: number): Search {
  const lengths: number[] = [];
  let found: Find | undefined;
  for (let hunt = 0; hunt < hunts; hunt++) {
    const first = 1 + hunt * 1_000_000;
    const find = findMutation(mutation, first, seedsMax);
    lengths.push(find ? find.seed - first + 1 : Number.POSITIVE_INFINITY);
    found ??= find;
  }
  lengths.sort((a, b) => a - b);
  return { mutation, hunts: lengths, seed: found?.seed ?? 0, failure: found?.failure ?? "not found" };
}

/** The table for people. */
export function tableOf(searches: readonly Search[], hunts: number, seedsMax: number): string {
  const rowsOf = (watched: boolean): string[] =>
    searches
      .filter(({ mutation }) => (mutation.watched === true) === watched)
      .map((one) => rowOf(one, seedsMax));
  const head = ["| Name | Bug | Median seeds | Range | Failed check |", "|---|---|---|---|---|"];
  return [
    "# Planted bugs",
    "",
    "Each row is a known Paxos bug, planted by replacing one or two of the rules in `src/protocol/rules.ts`. The simulator searched for each bug",
    `${hunts} times, each time with different seeds and for at most ${seedsMax} seeds. The tables show how many seeds a search needed, and which check`,
    "failed in the first search.",
    "",
    "## Found in decisions and client histories",
    "",
    ...head,
    ...rowsOf(false),
    "",
    "A leader steps down when it cannot reach a quorum, which hides most lease bugs. Leases must be safe without that mechanism, so it is",
    "disabled for those rows, and only safety violations count.",
    "",
    "## Found by invariants",
    "",
    "These bugs rarely change what is decided, and some only cause delays. Checking histories alone did not find them in 1,500 seeds. The simulator",
    "therefore also checks these invariants at every step (`test/simulation/invariants.ts`):",
    "",
    "* A promise is never withdrawn, and never sent before it is durable. Every vote is covered by a promise.",
    "* A replica acknowledges only entries that it has received.",
    "* A decision needs a quorum of votes, and a leader needs a quorum of valid promises.",
    "* A leader never announces a proposal that lost.",
    "* A replica never distrusts an intact disk, and never votes with a disk that its peers know to be rolled back.",
    "",
    ...head,
    ...rowsOf(true),
    "",
    "Four in ten seeds mix all kinds of faults. The others focus on one scenario (`test/simulation/plan.ts`):",
    "",
    "* competing leaders that campaign without cause;",
    "* membership changes with a partition between the old and the new quorum;",
    "* leases that everyone except the leader forgets;",
    "* a leader that sleeps through an election, and then reaches only restarted voters;",
    "* disks that are rolled back;",
    "* disks that are lost during another replica's phase 1.",
    "",
    "To regenerate this page, run `PAXOS_PLANTED_BUGS=write npx vitest run test/simulation/planted-bugs.test.ts` in the repository's root.",
    "",
  ].join("\n");
}

function rowOf({ mutation, hunts: lengths, failure }: Search, seedsMax: number): string {
  const median = lengths[Math.floor(lengths.length / 2)]!;
  const range = `${lengths[0]} to ${Number.isFinite(lengths.at(-1)!) ? lengths.at(-1) : `over ${seedsMax}`}`;
  const shown = Number.isFinite(median) ? `${median}` : `over ${seedsMax}`;
  return `| \`${mutation.name}\` | ${mutation.mistake} | ${shown} | ${range} | ${kindOf(failure)} |`;
}

function kindOf(failure: string): string {
  if (failure.startsWith("invariant")) return invariantOf(failure);
  if (failure.startsWith("two values")) return "two values in one slot";
  if (failure.includes("linearizable")) return "history not linearizable";
  if (failure.includes("halted")) return "a replica halted";
  if (failure.includes("state")) return "states differ";
  if (failure.startsWith("not live")) return "not live after healing";
  if (failure.startsWith("exception")) return "exception";
  return "order of decisions";
}

/** Without the names and numbers of the run. */
function invariantOf(failure: string): string {
  return failure.replace(/^invariant: \w+ /, "a replica ").replaceAll(/\d+/g, "…");
}

export { mutations };
