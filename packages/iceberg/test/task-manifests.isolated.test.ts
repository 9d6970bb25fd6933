import fs from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { LocalTable } from "./local-table.js";

it("a full disk at a manifest is DISK_FULL", async () => {
  const table = new LocalTable();
  const full = Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
  vi.spyOn(fs.promises, "writeFile").mockRejectedValue(full);
  onTestFinished(() => void vi.restoreAllMocks());
  await expect(table.commit({ added: ["a"] })).rejects.toMatchObject({
    code: "DISK_FULL",
    details: { use: "output" },
  });
});
