/**
 * Handles a request for a CPU profile: finds the executor of a task, and samples it while it works for that
 * job.
 */
import { FanfoldError } from "@fanfold/job";
import {
  type ProfileAnswer,
  profileAnswerCodec,
  profileMsMax,
  profileSlackMs,
  type WorkerQuestion,
} from "@fanfold/protocol";
import { isSameAttempt } from "@fanfold/scheduler";
import type { Clock } from "@fanfold/transport";
import type { BusyExecutor } from "../pool/executor-pool.js";

export interface ProfileMeans {
  readonly clock: Clock;
  executors(): readonly BusyExecutor[];
}

type Question = Extract<WorkerQuestion, { type: "profile" }>;

/** How often the executor's current task is checked. */
const checkMs = 20;
/** The profile of a job ends when its executor has had no task for this long. */
const idleMsMax = 1_000;

/** Returns an encoded `ProfileAnswer`, or `undefined` if the task does not run here. */
export async function profileTask(question: Question, means: ProfileMeans): Promise<Uint8Array | undefined> {
  const ofJob = means.executors().filter(({ attempt }) => attempt.jobId === question.attempt.jobId);
  const executor =
    ofJob.find(({ attempt }) => isSameAttempt(attempt, question.attempt)) ??
    (question.followsJob ? ofJob[0] : undefined);
  if (executor === undefined) return undefined;
  const answer = await sample(executor, question, means).catch(
    (error: unknown): ProfileAnswer => ({ type: "error", error: FanfoldError.from(error).toReport() }),
  );
  return profileAnswerCodec.encode(answer);
}

async function sample(
  { attempt, process }: BusyExecutor,
  question: Question,
  { clock, executors }: ProfileMeans,
): Promise<ProfileAnswer> {
  const { profiler } = process;
  if (profiler === undefined)
    throw new FanfoldError("USAGE", "Only tasks on workers started by fanfold worker can be profiled.");
  const durationMs = Math.min(question.durationMs, profileMsMax);
  const recorded = profiler.record(durationMs);
  let busyMs = clock.elapsedMs();
  const stopChecking = clock.every(checkMs, () => {
    const now = executors().find((each) => each.process === process)?.attempt;
    if (now !== undefined) busyMs = clock.elapsedMs();
    const goesOn = question.followsJob
      ? (now ?? attempt).jobId === attempt.jobId && clock.elapsedMs() - busyMs < idleMsMax
      : now !== undefined && isSameAttempt(now, attempt);
    if (!goesOn) profiler.stop();
  });
  let stopWaiting = (): void => undefined;
  const timedOut = new Promise<never>((_resolve, reject) => {
    const message =
      "The task cannot be sampled, because it is blocked outside JavaScript, such as in execSync() or a native addon.";
    stopWaiting = clock.after(durationMs + profileSlackMs, () => {
      profiler.stop();
      reject(new FanfoldError("TIMED_OUT", message));
    });
  });
  try {
    const profile = await Promise.race([recorded, timedOut]);
    return { type: "profile", profile, stage: attempt.stage, task: attempt.task };
  } finally {
    stopChecking();
    stopWaiting();
  }
}
