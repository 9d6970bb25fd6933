/** After a change of leader, a second worker repeats a step that the first is still at. */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import {
  type AfterStep,
  commitPublication,
  discardStaging,
  type PublishRequest,
  preparePublication,
  publish,
  stagingDirOf,
} from "../src/index.js";
import { replacedIn } from "../src/output/staging.js";
import { fileOf } from "./files.js";
import { expectPublished, finishedJob, linkedOut, oldNames, oldOutput } from "./finished-job.js";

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
  const module = new URL("../dist/index.js", import.meta.url).href;
  execFileSync(process.execPath, [
    "--input-type=module",
    "-e",
    code,
    module,
    JSON.stringify(request),
    lastStep,
  ]);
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
  publishUntil(request, "move the old output aside");
  fileOf(replacedIn(stagingDirOf(out, jobId))[0]!, "thesis.txt", "mine");
  await expect(commitPublication(request)).rejects.toThrow("(thesis.txt)");
  discardStaging(out, jobId);
  expect(readdirSync(out).sort()).toEqual([...oldNames, "thesis.txt"]);
});
