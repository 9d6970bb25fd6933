/** Moves the outcome and the files of a task into the cache and out of it. */
import { existsSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import type { TaskOutcome } from "@fanfold/dataflow";
import type { EntryFile, TaskCache } from "@fanfold/storage";
import { digestOf } from "./value-graph.js";

export interface TaskFolders {
  readonly workDir: string;
  /** Without it, output files are checked but not restored. */
  readonly outputDir: string | undefined;
}

export interface EntryPlace extends TaskFolders {
  readonly cache: TaskCache;
  readonly key: string;
  /** Returns the present value of something that a task may have read, such as a variable. */
  presentValue(condition: string): unknown;
  readonly onChunk: () => Promise<void>;
}

/** Its paths are relative. */
interface StoredOutcome {
  readonly outcome: TaskOutcome;
  /** What the task has read that is not known before it runs, with a digest of each value. All must be the same for a hit. */
  readonly conditions: readonly (readonly [name: string, digest: string])[];
}

export type Lookup =
  | { readonly outcome: TaskOutcome }
  | { readonly outcome?: undefined; readonly fault?: string };

const segmentName = "segment";
const outputFolder = "output";

/** Reasons for the conditions that are not variables. */
const conditionReasons: Readonly<Record<string, string>> = {
  "job.id": "uses the id of the job",
  "task.index": "position changed",
  "task.attempt": "uses the number of the attempt",
  bundle: "bundle changed",
};

/** Restores a task's files. Whatever goes wrong is a miss. */
export async function lookUp(place: EntryPlace): Promise<Lookup> {
  const { cache, key, workDir, outputDir } = place;
  const pathOf = (name: string): string | undefined =>
    name === segmentName
      ? join(workDir, "reused.segment")
      : outputDir && join(outputDir, relative(outputFolder, name));
  try {
    const entry = await cache.open(key);
    if (entry === undefined) return {};
    try {
      const { outcome, conditions } = entry.outcome as StoredOutcome;
      const [changed] = conditions.find(([name, digest]) => digest !== digestAt(place, name)) ?? [];
      if (changed !== undefined) return { fault: conditionReasons[changed] ?? "environment changed" };
      await entry.restore(pathOf, place.onChunk);
      return { outcome: withPaths(outcome, (name) => pathOf(name) ?? name) };
    } finally {
      await entry.close();
    }
  } catch {
    return { fault: "unreadable cache entry" };
  }
}

/** Stores all files in the output folder, because formats write notes and listed files beside those that they report. */
export async function store(
  place: EntryPlace & { readonly outputDir: string },
  outcome: TaskOutcome,
  conditions: readonly string[],
): Promise<void> {
  const { cache, key, outputDir } = place;
  const nameOf = (path: string): string =>
    path === outcome.segment?.path ? segmentName : join(outputFolder, relative(outputDir, path));
  const paths = [...(outcome.segment === undefined ? [] : [outcome.segment.path]), ...filesBelow(outputDir)];
  const files = paths.map((path): EntryFile => ({ name: nameOf(path), path }));
  const stored: StoredOutcome = {
    outcome: withPaths(outcome, nameOf),
    conditions: conditions.map((name) => [name, digestAt(place, name)]),
  };
  await cache.store(key, { outcome: stored, files }, place.onChunk);
}

/** With the key as salt, because a variable may hold a secret. */
function digestAt(place: EntryPlace, condition: string): string {
  return digestOf(place.key, JSON.stringify([place.presentValue(condition)]));
}

function withPaths(outcome: TaskOutcome, change: (path: string) => string): TaskOutcome {
  const { segment, outputs } = outcome;
  return {
    ...outcome,
    segment: segment && { ...segment, path: change(segment.path) },
    outputs: outputs.map((file) => ({ ...file, path: change(file.path) })),
  };
}

function filesBelow(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name),
  );
}
