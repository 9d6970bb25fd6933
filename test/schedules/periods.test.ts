/** Days of a schedule on real processes: with periods, in a browser, and started in the ways that once doubled them. */
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { changeSchedule, from, getSchedule } from "fanfold";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { expectAccessible } from "../browser/accessibility.js";
import { chromiumPath, launch } from "../browser/chromium.js";
import { fanfold, startCoordinator, startWorker, tempFolder, token } from "../harness/fanfold-process.js";

let dir: string;
let url: string;
const at = (name: string): string => join(dir, name);
const run = (...args: string[]) => fanfold([...args, "--coordinators", url], { cwd: dir });
const patient = { timeout: 120_000, interval: 200 };
const backfill = (first: string, last = first) =>
  run("schedules", "run", "daily", "--from", first, "--to", last);
const calendar = async () => (await getSchedule("daily", { coordinators: [url], token })).dueTimes!;
const settlesAs = (...states: string[]) =>
  expect.poll(async () => (await calendar()).map(({ state }) => state), patient).toEqual(states);
const ids = async () => (await from<{ id: number }>(at("out/result")).toArray()).map(({ id }) => id).sort();

function write(name: string, text = ""): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text);
}

async function submit(job: string, flags: string[]): Promise<void> {
  write(
    "job.mjs",
    `import { csv, delta, from } from "fanfold";\nconst fields = { id: "int32", day: "string" };\n${job}`,
  );
  ({ url } = await startCoordinator(at("c")));
  await startWorker("w", url, at("w"), ["--slots", "1"]);
  const { stderr } = await run("submit", "job.mjs", "--out", "out", "--name", "daily", ...flags);
  expect(stderr).toMatch(flags.includes("--period") ? /^warning.* start no run for \d+-03-03.*\n$/ : /^$/);
}

/** The tests backfill the days of an earlier year. */
const rarely = ["--cron", "0 0 1-3 3 *"];

beforeEach(() => {
  dir = realpathSync(tempFolder());
});

it.skipIf(chromiumPath === undefined)(
  "a late day is named everywhere, and can be run from the page",
  async () => {
    const posted: { text: string }[] = [];
    const hook = createServer(async (request, response) => {
      let body = "";
      for await (const chunk of request) body += chunk;
      response.end(void posted.push(JSON.parse(body)));
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void hook.close());
    await new Promise((resolve) => hook.once("listening", resolve));
    vi.stubEnv("FANFOLD_COORDINATOR_NOTIFY_URL", `http://127.0.0.1:${(hook.address() as AddressInfo).port}/`);
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const n of [1, 2, 3]) write(`logs/2026-03-0${n}/a.csv`, `id,day\n${n},2026-03-0${n}\n`);
    for (const n of [1, 3]) write(`logs/2026-03-0${n}/READY`);
    await submit(
      `export default ({ period }) => from("logs/" + period + "/*.csv", csv({ fields })).write(delta({ fields, partitionBy: ["day"] }));`,
      [
        ...rarely,
        "--period",
        "day",
        "--mode",
        "replace-partitions",
        "--partition",
        "day",
        "--wait-for",
        "READY",
      ],
    );
    await backfill("2026-03-01", "2026-03-03");
    await settlesAs("succeeded", "failed", "succeeded");
    await expect
      .poll(() => posted.map(({ text }) => text), patient)
      .toEqual([
        expect.stringContaining("INPUT_NOT_FOUND (run for 2026-03-02)"),
        expect.stringContaining("again (run for 2026-03-03; still missing: 2026-03-02)"),
      ]);
    expect((await run("schedules", "daily")).stdout).toMatch(
      /1 missing.*Missing: 2026-03-02\..*has no READY yet/s,
    );

    write("logs/2026-03-02/READY");
    const browser = await launch();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1280, height: 1100 } });
    page.setDefaultTimeout(patient.timeout);
    await page.goto(`${url.replace("ws", "http")}/#/schedules/daily`);
    await page.getByLabel("The cluster's token").fill(token);
    await page.getByRole("button", { name: "Open" }).click();
    await page.getByTitle("2026-03-02: failed", { exact: true }).waitFor();
    await expectAccessible(page);
    await page.getByRole("button", { name: "Run 2026-03-02" }).click();
    await page.getByTitle("2026-03-02: succeeded", { exact: true }).waitFor();
    expect([await page.getByText("1 missing").count(), await ids()]).toEqual([0, [1, 2, 3]]);
  },
);

