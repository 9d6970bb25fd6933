/** Changes to an output folder that other jobs and users change too. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { atOnce, paced } from "@fanfold/stores";
import { describe, expect, test, vi } from "vitest";
import { fileOf } from "../../../formats/test/files.js";
import {
  checkDestination,
  commitPublication,
  discardDestination,
  discardStaging,
  preparePublication,
  publish,
  stagingDirOf,
} from "../../src/index.js";
import { isShown } from "../../src/output/disk/earlier-output.js";
import { fillFolder } from "../../src/output/disk/filled-folder.js";
import { joinFiles } from "../../src/output/disk/joined-file.js";
import { isLikeOutput, returnKeptFiles } from "../../src/output/disk/kept-files.js";
import { closeGates, openGate } from "../../src/output/disk/replaced-output.js";
import { replacementWarnings } from "../../src/output/disk/replacement-warnings.js";
import { fileCommitter } from "../../src/output/file-committer.js";
import { settlePending } from "../../src/output/pending-folder.js";
import { expectPublished, finishedJob, linkedOut, oldNames, oldOutput, outputOf } from "../finished-job.js";
import { nightlyJob } from "../table-updates.js";
import {
  always,
  crashAt,
  entriesOf,
  listing,
  manifestAt,
  never,
  newFolder,
  outOnDisk,
  put,
  siteWith,
  textAt,
} from "./places.js";

const empty = (...names: string[]) => Object.fromEntries(names.map((name) => [name, ""]));
const outputWith = (...names: string[]) => ({
  ...empty(...names),
  _SUCCESS: { jobId: "old", files: listing(...names) },
});

function replacingJob(out = outOnDisk()) {
  const job = finishedJob({ out, force: true });
  oldOutput(job);
  return job;
}

describe("removing files", () => {
  test("takes the partition folders that become empty, but no other folder", async () => {
    const site = await siteWith(outOnDisk());
    await site.removeFiles(["a"], always);
    expect(existsSync(site.out)).toBe(false);
    await put(site.out, empty("a/d=1/e=1/f", "b/d=1/f", "b/d=1/g", "folder/f"));
    await site.removeFiles(["a/d=1/e=1/f", "b/d=1/f", "folder", "missing", "missing/f"], always);
    expect(entriesOf(site.out)).toEqual(["a", "b/d=1/g", "folder/f"]);
  });

  test("follows no link out of the output", async () => {
    const [site, elsewhere] = [await siteWith(newFolder()), newFolder()];
    const [mine, path] = [fileOf(elsewhere, "f", ""), join(site.out, "d=1")];
    symlinkSync(elsewhere, path);
    await expect(site.removeFiles(["d=1/f"], always)).rejects.toMatchObject({
      code: "PATH_ESCAPES",
      message: expect.stringContaining(`${path} points outside`),
      details: { path },
    });
    expect(existsSync(mine)).toBe(true);
  });

  test("starts over after a fence if its condition still holds", async () => {
    const site = await siteWith(outOnDisk());
    await put(site.out, empty("f"));
    await site.removeFiles(
      ["f"],
      vi.fn(always).mockImplementationOnce(() => site.fenceRemovals().then(always)),
    );
    expect(entriesOf(site.out)).toEqual([]);
  });
});

test("a manifest is not written if its condition fails, or if the job ends after the check", async () => {
  const site = await siteWith(outOnDisk(), "a");
  mkdirSync(site.out);
  await site.writeManifest("a", "_SUCCESS", paced(["{}"]), never);
  await expect(
    site.writeManifest("a", "_SUCCESS", paced(["{}"]), () => site.staging.remove("a").then(always)),
  ).rejects.toMatchObject({ code: "ENOENT" });
  expect(entriesOf(site.out)).toEqual([]);
});

test("settling a folder neither commits an update nor replaces a later job's manifest", async () => {
  const out = outOnDisk();
  await put(out, { _PENDING: { jobId: "a", mode: "append" } });
  await settlePending(out, "a");
  expect(entriesOf(out)).toEqual(["_PENDING"]);
  await put(out, { _PENDING: { jobId: "a" }, _SUCCESS: { jobId: "later" } });
  await settlePending(out, "a");
  expect([entriesOf(out), (await manifestAt(out)).jobId]).toEqual([["_SUCCESS"], "later"]);
});

test("an update makes a folder for an output without files, but none outside the table", async () => {
  const job = await nightlyJob(outOnDisk(), ["mon a"], {
    mode: "append",
    tasks: [],
    outputNames: ["rejects", "../../up"],
  });
  await publish(job);
  expect([entriesOf(job.out), existsSync(join(job.out, "../../up"))]).toEqual([
    ["_SUCCESS", "rejects"],
    false,
  ]);
});

describe("staging folders", () => {
  test("are found inside and beside their own output, and half removed ones are cleared", async () => {
    const site = await siteWith(outOnDisk());
    const kept = [
      "../.oth.fanfold-c/f",
      "../.out.fanfold-b/f",
      "../mine.discarded/f",
      ".fanfold-a/f",
      ".fanfold-no id/f",
    ];
    await put(site.out, empty(...kept, ".fanfold-d.discarded/f", "../.out.fanfold-e.discarded/f"));
    expect([await site.staging.jobs(), entriesOf(site.out)]).toEqual([["a", "b"], kept]);
  });

  test("are removed at once, also after an interrupted removal", async () => {
    const { out } = await siteWith(outOnDisk(), "a");
    await put(out, empty(".fanfold-a.discarded/f"));
    expect([discardDestination(out, "a"), entriesOf(out)]).toEqual([undefined, []]);
  });

  test("spell an output's name of up to 100 bytes", () => {
    const name = "é".repeat(50);
    expect(stagingDirOf(`/data/${name}`, "a")).toBe(`/data/.${name}.fanfold-a`);
    expect(stagingDirOf(`/data/${name}x`, "a")).toMatch(/^\/data\/\.[\da-f]{32}\.fanfold-a$/);
  });
});

describe("an output that was moved aside", () => {
  test("comes back with its lock when another job asks for that, and its job starts over", async () => {
    const job = replacingJob();
    await expect(publish(job, crashAt("move the old output aside"))).rejects.toThrow("crashed");
    const site = await siteWith(job.out, "next");
    await site.lock.swap("next", "next", undefined);
    expect([await textAt(job.out, "extra"), JSON.parse((await site.lock.read())!.text).jobId]).toEqual([
      "old\n",
      job.jobId,
    ]);
    await commitPublication(job);
    expectPublished(job);
  });

  test("does not come back once it has been replaced", async () => {
    const job = replacingJob();
    await expect(publish(job, crashAt("rename"))).rejects.toThrow("crashed");
    rmSync(job.out, { recursive: true });
    await (await siteWith(job.out, "next")).lock.swap("next", "next", undefined);
    expect(readdirSync(job.out)).toEqual([".fanfold-lock"]);
  });

  test.each(["discard", "lock"])("is the latest of several when a %s restores it", async (how) => {
    const site = await siteWith(outOnDisk(), "a", "b");
    const staging = stagingDirOf(site.out, "a");
    mkdirSync(join(staging, "publish"));
    for (let n = 0; n <= 10; n += 1) {
      await put(openGate(staging)!, { n: String(n) });
      closeGates(staging);
    }
    await (how === "lock" ? site.lock.swap("b", "", undefined) : site.staging.remove("a"));
    expect(await textAt(site.out, "n")).toBe("10");
  });
});

describe("a replacement", () => {
  test("keeps the folder's permissions", async () => {
    const job = replacingJob();
    chmodSync(job.out, 0o710);
    await publish(job);
    expect(statSync(job.out).mode & 0o777).toBe(0o710);
  });

  test("succeeds although its output is gone right after the rename", async () => {
    const job = replacingJob();
    const manifest = await publish(job, (step) => step === "rename" && rmSync(job.out, { recursive: true }));
    expect(manifest.files).toHaveLength(4);
  });

  test.each([
    [true, ""],
    [false, ", or removed"],
  ])("says that its files are gone; force: %s", async (force, more) => {
    const job = finishedJob({ force });
    discardStaging(job.out, job.jobId);
    await expect(commitPublication(job)).rejects.toMatchObject({
      message: `the output at ${job.out} was replaced while it was published${more}`,
      details: { path: job.out },
    });
  });

  test.each([
    ["renamed", outOnDisk],
    ["filled", linkedOut],
  ])("of a folder that is %s names three files in its way, and leaves no lock", async (how, newOut) => {
    const job = { ...replacingJob(newOut()), outputNames: [..."abcd"] };
    await put(job.out, empty(..."abcd"));
    await expect(publish(job)).rejects.toMatchObject({ details: { files: "a, b, c" } });
    if (how === "filled") discardStaging(job.out, job.jobId);
    expect(readdirSync(job.out).sort()).toEqual([...oldNames, ..."abcd"].sort());
  });

  test("fails on a disk that has changed a file's name", async () => {
    const job = replacingJob();
    const path = join(stagingDirOf(job.out, job.jobId), "publish", "part-00000.tsv");
    await expect(
      publish(job, (step) => step === "write manifest" && renameSync(path, `${path}~`)),
    ).rejects.toMatchObject({
      message: expect.stringContaining("of a finished attempt is gone"),
      details: { path: expect.stringMatching(/\.tsv$/) },
    });
    expect(readdirSync(job.out).sort()).toEqual(oldNames);
  });

  test("counts a lost partition once, with all its subfolders", async () => {
    const [out, prepared] = [outOnDisk(), newFolder()];
    await put(out, {
      ...outputWith("d=1/e=1/f", "d=1/e=2/f", "d=2/e=1/f", "d=2/e=2/f", "d=3/f", "plain/f"),
      ...empty(..."wxyz"),
    });
    await put(prepared, empty("d=2/e=1/other"));
    expect(atOnce(replacementWarnings(out, prepared))).toEqual([
      {
        code: "COMMIT_REPORT",
        text: expect.stringContaining("are deleted: d=1/, d=2/e=2/, d=3/. To keep"),
      },
      { code: "OUTPUT_FORM", text: expect.stringContaining("(w, x, y and 1 more)") },
    ]);
    expect(atOnce(replacementWarnings(prepared, out))).toEqual([]);
  });
});

describe("filling a folder after a job that took no lock, as in 0.7.0,", () => {
  async function jobsAfter(step: string) {
    const dead = replacingJob(linkedOut());
    const [next, waiting] = ["next", "waiting"].map((jobId) =>
      finishedJob({ out: dead.out, jobId, force: true }),
    );
    for (const job of [next!, waiting!]) await preparePublication(job);
    await expect(publish(dead, crashAt(step))).rejects.toThrow("crashed");
    rmSync(join(dead.out, ".fanfold-lock"), { recursive: true });
    return next!;
  }

  test("first restores the old output, and spares a job that has not begun", async () => {
    const next = await jobsAfter("move the old manifest aside");
    await expect(commitPublication(next, crashAt("check the folder"))).rejects.toThrow("crashed");
    discardStaging(next.out, next.jobId);
    expect(readdirSync(next.out).sort()).toEqual([".fanfold-waiting", ...oldNames]);
  });

  test("undoes nothing if the worker has lost the lock itself", async () => {
    const next = await jobsAfter("move extra aside");
    const filling = {
      ...next,
      staging: stagingDirOf(next.out, "next"),
      isFurther: false,
      afterStep: crashAt("check the folder"),
    };
    await expect(fillFolder(filling)).rejects.toThrow("crashed");
    expect((await manifestAt(next.out, "_PENDING")).jobId).toBe("job-1");
  });
});

describe("users' files", () => {
  test("are told from the system's litter by their whole name", () => {
    const own = ["my.DS_Store", "Thumbs.db.txt", ".nfsrc"];
    expect(
      [".DS_Store", "Thumbs.db", "desktop.ini", ".nfs00af", ...own].filter((name) => isShown("/out", name)),
    ).toEqual(own);
  });

  test("could be mistaken for output if they are named like a part or a manifest", async () => {
    const like = ["_SUCCESS", "_PENDING", "d=1/a-00000.csv", "a-123456.x"];
    expect([...like, "a-2026.csv", "a-00000.csv~"].filter(isLikeOutput)).toEqual(like);
    const out = outOnDisk();
    await put(out, { ...outputWith(), ...empty(...[..."abcd"].map((name) => `${name}-00000.x`)) });
    await expect(checkDestination(out, { force: true })).rejects.toThrow("(a-00000.x, b-00000.x, c-00000.x)");
  });

  test("are not searched in an output with a manifest over 1 MiB, unless it is to be replaced", async () => {
    const out = outOnDisk();
    for (const [more, force, message] of [
      [0, false, "did not write"],
      [1, false, "already exists"],
      [1, true, "did not write"],
    ] as const) {
      await put(out, { _SUCCESS: '{"jobId":"old","files":[]}'.padEnd(2 ** 20 + more), "a-00000.x": "" });
      await expect(checkDestination(out, { force })).rejects.toThrow(message);
    }
  });

  test("return to their folders in the new output, and overwrite nothing there", async () => {
    const [aside, out] = [outOnDisk(), outOnDisk()];
    await put(out, { taken: "new", file: "new" });
    await put(aside, empty("a/b/mine", "d=9/e=1/mine", "taken", "file/mine", "part-00009.csv"));
    atOnce(returnKeptFiles(aside, out));
    expect(entriesOf(out), "without the old manifest").toEqual(["file", "taken"]);
    await put(aside, outputWith("a/b/old", "file/old"));
    atOnce(returnKeptFiles(aside, out));
    expect([entriesOf(out), await textAt(out, "taken")]).toEqual([
      ["a/b/mine", "d=9/e=1/mine", "file", "taken"],
      "new",
    ]);
  });

  test("that appear while a folder is filled are neither overwritten nor taken back", async () => {
    const job = replacingJob(linkedOut());
    await expect(
      publish(job, (step) => step === "begin to fill" && fileOf(job.out, "part-00000.tsv", "mine")),
    ).rejects.toThrow("(part-00000.tsv)");
    discardStaging(job.out, job.jobId);
    expect(await textAt(job.out, "part-00000.tsv")).toBe("mine");
  });
});

describe("joining the pieces of a partition", () => {
  function pieces() {
    const dir = newFolder();
    const parts = [outputOf(dir, "a", "", "one"), outputOf(dir, "b", "", "two")];
    return {
      dir,
      last: parts[1]!.path,
      start: () => joinFiles(parts, join(dir, "joined"), join(dir, "partial")),
    };
  }

  test("refuses a piece of another size, and one that disappears", async () => {
    const { last, start } = pieces();
    const joining = start();
    rmSync(last);
    await expect(joining).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE", cause: { path: last } });
    fileOf(dirname(last), "b", "tw");
    await expect(start()).rejects.toThrow(`${last} of a finished attempt has 2 bytes instead of 3`);
  });

  test("accepts the result of a worker that has finished first", async () => {
    const { dir, last, start } = pieces();
    const joining = start();
    const { sha256 } = outputOf(dir, "joined", "", "onetwo");
    rmSync(last);
    expect([await joining, existsSync(join(dir, "a"))]).toEqual([sha256, false]);
  });
});

describe("a worker that has just got the lock", () => {
  test.each([
    ["that lock", (out: string) => join(out, ".fanfold-lock")],
    ["its prepared folder", (out: string) => join(stagingDirOf(out, "job-1"), "publish")],
    ["its staging", (out: string) => stagingDirOf(out, "job-1")],
  ])("does not move the old output aside if it then loses %s", async (_, pathAt) => {
    const [job, afterStep] = [replacingJob(), vi.fn()];
    await preparePublication(job);
    const checkUnderLock = async () => rmSync(pathAt(job.out), { recursive: true });
    await expect(fileCommitter(job).commit({ ...job, checkUnderLock }, afterStep)).rejects.toThrow(
      /already exists|was replaced/,
    );
    expect([afterStep.mock.calls, await textAt(job.out, "extra")]).toEqual([[], "old\n"]);
  });

  describe.each([
    ["renamed", outOnDisk],
    ["filled", linkedOut],
  ])("of a folder that is %s", (_, newOut) => {
    test("succeeds if another worker then finishes the job", async () => {
      const job = replacingJob(newOut());
      const manifest = await preparePublication(job);
      const checkUnderLock = async () => void (await commitPublication(job));
      expect(await fileCommitter(job).commit({ ...job, checkUnderLock }, () => {})).toEqual(manifest);
      expectPublished(job);
    });

    test("refuses an output that has appeared since the first phase", async () => {
      const job = finishedJob({ out: newOut() });
      await preparePublication(job);
      oldOutput(job);
      await expect(commitPublication(job)).rejects.toMatchObject({
        code: "OUTPUT_EXISTS",
        details: { path: job.out },
      });
      expect((await manifestAt(job.out)).jobId).toBe("earlier");
    });

    test("needs no force if the folder holds only the system's litter", async () => {
      const job = finishedJob({ out: newOut() });
      await put(job.out, empty(".DS_Store"));
      await publish(job);
      expect((await manifestAt(job.out)).jobId).toBe(job.jobId);
    });
  });
});

test("a filled folder stays whole if its job is discarded between writing _SUCCESS and removing _PENDING", async () => {
  const job = replacingJob(linkedOut());
  await expect(publish(job, crashAt("fill"))).rejects.toThrow("crashed");
  await put(job.out, { _PENDING: await manifestAt(job.out) });
  discardStaging(job.out, job.jobId);
  expectPublished(job);
});

test.each(["fill", "begin to fill"])(
  "discarding a job after %j spares the _PENDING of a later one",
  async (step) => {
    const job = replacingJob(linkedOut());
    await expect(publish(job, crashAt(step))).rejects.toThrow("crashed");
    await put(job.out, { _PENDING: { jobId: "later" } });
    discardStaging(job.out, job.jobId);
    expect((await manifestAt(job.out, "_PENDING")).jobId).toBe("later");
  },
);

test("a filled folder gets its old partitions back if the job is discarded after moving in new ones", async () => {
  const out = linkedOut();
  await publish(await nightlyJob(out, ["mon a"]));
  const job = await nightlyJob(out, ["tue b", "wed c"], { force: true });
  await expect(publish(job, crashAt("move in sales"))).rejects.toThrow("crashed");
  await discardDestination(out, job.jobId);
  expect(readdirSync(join(out, "sales"))).toEqual(["day=mon"]);
});
