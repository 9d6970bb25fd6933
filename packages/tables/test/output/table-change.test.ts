/** The files that an update keeps, and the manifest and warnings that it gives. */
import { csv, delta } from "@fanfold/job";
import { type ManifestFile, paced } from "@fanfold/stores";
import { describe, expect, test, vi } from "vitest";
import {
  checkDestination,
  commitPublication,
  type PublishRequest,
  preparePublication,
  publish,
} from "../../src/index.js";
import { LoadedFiles } from "../../src/input/loaded-files.js";
import { fileCommitter } from "../../src/output/file-committer.js";
import type { NewFiles } from "../../src/output/output-site.js";
import { tableOf } from "../../src/output/short-manifest.js";
import { recordSkippedFiles } from "../../src/output/skipped-files.js";
import { CommitObserver } from "../../src/output/updates/commit-state.js";
import { TableChange } from "../../src/output/updates/table-change.js";
import { nightlyJob, rowsIn } from "../table-updates.js";
import {
  all,
  always,
  basisOf,
  crashAt,
  entriesOf,
  listing,
  manifestAt,
  outInStore,
  places,
  put,
  requestOf,
  siteWith,
  storeAt,
  warningLog,
} from "./places.js";

type Files = readonly (string | Partial<ManifestFile>)[];
type Options = Partial<PublishRequest> & { readonly head?: object; readonly interrupted?: string[] };

const entries = (files: Files) =>
  files.map(
    (file) =>
      ({ records: 1, bytes: 10, ...(typeof file === "string" ? { name: file } : file) }) as ManifestFile,
  );

/** Returns the change that the job `new` makes to a table that the job `old` has written. */
async function changeOf(
  old: Files | undefined,
  added: Files,
  { head, interrupted = [], out = outInStore(), ...options }: Options = {},
) {
  if (old !== undefined) await put(out, { _SUCCESS: { jobId: "old", ...head, files: entries(old) } });
  for (const { name } of entries(old ?? [])) if (name.includes("=")) await put(out, { [name]: "row" });
  const files: NewFiles = { list: () => paced(entries(added)), prepare: vi.fn(), moveIn: always };
  const site = await siteWith(out);
  return TableChange.of(
    site,
    requestOf(out, "new", { mode: "append", ...options }),
    files,
    await new CommitObserver(site, "new").look(),
    interrupted,
  );
}

const replacedBy = async (...change: Parameters<typeof changeOf>) =>
  all((await changeOf(...change)).replaced());
const loading = { name: "nightly", reload: [] };
const replacing = { mode: "replace-partitions" } as const;

test("a file belongs to the output of its top folder, or of its first word", () => {
  const names = ["sales/d=1/part-0.csv", "my-sales/part-0.csv", "d=1/part-0.csv", "errors-map-0.csv"];
  expect(names.map(tableOf)).toEqual(["sales", "my-sales", "part", "errors"]);
});

