/** A worker whose file calls hang until the test lets them go on. */
import { execFileSync } from "node:child_process";
import { closeSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  tempFolder,
} from "../harness/fanfold-process.js";

/** Blocks the first call that matches the file `rule` on a named pipe. On a share, it also takes all four threads for files. */
const preload = `const fs = require("node:fs");
const { readFileSync } = fs;
const threads = require("node:worker_threads");
threads.Worker = class extends threads.Worker {
  constructor(file, options) { super(file, { ...options, execArgv: ["--require", __filename] }); }
};
for (const name of ["mkdirSync", "renameSync", "statSync", "lstatSync"]) {
  const act = fs[name];
  fs[name] = Object.assign((...args) => {
    let rule;
    try { rule = JSON.parse(readFileSync(__dirname + "/rule", "utf8")); } catch {}
    if (rule && !/executor/.test(process.argv[1]) && new RegExp(rule.call).test(name + " " + args[0])) {
      fs.unlinkSync(__dirname + "/rule");
      const gate = fs.openSync(__dirname + "/gate", "r");
      if (rule.call.includes("share")) for (let n = 0; n < 4; n++) fs.read(gate, () => {});
      fs.writeSync(2, "hangs at " + rule.name + "\\n");
      fs.readSync(gate, Buffer.alloc(1));
    }
    return act(...args);
  }, act);
}`;

it("runs other jobs while a share hangs, and answers while its own disk hangs", async () => {
  const dir = tempFolder();
  mkdirSync(join(dir, "share"));
  for (const input of ["in.txt", "share/in.txt"]) writeFileSync(join(dir, input), "to be to\n");
  writeFileSync(join(dir, "preload.cjs"), preload);
  const { url } = await startCoordinator(join(dir, "c"));
  const worker = new FanfoldProcess(
    ["worker", "--slots", "2", "--data-dir", join(dir, "w"), "--coordinators", url],
    {
      env: { NODE_OPTIONS: `--require ${join(dir, "preload.cjs")}` },
    },
  );
  const [, address] = await worker.printed(/ws:\/\/(127\.0\.0\.1:\d+).*worker is up/);
  const count = async (input: string, out: string): Promise<void> => {
    const options = ["--out", out, "--reducers", "1", "--no-backups", "--coordinators", url];
    const finished = await fanfold(["submit", join(jobs, "word-count.ts"), input, ...options], { cwd: dir });
    expect(finished).toMatchObject({ exitCode: 0 });
    expect(outputLines(join(dir, out))).toEqual(["be\t1", "to\t2"]);
  };
  for (const [name, call] of Object.entries({
    listing: "statSync .*/share/in",
    attempt: "mkdirSync .*/share/.*/attempts/.",
    commit: "renameSync .*/share/\\.commit",
    disk: "mkdirSync .*/w/jobs/",
  })) {
    rmSync(join(dir, "gate"), { force: true });
    execFileSync("mkfifo", [join(dir, "gate")]);
    const gate = openSync(join(dir, "gate"), "r+");
    writeFileSync(join(dir, "rule.new"), JSON.stringify({ name, call }));
    renameSync(join(dir, "rule.new"), join(dir, "rule"));
    const delayed = count("share/in.txt", `share/${name}`);
    await worker.printed(new RegExp(`hangs at ${name}`));
    if (name === "disk") expect((await fetch(`http://${address}/healthz`)).status).toBe(200);
    else await count("in.txt", name);
    closeSync(gate);
    await delayed;
  }
});

it("runs jobs with a preloaded module that can start only once", async () => {
  const dir = tempFolder();
  writeFileSync(join(dir, "in.txt"), "one\n");
  writeFileSync(
    join(dir, "agent.cjs"),
    'require("node:net").createServer().listen(__dirname + "/socket").unref();',
  );
  const { url } = await startCoordinator(join(dir, "c"));
  const at = ["--coordinators", url];
  const env = { NODE_OPTIONS: `--require ${join(dir, "agent.cjs")}` };
  await new FanfoldProcess(["worker", "--slots", "1", "--data-dir", join(dir, "w"), ...at], { env }).printed(
    /worker is up/,
  );
  const finished = await fanfold(["submit", join(jobs, "word-count.ts"), "in.txt", "--out", "out", ...at], {
    cwd: dir,
  });
  expect(finished).toMatchObject({ exitCode: 0 });
  expect(outputLines(join(dir, "out"))).toEqual(["one\t1"]);
});
