/** Gives a task what it needs of the state that its job's outputs had when the job began. */
import type { AttemptPorts, Compiled } from "@fanfold/dataflow";
import { extensionOf } from "@fanfold/job";
import type { TaskAssignment } from "@fanfold/scheduler";
import { mergePortOf, tableRowChecks } from "@fanfold/tables";

export function outputPorts(
  { attempt, out, options }: Pick<TaskAssignment, "attempt" | "out" | "options">,
  { sinks }: Compiled,
): Pick<AttemptPorts, "merges" | "rowChecks"> {
  const { basis } = options;
  if (out === null) return {};
  const checks = (basis?.sinks ?? []).flatMap(({ output, description }) => {
    const check = extensionOf(sinks[output])?.rowCheck(description);
    return check === undefined ? [] : [[output, check] as const];
  });
  if (options.skipBadRecords) checks.push(...tableRowChecks(options));
  return {
    ...(basis && { merges: mergePortOf(out, attempt.jobId, options) }),
    rowChecks: checks.length === 0 ? undefined : new Map(checks),
  };
}
