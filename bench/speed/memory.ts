/** Whether fanfold's memory depends on the size of the input: its peak at one and at ten times as much. */
import { join } from "node:path";
import { fanfold } from "./contender.js";
import { type ContestResult, runContest } from "./contest.js";
import { dataFile } from "./data/data-file.js";
import { measuredJobs } from "./measured-jobs.js";
import { type BenchOptions, chosen } from "./options.js";
import { spreadOf } from "./statistics.js";
import type { Table } from "./table.js";
import { valuesOf } from "./targets-table.js";

/** Ten times of it is far more than the tables and buffers of all executors together. */
const bytesDefault = 512 * 1024 * 1024;

/** Two contests a job: at the size that was asked for, and at ten times as much. */
export async function measureMemory(
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<ContestResult[]> {
  const { dir, seed, repeats, workers, memory } = options;
  const bytes = options.size ?? bytesDefault;
  const results: ContestResult[] = [];
  for (const { name, kind, layout } of chosen(measuredJobs, options.only)) {
    for (const times of [1, 10]) {
      results.push(
        await runContest({
          title: `memory of ${name} at ${times}×`,
          input: dataFile({ kind, bytes: times * bytes, seed, dir }),
          contenders: [fanfold(name, name, { workers, memory }, layout)],
          repeats,
          dir: join(dir, "work"),
          onRun,
        }),
      );
    }
  }
  return results;
}

/** The results of `measureMemory`, a row a job. */
export function memoryTable(results: readonly ContestResult[]): Table {
  const rows: string[][] = [];
  for (let i = 0; i < results.length; i += 2) {
    const [once, tenfold] = [results[i], results[i + 1]].map((result) => result?.standings[0]);
    if (once === undefined || tenfold === undefined) continue;
    const [small, large] = [once, tenfold].map((runs) => spreadOf(valuesOf(runs, "memoryBytesPeak")).median);
    const peaks = [small!, large!].map((bytes) => (bytes / 1e6).toFixed(0));
    rows.push([once.name, ...peaks, `${(large! / small!).toFixed(2)}×`]);
  }
  return { head: ["medians", "peak MB", "peak MB at 10×", "ratio"], rows };
}
