/**
 * The schedules of the job table. The leader evaluates their cron expressions and logs the resulting times, because
 * replicas may have different time zone data. A run is an ordinary submission that names the revision of its schedule.
 * Accepting it starts a new revision, so a due time that is proposed twice starts one job.
 * A schedule that follows another becomes due by the command with which the other's run succeeds. Further due times wait in
 * its queue (`due-queue.ts`).
 */

import type { ErrorReport } from "@fanfold/job";
import { rowsBehind } from "@fanfold/job";
import { queuedDueTimesMax, scheduleBytesMax, schedulesMax } from "../limits.js";
import type { AccessList } from "./access-list.js";
import {
  backfillMarksOf,
  type DueState,
  type EndedRun,
  hasRoomFor,
  mayUndo,
  needsEachRun,
  outcomeAt,
  type QueuedDue,
  type Run,
  replacesAll,
  withEnded,
  withMissed,
  withoutBackfill,
  withoutOutcomes,
  withoutQueued,
  withQueued,
  withRestarted,
  withStarted,
  withStartedByHand,
} from "./due-queue.js";
import { type JobSpec, outputEffectsOf } from "./job-spec.js";
import { plainBytes } from "./plain-checksum.js";
import type { NextTiming, ScheduleChange, ScheduleChanged, Timing } from "./schedule-change.js";

export interface Schedule extends Timing, DueState {
  readonly name: string;
  /** The job that each run submits. Its owner owns the schedule. */
  readonly spec: JobSpec;
  /** The key with which the owner has logged in. The schedule stops when it is revoked. */
  readonly grant?: string;
  /** The id of the latest change or run. */
  readonly revision: string;
  readonly createdMs: number;
  /**
   * The earliest due time that has not had its run; `null` if the expression has no more. With `after`, it is the due
   * time of the latest success that has not had its run.
   */
  readonly nextMs: number | null;
  /** The time at which `nextMs` was computed, by the clock of the leader that did so. */
  readonly computedMs: number;
  readonly pausedBy?: string;
  readonly lastDueMs?: number;
  readonly lastJobId?: string;
  readonly lastSuccessMs?: number;
  /** With `newRows()`: the rows that were not loaded after the latest run that could tell. */
  readonly rowsBehind?: number;
  /** The idempotency key of the latest backfill. */
  readonly backfillKey?: string;
  /** Up to this time, a deleted schedule has appended to the same output, and not under this one's keys. */
  readonly unkeyedUntilMs?: number;
}

/** Marks a submission as the run of a due time. It is refused unless its schedule still has this revision. */
export interface DueRun {
  readonly revision: string;
  readonly nextMs: number | null;
  /** Whether the due time is the schedule's next one, from its queue, or chosen by a user. Replay: `unrecorded` is the next one, without an outcome. */
  readonly kind: "next" | "queued" | "byHand" | "unrecorded";
  /** Set if a run by hand is for a due time of the schedule, and not for the time of its start. */
  readonly isDue?: true;
  /** The due times that this run has skipped. */
  readonly missed?: readonly number[];
}

export type ScheduleState = "active" | "paused" | "revoked";

export function scheduleStateOf({ pausedBy, grant }: Schedule, { grants }: AccessList): ScheduleState {
  const isValid =
    grant === undefined || grants.some(({ id, revokedMs }) => id === grant && revokedMs === undefined);
  return !isValid ? "revoked" : pausedBy === undefined ? "active" : "paused";
}

export function unknownSchedule(name: string): ErrorReport {
  return { code: "SCHEDULE_UNKNOWN", message: `There is no schedule ${name}.` };
}

/** Why a schedule starts no runs although nobody has paused it: its owner is revoked, or the one that it follows is deleted. */
export type StopReason = "revoked" | "orphaned";

/** Returns why this user may not change the schedule or start its runs, if so. */
export function scheduleRefusal(
  name: string,
  schedule: Schedule | undefined,
  { by, isAdmin }: Pick<ScheduleChanged, "by" | "isAdmin">,
): ErrorReport | undefined {
  if (schedule === undefined) return unknownSchedule(name);
  if (isAdmin || schedule.spec.owner === by) return undefined;
  const message = `The schedule ${name} belongs to ${schedule.spec.owner}, and you are ${by}. Ask its owner, or run this on a coordinator's machine.`;
  return { code: "NOT_OWNER", message };
}

