/** A cluster of a released version is upgraded as the manual says, under a running job and a schedule. */
// @module-tag breadth
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import {
  command as current,
  FanfoldProcess,
  fanfold,
  outputLines,
  tempFolder,
} from "../harness/fanfold-process.js";
import { installRelease, lastVersion, root } from "../released/built-release.js";

/** Each input line is one task. A call notes itself and its worker's release, and waits while it is beyond the file `allowed`. */
const gated = `import { appendFileSync, readFileSync } from "node:fs";
  import { setTimeout } from "node:timers/promises";
  import { defineJob, textLines, tsv } from "fanfold";
  async function pass(name) {
    appendFileSync("calls", name + " " + process.env.RELEASE + "\\n");
    const place = readFileSync("calls", "utf8").split("\\n").findLastIndex((line) => line.startsWith(name + " "));
    while (place >= Number(readFileSync("allowed", "utf8"))) await setTimeout(50);
  }
  export default defineJob({ name: "gated", input: textLines(), output: tsv(),
    async map(line, emit) { await pass("map-" + line); emit(Number(line) % 3, Number(line)); },
    async reduce(key, values, emit) { await pass("reduce-" + key); emit(key, [...values].reduce((a, b) => a + b)); } });`;
const load = `import { definePipeline, newFiles, textLines } from "fanfold";
  export default definePipeline({ name: "load", inputs: { lines: newFiles(textLines(), { minAge: "0s" }) },
    plan: ({ lines }) => ({ rows: lines.map((line) => ({ line, by: process.env.RELEASE })).orderBy("line") }) });`;
const patience = { timeout: 90_000, interval: 200 };
const ownVersion: string = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
const at = ["--coordinators", addresses.join()];
const oldWorkers = ["old1", "old2"];
const daemons = new Map<string, FanfoldProcess>();
let cwd: string;
let old: string;
let loaded: object[];

const stop = async (name: string, signal: NodeJS.Signals) => {
  daemons.get(name)?.child.kill(signal);
  return daemons.get(name)?.finished;
};
const start = async (name: string, args: string[], command: string) => {
  await stop(name, "SIGTERM");
  const env = { RELEASE: command === old ? "old" : "new" };
  daemons.set(name, new FanfoldProcess([...args, "--data-dir", name], { cwd, command, env }));
  await daemons.get(name)!.printed(/coordinator is listening|worker is up/);
};
const peers = ["--initial-peers", addresses.map((address, n) => `c${n}=${address}`).join()];
const coordinator = (n: number, command: string) =>
  start(`c${n}`, ["coordinator", "--id", `c${n}`, "--listen", addresses[n]!, ...peers], command);
const worker = (name: string, command: string) =>
  start(
    name,
    [
      "worker",
      "--name",
      name,
      "--slots",
      "2",
      "--listen",
      "127.0.0.1:0",
      "--network-shuffle",
      "--pass-env",
      "RELEASE",
      ...at,
    ],
    command,
  );
const ask = async (command: string, ...args: string[]) => {
  const { exitCode, stdout, stderr } = await fanfold([...args, ...at], { cwd, command });
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
};
const put = (name: string, text: string) => {
  writeFileSync(join(cwd, "new"), text);
  renameSync(join(cwd, "new"), join(cwd, name));
};
const calls = () =>
  existsSync(join(cwd, "calls")) ? readFileSync(join(cwd, "calls"), "utf8").trim().split("\n") : [];
const advanceTo = async (count: number) => {
  put("allowed", String(count));
  await expect.poll(() => calls().length, patience).toBeGreaterThanOrEqual(count + 2);
};
const loadsOn = async (by: string) => {
  const line = `file-${loaded.length}`;
  loaded.push({ line, by });
  put(`in/${line}`, `${line}\n`);
  await expect
    .poll(
      () =>
        outputLines(join(cwd, "lake/rows"))
          .sort()
          .map((row) => JSON.parse(row)),
      patience,
    )
    .toEqual(loaded);
};

