/** The decisions of a commit. They are pure functions of the state that `commit-state.ts` has observed. */
import type { PublishRequest } from "../publish-request.js";
import type { CommitState } from "./commit-state.js";

export type LockStep = "stop" | "take" | "wait" | "giveBack" | "undoUpdate" | "removeSpare" | "act";

export function lockStep(state: CommitState, jobId: string): LockStep {
  const { isStaged, lock, pending, isRivalStaged, manifest } = state;
  if (!isStaged) return "stop";
  if (lock?.jobId !== jobId) return lock === undefined ? "take" : "wait";
  if (pending === undefined || pending.jobId === jobId) return "act";
  // A delayed request has removed the lock of a job that is still at work.
  if (isRivalStaged) return "giveBack";
  if (pending.mode !== undefined) return "undoUpdate";
  // Without `_SUCCESS`, the `_PENDING` of a whole output is the only list of its files.
  return manifest === undefined ? "act" : "removeSpare";
}

/** Whether a job may write `_PENDING`. That file decides between two jobs if a delayed request has removed the lock. */
export function mayAnnounce(state: CommitState, jobId: string): boolean {
  return ["act", "removeSpare"].includes(lockStep(state, jobId));
}

export function isUpdating({ pending }: Pick<CommitState, "pending">, jobId: string): boolean {
  return pending?.jobId === jobId && pending.mode !== undefined;
}

/** Whether a job has stopped while it published a whole output under plain names. Its `_PENDING` is the only list of the files. */
export function isHalfPublished({ manifest, pending }: Pick<CommitState, "manifest" | "pending">): boolean {
  return manifest === undefined && pending !== undefined && pending.mode === undefined;
}

/** A job that has stopped while it held the lock. */
export interface Leftover {
  readonly decision: PublishRequest | undefined;
  /** `lost`: a process has fallen silent, or a cluster's job has failed. `stalled`: a cluster's job may still succeed. */
  readonly life: "dead" | "lost" | "stalled";
}

/**
 * Decides what the next job does with the commit of a stopped one. `compare` finishes it, and the next job then replaces its files
 * if it has written the same ones. Undoing is safe if nothing else is published, or if the next job brings the same rows.
 */
export function fateOf(
  { decision, life }: Leftover,
  next: Pick<PublishRequest, "origin">,
): "finish" | "compare" | "undo" {
  if (decision === undefined) return "undo";
  if (decision.once !== undefined) return "finish";
  if (!isAppend(decision)) return life === "dead" ? "undo" : "finish";
  if (life === "stalled" && !decision.hasFailed) return "finish";
  const { origin } = decision;
  // Earlier releases noted no origin.
  if (isOnlyOutput(decision) || origin === undefined) return "undo";
  if (origin.asked !== next.origin?.asked) return "finish";
  return origin.found !== undefined && origin.found === next.origin.found ? "undo" : "compare";
}

/** Whether the job publishes nothing else, so that undoing this commit undoes the whole job. */
export function isOnlyOutput({ main, others = [], hasSinks, tableFolders }: PublishRequest): boolean {
  return main === undefined && others.length === 0 && !hasSinks && tableFolders === undefined;
}

/** Whether running the job again would add its rows again. */
export function isAppend({ mode, isWhole }: PublishRequest): boolean {
  return mode === "append" && isWhole !== true;
}
