/** Elections on slow disks and with pauses, in virtual time. `pnpm chaos failover` measures them on real processes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoordinatorClient } from "fanfold/internal";
import { expect, it, onTestFinished } from "vitest";
import { sweep } from "../../../test/sweeps.js";
import { noFaults, planFaults } from "../src/faults.js";
import { Cluster, type ClusterOptions, clusterToken } from "../src/machines/cluster.js";
import type { UserCode } from "../src/machines/user-code.js";
import { Trace } from "../src/world/trace.js";
import { World } from "../src/world/world.js";

interface Trial {
  readonly cluster: Cluster;
  /** The time from the start to the first term. */
  readonly startMs: number;
  /** Returns how often a term has begun or ended. */
  changes(): number;
  wait(ms: number): Promise<unknown>;
  /** Returns the time until a new leader has committed its first command. */
  nextTerm(): Promise<number>;
}

async function started(seed: number, options: Partial<ClusterOptions> = {}): Promise<Trial> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-elections-"));
  const trace = new Trace(false);
  let [begun, ended] = [0, 0];
  trace.add = (_atMs, text) => {
    if (text.endsWith("says leading")) begun += 1;
    if (text.includes("says the term has ended")) ended += 1;
  };
  const world = new World(seed, trace);
  const plan = { ...planFaults(noFaults, 3, world.chance("plan")), leaseMs: 5_000 };
  const all = { ...plan, coordinators: 3, workers: 0, slots: 0, dir, inputs: [], ...options };
  const cluster = new Cluster(world, all, { jobFile: join(dir, "none.ts") } as UserCode);
  onTestFinished(() => {
    for (const host of cluster.hosts) host.process?.end();
    rmSync(dir, { recursive: true, force: true });
  });
  const wait = (ms: number): Promise<unknown> => world.run(() => false, world.nowMs + ms);
  const nextTerm = async (): Promise<number> => {
    const [before, fromMs] = [begun, world.nowMs];
    await world.run(() => begun > before, fromMs + 200_000);
    return world.nowMs - fromMs;
  };
  cluster.start();
  const startMs = await nextTerm();
  await wait(world.chance("phase").between(1_000, 1_200));
  return { cluster, startMs, changes: () => begun + ended, wait, nextTerm };
}

const seeds = Array.from({ length: sweep({ sample: 1, full: 5 }) }, (_, index) => index + 1);

it.each([
  [[800, 800]],
  [[10_000, 10_000]],
  [[0, 10_000]],
  [[3_000, 0]],
  [[1_000, 3_000]],
  [[0, 0, 2_000, 2_000]],
  [[500, 500, 500, 5_000]],
])(
  "survivors with syncs of %j ms elect a leader within 5 s and twelve syncs, and keep it",
  async (syncsMs) => {
    for (const seed of seeds) {
      const { cluster, changes, wait, nextTerm } = await started(seed, { coordinators: syncsMs.length + 1 });
      const survivors = cluster.coordinators.filter((host) => host !== cluster.believedLeader);
      for (const [index, { disk }] of survivors.entries()) disk.throttleMs = syncsMs[index]!;
      cluster.kill(cluster.believedLeader!, seed % 2 === 0);
      const slowestMs = Math.max(...syncsMs);
      expect(await nextTerm()).toBeLessThan(5_000 + 12 * slowestMs);
      await wait(3_000 + 3 * slowestMs);
      expect(changes()).toBe(2);
    }
  },
);

it("a client waits for an election that takes over a minute", async () => {
  const { cluster } = await started(1);
  for (const { disk } of cluster.coordinators) disk.throttleMs = 24_000;
  cluster.kill(cluster.believedLeader!, false);
  const { surroundings } = cluster.process("client");
  let outcome: unknown;
  CoordinatorClient.connect({ coordinators: cluster.urls, token: clusterToken, surroundings })
    .then(() => "connected", String)
    .then((result) => {
      outcome = result;
    });
  await cluster.world.run(() => outcome !== undefined, 200_000);
  expect(cluster.world.nowMs).toBeGreaterThan(70_000);
  expect(outcome).toBe("connected");
});

it.each(["leader", "followers"])("pauses of the %s for 0.7 s cause no election", async (paused) => {
  const { cluster, changes, wait } = await started(1);
  const hosts = cluster.coordinators.filter(
    (host) => (host === cluster.believedLeader) === (paused === "leader"),
  );
  for (let pause = 0; pause < 10; pause += 1) {
    for (const { process } of hosts) process?.freeze(700);
    await wait(2_020);
  }
  expect(changes()).toBe(1);
});

const patient = { electionTimeoutsMs: { c1: 4_000, c2: 5_000, c3: 6_000 } };

it("the election timeout sets how long a leader may be silent, and may differ between members", async () => {
  const { cluster, changes, wait, nextTerm } = await started(1, patient);
  cluster.believedLeader?.process?.freeze(3_500);
  await wait(6_000);
  expect(changes()).toBe(1);
  cluster.believedLeader?.process?.freeze(60_000);
  expect(await nextTerm()).toBeLessThan(7_500);
});

it.each([1, 2, 3, 4])(
  "neither a start nor a killed leader waits for the election timeout (seed %i)",
  async (seed) => {
    const alone = await started(seed, { ...patient, coordinators: 1 });
    expect(alone.startMs).toBeLessThan(300);
    const { cluster, startMs, nextTerm } = await started(seed, patient);
    expect(startMs).toBeLessThan(500);
    cluster.kill(cluster.believedLeader!, false);
    expect(await nextTerm()).toBeLessThan(700);
  },
);
