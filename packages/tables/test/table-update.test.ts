import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import {
  checkDestination,
  commitPublication,
  prepareDestination,
  publish,
  stagingDirOf,
} from "../src/index.js";
import { fastDisk } from "./fast-disk.js";
import { nightlyJob, rowsIn, testUpdates } from "./table-updates.js";

const folder = temporaryFolder(fastDisk);
const newOut = () => join(mkdtempSync(join(folder, "case-")), "out");

testUpdates({
  newOut,
  entriesOf: async (out) =>
    readdirSync(dirname(out), { recursive: true, encoding: "utf8" })
      .map((name) => join(dirname(out), name))
      .filter((path) => statSync(path).isFile() || readdirSync(path).length === 0)
      .map((path) => relative(out, path)),
});

test("a folder that another program has written is not updated", async () => {
  const out = newOut();
  mkdirSync(out);
  for (const name of ["_SUCCESS", "part-0.csv"]) writeFileSync(join(out, name), "");
  await expect(checkDestination(out, { force: false, mode: "append" })).rejects.toThrow("did not write");
});

test("the staging of a job that lives, or belongs to a cluster, is left alone", async () => {
  const out = newOut();
  const running = await nightlyJob(out, ["mon a"], { mode: "append" });
  await prepareDestination(out, "of-a-cluster");
  await publish(await nightlyJob(out, ["tue a"], { mode: "append" }));
  expect([running.jobId, "of-a-cluster"].map((id) => existsSync(stagingDirOf(out, id)))).toEqual([
    true,
    true,
  ]);
});

test("a job that has fallen silent with the lock is undone by the next, and can add nothing when it wakes", async () => {
  const out = newOut();
  await publish(await nightlyJob(out, ["mon a"]));
  const silent = await nightlyJob(out, ["tue a"], { mode: "append" });
  const freezing = publish(silent, (step) => {
    if (step === "add the files") throw new Error("frozen");
  });
  await expect(freezing).rejects.toThrow("frozen");
  const warnings: string[] = [];
  const next = publish(
    await nightlyJob(out, ["wed a"], {
      mode: "append",
      warn: ({ code, text }) => warnings.push(`${code}: ${text}`),
    }),
  );
  utimesSync(join(out, ".fanfold-lock", silent.jobId), 1, 1);
  await next;
  expect(warnings).toEqual([expect.stringContaining(`COMMIT_REPORT: job ${silent.jobId} stopped`)]);
  await expect(commitPublication(silent)).rejects.toThrow("nothing was added");
  expect(await rowsIn(out)).toEqual(["mon a", "wed a"]);
});
