/** The cost of writing to S3. `store-commit.md` gives the reason for each request. */
import { randomBytes } from "node:crypto";
import { jsonLines, parquet } from "@fanfold/job";
import { filesAt, useS3Access } from "@fanfold/stores";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { countsByKind, SimulatedS3, totalsOf } from "../../../../scripts/s3/simulated-s3.js";
import { checkDestination, discardDestination, type PublishRequest, publish } from "../../src/index.js";
import { readTable } from "../delta-jobs.js";
import { manifestAt, newFolder } from "./places.js";
import { bytesOf, jobOf } from "./written-tables.js";

const s3 = await SimulatedS3.start();
afterAll(() => s3.close());
useS3Access({ endpoint: s3.url, region: "us-east-1", accessKeyId: "dummy", secretAccessKey: "dummy" });
// A check of a condition is trusted only for a short time, so the counts would otherwise depend on the machine.
vi.useFakeTimers({ toFake: ["Date"] });
afterAll(() => void vi.useRealTimers());

let [out, outputs] = ["", 0];
beforeEach(() => {
  out = `s3://lake/out-${++outputs}`;
  s3.faultOf = () => undefined;
  s3.takeLog();
});

async function save(tasks: number, options: Partial<PublishRequest> = {}) {
  vi.setSystemTime(Date.now() + 60_000);
  await checkDestination(out, { force: false, ...options });
  const job = await jobOf(
    out,
    jsonLines(),
    Array.from({ length: tasks }, (_, n) => [{ n }]),
    options,
  );
  await publish(job);
  await discardDestination(out, job.jobId);
  return countsByKind(s3.takeLog());
}

async function namesLeft(): Promise<string[]> {
  const names = [];
  for await (const page of (await filesAt(out)).list("")) names.push(...page.map(({ name }) => name));
  return names;
}

test("a new output, its replacement and an append make exactly these requests", async () => {
  const once = { BEGIN: 1, PART: 1, PARTS: 1, COMPLETE: 1, DELETES: 1 };
  expect(await save(1)).toEqual({ GET: 33, LIST: 6, HEAD: 16, DELETE: 4, PUT: 10, ...once });
  expect(await save(1, { force: true })).toEqual({ GET: 52, LIST: 7, HEAD: 21, DELETE: 5, PUT: 10, ...once });
  expect(await save(1, { mode: "append" })).toEqual({
    GET: 40,
    LIST: 3,
    DELETE: 5,
    PUT: 10,
    HEAD: 16,
    ...once,
  });
});

test("each further task adds eight", async () => {
  const total = (counts: object) => Object.values(counts).reduce((sum, count) => sum + count);
  const one = total(await save(1));
  out += "-more";
  expect(total(await save(11)) - one).toBe(80);
});

test("a replacement and an append leave only the files that the manifest lists", async () => {
  await save(3);
  await save(2, { force: true });
  await save(1, { mode: "append" });
  const listed = (await manifestAt(out)).files.map(({ name }: { name: string }) => name);
  expect(await namesLeft()).toEqual(["_SUCCESS", ...listed].sort());
  expect((await readTable(out, jsonLines<{ n: number }>())).map(({ n }) => n).sort()).toEqual([0, 0, 1]);
});

test("a service that cannot remove several objects at once is cleaned up too", async () => {
  s3.faultOf = ({ kind }) => (kind === "DELETES" ? { status: 501, code: "NotImplemented" } : undefined);
  await save(1);
  expect(await namesLeft()).toEqual(["_SUCCESS", "part-00000.jsonl"]);
});

test("the parts of a large file are in flight together, and keep their order", async () => {
  const bytes = randomBytes(17 * 2 ** 20);
  const waiting: ((fault: undefined) => void)[] = [];
  s3.faultOf = ({ kind }) =>
    kind !== "PART"
      ? undefined
      : new Promise((go) => {
          if (waiting.push(go) === 3) for (const each of waiting.reverse()) each(undefined);
        });
  async function* chunks() {
    yield bytes;
  }
  const files = await filesAt(out);
  await files.write("file", { chunks: chunks(), bytes: bytes.length });
  const { value } = await files.read("file", bytes.length).next();
  expect(bytes.equals(value)).toBe(true);
});

test.each([
  [2 ** 30, 1],
  [0, 2],
])(
  "with room for %d bytes of copies, files of inferred types are uploaded %d times, and get one schema",
  async (bytesMax, times) => {
    const text = randomBytes(200_000).toString("hex");
    const { files } = await publish(
      await jobOf(out, parquet(), [[{ n: 1, text }], [{ n: 2 }]], {}, { dir: newFolder(), bytesMax }),
    );
    expect(totalsOf(s3.takeLog()).bytesUp / bytesOf(files)).toBeCloseTo(times, 1);
    expect(await readTable(`${out}/part-00001.parquet`, parquet())).toEqual([{ n: 2, text: null }]);
  },
);
