/** Applies change events to a Delta and an Iceberg table in ten batches, beside Spark's `MERGE INTO`, deltalake and pyiceberg. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { hasIcebergCatalog, IcebergCatalog, icebergFolder } from "@fanfold/scripts/iceberg-catalog";
import { repositoryRoot } from "./contender.js";
import { costHeads, costOf } from "./loading.js";
import { type BenchOptions, isChosen } from "./options.js";
import { type CommandRun, runCommand } from "./run-command.js";
import { markdownTable } from "./table.js";

type Kind = "delta" | "iceberg";

const python = process.env["FANFOLD_PYTHON"] ?? "python3";
const peers = join(repositoryRoot, "bench/speed/peers/changes.py");
const spark3 = process.env["FANFOLD_TEST_SPARK_3"] ?? "";
const batches = 10;

const jobOf = (kind: Kind): string => `import { delta, from } from "fanfold";
import { iceberg } from "fanfold/iceberg";
const fields = { id: "bigint?", lsn: "bigint?", shop: "string?", status: "string?", amount: "number?", note: "string?" };
const options = { ${kind === "iceberg" ? 'table: "shop.orders", ' : ""}fields, upsert: "id", newer: "lsn", deleteIf: "gone" };
export default ({ batch }) => ({ orders: from("events-" + batch + ".parquet").write(${kind}(options)) });`;

/** Returns the table. @throws Error if a command fails, or two programs leave different rows */
export async function measureChanges(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<string> {
  if (!hasIcebergCatalog)
    throw new Error(`${icebergFolder} has no catalog: run .ci/install --all, and source .ci/environment`);
  const [dir, rows] = [resolve(options.dir, "changes"), String(options.rows ?? 10_000_000)];
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(dir, { recursive: true });
  const catalog = await IcebergCatalog.start({ dir });
  Object.assign(process.env, catalog.env);
  // It must not block, because this process drains the catalog's log.
  const ask = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(python, [peers, ...args], { cwd: dir })).stdout;
  const [lines, digests] = [[] as string[][], new Set<string>()];
  try {
    await catalog.createNamespace("shop");
    await ask("events", "", rows);
    for (const kind of ["delta", "iceberg"] as const)
      for (const [program, apply] of Object.entries(programsOf(kind, { ...options, dir }))) {
        const [name, runs] = [`${kind}, ${program}`, [] as CommandRun[]];
        while (isChosen(name, options.only) && runs.length < options.repeats) {
          await ask("create", kind, rows);
          runs.push(await apply());
          progress(`${name}: ${runs.at(-1)!.wallSeconds.toFixed(1)} s`);
          if (digests.add(await ask("digest", kind)).size > 1)
            throw new Error(`${name}: the table differs: ${[...digests].join("")}`);
        }
        if (runs.length > 0) lines.push([name, ...costOf(runs)]);
      }
  } finally {
    await catalog.stop();
  }
  return markdownTable([`${Number(rows) / 10} events into ${rows} rows`, ...costHeads], lines);
}

function programsOf(
  kind: Kind,
  { dir, workers, memory }: BenchOptions,
): Record<string, () => Promise<CommandRun>> {
  const checked = async (
    command: readonly [string, ...string[]],
    variables: Record<string, string> = {},
  ): Promise<CommandRun> => {
    const run = await runCommand(command, dir, { variables });
    if (run.exitCode !== 0) throw new Error(`${command.join(" ")}: ${run.complaint}`);
    return run;
  };
  // A peer applies all batches in one process, whose start is not counted.
  const peer =
    (own: string, program: string, variables?: Record<string, string>) => async (): Promise<CommandRun> => ({
      ...(await checked([own, peers, program, kind, String(workers)], variables)),
      wallSeconds: Number(readFileSync(join(dir, "seconds"), "utf8")),
    });
  const spark = kind === "delta" ? (process.env["FANFOLD_DELTA_SPARK"] ?? "") : join(spark3, "bin/python3");
  const library = kind === "delta" ? "deltalake" : "pyiceberg";
  return {
    async Fanfold() {
      writeFileSync(join(dir, "apply.mjs"), jobOf(kind));
      const flags = [
        "--mode",
        "append",
        "--workers",
        String(workers),
        ...(memory ? ["--memory", memory] : []),
      ];
      const command = [
        join(repositoryRoot, "packages/cli/bin/fanfold.js"),
        "run",
        "apply.mjs",
        "--out",
        kind === "delta" ? "lake" : "out",
        ...flags,
      ];
      const runs: CommandRun[] = [];
      for (let batch = 0; batch < batches; batch += 1)
        runs.push(await checked([process.execPath, ...command, "--set", `batch=${batch}`]));
      return runs.reduce(together);
    },
    ...(existsSync(spark) && {
      Spark: peer(spark, "Spark", kind === "delta" ? {} : { JAVA_HOME: join(spark3, "lib/jvm") }),
    }),
    [library]: peer(python, library),
  };
}

function together(one: CommandRun, other: CommandRun): CommandRun {
  const use = one.use &&
    other.use && {
      ...one.use,
      cpuSeconds: one.use.cpuSeconds + other.use.cpuSeconds,
      memoryBytesPeak: Math.max(one.use.memoryBytesPeak, other.use.memoryBytesPeak),
      childBytesPeak: Math.max(one.use.childBytesPeak, other.use.childBytesPeak),
    };
  return { ...one, wallSeconds: one.wallSeconds + other.wallSeconds, use };
}
