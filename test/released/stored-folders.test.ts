/** The records that `store.sh` has made, which need no test file of their own: see `README.md` beside this file. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from } from "fanfold";
import { describe, expect, it } from "vitest";
import { freePorts } from "../../scripts/free-ports.js";
import { outputLines, tempFolder } from "../harness/fanfold-process.js";
import { Replicas } from "../harness/replicas.js";
import { releases } from "./built-release.js";
import { type StoredRecord, storedRecord } from "./stored-record.js";

const beside = (name: string): string => join(import.meta.dirname, name);
const [first, ...later] = releases.filter((release) => !existsSync(beside(`stored-${release}.test.ts`)));

async function expectKeyAndPausedJob(record: StoredRecord): Promise<void> {
  await record.startWorker();
  const nightly = record.jobs.find(({ out }) => out.endsWith("/nightly"))!;
  const submit = `submit jobs/count.ts in --out ${nightly.out} --key nightly --detach`;
  expect((await record.onCluster(submit)).trim()).toBe(nightly.id);

  const paused = record.jobs.find(({ state }) => state === "paused")!;
  await record.finish(paused.id);
  const counts = new Map<number, number>();
  for (const { length } of record.lines("in/lines.txt")) counts.set(length, (counts.get(length) ?? 0) + 1);
  expect(outputLines(paused.out).sort()).toEqual([...counts].map((pair) => pair.join("\t")).sort());
}

/** Jobs without their speeds, which are those of the last seconds. */
function parseJobs(text: string): readonly { readonly state: string }[] {
  return JSON.parse(text, (key, value: unknown) => (key.endsWith("PerSecond") ? undefined : value));
}

describe(`the record of ${first}`, async () => {
  const ports = await freePorts(3);
  const record = storedRecord(first!, { ports, dir: "/tmp/fanfold-compat" });

  it("opens three times in a row, each time whole, knows its keys, and ends the job that was paused", async () => {
    await record.startAndMigrate();
    await expectKeyAndPausedJob(record);
  });

  it("opens a snapshot of the log, with jobs that run, are paused, have succeeded and have failed", async () => {
    const dir = tempFolder();
    execFileSync("tar", ["xzf", beside(`${first}/snapshot.tar.gz`), "-C", dir]);
    expect(
      readdirSync(join(dir, "data/a/replica")).filter((name) => name.startsWith("snapshot-")),
    ).toHaveLength(1);
    const before = parseJobs(readFileSync(join(dir, "jobs.json"), "utf8"));
    expect(before.map(({ state }) => state).sort()).toEqual(["failed", "paused", "running", "succeeded"]);
    const replicas = await Replicas.start(join(dir, "data"), 1);
    expect(parseJobs((await replicas.run(["jobs", "--json"])).stdout)).toMatchObject(before);
  });
});

describe.each(later)("the record of %s", (release) => {
  const record = storedRecord(release, { ports: [17901, 17902, 17903] });

  it("has its jobs and keys, ends the paused job, and loads only the new file", async () => {
    await record.start();
    await expectKeyAndPausedJob(record);
    writeFileSync(join(record.dir, "in/late.txt"), "late\n");
    await record.runSchedule("load");
    const rows = await from<{ line: string }>(join(record.dir, "out/lake/lines")).toArray();
    expect(rows.map(({ line }) => line).sort()).toEqual([...record.lines("in/lines.txt"), "late"].sort());
  });
});
