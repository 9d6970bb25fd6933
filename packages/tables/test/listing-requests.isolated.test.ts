/** The requests that finding the files of an input costs, and the freshness of what is reused. */
import { gzipSync } from "node:zlib";
import { csv, jsonLines, type ReaderSpec, textLines } from "@fanfold/job";
import { inStoreRun } from "@fanfold/stores";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { countsByKind, SimulatedS3 } from "../../../scripts/s3/simulated-s3.js";
import { versionName } from "../../delta/src/log/actions.js";
import { Snapshot } from "../../delta/src/log/snapshot.js";
import { recordsOf } from "../../formats/test/files.js";
import { TaskCache } from "../../reuse/src/cache/task-cache.js";
import { listInputFiles, sizeOfFiles } from "../src/input/input-files.js";
import { openBasis } from "../src/kinds/job-basis.js";
import { listSplits } from "../src/kinds/job-splits.js";
import { surveyInput } from "../src/survey/survey-input.js";
import "./table-kinds.js";

let s3: SimulatedS3;
const row = '{"a":1}\n';
const input = "s3://lake/t";
const lines: ReaderSpec = textLines().reader;

beforeAll(async () => {
  s3 = await SimulatedS3.start();
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
});
afterEach(() => {
  vi.stubEnv("FANFOLD_OFF", "");
  s3.faultOf = () => undefined;
  for (const path of s3.paths()) s3.remove(path);
  s3.takeLog();
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await s3.close();
});

const requests = () => countsByKind(s3.takeLog());
async function planned(options: Parameters<typeof listSplits>[1] = {}, reader = lines, inputs = [input]) {
  return (await listSplits([{ inputs, reader }], options))[0]!.flatMap(({ ranges }) => ranges);
}
const names = async (...request: Parameters<typeof planned>): Promise<string[]> =>
  (await planned(...request)).map(({ path }) => path.slice(input.length + 1));

test("a folder costs no request for each file", async () => {
  for (let n = 0; n < 300; n += 1) s3.put(`lake/t/${n}/a`, row);
  expect(await planned()).toHaveLength(300);
  expect(requests()).toEqual({ LIST: 1, HEAD: 1, GET: 6 });
});

test("the size of an input is asked for only where the store is in reach, and the plan uses that listing", async () => {
  s3.put("lake/t/a", row);
  await inStoreRun(async () => {
    expect([await sizeOfFiles([input]), requests()]).toEqual([{ bytes: 2 ** 32 }, {}]);
    expect([await sizeOfFiles([input], true), await names()]).toEqual([{ bytes: row.length }, ["a"]]);
    expect(requests().LIST).toBe(1);
  });
});

test("only a file that would be split is opened, and its content decides", async () => {
  const text = row.repeat(5);
  for (const name of ["named.gz", "packed"]) s3.put(`lake/t/${name}`, gzipSync(text));
  s3.put("lake/t/plain", text);
  s3.put("lake/t/small", row);
  expect(await names({ splitBytes: 20 })).toEqual(["named.gz", "packed", "plain", "plain", "small"]);
  const opened = s3.takeLog().filter(({ status }) => status === 206);
  expect(opened.map(({ path }) => path).sort()).toEqual(["lake/t/packed", "lake/t/plain"]);
});

test.each([
  ["a.txt", "%PDF-1.7\nplain\n", "is a PDF document"],
  ["a.txt", gzipSync("%PDF-1.7\nplain\n"), "is a PDF document"],
  ["a.gz", row, "has no gzip header"],
])("readers refuse %s, which the listing has not opened (%#)", async (name, content, message) => {
  s3.put(`lake/t/${name}`, content);
  const ranges = await planned();
  for (const { reader } of [textLines(), csv(), jsonLines()])
    await expect(recordsOf(reader, ranges)).rejects.toThrow(message);
});

test.each([
  ["", undefined],
  ["listing-reuse", 1],
])("a plan chooses from the listing of its guess, with '%s' off", async (off, lists) => {
  vi.stubEnv("FANFOLD_OFF", off);
  for (const name of ["a", "_b", "out/c", "out/_d"]) s3.put(`lake/t/${name}`, row);
  await inStoreRun(async () => {
    await surveyInput([input]);
    expect(requests().LIST).toBe(2);
    const warnings: string[] = [];
    expect(await names({ excludes: [`${input}/out`], warn: ({ text }) => warnings.push(text) })).toEqual([
      "a",
    ]);
    expect(warnings).toEqual([expect.stringMatching(/^s3:..lake.t._b is not read/)]);
    expect(requests().LIST).toBe(lists);
  });
});

