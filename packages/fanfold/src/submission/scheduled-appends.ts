/** Prepares a schedule that adds rows in each run. */
import type { Compiled } from "@fanfold/dataflow";
import { extensionOf, FanfoldError, outputOptionsOf } from "@fanfold/job";
import { appends, type JobSpec } from "@fanfold/scheduler";
import { isLive } from "@fanfold/worker";
import { outputEffectsIn } from "./output-effects.js";
import { identityOf } from "./run-identity.js";

/** Marks an appending schedule with an empty key, if all its outputs can take one. The leader fills it in for each run. */
export function withKey(spec: JobSpec, code: Compiled): JobSpec {
  // `identityOf` judges custom sinks.
  if (!appends(spec) || Object.values(code.sinks).some((sink) => extensionOf(sink)?.commitsInBatches))
    return spec;
  try {
    const { once } = identityOf(code, { ...spec.options, once: spec.name });
    return { ...spec, options: { ...spec.options, once: { ...once!, key: "" } } };
  } catch (error) {
    // Where `--once` is refused, the schedule's record protects its due times instead.
    if (FanfoldError.from(error).code === "USAGE") return spec;
    throw error;
  }
}

/** Whether each run adds rows. A key does not change that, because each run has its own. */
export function addsRows(spec: JobSpec, code: Compiled): boolean {
  const { once: _, ...options } = outputOptionsOf(spec.options);
  return outputEffectsIn(code, options).outputEffects!.includes("adds");
}

/** Call it for a job that ignores its due time. @throws `USAGE` if every run would append the same files */
export function checkOwnInput(spec: JobSpec, code: Compiled): void {
  const isOwn = (source: Pick<JobSpec, "reader" | "inputs">): boolean =>
    isLive(source) || "followsDueTime" in source.reader;
  if ((spec.sources ?? [spec]).some(isOwn) || spec.plan.stages.some(({ makesCalls }) => makesCalls)) return;
  if (!addsRows(spec, code)) return;
  // A custom sink may well replace or merge its rows.
  if (Object.values(code.sinks).some((sink) => !extensionOf(sink))) return;
  const param = spec.options.period === undefined ? "dueTime" : "period";
  throw new FanfoldError(
    "USAGE",
    `Every run would append the rows of the same input, because the job does not use its ${param}. A path from the clock is that of the submission. Make the path from the parameter, as in export default ({ ${param} }) => from(…), or read only new files with newFiles(). To append a snapshot in each run, add ${param} to its rows.`,
  );
}
