/** Jobs whose attempts have uploaded their output to S3, for tests of its publication. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { parquet, type WriterSpec } from "@fanfold/job";
import { temporaryFolder } from "../../formats/test/files.js";
import { askS3 } from "../../stores/src/services/s3-requests.js";
import { type PublishRequest, uploadOutputs, type WinningFile, type WinningTask } from "../src/index.js";
import { prepareDestination } from "../src/output/destination.js";
import { fixtureDisk } from "./fast-disk.js";
import { outputOf } from "./finished-job.js";

const folder = temporaryFolder(fixtureDisk);
let cases = 0;

/** A job of one map and two reduce tasks that has written its output, and whose first reduce ran twice. */
export async function uploadedJob(
  out: string,
  options: Partial<PublishRequest> = {},
): Promise<PublishRequest> {
  cases += 1;
  const jobId = options.jobId ?? `job-${cases}`;
  const dataDir = join(folder, `case ${cases}`);
  await prepareDestination(out, jobId);
  const attempt = async (
    task: Pick<WinningTask, "stage" | "index" | "attempt">,
    write: (dir: string) => readonly WinningFile[],
  ): Promise<WinningTask> => {
    const name = `${task.stage}-${task.index}-${task.attempt}`;
    const dir = join(dataDir, "jobs", jobId, name);
    mkdirSync(dir, { recursive: true });
    const isShared = task.stage === "map";
    const finished = {
      attempt: name,
      jobId,
      out,
      task,
      inFolders: false,
      isShared,
      onProgress: () => undefined,
    };
    return { ...task, outputs: await uploadOutputs(finished, write(dir)) };
  };
  await attempt({ stage: "reduce", index: 0, attempt: 1 }, (dir) => [
    outputOf(dir, "part", ".tsv", "loser\n"),
  ]);
  const tasks = [
    await attempt({ stage: "map", index: 0, attempt: 1 }, (dir) => [
      outputOf(dir, "errors", ".jsonl", '"m"\n'),
    ]),
    await attempt({ stage: "reduce", index: 0, attempt: 2 }, (dir) => [
      outputOf(dir, "part", ".tsv", "a\t1\n"),
      outputOf(dir, "_records", ".records", "A"),
    ]),
    await attempt({ stage: "reduce", index: 1, attempt: 1 }, (dir) => [
      outputOf(dir, "part", ".tsv", ""),
      outputOf(dir, "errors", ".jsonl", '"r"\n'),
    ]),
  ];
  return {
    out,
    jobId,
    jobName: "a job",
    force: false,
    tasks,
    counters: {},
    totals: { records: 3 },
    fanfoldVersion: "0.1.0",
    createdAt: "2026-01-02T03:04:05.000Z",
    recordsDir: join(dataDir, "records", jobId),
    ...options,
  };
}

/** A job with a task for each value of the column "note". */
export async function jobWithNotes(
  out: string,
  notes: readonly unknown[],
  format: { readonly writer: WriterSpec } = parquet(),
): Promise<PublishRequest> {
  const request = await uploadedJob(out);
  const sinks = createSinkFactory();
  const writer = { ...format.writer, notesSchema: true };
  await sinks.load?.([writer]);
  const tasks: WinningTask[] = [];
  for (const [index, note] of notes.entries()) {
    const sink = sinks.open(writer, join(folder, `${request.jobId}-${index}`));
    sink.writeValue(note === undefined ? { id: index } : { id: index, note });
    const task = { stage: "map", index } as const;
    const attempt = {
      ...request,
      attempt: `a${index}`,
      task,
      inFolders: false,
      isShared: false,
      onProgress() {},
    };
    tasks.push({
      ...task,
      attempt: 1,
      outputs: await uploadOutputs(attempt, [{ ...sink.close(), name: "part" }]),
    });
  }
  return { ...request, tasks };
}

/** Applies the policy of `docs/stores.md`, which opens `team/a` to the stranger, and denies `team/a/_denied`. */
export async function applyPrefixPolicy(bucket: string): Promise<void> {
  const page = readFileSync(new URL("../../../docs/stores.md", import.meta.url), "utf8");
  const policy = JSON.parse(/```json\n(.*?)```/s.exec(page)![1]!.replaceAll("my-bucket", bucket));
  const Resource = `arn:aws:s3:::${bucket}/team/a/_denied`;
  policy.Statement.push({ Effect: "Deny", Action: "s3:GetObject", Resource });
  for (const each of policy.Statement)
    each.Principal = { AWS: ["stranger", "writer"].map((user) => `arn:aws:iam:::user/${user}`) };
  await askS3(bucket, {
    method: "PUT",
    query: { policy: "" },
    body: Buffer.from(JSON.stringify(policy)),
  });
}
