/** A job table that the released version has stored as a snapshot, under today's command: see `README.md` beside this file. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";
import { Replicas } from "../harness/replicas.js";

const dir: string = mkdtempSync(join(tmpdir(), "fanfold-snapshot-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** Jobs without their speeds, which are those of the last seconds. */
function parseJobs(text: string): readonly { readonly state: string }[] {
  return JSON.parse(text, (key, value: unknown) => (key.endsWith("PerSecond") ? undefined : value));
}

it("opens whole, with jobs that run, are paused, have succeeded and have failed", async () => {
  const stored = fileURLToPath(new URL("e699c5b/snapshot.tar.gz", import.meta.url));
  execFileSync("tar", ["xzf", stored, "-C", dir]);
  expect(
    readdirSync(join(dir, "data/a/replica")).filter((name) => name.startsWith("snapshot-")),
  ).toHaveLength(1);
  const before = parseJobs(readFileSync(join(dir, "jobs.json"), "utf8"));
  expect(before.map(({ state }) => state).sort()).toEqual(["failed", "paused", "running", "succeeded"]);
  const replicas = await Replicas.start(join(dir, "data"), 1);
  const { stdout } = await replicas.run(["jobs", "--json"]);
  expect(parseJobs(stdout)).toMatchObject(before);
});
