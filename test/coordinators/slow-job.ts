/** A job that lasts long enough for its coordinators to be killed. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect } from "vitest";
import { FanfoldProcess, jobs, outputLines, tempFolder } from "../harness/fanfold-process.js";
import type { Replicas } from "../harness/replicas.js";

export let dir: string;
export let input: string;
export let out: string;

beforeEach(() => {
  dir = tempFolder();
  input = join(dir, "input.txt");
  out = join(dir, "out");
  writeFileSync(input, Array.from({ length: 2_000 }, (_, n) => `w${n % 50} x${n % 7}\n`).join(""));
});

export function submitSlowly(replicas: Replicas): FanfoldProcess {
  return new FanfoldProcess([
    ...["submit", join(jobs, "slow-count.ts"), input, "--out", out, "--split-size", "1K", "--reducers", "2"],
    ...["--coordinators", replicas.urls],
  ]);
}

const expected = ["w\t2000", "x\t2000"];

export async function expectSuccess(submitted: FanfoldProcess): Promise<void> {
  const { exitCode, stderr } = await submitted.finished;
  expect(stderr).toContain("succeeded");
  expect(exitCode).toBe(0);
  expect(outputLines(out).sort()).toEqual(expected);
}