export class ScheduleList {
  readonly #byName: Map<string, Schedule>;

  constructor(schedules: readonly Schedule[] = []) {
    this.#byName = new Map(schedules.map((schedule) => [schedule.name, schedule]));
  }

  get(name: string): Schedule | undefined {
    return this.#byName.get(name);
  }

  /** Returns the schedules in the order of their creation. */
  all(): Schedule[] {
    return [...this.#byName.values()];
  }

  followersOf(name: string): Schedule[] {
    return this.all().filter(({ after }) => after === name);
  }

  /** Returns the schedules that follow this one, directly or not. */
  allAfter(name: string): Schedule[] {
    return this.followersOf(name).flatMap((each) => [each, ...this.allAfter(each.name)]);
  }

  /** Returns the reason of each stopped schedule, by its name. */
  stopped(access: AccessList): Map<string, StopReason> {
    const reasons = new Map<string, StopReason>();
    for (const [name, schedule] of this.#byName)
      if (scheduleStateOf(schedule, access) === "revoked") reasons.set(name, "revoked");
      else if (!this.#byName.has(schedule.after ?? name)) reasons.set(name, "orphaned");
    return reasons;
  }

  /** Applies a change, or returns why it is refused. */
  change(command: ScheduleChanged, access: AccessList): ErrorReport | undefined {
    const { name, change, id: revision, atMs, by } = command;
    const before = this.#byName.get(name);
    const isNew = before === undefined && change.type === "set";
    const refusal = isNew ? undefined : scheduleRefusal(name, before, command);
    if (refusal !== undefined) return refusal;
    switch (change.type) {
      case "set":
        return this.#orderRefusal(name, change.after) ?? this.#set(command, change);
      case "update":
        return this.#orderRefusal(name, change.timing?.after) ?? this.#update(before!, command, change);
      case "delete":
        this.#byName.delete(name);
        break;
      case "cancel":
        this.#byName.set(name, { ...missing(withoutBackfill(before!), change.missed), revision });
        break;
      case "drop":
        this.#byName.set(name, { ...dropped(before!, change), revision });
        break;
      case "backfill":
        return this.#backfill(before!, revision, change);
      case "pause":
        this.#byName.set(name, { pausedBy: by, ...before!, revision });
        break;
      case "resume": {
        if (scheduleStateOf(before!, access) === "active") break;
        const { pausedBy: _by, grant, ...rest } = before!;
        const isRevoked = scheduleStateOf(before!, access) === "revoked";
        // A leader whose clock is behind must not bring back a due time that has had its run.
        const nextMs = change.nextMs === null ? null : Math.max(change.nextMs, rest.nextMs ?? 0);
        const resumed = { ...rest, ...grantOf(isRevoked ? command.grant : grant), revision, nextMs };
        this.#byName.set(name, missing(resumed, change.missed));
        break;
      }
      case "skip": {
        const { nextMs, missed } = change;
        this.#byName.set(name, { ...missing(before!, missed), revision, nextMs, computedMs: atMs });
        break;
      }
      case "rewind": {
        const { lastDueMs: _wrong, ...rest } = before!;
        this.#byName.set(name, { ...rest, revision, nextMs: change.nextMs, computedMs: atMs });
      }
    }
    return undefined;
  }

  #backfill(
    before: Schedule,
    revision: string,
    { dueTimes, key, isUnconfirmed, revision: checked }: Extract<ScheduleChange, { type: "backfill" }>,
  ): ErrorReport | undefined {
    if (before.backfillKey === key) return undefined;
    if (before.revision !== checked)
      return { code: "OUTPUT_BUSY", message: `The schedule ${before.name} has just changed. Try again.` };
    const full = [before, ...this.allAfter(before.name)].find((each) => !hasRoomFor(each, dueTimes));
    if (full !== undefined) {
      const message = `At most ${queuedDueTimesMax} due times can wait in the schedule ${full.name}, and ${full.queue?.length ?? 0} do. Ask for fewer days, or wait.`;
      return { code: "LIMIT_EXCEEDED", message };
    }
    const marks = { isBackfill: true as const, ...(isUnconfirmed && { isUnconfirmed }) };
    const added = dueTimes.map((dueMs) => ({ dueMs, ...marks }));
    this.#byName.set(before.name, { ...withQueued(before, added), revision, backfillKey: key });
    return undefined;
  }

  #orderRefusal(name: string, after: string | undefined): ErrorReport | undefined {
    if (after === undefined || after === this.get(name)?.after) return undefined;
    const chain = [name];
    for (let next: string | undefined = after; next !== undefined; next = this.get(next)?.after) {
      chain.push(next);
      if (next === name)
        return {
          code: "USAGE",
          message: `Schedules cannot follow each other in a circle: ${chain.slice(-20).join(" after ")}.`,
        };
    }
    return this.#byName.has(after) ? undefined : unknownSchedule(after);
  }

  #update(
    before: Schedule,
    { name, id: revision, atMs }: ScheduleChanged,
    { timing, policy, secrets, mergedWith }: Extract<ScheduleChange, { type: "update" }>,
  ): ErrorReport | undefined {
    if (secrets !== undefined && mergedWith !== before.spec.secrets?.digest)
      return {
        code: "USAGE",
        message: `The secrets of the schedule ${name} were changed meanwhile. Try again.`,
      };
    const { after: _after, ...rest } = owing(before, timing);
    const spec = secrets ? { ...before.spec, secrets } : before.spec;
    const changed = { ...rest, ...policy, ...retimed(before, timing ?? before, atMs), spec, revision };
    this.#byName.set(name, withoutStaleRetries(changed));
    return undefined;
  }

