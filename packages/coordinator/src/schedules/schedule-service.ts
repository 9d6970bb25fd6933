/** Starts the runs of schedules when they are due, and carries out requests about schedules. Only the leader does this. */
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import type { BackfillDays, ScheduleAction, ScheduleRequest } from "@fanfold/protocol";
import {
  appends,
  type Command,
  catchesUp,
  type DueRun,
  describeRuns,
  describeSchedule,
  type JobSpec,
  type JobTable,
  mayUndo,
  outcomeAt,
  outputEffectsOf,
  type PeriodUnit,
  type QueuedDue,
  type RequestOutcome,
  readyDue,
  type Schedule,
  type ScheduleChange,
  type ScheduleSummary,
  scheduleRefusal,
  scheduleStateOf,
  type TableEvent,
  unknownSchedule,
  updatesOutput,
} from "@fanfold/scheduler";
import type { Surroundings } from "@fanfold/transport";
import type { BundleReplicas } from "../bundles/bundle-replicas.js";
import type { CommandLog, NodeLog } from "../ports.js";
import { backfillTimes } from "./backfill.js";
import { calendarOf, dueTimesOf, overdueTimes, timesOfRuns } from "./due-calendar.js";
import { DueTimes } from "./due-times.js";
import {
  assertNoEarlierBackfill,
  backfillGoesFirst,
  isOvertaken,
  needsConfirmation,
  usesDueTime,
} from "./newer-results.js";
import { nextTiming } from "./next-timing.js";
import { doublingOf, isFinal, isUnprotected, mayHaveRun, recordedAs } from "./run-keys.js";
import { dueTimeOf, paramsOf, specOfRun } from "./run-params.js";
import { ScheduleSecrets } from "./schedule-secrets.js";

/**
 * A clock that has gone back by more than this was wrong, and its due times are computed again. After a smaller step,
 * the schedule waits, so that no due time runs twice. The cron daemon of Linux has the same limit.
 */
const clockStepMsMax: number = 3 * 3_600_000;

/** Runs never overlap, so one rarely starts during each of several tries. */
const backfillTriesMax = 5;

const admin: ScheduleUser = { by: "admin", isAdmin: true };

export interface ScheduleUser {
  readonly by: string;
  readonly isAdmin: boolean;
  readonly grant?: string | undefined;
}

export interface ScheduleServiceDependencies {
  readonly log: CommandLog;
  readonly nodeLog: NodeLog;
  readonly surroundings: Surroundings;
  readonly bundles: BundleReplicas;
  /** Resolves with the log's answer, or with a refusal when the term ends. */
  submit(job: {
    readonly spec: JobSpec;
    readonly key?: string;
    readonly run?: DueRun;
  }): Promise<RequestOutcome>;
}

export class ScheduleService {
  readonly #with: ScheduleServiceDependencies;
  readonly #secrets: ScheduleSecrets;
  /** The callbacks of proposed changes, by their ids. */
  readonly #waiting = new Map<string, (refusal: ErrorReport | undefined) => void>();
  /** Schedules whose run or correction is proposed, or which this coordinator cannot evaluate. */
  readonly #busy = new WeakSet<Schedule>();

  /** By schedule: its latest run at the time when a commit of it was last resumed. */
  readonly #resumedAfter = new Map<string, string | undefined>();

  constructor(dependencies: ScheduleServiceDependencies) {
    this.#with = dependencies;
    this.#secrets = new ScheduleSecrets(dependencies.bundles);
  }

