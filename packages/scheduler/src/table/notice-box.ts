/**
 * The notifications that wait to be delivered (a transactional outbox). A notice is added by the command that ends its
 * job, and removed by a command after its delivery, so a change of leader can repeat it but never lose it.
 */
import type { ErrorReport } from "@fanfold/job";
import { noticeChecksMax, noticesMax, noticeTextMax } from "../limits.js";
import { checkResults } from "./check-results.js";
import type { JobSpec } from "./job-spec.js";
import type { Schedule, StopReason } from "./schedule-list.js";
import { type Skips, skippedCounts, skippedPaths } from "./skip-rules.js";

/** The optional kinds of notices. */
export type NoticeTopic = "stopped" | "warned";

/** Reports a failed job, the first success after one, a success with warnings, or a stopped schedule. */
export interface Notice {
  readonly id: string;
  readonly atMs: number;
  /** Absent for a stopped schedule. */
  readonly jobId?: string;
  readonly name: string;
  readonly owner?: string;
  readonly schedule?: string;
  /** Set for a failure. */
  readonly error?: Pick<ErrorReport, "code" | "message">;
  readonly stopped?: StopReason;
  readonly warnings?: {
    readonly skippedFiles: number;
    readonly skippedPaths: readonly string[];
    /** The names of the first checks that have warned. */
    readonly checks: readonly string[];
  };
}

/** Turns the collection of notices on or off, and removes delivered ones. */
export interface NoticesChanged {
  readonly type: "noticesChanged";
  readonly atMs: number;
  readonly isOn: boolean;
  readonly topics?: readonly NoticeTopic[];
  readonly delivered: readonly string[];
}

export interface NoticeBox {
  /** Whether the leader has a URL to notify. */
  readonly isOn: boolean;
  readonly topics?: readonly NoticeTopic[];
  /** The number of notices so far, which makes their ids unique. */
  readonly count: number;
  readonly pending: readonly Notice[];
  /** The schedules, and the pairs of owner and job name, whose latest job has failed. */
  readonly failing: readonly string[];
}

export const noNotices: NoticeBox = { isOn: false, count: 0, pending: [], failing: [] };

export function changeNotices(box: NoticeBox, { isOn, topics, delivered }: NoticesChanged): NoticeBox {
  return {
    ...box,
    isOn,
    ...(topics && { topics }),
    pending: box.pending.filter(({ id }) => !delivered.includes(id)),
  };
}

interface EndedJob {
  readonly id: string;
  readonly spec: JobSpec;
  readonly error: ErrorReport | undefined;
  readonly skips: Skips;
  readonly counters: ReadonlyMap<string, number>;
}

/** Returns the box after a job has failed or succeeded. */
export function noteOutcome(box: NoticeBox, job: EndedJob, atMs: number): NoticeBox {
  if (!box.isOn) return box;
  const { id: jobId, error } = job;
  const { name, owner, schedule } = job.spec;
  const subject = schedule?.name ?? `${name} of ${owner}`;
  const about = {
    atMs,
    jobId,
    name,
    ...(owner !== undefined && { owner }),
    ...(schedule && { schedule: schedule.name }),
  };
  const failing = box.failing.filter((each) => each !== subject);
  if (error !== undefined)
    return withNotice(
      { ...box, failing: [...failing, subject].slice(-noticesMax) },
      { ...about, error: { code: error.code, message: error.message.slice(0, noticeTextMax) } },
    );
  const recovered = box.failing.includes(subject) ? withNotice({ ...box, failing }, about) : box;
  const warnings = box.topics?.includes("warned") && warningsOf(job);
  return warnings ? withNotice(recovered, { ...about, warnings }) : recovered;
}

function warningsOf({ skips, counters }: EndedJob): Notice["warnings"] {
  const { skippedFiles = 0 } = skippedCounts(skips);
  const checks = checkResults(counters).flatMap(({ name, brokenRules }) => (brokenRules > 0 ? name : []));
  if (skippedFiles + checks.length === 0) return undefined;
  return { skippedFiles, skippedPaths: skippedPaths(skips), checks: checks.slice(0, noticeChecksMax) };
}

export function noteStopped(
  box: NoticeBox,
  { name: schedule, spec: { name, owner } }: Schedule,
  why: Pick<Notice, "atMs" | "stopped">,
): NoticeBox {
  return withNotice(box, { ...why, name, schedule, ...(owner !== undefined && { owner }) });
}

function withNotice(box: NoticeBox, notice: Omit<Notice, "id">): NoticeBox {
  const count = box.count + 1;
  const id = `${notice.jobId ?? notice.schedule}-${count}`;
  return { ...box, count, pending: [...box.pending, { id, ...notice }].slice(-noticesMax) };
}
