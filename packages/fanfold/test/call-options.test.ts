import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type AnyJob,
  defineJob,
  type Emit,
  explainJob,
  LocalCluster,
  runJob,
  submitJob,
  textLines,
} from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import { checkLaws, testJob } from "fanfold/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

let dir: string;
let jobFile: string;
let input: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-options-"));
  jobFile = join(dir, "job.mjs");
  input = join(dir, "in.txt");
  mkdirSync(join(dir, "tmp"));
  writeFileSync(input, "a\nb\na\n");
  writeFileSync(
    jobFile,
    `import { count, countEach, csv, defineJob, textLines } from "fanfold";
     export default defineJob({
       name: "letters", input: textLines(), map: countEach(), reduce: count(), output: csv(),
     });`,
  );
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Calls as plain JavaScript does, whose options no compiler has seen. */
function plainly<R>(call: (...given: never[]) => Promise<R>, ...given: readonly unknown[]): Promise<R> {
  return (call as (...given: readonly unknown[]) => Promise<R>)(...given);
}

function defineLines(): AnyJob {
  return defineJob({
    name: "lines",
    input: textLines(),
    map: (line, emit: Emit<string, number>) => emit(line, 1),
  });
}

/** What the process is warned of while `act` runs. */
async function warningsOf(act: () => Promise<void>): Promise<readonly string[]> {
  const heard: string[] = [];
  const listen = (warning: Error): void => void heard.push(`${warning.name} ${warning.message}`);
  process.on("warning", listen);
  try {
    await act();
    // Warnings are told on the next tick.
    await new Promise((resolve) => setImmediate(resolve));
  } finally {
    process.off("warning", listen);
  }
  return heard;
}

describe("a misspelled option", () => {
  const target = { coordinators: ["ws://127.0.0.1:9"], token: "t" };

  it.each([
    ["runJob", "splitBytes", () => plainly(runJob, jobFile, { inputs: input, splitSize: 1, tempDir: dir })],
    ["runJob", "params", () => plainly(runJob, jobFile, { inputs: input, parms: {}, tempDir: dir })],
    ["submitJob", "folders", () => plainly(submitJob, jobFile, { ...target, inputs: input, folder: {} })],
    ["explainJob", "inputs", () => plainly(explainJob, jobFile, { input })],
    ["testJob", "records", () => plainly(testJob, defineLines(), { record: ["a"] })],
    ["checkLaws", "except", () => plainly(checkLaws, defineLines(), { records: ["a"], exept: [] })],
    ["LocalCluster.start", "tempDir", () => plainly(LocalCluster.start, { tmpDir: dir })],
    [
      "CoordinatorClient.connect",
      "coordinators",
      () => plainly(CoordinatorClient.connect, { coordinator: target.coordinators, token: "t" }),
    ],
    [
      "handlers of CoordinatorClient.connect",
      "onJobLog",
      () => plainly(CoordinatorClient.connect, target, { onJobLogs: () => undefined }),
    ],
  ])("of %s is refused before any work, naming %s", async (call, meant, act) => {
    const before = readdirSync(dir);
    await expect(act()).rejects.toMatchObject({
      code: "USAGE",
      message: expect.stringMatching(
        new RegExp(`^${call}: ".*" is not an option; did you mean "${meant}"\\?$`),
      ),
    });
    expect(readdirSync(dir)).toEqual(before);
  });
});

it("refuses a property that is like no option, in a call or in a part of the job", async () => {
  const options = { inputs: input, workers: 1, tempDir: dir, reducer: undefined };
  await expect(plainly(runJob, jobFile, { ...options, purpose: "nightly" })).rejects.toThrow(
    /^runJob: "purpose" is not an option. The options are: .*workers/,
  );
  writeFileSync(jobFile, readFileSync(jobFile, "utf8").replace("csv()", 'csv({ colour: "always" })'));
  await expect(plainly(runJob, jobFile, options)).rejects.toThrow('csv: "colour" is not an option.');
});

it("warns of an encoding that an output cannot have", async () => {
  const file = join(dir, "encoded.ts");
  const table = 'csv({ encoding: "windows-1252" })';
  writeFileSync(
    file,
    `import { csv, defineJob } from "fanfold";
export default defineJob({ name: "encoded", input: ${table}, map() {}, output: ${table} });`,
  );
  const warnings = await warningsOf(async () => {
    await plainly(explainJob, file, { inputs: input });
  });
  expect(warnings).toEqual([
    "FanfoldWarning csv: encoding applies only to reading: the output is written in UTF-8; for a spreadsheet, use csv({ spreadsheet: true }).",
  ]);
});

it("leaves the number of reducers to the job where null is given", async () => {
  const wanted = { inputs: input, reducers: null, workers: 2 };
  expect(await plainly(explainJob, jobFile, wanted)).toMatchObject({ partitions: 4 });
});

it("says that a job is passed by its module", async () => {
  const job = defineJob({ name: "j", input: textLines(), map() {} });
  const remote = { coordinators: ["ws://127.0.0.1:1"], token: "t" };
  for (const given of [job, Object.create(null), undefined] as never[])
    for (const call of [() => runJob(given, {}), () => submitJob(given, remote), () => explainJob(given, {})])
      await expect(call()).rejects.toMatchObject({
        code: "JOB_NOT_FOUND",
        message: expect.stringContaining("import.meta.url"),
      });
});

it("shows the type of a refused number", async () => {
  await expect(runJob(jobFile, { workers: 2n as never })).rejects.toThrow("not 2n");
  await expect(explainJob(jobFile, { inputs: [input], reducers: "2" as never })).rejects.toThrow('not "2"');
});