  /** Starts the runs that are due. Call it regularly while this coordinator leads. */
  tick(): void {
    const { log, nodeLog, surroundings } = this.#with;
    const nowMs = surroundings.clock.nowMs();
    for (const schedule of log.table.schedules.all()) {
      if (this.#busy.has(schedule)) continue;
      try {
        const work = this.#advance(schedule, nowMs);
        if (work === undefined) continue;
        this.#busy.add(schedule);
        void work.catch(() => undefined).then(() => this.#busy.delete(schedule));
      } catch (error) {
        this.#busy.add(schedule);
        nodeLog.error({ schedule: schedule.name }, `the schedule cannot run: ${(error as Error).message}`);
      }
    }
  }

  #advance(schedule: Schedule, nowMs: number): Promise<unknown> | undefined {
    const { table } = this.#with.log;
    const { name, nextMs, computedMs } = schedule;
    const isTimed = schedule.after === undefined;
    if (isTimed && computedMs > nowMs + clockStepMsMax) {
      const change = { type: "rewind", nextMs: dueTimesOf(schedule, table)!.next(nowMs) } as const;
      return this.#change(name, change, admin);
    }
    const isDue =
      nextMs !== null && (!isTimed || nextMs <= nowMs) && !backfillGoesFirst(schedule, table, nowMs);
    const dueMs = isDue ? nextMs : readyDue(schedule, nowMs)?.dueMs;
    if (dueMs === undefined || scheduleStateOf(schedule, table.access) !== "active") return undefined;
    // The run waits while the previous one, or another job with its output, has not ended.
    if (table.job(schedule.lastJobId ?? "")?.isFinished === false) return undefined;
    if (table.schedules.isHeldBack(schedule, dueMs, table.access)) return undefined;
    const waiting = { ...schedule.spec, schedule: { name, dueMs } };
    if (table.refusalOf(waiting) !== undefined) return undefined;
    const finishing = this.#finishCommit(schedule, nowMs);
    if (finishing !== undefined) return finishing;
    if (isDue && isTimed) return this.#startRegular(schedule, dueMs, nowMs);
    return this.#startWaiting(schedule, isDue ? { dueMs } : readyDue(schedule, nowMs)!, isDue, nowMs);
  }

  #startRegular(schedule: Schedule, firstMs: number, nowMs: number): Promise<unknown> {
    const { name, spec, revision, unkeyedUntilMs } = schedule;
    const [times, isCatchingUp] = [new DueTimes(schedule, spec.options.period), catchesUp(schedule)];
    const cronMs = isCatchingUp ? firstMs : times.latest(firstMs, nowMs);
    const [dueMs, nextMs] = [recordedAs(schedule, cronMs, times), times.next(cronMs)];
    const missed = overdueTimes(schedule, cronMs);
    // A run by hand, or one before the times moved, may have taken this due time or a later one.
    const { state, hasPublished } = outcomeAt(schedule, dueMs) ?? {};
    const isSkipped =
      (times.periods ? state === "succeeded" : appends(spec) && hasPublished) ||
      (isCatchingUp && isOvertaken(schedule, dueMs, nowMs)) ||
      mayHaveRun(dueMs, times, unkeyedUntilMs);
    if (isSkipped) return this.#change(name, { type: "skip", nextMs, missed: [...missed, dueMs] }, admin);
    const run = { revision, kind: "next", nextMs, missed } as const;
    return this.#with.submit({ spec: specOfRun(schedule, dueMs, times), run });
  }

  /** Starts a due time of the queue or, with `isNext`, that of the latest success which the schedule follows. */
  #startWaiting(schedule: Schedule, due: QueuedDue, isNext: boolean, nowMs: number): Promise<unknown> {
    const [{ name, spec, revision, nextMs, unkeyedUntilMs }, { dueMs }] = [schedule, due];
    const times = timesOfRuns(schedule, this.#with.log.table);
    // A backfill was checked when it was asked for, but its day or a later one may have been published since.
    if (appends(spec) && (usesDueTime(spec) || spec.options.once !== undefined)) {
      const isRepeat = (mayUndo(due) ? isFinal : isUnprotected)(schedule, recordedAs(schedule, dueMs, times));
      if (isRepeat) return this.#change(name, { type: "drop", dueMs, isRepeat }, admin);
    }
    if (!mayUndo(due) && (isOvertaken(schedule, dueMs, nowMs) || mayHaveRun(dueMs, times, unkeyedUntilMs)))
      return this.#change(name, { type: "drop", dueMs }, admin);
    const run: DueRun = isNext
      ? { revision, kind: "next", nextMs: null }
      : { revision, kind: "queued", nextMs };
    return this.#with.submit({ spec: specOfRun(schedule, dueMs, times), run });
  }

