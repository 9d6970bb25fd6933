/**
 * Recognizes an output that a job has moved into its staging folder in order to replace it. The names are
 * defined in `output/disk/staging.ts` and `output/disk/replaced-output.ts`.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";

export function isStagingName(name: string): boolean {
  return name.startsWith(".") && name.includes(".fanfold-", 1) && !name.endsWith(".discarded");
}

/**
 * Returns the name of the output that a staging folder belongs to. A long name is hashed there, so it is
 * looked up in `names`.
 */
export function outputNameOf(staging: string, names: readonly string[]): string {
  const short = staging.slice(1, staging.lastIndexOf(".fanfold-"));
  if (!/^[\da-f]{32}$/.test(short)) return short;
  return names.find((name) => createHash("sha256").update(name).digest("hex").startsWith(short)) ?? short;
}

/**
 * Fails if a job has moved the output at `path` into this staging folder in order to replace it. @throws
 * `INPUT_UNREADABLE`
 */
export function checkNotMoved(path: string, stagingName: string): void {
  const staging = join(dirname(path), stagingName);
  if (!namesIfAny(staging).some((name) => name.startsWith("replaced-")) || existsSync(path)) return;
  const message = `${path} is being replaced by another job, which has moved it into ${staging}; run this job again when it is back. If that job was killed, move the output back from there, or delete that folder to discard the output`;
  throw new FanfoldError("INPUT_UNREADABLE", message, { details: { path } });
}

export function namesIfAny(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
