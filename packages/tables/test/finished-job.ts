/** Jobs that have written their output, for tests of its publication. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { csv, inFolders } from "@fanfold/job";
import { readManifest } from "@fanfold/stores";
import { expect } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import {
  type PublishRequest,
  prepareAttemptOutputDir,
  prepareStaging,
  publish,
  stagingDirOf,
  type WinningFile,
  type WinningTask,
} from "../src/index.js";
import { fixtureDisk } from "./fast-disk.js";

const folder = temporaryFolder(fixtureDisk);
let cases = 0;

/** An attempt's output file, as a sink leaves it. */
export function outputOf(dir: string, name: string, extension: string, text: string): WinningFile {
  const path = join(dir, name + extension);
  writeFileSync(path, text);
  const sha256 = createHash("sha256").update(text).digest("hex");
  return { name, path, bytes: Buffer.byteLength(text), records: text.split("\n").length - 1, sha256 };
}

/** An attempt's main output in the folders `id=0`, `id=1` and so on, with one row each. */
export async function outputInFolders(dir: string, count: number): Promise<WinningFile> {
  const sink = createSinkFactory().open(inFolders(["id"], csv()).writer, join(dir, "part"));
  for (let id = 0; id < count; id += 1) sink.writeValue({ id, n: id });
  await sink.settled?.();
  return { ...sink.close(), name: "part" };
}

/** A folder whose output is a link to an empty one, which no rename can replace. */
export function linkedOut(): string {
  const parent = newParent();
  mkdirSync(join(parent, "linked"));
  symlinkSync("linked", join(parent, "out"));
  return join(parent, "out");
}

function newParent(): string {
  cases += 1;
  const parent = join(folder, `case ${cases} é`);
  mkdirSync(parent);
  return parent;
}

/** A job of one map and two reduce tasks that has written its output, and whose first reduce ran twice. */
export function finishedJob(options: Partial<PublishRequest> = {}): PublishRequest {
  const out = options.out ?? join(newParent(), "out");
  const jobId = options.jobId ?? "job-1";
  const staging = prepareStaging(out, jobId);
  const dir = (stage: number, task: number, attempt: number): string =>
    prepareAttemptOutputDir(staging, stage, task, attempt);
  outputOf(dir(1, 0, 1), "part", ".tsv", "loser\n");
  const map = dir(0, 0, 1);
  const first = dir(1, 0, 2);
  const second = dir(1, 1, 1);
  const tasks: WinningTask[] = [
    { stage: "map", index: 0, attempt: 1, outputs: [outputOf(map, "errors", ".jsonl", '"m"\n')] },
    {
      stage: "reduce",
      index: 0,
      attempt: 2,
      outputs: [outputOf(first, "part", ".tsv", "a\t1\n"), outputOf(first, "_records", ".records", "A")],
    },
    {
      stage: "reduce",
      index: 1,
      attempt: 1,
      outputs: [
        outputOf(second, "part", ".tsv", ""),
        outputOf(second, "errors", ".jsonl", '"r"\n'),
        outputOf(second, "records", ".records", "B"),
      ],
    },
  ];
  return {
    out,
    jobId,
    jobName: "a job",
    force: false,
    tasks,
    counters: { seen: 3 },
    totals: { records: 2 },
    fanfoldVersion: "0.1.0",
    createdAt: "2026-01-02T03:04:05.000Z",
    recordsDir: join(dirname(out), "kept", jobId, "records"),
    ...options,
  };
}

export const publishedNames = [
  "_SUCCESS",
  "errors-00001.jsonl",
  "errors-map-00000.jsonl",
  "part-00000.tsv",
  "part-00001.tsv",
];

export function expectPublished(request: PublishRequest): void {
  expect(readdirSync(request.out).sort()).toEqual(publishedNames);
  expect(readFileSync(join(request.out, "part-00000.tsv"), "utf8")).toBe("a\t1\n");
  expect(existsSync(stagingDirOf(request.out, request.jobId))).toBe(false);
  const manifest = readManifest(request.out);
  for (const file of manifest.files) {
    const content = readFileSync(join(request.out, file.name));
    expect(file.bytes).toBe(content.length);
    expect(file.sha256).toBe(createHash("sha256").update(content).digest("hex"));
  }
  expect(manifest.files.map((file) => file.name).sort()).toEqual(publishedNames.slice(1));
  expect(readdirSync(request.recordsDir!).sort()).toEqual(["records-00000.records", "records-00001.records"]);
}

/** How many steps there are, and publishing with a crash after one of them. */
export async function stepsOf(request: PublishRequest): Promise<string[]> {
  const steps: string[] = [];
  await publish(request, (step) => steps.push(step));
  return steps;
}

export async function crashAfter(request: PublishRequest, step: number): Promise<void> {
  let done = 0;
  const crashing = publish(request, () => {
    done += 1;
    if (done === step) throw new Error("crashed");
  });
  await expect(crashing).rejects.toThrow("crashed");
}

/** What the folder of `oldOutput` holds. */
export const oldNames = ["_SUCCESS", "extra", "part-00000.tsv"];

/** What an earlier job has published there. */
export function oldOutput({ out }: PublishRequest): void {
  mkdirSync(out, { recursive: true });
  const files = oldNames.slice(1).map((name) => ({ name }));
  for (const { name } of files) writeFileSync(join(out, name), "old\n");
  writeFileSync(join(out, "_SUCCESS"), JSON.stringify({ jobId: "earlier", files }));
}