  #set(
    { name, id: revision, atMs, grant }: ScheduleChanged,
    {
      spec,
      catchUp,
      retryForMs,
      isNewOutput,
      unkeyedUntilMs,
      ...timing
    }: Extract<ScheduleChange, { type: "set" }>,
  ): ErrorReport | undefined {
    const others = this.all().filter((each) => each.name !== name);
    const bytes = others.reduce((sum, each) => sum + bytesOf(each.spec), bytesOf(spec));
    if (others.length >= schedulesMax || bytes > scheduleBytesMax) {
      const message = `A cluster can have ${schedulesMax} schedules, whose plans and parameters take ${scheduleBytesMax / 2 ** 20} MiB in all. Delete one first.`;
      return { code: "LIMIT_EXCEEDED", message };
    }
    const before = this.#byName.get(name);
    const earlier: Partial<Schedule> & Pick<Schedule, "createdMs"> = before
      ? owing(before, timing)
      : { createdMs: atMs };
    const { grant: _former, after: _after, catchUp: _catchUp, retryForMs: _retry, ...history } = earlier;
    const schedule = {
      ...history,
      name,
      spec,
      revision,
      ...retimed(before, timing, atMs),
      ...(catchUp !== undefined && { catchUp }),
      ...(unkeyedUntilMs !== undefined && { unkeyedUntilMs }),
      ...(retryForMs ? { retryForMs } : {}),
      ...grantOf(grant),
    };
    this.#byName.set(name, withoutStaleRetries(isNewOutput ? withoutOutcomes(schedule) : schedule));
    return undefined;
  }

  /** Returns whether the run of a due time may still start. */
  admits(spec: JobSpec, { revision, kind }: DueRun, access: AccessList): boolean {
    const schedule = this.#of(spec);
    if (kind === "byHand") return true;
    if (schedule?.revision !== revision || scheduleStateOf(schedule, access) !== "active") return false;
    if (kind !== "unrecorded" && this.isHeldBack(schedule, spec.schedule!.dueMs, access)) return false;
    return kind !== "queued" || schedule.queue?.some(({ dueMs }) => dueMs === spec.schedule!.dueMs) === true;
  }

  /** Returns whether a run must wait, so that a follower reads the whole output of its own due time. */
  isHeldBack({ name, after, queue, spec }: Schedule, dueMs: number, access: AccessList): boolean {
    const queued = queue?.find((due) => due.dueMs === dueMs);
    if (queued?.needsOutput && this.get(after ?? "")?.current !== undefined) return true;
    if (!replacesAll(spec)) return false;
    // A regular run does not wait for the run that follows an ordinary success, because those may be merged.
    return this.followersOf(name).some(
      (follower) =>
        (queued ? follower.current !== undefined : follower.current?.needsOutput) ||
        (scheduleStateOf(follower, access) === "active" &&
          ((queued && follower.nextMs !== null) ||
            follower.queue?.some(({ needsOutput, retry }) => needsOutput && retry === undefined))),
    );
  }

  /** Refuses a user's run of a due time whose rows are added already. Replay: a retry without `run` is checked only beside automatic ones. */
  repeatRefusal(spec: JobSpec, run: DueRun | undefined): ErrorReport | undefined {
    const schedule = this.#of(spec);
    const isChecked = run === undefined ? schedule?.retryForMs : run.kind === "byHand";
    const outcome = isChecked && schedule ? outcomeAt(schedule, spec.schedule!.dueMs) : undefined;
    // A failed run may have written nothing, so its own error says whether it may be retried.
    if (outcome?.state !== "succeeded") return undefined;
    const again = `use: fanfold schedules run ${schedule!.name} --from DATE --to DATE --yes`;
    // It may have been published without its key, before the schedule had keys.
    if (spec.options.once !== undefined) {
      const message = `Job ${outcome.jobId} has already published the rows of the key "${spec.options.once.key}". If an output lacks them, ${again}`;
      return { code: "USAGE", message };
    }
    if (!outputEffectsOf(spec).includes("adds")) return undefined;
    const message = `Job ${outcome.jobId} has already added the rows of this due time. To add them again, ${again}`;
    return { code: "USAGE", message };
  }

  /** Notes an accepted job, which may belong to a schedule. */
  started(job: Run, run: DueRun | undefined): void {
    const before = this.#of(job.spec);
    if (before === undefined) return;
    const after = run ? { ...withRun(before, job, run), revision: job.id } : withRestarted(before, job);
    this.#byName.set(before.name, { ...after, lastJobId: job.id });
  }

  /** Notes a failed job that runs again under its own id. */
  resumed(job: Run): void {
    const before = this.#of(job.spec);
    if (before !== undefined) this.#byName.set(before.name, withRestarted(before, job));
  }

  /** Notes the end of a job. Returns whether its schedule will try it again. */
  ended(job: EndedRun, atMs: number, access: AccessList): boolean {
    const before = this.#of(job.spec);
    if (before === undefined) return false;
    const isSuccess = job.state === "succeeded";
    const behind = rowsBehind(job.spec.options.basis?.load, isSuccess);
    const after = {
      ...withEnded(before, job, atMs),
      ...(isSuccess && { lastSuccessMs: atMs }),
      ...(behind !== undefined && { rowsBehind: behind }),
    };
    this.#byName.set(before.name, after);
    const { dueMs } = job.spec.schedule!;
    for (const each of isSuccess ? this.followersOf(before.name) : []) {
      const follower = replacesAll(job.spec) ? withoutOutdated(each) : each;
      if (scheduleStateOf(follower, access) === "active")
        // The new revision refuses a run that is already proposed for an earlier success, which would use this one up.
        this.#byName.set(follower.name, { ...following(follower, before, job), revision: job.id });
      else
        this.#byName.set(
          follower.name,
          before.current ? withMissed(withRecord(follower), [dueMs]) : follower,
        );
    }
    return after.queue?.some((each) => each.dueMs === dueMs && each.retry !== undefined) === true;
  }

  #of({ schedule }: JobSpec): Schedule | undefined {
    return schedule && this.#byName.get(schedule.name);
  }
}

