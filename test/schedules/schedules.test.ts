/** Schedules, deadlines and notifications on real processes. */
import { EventEmitter, once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import {
  changeSchedule,
  getSchedule,
  listSchedules,
  type ScheduleSummary,
  scheduleJob,
  updateSchedule,
} from "fanfold";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";

const patient = { timeout: 180_000, interval: 200 };
const yearly = "0 0 1 1 *";
let dir: string;
const at = (name: string): string => join(dir, name);

beforeEach(() => {
  dir = tempFolder();
  writeFileSync(at("in"), "word\n");
});

it("appends each due time once, though the leader is killed, and until it is paused", async () => {
  writeFileSync(
    at("load.ts"),
    `import { definePipeline, textLines } from "fanfold";
    export default definePipeline({ name: "load", inputs: { lines: textLines() },
      plan: ({ lines }, { params }) => ({ times: lines.map(() => params.dueTime) }) });`,
  );
  const replicas = await Replicas.start(dir);
  await startWorker("w1", replicas.urls, at("w1"), ["--slots", "1"]);
  const target = { coordinators: replicas.all.map(({ url }) => url), token };
  const set = await replicas.run([
    "submit",
    at("load.ts"),
    at("in"),
    "--out",
    at("lake"),
    "--mode",
    "append",
    "--cron",
    "*/2 * * * * *",
  ]);
  expect(set.stdout, set.stderr).toMatch(/^load active, next run .* UTC\n$/);
  const schedule = async (): Promise<ScheduleSummary> => (await patiently(() => listSchedules(target)))[0]!;
  const succeeds = async (afterMs: number): Promise<void> =>
    await expect.poll(async () => (await schedule()).lastSuccessMs ?? 0, patient).toBeGreaterThan(afterMs);
  await succeeds(0);
  await replicas.kill(await replicas.leader());
  for (const _run of ["that was running", "of the next leader"]) await succeeds(Date.now());
  expect((await replicas.run(["schedules", "pause", "load"])).stdout).toContain("load paused by admin");
  await expect.poll(async () => (await schedule()).lastRun?.state, patient).toBe("succeeded");

  const runs = JSON.parse((await replicas.run(["jobs", "--json"])).stdout) as {
    schedule: { dueMs: number };
  }[];
  const due = runs.map(({ schedule }) => schedule.dueMs).sort();
  expect(new Set(due).size).toBe(due.length);
  expect(due.filter((ms) => ms % 2_000 !== 0)).toEqual([]);
  expect(
    outputLines(at("lake/times"))
      .map((line) => Date.parse(JSON.parse(line)))
      .sort(),
  ).toEqual(due);
  expect((await replicas.run(["schedules"])).stdout).toMatch(
    /^load +\*\/2 \* \* \* \* \* +UTC +paused by admin/m,
  );
  const metrics = async (): Promise<string> => {
    const page = (await replicas.leader()).url.replace("ws", "http");
    return (await fetch(`${page}/metrics`, { headers: { authorization: `Bearer ${token}` } })).text();
  };
  const seconds = (await schedule()).lastSuccessMs! / 1_000;
  await expect
    .poll(metrics, patient)
    .toContain(`fanfold_schedule_last_success_time_seconds{schedule="load"} ${seconds}`);
  expect((await replicas.run(["schedules", "delete", "load"])).stdout).toBe("load deleted\n");
  expect(await replicas.run(["schedules", "run", "load"])).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining("SCHEDULE_UNKNOWN"),
  });
});

