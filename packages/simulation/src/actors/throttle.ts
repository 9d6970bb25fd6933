/** Throttles the coordinators' disks and pauses their processes, as a cloud provider does when a quota is used up. */
import type { FaultPlan } from "../faults.js";
import type { Cluster } from "../machines/cluster.js";

/** The longest pause that must cause no election. */
const pauseMsMax = 700;
/** The throttling starts before or after the first election, but before most jobs could end. */
const startMsMax = 1_000;
const restMs = { least: 2_000, most: 20_000 } as const;

/** Starts the plan's throttling, if it has any. Returns the function that ends it. */
export function throttle(cluster: Cluster, { throttleMs, leaseMs }: FaultPlan): () => void {
  if (throttleMs === undefined) return () => undefined;
  const { world, coordinators } = cluster;
  const chance = world.chance("throttle");
  let isOver = false;
  const pause = (): void => {
    if (isOver) return;
    // With the short leases of some seeds, a full pause would stop the workers' attempts.
    const forMs = chance.between(0, Math.min(pauseMsMax, leaseMs / 2));
    const { name, process } = chance.pick(coordinators);
    world.note(`pause ${name} for ${forMs.toFixed(0)} ms`);
    if (process?.isFrozen === false) process.freeze(forMs);
    world.after(chance.between(restMs.least, restMs.most), pause);
  };
  world.after(chance.between(0, startMsMax), () => {
    if (isOver) return;
    for (const { name, disk } of coordinators) {
      disk.throttleMs = chance.pick([0, chance.between(0, throttleMs), throttleMs, throttleMs]);
      world.note(`throttle ${name} to ${disk.throttleMs.toFixed(0)} ms per sync`);
    }
    pause();
  });
  return () => {
    isOver = true;
    for (const { disk } of coordinators) disk.throttleMs = 0;
  };
}
