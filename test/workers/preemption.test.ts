/** Jobs that share workers: preemption of code that never yields, and a step that needs a resource. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  type FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
} from "../harness/fanfold-process.js";

it("runs a step only where its resource is, names the need meanwhile, and lets a short job pass a stuck one", async () => {
  const dir = tempFolder();
  const { url } = await startCoordinator(join(dir, "c"));
  const target = ["--coordinators", url];
  const start = (name: string, ...more: string[]): Promise<FanfoldProcess> =>
    startWorker(name, url, join(dir, name), ["--slots", "1", ...more]);
  await start("plain");
  writeFileSync(join(dir, "in.txt"), "b\na\nb\n");
  writeFileSync(
    join(dir, "job.ts"),
    `import { appendFileSync, existsSync } from "node:fs";
    import { definePipeline, textLines } from "fanfold";
    const held = (line: string) => {
      appendFileSync(${JSON.stringify(join(dir, "daemons"))}, process.ppid + "\\n");
      while (!existsSync(${JSON.stringify(join(dir, "go"))})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      return line;
    };
    export default definePipeline({ name: "held", inputs: { lines: textLines() },
      plan: ({ lines }) => ({ sorted: lines.map(held).needs({ gpu: 1, zone: "eu" }).sortBy("sort", (line) => line) }) });`,
  );
  const submit = (job: string, out: string, ...more: string[]): ReturnType<typeof fanfold> =>
    fanfold(["submit", job, join(dir, "in.txt"), "--out", join(dir, out), ...more, ...target]);
  const id = (await submit(join(dir, "job.ts"), "long", "--detach", "--max-attempts", "1")).stdout.trim();
  const why = async (): Promise<string> => (await fanfold(["why", id, ...target])).stdout;
  await expect.poll(why, { timeout: 60_000 }).toContain("no worker has gpu=1,zone=eu");

  const big = await start("big", "--has", "gpu=1,zone=eu", "--has", "ssd");
  await expect.poll(() => readFileSync(join(dir, "daemons"), "utf8"), { timeout: 60_000 }).not.toBe("");
  const short = await submit(
    join(jobs, "word-count.ts"),
    "short",
    "--needs",
    "ssd",
    "--reducers",
    "1",
    "--priority",
    "2",
  );
  expect(short.exitCode, short.stderr).toBe(0);
  writeFileSync(join(dir, "go"), "");
  expect((await fanfold(["wait", id, ...target])).exitCode).toBe(0);
  expect(outputLines(join(dir, "long", "sorted"))).toEqual(['"a"', '"b"', '"b"']);
  const daemons = new Set(readFileSync(join(dir, "daemons"), "utf8").trim().split("\n").map(Number));
  expect(daemons).toEqual(new Set([big.child.pid]));
});
