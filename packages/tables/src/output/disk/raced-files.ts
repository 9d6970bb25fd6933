/** File operations that tolerate another worker having done the same thing first. */
import { mkdirSync, renameSync, rmdirSync } from "node:fs";
import { osCodeOf } from "@fanfold/stores";

/** Runs `act` and returns its result; `undefined` if a path that it needs is gone. */
export function unlessGone<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT") throw error;
    return undefined;
  }
}

/** Returns whether the folder is gone. */
export function removeIfEmpty(folder: string): boolean {
  try {
    unlessGone(() => rmdirSync(folder));
    return true;
  } catch (error) {
    if (osCodeOf(error) !== "ENOTEMPTY" && osCodeOf(error) !== "EEXIST") throw error;
    return false;
  }
}

export function makeIfParent(folder: string): void {
  try {
    mkdirSync(folder);
  } catch (error) {
    if (osCodeOf(error) !== "EEXIST" && osCodeOf(error) !== "ENOENT") throw error;
  }
}

/** Renames a path. Returns false if `from` is gone, because another worker has renamed it first. */
export function renameIfAny(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT") throw error;
    return false;
  }
}
