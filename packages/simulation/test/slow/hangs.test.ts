// @module-tag breadth
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { itEach } from "../../../../test/tags.js";
import { fileOf, temporaryFolder } from "../../../formats/test/files.js";
import { noFaults, Simulation, type SimulationOptions } from "../../src/index.js";

const inputs = [fileOf(temporaryFolder(), "in.txt", "alpha beta\ngamma delta\nbeta epsilon\nalpha zeta\n")];
const words = fileURLToPath(new URL("../fixtures/words.ts", import.meta.url));
const paid = fileURLToPath(new URL("../fixtures/paid-calls.ts", import.meta.url));
const small = { inputs, faults: noFaults, coordinators: 1, slots: 1, reducers: 2, splitBytes: 24 };

async function prepared(options: Partial<SimulationOptions>, job = words): Promise<Simulation> {
  const simulation = await Simulation.prepare(job, { ...small, ...options });
  onTestFinished(() => simulation.close());
  return simulation;
}

const quarantinesIn = (trace: readonly string[]): string[] =>
  trace.filter((line) => line.includes("worker quarantined"));

itEach<Partial<SimulationOptions>>(
  [
    { hangs: "forever", workers: 2 },
    { hangs: "forever", workers: 3, backups: false, shuffleReplicas: 2 },
    { hangs: "late", workers: 1 },
  ],
  ({ hangs }) => hangs === "forever",
)("two appends succeed in time, whichever storage call is held: %j", async (options) => {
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
    if (call === "storage listInputs" && options.workers !== 1) expect(quarantinesIn(trace)).toHaveLength(1);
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

itEach(
  [1, 2, 4].flatMap((workers) => [true, false].map((backups) => ({ workers, backups }))),
  ({ workers, backups }) => workers !== 2 || !backups,
)("jobs finish on storage that is slow for all workers: %j", async (options) => {
  const { failure, repeats, trace } = await (await prepared({ hangs: "slow", ...options })).run(1, true);
  expect(quarantinesIn(trace)).toEqual([]);
  expect(failure).toBeUndefined();
  // Each of the eight tasks may get a backup, and be moved twice.
  expect(repeats).toBeLessThanOrEqual(options.workers === 1 ? 0 : 8 * 3);
});

it("busy tasks on throttled storage count as no hang, and no paid call is repeated", async () => {
  const simulation = await prepared({ hangs: "busy", workers: 4, backups: false }, paid);
  const { failure, repeats, trace } = await simulation.run(1, true);
  const alarms = trace.filter((line) => /quarantined|does not answer/.test(line));
  expect({ failure, repeats, alarms }).toEqual({ failure: undefined, repeats: 0, alarms: [] });
});

it("no task with paid calls is repeated on storage that is slow and silent everywhere", async () => {
  const { failure, trace } = await (await prepared({ hangs: "slow", workers: 4 }, paid)).run(1, true);
  // Stage 1 makes the calls.
  const starts = trace.filter((line) => /assignTask \w+-1-/.test(line));
  expect([failure, quarantinesIn(trace), starts.length]).toEqual([undefined, [], 4]);
});
