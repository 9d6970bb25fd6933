import { realpath, stat } from "node:fs/promises";
import type { InputRange, Split, Warn } from "@fanfold/job";
import type { JobSource } from "@fanfold/scheduler";

type Splits = readonly (readonly Split[])[];

interface Listed {
  readonly sources: readonly JobSource[];
  readonly splits: Splits;
  readonly warn: Warn;
}

/**
 * Leaves out the file that the run is going to replace, if a glob or a folder has found it. If all other files have come
 * after it, the run stops instead: a program that merges new files into it, and then deletes those, would lose its older rows.
 */
export async function withoutOwnInput(saved: string, { sources, splits, warn }: Listed): Promise<Splits> {
  const found = await stat(saved).catch(() => undefined);
  if (found === undefined) return splits;
  const real = (path: string): Promise<string> => realpath(path).catch(() => path);
  const kept = [...splits];
  for (const [source, { inputs }] of sources.entries()) {
    const all = splits[source]!.flatMap(({ ranges }) => ranges);
    const own = new Set<InputRange>();
    for (const range of all)
      if (
        range.fileBytes === found.size &&
        !inputs.includes(range.path) &&
        (await real(range.path)) === (await real(saved))
      )
        own.add(range);
    if (own.size === 0) continue;
    if (
      await hasEarlier(
        all.filter((range) => !own.has(range)),
        found.ctimeMs,
      )
    )
      kept[source] = splits[source]!.flatMap((split) => {
        const ranges = split.ranges.filter((range) => !own.has(range));
        return ranges.length === 0 ? [] : { ...split, ranges };
      });
    else
      warn({
        code: "INPUT_REPEATED",
        text: `The input includes ${saved}, which this run replaces, so the rows of the last run would be read again. Save it elsewhere, or name it in from() if that is meant.`,
      });
  }
  return kept;
}

/** A copy may keep a file's time of modification, but not its time of change. */
async function hasEarlier(files: readonly InputRange[], changedMs: number): Promise<boolean> {
  for (const { path } of files)
    if (
      await stat(path).then(
        ({ ctimeMs }) => ctimeMs <= changedMs,
        () => false,
      )
    )
      return true;
  return false;
}
