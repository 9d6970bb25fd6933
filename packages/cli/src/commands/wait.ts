/** `fanfold wait`: waits until jobs have ended or a timeout expires. */
import { FanfoldError, JobRun, type JobSummary } from "fanfold";
import { targetOf } from "../connection/target.js";
import { durationText } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { stillRunningText, watching } from "../display/watching.js";
import { ofJob } from "../error-text.js";
import { type JobCommandOptions, statusJson } from "./jobs.js";

export interface WaitOptions extends JobCommandOptions {
  /** In milliseconds. */
  readonly timeout?: number;
}

/** @throws `TIMED_OUT`; the error of the first job that did not succeed */
export async function wait(ids: readonly string[], options: WaitOptions): Promise<void> {
  const runs = [...new Set(ids)].map((jobId) => new JobRun({ ...targetOf(options), jobId }));
  const ended = Promise.all(runs.map((run) => run.follow())).then(() =>
    Promise.allSettled(runs.map((run) => run.result())),
  );
  const farewell = (): string =>
    ids.length === 1 ? stillRunningText(ids[0] ?? "") : "Stopped waiting; the jobs are still running.";
  const isOver = await watching(farewell, () => inTime(ended, options.timeout));
  const jobs = runs.flatMap(({ job }) => job ?? []);
  if (options.json) printJson(jobs.map((job) => statusJson(job)));
  else for (const job of jobs) process.stdout.write(`${terminalSafe(`${job.id} ${job.state}`)}\n`);
  if (!isOver) throw timedOut(ids, jobs, options.timeout ?? 0);
  for (const run of runs) {
    await run.result().catch((error: unknown) => {
      throw ofJob(error, run);
    });
  }
}

/** A longer timer would fire at once. */
const timerMsMax = 2 ** 31 - 1;

/** Waits for the promise. Returns false if the timeout expires first. */
async function inTime(promise: Promise<unknown>, timeoutMs: number | undefined): Promise<boolean> {
  if (timeoutMs === undefined) return promise.then(() => true);
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<false>((resolve) => {
    const after = (ms: number): void => {
      timer = setTimeout(
        () => (ms > timerMsMax ? after(ms - timerMsMax) : resolve(false)),
        Math.min(ms, timerMsMax),
      );
    };
    after(timeoutMs);
  });
  try {
    return await Promise.race([promise.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}

function timedOut(ids: readonly string[], jobs: readonly JobSummary[], timeoutMs: number): FanfoldError {
  if (jobs.length === 0) {
    const text = `No status was received for ${ids.join(", ")} within ${durationText(timeoutMs)}. See: fanfold why ${ids[0]}`;
    return new FanfoldError("TIMED_OUT", text);
  }
  const open = jobs.filter((job) => job.times.finishedMs === null).map((job) => `${job.id} is ${job.state}`);
  const first = jobs.find((job) => job.times.finishedMs === null)?.id ?? "ID";
  const message = `After ${durationText(timeoutMs)}, ${open.join(", ")}. See: fanfold why ${first}`;
  return new FanfoldError("TIMED_OUT", message);
}
