/** Loads a few rows many times, in this process, and shows how the table and the cost of a run grow. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tableOf } from "@fanfold/tables";
import { delta, from, jsonLines, newFiles } from "fanfold";
import type { BenchOptions } from "./options.js";
import { markdownTable } from "./table.js";

const fields = { id: "int32", load: "int32" } as const;
/** CPU times are means of so many runs, which include two compactions and a checkpoint. */
const runsPerMean = 20;
const newRows = 19;

export async function measureSmallLoads(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<string> {
  const [dir, loads] = [join(options.dir, "small-loads"), options.rows ?? 2_000];
  // Otherwise the first runs would include compiling the code.
  await measured(dir, Math.min(loads, 60), () => undefined);
  const heads = [
    "loads",
    "live files",
    "data files",
    "log files",
    "lists",
    "checkpoint kB",
    "CPU ms per run",
  ];
  return markdownTable(heads, await measured(dir, loads, progress));
}

async function measured(dir: string, loads: number, progress: (text: string) => void): Promise<string[][]> {
  const [input, table] = [join(dir, "in"), join(dir, "table")];
  const writer = delta({ fields, upsert: "id", compact: true, vacuum: "10s" });
  const [cpuMs, lines]: [number[], string[][]] = [[], []];
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(input, { recursive: true });
  for (let load = 1; load <= loads; load += 1) {
    // One row updates a row of the previous load.
    const rows = Array.from({ length: newRows + 1 }, (_, n) =>
      JSON.stringify({ id: load * newRows + n, load }),
    );
    writeFileSync(join(input, `${load}.jsonl`), rows.join("\n"));
    const before = process.cpuUsage();
    await from(input, newFiles(jsonLines({ fields }))).save(table, writer, { mode: "append" });
    const { user, system } = process.cpuUsage(before);
    if (load === 1) shortenRetentions(table);
    cpuMs.push((user + system) / 1000);
    rmSync(join(input, `${load - 1}.jsonl`), { force: true });
    if (load !== runsPerMean && load % 250 !== 0 && load !== loads) continue;
    const meanMs = cpuMs.slice(-runsPerMean).reduce((sum, each) => sum + each) / Math.min(load, runsPerMean);
    lines.push([load, ...(await sizesOf(table)), meanMs].map((figure) => figure.toFixed(0)));
    progress(lines.at(-1)!.join(" "));
  }
  const stored = (await from(table).toArray()).length;
  if (stored !== loads * newRows + 1) throw new Error(`the table has ${stored} rows after ${loads} loads`);
  return lines;
}

/** Lets the log expire within the benchmark, as it otherwise does after 30 days. */
function shortenRetentions(table: string): void {
  const first = join(table, "_delta_log", `${"0".repeat(20)}.json`);
  const properties = ["log", "deletedFile"].map(
    (of) => `"delta.${of}RetentionDuration":"interval 10 seconds"`,
  );
  writeFileSync(
    first,
    readFileSync(first, "utf8").replace('"configuration":{}', `"configuration":{${properties.join()}}`),
  );
}

async function sizesOf(table: string): Promise<number[]> {
  const splits = await tableOf({ inputs: [table], reader: delta().reader }).splits({});
  const log = readdirSync(join(table, "_delta_log")).sort();
  const checkpoint = log.findLast((name) => name.endsWith(".parquet"));
  return [
    new Set(splits.flatMap(({ ranges }) => ranges.map(({ path }) => path))).size,
    readdirSync(table).filter((name) => name.endsWith(".parquet")).length,
    log.length,
    readdirSync(join(table, "_loads")).length,
    checkpoint === undefined ? 0 : statSync(join(table, "_delta_log", checkpoint)).size / 1000,
  ];
}
