import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  fanfold,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
} from "../harness/fanfold-process.js";

it("why names the job that holds the lock on the output", async () => {
  const cwd = tempFolder();
  const { url } = await startCoordinator(join(cwd, "c"));
  await startWorker("w", url, join(cwd, "w"), ["--slots", "1"]);
  const run = async (...args: string[]): Promise<string> =>
    (await fanfold([...args, "--coordinators", url], { cwd })).stdout.trim();
  const lock = join(cwd, "out/.fanfold-lock");
  mkdirSync(lock, { recursive: true });
  writeFileSync(join(lock, "jother"), JSON.stringify({ jobId: "jother", after: [] }));
  writeFileSync(join(cwd, "in.txt"), "a a\n");
  const job = join(import.meta.dirname, "../released/jobs/count.ts");
  const id = await run("submit", job, "in.txt", "--out", "out", "--mode", "append", "--detach");
  await expect
    .poll(() => run("why", id), { timeout: 50_000 })
    .toContain(`waiting for job jother, which holds the lock on ${join(cwd, "out")};`);
  renameSync(lock, join(cwd, "released"));
  await run("wait", id);
  expect(await run("why", id)).toBe("the job has succeeded");
  expect(outputLines(join(cwd, "out"))).toEqual(["a\t2"]);
});
