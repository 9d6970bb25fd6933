import { realpath, stat } from "node:fs/promises";
import type { Split, Warn } from "@fanfold/job";
import type { JobSource } from "@fanfold/scheduler";

interface Listed {
  readonly sources: readonly JobSource[];
  readonly splits: readonly (readonly Split[])[];
  readonly warn: Warn;
}

/**
 * Warns if a glob or a folder has found the file that the run is going to replace. The file is still read: a program that
 * merges new files into it, and then deletes those, would otherwise lose its older rows.
 */
export async function warnIfOwnInput(saved: string, { sources, splits, warn }: Listed): Promise<void> {
  const real = (path: string): Promise<string> => realpath(path).catch(() => path);
  const found = await stat(saved).catch(() => undefined);
  for (const [source, { inputs }] of sources.entries()) {
    for (const { path, fileBytes } of splits[source]!.flatMap(({ ranges }) => ranges)) {
      const isSaved =
        path === saved || (fileBytes === found?.size && (await real(path)) === (await real(saved)));
      if (isSaved && !inputs.includes(path))
        warn({
          code: "INPUT_REPEATED",
          text: `The input includes ${saved}, which this run replaces, so the rows of the last run are read again. Save it elsewhere, or name it in from() if that is meant.`,
        });
    }
  }
}
