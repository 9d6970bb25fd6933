/** Replacing an output: the files that are kept or deleted, and the messages. */
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ExactFolders } from "@fanfold/stores";
import { describe, expect, test } from "vitest";
import { fileOf, temporaryFolder } from "../../formats/test/files.js";
import {
  discardStaging,
  type PublishRequest,
  prepareAttemptOutputDir,
  prepareStaging,
  publish,
  stagingDirOf,
} from "../src/index.js";
import {
  crashAfter,
  finishedJob,
  linkedOut,
  oldOutput,
  outputInFolders,
  publishedNames,
  stepsOf,
} from "./finished-job.js";

const folder = temporaryFolder();

describe.each([
  ["renamed", () => ({})],
  ["filled in place", () => ({ out: linkedOut() })],
])("an output that is %s", (_, place) => {
  function annotatedJob(): PublishRequest {
    const request = finishedJob({ ...place(), force: true });
    oldOutput(request);
    fileOf(request.out, "notes.txt", "mine");
    mkdirSync(join(request.out, "charts"));
    fileOf(join(request.out, "charts"), "may.svg", "drawn");
    return request;
  }
  const ownFiles = ({ out }: PublishRequest): string[] =>
    ["notes.txt", "charts/may.svg"].map((name) => readFileSync(join(out, name), "utf8"));

  test("keeps the files that were added to the earlier one, and says so", async () => {
    const warnings: string[] = [];
    const request = { ...annotatedJob(), warn: ({ text }: { text: string }) => void warnings.push(text) };
    await publish(request);
    expect(readdirSync(request.out).sort()).toEqual([...publishedNames, "charts", "notes.txt"].sort());
    expect(ownFiles(request)).toEqual(["mine", "drawn"]);
    expect(warnings).toEqual([expect.stringContaining("(charts/, notes.txt). They are kept")]);
  });

  test("keeps them after a crash at any step, whether the job is then finished or discarded", async () => {
    const steps = await stepsOf(annotatedJob());
    for (let step = 1; step <= steps.length; step += 1) {
      const [finished, discarded] = [annotatedJob(), annotatedJob()];
      for (const request of [finished, discarded]) await crashAfter(request, step);
      await publish(finished);
      discardStaging(discarded.out, discarded.jobId);
      for (const request of [finished, discarded]) {
        expect(ownFiles(request), steps[step - 1]).toEqual(["mine", "drawn"]);
        expect(existsSync(stagingDirOf(request.out, request.jobId))).toBe(false);
      }
      expect(existsSync(join(finished.out, "extra"))).toBe(false);
    }
  });

  test("is refused if it needs the name of an added file", async () => {
    const request = { ...annotatedJob(), outputNames: ["charts"] };
    await expect(publish(request)).rejects.toThrow("did not write (charts/)");
    discardStaging(request.out, request.jobId);
    expect(ownFiles(request)).toEqual(["mine", "drawn"]);
  });

  test("has a folder for an output without files, which does not hinder the next job", async () => {
    const first = finishedJob({ ...place(), outputNames: ["rejects"] });
    await publish(first);
    expect(readdirSync(join(first.out, "rejects"))).toEqual([]);
    await publish(finishedJob({ out: first.out, jobId: "job-2", force: true, outputNames: ["rejects"] }));
    await publish(finishedJob({ out: first.out, jobId: "job-3", force: true }));
    expect(readdirSync(first.out).sort()).toEqual(publishedNames);
  });
});

test("replacing a partitioned table names the partitions that it loses, and only those", async () => {
  const out = join(folder, "table");
  async function warningsOf(jobId: string, partitions: number): Promise<string[]> {
    const warnings: string[] = [];
    const outputs = [
      await outputInFolders(prepareAttemptOutputDir(prepareStaging(out, jobId), 0, 0, 1), partitions),
    ];
    const request = {
      ...finishedJob(),
      out,
      jobId,
      force: true,
      tasks: [{ stage: "map" as const, index: 0, attempt: 1, outputs }],
    };
    await publish({ ...request, warn: ({ text }) => void warnings.push(text) });
    return warnings;
  }
  expect(await warningsOf("first", 7)).toEqual([]);
  expect(await warningsOf("same", 7)).toEqual([]);
  expect(await warningsOf("fewer", 2)).toEqual([
    expect.stringContaining("are deleted: id=2/, id=3/, id=4/ and 2 more"),
  ]);
});

test.runIf(process.platform === "linux")(
  "folders that differ only in case are two on a disk that tells them apart, and may be made again",
  () => {
    const folders = new ExactFolders();
    for (const name of ["isle=ALS", "isle=als", "isle=ALS", "isle=als"]) folders.make(join(folder, name));
    expect(
      readdirSync(folder)
        .filter((name) => name.startsWith("isle="))
        .sort(),
    ).toEqual(["isle=ALS", "isle=als"]);
  },
);
