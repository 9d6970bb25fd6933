/** Each run of a schedule reads the files of its own due time. */
import { mkdirSync, readdirSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { changeSchedule, type ScheduleOptions, scheduleJob } from "fanfold";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import { countsByKind, SimulatedS3 } from "../../scripts/s3/simulated-s3.js";
import {
  fanfold,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";

const yearly = "0 0 1 1 *";
const dayAt = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
let dir: string;
let url: string;
const at = (name: string): string => join(dir, name);
const run = (...args: string[]) => fanfold([...args, "--coordinators", url], { cwd: dir });

function write(name: string, text: string): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text);
}

function define(text: string): void {
  write(
    "job.mjs",
    `import { definePipeline, from, inFolders, jsonLines, newFiles } from "fanfold";
    const dayBefore = (time) => new Date(Date.parse(time) - 86_400_000).toISOString().slice(0, 10);
    const lines = jsonLines({ fields: { of: "string" } });
    ${text}`,
  );
}

async function startCluster(workers: readonly string[]): Promise<void> {
  ({ url } = await startCoordinator(at("c")));
  await Promise.all(workers.map((name) => startWorker(name, url, at(name), ["--slots", "1"])));
}

function schedule(options: Partial<ScheduleOptions> = {}): Promise<unknown> {
  const usual = { coordinators: [url], token, out: at("out"), force: true, cron: yearly, name: "daily" };
  return scheduleJob(at("job.mjs"), { ...usual, ...options });
}

/** Returns the summary of a new run, and the day before its due time. */
async function runNow() {
  const { lastRun } = await changeSchedule("daily", "run", { coordinators: [url], token });
  const [job] = JSON.parse((await run("wait", lastRun!.jobId, "--json")).stdout);
  return { ...job, day: new Date(job.schedule.dueMs - 86_400_000).toISOString().slice(0, 10) };
}

const daysIn = (output: string): string[] =>
  outputLines(at(`out/${output}`)).map((line) => JSON.parse(line).of);

beforeEach(() => {
  dir = realpathSync(tempFolder());
});

it("makes the same reads with ten days of history as with 1,000", async () => {
  const s3 = await SimulatedS3.start();
  onTestFinished(() => s3.close());
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  const fill = (days: number): void => {
    for (let ago = 0; ago < days; ago += 1)
      s3.put(`lake/logs/day=${dayAt(-ago)}/a.jsonl`, `{"of":"${dayAt(-ago)}"}\n`);
  };
  fill(10);
  await startCluster(["w1"]);
  define(`export default ({ dueTime }) => {
    const day = dayBefore(dueTime);
    return {
      path: from("s3://lake/logs/day=" + day),
      only: from("s3://lake/logs", inFolders(["day"], lines, { only: { day: [day] } })),
      filter: from("s3://lake/logs", inFolders(["day"], lines)).filter((row) => row.day === day),
    };
  };`);
  await schedule();
  const reads = [];
  for (const days of [10, 1_000]) {
    fill(days);
    s3.takeLog();
    const { state, day, warnings } = await runNow();
    expect([state, warnings ?? []]).toEqual(["succeeded", []]);
    expect(["path", "only", "filter"].map(daysIn)).toEqual([[day], [day], [day]]);
    // The folders that `only` or a filter rejects are still listed.
    const isOfTable = (query: URLSearchParams): boolean => query.get("prefix")?.includes(day) === false;
    reads.push(countsByKind(s3.takeLog().filter(({ query }) => !isOfTable(query))));
  }
  expect(reads[0]).toMatchObject({ GET: expect.any(Number) });
  expect(reads[1]).toEqual(reads[0]);
});

