import { keyDigestOf } from "@fanfold/job";
import { filesAt, type ManifestHead } from "@fanfold/stores";
import { describe, expect, test } from "vitest";
import { dueFolders, marksIn, statesOfFolders, withKey, withLoad } from "../../src/output/folder-marks.js";
import { basisOf, listing, outOnDisk, put } from "./places.js";

type Run = Parameters<typeof dueFolders>[1];

const [digest, otherDigest] = [5, 6].map((named) => keyDigestOf({ named, content: 7, isPeriod: false }));
const keyed = (folders?: string[], basis: object = {}): Run => ({
  out: "/out",
  once: { name: "job", key: "tue", knownBy: "folder", ...(folders && { folders }) },
  basis: { tables: [], sinks: [], digest: digest!, ...basis },
});
const loading = (folders?: string[], basis: Run["basis"] = basisOf(3, 4)): Run => ({
  out: "/out",
  loading: { name: "job", reload: [], ...(folders && { folders }) },
  basis,
});

async function statesIn(files: Parameters<typeof put>[1], run: Run) {
  const out = outOnDisk();
  await put(out, files);
  return statesOfFolders(await filesAt(out), run);
}

describe("a key", () => {
  test.each<[string, Record<string, string[]>, string[]]>([
    ["no keys", {}, ["a", "b"]],
    ["the key in one folder", { "job/a": [`mon\t2`, `tue\t${digest}`] }, ["b"]],
    ["the key in both", { "job/a": [`tue\t${digest}`], "job/b": [`tue\t${digest}`] }, []],
    ["keys that begin or end alike", { "job/a": [`tuesday\t${digest}`, `tu\t1`, `a tue\t1`] }, ["a", "b"]],
    ["the key of another job", { "other/a": [`tue\t${digest}`] }, ["a", "b"]],
  ])("is due in the folders that lack it, given %s", (_, once, due) => {
    expect(dueFolders({ once }, keyed(["a", "b"]))).toEqual({ due });
  });

  test("of other inputs is a conflict of the first folder that has it", () => {
    const once = { "job/b": [`tue\t${otherDigest}`], "job/c": [`tue\t${otherDigest}`] };
    expect(dueFolders({ once }, keyed(["a", "b", "c"])).conflict).toMatchObject([{ key: "tue" }, "/out/b"]);
    expect(dueFolders({ once: { "job/": once["job/b"] } }, keyed([])).conflict?.[1]).toBe("/out");
  });

  test("is not due in an output that the user has said to have it", () => {
    expect(dueFolders({}, keyed(["a", "b"], { adopted: [{ output: "b", mark: 1 }] })).due).toEqual(["a"]);
    expect(dueFolders({}, keyed(undefined, { adopted: [{ output: "part", mark: 1 }] })).due).toEqual([]);
  });

  test("is added to the due folders only, after all earlier keys", () => {
    const known = { "job/a": ["mon\t2"], "job/b": ["tue\t2"], "other/a": ["sun\t4"] };
    expect(withKey(known, keyed(["a", "b", "c"]), ["a", "c"])).toEqual({
      once: { ...known, "job/a": ["mon\t2", `tue\t${digest}`], "job/c": [`tue\t${digest}`] },
    });
  });

  test.each([
    ["without rows", keyed(undefined, { isEmpty: true })],
    ["without a key", { out: "/out" }],
    ["of a load", loading()],
  ])("is kept by a run %s, which adds none", (_, run) => {
    expect(withKey({ "job/": ["mon\t2"] }, run, [""])).toEqual({ once: { "job/": ["mon\t2"] } });
    expect(withKey(undefined, run, [""])).toEqual({});
  });

  test("is found with the marks that other jobs have for it", async () => {
    const once = { "job/a": [`tue\t${digest}`], "old/b": ["tue\t8"], "idle/b": ["mon\t2"] };
    const _SUCCESS = { jobId: "j", mode: "append", files: listing("b/part-0.csv"), once };
    expect(await statesIn({ _SUCCESS }, keyed(["a", "b"]))).toEqual([
      { output: "a", place: "/out/a", mark: digest, others: [] },
      { output: "b", place: "/out/b", mark: 0, others: [["old", 8]] },
    ]);
  });

  test("that was stored without a digest has the mark 1, which any run of it repeats", async () => {
    const _SUCCESS = { jobId: "j", mode: "append", once: { "job/": ["mon", "tue"] } };
    expect(await statesIn({ _SUCCESS }, keyed())).toMatchObject([{ output: "part", mark: 1 }]);
  });

  test("is read from the end of a long manifest, unless that was replaced since its head was read", async () => {
    const [out, once] = [outOnDisk(), { "job/": ["tue\t2"] }];
    await put(out, { _SUCCESS: { jobId: "new", mode: "append", once } });
    const marksBy = async (jobId: string) =>
      marksIn(await filesAt(out), { jobId, mode: "append" } as ManifestHead, keyed());
    expect([await marksBy("new"), await marksBy("old")]).toEqual([{ once }, undefined]);
  });
});

