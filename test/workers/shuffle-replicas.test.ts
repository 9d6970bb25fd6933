/** Map outputs that are held twice: a worker is killed in the middle of the reduces, and no map is run again. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { submitJob } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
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
import { notTested } from "../oracles.js";

const job = join(jobs, "slow-stages.ts");
let dir: string;
let input: string;

beforeEach(() => {
  dir = tempFolder();
  input = join(dir, "input.txt");
  writeFileSync(input, Array.from({ length: 1_500 }, (_, n) => `key${n % 60} ${n}\n`).join(""));
});

function partsOf(out: string): Readonly<Record<string, string>> {
  const parts = readdirSync(out).filter((name) => name.startsWith("part-"));
  return Object.fromEntries(parts.map((name) => [name, readFileSync(join(out, name), "utf8")]));
}

describe("a job with --shuffle-replicas 2", () => {
  it("runs no map again when a worker is killed in the middle of its reduces", async () => {
    const undisturbed = join(dir, "undisturbed");
    const args = [
      "run",
      job,
      input,
      "--out",
      undisturbed,
      "--reducers",
      "8",
      "--split-size",
      "1K",
      "--quiet",
    ];
    expect((await fanfold(args)).exitCode).toBe(0);
    const { url } = await startCoordinator(join(dir, "c"));
    const more = ["--slots", "2", "--network-shuffle"];
    const names = ["w1", "w2", "w3"];
    const workers = await Promise.all(names.map((name) => startWorker(name, url, join(dir, name), more)));
    const out = join(dir, "out");
    const options = { coordinators: [url], token, inputs: input, out, reducers: 8, splitBytes: 1_024 };
    const run = await submitJob(job, { ...options, shuffleReplicas: 2 });
    let hasKilled = false;
    for await (const event of run.events()) {
      if (hasKilled || !("job" in event)) continue;
      const reduces = event.job.stages.find(({ kind }) => kind === "reduce");
      if ((reduces?.done ?? 0) < 1) continue;
      hasKilled = true;
      workers[0]?.child.kill("SIGKILL");
    }
    const result = await run.result();
    expect(hasKilled).toBe(true);
    expect(partsOf(out)).toEqual(partsOf(undisturbed));
    const maps = result.stages.find(({ kind }) => kind === "map");
    expect(maps).toMatchObject({ remade: 0, failed: 0, lost: 0 });
    // Copies go with their job: a worker that drains has done what it was told before.
    for (const [index, name] of [...names.entries()].slice(1)) {
      workers[index]?.child.kill("SIGTERM");
      await workers[index]?.finished;
      const held = join(dir, name, "jobs");
      expect(existsSync(held) ? readdirSync(held) : []).toEqual([]);
    }
  });
});

describe("workers that are replaced one after the other", () => {
  it.each([
    ["SIGTERM", 1],
    ["SIGKILL", 2],
  ] as const)("by %s cost no finished map of a job with %i copies", async (signal, shuffleReplicas) => {
    const { url } = await startCoordinator(join(dir, "c"));
    const start = (name: string) =>
      startWorker(name, url, join(dir, name), ["--slots", "1", "--network-shuffle"]);
    const copiesOn = (name: string): string[] =>
      readdirSync(join(dir, name, "jobs"), { recursive: true, encoding: "utf8" }).filter((path) =>
        path.endsWith("/segment"),
      );
    let worker = await start("w0");
    writeFileSync(input, "a\nb\na\nc\n");
    const out = join(dir, "out");
    const options = {
      coordinators: [url],
      token,
      inputs: input,
      out,
      reducers: 1,
      splitBytes: 2,
      shuffleReplicas,
    };
    const run = await submitJob(join(jobs, "late-reduce.ts"), options);
    for await (const event of run.events()) if ("job" in event && event.job.stages[0]?.done === 4) break;
    // A copy counts once the log names it. Counting entries would include the loss of the previous worker.
    const loggedCopiesOn = (name: string): number => {
      const files = readdirSync(join(dir, "c"), { recursive: true, withFileTypes: true }).filter((entry) =>
        entry.isFile(),
      );
      const log = Buffer.concat(files.map((file) => readFileSync(join(file.parentPath, file.name))));
      return copiesOn(name).filter((path) => log.includes(join(name, "jobs", path))).length;
    };
    for (const name of ["w1", "w2"]) {
      const next = await start(name);
      if (signal === "SIGKILL") await expect.poll(() => loggedCopiesOn(name), { timeout: 60_000 }).toBe(4);
      worker.child.kill(signal);
      await worker.finished;
      await expect
        .poll(async () => (await CoordinatorClient.describe({ coordinators: [url], token })).workers.length, {
          timeout: 60_000,
        })
        .toBe(1);
      worker = next;
    }
    await startWorker("last", url, join(dir, "last"), ["--slots", "1", "--network-shuffle", "--has", "last"]);
    const { stages } = await run.result();
    expect(outputLines(join(out, "counts"))).toEqual(['["a",2]', '["b",1]', '["c",1]']);
    expect(stages[0]).toMatchObject({ done: 4, remade: 0 });
  });
});

const canRename = spawnSync("unshare", ["-ru", "hostname", "b"]).status === 0;
if (!canRename) notTested("a lone edge worker, since unshare -ru is not allowed here");

it.runIf(canRename)("a lone edge worker reads its own map outputs, also with --network-shuffle", async () => {
  const firewall = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void firewall.close());
  await once(firewall, "listening");
  const { url } = await startCoordinator(join(dir, "c"));
  const target = { coordinators: [url], token };
  const edges = async () => (await CoordinatorClient.describe(target)).workers.map(({ isEdge }) => !!isEdge);
  const server = await startWorker("a", url, join(dir, "a"), ["--slots", "1"]);
  const behind = ["--advertise", `127.0.0.1:${(firewall.address() as AddressInfo).port}`];
  const args = [
    "worker",
    "--coordinators",
    url,
    "--data-dir",
    join(dir, "b"),
    "--network-shuffle",
    "--has",
    "last",
  ];
  // Only workers of other machines test an address, and a machine is known by its name.
  const through = ["unshare", "-ru", "sh", "-c", 'hostname b && exec "$@"', "sh"];
  await new FanfoldProcess([...args, "--slots", "1", ...behind], { through }).printed(/worker is up/);
  await expect.poll(edges, { timeout: 60_000 }).toContain(true);
  server.child.kill("SIGTERM");
  await expect.poll(edges, { timeout: 60_000 }).toEqual([true]);
  writeFileSync(input, "a\nb\na\n");
  const out = join(dir, "out");
  const run = await submitJob(join(jobs, "late-reduce.ts"), { ...target, inputs: input, out, reducers: 1 });
  expect((await run.result()).stages[0]).toMatchObject({ remade: 0 });
  expect(outputLines(join(out, "counts"))).toEqual(['["a",2]', '["b",1]']);
});