function withRun(before: Schedule, job: Run, { kind, isDue, nextMs, missed }: DueRun): Schedule {
  if (kind === "byHand") return withStartedByHand(withRecord(before), job, isDue);
  const started =
    kind === "unrecorded"
      ? withRestarted(before, job)
      : withStarted(withMissed(withRecord(before), missed), job, kind === "queued");
  const passed = { nextMs, computedMs: job.submittedMs, lastDueMs: job.spec.schedule!.dueMs };
  return kind === "queued" ? started : { ...started, ...passed };
}

/** Makes a follower due after a success. Ordinary successes that wait together lead to one run. */
function following(follower: Schedule, followed: Schedule, { id, spec }: Run): Schedule {
  const [{ dueMs }, { current, catchUp }] = [spec.schedule!, followed];
  const own = current?.jobId === id ? current : undefined;
  const isLate = own?.isQueued === true && !own.isBackfill && dueMs < (follower.lastDueMs ?? 0);
  // Only a backfill may leave an output with an older due time than it had. The leader drops an unconfirmed one.
  if (isLate && replacesAll(follower.spec))
    return { ...follower, nextMs: Math.max(follower.nextMs ?? 0, follower.lastDueMs!) };
  // Only a run with a key counts here, so that stored runs without one replay to the same queue.
  const isNeeded = outcomeAt(followed, dueMs)?.key !== undefined && needsEachRun(followed);
  const getsEach = own?.isQueued || catchUp || isNeeded || follower.catchUp || follower.spec.options.period;
  if (getsEach && hasRoomFor(follower, [dueMs]))
    return withQueued(follower, [
      {
        dueMs,
        ...backfillMarksOf(own),
        ...(replacesAll(spec) && { needsOutput: true as const }),
      },
    ]);
  return { ...follower, nextMs: Math.max(follower.nextMs ?? 0, dueMs) };
}