describe("a load", () => {
  test.each([
    [3, { due: [""] }],
    [4, { due: [] }],
    [9, { due: [] }],
    [2, { conflict: [{ from: 3 }, "/out"] }],
    [undefined, { conflict: [{ from: 3 }, "/out"] }],
  ])("from 3 to 4, with 9 ahead, finds the mark %s", (mark, outcome) => {
    const found = dueFolders(
      { loads: { other: 3, ...(mark && { job: mark }) } },
      loading([], basisOf(3, 4, [9])),
    );
    expect([found, "conflict" in found]).toMatchObject([outcome, "conflict" in outcome]);
  });

  test("of a job that is named like a method of every object begins without a mark", () => {
    const run = {
      ...loading(["a"], basisOf(0, 4)),
      loading: { name: "toString", reload: [], folders: ["a"] },
    };
    expect(dueFolders({ loads: {}, loaded: {} }, run)).toEqual({ due: ["a"] });
    expect(withLoad({ loads: {}, loaded: {} }, run, ["a"], [])).toEqual({
      loads: { toString: 4 },
      loaded: { toString: ["a"] },
    });
  });

  test("leaves its mark to a folder that a run omits, until that folder catches up", () => {
    const first = { loads: { job: 3, other: 7 }, loaded: { job: ["a", "b"], other: ["c"] } };
    const second = withLoad(first, loading(["a"]), ["a"], ["a"]);
    expect(second).toEqual({
      loads: { job: 4, "job/b": 3, other: 7 },
      loaded: { job: ["a"], other: ["c"] },
    });
    const both = loading(["a", "b"]);
    expect(dueFolders(second, both)).toEqual({ due: ["b"] });
    const third = withLoad(second, both, ["b"], ["a", "b"]);
    expect(third).toEqual({ loads: { job: 4, "job/a": 4, other: 7 }, loaded: { job: ["b"], other: ["c"] } });
    expect(dueFolders(third, both)).toEqual({ due: [] });
  });

  test("has no mark in a folder that it has never written", () => {
    const marks = { loads: { job: 4 }, loaded: { job: ["a"] } };
    expect(dueFolders(marks, loading(["a", "new"], basisOf(0, 4)))).toEqual({ due: ["new"] });
  });

  test("has one mark for all folders if the manifest or the run names none", () => {
    expect(dueFolders({ loads: { job: 4 } }, loading(["a", "b"]))).toEqual({ due: [] });
    expect(dueFolders({ loads: { job: 4 }, loaded: { job: ["a"] } }, loading())).toEqual({ due: [] });
    expect(withLoad({}, loading(), [""], ["a", "b"]).loaded).toEqual({ job: ["a", "b"] });
  });

  test("is kept by any other run, which is always due", () => {
    const marks = { loads: { job: 3 }, loaded: { job: ["a"] } };
    for (const run of [{ out: "/out" }, keyed()]) {
      expect([withLoad(marks, run, [""], ["a"]), withLoad({}, run, [""], ["a"])]).toEqual([marks, {}]);
      expect(dueFolders(marks, run)).toEqual({ due: [""] });
    }
  });

  const manifest = (files: object[], more: object = {}) => ({ _SUCCESS: { jobId: "j", files, ...more } });
  const rows = listing("a/part-0.csv");

  test.each<[string, Parameters<typeof put>[1], object]>([
    ["nothing", {}, {}],
    ["its own mark", manifest(rows, { loads: { job: 3 } }), { mark: 3 }],
    ["rows without a mark", manifest(rows), { unmarked: "" }],
    ["only a file without rows", manifest([{ name: "a/part-0.csv", records: 0 }]), {}],
    ["only rows of another output", manifest(listing("b/part-0.csv")), {}],
    [
      "the mark of another job",
      manifest(rows, { loads: { old: 8 } }),
      { unmarked: "", others: [["old", 8]] },
    ],
    [
      "rows, and the job's mark only for another folder",
      manifest(rows, { loads: { job: 3 }, loaded: { job: ["b"] } }),
      { unmarked: "", isUnknown: true },
    ],
    ["files without a manifest", { "a/day=1/part-0.csv": "" }, { unmarked: "" }],
    ["the files of a first commit", { "a/part-0.csv": "", _PENDING: { jobId: "j" } }, {}],
    ["other and hidden files", { "a/notes.txt": "", "b/part-0.csv": "" }, {}],
  ])("sees a folder with %s", async (_, files, state) => {
    expect(await statesIn(files, loading(["a"]))).toEqual([
      { output: "a", place: "/out/a", mark: 0, others: [], ...state },
    ]);
  });

  test("takes the files of the main output for rows, but not those of a staging or a named output", async () => {
    const unmarkedBy = async (name: string) => (await statesIn({ [name]: "" }, loading()))[0]!.unmarked;
    const names = ["part-0.csv", "day=1/part-0.csv", ".fanfold-j/part-0.csv", "a/part-0.csv"];
    expect(await Promise.all(names.map(unmarkedBy))).toEqual(["", "", undefined, undefined]);
  });
});

test("a run without a key or a load reads no marks", async () => {
  expect(await statesIn({ _SUCCESS: { jobId: "j", loads: { job: 3 } } }, { out: "/out" })).toEqual([]);
});
