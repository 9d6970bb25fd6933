/** Real workers that hang or can run nothing. The simulation holds each call in turn; this shows that each kind of process reports it. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  command,
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";

/** Makes the matching calls open a named pipe that nobody writes to. It is below the worker's own wrappers, as a mount is. */
const preloadFor = (call: string, path: string, program: string) => `const fs = require("node:fs");
  const threads = require("node:worker_threads");
  threads.Worker = class extends threads.Worker {
    constructor(file, options) { super(file, { ...options, execArgv: ["--require", __filename] }); }
  };
  const [owner, open] = ${call.endsWith("Sync") ? "[fs, fs.openSync]" : "[fs.promises, fs.promises.open]"};
  const act = owner.${call}, { mkdirSync } = fs;
  if (/${program}/.test(process.argv.join(" "))) owner.${call} = (...args) => {
    if (!/${path}/.test(args[0])) return act(...args);
    mkdirSync(__dirname + "/hangs", { recursive: true });
    return open(__dirname + "/gate", "r");
  };`;
const patience = { timeout: 90_000, interval: 250 };

async function clusterIn(cwd: string) {
  writeFileSync(join(cwd, "in.txt"), "to be to\n");
  const { url } = await startCoordinator(join(cwd, "coordinator"));
  const ask = async (...args: string[]) =>
    (await fanfold([...args, "--coordinators", url], { cwd })).stdout.trim();
  return {
    url,
    ask,
    submit: (out: string) =>
      ask(
        "submit",
        join(jobs, "word-count.ts"),
        ...`in.txt --out ${out} --reducers 1 --max-attempts 1 --detach`.split(" "),
      ),
    async startSick(options: object) {
      const args =
        "worker --name sick --slots 1 --data-dir sick --pass-env NODE_OPTIONS --coordinators".split(" ");
      const [, address] = await new FanfoldProcess([...args, url], { cwd, ...options }).printed(
        /ws:\/\/(127\.0\.0\.1:\d+).*worker is up/,
      );
      return async () =>
        fetch(`http://${address}/readyz`).then(async (answer) => `${answer.status} ${await answer.text()}`);
    },
    async expectDone(id: string, out: string) {
      await ask("wait", id);
      expect(outputLines(join(cwd, out))).toEqual(["be\t1", "to\t2"]);
    },
  };
}

it("names a worker on which a listing, a task, a commit or the disk hangs, and finishes the job on another", {
  tags: "breadth",
}, async () => {
  const hangs = [
    preloadFor("statSync", "in.txt$", "serve-storage"),
    preloadFor("openSync", "in.txt$", "executor"),
    // The call with which Node loads a module.
    preloadFor("readFileSync", "bundles", "executor"),
    preloadFor("rename", "partial-", "serve-storage"),
    preloadFor("mkdirSync", "sick.jobs.j", "^(?!.*executor)"),
  ];
  // Each mostly waits.
  await Promise.all(
    hangs.map(async (preload) => {
      const cwd = tempFolder();
      writeFileSync(join(cwd, "preload.cjs"), preload);
      execFileSync("mkfifo", [join(cwd, "gate")]);
      const { url, ask, submit, startSick, expectDone } = await clusterIn(cwd);
      const readiness = await startSick({ env: { NODE_OPTIONS: `--require ${join(cwd, "preload.cjs")}` } });
      const id = await submit("out");
      await expect.poll(() => existsSync(join(cwd, "hangs")), { ...patience, message: preload }).toBe(true);
      await expect
        .poll(readiness, { ...patience, message: preload })
        .toMatch(/^503 .*worker sick-\w+: its storage does not answer/s);
      await expect
        .poll(() => ask("why", id), patience)
        .toMatch(/sick-\w+ has a problem: its storage does not answer \(.*fanfold-test/);
      const page = await fetch(`${url.replace("ws", "http")}/v1/workers`, {
        headers: { authorization: `Bearer ${token}` },
      });
      expect(await page.text()).toContain("its storage does not answer");
      await startWorker("well", url, join(cwd, "well"), ["--slots", "1"]);
      await expectDone(id, "out");
    }),
  );
});

it("a worker survives the cleaning of its folder, and uses up no attempt once its installation is gone", async () => {
  const [cwd, root] = [tempFolder(), join(command, "../../../..")];
  const packages = join(cwd, "installed/packages");
  mkdirSync(packages, { recursive: true });
  for (const part of ["cli/bin", "cli/dist/bundle", "worker/dist/bundle"])
    cpSync(join(root, "packages", part), join(packages, part), { recursive: true });
  for (const name of ["dist", "node_modules", "package.json"])
    symlinkSync(join(root, name), join(packages, "..", name));
  const { url, ask, submit, startSick, expectDone } = await clusterIn(cwd);
  const readiness = await startSick({ command: join(packages, "cli/bin/fanfold.js") });
  rmSync(join(cwd, "sick/bundles"), { recursive: true });
  await expectDone(await submit("first"), "first");
  rmSync(packages, { recursive: true });
  const early = await Promise.all(["a", "b", "c"].map(submit));
  await expect.poll(readiness, patience).toMatch(/^503 .*cannot start tasks/s);
  await expect
    .poll(() => ask("cluster"), patience)
    .toMatch(/sick-\w+ is quarantined: its installation .* restart it/);
  await startWorker("well", url, join(cwd, "well"), ["--slots", "1"]);
  for (const [n, id] of early.entries()) await expectDone(id, "abc"[n]!);
});