it("stays right when the small side of a join has grown, and when a filter depends on the due time", {
  tags: "breadth",
}, async () => {
  writeFileSync(
    at("join.ts"),
    `import { csv, definePipeline, sum } from "fanfold";
    export default definePipeline({ name: "join",
      inputs: { sales: csv({ fields: { item: "number", year: "string" } }), items: csv({ fields: { item: "number", text: "string" } }) },
      plan: ({ sales, items }, { params }) => ({
        years: sales.filter((sale) => sale.year < params.dueTime).joinOn(items, "item")
          .map(({ year, text }) => ({ year, size: text.length })).groupBy("year", { size: sum("size") }),
      }) });`,
  );
  const rows = (count: number, text: (n: number) => unknown): string =>
    Array.from({ length: count }, (_, n) => `${n},${text(n)}\n`).join("");
  const year = new Date().getUTCFullYear();
  writeFileSync(
    at("sales.csv"),
    `item,year,note\n${rows(4_000, (n) => `${year + (n % 2)},${"x".repeat(300)}`)}`,
  );
  writeFileSync(at("items.csv"), `item,text\n${rows(2, () => "x")}`);
  const { url } = await startCoordinator(at("c"));
  await startWorker("w1", url, at("w1"), ["--slots", "1"]);
  const target = { coordinators: [url], token };
  const inputs = { sales: at("sales.csv"), items: at("items.csv") };
  await scheduleJob(at("join.ts"), {
    ...target,
    inputs,
    out: at("out"),
    force: true,
    cron: yearly,
    memoryBytes: 8 * 2 ** 20,
  });
  writeFileSync(at("items.csv"), `item,text\n${rows(3_000, () => "x".repeat(2_000))}`);
  const { lastRun } = await changeSchedule("join", "run", target);
  const waited = await fanfold(["wait", lastRun!.jobId, "--json", "--coordinators", url]);
  expect(JSON.parse(waited.stdout)).toMatchObject([
    { state: "succeeded", warnings: [expect.stringContaining("shuffles both sides")] },
  ]);
  expect(outputLines(at("out/years"))).toEqual([`{"year":"${year}","size":3000000}`]);
});

it("loads each new file once, and succeeds when there is none", async () => {
  writeFileSync(
    at("load.ts"),
    `import { definePipeline, newFiles, textLines } from "fanfold";
    export default definePipeline({ name: "load", inputs: { lines: newFiles(textLines()) }, plan: ({ lines }) => ({ lines }) });`,
  );
  mkdirSync(at("events"));
  writeFileSync(at("events/a"), "a\n");
  const { url } = await startCoordinator(at("c"));
  await startWorker("w1", url, at("w1"), ["--slots", "1"]);
  const target = { coordinators: [url], token };
  await scheduleJob(at("load.ts"), {
    ...target,
    inputs: at("events"),
    out: at("lake"),
    mode: "append",
    cron: "* * * * * *",
  });
  await expect.poll(() => outputLines(at("lake/lines")), patient).toEqual(['"a"']);
  for (const _run of ["that loads the file", "that finds nothing new"]) {
    const nowMs = Date.now();
    await expect
      .poll(async () => (await listSchedules(target))[0]!.lastSuccessMs ?? 0, patient)
      .toBeGreaterThan(nowMs);
  }
  writeFileSync(at("events/b"), "b\n");
  await expect.poll(() => outputLines(at("lake/lines")).sort(), patient).toEqual(['"a"', '"b"']);
});

it.each([
  [["--force", "--cron", "61 * * * *"], "is not a cron expression"],
  [["--force", "--cron", yearly, "--time-zone", "Berlin"], "is not a time zone"],
  [["--force", "--cron", yearly, "--name", "<b>"], "The name of a schedule"],
  [["--cron", yearly], "Add --force, --incremental or --mode"],
  [["--force", "--cron", yearly, "--after", "load"], "--after cannot be used with --cron"],
  [["--name", "n"], "add --cron"],
])("refuses %j before it connects", async (options, message) => {
  const nobody = ["--coordinators", `127.0.0.1:${await freePort()}`];
  const refused = await fanfold([
    "submit",
    join(jobs, "word-count.ts"),
    at("in"),
    "--out",
    at("out"),
    ...options,
    ...nobody,
  ]);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});

