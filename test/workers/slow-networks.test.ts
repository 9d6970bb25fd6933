/**
 * A job whose code is large comes and goes over slow lines: it takes its time, and costs nobody a lease. The coordinator
 * runs in this process, with a lease that is short to wait for.
 */
// @module-tag breadth
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, symlinkSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Coordinator } from "@fanfold/coordinator";
import { submitJob } from "fanfold";
import { afterEach, expect, it } from "vitest";
import {
  FanfoldProcess,
  jobs,
  outputLines,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";
import { SlowLine } from "./slow-line.js";

const leaseMs = 3_000;
const bytesPerSecond = 300_000;
/** Three leases long, and twice as long as a client waits for a word of the coordinator. */
const codeBytes = 9 * bytesPerSecond;

const lines: SlowLine[] = [];
let coordinator: Coordinator | undefined;

afterEach(async () => {
  await coordinator?.close();
  for (const line of lines.splice(0)) line.close();
});

async function slowLine(url: string): Promise<SlowLine> {
  const line = await SlowLine.to(url, bytesPerSecond);
  lines.push(line);
  return line;
}

/** A job beside a module with so much in it that nothing makes smaller. */
function writeLargeJob(dir: string): string {
  mkdirSync(join(dir, "node_modules"));
  symlinkSync(
    fileURLToPath(new URL("../../packages/fanfold", import.meta.url)),
    join(dir, "node_modules/fanfold"),
  );
  const data = randomBytes((codeBytes * 3) / 4).toString("base64");
  writeFileSync(join(dir, "data.ts"), `export const data = ${JSON.stringify(data)};\n`);
  const job = join(dir, "large.ts");
  writeFileSync(
    job,
    `import { count, defineJob, textLines, tsv } from "fanfold";
    import { data } from "./data.js";
    export default defineJob({
      name: "large",
      input: textLines(),
      map: (line: string, emit: (key: string, value: number) => void) => emit(line, data.length),
      reduce: count(),
      output: tsv(),
    });\n`,
  );
  return job;
}

it("a job's code passes slow lines, to the coordinator and to a worker, and the worker's other job is not disturbed", async () => {
  const dir = tempFolder();
  const warnings: string[] = [];
  const warn = (_fields: object, text: string): void => void warnings.push(text);
  const log = { debug: () => undefined, info: () => undefined, warn, error: warn };
  coordinator = await Coordinator.start(
    { token, heartbeatIntervalMs: leaseMs / 10, leaseMs },
    { log, onFatal: () => undefined },
  );
  const worker = await startWorker("w", (await slowLine(coordinator.url)).url, join(dir, "w"), [
    "--slots",
    "2",
  ]);

  const [trace, hold, input] = ["trace", "hold", "input"].map((name) => join(dir, name)) as [
    string,
    string,
    string,
  ];
  writeFileSync(trace, "");
  writeFileSync(hold, "map");
  writeFileSync(input, "gate here\n");
  const neighbour = await submitJob(join(jobs, "gated.ts"), {
    ...{ coordinators: [coordinator.url], token, inputs: input, out: join(dir, "neighbour"), reducers: 1 },
    ...{ backups: false, params: { store: join(dir, "store"), trace, hold } },
  });
  await new Promise<void>((resolve) => {
    const watcher = watch(trace, () => {
      watcher.close();
      resolve();
    });
  });

  const large = writeLargeJob(dir);
  /** Gives what it sent. */
  const submit = async (url: string, out: string): Promise<number> => {
    const line = await slowLine(url);
    const place = ["--out", join(dir, out), "--reducers", "1", "--coordinators", line.url];
    const { exitCode, stderr } = await new FanfoldProcess(["submit", large, input, ...place]).finished;
    expect(exitCode, stderr).toBe(0);
    expect(outputLines(join(dir, out))).toEqual(["gate here\t1"]);
    return line.calledBytes;
  };
  expect(await submit(coordinator.url, "first")).toBeGreaterThan(codeBytes);
  // The coordinator has the code by now.
  expect(await submit(coordinator.url, "second")).toBeLessThan(codeBytes / 10);

  rmSync(hold);
  const { stages } = await neighbour.result();
  expect(stages.map(({ lost, failed }) => ({ lost, failed }))).toEqual([
    { lost: 0, failed: 0 },
    { lost: 0, failed: 0 },
  ]);
  expect(readFileSync(trace, "utf8").match(/^map/gm)).toHaveLength(1);
  expect(warnings).toEqual([]);
  worker.child.kill();
  expect((await worker.finished).stderr).not.toContain("lease");
});
