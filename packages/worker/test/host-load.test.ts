import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { rssOf } from "../src/pool/host-load.js";

it("measures a process's memory in bytes, whatever the machine's pages", async () => {
  const script =
    "const held = Buffer.alloc(200 * 2 ** 20, 1); console.log(process.memoryUsage.rss()); setInterval(() => held, 9e5);";
  const child = spawn(process.execPath, ["-e", script], { stdio: ["ignore", "pipe", "inherit"] });
  try {
    const [told] = await once(child.stdout, "data");
    // Without /proc, the first call only starts a measurement.
    await expect.poll(() => rssOf(child.pid ?? 0), { timeout: 60_000 }).toBeGreaterThan(0);
    const ratio = rssOf(child.pid ?? 0) / Number(String(told));
    expect(ratio).toBeGreaterThan(0.8);
    expect(ratio).toBeLessThan(1.25);
  } finally {
    child.kill();
  }
  expect(rssOf(0)).toBe(0);
});
