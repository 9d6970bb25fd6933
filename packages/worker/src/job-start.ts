import type { TaskAssignment } from "@fanfold/scheduler";

/** Names a job from its submission or its latest resume or rollback on. Its code is loaded anew for each, because what that reads may have changed. */
export function jobStartOf({ attempt, firstVersion = 0 }: TaskAssignment): string {
  return `${attempt.jobId} ${firstVersion}`;
}
