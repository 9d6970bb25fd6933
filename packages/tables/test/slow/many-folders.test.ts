/** Outputs in more folders than fit in memory or in a message. */

import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { createSinkFactory, FileList } from "@fanfold/formats";
import { csv, inFolders } from "@fanfold/job";
import { DiskSort, readManifest } from "@fanfold/stores";
import { build } from "esbuild";
import { describe, expect, test, vi } from "vitest";
import { isSample } from "../../../../test/sweeps.js";
import { fileOf, temporaryFolder } from "../../../formats/test/files.js";
import {
  checkDestination,
  commitPublication,
  discardDestination,
  type PublishRequest,
  prepareAttemptOutputDir,
  preparePublication,
  publish,
  stagingDirOf,
} from "../../src/index.js";
import { crashAfter, finishedJob, linkedOut, outputInFolders, stepsOf } from "../finished-job.js";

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

/** More than are read from a folder at a time. */
const many = 1100;

/** A job with a file in each of many folders. Unlike a sink, this does not sync them. */
async function largeJob(options: Partial<PublishRequest> = {}, firstId = 0): Promise<PublishRequest> {
  const request = finishedJob(options);
  const dir = prepareAttemptOutputDir(stagingDirOf(request.out, request.jobId), 1, 7, 1);
  const list = new FileList(join(dir, "part"));
  for (const name of folderNames(firstId)) {
    mkdirSync(join(dir, name));
    writeFileSync(join(dir, name, "part.csv"), request.jobId);
    list.add({ path: `${name}/part.csv`, bytes: request.jobId.length, records: 1, sha256: "00" });
  }
  const outputs = [{ ...(await list.close()), name: "part" }];
  return { ...request, tasks: [{ stage: "reduce", index: 7, attempt: 1, outputs }] };
}

function folderNames(firstId: number): string[] {
  return Array.from({ length: many }, (_, index) => `id=${firstId + index}`).sort();
}

function expectOutputOf({ out, jobId }: PublishRequest, firstId: number): void {
  expect(readdirSync(out).sort()).toEqual(["_SUCCESS", ...folderNames(firstId)]);
  const contents = readManifest(out).files.map(({ name }) => readFileSync(join(out, name), "utf8"));
  expect(contents).toEqual(new Array(many).fill(jobId));
}

test("a large staging folder is removed in the background, also by two workers at once", async () => {
  const { out, jobId } = await largeJob();
  const removals = [discardDestination(out, jobId), discardDestination(out, jobId)];
  expect(removals[0]).toBeInstanceOf(Promise);
  await Promise.all(removals);
  expect(readdirSync(dirname(out))).toEqual([]);
});

describe.each([
  ["is renamed", "move the old output aside", () => ({})],
  ["is filled", "move in id=1000", () => ({ out: linkedOut() })],
])("a large output in a folder that %s", (_, lastStep, place) => {
  test("comes back if the next job fails while replacing it, and is replaced by one that two workers prepare", async () => {
    const first = await largeJob(place());
    const { out } = first;
    await publish(first);
    const failing = publish(await largeJob({ out, jobId: "job-2", force: true }, 500), (step) => {
      if (step === lastStep) throw new Error("crashed");
    });
    await expect(failing).rejects.toThrow("crashed");
    await Promise.all([discardDestination(out, "job-2"), discardDestination(out, "job-2")]);
    expectOutputOf(first, 0);
    const third = await largeJob({ out, jobId: "job-3", force: true }, 500);
    await Promise.all([preparePublication(third), preparePublication(third)]);
    await commitPublication(third);
    expectOutputOf(third, 500);
  });
});

test("a user's files among the folders are kept, unless one is named like a part", async () => {
  const request = await jobInFolders();
  await publish(request);
  mkdirSync(join(request.out, "id=x/day=1"), { recursive: true });
  for (const name of ["id=1/notes.txt", "id=x/day=1/a.csv", "id=x/day=1/b.csv"])
    fileOf(request.out, name, "mine");
  await publish({ ...finishedJob({ out: request.out, jobId: "next" }), force: true });
  expect(readdirSync(join(request.out, "id=1"))).toEqual(["notes.txt"]);
  expect(readdirSync(join(request.out, "id=x/day=1")).sort()).toEqual(["a.csv", "b.csv"]);
  fileOf(request.out, "part-00009.csv", "mine");
  await expect(checkDestination(request.out, { force: true })).rejects.toThrow("part-00009.csv");
});

test("a worker that dies while it prepares again leaves the manifest for the commit", async () => {
  const request = await jobInFolders();
  await preparePublication(request);
  const late = preparePublication(request, (step) => {
    if (step === "remove strays") throw new Error("crashed");
  });
  await expect(late).rejects.toThrow("crashed");
  expect((await commitPublication(request)).files).toHaveLength(2);
});

/** Runs a program of this folder with a heap of 64 MiB, and returns the JSON that it prints. */
async function runInSmallHeap(program: string, ...args: string[]): Promise<unknown> {
  const outfile = join(folder, "main.mjs");
  const entryPoints = [join(import.meta.dirname, "..", program)];
  const js = `import { createRequire as requireAt } from "node:module"; const require = requireAt("${import.meta.url}");`;
  await build({
    entryPoints,
    outfile,
    bundle: true,
    format: "esm",
    platform: "node",
    banner: { js },
    external: ["lz4-napi", "@aws-sdk/*", "@azure/*", "google-auth-library"],
  });
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--max-old-space-size=64", outfile, ...args],
    {
      timeout: 600_000,
    },
  );
  return JSON.parse(stdout);
}

test("20,000 files in 1,000 folders are published on disk with a heap of 64 MiB", {
  tags: "breadth",
}, async () => {
  const files = await runInSmallHeap("many-folders-main.ts", "1000", join(folder, "table"));
  expect(files).toMatchObject([{ name: "id=*/*.csv", count: 20_000 }]);
});

test.skipIf(isSample)("60,000 objects replace as many others with a heap of 64 MiB", async () => {
  expect(await runInSmallHeap("many-objects-main.ts", "60000")).toMatchObject({
    files: [{ name: "id=*/*.csv", count: 60_000 }],
    first: 30_000,
    there: 60_000,
    others: ["out/_SUCCESS"],
  });
});
