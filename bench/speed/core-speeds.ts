/**
 * How fast the machine's cores compute, next to each other. Virtual cores share theirs with neighbours, which can slow one of them
 * down for minutes: then one worker does more, or less, than half of what two do, whatever program it is.
 */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/** More would take longer than what is measured between. */
const coresMax = 8;

/** The slowest core's speed as a share of the fastest's, from 0 to 1; undefined where processes cannot be bound to a core. */
export function slowestCoreShare(cores: number): number | undefined {
  const times = Array.from({ length: Math.min(cores, coresMax) }, (_, core) => computingMs(core));
  const known = times.filter((time) => time !== undefined);
  return known.length < times.length ? undefined : Math.min(...known) / Math.max(...known);
}

function computingMs(core: number): number | undefined {
  const script = fileURLToPath(new URL("./core-speeds-main.js", import.meta.url));
  const { status, stdout } = spawnSync("taskset", ["-c", String(core), process.execPath, script]);
  return status === 0 ? Number(stdout) : undefined;
}
