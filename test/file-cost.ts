/** Measures the CPU time of each test file for `run-summary.ts`. On Linux, it includes the processes that the file has waited for. */
import { existsSync, readFileSync } from "node:fs";
import { afterAll } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    cpuSeconds?: number;
  }
}

const ticksPerSecond = 100;

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  const stat = existsSync("/proc/self/stat") ? readFileSync("/proc/self/stat", "utf8") : "";
  const [childUser = 0, childSystem = 0] = stat.slice(stat.lastIndexOf(")")).split(" ").slice(14).map(Number);
  return (user + system) / 1e6 + (childUser + childSystem) / ticksPerSecond;
}

const before = cpuSeconds();

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern here
afterAll(({}, file) => {
  file.meta.cpuSeconds = cpuSeconds() - before;
});