  /** Before each run, tries once more to finish an append that failed after its decision. Nothing else could add just its missing rows. */
  #finishCommit(schedule: Schedule, nowMs: number): Promise<unknown> | undefined {
    const [{ log }, { name, lastJobId }] = [this.#with, schedule];
    if (this.#resumedAfter.get(name) === lastJobId) return undefined;
    const job = log.table.keptJobs().find(({ id, spec, committedMs }) => {
      if (spec.schedule?.name !== name || committedMs === null) return false;
      if (isOvertaken(schedule, spec.schedule.dueMs, nowMs)) return false;
      const adds = spec.options.once !== undefined || outputEffectsOf(spec).includes("adds");
      return adds && updatesOutput(spec) && outcomeAt(schedule, spec.schedule.dueMs)?.jobId === id;
    });
    if (job === undefined) return undefined;
    this.#resumedAfter.set(name, lastJobId);
    log.propose({ type: "jobResumed", jobId: job.id, atMs: nowMs });
    return log.confirm();
  }

  /** Returns all schedules, or the named one with its runs. Any coordinator can do this. @throws `SCHEDULE_UNKNOWN` */
  async describe(name?: string): Promise<ScheduleSummary[]> {
    const { table } = this.#with.log;
    if (name === undefined)
      return await Promise.all(table.schedules.all().map((schedule) => this.#summaryOf(schedule)));
    const schedule = table.schedules.get(name);
    if (schedule === undefined) throw FanfoldError.fromReport(unknownSchedule(name));
    const runs = describeRuns(name, table);
    const dueTimes = calendarOf(schedule, table, this.#with.surroundings.clock.nowMs());
    return [{ ...(await this.#summaryOf(schedule)), runs, dueTimes }];
  }

  async #summaryOf(schedule: Schedule): Promise<ScheduleSummary> {
    const { secrets } = schedule.spec;
    return {
      ...describeSchedule(schedule, this.#with.log.table),
      ...(secrets && { secrets: await this.#secrets.namesOf(secrets) }),
    };
  }

  /** @throws `SCHEDULE_UNKNOWN`, `NOT_OWNER`, `USAGE`, `LIMIT_EXCEEDED`, `OUTPUT_BUSY`, `NOT_LEADER` */
  async request(request: ScheduleRequest, user: ScheduleUser): Promise<ScheduleSummary[]> {
    const { log, surroundings } = this.#with;
    await log.confirm();
    if (request.type === "listSchedules") return this.describe();
    const { name } = request;
    if (request.type === "getSchedule") return this.describe(name);
    const before = log.table.schedules.get(name);
    const nowMs = surroundings.clock.nowMs();
    const afterMs = Math.max(nowMs, before?.lastDueMs ?? 0);
    let leftOut = 0;
    if (request.type === "setSchedule")
      await this.#change(name, this.#settingOf(before, request, afterMs), user);
    else {
      const refusal = scheduleRefusal(name, before, user);
      if (refusal !== undefined) throw FanfoldError.fromReport(refusal);
      if (request.type === "updateSchedule")
        await this.#change(name, await this.#updateOf(before!, request, afterMs), user);
      else if (request.action === "run" && request.backfill !== undefined)
        leftOut = await this.#backfill(name, { ...request.backfill, key: request.key }, user);
      else if (request.action === "run") await this.#runNow(before!, request);
      else await this.#change(name, changeOf(request.action, before!, afterMs), user);
    }
    const after = log.table.schedules.get(name) ?? before;
    return after === undefined
      ? []
      : [{ ...(await this.#summaryOf(after)), ...(leftOut > 0 && { leftOut }) }];
  }

  #settingOf(
    before: Schedule | undefined,
    request: Extract<ScheduleRequest, { type: "setSchedule" }>,
    afterMs: number,
  ): ScheduleChange {
    const [{ table }, { name, spec }] = [this.#with.log, request];
    paramsOf(spec);
    this.#checkPeriod(name, spec.options.period, request.after);
    // A job that ignores its due time would only append the present rows several times.
    const isEachNeeded = appends(spec) && usesDueTime(spec) && !outputEffectsOf(spec).includes("replacesAll");
    const policy = { ...(isEachNeeded && { catchUp: true }), ...request.policy };
    const timing = nextTiming({ ...request, ...policy }, before, table, afterMs);
    // Any other refusal is about the jobs that are running now.
    const refusal = table.refusalOf(spec);
    if (refusal?.code === "JOB_INVALID") throw FanfoldError.fromReport(refusal);
    const moved = before !== undefined && before.spec.out !== spec.out && ({ isNewOutput: true } as const);
    const unkeyedUntilMs = before === undefined ? appendedUntil(name, spec, table) : 0;
    return {
      type: "set",
      ...timing,
      ...policy,
      ...moved,
      ...(unkeyedUntilMs > 0 && { unkeyedUntilMs }),
      spec,
    };
  }

  async #updateOf(
    before: Schedule,
    { cron, timeZone, after, policy, secrets }: Extract<ScheduleRequest, { type: "updateSchedule" }>,
    afterMs: number,
  ): Promise<ScheduleChange> {
    if (timeZone !== undefined && cron === undefined && before.after !== undefined)
      throw new FanfoldError(
        "USAGE",
        `The schedule ${before.name} follows ${before.after}, so --time-zone needs --cron.`,
      );
    const timing = {
      cron: cron ?? before.cron,
      timeZone: timeZone ?? before.timeZone,
      ...(after !== undefined && { after }),
    };
    const [old, { period }] = [before.spec.secrets, before.spec.options];
    const { after: _, ...kept } = before;
    this.#checkPeriod(before.name, period, after);
    return {
      type: "update",
      ...(policy && { policy }),
      ...((cron ?? timeZone ?? after) !== undefined && {
        timing: nextTiming({ ...kept, ...policy, ...timing }, before, this.#with.log.table, afterMs),
      }),
      ...(secrets &&
        (old ? { secrets: await this.#secrets.merge(old, secrets), mergedWith: old.digest } : { secrets })),
    };
  }

  /** @throws `USAGE` unless the schedule's record, and the schedule that it follows, have the same periods */
  #checkPeriod(name: string, period: PeriodUnit | undefined, after: string | undefined): void {
    for (const other of [name, after]) {
      const options = this.#with.log.table.schedules.get(other ?? "")?.spec.options;
      if (options === undefined || options.period === period) continue;
      const has = `The schedule ${other} has ${options.period ? `--period ${options.period}` : "no --period"}`;
      const remedy =
        other === name
          ? `To change that, first run: fanfold schedules delete ${name}`
          : "A follower needs the same.";
      throw new FanfoldError("USAGE", `${has}. ${remedy}`);
    }
  }

  /** A run that starts between the check and the decision changes the revision. The days are then checked again. Returns how many are left out. */
  async #backfill(
    name: string,
    days: BackfillDays & { key: string | undefined },
    user: ScheduleUser,
  ): Promise<number> {
    const { log, surroundings } = this.#with;
    const { key = surroundings.randomBytes(8).toString("hex") } = days;
    for (let tries = 1; ; tries += 1) {
      const schedule = log.table.schedules.get(name);
      if (schedule === undefined) throw FanfoldError.fromReport(unknownSchedule(name));
      if (schedule.backfillKey === key) return 0;
      const { dueTimes, leftOut } = backfillTimes(schedule, days, log.table, surroundings.clock.nowMs());
      const change = { type: "backfill", dueTimes, revision: schedule.revision, key } as const;
      try {
        await this.#change(name, days.isConfirmed ? change : { ...change, isUnconfirmed: true }, user);
        return leftOut;
      } catch (error) {
        if (tries === backfillTriesMax || FanfoldError.from(error).code !== "OUTPUT_BUSY") throw error;
      }
    }
  }

  async #runNow(
    schedule: Schedule,
    { key, isConfirmed }: Extract<ScheduleRequest, { type: "changeSchedule" }>,
  ): Promise<void> {
    const { table } = this.#with.log;
    const [times, nowMs] = [timesOfRuns(schedule, table), this.#with.surroundings.clock.nowMs()];
    // A try that waits for the latest due time would only repeat this run, so this run is that try.
    const isLatest = ({ dueMs, retry }: QueuedDue): boolean =>
      retry !== undefined && (times.next(dueMs) ?? 0) > nowMs;
    let dueMs = appends(schedule.spec)
      ? recordedAs(schedule, times.latest(0, nowMs) || nowMs, times)
      : (times.periods?.before(nowMs) ?? schedule.queue?.findLast(isLatest)?.dueMs ?? nowMs);
    // A repeated request starts nothing.
    if (table.jobOfKey(key ?? "") === undefined) {
      assertNoEarlierBackfill(schedule, dueMs, table, nowMs);
      // The table itself refuses a run while another has not ended, and one of a final due time.
      const isRefused = table.job(schedule.lastJobId ?? "")?.isFinished === false || isFinal(schedule, dueMs);
      const harm = isConfirmed || isRefused ? undefined : doublingOf(schedule, dueMs, times);
      if (harm !== undefined) throw needsConfirmation(`${schedule.name} ${harm}`, "run it");
    }
    const isDue = appends(schedule.spec) && outcomeAt(schedule, dueMs)?.state !== "succeeded";
    // A due time succeeds only once, so a confirmed repeat without a key takes the next millisecond.
    if (appends(schedule.spec) && schedule.spec.options.once === undefined)
      while (outcomeAt(schedule, dueMs)?.state === "succeeded") dueMs += 1;
    const outcome = await this.#with.submit({
      spec: specOfRun(schedule, dueMs, times),
      run: { revision: schedule.revision, kind: "byHand", nextMs: null, ...(isDue && { isDue }) },
      ...(key !== undefined && { key }),
    });
    if (!outcome.ok) throw FanfoldError.fromReport(outcome.error);
  }

  #change(name: string, change: ScheduleChange, { by, isAdmin, grant }: ScheduleUser): Promise<void> {
    const { log, surroundings } = this.#with;
    const [id, atMs] = [surroundings.randomBytes(8).toString("hex"), surroundings.clock.nowMs()];
    // A cluster that was restored from a backup accepts certificates whose grants it does not know.
    const isKnown = grant !== undefined && log.table.access.grants.some((each) => each.id === grant);
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, (refusal) => (refusal ? reject(FanfoldError.fromReport(refusal)) : resolve()));
      log.propose({
        type: "scheduleChanged",
        id,
        atMs,
        name,
        change,
        by,
        isAdmin,
        ...(isKnown && { grant }),
      });
      // A proposal is dropped if the term has ended since the request was confirmed.
      log.confirm().catch((error: unknown) => this.#settle(id, FanfoldError.from(error).toReport()));
    });
  }

  decided(command: Command, events: readonly TableEvent[]): void {
    if (command.type === "scheduleChanged")
      this.#settle(command.id, events.find((event) => event.type === "scheduleRefused")?.error);
  }

  /** Refuses the open requests, because the term has ended. */
  dismiss(why: ErrorReport): void {
    for (const id of [...this.#waiting.keys()]) this.#settle(id, why);
  }

  #settle(id: string, refusal: ErrorReport | undefined): void {
    this.#waiting.get(id)?.(refusal);
    this.#waiting.delete(id);
  }
}

/** Returns the latest time for which a deleted schedule has appended to a new one's output, without the new one's keys; else 0. */
function appendedUntil(name: string, own: JobSpec, table: JobTable): number {
  const isAppend = (spec: JobSpec): boolean => spec.options.once !== undefined || appends(spec);
  const times = [...table.jobs()].flatMap(({ spec, committedMs, isFinished }) => {
    const { schedule, out, options } = spec;
    if (schedule === undefined || out !== own.out || table.schedules.get(schedule.name)) return [];
    const hasSameKeys =
      options.once?.name === name && options.period === own.options.period && own.options.once;
    if (!isAppend(spec) || hasSameKeys || (isFinished && committedMs === null)) return [];
    // The due time of a period is the start of the next one.
    return dueTimeOf(spec) - (schedule.period === undefined ? 0 : 1);
  });
  return isAppend(own) ? Math.max(0, ...times) : 0;
}

function changeOf(type: Exclude<ScheduleAction, "run">, schedule: Schedule, afterMs: number): ScheduleChange {
  if (type === "cancel")
    return {
      type,
      missed: (schedule.queue ?? []).flatMap(({ isBackfill, dueMs }) => (isBackfill ? dueMs : [])),
    };
  if (type !== "resume") return { type };
  if (schedule.after !== undefined) return { type, nextMs: null };
  return {
    type,
    nextMs: new DueTimes(schedule, schedule.spec.options.period).next(afterMs),
    missed: overdueTimes(schedule, afterMs + 1),
  };
}
