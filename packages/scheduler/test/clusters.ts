import { WorkerPool } from "../src/attempts/worker-pool.js";
import type { Command, Effect, JobSpec, SchedulerInput, WorkerInfo } from "../src/index.js";
import { Driver, type DriverOptions } from "./driver.js";

export function clusterOf(workers: number, slots = 1, options: DriverOptions = {}): Driver {
  const driver = new Driver(options);
  for (let n = 1; n <= workers; n++) driver.join(`w${n}`, slots);
  return driver;
}

/** Submits a job, and decides its plan also if the log is driven by hand. */
export function withJob(driver: Driver, given: JobSpec): Driver {
  driver.submit(given);
  decideAll(driver);
  return driver;
}

export function decideAll(driver: Driver): void {
  while (driver.decide());
}

export function beat(
  driver: Driver,
  workerId: string,
  more: Partial<Extract<SchedulerInput, { type: "heartbeat" }>> = {},
): Effect[] {
  return driver.send({ type: "heartbeat", workerId, progress: [], ...more });
}

export const hanging = { problem: "a read hangs", isHanging: true } as const;
export const defective = { problem: "no process starts", isDefective: true } as const;

export function drain(driver: Driver, workerId: string): Effect[] {
  return driver.send({ type: "workerDraining", workerId });
}

export function control(driver: Driver, type: "pause" | "resume" | "cancel"): Effect[] {
  return driver.send({ type, requestId: type, jobId: "job-1" });
}

/** Returns the workers that have got effects of this type, in order. */
export function receiversOf({ effects }: Driver, type: Effect["type"]): string[] {
  return effects.flatMap((effect) => (effect.type === type && "workerId" in effect ? effect.workerId : []));
}

export function proposalsOf(driver: Driver, type: Command["type"]): Command[] {
  return driver.effectsOf("propose").flatMap(({ command }) => (command.type === type ? command : []));
}

/** Workers `w1`, `w2` and so on, each on its own host and with one slot unless it says otherwise. */
export function poolOf(...workers: Partial<WorkerInfo>[]): WorkerPool {
  const pool = new WorkerPool();
  for (const [index, more] of workers.entries()) {
    const workerId = `w${index + 1}`;
    pool.join({ workerId, name: workerId, slots: 1, hostId: workerId, shuffleUrl: "", ...more });
  }
  return pool;
}
