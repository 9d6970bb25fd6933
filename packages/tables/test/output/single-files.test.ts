/** Files that are placed one by one: outputs of one file, the files of a merge, and markers. */
import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { fileOf } from "../../../formats/test/files.js";
import {
  checkSingleFile,
  hasStagingMark,
  markStaging,
  prepareStaging,
  probeMarksAt,
  publishSingleFile,
} from "../../src/index.js";
import { placeFile, publicationError } from "../../src/output/destination.js";
import { entriesOf, newFolder, outInStore, outOnDisk, places, storeAt, textAt } from "./places.js";

const local = (text: string) => fileOf(newFolder(), "local", text);

describe.each(places)("%s", (_, newOut) => {
  test("an output of one file has no manifest, and is replaced only with force", async () => {
    const out = newOut();
    const path = `${out}/a.csv`;
    await publishSingleFile(local("one"), path, false);
    await expect(publishSingleFile(local("two"), path, false)).rejects.toMatchObject({
      code: "OUTPUT_EXISTS",
      message: `${path} exists. To replace it, pass { force: true }.`,
      details: { path },
    });
    expect([entriesOf(out), await textAt(out, "a.csv")]).toEqual([["a.csv"], "one"]);
    await publishSingleFile(local("three"), path, true);
    await expect(publishSingleFile(outOnDisk(), path, true)).rejects.toMatchObject({
      code: "OUTPUT_UNWRITABLE",
    });
    expect([entriesOf(out), await textAt(out, "a.csv")]).toEqual([["a.csv"], "three"]);
  });

  test("a file is placed in a table once, with its folders", async () => {
    const out = newOut();
    for (const text of ["one", "two"])
      await placeFile({ path: local(text), bytes: 3 }, out, "a/b/c", () => undefined);
    expect([entriesOf(out), await textAt(out, "a/b/c")]).toEqual([["a/b/c"], "one"]);
  });
});

test("a replaced file keeps its permissions, and the link that leads to it", async () => {
  const [target, link] = [local("old"), outOnDisk()];
  chmodSync(target, 0o600);
  symlinkSync(target, link);
  await publishSingleFile(local("new"), link, true);
  expect([readFileSync(target, "utf8"), statSync(target).mode & 0o777]).toEqual(["new", 0o600]);
});

test("only one of two saves to the same new file succeeds", async () => {
  const path = outOnDisk();
  const results = await Promise.all(
    ["a", "b"].map((text) =>
      publishSingleFile(local(text), path, false).then(
        () => text,
        ({ code }) => code,
      ),
    ),
  );
  expect(results.sort()).toEqual(["OUTPUT_EXISTS", readFileSync(path, "utf8")]);
});

test("a file never replaces a folder, and cannot go to a URL", async () => {
  const path = newFolder();
  await expect(checkSingleFile(path, true)).rejects.toMatchObject({
    code: "OUTPUT_EXISTS",
    message: expect.stringContaining(`${path} is a folder.`),
    details: { path },
  });
  await expect(checkSingleFile("http://127.0.0.1:0/a.csv", true)).rejects.toThrow("its store is read-only");
});

test("a file that cannot be looked up does not count as absent", async () => {
  const out = outInStore();
  vi.spyOn(storeAt(out), "find").mockRejectedValue(new Error("denied"));
  const refusal = { code: "OUTPUT_UNWRITABLE", message: expect.stringContaining("denied") };
  await expect(checkSingleFile(`${out}/a`, true)).rejects.toMatchObject(refusal);
  await expect(placeFile({ path: local(""), bytes: 0 }, out, "a", () => undefined)).rejects.toMatchObject(
    refusal,
  );
});

test("a full disk is reported as such, also while publishing to a store", () => {
  const full = Object.assign(new Error("full"), { code: "ENOSPC" });
  for (const out of [outOnDisk(), outInStore()]) expect(publicationError(out, full).code).toBe("DISK_FULL");
});

describe("workers find out whether they share a folder", () => {
  test("by a marker in the staging of a running job", async () => {
    const out = outOnDisk();
    await expect(markStaging(out, "a", "one")).rejects.toMatchObject({ code: "OUTPUT_UNWRITABLE" });
    prepareStaging(out, "a");
    await markStaging(out, "a", "one");
    expect([await hasStagingMark(out, "a", "one"), await hasStagingMark(out, "a", "two")]).toEqual([
      true,
      false,
    ]);
  });

  test.each(["", "local/not/there"])(
    "by the markers of one check, in the nearest folder of %j",
    async (below) => {
      const folder = newFolder();
      fileOf(folder, "local", "");
      const marks = probeMarksAt(join(folder, below), "p2")!;
      await probeMarksAt(folder, "p1")!.write("w0");
      expect(await marks.first()).toBeUndefined();
      for (const worker of ["w2", "w1"]) await marks.write(worker);
      expect(await marks.first()).toBe("w1");
      await marks.remove("w1");
      expect(readdirSync(folder).sort()).toEqual([".storage-check-p1-w0", ".storage-check-p2-w2", "local"]);
    },
  );

  test("without markers in a store, which all of them share", () => {
    expect(probeMarksAt(outInStore(), "p")).toBeUndefined();
  });
});
