/** Outputs in more folders than fit in memory or in a message. */
import { existsSync, readdirSync, readFileSync, truncateSync } from "node:fs";
import { dirname, join } from "node:path";
import { csv, inFolders } from "@fanfold/job";
import { expect, test, vi } from "vitest";
import { DiskSort } from "../src/disk-sort.js";
import {
  createSinkFactory,
  discardDestination,
  type PublishRequest,
  prepareAttemptOutputDir,
  publish,
  stagingDirOf,
} from "../src/index.js";
import { withListedFiles } from "../src/output/publish-request.js";
import { temporaryFolder } from "./files.js";
import { crashAfter, finishedJob, outputInFolders, stepsOf } from "./finished-job.js";

const folder = temporaryFolder();

async function jobInFolders(): Promise<PublishRequest> {
  const request = finishedJob();
  const dir = prepareAttemptOutputDir(stagingDirOf(request.out, request.jobId), 1, 7, 1);
  return {
    ...request,
    tasks: [{ stage: "reduce", index: 7, attempt: 1, outputs: [await outputInFolders(dir, 2)] }],
  };
}

test("the rows of 50,000 folders come back folder by folder, in their order", () => {
  const [count, spillFolder] = [50_000, vi.fn(() => folder)];
  const rows = new DiskSort<number>(spillFolder);
  for (let n = 0; n < 2 * count; n += 1) rows.add(`é=${n % count}`, n);
  expect(spillFolder).toHaveBeenCalledOnce();
  expect(readdirSync(folder).filter((name) => name.includes("sort"))).toEqual([]);
  const found = [...rows.entries()].map(([name, values]) => `${name} ${values}`);
  expect(found).toEqual(Array.from({ length: count }, (_, n) => `é=${n} ${n},${n + count}`).sort());
  rows.close();
});

test("an attempt can be stopped while it writes its folders, and leaves none", async () => {
  const dir = join(folder, "stopped");
  const sink = createSinkFactory().open(inFolders(["id"], csv()).writer, join(dir, "part"));
  for (let id = 0; id < 20_000; id += 1) sink.writeValue({ id, n: id });
  const rest = async (): Promise<void> => {
    if (existsSync(join(dir, "id=1"))) throw new Error("stopped");
  };
  await expect(sink.settled?.(rest)).rejects.toThrow("stopped");
  sink.abort();
  expect(readdirSync(dir)).toEqual([]);
});

test("a value that is too long for the name of a folder is refused, with advice", async () => {
  const sink = createSinkFactory().open(inFolders(["id"], csv()).writer, join(folder, "long", "part"));
  sink.writeValue({ id: "x".repeat(300), n: 1 });
  await expect(sink.settled?.()).rejects.toThrow(/"id=x+…" is too long .* shorten the values/);
  sink.abort();
});

test("the files of a list are published, after a crash at any step", async () => {
  for (const step of (await stepsOf(await jobInFolders())).keys()) {
    const request = await jobInFolders();
    await crashAfter(request, step + 1);
    const { files } = await publish(request);
    expect(files).toMatchObject([0, 1].map((id) => ({ name: `id=${id}/part-00007.csv`, records: 1 })));
    expect(readdirSync(request.out).sort()).toEqual(["_SUCCESS", "id=0", "id=1"]);
    expect(readFileSync(join(request.out, "id=1/part-00007.csv"), "utf8")).toBe("n\n1\n");
  }
});

test("a list that has lost entries is not published", async () => {
  const request = await jobInFolders();
  const { path } = request.tasks[0]!.outputs[0]!;
  truncateSync(path, readFileSync(path).indexOf("\n") + 1);
  await expect(publish(request)).rejects.toThrow("has changed");
  expect(existsSync(request.out)).toBe(false);
});

test("a large staging folder is removed in the background, also by two workers at once", async () => {
  const { out, jobId, tasks } = await jobInFolders();
  truncateSync(tasks[0]!.outputs[0]!.path, 1024 * 1024);
  const removals = [discardDestination(out, jobId), discardDestination(out, jobId)];
  expect(removals[0]).toBeInstanceOf(Promise);
  await Promise.all(removals);
  expect(readdirSync(dirname(out))).toEqual([]);
});

test("an output with more files than a manifest can name is refused, with advice", async () => {
  const listing = withListedFiles((await jobInFolders()).tasks, async function* (list) {
    for (;;) yield new Array(10_000).fill(list);
  });
  await expect(listing).rejects.toThrow("reduce by the columns of inFolders");
});
