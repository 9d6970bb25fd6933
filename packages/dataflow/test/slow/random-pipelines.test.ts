/** `FANFOLD_SEEDS=0-20000` runs other seeds. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { switches } from "@fanfold/job";
import { afterAll, afterEach, expect, it, vi } from "vitest";
import { seeds } from "../../../../test/sweeps.js";
import { makeFolder } from "../memory-ports.js";
import { runPipeline } from "../pipeline-runs.js";
import { interpret, plainAggregators, textOf } from "../plain-interpreter.js";
import { randomOf } from "../random-numbers.js";
import { randomInputs, randomPipeline } from "../random-pipelines.js";

const chosenSeeds = seeds({ sample: 40, full: 120 });
const folder = makeFolder();
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => folder.remove());

// Generated code is off first, because the process keeps some of it.
const runs = ["kernels,generated-code", "some", "one"].flatMap((off) =>
  chosenSeeds.map((seed) => [seed, off] as const),
);

it.each(runs)(
  "a random pipeline gives the rows of a plain interpreter, whatever the splits, memory and switches: seed %i, %s off",
  async (seed, switchedOff) => {
    const random = randomOf(seed + 1e9);
    const inputs = randomInputs(seed);
    const drawn: Record<string, string> = {
      some: switches.filter(() => random(4) === 0).join(),
      // For half of the seeds, it is none.
      one: switches[random(2 * switches.length)] ?? "",
    };
    vi.stubEnv("FANFOLD_OFF", drawn[switchedOff] ?? switchedOff);
    const root = join(folder.path, String(seed));
    const got = await runPipeline(randomPipeline(seed), inputs, root, {
      partitions: 1 + random(3),
      splitRecords: 6 + random(20),
      memoryBytes: random(2) === 0 ? 20_000 : 8 * 2 ** 20,
      pieces: random(4) === 0 ? 2 : 1,
      skipBadRecords: random(6) === 0 ? 1 : 0,
      // The planner believes these sizes, so that it broadcasts and filters.
      sourceBytes: Object.keys(inputs).map(() => 2 ** (10 + 6 * random(4))),
      coalesces: random(3) === 0,
      onOutcome: ({ skipped }) => expect(skipped?.first ?? []).toEqual([]),
    });
    rmSync(root, { recursive: true, force: true });
    const texts = (outputs: Record<string, readonly unknown[]>) =>
      Object.entries(outputs).map(([name, rows]) => [
        name,
        name.startsWith("ordered") ? rows.map(textOf) : rows.map(textOf).sort(),
      ]);
    expect(texts(got)).toEqual(texts(interpret(randomPipeline(seed, plainAggregators), inputs)));
  },
);
