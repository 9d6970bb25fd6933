/** Unpacks and opens the data folders that a released version stored. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect } from "vitest";
import { FanfoldProcess, fanfold } from "../harness/fanfold-process.js";
import { Replicas } from "../harness/replicas.js";

interface Job {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly out: string;
}

/** Returns the fields of `fanfold jobs --json` that must survive an upgrade. */
export function essence(text: string): Job[] {
  const jobs = JSON.parse(text) as readonly Job[];
  return jobs
    .map(({ id, name, state, out }) => ({ id, name, state, out }))
    .sort((a, b) => a.id.localeCompare(b.id));
}

/**
 * Waits for the folder until no other run of this test, nor `store.sh`, uses it. `flock` keeps it until `cat` reads the end of its input,
 * which also comes when this process is killed.
 */
export async function lockFolder(dir: string): Promise<ChildProcess> {
  const holder = spawn("flock", [`${dir}.lock`, "sh", "-c", "echo locked; exec cat"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(holder, "spawn");
  const { done } = await holder.stdout.iterator({ destroyOnReturn: false }).next();
  if (done === true) throw new Error(`${dir}.lock cannot be locked`);
  return holder;
}

/** Replaces `dir` with the content of a release's archive. The caller must hold the folder's lock. */
export function unpack(release: string, dir: string): void {
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(dir);
  execFileSync("tar", [
    "xzf",
    fileURLToPath(new URL(`${release}/stored.tar.gz`, import.meta.url)),
    "-C",
    dir,
  ]);
}

/** Unpacks a release's archive into `dir`, the path that its log names, for the tests of one file. */
export function unpackedForTests(release: string, dir: string): void {
  let lock: ChildProcess | undefined;
  beforeAll(async () => {
    lock = await lockFolder(dir);
    unpack(release, dir);
  });
  afterAll(() => {
    if (lock === undefined) return;
    rmSync(dir, { recursive: true, force: true });
    lock.stdin?.end();
  });
}

/** Starts the coordinators three times, kills them in between, and checks that each start shows the stored jobs. */
export async function openedThreeTimes(dir: string): Promise<Replicas> {
  const before = essence(readFileSync(join(dir, "jobs.json"), "utf8"));
  // The folders do not list their members yet. Alone, this one would lead with a log of its own.
  const alone = await fanfold([
    "coordinator",
    "--listen",
    "127.0.0.1:0",
    "--data-dir",
    join(dir, "data", "a"),
  ]);
  expect(alone.stderr).toMatch(/FOLDER_MISMATCH.*--peers a=HOST:PORT,b=HOST:PORT,c=HOST:PORT/);
  for (let starts = 1; ; starts += 1) {
    const replicas = await Replicas.start(join(dir, "data"));
    expect(essence((await replicas.run(["jobs", "--json"])).stdout)).toEqual(before);
    const [first] = replicas.all;
    if (starts === 3 && first !== undefined) {
      // They are migrated: a coordinator finds the others without --peers.
      await replicas.kill(first);
      first.process = new FanfoldProcess([
        "coordinator",
        "--listen",
        new URL(first.url).host,
        "--data-dir",
        join(dir, "data", "a"),
      ]);
      await first.process.printed(/coordinator is listening/);
      while ((await replicas.view()).toleratedFailures < 1);
      return replicas;
    }
    await Promise.all(replicas.all.map((replica) => replicas.kill(replica)));
  }
}
