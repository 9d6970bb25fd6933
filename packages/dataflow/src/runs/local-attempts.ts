import { join } from "node:path";
import type { JobLog } from "@fanfold/job";
import { memoryBytesDefault } from "@fanfold/records";
import type { AttemptSettings } from "../attempt-settings.js";
import { addWorkFolder } from "../segment/work-area.js";
import type { PlanHost } from "./plan-run.js";

const nothing = (): void => undefined;
const silent: JobLog = { debug: nothing, info: nothing, warn: nothing, error: nothing };

/** Returns the settings for the attempts of a `PlanRun`. Each gets new folders below `workDir` and `outputDir`. */
export function localAttempts(
  given: Partial<AttemptSettings> & Pick<AttemptSettings, "jobId" | "params" | "workDir">,
): PlanHost["attempt"] {
  return ({ id, kind }, taskIndex) => {
    const workDir = join(given.workDir, `${id}-${taskIndex}`);
    const outputDir = join(given.outputDir ?? given.workDir, `${id}-${taskIndex}-output`);
    for (const dir of [workDir, outputDir]) addWorkFolder(dir, true);
    return {
      attempt: 1,
      memoryBytes: memoryBytesDefault,
      log: silent,
      signal: new AbortController().signal,
      onProgress: nothing,
      ...given,
      collectRecords: false,
      stage: kind,
      taskIndex,
      workDir,
      outputDir,
    };
  };
}
