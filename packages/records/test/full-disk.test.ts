import { statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { diskFullError, isDiskFull } from "../src/index.js";

const refused = (code: string): Error => Object.assign(new Error(`${code}: refused, write`), { code });

it("names the disk, its size and what it was wanted for, also when the file's folder is gone already", () => {
  const path = join(tmpdir(), "no", "such", "folder", "segment");
  const error = diskFullError(path, refused("ENOSPC"), "temporary files");
  const disk = String(error.details["disk"]);
  expect(error).toMatchObject({ code: "DISK_FULL", details: { path, use: "temporary files" } });
  expect(statSync(disk).dev).toBe(statSync(tmpdir()).dev);
  expect(disk === "/" || statSync(dirname(disk)).dev !== statSync(disk).dev).toBe(true);
  expect(error.message).toMatch(/^the disk of the temporary files is full: \/.* has no room/);
  expect(error.details["diskBytes"]).toBeGreaterThan(0);
});

it("tells a used up quota from a full disk", () => {
  expect(diskFullError("/x", refused("EDQUOT"), "output").message).toBe(
    "the quota on the disk of the output is exceeded: /",
  );
  expect(["ENOSPC", "EDQUOT", "EIO"].map((code) => isDiskFull(refused(code)))).toEqual([true, true, false]);
});
