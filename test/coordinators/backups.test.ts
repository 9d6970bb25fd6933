/** Backups, and the way back after a majority of the coordinators' disks is lost. */
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it } from "vitest";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startWorker,
  tempFolder,
} from "../harness/fanfold-process.js";
import { GrowingCluster } from "../harness/growing-cluster.js";
import { NotedRounds } from "../harness/noted-rounds.js";

let dir: string;
let cluster: GrowingCluster;

beforeEach(() => {
  dir = tempFolder();
  cluster = new GrowingCluster(dir);
  writeFileSync(join(dir, "in.txt"), "x y x\n");
});

const count = (out: string): string[] => [
  "submit",
  join(jobs, "word-count.ts"),
  join(dir, "in.txt"),
  "--out",
  join(dir, out),
];

async function states(): Promise<string[]> {
  const listed = JSON.parse(await cluster.succeed("jobs", "--json")) as { out: string; state: string }[];
  return listed.map(({ out, state }) => `${out.slice(dir.length + 1)} ${state}`).sort();
}

it("restores a backup with the code of its jobs, runs those that were open, and holds those that may overwrite", async () => {
  await cluster.found("a");
  const open = (await cluster.succeed(...count("open"), "--detach")).trim();
  await cluster.succeed(...count("forced"), "--force", "--detach");
  const backup = join(dir, "backup");
  await cluster.succeed("cluster", "backup", "--out", backup);
  await cluster.succeed("cancel", open);
  const worker = await startWorker("w1", cluster.entry, join(dir, "w1"), ["--slots", "1"]);
  await cluster.succeed(...count("later"));
  await cluster.kill("a");

  const restore = (file: string): ReturnType<typeof fanfold> =>
    fanfold(["cluster", "restore", file, "--data-dir", join(dir, "a")]);
  expect((await restore(backup)).stderr).toContain("already contains a log");
  rmSync(join(dir, "a"), { recursive: true });
  const bytes = readFileSync(backup);
  const flipped = bytes.map((byte, at) => (at === bytes.length - 100 ? byte ^ 1 : byte));
  for (const damaged of [bytes.subarray(0, -36), flipped, Buffer.from("something else")]) {
    writeFileSync(join(dir, "damaged"), damaged);
    expect(await restore(join(dir, "damaged"))).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("BACKUP_INVALID"),
    });
  }
  expect(existsSync(join(dir, "a"))).toBe(false);
  expect((await restore(backup)).stdout).toContain(`Jobs that will restart: ${open}`);

  await cluster.start("a");
  await worker.printed(/restored to an earlier state/);
  await cluster.succeed("wait", open);
  expect(outputLines(join(dir, "open")).sort()).toEqual(["x\t2", "y\t1"]);
  expect(await states()).toEqual(["forced paused", "open succeeded"]);

  // A second restore is no successor of the first, and the worker has learned its address from that one.
  await cluster.succeed("cluster", "replace", "a", await cluster.newcomer("b"));
  await cluster.kill("a", "b");
  rmSync(join(dir, "b"), { recursive: true });
  await fanfold(["cluster", "restore", backup, "--id", "b", "--data-dir", join(dir, "b")]);
  await cluster.start("b");
  await cluster.succeed(...count("again"));
  const overwriting = await cluster.run(["cluster", "backup", "--out", join(dir, "in.txt")]);
  expect(overwriting.stderr).toContain("is not a backup");
});

