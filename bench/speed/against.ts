/** Compares this checkout with another one that is built, such as that of a release, job by job. */
import { copyFileSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type Contender, commandIn, fanfold, jobFile } from "./contender.js";
import { type ContestResult, runContest } from "./contest.js";
import { dataFile } from "./data/data-file.js";
import { type MeasuredJob, measuredJobs } from "./measured-jobs.js";
import { type BenchOptions, chosen } from "./options.js";
import { ratioOf } from "./statistics.js";
import type { Table } from "./table.js";
import { valuesOf } from "./targets-table.js";

const bytesDefault = 64 * 1024 * 1024;

const jobs: readonly MeasuredJob[] = [
  ...measuredJobs,
  { name: "sort", kind: "sort", layout: "ordered" },
  { name: "json-user", kind: "json", layout: "pairs" },
  { name: "csv", kind: "stations", layout: "pairs" },
  { name: "csv-kernel", kind: "stations", layout: "pairs" },
];

export async function measureAgainst(
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<ContestResult[]> {
  const { dir, seed, repeats, checkout, size: bytes = bytesDefault } = options;
  const other = commandIn(resolve(checkout ?? ""));
  if (checkout === undefined || !existsSync(other))
    throw new Error("--checkout DIR must name a built checkout of Fanfold");
  const results: ContestResult[] = [];
  for (const { name, kind, layout } of chosen(jobs, options.only)) {
    // Outside both checkouts, each command bundles the job with its own library.
    const folder = mkdtempSync(join(tmpdir(), "fanfold-bench-"));
    const file = join(folder, `${name}.ts`);
    copyFileSync(jobFile(name), file);
    const contenders: Contender[] = [
      fanfold("this", file, options, layout),
      fanfold("other", file, { ...options, command: other }, layout),
    ];
    const input = dataFile({ kind, bytes, seed, dir });
    const contest = runContest({ title: name, input, contenders, repeats, dir: join(dir, "work"), onRun });
    results.push(await contest.finally(() => rmSync(folder, { recursive: true })));
  }
  return results;
}

export function againstTable(results: readonly ContestResult[]): Table {
  const rows = results.flatMap(({ title, standings: [own, other] }) => {
    if (own === undefined || other === undefined) return [];
    const { median, min, max } = ratioOf(valuesOf(own, "wallSeconds"), valuesOf(other, "wallSeconds"));
    const figures = [own.wallSeconds.median, other.wallSeconds.median, median, min, max];
    return [[title, ...figures.map((figure) => figure.toFixed(2))]];
  });
  return { head: ["medians", "this: s", "other: s", "time ÷ other", "min", "max"], rows };
}
