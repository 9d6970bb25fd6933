import { execFileSync, spawnSync } from "node:child_process";
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { notTested } from "../../test/oracles.js";
import { DiskMeter } from "../speed/large/disk-meter.js";
import { growthReport, type LargeResult, type LargeRun, sizeReport } from "../speed/large/large-report.js";
import { ProcessTreeMeter } from "../speed/process-tree-meter.js";
import { hasModule } from "../speed/query-suite.js";

const python = process.env["FANFOLD_PYTHON"] ?? "python3";
const hasDuckDb = hasModule(python, "duckdb");
if (!hasDuckDb) notTested(`the benchmark of large data: ${python} lacks duckdb`);

const dir = realpathSync(mkdtempSync(join(tmpdir(), "fanfold-large-")));
afterAll(() => rmSync(dir, { recursive: true }));
const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

describe.runIf(hasDuckDb)("pnpm bench large", () => {
  const kept = join(dir, "kept");
  const bench = (...words: string[]) =>
    spawnSync(
      process.execPath,
      [pathOf("../dist/main.js"), "bench", "large", "--dir", kept, "--size", "1M", ...words],
      { encoding: "utf8", env: { ...process.env, FANFOLD_PYTHON: python } },
    );

  it("finds every work right as a job and as a script, and keeps only the data", {
    tags: "breadth",
    timeout: 600_000,
  }, () => {
    const { status, stdout, stderr } = bench("--only", "fanfold");
    expect(status, stderr).toBe(0);
    expect(stdout.match(/^\| \w+ +\| +fanfold (job|script) .* right \|$/gm)).toHaveLength(12);
    expect(readdirSync(kept)).toEqual(["large-1M-csv-1"]);
  });

  it("marks a wrong answer, and fails", { tags: "breadth", timeout: 300_000 }, () => {
    const words = ["--query", "group", "--only", "script", "--seed", "2"];
    expect(bench(...words).status).toBe(0);
    // The expected answer is kept, so it no longer fits when one order is missing.
    execFileSync("sed", ["-i", "100d", join(kept, "large-1M-csv-2/orders.csv")]);
    expect(bench(...words)).toMatchObject({ status: 1, stdout: expect.stringMatching(/group .* WRONG/) });
  });

  it("sees rows and files that are out of order, but not where a sort cuts its files", () => {
    const digestOf = (name: string, parts: readonly string[]) => {
      mkdirSync(join(dir, name));
      const copies = parts.map(
        (part, n) => `COPY (SELECT unnest(${part}) AS id) TO '${join(dir, name, `part-${n}.parquet`)}'`,
      );
      execFileSync(python, ["-c", "import duckdb, sys; duckdb.execute(sys.argv[1])", copies.join(";")]);
      return execFileSync(
        python,
        [pathOf("../speed/peers/parquet_digest.py"), join(dir, name), "sorted=id"],
        { encoding: "utf8" },
      );
    };
    const expected = digestOf("whole", ["[1, 2, 2, 3]"]);
    expect(digestOf("cut", ["[1, 2]", "[2, 3]"])).toBe(expected);
    expect(digestOf("rows", ["[1, 2, 3, 2]"])).not.toBe(expected);
    expect(digestOf("files", ["[2, 3]", "[1, 2]"])).not.toBe(expected);
  }, 300_000);
});

it.runIf(ProcessTreeMeter.isPossible())(
  "the disk meter counts deleted open files and staged files, but not the output",
  () => {
    const [temp, out] = [join(dir, "temp"), join(dir, "out")];
    for (const folder of [temp, out]) mkdirSync(folder);
    const mebibytes = { "temp/spill": 1, "temp/deleted": 2, "out/staged": 4, "out/result": 8 };
    for (const [path, size] of Object.entries(mebibytes))
      writeFileSync(join(dir, path), Buffer.alloc(size * 2 ** 20, 1));
    const open = openSync(join(temp, "deleted"), "r");
    rmSync(join(temp, "deleted"));
    const meter = new DiskMeter(temp, out);
    meter.sample([process.pid]);
    closeSync(open);
    rmSync(join(out, "staged"));
    expect(meter.finish() / 2 ** 20).toBeCloseTo(7, 1);
  },
);

it("the report has geometric means and the growth of CPU per GB, and no figures for a failed run", () => {
  const result = (
    size: number,
    work: string,
    seconds: number,
    verdict: LargeRun["verdict"] = "right",
  ): LargeResult => ({
    size,
    work,
    contender: "job",
    csvBytes: size * 1e9,
    runs: [
      {
        seconds,
        cpuSeconds: seconds,
        processBytes: 2 ** 20,
        memoryBytes: 2 ** 21,
        tempBytes: seconds * 1e8,
        verdict,
      },
    ],
  });
  const lastRow = (text: string) => text.split("\n").at(-1)!.replaceAll(" ", "");
  const small = [result(1, "sort", 2), result(1, "join", 8)];
  expect(lastRow(sizeReport(small))).toBe("|job|4.0|4.0|4.0|1|2|800|0.80|right|");
  expect(lastRow(sizeReport([result(1, "sort", 2, "failed")]))).toBe("|job|-|-|-|-|-|-|-|failed|");
  expect(lastRow(growthReport([...small, result(10, "sort", 80), result(10, "join", 80)]))).toBe(
    "|job,10÷1|4.00|1.00|2.00|",
  );
});
