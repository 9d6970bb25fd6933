/** Lists the inputs of a job. */
import type { Split } from "@fanfold/job";
import { tableOf } from "./known-tables.js";
import type { SplitOptions, TableInput } from "./table.js";

/**
 * The splits of each input that the job's own code has already listed in another process; `null` for the
 * other inputs.
 */
export type KnownSplits = readonly (readonly Split[] | null)[];

/**
 * Yields the splits of each input in turn. If there are several inputs, each split carries the index of its
 * input.
 *
 * @throws the same errors as `planSplits` and `splitsOfSource`
 */
export async function* splitsByInput(
  sources: readonly TableInput[],
  options: SplitOptions,
  known: KnownSplits = [],
): AsyncGenerator<readonly Split[]> {
  for (const [source, input] of sources.entries()) {
    const splits = known[source] ?? (await tableOf(input).splits(options));
    yield sources.length === 1 ? splits : splits.map((split) => ({ ...split, source }));
  }
}

/** Returns the splits of each input. @throws the same errors as `splitsByInput` */
export async function listSplits(
  sources: readonly TableInput[],
  options: SplitOptions,
  known?: KnownSplits,
): Promise<(readonly Split[])[]> {
  const all: (readonly Split[])[] = [];
  for await (const splits of splitsByInput(sources, options, known)) all.push(splits);
  return all;
}

/** Returns all of an input as one split, for tools that run a single task. */
export async function wholeSplitOf(input: TableInput): Promise<Split> {
  const splits = await tableOf(input).splits({});
  return { ...splits[0], ranges: splits.flatMap(({ ranges }) => ranges) };
}
