import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { textLines } from "@fanfold/job";
import { readManifest } from "@fanfold/stores";
import { describe, expect, test } from "vitest";
import {
  commitPublication,
  discardStaging,
  type PublishRequest,
  planSplits,
  preparePublication,
  publish,
  stagingDirOf,
} from "../src/index.js";
import {
  crashAfter,
  expectPublished,
  finishedJob,
  linkedOut,
  oldNames,
  oldOutput,
  publishedNames,
  stepsOf,
} from "./finished-job.js";

/** A job whose output folder is a link; there is an earlier output in it if it is to be replaced. */
function linkedJob(force: boolean, jobId = "job-1"): PublishRequest {
  const request = finishedJob({ out: linkedOut(), force, jobId });
  if (force) oldOutput(request);
  return request;
}

/** What people see in the folder. */
function shownIn(out: string): string[] {
  return readdirSync(out)
    .filter((name) => !name.startsWith("."))
    .sort();
}

function expectOldOutput(out: string): void {
  expect(readdirSync(out).sort()).toEqual(oldNames);
  expect(readFileSync(join(out, "part-00000.tsv"), "utf8")).toBe("old\n");
  expect(readManifest(out).jobId).toBe("earlier");
}

/** `_SUCCESS` stands for a complete output, whoever looks at whatever moment. */
function expectPromiseKept(out: string, when: string): void {
  if (!existsSync(join(out, "_SUCCESS"))) return;
  const { jobId, files } = readManifest(out);
  const names = files.map(({ name }) => name).sort();
  expect(shownIn(out), when).toEqual(["_SUCCESS", ...names]);
  const text = readFileSync(join(out, "part-00000.tsv"), "utf8");
  expect(text, when).toBe(jobId === "earlier" ? "old\n" : "a\t1\n");
}

describe("an output folder that cannot be replaced by a rename", () => {
  test("is filled, and stays the folder that it was", async () => {
    const request = linkedJob(false);
    expect(stagingDirOf(request.out, request.jobId)).toBe(join(request.out, ".fanfold-job-1"));
    await publish(request);
    expectPublished(request);
    expect(lstatSync(request.out).isSymbolicLink()).toBe(true);
  });

  test.each([false, true])(
    "is filled by a repetition after a crash anywhere (replacing: %s)",
    async (force) => {
      const steps = await stepsOf(linkedJob(force));
      expect(steps).toContain("announce");
      for (let step = 1; step <= steps.length; step += 1) {
        const request = linkedJob(force);
        await crashAfter(request, step);
        expectPromiseKept(request.out, `after "${steps[step - 1]}"`);
        await publish(request);
        expectPublished(request);
      }
    },
  );

  test.each([false, true])(
    "is as before when the job fails, wherever it was (replacing: %s)",
    async (force) => {
      const steps = await stepsOf(linkedJob(force));
      for (let step = 1; step < steps.indexOf("fill") + 1; step += 1) {
        const request = linkedJob(force);
        await crashAfter(request, step);
        // All workers are told to, and some twice.
        for (let worker = 0; worker < 3; worker += 1) discardStaging(request.out, request.jobId);
        if (force) expectOldOutput(request.out);
        else expect(readdirSync(request.out), steps[step - 1]).toEqual([]);
      }
      const late = linkedJob(force);
      await crashAfter(late, steps.indexOf("fill") + 1);
      discardStaging(late.out, late.jobId);
      expectPublished(late);
    },
  );

  test("is filled once by two who do it at the same time, wherever the one overtakes the other", async () => {
    const steps = await stepsOf(linkedJob(true));
    for (let step = 1; step <= steps.length; step += 1) {
      const request = linkedJob(true);
      await preparePublication(request);
      let done = 0;
      const overtaking: Promise<unknown>[] = [];
      const slow = commitPublication(request, () => {
        done += 1;
        if (done === step) overtaking.push(commitPublication(request));
      });
      await Promise.allSettled([slow]);
      await Promise.allSettled(overtaking);
      await commitPublication(request);
      expectPublished(request);
    }
  });

  test("does not count as input before it is complete", async () => {
    const request = linkedJob(false);
    await crashAfter(request, (await stepsOf(linkedJob(false))).indexOf("begin to fill") + 2);
    const reading = {
      inputs: [request.out],
      reader: textLines().reader,
      splitBytes: undefined,
      excludes: [],
    };
    await expect(planSplits(reading)).rejects.toThrow(
      "is being published by job job-1: it is not committed yet",
    );
    await publish(request);
    expect((await planSplits(reading)).length).toBeGreaterThan(0);
  });

  test("keeps a part that somebody writes there while the job runs, and the job fails", async () => {
    const request = linkedJob(true);
    await preparePublication(request);
    const writing = commitPublication(request, (step) => {
      if (step === "announce") writeFileSync(join(request.out, "notes-00007.txt"), "mine");
    });
    await expect(writing).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    discardStaging(request.out, request.jobId);
    expect(readFileSync(join(request.out, "notes-00007.txt"), "utf8")).toBe("mine");
    expect(readdirSync(request.out).sort()).toEqual([...oldNames, "notes-00007.txt"].sort());
  });

  test("is freed of what a job that was killed has half done, by the next that may replace it", async () => {
    const steps = await stepsOf(linkedJob(true));
    for (const step of [
      "move the old manifest aside",
      "announce",
      "begin to fill",
      "move in part-00000.tsv",
    ]) {
      const killed = linkedJob(true, "killed");
      await crashAfter(killed, steps.indexOf(step) + 1);
      const { out } = killed;
      utimesSync(join(out, ".fanfold-lock", "killed"), 1, 1);
      await expect(publish(finishedJob({ out, jobId: "careful" }))).rejects.toMatchObject({
        code: "OUTPUT_EXISTS",
      });
      discardStaging(out, "careful");
      const next = finishedJob({ out, jobId: "next", force: true });
      await publish(next);
      expectPublished(next);
      expect(readdirSync(out).sort()).toEqual(publishedNames);
    }
  });

  test("is left alone by a job whose staging folder is gone", async () => {
    const request = linkedJob(true);
    discardStaging(request.out, request.jobId);
    await expect(publish(request)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
    expectOldOutput(request.out);
    expect(existsSync(stagingDirOf(request.out, request.jobId))).toBe(false);
  });
});

test("a further folder that is filled counts only with the job's own", async () => {
  const out = join(linkedOut(), "..", "own");
  const own = finishedJob({ out });
  const errors = linkedOut();
  mkdirSync(join(errors, ".fanfold-job-1"));
  const [map] = own.tasks;
  const request = { ...own, tasks: [map!], out: errors, main: out };
  const main = { ...own, tasks: own.tasks.slice(1), others: [errors] };
  for (const each of [request, main]) await preparePublication(each);
  await commitPublication(request);
  expect(readdirSync(errors).sort()).toEqual(["_PENDING", "errors-00000.jsonl"]);
  await commitPublication(main);
  expect(readdirSync(errors).sort()).toEqual(["_SUCCESS", "errors-00000.jsonl"]);
});
