/** Incremental runs through the command, on this machine and on a cluster. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { expect, it } from "vitest";
import {
  FanfoldProcess,
  fanfold,
  type ProcessOptions,
  startCoordinator,
  startWorker,
} from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { bytesOf, Project, reasonsOf, tasksOf } from "./project.js";

const canMount = spawnSync("unshare", ["-rm", "true"]).status === 0;
if (!canMount) notTested("a full cache disk and attached files, since unshare -rm is not allowed here");

const job = `
import { count, definePipeline, textLines, tsv } from "fanfold";
const shout = (word) => word + (process.env.MARK ?? "");
const check = ([word, n]) => [word, n];
export default definePipeline({
  name: "words",
  inputs: { lines: textLines() },
  plan: ({ lines }) => ({
    rows: lines
      .map((line, _, { counters }) => (counters.add("lines"), shout(line)))
      .keyBy((word) => word)
      .reduce("count", count())
      .map(check)
      .write(tsv()),
  }),
});`;
const files = { "job.ts": job, "in/a": "x\ny\n", "in/b": "y\nz\n" };
const run = ["run", "job.ts", "in", "--out", "out", "--workers", "1"];

async function tasksIn(
  { dir }: Project,
  args: readonly string[],
  options: ProcessOptions = {},
): Promise<unknown> {
  const { stdout, stderr, exitCode } = await fanfold([...args, "--json"], { cwd: dir, ...options });
  expect(exitCode, stderr).toBe(0);
  return tasksOf(JSON.parse(stdout).stages);
}

const textOf = (project: Project): string => Object.values(bytesOf(project.at("out"))).join("");

it("takes the option from the settings, shows the reasons, and lists and prunes the cache", async () => {
  const project = new Project({ ...files, "fanfold.config.ts": "export default { incremental: true };" });
  const here = { cwd: project.dir };
  expect(await tasksIn(project, run)).toEqual({ lines: { "first run": 2 }, count: { "first run": 2 } });
  project.write({ "in/c": "x\n" });
  const explained = await fanfold(["explain", "job.ts", "in"], here);
  expect(explained.stdout).toMatch(
    /tasks +1 to run \(new file\), 2 reused\n.*tasks +2 to run \(input may change\)/s,
  );
  // With more slots, it keeps the partitions of the first run.
  const { stderr } = await fanfold([...run, "--workers", "2"], here);
  expect(stderr).toContain("lines   1 run (new file), 2 reused\ncount   1 run (input changed), 1 reused\n");
  expect(await tasksIn(project, run, { env: { UNRELATED: "1", MARK: "!" } })).toMatchObject({
    lines: { "environment changed": 3 },
  });
  expect(textOf(project)).toContain("x!\t2\n");
  expect(await tasksIn(project, run, { env: { MARK: "!" } })).toEqual({
    lines: { reused: 3 },
    count: { reused: 2 },
  });
  expect(await tasksIn(project, run, { env: { MARK: "!", TZ: "Asia/Tokyo" } })).toMatchObject({
    lines: { "runtime changed": 3 },
  });
  expect((await fanfold([...run, "--no-incremental"], here)).stderr).toContain("OUTPUT_EXISTS");
  expect((await fanfold(["cache"], here)).stdout).toMatch(/^JOB +TASKS +SIZE +USED\nwords +\d+ /);
  await fanfold(["cache", "--prune", "--job", "words"], here);
  expect(JSON.parse((await fanfold(["cache", "--json"], here)).stdout).jobs).toEqual([]);
});

it("advises --incremental only after a failed run that could have used it", async () => {
  const project = new Project(files);
  project.edit("job.ts", "=> [word, n]", "=> [word, n.a.b]");
  const failure = async (...flags: string[]) =>
    (await fanfold([...run, "--max-attempts", "1", ...flags], { cwd: project.dir })).stderr;
  expect(await failure()).toMatch(/Finished work was not kept.* add --incremental/);
  for (const flags of [["--incremental"], ["--mode", "append"]])
    expect(await failure(...flags)).toMatch(/USER_CODE_FAILED(?!.*not kept)/s);
  const { stdout } = await fanfold([...run, "--mode", "append", "--json"], { cwd: project.dir });
  expect(JSON.parse(stdout).error.details).toMatchObject({ resumable: false });
});

it("refuses to append, and to replace the output of another job", async () => {
  const project = new Project(files);
  const here = { cwd: project.dir };
  const appended = await fanfold([...run, "--incremental", "--mode", "append"], here);
  expect(appended.stderr).toContain("--incremental cannot be used with --mode append");
  await fanfold(run, here);
  project.edit("job.ts", '"words"', '"other"');
  expect((await fanfold([...run, "--incremental"], here)).stderr).toMatch(
    /OUTPUT_EXISTS: .* last run of "other" did not write/,
  );
});

it.skipIf(!canMount)("warns if the disk of the cache is full, and gives the whole output", async () => {
  const many = Array.from({ length: 30_000 }, (_, n) => `word${n}\n`).join("");
  const project = new Project({ ...files, "in/many": many });
  mkdirSync(project.at("small"));
  const through = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o size=64k tmpfs small && exec "$@"', "sh"];
  const args = [...run, "--incremental", "--cache-dir", "small", "--json"];
  const { stdout } = await fanfold(args, { cwd: project.dir, through });
  expect(JSON.parse(stdout)).toMatchObject({
    recordsOut: 30_003,
    warnings: [expect.stringContaining("the disk is nearly full")],
  });
});

it.skipIf(!canMount)("calls nothing new after a run whose results did not fit into the cache", async () => {
  const project = new Project({
    ...files,
    "in/many": Array.from({ length: 30_000 }, (_, n) => `w${n}\n`).join(""),
  });
  mkdirSync(project.at("small"));
  const twice = 'mount -t tmpfs -o size=64k tmpfs small && "$@" > /dev/null && exec "$@"';
  const args = [...run, "--incremental", "--cache-dir", "small", "--json"];
  const { stdout } = await fanfold(args, {
    cwd: project.dir,
    through: ["unshare", "-rm", "sh", "-c", twice, "sh"],
  });
  expect(reasonsOf(JSON.parse(stdout).stages)).toEqual(["not in the cache"]);
});

it("shares the cache between the workers of a cluster, and resumes with the steps whose code has changed", {
  tags: "breadth",
}, async () => {
  const project = new Project(files);
  const { url } = await startCoordinator(project.at("c"));
  const cluster = ["--coordinators", url];
  const workerNamed = (name: string) => startWorker(name, url, project.at(name), ["--slots", "1"]);
  const submit = ["submit", "job.ts", "in", "--out", "out", ...cluster];
  const first = await workerNamed("w1");
  await tasksIn(project, [...submit, "--incremental"]);
  first.child.kill("SIGTERM");
  await Promise.all([first.finished, workerNamed("w2"), workerNamed("w3")]);
  project.edit("job.ts", "=> [word, n]", "=> [word, -n]");
  expect(await tasksIn(project, [...submit, "--incremental"])).toEqual({
    lines: { reused: 2 },
    count: { "code changed": 2 },
  });
  expect(textOf(project)).toContain("y\t-2\n");

  const command = (...args: readonly string[]) => fanfold([...args, ...cluster], { cwd: project.dir });
  const finishedMs = async (id: string): Promise<number> =>
    JSON.parse((await command("wait", id, "--json")).stdout)[0].stages[0].finishedMs;
  project.edit("job.ts", "[word, -n]", "[word, n.a.b]");
  const id = (
    await command(...submit.slice(0, 5), "--force", "--detach", "--max-attempts", "1")
  ).stdout.trim();
  const before = await finishedMs(id);
  project.edit("job.ts", "n.a.b", "n.c.d");
  await command("resume", id, "job.ts");
  expect(await finishedMs(id)).toBe(before);
  project.edit("job.ts", "n.c.d", "n");
  project.edit("job.ts", "=> word + (", '=> "new " + word + (');
  await command("resume", id, "job.ts");
  expect(await finishedMs(id)).toBeGreaterThan(before);
  expect(textOf(project)).toContain("new y\t2\n");
});

it.skipIf(!canMount)("tells files that are sent with the job apart by their content", async () => {
  const [project, server] = [new Project(files), new Project({})];
  const { url } = await startCoordinator(server.at("c"));
  const through = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs tmpfs "$0" && exec "$@"', project.dir];
  const args = ["worker", "--slots", "1", "--coordinators", url, "--data-dir", server.at("w")];
  await new FanfoldProcess(args, { cwd: server.dir, through }).printed(/worker is up/);
  const submit = [
    "submit",
    "job.ts",
    "in",
    "--out",
    server.at("out"),
    "--incremental",
    "--coordinators",
    url,
  ];
  await tasksIn(project, submit);
  project.write({ "in/a": "q\nr\n" });
  expect(await tasksIn(project, submit)).toMatchObject({ lines: { "file changed": 1, reused: 1 } });
  expect([textOf(server).includes("q\t1"), existsSync(project.at(".fanfold-cache"))]).toEqual([true, false]);
});

it.skipIf(!canMount)("serves reused map outputs to workers on other machines", async () => {
  const more = Array.from({ length: 10 }, (_, n) => [`in/more-${n}`, "p\nq\nr\ns\nt\nu\n"]);
  const project = new Project({ ...files, ...Object.fromEntries(more) });
  const { url } = await startCoordinator(project.at("c"));
  // Each data folder is visible only to its worker, so segments must cross the network.
  const start = (dir: string) => {
    mkdirSync(dir);
    const through = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs tmpfs "$0" && exec "$@"', dir];
    const args = ["worker", "--slots", "1", "--coordinators", url, "--data-dir", dir];
    return new FanfoldProcess(args, { cwd: project.dir, through }).printed(/worker is up/);
  };
  await Promise.all([start(project.at("w1")), start(project.at("w2"))]);
  const submit = ["submit", "job.ts", "in", "--out", "out", "--incremental", "--coordinators", url];
  await tasksIn(project, submit);
  project.write({ "in/new": "p\n" });
  const { stdout } = await fanfold([...submit, "--json"], { cwd: project.dir });
  const once = { failedAttempts: 0, lostAttempts: 0, remadeOutputs: 0 };
  expect(JSON.parse(stdout)).toMatchObject({
    state: "succeeded",
    stages: [{ ...once, incremental: { reused: 12, ran: { "new file": 1 } } }, once],
  });
  expect(textOf(project)).toContain("p\t11\n");
});
