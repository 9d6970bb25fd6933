/**
 * Runs a task that reads several small partitions. Each is a *part*, which runs exactly as if it were a task, so the files and the
 * shuffled pairs are the same.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { notePath, type TaskParts, WarningList } from "@fanfold/job";
import type { AttemptSettings } from "../attempt-settings.js";
import { addWorkFolder } from "../segment/work-area.js";
import type { Partitioning } from "../task/attempt-options.js";
import { mergeSegments } from "./combined-parts.js";
import type { TaskOutcome } from "./run-task.js";

type Counts = Readonly<Record<string, number | undefined>>;

/** The descriptions of skipped records that a task's result keeps. */
const skippedTextsMax = 10;

/**
 * @param run gets a part's settings, and the distance of its partition from the task's first
 * @throws the errors of `run` and of `mergeSegments`
 */
export async function runParts(
  { first, count }: TaskParts,
  settings: AttemptSettings & Pick<Partial<Partitioning>, "compression">,
  run: (part: AttemptSettings, offset: number) => Promise<TaskOutcome>,
): Promise<TaskOutcome> {
  if (count === 1) return run({ ...settings, taskIndex: first }, 0);
  const outcomes: TaskOutcome[] = [];
  for (let offset = 0; offset < count; offset += 1) {
    const part = first + offset;
    const [workDir, outputDir] = [settings.workDir, settings.outputDir].map((dir) => join(dir, `p${part}`));
    addWorkFolder(workDir!);
    mkdirSync(outputDir!, { recursive: true });
    const outcome = await run(
      { ...settings, taskIndex: part, workDir: workDir!, outputDir: outputDir! },
      offset,
    );
    outcomes.push({ ...outcome, outputs: outcome.outputs.map((file) => ({ ...file, part })) });
  }
  notePath("combine-partitions");
  const metrics = sumOf(outcomes.map((each) => each.metrics));
  const { recordsIn = 0, bytesIn = 0, recordsOut = 0 } = metrics;
  const progress = { recordsIn, bytesIn, bytesTotal: bytesIn, recordsOut };
  const paths = outcomes.flatMap(({ segment }) => segment?.path ?? []);
  const segment = paths.length === 0 ? undefined : await mergeSegments(paths, settings, progress);
  const warnings = new WarningList(outcomes.flatMap((each) => each.warnings ?? [])).stored;
  const skips = outcomes.flatMap(({ skipped }) => skipped ?? []);
  return {
    segment,
    metrics,
    outputs: outcomes.flatMap(({ outputs }) => outputs),
    counters: sumOf(outcomes.map(({ counters }) => counters)),
    observed: sumOf(outcomes.map(({ observed = {} }) => observed)),
    skipped: {
      count: skips.reduce((sum, each) => sum + each.count, 0),
      first: skips.flatMap((each) => each.first).slice(0, skippedTextsMax),
    },
    ...(warnings.length > 0 && { warnings }),
  };
}

function sumOf(all: readonly Counts[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const [name, count = 0] of all.flatMap((each) => Object.entries(each)))
    sums.set(name, (sums.get(name) ?? 0) + count);
  return Object.fromEntries(sums);
}
