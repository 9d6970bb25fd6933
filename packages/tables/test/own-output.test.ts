/** A job that replaces only its own output finds another job's at the last moment. `table-updates.ts` covers stores. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { delta } from "@fanfold/job";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { commitPublication, discardStaging, preparePublication, publish } from "../src/index.js";
import { readTable, stagedJob, writeTable } from "./delta-jobs.js";
import { fastDisk } from "./fast-disk.js";
import {
  crashAfter,
  expectPublished,
  finishedJob,
  linkedOut,
  publishedNames,
  stepsOf,
} from "./finished-job.js";

const folder = temporaryFolder(fastDisk);
const own = { force: true, owner: "a job" };
const refusal = { code: "OUTPUT_EXISTS", message: expect.stringContaining('last run of "a job"') };

async function secondRun(isLinked: boolean) {
  const first = finishedJob(isLinked ? { out: linkedOut() } : {});
  await publish(first);
  return finishedJob({ out: first.out, jobId: "job-2", ...own });
}

test("a folder that is filled stays if it has changed hands after the last check", async () => {
  const request = await secondRun(true);
  const path = join(request.out, "_SUCCESS");
  const theirs = readFileSync(path, "utf8").replace('"a job"', '"theirs"');
  const publishing = publish(request, (step) => {
    if (step === "check the folder") writeFileSync(path, theirs);
  });
  await expect(publishing).rejects.toMatchObject(refusal);
  discardStaging(request.out, request.jobId);
  expect([readdirSync(request.out).sort(), readFileSync(path, "utf8")]).toEqual([publishedNames, theirs]);
});

test("a folder that was moved aside comes back if it is another job's", async () => {
  const request = await secondRun(false);
  await publish(finishedJob({ out: request.out, jobId: "job-3", jobName: "theirs", force: true }));
  // Without an owner, the checks pass as they do if the other job publishes just before the rename.
  const moving = publish({ ...request, owner: undefined }, (step) => {
    if (step === "move the old output aside") throw new Error("crashed");
  });
  await expect(moving).rejects.toThrow("crashed");
  await expect(commitPublication(request)).rejects.toMatchObject(refusal);
  expect(readFileSync(join(request.out, "_SUCCESS"), "utf8")).toContain('"theirs"');
});

test.each([false, true])(
  "another worker replaces the job's own output from any step; filled: %s",
  async (isLinked) => {
    for (const step of (await stepsOf(await secondRun(isLinked))).keys()) {
      const request = await secondRun(isLinked);
      await crashAfter(request, step + 1);
      await publish(request);
      expectPublished(request);
    }
  },
);

test("a Delta table keeps the rows that are appended during the commit", async () => {
  const [out, table] = [join(folder, "table"), delta({ fields: { id: "int32" } })];
  await writeTable(out, table, [{ id: 1 }]);
  await publish({ ...(await stagedJob(out, table, [{ id: 2 }], { force: true })), ...own });
  const late = { ...(await stagedJob(out, table, [{ id: 3 }], { force: true })), ...own };
  await preparePublication(late);
  const metadata = { commitInfo: { operation: "WRITE" } };
  const [first] = readFileSync(join(out, "_delta_log", `${"0".repeat(20)}.json`), "utf8").match(
    /^\{"add".*/m,
  )!;
  // Another program wins the race for the next version, and adds the first file again.
  const committing = commitPublication(late, (step) => {
    if (step === "add the files")
      writeFileSync(
        join(out, "_delta_log", `${"2".padStart(20, "0")}.json`),
        `${JSON.stringify(metadata)}\n${first}\n`,
      );
  });
  await expect(committing).rejects.toMatchObject(refusal);
  expect((await readTable(out, table)).map(({ id }) => id).sort()).toEqual([1, 2]);
});
