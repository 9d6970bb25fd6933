import { readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { fileOf, temporaryFolder } from "../../formats/test/files.js";
import { makeTemporaryFolder } from "../src/index.js";

const folder = temporaryFolder();

afterEach(() => vi.unstubAllEnvs());

test("a folder for temporary files is a new one each time, in a place that is made when it is missing", () => {
  const place = join(folder, "scratch", "of", "the", "batch");
  vi.stubEnv("TMPDIR", place);
  const made = [makeTemporaryFolder("a-"), makeTemporaryFolder("a-"), makeTemporaryFolder("b-", place)];
  expect(new Set(made).size).toBe(3);
  expect(readdirSync(place).sort()).toEqual(made.map((path) => path.slice(place.length + 1)).sort());
});

test("a place that cannot be made is named, with what is in the way", () => {
  const file = fileOf(folder, "file", "");
  symlinkSync("nowhere", join(folder, "dangling"));
  for (const [place, message] of [
    [file, `cannot write ${file}: it is a file`],
    [join(file, "deep", "er"), `${file} is a file`],
    [join(folder, "dangling"), "it is a symbolic link whose target does not exist"],
    // Which never came back from Node's own way to make the folders around it.
    ...(process.platform === "linux"
      ? [["/proc/none/of/these", "the folder /proc/none does not exist"] as const]
      : []),
  ] as const) {
    expect(() => makeTemporaryFolder("a-", place)).toThrow(
      expect.objectContaining({
        code: "OUTPUT_UNWRITABLE",
        message: expect.stringContaining(message) as string,
        details: expect.objectContaining({ use: "temporary files" }) as object,
      }),
    );
  }
});
