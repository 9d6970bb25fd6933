/**
 * Moves an earlier output into the staging folder, so that a new one can take its name.
 *
 * A worker that is presumed dead may do this at any later time, and must not move the new output. No check
 * before the rename can ensure that, but a rename into a removed folder always fails. So each worker moves
 * the output through its own folder, called a gate, which it creates before it checks. The worker that
 * publishes removes all gates first.
 */
import { mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { osCodeOf } from "@fanfold/stores";
import { removeIfEmpty, renameIfAny, unlessGone } from "./raced-files.js";

const replacedPrefix = "replaced-";
const gatePrefix: string = `${replacedPrefix}via-`;
const nameInGate = "output";

/**
 * Creates this worker's private folder (its *gate*), and returns the path in it to which the old output is
 * moved; `undefined` if the staging folder is gone.
 */
export function openGate(staging: string): string | undefined {
  return unlessGone(() => join(mkdtempSync(join(staging, gatePrefix)), nameInGate));
}

/**
 * Removes the private folders of all workers, so that none can move an output aside any more. Returns the
 * outputs that were moved aside, oldest first.
 */
export function closeGates(staging: string): string[] {
  for (const name of namesIn(staging).filter((each) => each.startsWith(gatePrefix))) {
    const gate = join(staging, name);
    if (removeIfEmpty(gate)) continue;
    // Each worker's folder is used only once, so nothing can arrive in it after this output has been taken
    // out.
    const next = `${replacedPrefix}${String(replacedIn(staging).length).padStart(5, "0")}`;
    renameIfAny(join(gate, nameInGate), join(staging, next));
    removeIfEmpty(gate);
  }
  return replacedIn(staging);
}

function replacedIn(staging: string): string[] {
  const names = namesIn(staging).filter(
    (name) => name.startsWith(replacedPrefix) && !name.startsWith(gatePrefix),
  );
  return names.sort().map((name) => join(staging, name));
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if (osCodeOf(error) === "ENOENT" || osCodeOf(error) === "ENOTDIR") return [];
    throw error;
  }
}