/** Drops a follower's waiting runs and tries whose input has been replaced. */
function withoutOutdated(follower: Schedule): Schedule {
  const isOutdated = ({ needsOutput, retry, isBackfill }: QueuedDue): boolean =>
    needsOutput || (retry !== undefined && !isBackfill);
  const times = follower.queue?.filter(isOutdated).map(({ dueMs }) => dueMs);
  return times?.length ? withMissed(withoutQueued(withRecord(follower), isOutdated), times) : follower;
}

function missing(schedule: Schedule, times: readonly number[] | undefined): Schedule {
  return times ? withMissed(withRecord(schedule), times) : schedule;
}

/** A confirmed backfill that has taken the place of the due time since the proposal stays. */
function dropped(
  schedule: Schedule,
  { dueMs, isRepeat }: Extract<ScheduleChange, { type: "drop" }>,
): Schedule {
  const rest = withoutQueued(schedule, (due) => due.dueMs === dueMs && (isRepeat ?? !mayUndo(due)));
  const isNext = rest.after !== undefined && rest.nextMs === dueMs;
  return missing(isNext ? { ...rest, nextMs: null } : rest, isRepeat ? undefined : [dueMs]);
}

/** The runs before the first recorded one are unknown. */
export function withRecord(schedule: Schedule): Schedule {
  const { outcomes, lastDueMs, unrecordedUntilMs } = schedule;
  const isUnknown = outcomes === undefined && unrecordedUntilMs === undefined && lastDueMs !== undefined;
  return isUnknown ? { ...schedule, unrecordedUntilMs: lastDueMs } : schedule;
}

function withoutStaleRetries(schedule: Schedule): Schedule {
  return schedule.retryForMs ? schedule : withoutQueued(schedule, ({ retry }) => retry !== undefined);
}

/** Keeps the due times that a change of the timing passes, except one whose run has started since the proposal. */
function owing(before: Schedule, timing: NextTiming | undefined): Schedule {
  const owed = timing?.owed?.filter((dueMs) => outcomeAt(before, dueMs) === undefined) ?? [];
  const added = owed.map((dueMs): QueuedDue => ({ dueMs, isBackfill: true, isUnconfirmed: true }));
  return missing(added.length > 0 ? withQueued(before, added) : before, timing?.missed);
}

/** Returns the fields of a schedule for a new timing. If it is the same, a run that is due but waits is not lost. */
function retimed(
  before: Schedule | undefined,
  timing: NextTiming,
  atMs: number,
): NextTiming & Pick<Schedule, "computedMs"> {
  const { cron, timeZone, after } = timing;
  const isSame = before?.cron === cron && before.timeZone === timeZone && before.after === after;
  const { nextMs, computedMs } = isSame ? before : { ...timing, computedMs: atMs };
  return { cron, timeZone, ...(after !== undefined && { after }), nextMs, computedMs };
}

/** Each change adds up the sizes of all specs, so each is measured only once. */
const sizes = new WeakMap<JobSpec, number>();

function bytesOf(spec: JobSpec): number {
  return sizes.getOrInsertComputed(spec, plainBytes);
}

function grantOf(grant: string | undefined): Pick<Schedule, "grant"> {
  return grant === undefined ? {} : { grant };
}
