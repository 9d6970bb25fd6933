/** Inputs that are not files: a source's code says on a worker which splits it has, and reads them there. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { type Finished, fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

let dir: string;
const job = join(jobs, "squares.ts");

beforeEach(() => {
  dir = tempFolder();
  writeFileSync(join(dir, "wanted"), "n3 n12 n40 n41\n");
});

function run(limit: string, ...more: readonly string[]): Promise<Finished> {
  const place = ["--out", join(dir, "out"), "--quiet", "--set", `limit=${limit}`];
  return fanfold(["run", job, join(dir, "wanted"), ...place, ...more]);
}

it("joins a source with a file, which needs no name beside it", async () => {
  const { exitCode, stderr } = await run("41");
  expect(exitCode, stderr).toBe(0);
  const folder = join(dir, "out/squares");
  const lines = readdirSync(folder).flatMap((name) => readFileSync(join(folder, name), "utf8").split("\n"));
  expect(lines.filter((line) => line !== "").sort()).toEqual(["n12\t144", "n3\t9", "n40\t1600"]);
});

it("shows the splits of a source, which follow --split-size", async () => {
  const plan = await fanfold(["explain", job, join(dir, "wanted"), "--set", "limit=41"]);
  expect(plan.stdout).toContain("input   numbers: the source numbers: 5 splits\n");
  expect(plan.stdout).toContain('"numbers", map: 5 tasks');
});

it("says what a source threw, and takes no files for it", async () => {
  const failed = await run("-1");
  expect(failed.exitCode).toBe(2);
  expect(failed.stderr).toContain(
    "USER_CODE_FAILED: splits of the source numbers threw RangeError: there are no such numbers",
  );
  const files = ["--input", `numbers=${dir}`, "--input", `wanted=${dir}`];
  const refused = await fanfold(["run", job, ...files, "--out", join(dir, "out")]);
  expect(refused.exitCode).toBe(2);
  expect(refused.stderr).toContain("The input is the source numbers, which reads no files: remove");
});