/** Starts the schedule and the gated job on the release, and returns the job's id. */
async function startCluster(version: string): Promise<string> {
  cwd = tempFolder();
  old = installRelease(version, cwd);
  loaded = [];
  mkdirSync(join(cwd, "in"));
  const numbers = Array.from({ length: 12 }, (_, n) => `${10 + n}\n`).join("");
  for (const [name, text] of Object.entries({
    "gated.ts": gated,
    "load.ts": load,
    "numbers.txt": numbers,
    allowed: "0",
  }))
    put(name, text);
  await Promise.all(addresses.map((_, n) => coordinator(n, old)));
  await Promise.all(oldWorkers.map((name) => worker(name, old)));
  const first = loadsOn("old");
  await ask(old, "submit", "load.ts", "in", "--mode", "append", "--out", "lake", "--cron", "*/3 * * * * *");
  await first;
  const id = await ask(
    old,
    ..."submit gated.ts numbers.txt --out sums --split-size 3 --reducers 3 --max-slots 2 --no-backups --detach".split(
      " ",
    ),
  );
  await advanceTo(3);
  return id;
}

async function shows(name: string, version: string): Promise<void> {
  const line = new RegExp(`${name}-.* ${version.replaceAll(/[.()]/g, "\\$&")}$`, "m");
  await expect.poll(() => ask(current, "cluster"), patience).toMatch(line);
}

const killLeader = async () => stop(JSON.parse(await ask(current, "cluster", "--json")).leader, "SIGKILL");

/** The job stays on the old workers, and later jobs go to the new one. */
async function finishOnOldWorkers(id: string, version: string): Promise<void> {
  await loadsOn("new");
  await killLeader();
  await advanceTo(9);
  await expect
    .poll(() => ask(current, "cluster"), patience)
    .toContain(`the running job ${id} still needs workers`);
  put("allowed", "1000");
  await ask(old, "wait", id);
  await shows("old1", `${version} (no longer needed)`);
  await Promise.all(oldWorkers.map((name) => stop(name, "SIGTERM")));
  expect([...new Set(calls())].map((call) => call.split(" ")[1])).toEqual(Array(12 + 3).fill("old"));
}

async function repeatsNoTask(version: string): Promise<void> {
  const id = await startCluster(version);
  for (const n of [2, 1, 0]) {
    await coordinator(n, current);
    await expect
      .poll(async () => (await fetch(`http://${addresses[n]}/readyz?rollout`)).status, patience)
      .toBe(200);
  }
  await loadsOn("old");
  await worker("new1", current);
  await advanceTo(7);
  await shows("new1", ownVersion);
  await shows("old1", version);
  await finishOnOldWorkers(id, version);
  expect(outputLines(join(cwd, "sums")).sort()).toEqual(["0\t66", "1\t58", "2\t62"]);
  await loadsOn("new");
  const logs = await Promise.all(oldWorkers.map((name) => daemons.get(name)!.finished));

  // A worker stops its running attempts after 5 s without a leader, which a restart takes only on an overloaded machine.
  const expiries = logs.flatMap((log) => [
    ...`${log.stdout}${log.stderr}`.matchAll(/"attempts":(\d+).*the lease expired/g),
  ]);
  const repeated = calls().length - (12 + 3);
  console.log(`${repeated} calls were repeated; ${expiries.length} leases expired`);
  expect(repeated).toBeLessThanOrEqual(expiries.reduce((sum, [, attempts]) => sum + Number(attempts), 0));
  const { stages } = JSON.parse(await ask(current, "status", id, "--json"));
  expect(stages).toMatchObject([{ tasks: 12, remade: 0, failed: 0 }, { failed: 0 }]);
}

const promise = "repeats no task, also if the leader dies while both releases run";

it(`an upgrade of ${lastVersion} ${promise}`, () => repeatsNoTask(lastVersion), 900_000);
