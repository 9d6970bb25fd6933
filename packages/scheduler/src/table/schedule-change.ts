/** The changes of a schedule, as the log has them. */
import type { RunPolicy } from "./due-queue.js";
import type { JobSpec, SecretsRef } from "./job-spec.js";

/** Says when a schedule is due. */
export interface Timing {
  /** Empty if `after` is set. */
  readonly cron: string;
  readonly timeZone: string;
  /** The schedule whose successes start the runs. */
  readonly after?: string;
}

export interface NextTiming extends Timing {
  readonly nextMs: number | null;
  /** The due times of the former timing that have not had their run. They wait like a backfill. */
  readonly owed?: readonly number[];
  /** Those of a schedule that does not catch up. */
  readonly missed?: readonly number[];
}

export type ScheduleChange =
  /** Creates or replaces the schedule. A replaced one keeps its history, and stays paused if it was. The outcomes say nothing about a new output. */
  | ({
      readonly type: "set";
      readonly spec: JobSpec;
      readonly isNewOutput?: true;
      readonly unkeyedUntilMs?: number;
    } & NextTiming &
      RunPolicy)
  /** Keeps the code and the owner. `secrets` were merged with those of the digest `mergedWith`, which must still be current. */
  | {
      readonly type: "update";
      readonly timing?: NextTiming;
      readonly policy?: RunPolicy;
      readonly secrets?: SecretsRef;
      readonly mergedWith?: string;
    }
  | { readonly type: "pause" | "delete" }
  /** Drops the waiting due times of backfills, which are `missed`. */
  | { readonly type: "cancel"; readonly missed?: readonly number[] }
  /** Gives up a waiting due time, because its run would undo that of a later one, or with `isRepeat` add published rows again. */
  | { readonly type: "drop"; readonly dueMs: number; readonly isRepeat?: true }
  /** Queues due times. It is refused unless the schedule still has the `revision` for which they were checked. */
  | {
      readonly type: "backfill";
      readonly dueTimes: readonly number[];
      readonly revision: string;
      readonly key: string;
      readonly isUnconfirmed?: true;
    }
  /**
   * `resume` skips the due times before `nextMs`, which are `missed`. `rewind` corrects a time that a wrong clock has caused. `skip`
   * passes a due time whose rows are published already, or one that is `missed` because its run could do harm.
   */
  | {
      readonly type: "resume" | "rewind" | "skip";
      readonly nextMs: number | null;
      readonly missed?: readonly number[];
    };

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
