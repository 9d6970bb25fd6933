/** After a change of leader, a second worker repeats a step that the first is still at. */
import { execFileSync } from "node:child_process";
import { closeSync, mkdirSync, openSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { linkedPath } from "../../../test/linked-packages.js";
import { fileOf } from "../../formats/test/files.js";
import {
  type AfterStep,
  commitPublication,
  discardStaging,
  type PublishRequest,
  preparePublication,
  publish,
  stagingDirOf,
} from "../src/index.js";
import { asideName } from "../src/output/disk/earlier-output.js";
import { renameIfAny } from "../src/output/disk/raced-files.js";
import { closeGates, openGate } from "../src/output/disk/replaced-output.js";
import {
  expectPublished,
  finishedJob,
  linkedOut,
  oldNames,
  oldOutput,
  publishedNames,
} from "./finished-job.js";

function replacingJob(options: Partial<PublishRequest> = {}): PublishRequest {
  const request = finishedJob({ ...options, force: true });
  oldOutput(request);
  return request;
}

/** Publishes in another process, which ends after `lastStep`. This one stands still meanwhile. */
function publishUntil(request: PublishRequest, lastStep: string): void {
  const code = `const [, module, request, last] = process.argv;
    await (await import(module)).publish(JSON.parse(request), (step) => step === last && process.exit(0));
    process.exit(1);`;
  const module = linkedPath(new URL("../dist/index.js", import.meta.url).href);
  execFileSync(process.execPath, [
    "--input-type=module",
    "-e",
    code,
    module,
    JSON.stringify(request),
    lastStep,
  ]);
}

async function crashAt(request: PublishRequest, lastStep: string): Promise<void> {
  const crashing = publish(request, (step) => {
    if (step === lastStep) throw new Error("crashed");
  });
  await expect(crashing).rejects.toThrow("crashed");
}

function overtakenAfter(pause: string, request: PublishRequest): AfterStep {
  return (step) => {
    if (step === pause) publishUntil(request, "announce");
  };
}

test("a worker that is overtaken while it fills a folder does not take the new manifest for the old one", async () => {
  const request = replacingJob({ out: linkedOut() });
  await publish(request, overtakenAfter("check the folder", request));
  expectPublished(request);
});

test("a worker that is overtaken while it prepares does not spoil the commit", async () => {
  const request = replacingJob({ out: linkedOut() });
  await expect(preparePublication(request, overtakenAfter("remove strays", request))).rejects.toThrow();
  await commitPublication(request);
  expectPublished(request);
});

test("a user's file that went aside with the old output comes back, also if another worker has moved it", async () => {
  const request = replacingJob();
  const { out, jobId } = request;
  await crashAt(request, "move the old output aside");
  fileOf(closeGates(stagingDirOf(out, jobId))[0]!, "thesis.txt", "mine");
  await commitPublication(request);
  expect(readdirSync(out).sort()).toEqual([...publishedNames, "thesis.txt"]);
});

test("a worker that is late to move the old output aside cannot take the new one", async () => {
  const request = replacingJob();
  const gate = openGate(stagingDirOf(request.out, request.jobId))!;
  let hasMoved: boolean | undefined;
  await publish(request, (step) => {
    if (step === "rename") hasMoved = renameIfAny(request.out, gate);
  });
  expect(hasMoved).toBe(false);
  expectPublished(request);
});

test.runIf(process.platform === "linux")(
  "a rename that began a phase earlier cannot take a new file",
  async () => {
    const request = replacingJob({ out: linkedOut() });
    const { out, jobId } = request;
    // Like a rename under way, a descriptor holds the folder whatever its name becomes.
    let aside = -1;
    const moved: boolean[] = [];
    await publish(request, (step) => {
      if (step === "announce") aside = openSync(join(stagingDirOf(out, jobId), "clearing", asideName), "r");
      const name = /^move in (.*)/.exec(step)?.[1];
      if (name !== undefined) moved.push(renameIfAny(join(out, name), `/proc/self/fd/${aside}/${name}`));
    });
    closeSync(aside);
    expect(new Set(moved)).toEqual(new Set([false]));
    expectPublished(request);
  },
);

test("a folder that a late worker prepares again is not taken for the job's output", async () => {
  const request = replacingJob({ out: linkedOut() });
  const again = join(stagingDirOf(request.out, request.jobId), "publish");
  await publish(request);
  mkdirSync(again, { recursive: true });
  await commitPublication(request);
  expectPublished(request);
});

test("a prepared folder without a manifest replaces no output", async () => {
  const request = replacingJob();
  await preparePublication(request);
  const staging = stagingDirOf(request.out, request.jobId);
  renameIfAny(join(staging, "publish"), join(staging, "elsewhere"));
  mkdirSync(join(staging, "publish"));
  await expect(commitPublication(request)).rejects.toThrow();
  expect(readdirSync(request.out).sort()).toEqual(oldNames);
});

test("a worker whose job is discarded while it fills a folder does not declare it complete", async () => {
  const request = replacingJob({ out: linkedOut() });
  const { out, jobId } = request;
  const staging = stagingDirOf(out, jobId);
  const beginToDiscard: AfterStep = (step) => {
    if (step.startsWith("move in")) renameIfAny(join(staging, "moving"), join(staging, "undone"));
  };
  await expect(publish(request, beginToDiscard)).rejects.toThrow("was discarded");
  discardStaging(out, jobId);
  expect(readdirSync(out).sort()).toEqual(oldNames);
});

test("the old output comes back though a discard has first stopped the folder of a late prepare", async () => {
  const request = replacingJob({ out: linkedOut() });
  const { out, jobId } = request;
  const staging = stagingDirOf(out, jobId);
  await crashAt(request, "begin to fill");
  for (const name of ["stopped", "publish"]) mkdirSync(join(staging, name, "late"), { recursive: true });
  discardStaging(out, jobId);
  expect(readdirSync(out).sort()).toEqual(oldNames);
});

test("a folder that holds only the pending manifest does not pass for committed", async () => {
  const request = replacingJob({ out: linkedOut() });
  await crashAt(request, "begin to fill");
  rmSync(join(stagingDirOf(request.out, request.jobId), "moving"), { recursive: true });
  await expect(commitPublication(request)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
});
