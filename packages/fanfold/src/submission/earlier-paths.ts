/** Finds files from which to guess the reader of a schedule, because those of its first due time rarely exist yet. */
import { type DueTimes, dueTimeParam, paramsOfRun } from "@fanfold/coordinator";
import { FanfoldError, withoutQuery } from "@fanfold/job";
import { exportedChains } from "@fanfold/planner";
import { resolveLocation } from "@fanfold/stores";

type Paths = readonly string[];

const hourMs = 3_600_000;
const dayMs: number = 24 * hourMs;
/** Each try lists a folder, which may be in a store. */
const triesMax = 100;

/** Yields the paths of one input for earlier times, latest first: each hour of two days, and then each day of a year. */
export function* earlierPaths(
  exported: unknown,
  params: unknown,
  input: number,
  times: DueTimes,
): Generator<Paths> {
  const firstMs = Date.parse(Object(params)[dueTimeParam]);
  // Whole days keep the time of day, which a path may contain.
  const startMs = firstMs - Math.max(0, Math.floor((firstMs - Date.now()) / dayMs)) * dayMs;
  for (let agoMs = 0; agoMs <= 400 * dayMs; agoMs += agoMs < 2 * dayMs ? hourMs : dayMs) {
    const paths = pathsAt(
      exported,
      { ...Object(params), ...paramsOfRun(times.runOf(startMs - agoMs), times) },
      input,
    );
    if (paths !== undefined) yield paths;
  }
}

/** Whether the first path differs between any of the runs. */
export function changesWithTime(runs: Iterable<Paths>): boolean {
  const seen = new Set<string | undefined>();
  for (const [path] of runs) if (seen.add(path).size > 1) return true;
  return false;
}

function pathsAt(exported: unknown, params: unknown, input: number): Paths | undefined {
  try {
    const own = [...exportedChains(exported, params)!.inputs.values()][input];
    return own?.type === "files" ? own.paths.map(resolveLocation) : undefined;
  } catch {
    // The job may refuse a time at which it is never due.
    return undefined;
  }
}

/** Returns the guess for `first` or, if that has no files, for the first of `earlier` that has. @throws `INPUT_NOT_FOUND` */
export async function guessFromLatest<T>(
  first: Paths,
  earlier: Iterable<Paths>,
  guess: (paths: Paths) => Promise<T>,
): Promise<T> {
  const missing = new Map<string, FanfoldError>();
  const candidates = function* (): Generator<Paths> {
    yield first;
    yield* earlier;
  };
  for (const paths of candidates()) {
    const text = paths.map((path) => withoutQuery(path)).join(", ");
    if (missing.has(text)) continue;
    try {
      return await guess(paths);
    } catch (error) {
      if (!(error instanceof FanfoldError) || error.code !== "INPUT_NOT_FOUND") throw error;
      if (missing.set(text, error).size === triesMax) break;
    }
  }
  const tried = [...missing.keys()];
  if (tried.length === 1) throw missing.get(tried[0]!);
  throw new FanfoldError(
    "INPUT_NOT_FOUND",
    `There are no files from which to guess the format of ${tried[0]}, nor at ${tried.length - 1} paths of earlier due times, back to ${tried.at(-1)}. If they come later, declare the reader, as in from(path, jsonLines()).`,
  );
}
