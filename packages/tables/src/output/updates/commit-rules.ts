/** The decisions of a commit. They are pure functions of the state that `commit-state.ts` has observed. */
import { FanfoldError, type Origin, recoverWith } from "@fanfold/job";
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

/** `ask`: the facts do not decide, so the user must. */
type Fate = "finish" | "undo" | "ask";

/** The run that comes after a stopped one. */
export interface NextRun {
  readonly origin?: Origin | undefined;
  readonly recover?: readonly string[] | undefined;
}

/** Decides what the next job does with the commit of a stopped one. Undoing is safe if nothing else is published. */
export function fateOf({ decision, life }: Leftover, next: NextRun): Fate {
  if (decision === undefined) return "undo";
  if (decision.once !== undefined) return "finish";
  if (!isAppend(decision)) return life === "dead" ? "undo" : "finish";
  if (life === "stalled" && !decision.hasFailed) return "finish";
  // The next run of a load brings what the folder lacks.
  if (isOnlyOutput(decision) || decision.loading !== undefined) return "undo";
  return fateOfAppend({ jobId: decision.jobId, origin: decision.basis?.origin ?? { asked: "" } }, next);
}

/** Decides about a stopped append that has published rows. It is undone only for a run that is known to bring the same ones. */
export function fateOfAppend(
  { jobId, origin }: { readonly jobId: string; readonly origin: Origin | undefined },
  { origin: next, recover = [] }: NextRun,
): Fate {
  if (recover.includes(`undo=${jobId}`)) return "undo";
  // Only an append without a key can repeat one.
  if (recover.includes(`finish=${jobId}`) || next === undefined || origin === undefined) return "finish";
  if (origin.names === undefined) return "ask";
  // A repeat may name more files than the stopped run, as when the shell expands a glob, but not fewer.
  const isNamed = ([first]: readonly string[], index: number): boolean =>
    first === undefined || next.names?.[index]?.includes(first) === true;
  if (origin.asked !== next.asked || !origin.names.every(isNamed)) return "finish";
  return origin.found !== undefined && origin.found === next.found ? "undo" : "ask";
}

export function undecidedError(out: string, jobId: string, state: "committed" | "decided"): FanfoldError {
  const published =
    state === "committed"
      ? "after it had appended its rows"
      : "before its plain files were added, but its other outputs have its rows";
  const message = `The job ${jobId} stopped in ${out} ${published}. This run has the same inputs and parameters, but their data may have changed, so it adds nothing. If it has those rows again, add ${recoverWith(`undo=${jobId}`)}, which drops that job's plain files. If it has only other rows, add ${recoverWith(`finish=${jobId}`)}.`;
  return new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: out } });
}

/** Whether the job publishes nothing else, so that undoing this commit undoes the whole job. */
export function isOnlyOutput({ main, others = [], hasSinks, tableFolders }: PublishRequest): boolean {
  return main === undefined && others.length === 0 && !hasSinks && tableFolders === undefined;
}

/** Whether running the job again would add its rows again. */
export function isAppend({ mode, isWhole }: PublishRequest): boolean {
  return mode === "append" && isWhole !== true;
}