describe("an update replaces", () => {
  test("only the partitions for which it has rows, in the same output", async () => {
    const old = ["a/d=1/part-0.csv", "a/d=2/part-0.csv", "b/d=1/part-0.csv", "_skipped/part-0.jsonl"];
    const added = [
      "a/d=1/part-new-0.csv",
      { name: "a/d=2/part-new-0.csv", records: 0 },
      "_skipped/part-new-0.jsonl",
    ];
    const change = await changeOf(old, added, replacing);
    expect([await all(change.replaced()), change.warnings]).toEqual([["a/d=1/part-0.csv"], []]);
    expect(change.manifest.totals, "without skipped records").toEqual({ records: 3, bytes: 40 });
    expect(await replacedBy(old, added)).toEqual([]);
  });

  test("the placeholder of an output that gets files", async () => {
    const old = ["a/part-0.csv", "a/d=1/part-0.csv", "b/part-0.csv"].map((name) => ({ name, records: 0 }));
    expect(await replacedBy(old, ["a/d=2/part-new-0.csv"])).toEqual(["a/part-0.csv"]);
  });

  test("everything if it stands for a whole output, which needs force", async () => {
    expect(await replacedBy(["a/part-0.csv"], [], { isWhole: true, force: true })).toEqual(["a/part-0.csv"]);
    expect(await replacedBy(undefined, [], { isWhole: true })).toEqual([]);
    await expect(changeOf([], [], { isWhole: true })).rejects.toThrow("already exists");
  });

  test("the files of an interrupted append only if it has read the same files", async () => {
    const file = (name: string) => ({ name, jobId: "old" });
    const old = ["d=1/part-0.csv", file("d=1/part-old-0.csv"), file("d=2/part-old-1.csv")];
    const same = ["d=2/part-new-0.csv", "d=1/part-new-1.csv"];
    const origin = { asked: "tue", names: [["in"]], found: "files" };
    const from = (other: object) => ({ basis: { tables: [], sinks: [], origin: { ...origin, ...other } } });
    const rerun = { head: { mode: "append", origin }, interrupted: ["old"], ...from({}) };
    const outcome = async (added: Files, options: Options = {}) => {
      const change = await changeOf(old, added, { ...rerun, ...options });
      return [await all(change.replaced()), ...change.warnings.map(({ code, text }) => `${code}: ${text}`)];
    };
    expect(await outcome(same)).toEqual([
      ["d=1/part-old-0.csv", "d=2/part-old-1.csv"],
      "COMMIT_REPORT: job old had appended its files before it stopped, and those of this job replace them",
    ]);
    await expect(outcome(same, from({ found: "more" }))).rejects.toThrow(
      /job old stopped.*undo=old.*finish=old/,
    );
    const others = [from({ asked: "wed" }), { recover: ["finish=old"] }, { interrupted: ["other"] }];
    for (const options of [...others, { head: replacing }, { loading, basis: basisOf(0, 1) }])
      expect(await outcome(same, options)).toEqual([[]]);
    expect(await outcome([], { ...replacing, basis: undefined })).toEqual([[]]);
  });
});

describe("an update is refused", () => {
  test("while a replacement of the whole output has removed the manifest", async () => {
    const out = outInStore();
    await put(out, { _PENDING: { jobId: "other" } });
    await expect(changeOf(undefined, [], { out })).rejects.toThrow("already exists");
    expect(await replacedBy([], [], { out })).toEqual([]);
  });

  test("if another worker has committed it", async () => {
    await expect(changeOf([{ name: "part-new-0.csv", jobId: "new" }], [])).rejects.toThrow(
      "already been updated",
    );
  });

  test("if its format or folders differ from the table's", async () => {
    const out = outInStore();
    await expect(changeOf(["a=1/b=2/part-0.csv"], ["part-new-0.csv.gz"], { out })).rejects.toMatchObject({
      code: "OUTPUT_EXISTS",
      message: expect.stringContaining(
        "has .csv files partitioned by a, b, such as a=1/b=2/part-0.csv, but this job writes .csv.gz files without folders.",
      ),
      details: { path: out },
    });
  });

  test("if a row names a file that exists, whether or not the manifest lists it", async () => {
    const out = outInStore();
    const taken = (name: string) => ({
      code: "OUTPUT_EXISTS",
      message: expect.stringContaining(`${out} already has the file ${name},`),
      details: { path: out },
    });
    await expect(changeOf(["img/a.png"], ["img/a.png"], { out })).rejects.toMatchObject(taken("img/a.png"));
    const change = await changeOf(["img/a.png"], ["img/b.jpg"], { out });
    await change.checkUnlisted();
    await put(out, { "img/b.jpg": "mine" });
    await expect(change.checkUnlisted()).rejects.toMatchObject(taken("img/b.jpg"));
    await put(out, { _PENDING: { jobId: "other", mode: "append", files: listing("img/b.jpg") } });
    await expect(change.checkUnlisted(), "the file may yet be removed").resolves.toBeUndefined();
  });
});

