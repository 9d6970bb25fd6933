/** Leaves out the fields that the workers and clients of 0.10.0 would refuse as malformed. */
import { protocolVersion } from "@fanfold/protocol";
import type { JobSpec, TaskAssignment } from "@fanfold/scheduler";

export function assignmentFor(release: number | undefined, assignment: TaskAssignment): TaskAssignment {
  if (release === protocolVersion || assignment.pipeline === undefined) return assignment;
  const { planning: _, ...pipeline } = assignment.pipeline;
  return { ...assignment, pipeline };
}

export function specFor(release: number, spec: JobSpec): JobSpec {
  const { planner: _, ...plan } = spec.plan;
  return release === protocolVersion ? spec : { ...spec, plan };
}
