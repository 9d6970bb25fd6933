/** The nightly example by the real command, also when that is killed. DuckDB reads the table. */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

const job = join(jobs, "../../../examples/pipelines/nightly-sales.ts");
const revenueIn = pythonAnswers<string, string[]>(`
import duckdb
def answer(out): return [f"{day:%d} {total:g}" for day, total in duckdb.sql(f"select day, revenue from '{out}/revenue/*/*.parquet' order by all").fetchall()]`);

/** Kills the command just before or after it replaces the manifest. */
const killer = `const fs = require("node:fs");
const rename = fs.renameSync;
fs.renameSync = (from, to) => {
  const isCommit = String(to).endsWith("lake/_SUCCESS");
  if (!isCommit || process.env.KILL === "after") rename(from, to);
  if (isCommit) process.kill(process.pid, "SIGKILL");
};
require("node:module").syncBuiltinESMExports();`;

it.skipIf(!hasPython(["duckdb"], "nightly tables"))(
  "a table grows by days, and a run that is killed is completed by the next",
  async () => {
    const dir = tempFolder();
    writeFileSync(join(dir, "killer.cjs"), killer);
    const out = join(dir, "data", "lake");
    /** The amount 0 leaves the day's file as it is. */
    const night = (day: number, amount: number, mode: string, kill?: string) => {
      const input = join(dir, `day=2026-12-${day}`);
      mkdirSync(input, { recursive: true });
      if (amount > 0) writeFileSync(join(input, "orders.csv"), `shop,amount\nUlm,${amount}\n`);
      const env = {
        TMPDIR: dir,
        ...(kill && { KILL: kill, NODE_OPTIONS: `--require ${join(dir, "killer.cjs")}` }),
      };
      return fanfold(["run", job, input, "--out", out, "--mode", mode, "--quiet", "--workers", "1"], { env });
    };
    expect(await night(20, 1, "replace-partitions")).toMatchObject({ exitCode: 0, stderr: "" });
    expect(await night(21, 2, "append", "after")).toMatchObject({ exitCode: null });
    expect((await night(21, 0, "append")).stderr).toContain("those of this job replace them");
    expect(await night(20, 3, "replace-partitions", "before")).toMatchObject({ exitCode: null });
    expect(await night(20, 4, "replace-partitions")).toMatchObject({ exitCode: 0 });
    expect(await revenueIn(out)).toEqual(["20 4", "21 2"]);
    expect([...readdirSync(join(dir, "data")), ...readdirSync(out)]).toEqual(["lake", "_SUCCESS", "revenue"]);
  },
);

it("a mode is refused together with --force", async () => {
  const { stderr } = await fanfold(["run", job, job, "--out", tempFolder(), "--mode", "append", "--force"]);
  expect(stderr).toContain("use only one of them");
});
