/**
 * The `fanfold` module as a bundled job sees it: everything for defining a job. The functions that run jobs
 * exist but throw, so that a file which both defines and runs a job can still be bundled.
 */
import { checkEngine, FanfoldError } from "@fanfold/job";

export {
  type CoordinatorConfig,
  type DaemonConfig,
  defineConfig,
  type FanfoldConfig,
  type WorkerConfig,
} from "./config.js";
export * from "./definitions.js";

checkEngine(Reflect.get(globalThis, Symbol.for("fanfold.chains")));

function refuse(name: string): never {
  throw new FanfoldError(
    "JOB_API_IN_JOB",
    `${name}() cannot be called while a job file is being loaded or run. In a file that defines a job and runs it, put the call inside if (isMain(import.meta)) { … }.`,
  );
}

/** A job's module is never the script that was started. */
export function isMain(): boolean {
  return false;
}

/** @throws `JOB_API_IN_JOB` always. */
export function runJob(): never {
  refuse("runJob");
}

/** @throws `JOB_API_IN_JOB` always. */
export function submitJob(): never {
  refuse("submitJob");
}

/** @throws `JOB_API_IN_JOB` always. */
export function retryJob(): never {
  refuse("retryJob");
}

/** @throws `JOB_API_IN_JOB` always. */
export function resumeJob(): never {
  refuse("resumeJob");
}

/** @throws `JOB_API_IN_JOB` always. */
export function scheduleJob(): never {
  refuse("scheduleJob");
}

/** @throws `JOB_API_IN_JOB` always. */
export function listSchedules(): never {
  refuse("listSchedules");
}

/** @throws `JOB_API_IN_JOB` always. */
export function changeSchedule(): never {
  refuse("changeSchedule");
}

/** @throws `JOB_API_IN_JOB` always. */
export function getSchedule(): never {
  refuse("getSchedule");
}

/** @throws `JOB_API_IN_JOB` always. */
export function updateSchedule(): never {
  refuse("updateSchedule");
}

/** Its `start` throws `JOB_API_IN_JOB`. */
export const LocalCluster: { start(): never } = { start: () => refuse("LocalCluster.start") };

/** The process that loads a job provides the functions that begin a chain (`provideChains` in `planner`). */
function begin(name: "from" | "repeat" | "value", given: readonly unknown[]): unknown {
  return Reflect.get(globalThis, Symbol.for("fanfold.chains"))?.[name](...given) ?? refuse(name);
}

export function from(...given: readonly unknown[]): unknown {
  return begin("from", given);
}

export function repeat(...given: readonly unknown[]): unknown {
  return begin("repeat", given);
}

export function value(constant: unknown): unknown {
  return begin("value", [constant]);
}

/** @throws `JOB_API_IN_JOB` always. */
export function saveAll(): never {
  refuse("saveAll");
}
