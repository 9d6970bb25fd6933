/** A cluster of a released version is upgraded while a schedule loads files. Its client is never upgraded. */
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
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
import { hasThisTableFormat, installRelease, lastVersion } from "../released/built-release.js";

const job = `import { definePipeline, newFiles, textLines } from "fanfold";
  export default definePipeline({ name: "load", inputs: { lines: newFiles(textLines(), { minAge: "0s" }) },
    plan: ({ lines }) => ({ rows: lines.map((line) => ({ line })).orderBy("line") }) });`;
const patience = { timeout: 60_000, interval: 200 };
const daemons = new Map<string, FanfoldProcess>();
let cwd: string;
let old: string;
let addresses: string[];
let at: string[];
let loaded: string[];

async function startCluster(version: string, coordinators: number): Promise<void> {
  cwd = tempFolder();
  old = installRelease(version, cwd);
  addresses = (await freePorts(coordinators)).map((port) => `127.0.0.1:${port}`);
  at = ["--coordinators", addresses.join()];
  loaded = [];
  writeFileSync(join(cwd, "job.ts"), job);
  mkdirSync(join(cwd, "in"));
  await Promise.all(addresses.map((_, n) => coordinator(n, old)));
  await worker(old);
}

async function restart(name: string, args: readonly string[], command: string): Promise<void> {
  daemons.get(name)?.child.kill("SIGKILL");
  await daemons.get(name)?.finished;
  const daemon = new FanfoldProcess([...args, "--data-dir", name], { cwd, command });
  daemons.set(name, daemon);
  await daemon.printed(/coordinator is listening|worker is up/);
}

function coordinator(n: number, command: string): Promise<void> {
  const peers = addresses.map((address, each) => `c${each}=${address}`).join();
  return restart(
    `c${n}`,
    ["coordinator", "--id", `c${n}`, "--listen", addresses[n]!, "--initial-peers", peers],
    command,
  );
}

const worker = (command: string): Promise<void> =>
  restart("w", ["worker", "--slots", "1", "--listen", "127.0.0.1:0", ...at], command);
const statusOf = async (n: number, path: string): Promise<number> =>
  (await fetch(`http://${addresses[n]}${path}`)).status;
const rowsIn = (out: string): string[] =>
  outputLines(join(cwd, out, "rows"))
    .map((row) => JSON.parse(row).line)
    .sort();

async function ready(n: number, path = "/readyz"): Promise<void> {
  await expect.poll(() => statusOf(n, path), patience).toBe(200);
}

async function oldClient(...args: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await fanfold([...args, ...at], { cwd, command: old });
  expect(exitCode, `${args.join(" ")}: ${stderr}`).toBe(0);
  return stdout.trim();
}

function addFile(): void {
  const name = `file-${loaded.length}`;
  loaded.push(name);
  writeFileSync(join(cwd, name), `${name}\n`);
  renameSync(join(cwd, name), join(cwd, "in", name));
}

async function loadsNextFile(): Promise<void> {
  addFile();
  await expect.poll(() => rowsIn("out"), patience).toEqual(loaded);
}

async function rollsBackAndUpgrades(version: string, coordinators: number): Promise<void> {
  await startCluster(version, coordinators);
  const all = [...addresses.keys()].reverse();
  const minority = all.slice(0, coordinators >> 1);
  const submit = ["submit", "job.ts", "in", "--mode", "append", "--out"];
  addFile();
  await oldClient(...submit, "out", "--cron", "*/4 * * * * *");
  await loadsNextFile();

  for (const n of minority) {
    await coordinator(n, current);
    await ready(n, "/readyz?rollout");
    await loadsNextFile();
    if (hasThisTableFormat(version)) await ready(n);
    else expect(await statusOf(n, "/readyz")).toBe(503);
  }
  for (const n of minority) {
    await coordinator(n, old);
    await ready(n);
  }
  await loadsNextFile();

  for (const n of all) {
    await coordinator(n, current);
    await ready(n, "/readyz?rollout");
  }
  await worker(current);
  await loadsNextFile();

  await oldClient("schedules", "pause", "load");
  await oldClient(...submit, "once");
  await oldClient(...submit, "yearly", "--cron", "0 0 29 2 *", "--name", "yearly");
  const id = await oldClient("schedules", "run", "yearly");
  for (const verb of ["wait", "status", "why", "logs"]) await oldClient(verb, id);
  for (const verb of ["jobs", "events", "cluster"]) await oldClient(verb);
  expect(["out", "once", "yearly"].map(rowsIn)).toEqual([loaded, loaded, loaded]);
  expect(JSON.parse(await oldClient("schedules", "--json"))).toMatchObject([
    { name: "load", state: "paused" },
    { name: "yearly", lastRun: { jobId: id, state: "succeeded" } },
  ]);
  await oldClient("schedules", "delete", "yearly");
}

const promise =
  "is upgraded in part, rolled back and upgraded fully, loads each file once, and serves the old client";

it(`${lastVersion} ${promise}`, () => rollsBackAndUpgrades(lastVersion, 3), 900_000);

// With five, two upgraded coordinators can talk to each other without being a majority.
it(`${lastVersion} on five coordinators ${promise}`, { timeout: 900_000, tags: "breadth" }, async () => {
  await rollsBackAndUpgrades(lastVersion, 5);
  if (!hasThisTableFormat(lastVersion))
    await expect(coordinator(4, old)).rejects.toThrow("FORMAT_UNSUPPORTED");
});