describe("replacing partitions warns", () => {
  const warningsOf = async (old: Files, added: Files, options: Options = {}) =>
    (await changeOf(old, added, { ...replacing, ...options })).warnings;
  const [flat, empty] = [["a/part-0.csv", "a/part-1.csv"], [{ name: "a/part-0.csv", records: 0 }]];

  test("if an output without partitions keeps its earlier rows", async () => {
    const [out, outputNames] = [outInStore(), ["a"]];
    const expected = [
      {
        code: "COMMIT_REPORT",
        text: `this run has no rows for the output of a/part-0.csv in ${out}, so its earlier rows are kept`,
      },
    ];
    expect(await warningsOf(flat, [], { out, outputNames })).toEqual(expected);
    expect(await warningsOf(flat, [{ name: "a/part-new-0.csv", records: 0 }], { out })).toEqual(expected);
    for (const options of [{}, { outputNames: ["b"] }, { outputNames, mode: "append" as const }])
      expect(await warningsOf(flat, [], options)).toEqual([]);
    expect(await warningsOf(empty, [], { outputNames })).toEqual([]);
  });

  test("of nothing, but refuses, if an output without partitions would lose its rows", async () => {
    const added = ["a/part-new-0.csv"];
    for (const old of [flat, ["b/d=1/part-0.csv", ...flat]]) {
      await expect(warningsOf(old, added)).rejects.toThrow("/a has no partitions");
      expect(await warningsOf(old, added, { maxDeleted: 1 })).toEqual([]);
    }
    expect(await warningsOf(empty, added)).toEqual([]);
    expect(await warningsOf(flat, added, { mode: "append", isWhole: true, force: true })).toEqual([]);
  });
});

describe("the manifest after an update", () => {
  const own = {
    fanfold: "0.1.0",
    jobId: "new",
    jobName: "nightly",
    createdAt: "2026-01-02T03:04:05.000Z",
    mode: "append",
    files: [],
    counters: {},
  };

  test("has the measured totals of the whole table", async () => {
    const [added, totals] = [["part-new-0.csv"], { bytes: 7, skipped: 2 }];
    expect((await changeOf(undefined, added, { totals })).manifest).toStrictEqual({
      ...own,
      totals: { records: 1, bytes: 10, skipped: 2 },
    });
    expect((await changeOf(["part-0.csv"], added, { totals })).manifest).toStrictEqual({
      ...own,
      earlierJobs: ["old"],
      totals: { records: 2, bytes: 20 },
    });
  });

  test("names all outputs, and the last 100 jobs", async () => {
    const earlierJobs = Array.from({ length: 100 }, (_, n) => `job-${n}`);
    const { manifest } = await changeOf([], [], {
      head: { earlierJobs, outputs: ["a", "b"] },
      outputNames: ["b", "c"],
    });
    expect(manifest).toMatchObject({
      outputs: ["a", "b", "c"],
      earlierJobs: [...earlierJobs.slice(1), "old"],
    });
  });

  test("changes only the marks of the outputs that take the load", async () => {
    const head = { loads: { nightly: 1, weekly: 7 }, loaded: { nightly: ["a", "c"], weekly: ["w"] } };
    const marksAfter = async (folders: string[], from: number) => {
      const run = { loading: { ...loading, folders }, basis: basisOf(from, 2) };
      const { loads, loaded } = (await changeOf([], [], { ...run, head })).manifest;
      return { loads, loaded };
    };
    expect((await changeOf([], [], { head })).manifest).toMatchObject(head);
    expect(await marksAfter(["a"], 1)).toEqual({
      loads: { nightly: 2, "nightly/c": 1, weekly: 7 },
      loaded: { nightly: ["a"], weekly: ["w"] },
    });
    expect((await marksAfter(["b"], 0)).loads).toEqual({
      nightly: 2,
      "nightly/a": 1,
      "nightly/c": 1,
      weekly: 7,
    });
    // Beside a table, earlier releases named no outputs.
    const shared = { head: { loads: { nightly: 1 }, loaded: { nightly: [] } }, basis: basisOf(1, 2) };
    const { manifest } = await changeOf([], [], { ...shared, loading: { ...loading, folders: ["a", "b"] } });
    expect([manifest.loads, manifest.loaded]).toEqual([{ nightly: 2 }, { nightly: ["a", "b"] }]);
    await expect(marksAfter(["a", "b"], 1)).rejects.toMatchObject({ code: "OUTPUT_CONFLICT" });
  });
});

