/** Removes the folders in which killed jobs have tried out the file system. */
import { lstatSync, readdirSync, rmSync } from "node:fs";
import { sep } from "node:path";

/** A probe lasts for a few system calls. The rest allows for a file server that hangs, or has another time. */
const staleMs = 24 * 3_600_000;
const probeEntry = /^(?:entry|file|(?:from|to)(?:\/file)?)$/;

export function removeIfStale(probe: string): void {
  try {
    if (Date.now() - lstatSync(probe).mtimeMs < staleMs) return;
    const names = readdirSync(probe, { recursive: true, encoding: "utf8" });
    // A file system that violates POSIX can have renamed an output onto the probe (see `isFixedInPlace`).
    if (names.every((name) => probeEntry.test(name.replaceAll(sep, "/")))) rmSync(probe, { recursive: true });
  } catch {
    // It belongs to another user, or another job has removed it.
  }
}
