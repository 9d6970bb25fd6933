/** Takes the CPU profile of a running job: chooses a task, and asks its worker. */
import { setTimeout as sleep } from "node:timers/promises";
import { type ClusterHistory, type RunningTask, taskName } from "@fanfold/history";
import { FanfoldError } from "@fanfold/job";
import {
  isWellFormedProfile,
  type ProfileView,
  profileAnswerCodec,
  profileMsDefault,
  profileMsMax,
  profileMsMin,
  profileSlackMs,
  type WorkerQuestion,
  type WorkersAnswer,
} from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";
import type { Query } from "./query.js";

export interface ProfileSources {
  readonly history: ClusterHistory;
  job(jobId: string): JobSummary | undefined;
  askWorker(question: WorkerQuestion, workerId: string): Promise<WorkersAnswer>;
}

/**
 * How long to keep looking for a running task. No task runs between two stages, and a short task may end
 * before its worker is asked.
 */
const patienceMs = 3_000;
const retryMs = 50;
/** The longest time until the answer to a profile request begins. */
export const profileAnswerMsMax: number = patienceMs + profileMsMax + 2 * profileSlackMs;

/** @throws `JOB_UNKNOWN`, `USAGE`, `CONNECTION_LOST`, and the worker's error */
export async function profileJob(jobId: string, query: Query, sources: ProfileSources): Promise<ProfileView> {
  const durationMs = query.whole("durationMs") ?? profileMsDefault;
  const wanted = query.text("task");
  query.refuseOthers();
  if (durationMs < profileMsMin || durationMs > profileMsMax) {
    const message = `A profile lasts from ${profileMsMin} ms to ${profileMsMax / 1_000} s, not ${durationMs} ms.`;
    throw new FanfoldError("USAGE", message);
  }
  for (const deadlineMs = performance.now() + patienceMs; ; await sleep(retryMs)) {
    const job = sources.job(jobId);
    if (job === undefined) throw new FanfoldError("JOB_UNKNOWN", `There is no job ${jobId}.`);
    if (job.times.finishedMs !== null)
      throw new FanfoldError(
        "USAGE",
        `Job ${jobId} has ended (${job.state}). Only running tasks can be profiled.`,
      );
    const running = sources.history.job(jobId)?.running() ?? [];
    const chosen = running.find((each) => wanted === undefined || namesOf(job, each).includes(wanted));
    if (chosen !== undefined) {
      const question = {
        type: "profile",
        attempt: chosen.attempt,
        durationMs,
        followsJob: wanted === undefined,
      } as const;
      const view = viewOf(job, chosen, await sources.askWorker(question, chosen.workerId));
      if (view !== undefined) return view;
    }
    if (performance.now() > deadlineMs) throw notRunning(job, wanted, running);
  }
}

function namesOf({ stages }: JobSummary, { attempt: { stage, task } }: RunningTask): readonly string[] {
  return [taskName(stages, stage, task), `${stage}.${task}`];
}

/** Returns `undefined` if the task no longer runs on that worker. */
function viewOf(job: JobSummary, { workerId }: RunningTask, reply: WorkersAnswer): ProfileView | undefined {
  if (reply.silent > 0)
    throw new FanfoldError("CONNECTION_LOST", `Worker ${workerId} did not send the profile.`);
  if (reply.found === undefined) return undefined;
  const answer = profileAnswerCodec.decode(reply.found.bytes);
  if (answer.type === "error") throw FanfoldError.fromReport(answer.error);
  const { profile, stage, task } = answer;
  if (!isWellFormedProfile(profile))
    throw new FanfoldError("MESSAGE_INVALID", `Worker ${workerId} sent a malformed profile.`);
  return { jobId: job.id, workerId, task: taskName(job.stages, stage, task), profile };
}

const namedTasksMax = 5;

function notRunning(
  job: JobSummary,
  wanted: string | undefined,
  running: readonly RunningTask[],
): FanfoldError {
  if (wanted === undefined || running.length === 0)
    return new FanfoldError(
      "USAGE",
      `No task of job ${job.id} is running. To see why: fanfold why ${job.id}`,
    );
  const names = running.slice(0, namedTasksMax).map((each) => JSON.stringify(namesOf(job, each)[0]));
  const more = running.length > namedTasksMax ? ` and ${running.length - namedTasksMax} more` : "";
  const message = `Task ${JSON.stringify(wanted)} of job ${job.id} is not running. Running tasks: ${names.join(", ")}${more}.`;
  return new FanfoldError("USAGE", message);
}
