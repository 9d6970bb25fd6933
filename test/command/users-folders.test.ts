/** Every command and option that takes a folder gets one with a user's files in it, which are named like Fanfold's own. */
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import {
  FanfoldProcess,
  fanfold,
  startCoordinator,
  startWorker,
  tempFolder,
} from "../harness/fanfold-process.js";

const names = [
  ...[
    "jobs/nightly.mjs",
    "jobs/2026/plan.md",
    "tmp/draft.csv",
    "bundles/app.mjs",
    "held/a.txt",
    "records/a.txt",
    "discarded-ideas/a.txt",
  ],
  ...[
    "history",
    "health.json",
    "members/list.csv",
    "lock/1.txt",
    "replica/a.txt",
    "replica.new/a.txt",
    "credentials/secret",
  ],
  ...[
    "data/a/rows.csv",
    "data/w1/rows.csv",
    "logs/a.log",
    "token",
    "main.py",
    "fanfold.tar.gz",
    "ca-key.pem",
    "worker-key.pem",
  ],
  ...[
    "tasks/job/entries/a.txt",
    "tasks/job/runs/a/notes.txt",
    "ask-0123456789abcdef/notes.txt",
    "part-00000.jsonl",
    "result/part-00000.jsonl",
  ],
  ...["fanfold-job-mine/a.txt", "package.json", "tsconfig.json", "job.ts", ".gitignore"],
];

function put(dir: string, files: readonly string[]): string {
  for (const name of files) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), `the user's ${name}`);
  }
  return dir;
}

const stateOf = (dir: string, files: readonly string[]) =>
  [...files, ...files.map(dirname)].map((name) => {
    const stats = statSync(join(dir, name), { throwIfNoEntry: false });
    return [name, stats?.mode, stats?.isFile() && readFileSync(join(dir, name), "utf8")];
  });

function project() {
  const cwd = tempFolder();
  writeFileSync(
    join(cwd, "job.mjs"),
    'import { from } from "fanfold";\nexport default from([1, 2]).mapAsync("ask", async (n) => ({ n }), { cache: { version: "1" } });',
  );
  return {
    cwd,
    env: { HOME: cwd, XDG_CONFIG_HOME: join(cwd, "config"), XDG_STATE_HOME: join(cwd, "state") },
  };
}

// Nothing listens there, so a daemon that is not refused makes the test time out.
const nowhere = "ws://127.0.0.1:1";
const refused = /FOLDER_MISMATCH: .* has files that Fanfold did not write/;
const run = ["run", "job.mjs", "--quiet", "--workers", "1"];
const calls: [words: string[], says: RegExp | "succeeds"][] = [
  [["worker", "--coordinators", nowhere, "--listen", "127.0.0.1:0", "--data-dir"], refused],
  [["coordinator", "--listen", "127.0.0.1:0", "--data-dir"], refused],
  [["cluster", "init", "--advertise", "127.0.0.1:1", "--listen", "127.0.0.1:0", "--data-dir"], refused],
  [["cluster", "recover", "--yes", "--data-dir"], refused],
  [["cluster", "up", "--dir"], refused],
  [["cluster", "down", "--purge", "--dir"], "succeeds"],
  [["cluster", "status", "--dir"], /There is no cluster/],
  [["certs", "create", "worker", "--dir"], /worker-key\.pem already exists/],
  [["certs", "create", "other", "--dir"], /move .*ca-key\.pem away/],
  [["pack", "job.mjs", "--out"], /main\.py is not from fanfold pack/],
  [["init"], "succeeds"],
  [[...run, "--force", "--out"], /holds files that Fanfold did not write/],
  [[...run, "--mode", "replace-partitions", "--out"], /holds files that Fanfold did not write/],
  [[...run, "--incremental", "--out"], /holds files that Fanfold did not write/],
  [[...run, "--out", "out", "--temp-dir"], "succeeds"],
  [[...run, "--out", "out", "--incremental", "--cache-dir"], "succeeds"],
  [["cache", "--prune", "--older-than", "1ms", "--cache-dir"], "succeeds"],
  [["dev", "job.mjs", "--once", "--out"], "succeeds"],
  [["explain", "job.mjs", "--out"], "succeeds"],
];

it.each(calls)("%j changes none of them", async (words, says) => {
  const dir = put(tempFolder(), names);
  const before = stateOf(dir, names);
  const { exitCode, stderr } = await fanfold([...words, dir], project());
  expect(stateOf(dir, names)).toEqual(before);
  if (says === "succeeds") expect(exitCode, stderr).toBe(0);
  else expect(stderr).toMatch(says);
});

