/** Lists large Delta logs, and reads a Delta table against its own Parquet files. The Python package `deltalake` writes the tables. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "./contender.js";
import type { BenchOptions } from "./options.js";
import { type CommandRun, runCommand } from "./run-command.js";
import { spreadOf } from "./statistics.js";
import { markdownTable } from "./table.js";

/** Listing opens only the first file, so the other files of the large log need not exist. */
const tables = `
import json, os, shutil, uuid, numpy, pyarrow as pa
from deltalake import DeltaTable, write_deltalake
def rows(count):
    n = numpy.arange(count)
    shops = pa.array([f"shop {each}" for each in range(1000)]).take(n * 7919 % 1000)
    return pa.table({"day": n * 16 // count, "id": n, "shop": shops, "amount": n * 31 % 10007 / 4})
write_deltalake("table", rows(16_000_000).drop(["id"]), target_file_size=4_000_000)
shutil.copytree("table", "files", ignore=shutil.ignore_patterns("_delta_log"), copy_function=os.link)
write_deltalake("commits", rows(1), partition_by=["day"])
[add] = [line["add"] for line in map(json.loads, open(f"commits/_delta_log/{0:020}.json")) if "add" in line]
for day in range(1, 101):
    with open(f"commits/_delta_log/{day:020}.json", "w") as log:
        for n in range(day * 1000, day * 1000 + 1000 - (day == 1)):
            bounds = {"id": n, "shop": f"shop {n}", "amount": n / 4}
            stats = json.dumps({**json.loads(add["stats"]), "minValues": bounds, "maxValues": bounds})
            path = f"day={day}/part-00000-{uuid.uuid4()}-c000.snappy.parquet"
            print(json.dumps({"add": {**add, "path": path, "partitionValues": {"day": str(day)}, "stats": stats}}), file=log)
shutil.copytree("commits", "checkpoint")
DeltaTable("checkpoint").create_checkpoint()
open("ready", "w").close()
`;

const jobWith = (format: string): string => `
import { definePipeline, ${format}, sum } from "fanfold";
export default definePipeline({
  name: "bench-delta",
  inputs: { orders: ${format}({ fields: { shop: "string", amount: "number" } }) },
  plan: ({ orders }) => ({ totals: orders.groupBy(["shop"], { total: sum("amount") }) }),
});`;

/** Returns a table. @throws Error if a command fails, or the two formats give different totals */
export async function measureDelta(options: BenchOptions, progress: (text: string) => void): Promise<string> {
  const dir = join(options.dir, "delta");
  if (!existsSync(join(dir, "ready"))) {
    rmSync(dir, { recursive: true, force: true });
    mkdirSync(dir, { recursive: true });
    execFileSync(process.env["FANFOLD_PYTHON"] ?? "python3", ["-c", tables], { cwd: dir });
  }
  for (const format of ["delta", "parquet"]) writeFileSync(join(dir, `${format}.ts`), jobWith(format));
  const flags = ["--force", "--workers", String(options.workers)];
  const commands: Readonly<Record<string, readonly string[]>> = {
    "list 100,000 files from 100 commits": ["explain", "delta.ts", "commits"],
    "list 100,000 files from a checkpoint": ["explain", "delta.ts", "checkpoint"],
    "sum 16 million rows with delta()": ["run", "delta.ts", "table", "--out", "delta", ...flags],
    "sum the same files with parquet()": ["run", "parquet.ts", "files", "--out", "parquet", ...flags],
  };
  const runs = new Map<string, CommandRun[]>();
  for (let repeat = 0; repeat < options.repeats; repeat += 1)
    for (const [name, args] of Object.entries(commands)) {
      const run = await runCommand(
        [process.execPath, join(repositoryRoot, "packages/cli/bin/fanfold.js"), ...args],
        dir,
      );
      if (run.exitCode !== 0) throw new Error(`${name}: ${run.complaint}`);
      progress(`${name}: ${run.wallSeconds.toFixed(2)} s`);
      runs.set(name, [...(runs.get(name) ?? []), run]);
    }
  if (totalsIn(join(dir, "delta/totals")) !== totalsIn(join(dir, "parquet/totals")))
    throw new Error("delta() and parquet() give different totals");
  const rows = [...runs].map(([name, all]) => [
    name,
    spreadOf(all.map(({ wallSeconds }) => wallSeconds)).median.toFixed(2),
    (Math.max(...all.map(({ use }) => use?.memoryBytesPeak ?? Number.NaN)) / 1e6).toFixed(0),
  ]);
  return markdownTable(["", "median s", "peak MB"], rows);
}

function totalsIn(folder: string): string {
  return readdirSync(folder)
    .flatMap((name) => readFileSync(join(folder, name), "utf8").split("\n"))
    .filter(Boolean)
    .sort()
    .join();
}
