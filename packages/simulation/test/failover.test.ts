/** The pause after a leader goes silent, in virtual time: `pnpm chaos failover` without the noise of a machine. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { Nemesis } from "../src/actors/nemesis.js";
import { noFaults, planFaults } from "../src/faults.js";
import { Cluster } from "../src/machines/cluster.js";
import type { UserCode } from "../src/machines/user-code.js";
import { Trace } from "../src/world/trace.js";
import { World } from "../src/world/world.js";

const workers = 2;
/** The goal is 3 s. The rest is left for handshakes, and for logging the first result. */
const pauseMsMax = 2_500;
/** `SIMULATION_FAILOVER=long` runs ten times as many trials, also with five coordinators, and prints the pauses. */
const long = process.env["SIMULATION_FAILOVER"] === "long" ? 10 : 1;

/** Silences one leader after the other. Returns, by kind of silence, the times until all workers had joined the next one. */
async function pausesOf(seed: number, coordinators: number, untilMs: number): Promise<Map<string, number[]>> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-failover-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const trace = new Trace(false);
  const pauses = new Map<string, number[]>();
  let open: { leader: string; way: string; atMs: number; untilMs: number; joined: number } | undefined;
  const end = (atMs: number): void => {
    if (open !== undefined) pauses.set(open.way, [...(pauses.get(open.way) ?? []), atMs - open.atMs]);
    open = undefined;
  };
  trace.add = (atMs, text) => {
    const [, leader, way, forMs] = /^silence (c\d+) \((\w+)\) for (\d+)/.exec(text) ?? [];
    if (leader !== undefined && way !== undefined) {
      // A leader that is back within the goal may simply go on.
      if (Number(forMs) > 3_000) open = { leader, way, atMs, untilMs: atMs + Number(forMs), joined: 0 };
    } else if (open !== undefined) {
      if (text.endsWith("says worker joined") && !text.startsWith(`${open.leader}#`)) open.joined += 1;
      if (open.joined === workers || atMs > open.untilMs) end(atMs);
    }
  };
  const world = new World(seed, trace);
  const quiet = planFaults(noFaults, coordinators, world.chance("plan"));
  const plan = { ...quiet, sparesWorkers: true, killLeaderEveryMs: 500, leaseMs: 5_000, untilMs };
  const options = { ...plan, coordinators, workers, slots: 0, dir, inputs: [] };
  const cluster = new Cluster(world, options, { jobFile: join(dir, "none.ts") } as UserCode);
  cluster.start();
  await world.run(() => false, 3_000);
  const nemesis = new Nemesis(cluster, plan);
  nemesis.begin();
  await world.run(() => nemesis.isOver, Number.POSITIVE_INFINITY);
  for (const host of cluster.hosts) host.process?.end();
  return pauses;
}

it.each(long > 1 ? [3, 5] : [3])(
  "workers follow the next of %i coordinators in time, after every kind of silence",
  async (coordinators) => {
    const pauses = await pausesOf(1, coordinators, 240_000 * long);
    const worst = Object.fromEntries(
      [...pauses].map(([way, times]) => [way, Math.round(Math.max(...times))]),
    );
    if (long > 1) console.log([...pauses.values()].flat().length, "trials; the longest pauses:", worst);
    expect(Object.keys(worst).sort()).toEqual(["both", "freeze", "from", "power", "to"]);
    expect(Math.max(...Object.values(worst)), JSON.stringify(worst)).toBeLessThan(pauseMsMax);
  },
  600_000,
);

it.each([1, 2, 3])(
  "a leader that no worker can reach makes way before the workers' lease ends (seed %i)",
  async (seed) => {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-failover-"));
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
    const trace = new Trace(true);
    const world = new World(seed, trace);
    const plan = { ...planFaults(noFaults, 3, world.chance("plan")), leaseMs: 5_000 };
    const options = { ...plan, coordinators: 3, workers, slots: 0, dir, inputs: [] };
    const cluster = new Cluster(world, options, { jobFile: join(dir, "none.ts") } as UserCode);
    cluster.start();
    await world.run(() => false, 3_000);
    const first = cluster.believedLeader!.name;
    for (const { name } of cluster.workers) cluster.network.cut(name, first);
    const before = trace.lines.length;
    const said = (text: string): number =>
      trace.lines.slice(before).filter((line) => line.endsWith(text)).length;
    await world.run(() => false, 3_000 + plan.leaseMs);
    expect(said("says worker joined")).toBe(workers);
    await world.run(() => false, 60_000);
    expect(said("says leading")).toBe(1);
    for (const host of cluster.hosts) host.process?.end();
  },
);

it.each([1, 2, 3])(
  "a cluster whose processes all stall for seconds loses no worker once it has adapted (seed %i)",
  async (seed) => {
    const dir = mkdtempSync(join(tmpdir(), "fanfold-failover-"));
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
    const trace = new Trace(true);
    const world = new World(seed, trace);
    const plan = { ...planFaults(noFaults, 3, world.chance("plan")), leaseMs: 5_000 };
    const options = { ...plan, coordinators: 3, workers: 8, slots: 0, dir, inputs: [] };
    const cluster = new Cluster(world, options, { jobFile: join(dir, "none.ts") } as UserCode);
    cluster.start();
    await world.run(() => false, 3_000);
    const chance = world.chance("stalls");
    for (const { process } of cluster.hosts) {
      const stall = (): void => {
        // Mostly about a second, and now and then longer than a lease.
        const forMs = chance.happens(0.03) ? chance.between(3_000, 6_000) : chance.between(500, 1_500);
        process?.freeze(forMs);
        world.after(forMs + 50, stall);
      };
      stall();
    }
    await world.run(() => false, 40_000);
    const before = trace.lines.length;
    await world.run(() => false, 160_000);
    const setbacks = trace.lines
      .slice(before)
      .filter((line) => /considered lost|says leading|lost the coordinator/.test(line));
    expect(setbacks).toEqual([]);
    for (const host of cluster.hosts) host.process?.end();
  },
);
