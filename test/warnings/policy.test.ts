/** Stops and `--ignore-warning` in each place that starts a run, and the warnings that need such a place. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from, getSchedule } from "fanfold";
import { beforeEach, expect, it } from "vitest";
import { WarningList } from "../../packages/job/src/index.js";
import { ownWorkers, standIn } from "../engines/engine-runs.js";
import {
  fanfold,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";
import { itEach } from "../tags.js";

const sales = 'from("in", csv({ fields: { shop: "string", amount: "int32" } }))';
const lenient = "--no-fail-on-warnings";

let cwd: string;
const at = (name: string): string => join(cwd, name);
const writeJob = (chain: string, top = ""): void =>
  writeFileSync(at("job.mjs"), `import { csv, from, sum } from "fanfold"; ${top}\nexport default ${chain};`);
const run = (...args: string[]) => fanfold(["run", "job.mjs", "--out", "out", ...args], { cwd });

beforeEach(() => {
  cwd = tempFolder();
  mkdirSync(at("in"));
  // Two rows do not prove a row of totals, and with these fields only a task finds it.
  writeFileSync(at("in/1.csv"), "shop,amount\nnorth,10\nsouth,35\nTotal,45\n");
  writeJob(`${sales}.groupBy([], { all: sum("amount") })`);
});

itEach(
  [
    ["workers", () => ownWorkers],
    ["one process", () => ({ args: ["--inline"], env: {} })],
    ["an engine", standIn],
  ],
  (runner) => runner !== "workers",
)("a run on %s shows the code, stops at it, or ignores it", async (_name, engineOf) => {
  const { args, env = {} } = engineOf();
  const start = (...more: string[]) =>
    fanfold(["run", "job.mjs", "--out", "out", ...more, ...args], { cwd, env });
  const refused = await start();
  expect([refused.exitCode, existsSync(at("out"))]).toEqual([1, false]);
  expect(refused.stderr).toMatch(/DOUBTFUL_RESULT: .*Total.*ROW_NOT_DATA/s);
  expect(refused.stderr).not.toContain("warning: ");
  expect((await start(lenient)).stderr).toMatch(/warning: .*Total.* \[ROW_NOT_DATA\]$/m);
  expect(JSON.parse((await start("--force", "--json", lenient)).stdout)).toMatchObject({
    warnings: [expect.stringContaining("Total")],
    warningCodes: ["ROW_NOT_DATA"],
  });
  const ignored = await start(
    "--force",
    "--ignore-warning",
    "ENCODING_GUESSED",
    "--ignore-warning",
    "ROW_NOT_DATA",
  );
  expect([ignored.exitCode, ignored.stderr]).toEqual([0, expect.not.stringContaining("Total")]);
});

it("takes both from the settings, which the command line overrides", async () => {
  writeFileSync(at("fanfold.config.json"), '{ "failOnWarnings": false }');
  expect((await run("--fail-on-warnings")).stderr).toContain("DOUBTFUL_RESULT");
  expect((await run()).exitCode).toBe(0);
  writeFileSync(at("fanfold.config.json"), '{ "ignoreWarnings": ["ROW_NOT_DATA"] }');
  expect((await run("--force")).exitCode).toBe(0);
});

it("refuses an unknown code, and suggests one", async () => {
  const { exitCode, stderr } = await run("--ignore-warning", "ROW_NO_DATA");
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining("Did you mean ROW_NOT_DATA?")]);
  await expect(from([1]).toArray({ ignoreWarnings: ["ROWS" as never] })).rejects.toMatchObject({
    code: "USAGE",
  });
});

it("pays for no call if the plan has a warning", async () => {
  const steps = '.mapAsync("call", async (row) => (appendFileSync(CALLS, "x"), row))';
  const top = `import { appendFileSync } from "node:fs"; const CALLS = ${JSON.stringify(at("calls"))};`;
  writeJob(`${sales}.filter((row) => !(row.Amount < 0))${steps}`, top);
  expect((await run()).stderr).toMatch(/DOUBTFUL_RESULT: .*FIELD_MISSING/s);
  expect(existsSync(at("calls"))).toBe(false);
  await run(lenient);
  expect(readFileSync(at("calls"), "utf8")).toBe("xxx");
});

it("stops at the warning of a reused task", async () => {
  const incremental = ["--incremental", "--cache-dir", at("cache")];
  expect((await run(...incremental, lenient)).exitCode).toBe(0);
  writeFileSync(at("in/2.csv"), "shop,amount\nwest,100\n");
  expect((await run(...incremental)).stderr).toMatch(/DOUBTFUL_RESULT: .*ROW_NOT_DATA/s);
  expect(outputLines(at("out/result"))).toEqual(['{"all":90}']);
  expect((await run(...incremental, lenient)).stderr).toMatch(/(?=.*\[ROW_NOT_DATA\])(?=.*[12] reused)/s);
});

it("on a cluster, stops a submitted job, its resume and a schedule, and names a variable that stays behind", {
  tags: "breadth",
}, async () => {
  const { url } = await startCoordinator(at("c"));
  await startWorker("w1", url, at("w1"));
  const env = { FANFOLD_COORDINATORS: url, DRY_RUN: "a-private-value" };
  const command = (...args: string[]) => fanfold(args, { cwd, env });
  const submit = (...args: string[]) => command("submit", "job.mjs", "--out", "out", ...args);

  expect((await submit()).stderr).toMatch(/DOUBTFUL_RESULT: .*ROW_NOT_DATA/s);
  const [{ id: jobId }] = JSON.parse((await command("jobs", "--json")).stdout);
  const resume = (...args: string[]) =>
    command("resume", jobId, ...args).then(() => command("status", jobId, "--follow"));
  expect((await resume()).stderr).toMatch(/DOUBTFUL_RESULT: .*ROW_NOT_DATA/s);
  expect(await submit("--force", "--cron", "0 0 1 1 *")).toMatchObject({ exitCode: 0 });
  expect(await command("schedules", "run", "job")).toMatchObject({ exitCode: 0 });
  const lastRun = async () => (await getSchedule("job", { coordinators: [url], token })).lastRun;
  await expect.poll(lastRun, { timeout: 120_000 }).toMatchObject({ state: "failed" });
  expect(existsSync(at("out"))).toBe(false);
  expect((await resume("--ignore-warning", "ROW_NOT_DATA")).exitCode).toBe(0);
  expect(outputLines(at("out/result"))).toEqual(['{"all":90}']);

  writeJob("from([1]).filter(() => process.env.DRY_RUN === undefined)");
  const { stderr } = await submit("--force");
  expect(stderr).toMatch(/DRY_RUN.* \[VARIABLE_NOT_SENT\]$.*DOUBTFUL_RESULT: .*VARIABLE_UNSET/ms);
  expect(stderr).not.toContain(env.DRY_RUN);
  const sent = await submit("--force", "--secret", "DRY_RUN");
  expect([sent.exitCode, sent.stderr]).toEqual([0, expect.not.stringContaining("VARIABLE_")]);
});

it("warns if a resume keeps the paid results of other code", { tags: "breadth" }, async () => {
  const { url } = await startCoordinator(at("c"));
  await startWorker("w1", url, at("w1"));
  const command = (...args: string[]) => fanfold(args, { cwd, env: { FANFOLD_COORDINATORS: url } });
  const write = (added: number, last: string) =>
    writeJob(
      `from([1]).mapAsync("call", async (n) => ({ n: n + ${added} })).orderBy("n").map((row) => ${last})`,
    );
  write(1, "row.n.a.b");
  expect((await command("submit", "job.mjs", "--out", "out", "--max-attempts", "1")).exitCode).toBe(1);
  const [{ id }] = JSON.parse((await command("jobs", "--json")).stdout);
  write(2, "row");
  expect((await command("resume", id, "job.mjs")).stderr).toMatch(
    /keeps the results of .*"call".*RESULT_STALE/s,
  );
});

it("gives advice on an output named like another format, and on a misspelled setting", async () => {
  writeJob("from([1])");
  const env = { FANFOLD_MEMROY: "1G" };
  const args = ["run", "job.mjs", "--out", "a.parquet"];
  const { exitCode, stderr } = await fanfold(args, { cwd, env });
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/a\.parquet is a folder of JSON lines.* \[OUTPUT_FORM\]$/m);
  expect(stderr).toMatch(/FANFOLD_MEMROY.* \[SETUP_PROBLEM\]$/m);
});

it("says that a script is WAITING for a long Retry-After", async () => {
  const stop = new AbortController();
  const response = new Response(null, { status: 429, headers: { "retry-after": "1800" } });
  const call = () => Promise.reject(Object.assign(new Error("HTTP 429"), { response }));
  const options = { signal: stop.signal, onWarning: (text: string) => stop.abort(new Error(text)) };
  const waiting = from([1]).mapAsync("call", call);
  await expect(waiting.toArray(options)).rejects.toThrow(/^policy.test.ts:\d+: "call" waits for 30 minutes/);
});

it("limits each code by itself, counts the rest, and takes the texts of earlier releases", () => {
  const list = new WarningList(
    Array.from({ length: 60 }, (_, n) => ({ code: "TYPE_LOST", text: `field ${n}` })),
  );
  list.add({ code: "CHECK_WARNED", text: "a check" });
  list.add("a text without a code");
  const { shown } = new WarningList(JSON.parse(JSON.stringify([...list.stored, ...list.stored])));
  expect(shown.slice(49).map(({ code, text }) => [code, text])).toEqual([
    ["TYPE_LOST", "field 49"],
    ["CHECK_WARNED", "a check"],
    ["UNCLASSIFIED", "a text without a code"],
    ["TYPE_LOST", "10 more warnings have this code."],
  ]);
});