it("neither do cluster restore and join, which first need a cluster", async () => {
  const [place, dir] = [project(), put(tempFolder(), names)];
  const [before, address] = [stateOf(dir, names), `127.0.0.1:${await freePort()}`];
  const options = { ...place, env: { ...place.env, FANFOLD_TOKEN: undefined } };
  const coordinator = new FanfoldProcess(
    ["cluster", "init", "--advertise", address, "--listen", address],
    options,
  );
  await coordinator.printed(/leading/);
  const invitation = await fanfold(["cluster", "invite", "--role", "worker"], options);
  const joining = ["join", address, "--token-file", "-", "--data-dir", dir];
  expect((await fanfold(joining, { ...options, input: invitation.stdout })).stderr).toMatch(refused);
  expect((await fanfold(["cluster", "backup", "--out", "backup"], options)).exitCode).toBe(0);
  expect((await fanfold(["cluster", "restore", "backup", "--data-dir", dir], options)).stderr).toMatch(
    refused,
  );
  expect(stateOf(dir, names)).toEqual(before);
});

it("the list above has every option that takes a folder", () => {
  const manual = readFileSync(new URL("../../docs/commands.md", import.meta.url), "utf8");
  const options = new Set(Array.from(manual.matchAll(/`(--[\w-]+) <dir>`/g), ([, name]) => name));
  // `--credentials` is only read.
  expect(
    new Set([...calls.map(([words]) => words.at(-1)).filter((word) => word !== "init"), "--credentials"]),
  ).toEqual(options);
});

describe("a data folder", () => {
  const isPrivate = (path: string) => (statSync(path).mode & 0o077) === 0;
  const stop = async ({ child, finished }: FanfoldProcess) => child.kill() && (await finished);

  it("is private, may be a new volume, and opens without its marker beside an operator's files", async () => {
    const [made, volume] = [join(tempFolder(), "state", "a"), put(tempFolder(), ["lost+found/#12"])];
    chmodSync(volume, 0o755);
    for (const others of [[], ["notes.txt", "certs/ca.pem"]]) {
      const before = [made, volume].map((dir) => others.length > 0 && stateOf(put(dir, others), others));
      const coordinator = await startCoordinator(made);
      const worker = await startWorker("w", coordinator.url, volume, ["--slots", "1"]);
      const submitted = await fanfold(
        ["submit", "job.mjs", "--out", "out", "--coordinators", coordinator.url],
        project(),
      );
      expect(submitted.exitCode, submitted.stderr).toBe(0);
      const own = [
        made,
        join(made, "replica"),
        ...["jobs", "bundles", "tmp"].map((name) => join(volume, name)),
      ];
      expect(own.filter((path) => !isPrivate(path))).toEqual([]);
      worker.child.kill("SIGKILL");
      await Promise.all([worker.finished, stop(coordinator.process)]);
      expect(isPrivate(join(made, "history"))).toBe(true);
      expect([made, volume].map((dir) => others.length > 0 && stateOf(dir, others))).toEqual(before);
      // Releases up to 0.10.0 left no marker, and no private folders.
      for (const dir of [made, volume])
        for (const marker of readdirSync(dir).filter((name) => name.endsWith("-folder.txt")))
          rmSync(join(dir, marker));
      chmodSync(join(volume, "jobs"), 0o755);
    }
    const worker = (dir: string) => fanfold(["worker", "--coordinators", nowhere, "--data-dir", dir]);
    expect((await worker(put(volume, ["jobs/nightly.mjs"]))).stderr).toMatch(/did not write \(.*jobs/);
    expect((await worker(made)).stderr).toContain("contains a coordinator's log");
  });

  it("of a local cluster is purged of its own files only", async () => {
    const dir = put(tempFolder(), ["data/sales.csv", "logs/app.log", "data/a/history", "logs/a.log"]);
    const plan = {
      coordinators: [{ name: "a", args: ["coordinator", "--data-dir", join(dir, "data", "a")] }],
      workers: [],
    };
    writeFileSync(join(dir, "cluster.json"), JSON.stringify(plan, null, 2));
    expect((await fanfold(["cluster", "down", "--purge", "--dir", dir])).exitCode).toBe(0);
    expect(readdirSync(dir, { recursive: true }).sort()).toEqual([
      "data",
      "data/sales.csv",
      "logs",
      "logs/app.log",
    ]);
  });
});
