/** Detects inputs so small that one executor finishes them before a second one has started. */
import { opendirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { GivenInputs } from "./given-inputs.js";

const bytesMax: number = 256 * 1024;
const filesMax = 16;

/** A quick, synchronous guess. Anything that would need a closer look counts as large. */
export function isSmallInput(inputs: GivenInputs | undefined): boolean {
  const given = typeof inputs === "string" || Array.isArray(inputs) ? [inputs] : Object.values(inputs ?? {});
  const paths = given.flat();
  try {
    const files = paths.flatMap((path) => filesOf(path));
    const bytes = files.reduce((total, path) => total + sizeOf(path), 0);
    return files.length > 0 && files.length <= filesMax && bytes <= bytesMax;
  } catch {
    return false;
  }
}

function filesOf(path: string): readonly string[] {
  if (!statSync(path).isDirectory()) return [path];
  const folder = opendirSync(path);
  try {
    const files: string[] = [];
    // Stop early, because a folder may have millions of files.
    for (let entry = folder.readSync(); entry !== null && files.length <= filesMax; entry = folder.readSync())
      files.push(join(path, entry.name));
    return files;
  } finally {
    folder.closeSync();
  }
}

/** Returns a file's size. A nested folder counts as infinitely large. */
function sizeOf(path: string): number {
  const stats = statSync(path);
  return stats.isFile() ? stats.size : Number.POSITIVE_INFINITY;
}
