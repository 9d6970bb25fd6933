import { open } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../formats/test/files.js";
import { syncFolder } from "../src/index.js";

const folder = temporaryFolder();

describe("making the names in a folder durable", () => {
  test("works, and tells of a folder that is not there", async () => {
    await syncFolder(folder);
    await expect(syncFolder(join(folder, "gone"))).rejects.toMatchObject({ code: "ENOENT" });
  });

  // The file system of /proc has no fsync, like some network file systems.
  test.runIf(process.platform === "linux")("goes on where the file system cannot", async () => {
    const handle = await open("/proc", "r");
    await expect(handle.sync()).rejects.toMatchObject({ code: "EINVAL" });
    await handle.close();
    await syncFolder("/proc");
  });
});
