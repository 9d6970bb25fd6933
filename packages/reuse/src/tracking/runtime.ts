/** Identifies everything that runs a job's code: Fanfold, Node, outside packages, the time zone and the locale. */

import { readdirSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { engineRoot } from "./engine-root.js";
import { digestOf } from "./value-graph.js";
import { valueOfVariable } from "./variables.js";

export function runtimeOf(packages: readonly string[]): string {
  // `PluralRules` reports the default locale too, and loads much less data than `DateTimeFormat`.
  const { locale } = new Intl.PluralRules().resolvedOptions();
  const settings = ["TZ", "NODE_OPTIONS", "FANFOLD_OFF"].map(valueOfVariable);
  const { versions, platform, arch } = process;
  return digestOf(
    JSON.stringify([engineBuild(), versions, platform, arch, timeZone(), locale, settings, packages]),
  );
}

/**
 * Returns the time zone's name and two of its offsets. The name alone is not enough, because a process keeps its zone
 * when the system's changes. The offset in 1800 is local mean time, which differs between zones.
 */
function timeZone(): readonly unknown[] {
  const name = nameOfZone() ?? new Intl.DateTimeFormat().resolvedOptions().timeZone;
  const offsets = [1800, 2000].map((year) => new Date(year, 0).getTime());
  return [name?.replace(/^Etc\/UTC$/, "UTC"), offsets];
}

/** Returns the zone's name if it is set in a usual way. Asking `Intl` takes as long as starting Node. */
function nameOfZone(): string | undefined {
  const given = valueOfVariable("TZ");
  if (given !== undefined) return /^(?:UTC|[A-Za-z]+(?:\/[\w+-]+)+)$/.test(given) ? given : undefined;
  try {
    return /\/zoneinfo\/(.+)$/.exec(readlinkSync("/etc/localtime"))?.[1];
  } catch {
    return undefined;
  }
}

/**
 * Returns the file name of the executor's bundle. It contains a hash of the content, so it distinguishes
 * builds with the same version number.
 */
export function engineBuild(): string | undefined {
  const isProgram = (name: string): boolean => /^executor-[\da-f]+\.cjs$/.test(name);
  const own = basename(import.meta.url);
  // Prefer the name of the running file, because the folder may hold a newer build.
  return isProgram(own) ? own : readdirSync(`${engineRoot}packages/worker/dist/bundle`).find(isProgram);
}