test.each([
  ["an earlier plan", () => planned()],
  ["a basis", () => openBasis({ out: null, sources: [], sinks: { a: { description: "state" } } } as never)],
])("the listing of a guess is not used after %s", async (_, step) => {
  s3.put("lake/t/a", row);
  await inStoreRun(async () => {
    await surveyInput([input]);
    await step();
    s3.put("lake/t/b", row);
    expect(await names()).toEqual(["a", "b"]);
  });
});

test("the listing of a guess is not used by the next run", async () => {
  s3.put("lake/t/a", row);
  await inStoreRun(() => surveyInput([input]));
  s3.put("lake/t/b", row);
  expect(await inStoreRun(names)).toEqual(["a", "b"]);
});

test("a page that was listed before the manifest was read does not count", async () => {
  s3.put("lake/t/a", row);
  const listed = new Promise<undefined>((resolve) => {
    s3.delayMs = ({ kind }) => {
      if (kind === "LIST") resolve(undefined);
      return 0;
    };
  });
  s3.faultOf = async ({ path }) => {
    if (path !== "lake/t/_SUCCESS" || s3.get(path) !== undefined) return undefined;
    await listed;
    s3.put("lake/t/b", row);
    s3.put(path, JSON.stringify({ jobId: "j1", files: [] }));
    return undefined;
  };
  expect(await names()).toEqual(["a", "b"]);
});

test("inputs are listed together, and the first one that fails is reported", async () => {
  let release = (_: undefined): void => {};
  const lastBegan = new Promise<undefined>((resolve) => {
    release = resolve;
  });
  s3.faultOf = ({ path }) =>
    path === "lake/first" ? lastBegan : void (path === "lake/last/_PENDING" && release(undefined));
  await expect(listInputFiles(["s3://lake/first", "s3://lake/last"])).rejects.toThrow("s3://lake/first");
});

test.each([
  ["", 4],
  ["folder-listing", 6],
])("a glob skips other folders, with '%s' off", async (off, lists) => {
  vi.stubEnv("FANFOLD_OFF", off);
  for (let n = 0; n < 4_000; n += 1) s3.put(`lake/t/a ${n % 2}/${n}`, row);
  s3.put("lake/t/b +x/1", row);
  expect(await names({}, lines, [`${input}/*x`])).toEqual(["b +x/1"]);
  expect(requests().LIST).toBe(lists);
});

test.each([
  ["", undefined],
  ["listing-reuse,object-cache", 70],
])("a run fetches a commit once while it is unchanged, with '%s' off", async (off, again) => {
  vi.stubEnv("FANFOLD_OFF", off);
  const commit = (version: number, path: string): void =>
    s3.put(
      `lake/t/_delta_log/${versionName(version)}.json`,
      [{ protocol: {} }, { metaData: {} }, { add: { path, size: 1 } }]
        .map((each) => JSON.stringify(each))
        .join("\n"),
    );
  for (let version = 0; version < 70; version += 1) commit(version, "old");
  await inStoreRun(async () => {
    await Snapshot.of(input);
    expect(requests()).toEqual({ LIST: 1, GET: off === "" ? 71 : 70 });
    await Snapshot.of(input);
    expect(requests()).toEqual({ LIST: 1, GET: again });
    commit(3, "new");
    commit(70, "next");
    expect([...(await Snapshot.of(input)).files.keys()]).toEqual(["old", "new", "next"]);
  });
});

test("one write keeps the entries of all parts of a reused task", async () => {
  const cache = new TaskCache("s3://lake/cache", "job");
  const [whole, unused, ...parts] = [..."0123"].map((digit) => ({ key: digit.repeat(64), note: "a.b" }));
  const entryOf = ({ key }: { key: string }): string => `lake/cache/tasks/job/entries/${key}`;
  for (const each of [whole!, unused!, ...parts]) s3.put(entryOf(each), row);
  for (const jobId of ["j1", "j2"]) await cache.noteCombined(jobId, whole!, parts);
  expect(requests()).toEqual({ PUT: 2 });
  expect((await cache.runs()).map(({ tasks }) => tasks)).toEqual([0, 1].map(() => [whole, ...parts]));
  expect(requests()).toEqual({ LIST: 1, GET: 1 });
  await cache.noteSuccess("j2");
  expect(s3.paths(entryOf({ key: "" }))).toEqual([whole!, ...parts].map(entryOf));
});