describe.each(places)("an update %s", (_, newOut) => {
  const append = { mode: "append" } as const;

  test("reports only its own files, at whichever step it is prepared again", async () => {
    const out = newOut();
    await publish(await nightlyJob(out, ["mon a"]));
    const job = await nightlyJob(out, ["tue b"], append);
    const own = { jobId: job.jobId, files: [{ name: `sales/day=tue/part-${job.jobId}-00000.csv` }] };
    for (const step of ["announce", "add the files", "remove the old files", "remove the pending manifest"]) {
      await expect(publish(job, crashAt(step))).rejects.toThrow("crashed");
      expect(await preparePublication(job), step).toMatchObject(own);
    }
  });

  test("is left out of the result of the job that has created the table", async () => {
    const first = await nightlyJob(newOut(), ["mon a"]);
    const result = await publish(first);
    await publish(await nightlyJob(first.out, ["tue b"], append));
    expect(await publish(first)).toEqual(result);
  });

  test("warns and refuses in the first phase, before a sink commits", async () => {
    const [out, { warn, warnings }] = [newOut(), warningLog()];
    await publish(await nightlyJob(out, ["mon a"], {}, csv()));
    await expect(preparePublication(await nightlyJob(out, ["tue b"], append))).rejects.toThrow(
      "as one table",
    );
    const flat = await nightlyJob(out, ["tue b"], replacing, csv());
    await expect(preparePublication(flat)).rejects.toThrow("has no partitions");
    const job = await nightlyJob(out, [], { ...replacing, warn }, csv());
    for (const phase of [preparePublication, commitPublication]) {
      await phase(job);
      expect(warnings.splice(0)).toEqual([expect.stringContaining("COMMIT_REPORT")]);
    }
  });

  test("counts the rows of a partition again at its commit", async () => {
    const out = newOut();
    await publish(await nightlyJob(out, ["mon a"]));
    const job = await nightlyJob(out, ["mon b"], replacing);
    await preparePublication(job);
    await publish(await nightlyJob(out, ["mon c", "mon d"], append));
    await expect(commitPublication(job)).rejects.toThrow("has 3 rows, which this run would replace with 1");
  });

  test.each(["announce", "add the files", "commit the update"])(
    "ends whole if its _PENDING is removed after %j",
    async (at) => {
      const site = await siteWith(newOut());
      await publish(await nightlyJob(site.out, ["mon a"]));
      const job = await nightlyJob(site.out, ["mon b"], replacing);
      const remove = vi.fn().mockImplementationOnce(() => site.removeFiles(["_PENDING"], always));
      await publish(job, (step) => step === at && remove());
      expect(remove).toHaveBeenCalled();
      expect(entriesOf(site.out)).toEqual(["_SUCCESS", `sales/day=mon/part-${job.jobId}-00000.csv`]);
    },
  );

  test("starts over if the manifest has changed since it was read", async () => {
    const job = await nightlyJob(newOut(), ["mon a"], append);
    await publish(job, (step) => step === "add the files" && put(job.out, { _SUCCESS: { jobId: "other" } }));
    expect(await manifestAt(job.out)).toMatchObject({ jobId: job.jobId, earlierJobs: ["other"] });
  });

  test("leaves the files of Delta tables to their own committer", async () => {
    const job = await nightlyJob(newOut(), ["mon a", "tue b"], {
      ...append,
      tableFolders: ["sales/day=mon/", "other/"],
    });
    expect((await publish(job)).files).toHaveLength(1);
    expect(await rowsIn(job.out)).toEqual(["tue b"]);
  });

  test("takes a load once, and refuses another that began from the same mark", async () => {
    const [out, onAlreadyLoaded] = [newOut(), vi.fn()];
    const load = (row: string, to: number) =>
      nightlyJob(out, [row], { ...append, loading, basis: basisOf(0, to), onAlreadyLoaded });
    await publish(await load("mon a", 5));
    const again = await load("mon b", 5);
    expect((await publish(again)).files).toEqual([]);
    await commitPublication({ ...again, inFolders: false });
    const tables = [
      { name: "plain", writer: csv().writer },
      { name: "table", writer: delta({ fields: { id: "int32" } }).writer },
    ];
    await fileCommitter(again).commit({ ...again, tables, outputNames: ["plain", "table"] }, () => {});
    expect(onAlreadyLoaded.mock.calls).toEqual([["sales"], ["part"], ["plain"]]);
    await expect(publish(await load("mon c", 6))).rejects.toMatchObject({
      code: "OUTPUT_CONFLICT",
      message: expect.stringContaining(`Another run of this job has loaded into ${out} `),
      details: { path: out },
    });
    expect(await rowsIn(out)).toEqual(["mon a"]);
    expect(await fileCommitter({ ...again, loading: { name: "nightly", reload: [] } }).state([])).toEqual({
      tables: [],
      marks: [{ output: "part", place: out, mark: 5, others: [] }],
    });
    expect(await fileCommitter({ ...again, loading: undefined }).state([])).toEqual({
      tables: [],
      marks: [],
    });
  });

  test("may begin where a first load or update is unfinished, but not a whole output", async () => {
    const out = newOut();
    const check = (options = {}) => checkDestination(out, { force: false, ...append, ...options });
    await put(out, { _PENDING: { jobId: "a", ...append } });
    await check();
    await put(out, { _PENDING: { jobId: "a" } });
    await expect(check({ loading })).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    await (await LoadedFiles.at(out)).add("nightly", 0, { files: () => [] });
    await check({ loading });
    await expect(check()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  });
});

test("an update may begin although the cleanup after other jobs fails", async () => {
  const out = outInStore();
  await put(out, { _SUCCESS: { jobId: "old" } });
  vi.spyOn(storeAt(out), "find").mockRejectedValueOnce(new Error("denied"));
  await expect(checkDestination(out, { force: false, mode: "append" })).resolves.toBeUndefined();
});

test("a load records the files that it has skipped whole, unless it only catches up", async () => {
  const out = outInStore();
  const reportName = "_skipped/part-map-a-00001.jsonl";
  await put(out, { [reportName]: '{"path":"/é.csv","isWholeFile":true}\n{"path":"/one-row.csv"}\n' });
  const tasks = [["part"], ["part", "_skipped"]].map((names, index) => ({
    stage: "map" as const,
    index,
    attempt: 1,
    outputs: listing(...names).map((file) => ({ ...file, path: "", sha256: "" })),
  }));
  await recordSkippedFiles(requestOf(out, "a", { tasks, basis: basisOf(0, 5, [5]) }));
  expect(entriesOf(out)).toEqual([reportName]);
  await recordSkippedFiles(requestOf(out, "a", { tasks, basis: basisOf(0, 5) }));
  expect(await (await LoadedFiles.at(out)).skippedOf(5)).toEqual(new Set(["/é.csv"]));
});

test("an update whose last cleanup fails reports that, and keeps the lock until it is repeated", async () => {
  const job = await nightlyJob(outInStore(), ["mon a"], { mode: "append" });
  const remove = vi.spyOn(storeAt(job.out), "remove");
  await expect(
    publish(job, (step) => step === "remove staging" && remove.mockRejectedValueOnce(new Error("denied"))),
  ).rejects.toThrow("denied");
  expect(entriesOf(job.out).slice(0, 2)).toEqual([".fanfold-lock", "_PENDING"]);
  await commitPublication(job);
  expect(entriesOf(job.out)).toEqual(["_SUCCESS", `sales/day=mon/part-${job.jobId}-00000.csv`]);
});
