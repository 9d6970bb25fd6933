/** `pnpm bench age`: builds the state that many runs leave in each kind of output, and measures the runs that follow. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { flagsOf, refuse, whole } from "@fanfold/scripts/command-line";
import { markdownTable } from "../table.js";
import { agedDelta, agedFiles } from "./aged-folders.js";
import { agedIceberg, keptIceberg } from "./aged-iceberg.js";
import type { AgedOutput, Job, Run } from "./aged-output.js";
import { agedPostgres } from "./aged-postgres.js";

const flags = flagsOf(
  `pnpm bench age [--ages 100,10000,100000] [--runs 100] [--only delta]
Iceberg needs pyiceberg in FANFOLD_PYTHON. PostgreSQL needs DATABASE_URL, where it creates and drops the schema fanfold_bench.`,
  { ages: "100,10000,100000", runs: "100", only: "" },
);
const ages = flags.ages.split(",").map((age) => whole("--ages", age));
/** The default includes a checkpoint of Delta Lake, and a merge of Iceberg's manifests. */
const runs = whole("--runs", flags.runs);
const warmUpRuns = 40;
const growthMax = 2;

interface Kind {
  readonly name: string;
  open(): Promise<AgedOutput>;
  /** Set if the manual states a limit, instead of a constant cost. All runs then cost the same, so a few are enough. */
  readonly isLimited?: true;
  /** Set if the earlier runs are really run, which takes long. */
  readonly ageMax?: number;
}

const kinds: readonly Kind[] = [
  { name: "Delta on S3", open: () => agedDelta("S3") },
  { name: "Delta on a disk", open: () => agedDelta("a disk") },
  { name: "Iceberg, 100 snapshots kept", open: () => agedIceberg(100) },
  { name: "Iceberg, all snapshots kept", open: () => agedIceberg(Number.POSITIVE_INFINITY) },
  { name: "Iceberg with upkeep", open: () => keptIceberg("load"), ageMax: 1000 },
  { name: "Iceberg with upkeep, a scan", open: () => keptIceberg("scan"), ageMax: 1000 },
  { name: "PostgreSQL", open: agedPostgres },
  { name: "Files on S3", open: () => agedFiles({ hasKeys: false }), isLimited: true },
  { name: "Files with keys on S3", open: () => agedFiles({ hasKeys: true }), isLimited: true },
];

/** Runs have a process of their own, so that their CPU time does not include that of the services. */
function runnerOf(child: ChildProcess, variables: AgedOutput["variables"]): Run {
  return async (job: Job) => {
    child.send({ job, variables });
    const [{ cpuMs, error }] = (await once(child, "message")) as [{ cpuMs: number; error?: string }];
    if (error !== undefined) throw new Error(error);
    return cpuMs;
  };
}

/** Returns the requests, kilobytes and CPU milliseconds of a run. */
async function measured(kind: Kind, age: number, count: number, child: ChildProcess): Promise<number[]> {
  const output = await kind.open();
  try {
    const run = runnerOf(child, output.variables);
    await output.build(age, run);
    // The first run of a job has more to do.
    await run({ ...output.job, runs: 1 });
    await output.takeTraffic();
    const cpuMs = await run({ ...output.job, runs: count });
    const { requests, bytes } = await output.takeTraffic();
    return [requests, bytes / 1000, cpuMs].map((sum) => sum / count);
  } finally {
    await output.close();
  }
}

const chosen = kinds.filter(({ name }) => name.toLowerCase().includes(flags.only.toLowerCase()));
if (chosen.length === 0) refuse(`no output is called anything like ${flags.only}`);
const rows: string[][] = [];
for (const kind of chosen) {
  if (kind.open === agedPostgres && !process.env["DATABASE_URL"]) {
    console.error("  PostgreSQL is left out, because DATABASE_URL is not set");
    continue;
  }
  const child = fork(fileURLToPath(new URL("runs-main.js", import.meta.url)));
  try {
    const own = [...new Set(ages.map((age) => Math.min(age, kind.ageMax ?? age)))];
    await measured(kind, own[0]!, warmUpRuns, child);
    let young: number[] | undefined;
    for (const age of own) {
      const figures = await measured(kind, age, kind.isLimited ? Math.min(runs, 5) : runs, child);
      young ??= figures;
      const growths = figures.map((figure, at) => figure / young![at]!);
      const cells = figures.map((figure, at) =>
        Number.isNaN(figure) ? "–" : `${figure.toFixed(0)} (${growths[at]!.toFixed(1)}×)`,
      );
      const isMissed = !kind.isLimited && growths.some((growth) => growth > growthMax);
      rows.push([kind.name, age.toLocaleString("en-US"), ...cells, isMissed ? "MISSED" : ""]);
      console.error(`  ${rows.at(-1)!.join("  ")}`);
      if (isMissed) process.exitCode = 1;
    }
  } finally {
    child.kill();
  }
}
console.log(
  markdownTable(["output", "earlier runs", "requests", "kB", "CPU ms", `at most ${growthMax}×`], rows),
);
