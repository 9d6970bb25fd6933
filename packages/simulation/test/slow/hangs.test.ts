import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { fileOf, temporaryFolder } from "../../../formats/test/files.js";
import { noFaults, Simulation, type SimulationOptions } from "../../src/index.js";

const inputs = [fileOf(temporaryFolder(), "in.txt", "alpha beta\ngamma delta\nbeta epsilon\nalpha zeta\n")];
const words = fileURLToPath(new URL("../fixtures/words.ts", import.meta.url));
const small = { inputs, faults: noFaults, coordinators: 1, slots: 1, reducers: 2, splitBytes: 24 };

async function prepared(options: Partial<SimulationOptions>): Promise<Simulation> {
  const simulation = await Simulation.prepare(words, { ...small, ...options });
  onTestFinished(() => simulation.close());
  return simulation;
}

it.each<Partial<SimulationOptions>>([
  { hangs: "forever", workers: 2 },
  { hangs: "forever", workers: 3, backups: false, shuffleReplicas: 2 },
  { hangs: "late", workers: 1 },
])("two appends succeed in time, whichever storage call is held: %j", async (options) => {
  const simulation = await prepared(options);
  const [calls, failures] = [new Set<string>(), [] as string[]];
  for (let seed = 1; ; seed += 1) {
    const { failure, trace, repeats } = await simulation.run(seed, true);
    const call = /hangs in (.*)/.exec(trace.join("\n"))?.[1];
    // Only a disk takes finished work with it. Otherwise, the worker's one slot is all that is lost.
    if (failure !== undefined || (repeats > 2 && !call?.startsWith("disk")))
      failures.push(`${seed}: ${failure ?? `${repeats} repeats in ${call}`}`);
    if (call === undefined) break;
    calls.add(call);
  }
  expect(failures).toEqual([]);
  const kinds = [
    "storage listInputs",
    "storage stageAttempt",
    "storage publishOutput",
    "after add the files",
    "disk createEmpty",
    "task",
  ];
  expect([...calls]).toEqual(expect.arrayContaining(kinds));
});

it.each([1, 2, 4].flatMap((workers) => [true, false].map((backups) => ({ workers, backups }))))(
  "jobs finish on storage that is slow for all workers: %j",
  async (options) => {
    const { failure, repeats } = await (await prepared({ hangs: "slow", ...options })).run(1);
    expect(failure).toBeUndefined();
    // Each of the eight tasks may get a backup, and be moved twice.
    expect(repeats).toBeLessThanOrEqual(options.workers === 1 ? 0 : 8 * 3);
  },
);
