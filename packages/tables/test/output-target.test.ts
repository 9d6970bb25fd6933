import { mkdirSync, readdirSync, symlinkSync, utimesSync } from "node:fs";
import { dirname, join } from "node:path";
import type { FanfoldError } from "@fanfold/job";
import { atOnce } from "@fanfold/stores";
import { describe, expect, test } from "vitest";
import { fileOf, temporaryFolder } from "../../formats/test/files.js";
import { prepareAttemptOutputDir, prepareStaging, stagingDirOf } from "../src/index.js";
import { checkTarget } from "../src/output/disk/output-target.js";
import { stagedJobsOf } from "../src/output/disk/staging.js";

const folder = temporaryFolder();

function refusalOf(out: string, force = false): FanfoldError | undefined {
  try {
    atOnce(checkTarget(out, { force }));
    return undefined;
  } catch (error) {
    return error as FanfoldError;
  }
}

function codeOf(out: string, force = false): string | undefined {
  return refusalOf(out, force)?.code;
}

/** As jobs leave it. */
function earlierOutput(name: string, files: readonly string[] = ["part-00000.tsv"]): string {
  const out = join(folder, name);
  mkdirSync(join(out, "_skipped"), { recursive: true });
  for (const file of files) fileOf(out, file, "x");
  const manifest = { jobId: "j", files: files.map((file) => ({ name: file })) };
  fileOf(out, "_SUCCESS", JSON.stringify(manifest));
  return out;
}

describe("checking a target before any work", () => {
  test("accepts a name that is free, however odd, and leaves nothing behind", () => {
    const parent = join(folder, "free");
    mkdirSync(parent);
    for (const name of ["out", "with space and é", "x".repeat(255), "-dash", "new\nline", "not/there/yet"]) {
      expect(codeOf(join(parent, name)), name).toBeUndefined();
    }
    expect(readdirSync(parent)).toEqual([]);
  });

  test("accepts an empty folder, also behind a link, and what only looks empty to people", () => {
    const empty = join(folder, "empty");
    mkdirSync(empty);
    symlinkSync(empty, join(folder, "link-to-empty"));
    expect([codeOf(empty), codeOf(join(folder, "link-to-empty"))]).toEqual([undefined, undefined]);
    fileOf(empty, ".DS_Store", "");
    expect(codeOf(empty)).toBeUndefined();
    fileOf(empty, ".gitkeep", "");
    expect(refusalOf(empty)?.message).toContain("(.gitkeep)");
  });

  test("refuses an earlier output, unless it is to be replaced", () => {
    const earlier = earlierOutput("earlier", [
      "part-00000.tsv",
      "errors-00001.jsonl",
      "_skipped/part-map-00000.jsonl",
    ]);
    expect(codeOf(earlier)).toBe("OUTPUT_EXISTS");
    expect(refusalOf(earlier)?.message).toContain("--force");
    expect(codeOf(earlier, true)).toBeUndefined();
  });

  test("refuses files that Fanfold did not write, with force too, and names some", () => {
    const annotated = earlierOutput("annotated");
    fileOf(annotated, "notes.txt", "mine");
    fileOf(join(annotated, "_skipped"), "why.txt", "mine");
    expect(refusalOf(annotated, true)).toBeUndefined();
    fileOf(annotated, "part-00077.tsv", "mine");
    const own = join(folder, "own");
    mkdirSync(join(own, "2024", "summer"), { recursive: true });
    fileOf(join(own, "2024", "summer"), "lake.jpg", "mine");
    // Other programs mark their output with an empty file of that name.
    const foreign = join(folder, "foreign");
    mkdirSync(foreign);
    for (const name of ["_SUCCESS", "part-00000"]) fileOf(foreign, name, "");
    for (const force of [false, true]) {
      expect(refusalOf(annotated, force)).toMatchObject({
        code: "OUTPUT_EXISTS",
        details: { path: annotated },
      });
      expect(refusalOf(annotated, force)?.message).toContain("(part-00077.tsv)");
      expect(refusalOf(own, force)?.message).toContain("(2024/summer/lake.jpg)");
      expect(refusalOf(foreign, force)?.message).toContain("part-00000");
    }
  });

  test("refuses a file, and says how to get one", () => {
    const file = fileOf(folder, "counts.tsv", "x");
    for (const force of [false, true]) {
      expect(refusalOf(file, force)).toMatchObject({ code: "OUTPUT_UNWRITABLE" });
      expect(refusalOf(file, force)?.message).toContain(`--out - > ${file}`);
    }
    expect(refusalOf(join(file, "a", "b"))?.message).toContain(`${file} is a file`);
  });

  test("refuses broken links and loops, as the folder and on the way to it", () => {
    symlinkSync("nowhere", join(folder, "dangling"));
    symlinkSync("loop", join(folder, "loop"));
    for (const below of ["", "/a", "/a/b"]) {
      expect(refusalOf(join(folder, `dangling${below}`))?.message).toContain(
        "a symbolic link whose target does not exist",
      );
      expect(refusalOf(join(folder, `loop${below}`))?.message).toContain(
        "a symbolic link that points to itself",
      );
    }
  });

  test("refuses to replace the current folder, or one around it, with what is in them", () => {
    for (const out of [process.cwd(), dirname(process.cwd()), "/"]) {
      expect(codeOf(out, true), out).toBe("OUTPUT_EXISTS");
    }
  });

  test.runIf(process.platform === "linux")("refuses a place that cannot be written to", () => {
    expect(codeOf("/proc/out")).toBe("OUTPUT_UNWRITABLE");
    expect(codeOf("/proc/not/there/yet")).toBe("OUTPUT_UNWRITABLE");
  });

  test("refuses a name that is too long", () => {
    expect(codeOf(join(folder, "x".repeat(256)))).toBe("OUTPUT_UNWRITABLE");
  });
});

