/**
 * The schedules of the job table. The leader evaluates their cron expressions and logs the resulting times, because
 * replicas may have different time zone data. A run is an ordinary submission that names the revision of its schedule.
 * Accepting it starts a new revision, so a due time that is proposed twice starts one job.
 * A schedule that follows another becomes due by the command with which the other's run succeeds.
 */
import type { ErrorReport } from "@fanfold/job";
import { scheduleBytesMax, schedulesMax } from "../limits.js";
import type { AccessList } from "./access-list.js";
import type { JobSpec, SecretsRef } from "./job-spec.js";
import { plainBytes } from "./plain-checksum.js";

/** Says when a schedule is due. */
export interface Timing {
  /** Empty if `after` is set. */
  readonly cron: string;
  readonly timeZone: string;
  /** The schedule whose successes start the runs. */
  readonly after?: string;
}

export interface Schedule extends Timing {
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
}

export type NextTiming = Timing & Pick<Schedule, "nextMs">;

export type ScheduleChange =
  /** Creates or replaces the schedule. A replaced one keeps its history, and stays paused if it was. */
  | ({ readonly type: "set" } & NextTiming & Pick<Schedule, "spec">)
  /** Keeps the code and the owner. `secrets` were merged with those of the digest `mergedWith`, which must still be current. */
  | {
      readonly type: "update";
      readonly timing?: NextTiming;
      readonly secrets?: SecretsRef;
      readonly mergedWith?: string;
    }
  | { readonly type: "pause" | "delete" }
  /** `resume` skips the due times before `nextMs`. `rewind` corrects a time that a wrong clock has caused. */
  | { readonly type: "resume" | "rewind"; readonly nextMs: number | null };

/** Changes a schedule, if `by` may do so. */
export interface ScheduleChanged {
  readonly type: "scheduleChanged";
  /** Unique. It becomes the schedule's revision. */
  readonly id: string;
  readonly atMs: number;
  readonly name: string;
  readonly change: ScheduleChange;
  readonly by: string;
  readonly isAdmin: boolean;
  readonly grant?: string;
}

/** Marks a submission as the run of a due time. It is refused unless its schedule still has this revision. */
export interface DueRun {
  readonly revision: string;
  readonly nextMs: number | null;
}

interface Run {
  readonly id: string;
  readonly spec: JobSpec;
  readonly submittedMs: number;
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
      case "pause":
        this.#byName.set(name, { pausedBy: by, ...before!, revision });
        break;
      case "resume": {
        if (scheduleStateOf(before!, access) === "active") break;
        const { pausedBy: _by, grant, ...rest } = before!;
        const isRevoked = scheduleStateOf(before!, access) === "revoked";
        // A leader whose clock is behind must not bring back a due time that has had its run.
        const nextMs = change.nextMs === null ? null : Math.max(change.nextMs, rest.nextMs ?? 0);
        this.#byName.set(name, { ...rest, ...grantOf(isRevoked ? command.grant : grant), revision, nextMs });
        break;
      }
      case "rewind": {
        const { lastDueMs: _wrong, ...rest } = before!;
        this.#byName.set(name, { ...rest, revision, nextMs: change.nextMs, computedMs: atMs });
      }
    }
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
    { timing, secrets, mergedWith }: Extract<ScheduleChange, { type: "update" }>,
  ): ErrorReport | undefined {
    if (secrets !== undefined && mergedWith !== before.spec.secrets?.digest)
      return {
        code: "USAGE",
        message: `The secrets of the schedule ${name} were changed meanwhile. Try again.`,
      };
    const { after: _after, ...rest } = before;
    const spec = secrets ? { ...before.spec, secrets } : before.spec;
    this.#byName.set(name, { ...rest, ...retimed(before, timing ?? before, atMs), spec, revision });
    return undefined;
  }

  #set(
    { name, id: revision, atMs, grant }: ScheduleChanged,
    { spec, ...timing }: Extract<ScheduleChange, { type: "set" }>,
  ): ErrorReport | undefined {
    const others = this.all().filter((each) => each.name !== name);
    const bytes = others.reduce((sum, each) => sum + bytesOf(each.spec), bytesOf(spec));
    if (others.length >= schedulesMax || bytes > scheduleBytesMax) {
      const message = `A cluster can have ${schedulesMax} schedules, whose plans and parameters take ${scheduleBytesMax / 2 ** 20} MiB in all. Delete one first.`;
      return { code: "LIMIT_EXCEEDED", message };
    }
    const before = this.#byName.get(name);
    const {
      grant: _former,
      after: _after,
      ...history
    } = before ?? { createdMs: atMs, grant, after: undefined };
    this.#byName.set(name, {
      ...history,
      name,
      spec,
      revision,
      ...retimed(before, timing, atMs),
      ...grantOf(grant),
    });
    return undefined;
  }

  /** Returns whether the run of a due time may still start. */
  admits(spec: JobSpec, { revision }: DueRun, access: AccessList): boolean {
    const schedule = this.#of(spec);
    return schedule?.revision === revision && scheduleStateOf(schedule, access) === "active";
  }

  /** Notes an accepted job, which may belong to a schedule. */
  started({ id, spec, submittedMs }: Run, run: DueRun | undefined): void {
    const schedule = this.#of(spec);
    if (schedule === undefined) return;
    const due = run && {
      revision: id,
      nextMs: run.nextMs,
      computedMs: submittedMs,
      lastDueMs: spec.schedule!.dueMs,
    };
    this.#byName.set(schedule.name, { ...schedule, ...due, lastJobId: id });
  }

  succeeded({ id, spec }: Run, atMs: number, access: AccessList): void {
    const schedule = this.#of(spec);
    if (schedule === undefined) return;
    this.#byName.set(schedule.name, { ...schedule, lastSuccessMs: atMs });
    for (const follower of this.followersOf(schedule.name)) {
      if (scheduleStateOf(follower, access) !== "active") continue;
      const nextMs = Math.max(follower.nextMs ?? 0, spec.schedule!.dueMs);
      // The new revision refuses a run that is already proposed for an earlier success, which would use this one up.
      this.#byName.set(follower.name, { ...follower, revision: id, nextMs });
    }
  }

  #of({ schedule }: JobSpec): Schedule | undefined {
    return schedule && this.#byName.get(schedule.name);
  }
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
  if (!sizes.has(spec)) sizes.set(spec, plainBytes(spec));
  return sizes.get(spec)!;
}

function grantOf(grant: string | undefined): Pick<Schedule, "grant"> {
  return grant === undefined ? {} : { grant };
}