it("recovers from one of three, asks first, finishes the running job on the same worker, and fences the old members", {
  tags: "breadth",
}, async () => {
  await cluster.found("a", "b", "c");
  await startWorker("w1", cluster.entry, join(dir, "w1"), ["--slots", "1"]);
  const job = await NotedRounds.start(
    join(dir, "job"),
    ["--coordinators", cluster.entry],
    (args) => new FanfoldProcess(args, { env: cluster.env }),
  );
  await cluster.untilWhole(["a", "b", "c"]);
  const recover = (input: string): ReturnType<typeof fanfold> =>
    cluster.run(["cluster", "recover", "--data-dir", join(dir, "a")], input);
  expect((await recover("recover\n")).stderr).toMatch(/in use|another process/i);
  await cluster.kill("b", "c");
  await cluster.kill("a");

  for (const answer of ["", "yes\n"])
    expect(await recover(answer)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/The following may be lost[\s\S]*Nothing was changed/),
    });
  expect(await recover("recover\n")).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining("b, c will be refused"),
  });
  await cluster.start("a");
  await job.finish();

  // The old members come back, and would be a majority.
  const returned = ["b", "c"].map((id) => cluster.launch(id).finished);
  for (const { exitCode, stderr } of await Promise.all(returned))
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("was replaced by cluster")]);
  await cluster.kill("a");
  expect((await cluster.launch("b").finished).stderr).toContain("must not be used again");
  await cluster.start("a");
  rmSync(join(dir, "b"), { recursive: true });
  await cluster.succeed("cluster", "add", await cluster.newcomer("b"));
  expect(await states()).toEqual(["job/out succeeded"]);
});

it("fences an old majority that does not know the new address, and clients refuse it meanwhile", {
  tags: "breadth",
}, async () => {
  await cluster.found("a", "b", "c");
  await cluster.kill("a", "b", "c");
  await cluster.succeed("cluster", "recover", "--yes", "--data-dir", join(dir, "a"));
  await cluster.place("a");
  cluster.entry = ["a", "b"].map((id) => `ws://${cluster.addresses.get(id)}`).join();
  await cluster.start("a");
  await cluster.succeed("jobs");
  await cluster.kill("a");

  await Promise.all(["b", "c"].map((id) => cluster.start(id)));
  expect((await cluster.run(["jobs"])).stderr).toContain("was replaced in a restore or a recovery");
  await cluster.start("a");
  for (const id of ["b", "c"])
    expect((await cluster.processes.get(id)?.finished)?.stderr).toContain("was replaced by cluster");
});

it("starts with the same --initial-peers before and after a change of the members", async () => {
  const initial = ["--initial-peers", await cluster.place("a")];
  await cluster.start("a", initial);
  const member = await cluster.place("b");
  await cluster.start("b", initial);
  await cluster.succeed("cluster", "add", member);
  await cluster.kill("a", "b");
  await Promise.all(["a", "b"].map((id) => cluster.start(id, initial)));
  await cluster.untilWhole(["a", "b"]);
});

it("does not recover a cluster that has a majority, and names the way out for one that has none", {
  tags: "breadth",
}, async () => {
  const peers = await cluster.found("a", "b", "c");
  await cluster.succeed(...count("out"), "--detach");
  await cluster.kill("c");
  await cluster.succeed("jobs");
  const refused = await cluster.run(["cluster", "recover", "--yes", "--data-dir", join(dir, "c")]);
  expect([refused.exitCode, refused.stderr]).toEqual([2, expect.stringContaining("has a majority")]);
  await cluster.kill("b");
  for (const id of ["b", "c"]) rmSync(join(dir, id), { recursive: true });
  await cluster.start("b", ["--peers", peers]);
  expect((await cluster.run(["jobs"])).stderr).toMatch(
    /c \(.*\) cannot be reached, b cannot vote without their data.*fanfold cluster recover/,
  );
});

it("takes workers along when a data folder is put back to a copy", async () => {
  await cluster.found("a");
  await cluster.kill("a");
  cpSync(join(dir, "a", "replica"), join(dir, "copy"), { recursive: true });
  await cluster.start("a");
  await cluster.succeed(...count("lost"), "--detach");
  await cluster.kill("a");
  await cluster.start("a");
  const worker = await startWorker("w1", cluster.entry, join(dir, "w1"), ["--slots", "1"]);
  await cluster.kill("a");
  rmSync(join(dir, "a", "replica"), { recursive: true });
  renameSync(join(dir, "copy"), join(dir, "a", "replica"));
  await cluster.start("a");
  await worker.printed(/restored to an earlier state/);
  await cluster.succeed(...count("after"));
  expect(await states()).toEqual(["after succeeded"]);
});