describe("the staging folder", () => {
  test("is a hidden sibling of the target, of its own for each job", () => {
    expect(stagingDirOf("/data/out", "job-1")).toBe("/data/.out.fanfold-job-1");
    const long = `/data/${"é".repeat(120)}`;
    const name = stagingDirOf(long, "j".repeat(100)).slice("/data/".length);
    expect(Buffer.byteLength(name)).toBeLessThanOrEqual(255);
    expect(stagingDirOf(`${long}x`, "j")).not.toBe(stagingDirOf(long, "j"));
    expect(() => stagingDirOf("/data/out", "../up")).toThrow(
      expect.objectContaining({ code: "MESSAGE_INVALID" }),
    );
  });

  test("is made with the missing parents of the target; names that are too long are found out", () => {
    const parent = join(folder, "2026", "12");
    expect(prepareStaging(join(parent, "counts"), "job-1")).toBe(join(parent, ".counts.fanfold-job-1"));
    const long = join(folder, "2027", "x".repeat(256));
    expect(() => prepareStaging(long, "job-1")).toThrow(
      expect.objectContaining({ code: "OUTPUT_UNWRITABLE" }),
    );
  });

  test("may be prepared twice; an attempt's folder is empty each time", () => {
    const out = join(folder, "twice");
    const staging = prepareStaging(out, "job-1");
    const dir = prepareAttemptOutputDir(staging, 1, 2, 3);
    fileOf(dir, "part.tsv", "x");
    expect(prepareStaging(out, "job-1")).toBe(staging);
    expect(prepareAttemptOutputDir(staging, 1, 2, 3)).toBe(dir);
    expect(readdirSync(dir)).toEqual([]);
  });
});

test("the probes of killed runs go after a day, unless they hold anything else", () => {
  const out = join(folder, "probed", "out");
  const probes = { old: "file", young: "file", moved: "part-00000.tsv" };
  for (const parent of [out, dirname(out)])
    for (const [name, file] of Object.entries(probes)) {
      const probe = join(parent, `.fanfold-check-${name}`);
      mkdirSync(probe, { recursive: true });
      fileOf(probe, file, "x");
      if (name !== "young") utimesSync(probe, 1, 1);
    }
  expect(atOnce(stagedJobsOf(out))).toEqual([]);
  const kept = [".fanfold-check-moved", ".fanfold-check-young"];
  expect([readdirSync(out).sort(), readdirSync(dirname(out)).sort()]).toEqual([kept, [...kept, "out"]]);
});