it("posts a missed deadline until the endpoint accepts it, across a restart, and then the recovery", async () => {
  const posts = new EventEmitter();
  const accepted: Record<string, unknown>[] = [];
  let status: number | undefined;
  const server = createServer(async (request, response) => {
    const body = (await json(request)) as Record<string, unknown>;
    if (status === 200 && request.headers["user-agent"] === "fanfold") accepted.push(body);
    if (status !== undefined) response.writeHead(status).end();
    posts.emit("post", body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const hook = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook-credential`;
  const address = `127.0.0.1:${await freePort()}`;
  const start = (): FanfoldProcess =>
    new FanfoldProcess(["coordinator", "--listen", address, "--data-dir", at("c"), "--notify-url", hook]);
  const run = (...args: string[]) => fanfold([...args, "--coordinators", address]);
  const first = start();
  await first.printed(/"leading"/);

  const unanswered = once(posts, "post");
  const late = await run(
    "submit",
    join(jobs, "word-count.ts"),
    at("in"),
    "--out",
    at("out"),
    "--deadline",
    "1s",
  );
  expect(late).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("DEADLINE_EXCEEDED") });
  const [{ id, jobId }] = await unanswered;
  first.child.kill("SIGKILL");
  await first.finished;
  status = 503;
  const second = start();
  await second.printed(/a notification was not delivered \(HTTP 503\)/);
  await startWorker("w1", address, at("w1"), ["--slots", "1"]);
  const resumed = await run("resume", jobId, "--deadline", "1h");
  expect((await run("wait", jobId)).exitCode, resumed.stderr).toBe(0);
  expect(outputLines(at("out"))).toEqual(["word\t1"]);
  status = 200;
  while (accepted.length < 2) await once(posts, "post");
  const job = { jobId, name: "word-count", owner: "admin", page: `http://${address}/#/jobs/${jobId}` };
  expect(accepted).toMatchObject([
    { ...job, id, event: "failed", error: { code: "DEADLINE_EXCEEDED" } },
    { ...job, event: "recovered", error: null },
  ]);
  second.child.kill("SIGKILL");
  expect((await second.finished).stderr).not.toContain("hook-credential");
});

it("follows a load, changes one secret, and tells of skipped files, a stopped schedule and a failed run's log", {
  tags: "breadth",
}, async () => {
  const posts: unknown[] = [];
  const server = createServer(async (request, response) =>
    response.end(String(posts.push(await json(request)))),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const notify = [
    "--notify-url",
    `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    "--notify-warnings",
  ];
  const address = `127.0.0.1:${await freePort()}`;
  const start = () =>
    new FanfoldProcess(["coordinator", "--listen", address, "--data-dir", at("c"), ...notify]);
  const run = (...args: string[]) => fanfold([...args, "--coordinators", address]);
  const coordinator = start();
  await coordinator.printed(/"leading"/);
  const worker = await startWorker("w1", address, at("w1"), ["--slots", "1"]);
  writeFileSync(
    at("job.ts"),
    `import { definePipeline, textLines } from "fanfold";
    export default definePipeline({ name: "load", inputs: { lines: textLines() },
      plan: ({ lines }) => ({ rows: lines.check("<b>", { every: { short: (line) => line.length < 2 }, onFailure: "warn" }).map(() => {
        if (process.env.KEY) return [process.env.KEY, process.env.SALT];
        console.log("there is no key");
        throw new Error("refused");
      }) }) });`,
  );
  writeFileSync(at("kept-salt-123.gz"), gzipSync("word\n".repeat(99)).subarray(0, 15));
  const target = { coordinators: [`ws://${address}`], token };
  const load = { inputs: [at("in"), at("kept-salt-123.gz")], out: at("lake"), force: true, skipBadFiles: 1 };
  await scheduleJob(at("job.ts"), {
    ...target,
    ...load,
    cron: yearly,
    secrets: { KEY: "old-key-123", SALT: "kept-salt-123" },
  });
  const submit = [
    "submit",
    at("job.ts"),
    at("in"),
    "--force",
    "--max-attempts",
    "1",
    "--out",
    at("out"),
    "--name",
  ];
  expect((await run(...submit, "report", "--after", "load")).stdout).toBe(
    "report active, next run after load\n",
  );
  await updateSchedule("load", { ...target, secrets: { KEY: "new-key-123" } });
  const changed = await run("schedules", "set", "load", "--time-zone", "Asia/Tokyo", "--json");
  expect(JSON.parse(changed.stdout)).toMatchObject({
    cron: yearly,
    timeZone: "Asia/Tokyo",
    secrets: ["KEY", "SALT"],
  });
  await changeSchedule("load", "run", target);
  await expect.poll(() => posts.length, patient).toBe(2);
  expect(outputLines(at("lake/rows"))).toEqual(['["new-key-123","kept-salt-123"]']);
  const { stdout } = await run("schedules", "load");
  expect(stdout).toMatch(
    /KEY,SALT\n\nFollowed by: report\n[\s\S]* warned +- +1 .*\n {2}started by a user\n {2}check "<b>" of 1 row has 1 broken rule; "short" fails for 1 row\n {2}skipped .*\.gz\n/,
  );
  expect((await run(...submit, "load", "--cron", yearly)).stderr).toContain("no longer has KEY, SALT");
  expect((await run("schedules", "delete", "load")).stderr).toContain("report follows load");
  await expect
    .poll(() => posts, patient)
    .toMatchObject([
      {
        event: "warned",
        schedule: "load",
        skippedFiles: 1,
        checks: ["<b>"],
        skippedPaths: [expect.stringMatching(/\.gz$/)],
      },
      { event: "failed", schedule: "report" },
      { event: "stopped", schedule: "report", reason: "orphaned", jobId: null },
    ]);
  expect(stdout + JSON.stringify(posts)).not.toContain("kept-salt");

  const { runs } = await getSchedule("report", target);
  expect(runs).toMatchObject([{ state: "failed" }]);
  for (const daemon of [worker, coordinator]) {
    daemon.child.kill("SIGTERM");
    await daemon.finished;
  }
  await start().printed(/"leading"/);
  expect((await run("logs", runs![0]!.jobId)).stdout).toContain("there is no key");
});

it("ends a run on this machine at its deadline, without an output", async () => {
  const { exitCode, stderr } = await fanfold([
    "run",
    join(jobs, "waits.ts"),
    at("in"),
    "--out",
    at("out"),
    "--deadline",
    "2s",
  ]);
  expect([exitCode, existsSync(at("out"))]).toEqual([1, false]);
  expect(stderr).toContain("DEADLINE_EXCEEDED");
});

it("starts no call on a draining worker that the drain would cut off", async () => {
  writeFileSync(
    at("calls.ts"),
    `import { appendFileSync } from "node:fs";
    import { setTimeout } from "node:timers/promises";
    import { definePipeline, range } from "fanfold";
    const note = (text: string) => appendFileSync(${JSON.stringify(at("calls"))}, text);
    export default definePipeline({ name: "calls", inputs: { rows: range(1_000) },
      plan: ({ rows }) => ({ rows: rows.mapAsync("call", async (n) => { note("("); await setTimeout(300 + n % 200); note(")"); return n; }, { concurrency: 4 }) }) });`,
  );
  const { url } = await startCoordinator(at("c"));
  const worker = await startWorker("w1", url, at("w1"), ["--slots", "1", "--drain-timeout", "12s"]);
  await fanfold([
    "submit",
    at("calls.ts"),
    "--out",
    at("out"),
    "--reducers",
    "1",
    "--detach",
    "--coordinators",
    url,
  ]);
  await expect.poll(() => existsSync(at("calls")), patient).toBe(true);
  worker.child.kill("SIGTERM");
  await worker.finished;
  const notes = readFileSync(at("calls"), "utf8");
  expect(notes.replaceAll(")", "").length).toBe(notes.length / 2);
});