it("fails while a folder is missing, and resumes with the files of its own day", {
  tags: "breadth",
}, async () => {
  await startCluster(["w1", "w2"]);
  write(`logs/day=${dayAt(-9)}/a.jsonl`, '{"of":"old"}\n');
  write("other/day=2020-01-01/a.jsonl", '{"of":"old"}\n');
  const job = (map: string): void =>
    define(`export default ({ dueTime }) => ({
      path: from("logs/day=" + dayBefore(dueTime)).map(${map}),
      only: from("other", inFolders(["day"], lines, { only: { day: [dayBefore(dueTime)] } })),
      filter: from("logs", inFolders(["day"], lines)).filter((row) => row.day >= dayBefore(dueTime)).limit(1),
    });`);
  job("(row) => row.of.missing()");
  const options = ["--out", at("out"), "--force", "--cron", yearly, "--max-attempts", "1", "--keep", "1h"];
  expect(await run("submit", "job.mjs", "--name", "daily", ...options)).toMatchObject({ exitCode: 0 });
  for (const table of ["logs", "other"]) {
    const { error, day } = await runNow();
    expect(error).toMatchObject({ code: "INPUT_NOT_FOUND", message: expect.stringContaining(at(table)) });
    expect(readdirSync(dir)).not.toContain("out");
    for (const each of [day, dayAt(0)]) write(`${table}/day=${each}/a.jsonl`, `{"of":"${each}"}\n`);
  }
  const { id, error, day } = await runNow();
  expect(error.code).toBe("USER_CODE_FAILED");
  job("(row) => row");
  expect(await run("resume", id, "job.mjs")).toMatchObject({ exitCode: 0 });
  expect((await run("wait", id)).exitCode).toBe(0);
  expect(["path", "only", "filter"].map(daysIn)).toEqual([[day], [day], [day]]);
});

it("binds the filter of a pipeline, and gives the same rows as without skipping", async () => {
  await startCluster(["w1"]);
  for (let ago = 0; ago < 5; ago += 1) write(`logs/day=${dayAt(-ago)}/a.jsonl`, `{"of":"${dayAt(-ago)}"}\n`);
  define(`export default definePipeline({ name: "p", inputs: { logs: inFolders(["day"], lines) },
    plan: ({ logs }, { params }) => ({ rows: logs.filter((row) => row.day === dayBefore(params.dueTime)) }) });`);
  for (const [off, recordsIn] of [
    ["", 1],
    ["skip-data", 5],
  ] as const) {
    const options = ["--out", at("out"), "--incremental", "--cron", yearly, "--name", "daily"];
    await fanfold(["submit", at("job.mjs"), at("logs"), ...options, "--coordinators", url], {
      env: { FANFOLD_OFF: off },
    });
    const job = await runNow();
    expect([job.stages[0].recordsIn, daysIn("rows")]).toEqual([recordsIn, [job.day]]);
  }
});

it("fails for a path from the clock, but not for one from a variable that only the client has", async () => {
  await startCluster(["w1"]);
  write("logs/2020-01-01/a.jsonl", '{"of":"then"}\n');
  vi.stubEnv("FANFOLD_TEST_LOGS", at("logs"));
  // The client gets the day on which the schedule is meant to have been submitted.
  define(`const { FANFOLD_TEST_LOGS: logs } = process.env;
    const today = logs ? "2020-01-01" : new Date().toISOString().slice(0, 10);
    export default from("${at("logs")}/" + today, lines);`);
  const quiet = { failOnWarnings: true, ignoreWarnings: ["VARIABLE_NOT_SENT", "VARIABLE_UNSET"] } as const;
  await schedule(quiet);
  expect((await runNow()).error).toMatchObject({
    code: "PLAN_DIFFERS",
    message: expect.stringMatching(/read \S+2020-01-01, .* from dueTime/),
  });

  define('export default from(process.env.FANFOLD_TEST_LOGS + "/*", lines);');
  await schedule(quiet);
  expect([(await runNow()).state, daysIn("result")]).toEqual(["succeeded", ["then"]]);

  define('export default ({ dueTime }) => from((process.env.FANFOLD_TEST_LOGS ?? "logs") + "/" + dueTime, lines);');
  await schedule({ ignoreWarnings: ["VARIABLE_NOT_SENT"] });
  expect((await runNow()).error).toMatchObject({
    code: "PLAN_DIFFERS",
    message: expect.stringContaining("--secret"),
  });
});

it.each([
  ["from(path)", "INPUT_NOT_FOUND", "declare the reader"],
  ["from(path, newFiles(lines))", "USAGE", "newFiles() would never load"],
])("refuses %s before it connects", async (chain, code, text) => {
  url = `ws://127.0.0.1:${await freePort()}`;
  define(`export default ({ dueTime }) => { const path = "${dir}/" + dayBefore(dueTime); return ${chain}; };`);
  await expect(schedule({ force: false, mode: "append" })).rejects.toMatchObject({
    code,
    message: expect.stringContaining(text),
  });
});