it("without a period, a backfill fills its holes, and a retry does not add a day again", async () => {
  write("logs/2026-03-01/a.csv", "id,day\n1,a\n");
  write("logs/2026-03-02/_temporary/a.csv", "id,day\n9,a\n");
  write("logs/2026-03-03/_SUCCESS");
  const job = `export default ({ dueTime }) => from("logs/" + dueTime.slice(0, 10), csv({ fields })).write(delta({ fields }));`;
  await submit(job, [...rarely, "--mode", "append"]);
  await backfill("2026-03-01", "2026-03-03");
  await settlesAs("succeeded", "failed", "succeeded");
  const { jobId } = (await calendar())[1]!;
  write("logs/2026-03-02/a.csv", "id,day\n2,a\n");
  expect((await backfill("2026-03-01", "2026-03-03")).stdout).toContain("1 run,");
  await settlesAs("succeeded", "succeeded", "succeeded");
  const filled = (await calendar())[1]!.jobId;
  expect((await run("retry", jobId!)).stderr).toContain(
    'already published the rows of the key "due 2026-03-02"',
  );
  expect((await backfill("2026-03-01", "2026-03-03")).stderr).toContain("add --yes");
  await run("schedules", "run", "daily", "--from", "2026-03-01", "--to", "2026-03-02", "--yes");
  await settlesAs("succeeded", "succeeded", "succeeded");
  expect((await calendar())[1]!.jobId).not.toBe(filled);
  expect(await ids()).toEqual([1, 2]);
  expect((await run("schedules", "daily")).stdout).toContain(
    `started by a backfill; read ${at("logs/2026-03-02")}`,
  );
});

it("a source is made for each run, and an old upsert needs a confirmation", async () => {
  const job = `import { defineSource } from "fanfold";
    const of = (day) => defineSource({ name: "days", splits: () => [0], *read() { yield { id: Number(day.slice(-1)), day }; } });
    export default ({ dueTime }) => from(of(dueTime.slice(0, 10))).write(delta({ fields, upsert: ["id"] }));`;
  await submit(job, [...rarely, "--mode", "append"]);
  await backfill("2026-03-01", "2026-03-02");
  await settlesAs("succeeded", "succeeded");
  expect(await ids()).toEqual([1, 2]);
  expect((await backfill("2026-03-01")).stderr).toContain("could undo the changes of 2026-03-02");
});

it("refuses to append the same input in each run, and takes both ways out", async () => {
  write("export.csv", "id,day\n1,a\n");
  const define = (job: string): void =>
    write("job.mjs", `import { csv, from, newFiles } from "fanfold";\nexport default ${job};`);
  ({ url } = await startCoordinator(at("c")));
  const submitted = (...flags: string[]) =>
    run("submit", "job.mjs", "--out", "out", "--mode", "append", "--cron", "@daily", ...flags);
  define('from("export.csv")');
  for (const flags of [[], ["--period", "day"]])
    expect((await submitted(...flags)).stderr).toContain("would append the rows of the same input");
  for (const job of [
    'from("export.csv", newFiles(csv()))',
    '({ dueTime }) => from("export.csv").withFields({ seen: () => dueTime })',
  ]) {
    define(job);
    expect(await submitted()).toMatchObject({ exitCode: 0, stderr: "" });
  }
});

