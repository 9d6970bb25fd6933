/** Publishing on disks that fill up, refuse calls, ignore case, or lose what was not synced. */
import fs, { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { hostname } from "node:os";
import { basename, dirname, join, relative } from "node:path";
import { delta, inFolders, jsonLines } from "@fanfold/job";
import { afterEach, describe, expect, test, vi } from "vitest";
import { fileOf } from "../../../formats/test/files.js";
import { withWarnings } from "../../../formats/test/warnings.js";
import {
  checkDestination,
  checkSingleFile,
  commitPublication,
  discardStaging,
  hasStagingMark,
  makeTemporaryFolder,
  markStaging,
  prepareDestination,
  preparePublication,
  prepareStaging,
  publish,
  RunFolder,
} from "../../src/index.js";
import { placeFile } from "../../src/output/destination.js";
import { removeGates } from "../../src/output/disk/gates.js";
import { joinFiles } from "../../src/output/disk/joined-file.js";
import { makeFolders } from "../../src/output/disk/made-folders.js";
import { moveFile } from "../../src/output/disk/moved-file.js";
import { isFixedInPlace } from "../../src/output/disk/output-target.js";
import { makeIfParent, removeIfEmpty, renameIfAny } from "../../src/output/disk/raced-files.js";
import { closeGates } from "../../src/output/disk/replaced-output.js";
import { settlePending } from "../../src/output/pending-folder.js";
import { machineId } from "../../src/output/updates/job-owner.js";
import { expectPublished, finishedJob, outputOf } from "../finished-job.js";
import { holdOpen } from "../open-files.js";
import { nightlyJob, rowsIn } from "../table-updates.js";
import { always, entriesOf, newFolder, outOnDisk, put, siteWith } from "./places.js";
import { jobOf } from "./written-tables.js";
import "../table-kinds.js";

type Call =
  `${"mkdir" | "mkdtemp" | "rename" | "link" | "rmdir" | "readdir" | "writeFile" | "readlink" | "lstat" | "exists" | "open"}Sync`;

function spyOn(name: Call) {
  const spy = vi.spyOn(fs, name as "renameSync");
  syncBuiltinESMExports();
  return spy;
}

/** Makes the next calls of a function fail with these codes. */
function failNext(name: Call, ...codes: string[]): void {
  const spy = spyOn(name);
  for (const code of codes)
    spy.mockImplementationOnce(() => {
      throw Object.assign(new Error(code), { code });
    });
}

afterEach(() => {
  vi.restoreAllMocks().unstubAllEnvs();
  syncBuiltinESMExports();
});

describe("removing a file", () => {
  async function removeDespite(call: Call, code: string): Promise<string[]> {
    const site = await siteWith(outOnDisk());
    await put(site.out, { file: "" });
    failNext(call, code);
    await site.removeFiles(["file"], always);
    return entriesOf(site.out);
  }

  test.each([
    ["mkdtempSync", "ENOSPC"],
    ["mkdtempSync", "ENOENT"],
    ["renameSync", "ENOSPC"],
    ["renameSync", "EXDEV"],
  ] as const)("works although %s fails with %s", async (call, code) => {
    expect(await removeDespite(call, code)).toEqual([]);
  });

  test.each(["mkdtempSync", "renameSync"] as const)(
    "does not go on without its fence if %s is denied",
    async (call) => {
      await expect(removeDespite(call, "EACCES")).rejects.toThrow("EACCES");
    },
  );
});

test.each([
  ["linkSync", "EPERM"],
  ["mkdtempSync", "ENOSPC"],
] as const)("a further folder is completed although %s fails with %s", async (call, code) => {
  const out = outOnDisk();
  await put(out, { _PENDING: { jobId: "a" } });
  failNext(call, code);
  await settlePending(out, "a");
  expect(entriesOf(out)).toEqual(["_SUCCESS"]);
});

test("a delayed rename that completes a folder cannot commit the _PENDING of a later job", async () => {
  const out = outOnDisk();
  await put(out, { _PENDING: { jobId: "a" } });
  spyOn("renameSync").mockImplementationOnce((from, to) => {
    removeGates(out);
    fileOf(out, "_PENDING", '{"jobId":"later","files":[]}');
    fs.renameSync(from, to);
  });
  await settlePending(out, "a");
  expect(entriesOf(out)).toEqual(["_PENDING"]);
});

test("a failed rename of the lock is an error only if no other job explains it", async () => {
  const { lock } = await siteWith(outOnDisk(), "a", "b");
  failNext("renameSync", "ENOTEMPTY", "EEXIST", "ENOENT", "EPERM");
  for (const _ of [1, 2, 3]) await lock.swap("a", "a", undefined);
  await expect(lock.swap("a", "a", undefined)).rejects.toThrow("EPERM");
  await lock.swap("b", "b", undefined);
  failNext("renameSync", "EPERM");
  await lock.swap("a", "a", undefined);
  expect((await lock.read())?.text).toBe("b");
});

test.each([
  ["mkdirSync", makeIfParent, ["EEXIST", "ENOENT"], undefined],
  ["rmdirSync", removeIfEmpty, ["EEXIST", "ENOTEMPTY"], false],
  ["renameSync", (path: string) => renameIfAny(path, path), ["ENOENT"], false],
  ["readdirSync", closeGates, ["ENOENT", "ENOTDIR"], []],
] as const)(
  "%s may lose a race with another worker, but a broken disk is an error",
  (call, act, codes, result) => {
    const path = outOnDisk();
    for (const code of codes) {
      failNext(call, code);
      expect(act(path)).toEqual(result);
    }
    failNext(call, "EIO");
    expect(() => act(path)).toThrow("EIO");
  },
);

test.each([
  ["renameSync", "EBUSY", true],
  ["mkdtempSync", "EACCES", true],
  ["renameSync", "EEXIST", false],
] as const)("a folder for which %s fails with %s is filled in place: %s", (call, code, isFilled) => {
  const out = outOnDisk();
  mkdirSync(out);
  failNext(call, code);
  expect([isFixedInPlace(out), entriesOf(out)]).toEqual([isFilled, []]);
});

test("a folder is filled in place, and keeps its files, where a rename replaces a folder that is not empty", async () => {
  const out = outOnDisk();
  await put(out, { mine: "" });
  spyOn("renameSync").mockImplementationOnce((from, to) => {
    fs.rmSync(to, { recursive: true });
    fs.renameSync(from, to);
  });
  expect([isFixedInPlace(out), entriesOf(out)]).toEqual([true, ["mine"]]);
});

test("the working directory and the folders around it are filled in place, unlike those in it or beside it", () => {
  const root = fs.realpathSync(newFolder());
  for (const name of ["cwd/inner", "beside"]) mkdirSync(join(root, name), { recursive: true });
  vi.spyOn(process, "cwd").mockReturnValue(join(root, "cwd"));
  expect([".", "cwd", "cwd/inner", "beside"].filter((name) => isFixedInPlace(join(root, name)))).toEqual([
    ".",
    "cwd",
  ]);
});

test("lost+found is ignored only in the root of a file system", async () => {
  const out = outOnDisk();
  mkdirSync(join(out, "lost+found"), { recursive: true });
  await expect(checkDestination(out, { force: false })).rejects.toThrow("(lost+found/)");
  const { lstatSync } = fs;
  spyOn("lstatSync").mockImplementation((path) =>
    Object.assign(lstatSync(path), path === out && { dev: -1 }),
  );
  await checkDestination(out, { force: false });
  await put(out, { mine: "" });
  await expect(checkDestination(out, { force: false })).rejects.toThrow("(mine)");
});

test("a full disk is found before any work, and a job can still be discarded there", async () => {
  const out = outOnDisk();
  failNext("writeFileSync", "ENOSPC", "ENOSPC", "ENOSPC");
  await expect(checkDestination(out, { force: false })).rejects.toMatchObject({ code: "DISK_FULL" });
  await expect(prepareDestination(out, "a", true)).rejects.toMatchObject({ code: "DISK_FULL" });
  failNext("renameSync", "ENOSPC", "ENOSPC");
  discardStaging(out, "a");
  expect(entriesOf(out)).toEqual([]);
});

test("a staging folder that cannot be read is reported when the job is discarded", () => {
  const out = outOnDisk();
  prepareStaging(out, "a");
  failNext("readdirSync", "EIO");
  expect(() => discardStaging(out, "a")).toThrow(expect.objectContaining({ code: "OUTPUT_UNWRITABLE" }));
});

test("the last rename is tried five times while other jobs keep taking the name, and once on a broken disk", async () => {
  const job = finishedJob();
  await preparePublication(job);
  failNext("renameSync", "EIO", ...Array(5).fill("ENOTEMPTY"), ...Array(4).fill("EEXIST"));
  await expect(commitPublication(job)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
  await expect(commitPublication(job)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  await commitPublication(job);
  expectPublished(job);
});

test("a file is copied to another file system, and other failures of its move keep their cause", async () => {
  const move = { from: fileOf(newFolder(), "a", "row"), to: outOnDisk(), bytes: 3 };
  failNext("renameSync", "ENOSPC", "EXDEV");
  await expect(moveFile(move)).rejects.toMatchObject({ code: "DISK_FULL" });
  await moveFile(move);
  expect([readFileSync(move.to, "utf8"), readdirSync(dirname(move.to))]).toEqual(["row", ["out"]]);
  failNext("lstatSync", "EIO");
  await expect(moveFile(move)).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE", cause: { code: "EIO" } });
});

test("a folder may be made by another process at the same moment", () => {
  const out = outOnDisk();
  failNext("mkdirSync", "EACCES");
  expect(() => makeFolders(out)).toThrow(expect.objectContaining({ code: "OUTPUT_UNWRITABLE" }));
  spyOn("mkdirSync").mockImplementationOnce(() => [mkdirSync(out), mkdirSync(out)]);
  expect(() => makeFolders(out)).not.toThrow();
});

test("a run tries three times to make its temporary folder if other runs remove the parent", () => {
  vi.stubEnv("TMPDIR", newFolder());
  const folder = new RunFolder();
  const refusal = expect.objectContaining({
    code: "OUTPUT_UNWRITABLE",
    details: expect.objectContaining({ use: "temporary files" }),
  });
  for (const codes of [["EACCES"], ["ENOENT", "ENOENT", "ENOENT"]]) {
    failNext("mkdirSync", ...codes);
    expect(() => folder.make()).toThrow(refusal);
  }
  failNext("mkdirSync", "ENOENT", "ENOENT");
  folder.make();
  expect(existsSync(folder.path)).toBe(true);
  failNext("mkdtempSync", "EACCES");
  expect(() => makeTemporaryFolder("a-")).toThrow(refusal);
});

test("a machine without /proc is known by its host name", () => {
  failNext("readlinkSync", "ENOENT");
  expect(machineId()).toBe(hostname());
});

test("a marker is found on a network disk that remembers missing names until their folder is read", async () => {
  const out = outOnDisk();
  prepareStaging(out, "a");
  vi.spyOn(fs.promises, "readdir").mockImplementation(async (path) => {
    if (path === dirname(out)) await markStaging(out, "a", "m");
    return [];
  });
  syncBuiltinESMExports();
  expect(await hasStagingMark(out, "a", "m")).toBe(true);
});

describe("to survive a power failure", () => {
  /** Returns the paths that are synced from now on, and the files that are opened. */
  function watchSyncs(root: string) {
    const [{ open }, synced, handles] = [fs.promises, [] as string[], [] as { fd: number }[]];
    vi.spyOn(fs.promises, "open").mockImplementation(async (path, ...rest) => {
      const handle = Object.assign(await open(path, ...rest), {
        sync: async () => void synced.push(relative(root, String(path))),
      });
      handles.push(handle);
      return handle;
    });
    syncBuiltinESMExports();
    return { synced, stillOpen: () => handles.filter(({ fd }) => fd !== -1) };
  }

  test("an update syncs its prepared folders, and then the changed ones before and after its commit", async () => {
    const out = outOnDisk();
    await publish(await nightlyJob(out, ["mon a"]));
    const job = await nightlyJob(out, ["mon b"], { mode: "replace-partitions" });
    const [{ synced, stillOpen }, before] = [watchSyncs(out), {} as Record<string, string[]>];
    await publish(job, (step) => Object.assign(before, { [step]: synced.splice(0).sort() }));
    const [prepared, manifest] = [`../.out.fanfold-${job.jobId}/update`, expect.stringMatching(/\.json$/)];
    expect(before).toMatchObject({
      "write manifest": [manifest],
      "place manifest": [`${prepared}/sales`, `${prepared}/sales/day=mon`],
      "sync folder": [prepared],
      "add the files": ["", "..", "sales", "sales/day=mon"],
      "commit the update": ["", manifest],
      "remove the old files": ["sales/day=mon"],
    });
    expect(stillOpen()).toEqual([]);
  });

  test("a file that is copied into a table is synced, and then every folder above it", async () => {
    const [out, path] = [outOnDisk(), fileOf(newFolder(), "a", "row")];
    const { synced, stillOpen } = watchSyncs(out);
    failNext("renameSync", "EXDEV");
    await placeFile({ path, bytes: 3 }, out, "a/b/c", () => undefined);
    expect([synced, stillOpen()]).toEqual([[expect.stringMatching(/^\..*\.tmp$/), "a/b", "a", "", ".."], []]);
  });

  test("a joined file is synced before it gets its name", async () => {
    const dir = newFolder();
    const { synced, stillOpen } = watchSyncs(dir);
    await joinFiles([outputOf(dir, "a", "", "a")], join(dir, "joined"), join(dir, "partial"));
    expect([synced, stillOpen()]).toEqual([["partial"], []]);
  });
});

describe("a disk that ignores case, as those of macOS and Windows do,", () => {
  function stored(path: unknown): unknown {
    if (typeof path !== "string" || !path.includes("isle=")) return path;
    const [parent, name] = [stored(dirname(path)) as string, basename(path)];
    return join(
      parent,
      readdirSync(parent).find((each) => each.toLowerCase() === name.toLowerCase()) ?? name,
    );
  }

  async function publishIsles(tasks: string[][]) {
    for (const name of ["mkdirSync", "existsSync", "openSync", "lstatSync", "renameSync"] as const) {
      const call = fs[name];
      spyOn(name).mockImplementation((...args) => Reflect.apply(call, fs, args.map(stored)));
    }
    const rows = tasks.map((isles) => isles.map((isle) => ({ isle, n: 1 })));
    return publish(await jobOf(outOnDisk(), inFolders(["isle"], jsonLines()), rows));
  }

  test.each([
    ["one task", [["Als", "Hven", "aLS"]]],
    ["two tasks", [["Als"], ["Hven", "aLS"]]],
  ])("refuses values from %s that differ only in case", async (_, tasks) => {
    await expect(publishIsles(tasks)).rejects.toThrow(
      "this disk treats isle=Als and isle=aLS as the same folder",
    );
  });

  test("takes the same value from two tasks", async () => {
    const { result, warnings } = await withWarnings(() => publishIsles([["Als", "Hven"], ["Als"]]));
    expect([result.files.length, warnings]).toEqual([3, ""]);
  });
});

describe("a missing call", () => {
  const tables = [{ writer: delta({ fields: { id: "int32" } }).writer }];
  const checks = {
    files: (out: string) => checkDestination(out, { force: false, mode: "append" }),
    Delta: (out: string) => checkDestination(out, { force: false, tables }),
    "one file": (out: string) => checkSingleFile(`${out}.csv`, false),
  };

  test.each([
    ["renameSync", "ENOSYS", "files", "cannot rename folders (ENOSYS)"],
    ["renameSync", "ENOTSUP", "one file", "cannot rename files (ENOTSUP)"],
    ["linkSync", "EPERM", "Delta", "cannot make hard links (EPERM)"],
  ] as const)("%s with %s is found before any work on %s", async (call, code, kind, text) => {
    const out = outOnDisk();
    failNext(call, code);
    await expect(checks[kind](out)).rejects.toThrow(text);
    expect(entriesOf(out)).toEqual([]);
  });

  test.each([
    ["linkSync", "ENOSYS", "files"],
    ["linkSync", "ENOSYS", "one file"],
    // A virus scanner on Windows holds a new file for a moment.
    ["renameSync", "EPERM", "files"],
  ] as const)("%s with %s does not stop %s", async (call, code, kind) => {
    failNext(call, code);
    await expect(checks[kind](outOnDisk())).resolves.toBeUndefined();
  });
});

test.each([
  [{ mode: "replace-partitions" }, false],
  [{ force: true }, false],
  [{ force: true }, true],
] as const)(
  "open files on NFS stop neither %j nor later jobs, which remove them (link: %s)",
  async (how, isLink) => {
    const [out, target] = [outOnDisk(), newFolder()];
    if (isLink) symlinkSync(target, out);
    const root = isLink ? target : dirname(out);
    const append = async (row: string) => publish(await nightlyJob(out, [row], { mode: "append" }));
    const hidden = () =>
      readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) => name.includes(".fanfold"));
    await append("mon a");
    const close = holdOpen(root);
    try {
      await publish(await nightlyJob(out, ["mon b"], how));
      await append("tue c");
      expect(await withWarnings(() => rowsIn(out))).toEqual({ result: ["mon b", "tue c"], warnings: "" });
      expect(hidden().join()).toContain(".nfs");
    } finally {
      close();
    }
    await append("wed d");
    expect(hidden()).toEqual([]);
  },
);

test("a manifest that the system fails to read does not count as missing", async () => {
  const { out, files } = await siteWith(outOnDisk());
  await put(out, { _SUCCESS: { jobId: "a" } });
  failNext("openSync", "ESTALE");
  expect(await files.head("_SUCCESS")).toMatchObject({ jobId: "a" });
  failNext("openSync", "EIO", "EIO", "EIO");
  await expect(files.head("_SUCCESS")).rejects.toThrow("EIO");
});
