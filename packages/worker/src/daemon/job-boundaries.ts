/** Stores the key boundaries of range-partitioned stages. The coordinator sends them once per map stage. */
import { FanfoldError } from "@fanfold/job";
import type { AttemptId, SendBoundaries, TaskAssignment } from "@fanfold/scheduler";

export class JobBoundaries {
  readonly #stages = new Map<string, readonly Uint8Array[]>();

  apply({ jobId, stage, boundaries }: Omit<SendBoundaries, "workerId" | "type">): void {
    this.#stages.set(nameOf({ jobId, stage }), boundaries);
  }

  /**
   * Returns a task's boundaries; `undefined` if its keys are hashed. @throws `INTERNAL` if they have not
   * arrived
   */
  of({ attempt, boundaryCount }: TaskAssignment): readonly Uint8Array[] | undefined {
    if (boundaryCount === undefined) return undefined;
    const known = this.#stages.get(nameOf(attempt));
    if (known?.length === boundaryCount) return known;
    throw new FanfoldError("INTERNAL", `knows ${known?.length ?? 0} of ${boundaryCount} boundaries`);
  }

  forget(jobId: string): void {
    for (const name of this.#stages.keys()) if (name.startsWith(`${jobId}/`)) this.#stages.delete(name);
  }
}

function nameOf({ jobId, stage }: Pick<AttemptId, "jobId" | "stage">): string {
  return `${jobId}/${stage}`;
}
