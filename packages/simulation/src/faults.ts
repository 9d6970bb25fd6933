/** Defines the faults of a simulation, and how many of them each seed gets. */
import type { Chance } from "./world/chance.js";

/** The faults that the caller wants. Every seed gets its own mixture. */
export interface Faults {
  /** Workers are killed, with their host or alone, or frozen, or drained; they come back. */
  readonly killWorkers: boolean;
  /**
   * The leading coordinator is killed or frozen, and comes back. Data that its disk had not synced may be
   * lost.
   */
  readonly killLeader: boolean;
  /** Coordinators are added, removed and replaced. */
  readonly changeMembers?: boolean;
  /** Hosts cannot reach each other for a while, one way or both. */
  readonly partition: boolean;
  /** Slow hosts, slow disks, slow links. */
  readonly slow: boolean;
  /** The fraction of messages that are lost, from 0 to below 1. */
  readonly lossRate: number;
}

export const allFaults: Faults = {
  killWorkers: true,
  killLeader: true,
  changeMembers: true,
  partition: true,
  slow: true,
  lossRate: 0.02,
};

export const noFaults: Faults = {
  killWorkers: false,
  killLeader: false,
  partition: false,
  slow: false,
  lossRate: 0,
};

/** The faults of one seed. */
export interface FaultPlan {
  /**
   * Whether the faults must cost no work: only one coordinator at a time fails, mostly by going silent, and
   * workers only drain. No task may then run twice.
   */
  readonly sparesWorkers: boolean;
  /** The mean time between two changes of the members; `undefined` for none. */
  readonly changeEveryMs: number | undefined;
  /** Faults happen until this time. Then everything is repaired. */
  readonly untilMs: number;
  /** The mean time between two faults of a kind; `undefined` for none. */
  readonly killWorkerEveryMs: number | undefined;
  readonly killLeaderEveryMs: number | undefined;
  /** The mean time between two drains. With `sparesWorkers`, each drain gets all the time that it needs. */
  readonly drainEveryMs: number | undefined;
  readonly cutEveryMs: number | undefined;
  readonly slowEveryMs: number | undefined;
  readonly lossRate: number;
  /** How often the worker that publishes dies while it does so. */
  readonly publishCrashes: number;
  /** The length of a task, as a multiple of the usual length. */
  readonly taskLength: number;
  /**
   * How long the leader waits for a silent worker. With a shorter time, more of them come back after they were given
   * up.
   */
  readonly leaseMs: number;
  /** The duration of a sync on every coordinator, as a multiple of the usual one. */
  readonly diskSlowness: number;
  /**
   * From some time on, a sync takes up to this long on most coordinators, and they pause now and then. This outlasts the
   * other faults, so the job must end in spite of it.
   */
  readonly throttleMs?: number;
  /** The copies of each segment, unless the job sets a number. */
  readonly shuffleReplicas: number;
  /**
   * How many executors crash during a task. Each crash fails the job, which the simulated user then resumes.
   */
  readonly executorCrashes: number;
}

/**
 * The task lengths to draw from. So in many seeds the job is over before the worst faults, and in some it has
 * only started when everything is repaired.
 */
const taskLengths = [1, 1, 3, 10] as const;
const leasesMs = [800, 2_000, 5_000] as const;
/** The fraction of seeds in which the coordinators have slow disks from the start. */
const slowDisks = 0.3;
/** The fraction of seeds in which map outputs have two copies. */
const replicatedShare = 0.25;
/** The fraction of seeds in which the job fails and is resumed. */
const resumedShare = 0.25;
/** Requested faults happen in nine of ten seeds; others never do. */
const presence = 0.9;

/** The fraction of seeds with faults of the leader in which nothing else fails, and of all seeds in which members change. */
const sparingShare = 0.3;
const changingShare = 0.5;
/** The fraction of seeds with faults of workers in which they also drain. */
const drainingShare = 0.6;

/** The fraction of seeds with slow hosts in which disks are throttled, and the times of a sync to draw from. */
const throttledShare = 0.15;
const throttlesMs = [10_000, 3_000, 1_500, 1_500, 800, 800, 800] as const;

export function planFaults(faults: Faults, coordinators: number, chance: Chance): FaultPlan {
  const mixed = mixedFaults(faults, chance);
  const changeEveryMs =
    chance.happens(changingShare) && faults.changeMembers === true ? chance.between(200, 1_500) : undefined;
  const isSparing = chance.happens(sparingShare) && faults.killLeader && coordinators >= 3;
  const drainEveryMs =
    chance.happens(drainingShare) && faults.killWorkers ? chance.between(100, 1_200) : undefined;
  if (!isSparing) {
    const plan = { ...mixed, changeEveryMs, drainEveryMs, sparesWorkers: false };
    return faults.slow && chance.happens(throttledShare) ? throttled(plan, chance.pick(throttlesMs)) : plan;
  }
  return {
    ...mixedFaults(noFaults, chance),
    drainEveryMs,
    sparesWorkers: true,
    changeEveryMs,
    untilMs: chance.between(2_000, 12_000),
    killLeaderEveryMs: chance.between(500, 1_500),
    taskLength: chance.pick([3, 10, 30]),
    leaseMs: 5_000,
  };
}

/** Spreads the faults over a longer time, so that they still hit all phases of the slower job. */
function throttled(plan: FaultPlan, throttleMs: number): FaultPlan {
  const stretch = 1 + throttleMs / 300;
  const stretched = (ms: number | undefined): number | undefined => ms && ms * stretch;
  return {
    ...plan,
    throttleMs,
    untilMs: plan.untilMs * stretch,
    changeEveryMs: stretched(plan.changeEveryMs),
    killWorkerEveryMs: stretched(plan.killWorkerEveryMs),
    killLeaderEveryMs: stretched(plan.killLeaderEveryMs),
    drainEveryMs: stretched(plan.drainEveryMs),
    cutEveryMs: stretched(plan.cutEveryMs),
    slowEveryMs: stretched(plan.slowEveryMs),
  };
}

function mixedFaults(
  faults: Faults,
  chance: Chance,
): Omit<FaultPlan, "sparesWorkers" | "changeEveryMs" | "drainEveryMs"> {
  const every = (isWanted: boolean, least: number, most: number): number | undefined => {
    const meanMs = chance.between(least, most);
    return chance.happens(presence) && isWanted ? meanMs : undefined;
  };
  return {
    untilMs: chance.between(600, 4_000),
    killWorkerEveryMs: every(faults.killWorkers, 100, 1_200),
    killLeaderEveryMs: every(faults.killLeader, 500, 3_000),
    cutEveryMs: every(faults.partition, 300, 2_000),
    slowEveryMs: every(faults.slow, 200, 1_500),
    lossRate: faults.lossRate * chance.between(0.2, 1),
    publishCrashes: faults.killWorkers ? chance.below(3) : 0,
    taskLength: chance.pick(taskLengths),
    leaseMs: chance.pick(leasesMs),
    diskSlowness: faults.slow && chance.happens(slowDisks) ? chance.between(2, 40) : 1,
    shuffleReplicas: chance.happens(replicatedShare) ? 2 : 1,
    executorCrashes: chance.happens(resumedShare) && faults.killWorkers ? 1 + chance.below(3) : 0,
  };
}
