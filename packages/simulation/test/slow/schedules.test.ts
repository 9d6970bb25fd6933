import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { allFaults, noFaults, Simulation } from "../../src/index.js";

// Without other faults, more runs start while a clock is wrong.
it.each([
  ["wrong clocks and all faults", allFaults, true],
  ["wrong clocks and no other faults", noFaults, true],
  ["a backfill, catching up, retries and all faults", allFaults, "backfill"],
  ["daily appends, outages, moved times and all faults", allFaults, "days"],
] as const)(
  "each due time and each followed success starts one job, with %s",
  async (_, faults, isScheduled) => {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-sim-test-"));
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
    writeFileSync(join(dir, "in.txt"), isScheduled === "days" ? "a\n" : "a b\nb c\n");
    const name = isScheduled === "days" ? "days" : "words";
    const job = fileURLToPath(new URL(`../fixtures/${name}.ts`, import.meta.url));
    const simulation = await Simulation.prepare(job, {
      inputs: [join(dir, "in.txt")],
      ...(isScheduled === "days" ? { params: { dueTime: "2027-01-01" } } : { reducers: 1 }),
      isScheduled,
      faults,
      splitBytes: 1_000,
    });
    onTestFinished(() => simulation.close());
    const failures: unknown[] = [];
    for (const seed of seeds({ sample: 1, full: 20 })) {
      const { failure } = await simulation.run(seed);
      if (failure !== undefined) failures.push({ seed, failure });
    }
    expect(failures).toEqual([]);
  },
);
