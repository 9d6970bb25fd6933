/** A row that crashes or blocks its process costs that row, and no other. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import { fanfold, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";
import { itEach } from "../tags.js";

const sound = [...Array.from({ length: 30 }, (_, n) => `row${n}`), "once"].sort();
let dir: string;

beforeEach(() => {
  dir = tempFolder();
});

async function run(step: string, bad: readonly string[], ...more: string[]) {
  writeFileSync(join(dir, "in"), [...sound.slice(0, 10), ...bad, ...sound.slice(10), ""].join("\n"));
  writeFileSync(join(dir, "calls"), "");
  rmSync(join(dir, "out"), { recursive: true, force: true });
  const args = ["--out", join(dir, "out"), "--workers", "1", "--set", `dir=${dir}`, "--set", `step=${step}`];
  const ended = await fanfold(["run", join(jobs, "fatal-rows.ts"), join(dir, "in"), ...args, ...more]);
  return { ...ended, calls: readFileSync(join(dir, "calls"), "utf8").split("\n").slice(0, -1) };
}

const done = (): string[] => outputLines(join(dir, "out/done")).sort();
const skipped = () =>
  outputLines(join(dir, "out/_skipped")).map((line) => JSON.parse(line) as Record<string, unknown>);

it("skips several records of one task that crash or hang in flatMap, but not one that died once", {
  tags: "breadth",
}, async () => {
  const limits = ["--skip-bad-records", "2", "--stall-timeout", "2s", "--max-attempts", "1"];
  const { exitCode, stderr } = await run("flatMap", ["crash", "loop"], ...limits);
  expect(exitCode, stderr).toBe(0);
  expect(done()).toEqual(sound);
  expect(skipped()).toMatchObject([
    { line: 11, code: "EXECUTOR_EXITED", message: expect.stringContaining("SIGKILL") },
    { line: 12, code: "TASK_STALLED" },
  ]);
});

itEach(["sorted", "counted", "joined", "mapBatches"], (step) => step === "counted" || step === "joined")(
  "skips a row that crashes: %s",
  async (step) => {
    const { exitCode, stderr } = await run(step, ["crash"], "--skip-bad-records", "1");
    expect(exitCode, stderr).toBe(0);
    expect(done()).toEqual(sound);
    expect(skipped()).toMatchObject(
      [{ code: "EXECUTOR_EXITED", message: expect.stringContaining("crash'") }].map((entry) =>
        step === "counted" ? { ...entry, message: expect.stringContaining('key "crash"') } : entry,
      ),
    );
  },
);

it("finds a row that crashes after a call that never returns", { tags: "breadth" }, async () => {
  const { exitCode, stderr } = await run(
    "hangsFirst",
    ["crash1", "crash2"],
    "--skip-bad-records",
    "2",
    "--max-attempts",
    "1",
  );
  expect(exitCode, stderr).toBe(0);
  expect(done()).toEqual(sound);
  expect(
    skipped()
      .map(({ code }) => code)
      .sort(),
  ).toEqual(["EXECUTOR_EXITED", "TASK_STALLED"]);
});

it.each(["sorted", "mapAsync"])("names the row that crashes if it may not be skipped: %s", async (step) => {
  const { exitCode, stderr } = await run(step, ["crash"], "--max-attempts", "3");
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/error EXECUTOR_EXITED: .*at row 'crash'/);
});

it("gives onError the rows that crash or loop, and calls only those in the next run", {
  tags: "breadth",
}, async () => {
  const first = await run("mapAsync", ["crash", "loop"], "--set", "onError=1");
  expect(first.exitCode, first.stderr).toBe(0);
  expect(done()).toEqual([
    expect.stringMatching(/^crash: "decode" crashed its process, which was killed by SIGKILL/),
    expect.stringMatching(/^loop: "decode" blocked its process for more than its timeout of 500 ms/),
    ...sound,
  ]);
  const second = await run("mapAsync", ["crash"], "--set", "onError=1");
  expect(second.exitCode, second.stderr).toBe(0);
  expect(second.calls).toEqual(["crash", "crash"]);
});

it("gives a call that may not be skipped as many processes as any task gets", {
  tags: "breadth",
}, async () => {
  writeFileSync(join(dir, "once"), "");
  const { exitCode, stderr } = await run("mapBatches", ["busy"]);
  expect(exitCode, stderr).toBe(0);
  expect(done()).toEqual(["busy", ...sound]);
});