it("refuses to run more often than its path changes, unless the steps tell the runs apart", async () => {
  write(`logs/${new Date().toISOString().slice(0, 10)}/a.csv`, "id,day\n1,a\n");
  ({ url } = await startCoordinator(at("c")));
  const submitted = (steps: string, ...flags: string[]) => {
    const job = `export default ({ dueTime }) => {
      const [day, hour] = [dueTime.slice(0, 10), new Date(dueTime).getUTCHours()];
      return from("logs/" + day, csv({ fields: { id: "int32", day: "string" } }))${steps};
    };`;
    write("job.mjs", `import { csv, delta, from } from "fanfold";\n${job}`);
    return run("submit", "job.mjs", "--out", "out", "--mode", "append", ...flags);
  };
  const twice = ["--cron", "0 5,12 * * *"];
  for (const [steps, flags] of [
    ["", twice],
    [".withFields({ of: () => day })", twice],
    ["", ["--cron", "@hourly", "--period", "hour"]],
  ] as const)
    expect((await submitted(steps, ...flags)).stderr).toContain("would append their rows twice");
  for (const steps of [
    ".filter((row) => row.id === hour)",
    ".withFields({ seen: () => dueTime })",
    ".map((row, context) => ({ ...row, seen: context.params.dueTime }))",
    '.write(delta({ fields: { id: "int32", day: "string" }, upsert: ["id"] }))',
  ])
    expect(await submitted(steps, ...twice), steps).toMatchObject({ exitCode: 0 });
});

it("appends a day once when its times change, or its name, or both after a deletion", async () => {
  const year = new Date().getUTCFullYear();
  for (const each of [year - 1, year, year + 1]) write(`logs/${each}-01-01/a.csv`, `id,day\n1,${each}\n`);
  const job = 'export default ({ dueTime }) => from("logs/" + dueTime.slice(0, 10), csv({ fields }))';
  await submit(`${job}.write(delta({ fields }));`, ["--cron", "0 0 1 1 *", "--mode", "append"]);
  const again = (name: string, cron: string) =>
    run("submit", "job.mjs", "--out", "out", "--name", name, "--cron", cron, "--mode", "append");
  const runNow = async (name: string) => {
    const { lastRun } = await changeSchedule(name, "run", { coordinators: [url], token });
    return JSON.parse((await run("wait", lastRun!.jobId, "--json")).stdout)[0].error?.message;
  };
  expect(await runNow("daily")).toBeUndefined();
  await run("schedules", "set", "daily", "--cron", "0,1 0 1 1 *");
  expect(await runNow("daily")).toContain("would append their rows twice");

  await run("schedules", "delete", "daily");
  await again("daily", "0 0 1 1 *");
  await run("schedules", "set", "daily", "--cron", "0,2 0 1 1 *");
  expect(await runNow("daily")).toContain("would append their rows twice");

  // The cluster knows nothing of this name, but the table knows the key.
  await again("renamed", "3 0 1 1 *");
  expect(await runNow("renamed")).toContain("submit the schedule with --name daily");
  expect(await ids()).toEqual([1]);
});

it("a custom sink that takes no key runs on, and gets a day again only after a confirmation", async () => {
  const job = `import { appendFileSync } from "node:fs";
    const sink = { prepare() {}, abort() {}, commit: ({ once }) => appendFileSync(${JSON.stringify(at("log"))}, once + "\\n") };
    export default from([1]).write(sink);`;
  await submit(job, [...rarely, "--mode", "append"]);
  await run("schedules", "run", "daily");
  await settlesAs("succeeded");
  expect((await run("schedules", "run", "daily")).stderr).toContain("without a key");
  await run("schedules", "run", "daily", "--yes");
  await settlesAs("succeeded", "succeeded");
  expect(readFileSync(at("log"), "utf8")).toBe("undefined\nundefined\n");
});

it("a parameter that the job never names gets advice, but an absent one with a default does not", async () => {
  write(
    "job.mjs",
    `import { from } from "fanfold";\nexport default ({ shop = "all" }) => from([1]).map(() => shop);`,
  );
  const advice = async (...set: string[]) =>
    (await fanfold(["run", at("job.mjs"), "--out", "-", "--quiet", ...set])).stderr;
  expect(await advice("--set", "branch=Ulm")).toContain("does not use the parameter branch, but reads shop");
  expect([await advice(), await advice("--set", "shop=Ulm")]).toEqual(["", ""]);
});
