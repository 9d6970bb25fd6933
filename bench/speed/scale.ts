/** How fanfold scales: time with one worker and with two. */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { fanfold } from "./contender.js";
import { type ContestResult, runContest } from "./contest.js";
import { slowestCoreShare } from "./core-speeds.js";
import { dataFile } from "./data/data-file.js";
import { measuredJobs } from "./measured-jobs.js";
import { type BenchOptions, chosen } from "./options.js";
import { ratioOf, spreadOf } from "./statistics.js";
import type { Table } from "./table.js";
import { valuesOf } from "./targets-table.js";

const bytesDefault = 256 * 1024 * 1024;

export interface ScaleResult extends ContestResult {
  /** How fast the slowest core was next to the fastest, after each run; empty where that cannot be measured. */
  readonly slowestCoreShares: readonly number[];
}

/** A contest a job, between two workers and one. */
export async function measureScale(
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<ScaleResult[]> {
  const { dir, seed, repeats, memory } = options;
  const bytes = options.size ?? bytesDefault;
  const results: ScaleResult[] = [];
  for (const { name, kind, layout } of chosen(measuredJobs, options.only)) {
    const contenders = [2, 1].map((workers) =>
      fanfold(`${name}, ${workers} worker${workers === 1 ? "" : "s"}`, name, { workers, memory }, layout),
    );
    const slowestCoreShares: number[] = [];
    const contest = await runContest({
      title: `scale of ${name}`,
      input: dataFile({ kind, bytes, seed, dir }),
      contenders,
      repeats,
      dir: join(dir, "work"),
      onRun(text) {
        onRun(text);
        const share = slowestCoreShare(availableParallelism());
        if (share !== undefined) slowestCoreShares.push(share);
      },
    });
    results.push({ ...contest, slowestCoreShares });
  }
  return results;
}

/** The results of `measureScale`, a row a job; ratios are between runs of one repeat. */
export function scaleTable(results: readonly ScaleResult[]): Table {
  const rows = results.flatMap(({ title, standings: [two, one], slowestCoreShares }) => {
    if (two === undefined || one === undefined) return [];
    const { median, min, max } = ratioOf(valuesOf(one, "wallSeconds"), valuesOf(two, "wallSeconds"));
    const seconds = [two, one].map(({ wallSeconds }) => wallSeconds.median.toFixed(2));
    const ratios = [median, min, max].map((ratio) => `${ratio.toFixed(2)}×`);
    const share = spreadOf(slowestCoreShares).median;
    return [[title, ...seconds, ...ratios, Number.isNaN(share) ? "?" : `${share.toFixed(2)}×`]];
  });
  return { head: ["medians", "two workers: s", "one: s", "ratio", "min", "max", "slower core"], rows };
}
