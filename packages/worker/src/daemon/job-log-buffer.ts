/**
 * Buffers the log lines of user code on their way to the leader. Leaders keep lines only in memory, so a limited
 * number of sent lines is kept here and sent again to a new leader. See docs/decisions/0009.
 *
 * Sending a line costs more than printing it. If lines arrive too fast for long, only the latest of each interval are
 * sent, with the number of lines left out: the last lines before an error are the most useful ones.
 */
import type { ErrorReport, Warning } from "@fanfold/job";
import { type ExecutorToDaemon, type JobLogEntry, JobLogRing, linesLeftOut } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import type { Cancel, Clock } from "@fanfold/transport";

/** How long lines are collected before they are sent. */
const flushMs = 100;
/** The rate limit: the largest burst, the lines per second after that, and the minimum per message. */
export const linesAtOnce = 10_000;
const linesPerSecond = 2_000;
export const linesLeast = 200;
/**
 * The maximum length of a failure in the job's log, since its stack may be long. The attempt's report has the
 * full text.
 */
const failureCharsMax = 4_096;

/** A line that a custom sink prints has no code. */
export type LoggedWarning = Pick<Warning, "text"> & Partial<Warning>;

type Logged = Extract<ExecutorToDaemon, { type: "log" }>;

export interface JobLogBufferDependencies {
  readonly clock: Clock;
  readonly workerId: string;
  /** Whether there is a leader. */
  isUp(): boolean;
  send(entries: readonly JobLogEntry[]): void;
  /** Hides the secrets of a job in a text. */
  mask?(jobId: string, text: string): string;
}

export class JobLogBuffer {
  readonly #with: JobLogBufferDependencies;
  readonly #told = new JobLogRing();
  #waiting: JobLogEntry[] = [];
  #sequence = 0;
  /** How many lines may be sent, as of `#allowedAtMs`. */
  #allowance: number = linesAtOnce;
  #allowedAtMs = 0;
  #stopTimer: Cancel | undefined;

  constructor(dependencies: JobLogBufferDependencies) {
    this.#with = dependencies;
  }

  add(line: Omit<JobLogEntry, "workerId" | "sequence">): void {
    this.#sequence += 1;
    if (this.#waiting.length >= 2 * linesAtOnce) this.#waiting = latestOf(this.#waiting, linesAtOnce);
    const { mask = (_jobId, text) => text } = this.#with;
    const { attempt, message, fields } = line;
    const texts = {
      message: mask(attempt.jobId, message),
      ...(fields !== undefined && { fields: mask(attempt.jobId, fields) }),
    };
    this.#waiting.push({ ...line, ...texts, workerId: this.#with.workerId, sequence: this.#sequence });
    this.#stopTimer ??= this.#with.clock.after(flushMs, () => this.flush());
  }

  /** Adds a line that user code wrote with `context.log`. */
  addLogged({ attempt, level, message, fields }: Logged): void {
    const line = { attempt, atMs: this.#with.clock.nowMs(), level, source: "log" as const, message };
    this.add(fields === undefined ? line : { ...line, fields });
  }

  addPrinted(attempt: AttemptId, stream: "stdout" | "stderr", message: string): void {
    const level = stream === "stdout" ? "info" : "warn";
    this.add({ attempt, atMs: this.#with.clock.nowMs(), level, source: stream, message });
  }

  addFailure(attempt: AttemptId, { message, details }: ErrorReport): void {
    // Do not log a failure that only makes the job switch to its fallback plan. The job reports that as a
    // warning.
    if (details?.["fallsBack"] === true) return;
    const text = `attempt failed: ${message}`.slice(0, failureCharsMax);
    this.add({ attempt, atMs: this.#with.clock.nowMs(), level: "error", source: "failure", message: text });
  }

  /** Sends the warning at once: other workers may finish the job before the next flush. */
  addJobWarning(jobId: string, source: "planning" | "publishing", { code, text }: LoggedWarning): void {
    const attempt = { jobId, stage: 0, task: 0, attempt: 0, epoch: 0 };
    const message = text.slice(0, failureCharsMax);
    this.add({
      attempt,
      atMs: this.#with.clock.nowMs(),
      level: "warn",
      source,
      message,
      ...(code && { code }),
    });
    this.flush();
  }

  addPlanningProgress(jobId: string, message: string): void {
    const attempt = { jobId, stage: 0, task: 0, attempt: 0, epoch: 0 };
    this.add({ attempt, atMs: this.#with.clock.nowMs(), level: "info", source: "planning", message });
  }

  flush(): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
    if (this.#waiting.length === 0 || !this.#with.isUp()) return;
    const lines = latestOf(this.#waiting, this.#allow(this.#waiting.length));
    this.#waiting = [];
    this.#with.send(lines);
    this.#told.add(lines);
  }

  /** Applies the rate limit: returns how many of `lines` waiting lines may be sent now. */
  #allow(lines: number): number {
    const nowMs = this.#with.clock.elapsedMs();
    const earned = ((nowMs - this.#allowedAtMs) / 1_000) * linesPerSecond;
    this.#allowedAtMs = nowMs;
    const allowance = Math.min(linesAtOnce, this.#allowance + earned);
    const allowed = Math.min(lines, Math.max(linesLeast, Math.floor(allowance)));
    this.#allowance = Math.max(0, allowance - allowed);
    return allowed;
  }

  /** Sends all kept lines to a new leader, in one message per job to limit its size. */
  tellAgain(): void {
    for (const jobId of this.#told.jobIds()) this.#with.send(this.#told.of(jobId));
    this.flush();
  }

  /** Forgets all lines, because their jobs belong to an earlier cluster. */
  forget(): void {
    this.#told.clear();
    this.#waiting = [];
  }

  close(): void {
    this.#stopTimer?.();
  }
}

/** Returns the latest `count` lines and all failures, and for each job how many of its lines were left out. */
function latestOf(lines: readonly JobLogEntry[], count: number): JobLogEntry[] {
  const first = lines.length - count;
  if (first <= 0) return [...lines];
  const leftOut = new Map<string, { last: JobLogEntry; count: number }>();
  const failures: JobLogEntry[] = [];
  for (const line of lines.slice(0, first)) {
    const { jobId } = line.attempt;
    if (line.source === "failure") failures.push(line);
    else leftOut.set(jobId, { last: line, count: (leftOut.get(jobId)?.count ?? 0) + (line.leftOut ?? 1) });
  }
  const gaps = [...leftOut.values()].map((gap) => linesLeftOut(gap.last, gap.count));
  return [...failures, ...gaps, ...lines.slice(first)];
}
