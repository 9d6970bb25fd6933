/**
 * Keeps a job from being published twice when the engine starts its driver again. Each attempt has its own job id, from which a later
 * one can tell the earlier ids. It removes their staging first, so that they can commit nothing more, and then looks at the outputs.
 */
import { createHash, randomUUID } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import { foldersOf, type JobSpec } from "@fanfold/scheduler";
import { endKilledJob } from "@fanfold/tables";
import type { DriverAttempt } from "./engine.js";

/** The id has the form of a UUID, by which tables recognize their jobs. */
export function jobIdOf(attempt: DriverAttempt | undefined): string {
  if (attempt === undefined) return randomUUID();
  const hash = createHash("sha256").update(`${attempt.number} ${attempt.key}`).digest("hex");
  return hash.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "$1-$2-$3-$4-$5");
}

/**
 * Returns the id of the earlier attempt that has published the job, if one has. A load never counts as published: its outputs
 * know which files they have, and more may have arrived. Nor does a run with a key, which its outputs know.
 *
 * @throws `OUTPUT_CONFLICT` if an attempt has appended to only some tables
 */
export async function endEarlierAttempts(spec: JobSpec, attempt: DriverAttempt): Promise<string | undefined> {
  const { tables, loading, once, mode } = spec.options;
  for (let number = attempt.number - 1; number > 0; number--) {
    const jobId = jobIdOf({ ...attempt, number });
    const { published, unpublished } = await endKilledJob(spec.out!, jobId, tables);
    for (const folder of foldersOf(spec).slice(1)) await endKilledJob(folder, jobId);
    if (published.length === 0 || (loading ?? once) !== undefined) continue;
    if (unpublished.length === 0) return jobId;
    if (mode === "append")
      throw new FanfoldError(
        "OUTPUT_CONFLICT",
        `Attempt ${number} of the driver has published ${published.join(", ")}, but not ${unpublished.join(", ")}`,
        { details: { isPartlyPublished: true } },
      );
  }
  return undefined;
}
