import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { inject } from "vitest";

/** Returns the path of a file or folder that the test files of a run share. The first that asks makes it. */
export function oncePerRun(name: string, make: (path: string) => void): string {
  const path = join(inject("runFolder"), name);
  if (existsSync(path)) return path;
  const own = `${path}.${process.pid}`;
  make(own);
  try {
    renameSync(own, path);
  } catch (error) {
    // Another file may have made it at the same time.
    if (!existsSync(path)) throw error;
  }
  return path;
}
