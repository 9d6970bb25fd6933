/** Data folders that other builds of Fanfold wrote, under the real command. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

function writeLog(dir: string, bytes: Uint8Array): string {
  mkdirSync(join(dir, "replica"), { recursive: true });
  const path = join(dir, "replica", "log-0000000000000001.wal");
  writeFileSync(path, bytes);
  return path;
}

it("a folder of a format that is not known is refused at once, with its file, what to do, and exit code 2", async () => {
  const dir = tempFolder();
  const log = writeLog(dir, Buffer.from("FFPAXOS7 and whatever that format holds"));
  const { exitCode, stderr } = await fanfold(["coordinator", "--listen", "127.0.0.1:0", "--data-dir", dir]);
  expect(stderr).toBe(
    `error FORMAT_UNSUPPORTED: ${log} was written by another build of Fanfold: the replica's log has format 7, and this build reads format 3. Nothing was changed. Run the build that wrote it. To roll back, restore a backup that this build has taken: fanfold cluster restore. Without one, let the jobs finish, then start this build on all coordinators with an empty --data-dir, which loses all schedules and past jobs (after \`fanfold cluster up\`: fanfold cluster down --purge).\n`,
  );
  expect(exitCode).toBe(2);
  expect(readFileSync(log, "utf8")).toContain("FFPAXOS7 and");
});

it("a cluster of this machine on such a folder is not waited for: cluster up says which process ended and why", async () => {
  const dir = tempFolder();
  const env = { XDG_STATE_HOME: join(dir, "state"), XDG_CONFIG_HOME: join(dir, "config") };
  const home = join(dir, "state", "fanfold", "cluster");
  const log = writeLog(join(home, "data", "b"), Buffer.from("FFPAXOS7 and whatever that format holds"));
  const up = await fanfold(["cluster", "up", "--workers", "1"], { env });
  expect(up.stderr).toMatch(/^error FORMAT_UNSUPPORTED: b has ended: error FORMAT_UNSUPPORTED: /m);
  expect(up.stderr).toContain(`${log} was written by another build of Fanfold`);
  expect(up.stderr).toContain(join(home, "logs", "b.log"));
  expect(up.exitCode).toBe(2);
  // The started processes have ended again, and the build that wrote the folder can still use it.
  const status = await fanfold(["cluster", "status"], { env });
  expect(status.stdout.match(/ended/g)?.length).toBeGreaterThanOrEqual(4);
  expect(status.stdout).not.toContain("running");
  expect(status.stdout).toContain("b: error FORMAT_UNSUPPORTED: ");
  expect(readFileSync(log, "utf8")).toContain("FFPAXOS7 and");
});
