/**
 * Decides which job gets a slot, and which attempts give theirs up. Slots are shared evenly between owners, and between the jobs
 * of one owner by their priorities (max-min fairness, in two levels).
 *
 * Short tasks free their slots soon anyway. So a job preempts only after it has been below its share for a
 * moment. It takes the youngest attempts, which loses the least work. The loser must remain at least as well
 * off as the winner, so a move is never undone; the exception is a new job without any slot. The oldest
 * attempt of a stage yields only a few times, so every job makes progress.
 */
import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { AttemptRun, JobRun } from "../attempts/job-run.js";

/** How long a job is below its share before it preempts. */
const patienceMs = 250;
const checkIntervalMs = 100;
/**
 * A task that was preempted this many times is not preempted again while its attempt is the oldest of its
 * stage.
 */
const yieldsMax = 3;
/**
 * The age limit of a young job. If there are more jobs than slots, a young job may take the only slot of an older
 * job, provided that the attempt in it is young too.
 */
const youngMs = 30_000;
/** The maximum number of waiting jobs that one check for preemption considers. */
const claimantsMax = 64;

export class FairShares {
  readonly #registry: AttemptRegistry;
  /** The time since which each job has been below its fair share. */
  #shortSinceMs: ReadonlyMap<JobRun, number> = new Map();
  #checkedMs = Number.NEGATIVE_INFINITY;
  #waiting = 0;

  constructor(registry: AttemptRegistry) {
    this.#registry = registry;
  }

  /** Sorts jobs by their claim to the next slot. The sort is stable, so equal jobs take turns. */
  ordered(runs: JobRun[]): JobRun[] {
    const registry = this.#registry;
    return runs.sort(
      (a, b) =>
        registry.runningOfOwner(a) - registry.runningOfOwner(b) ||
        a.running / a.weight - b.running / b.weight,
    );
  }

  /**
   * Preempts for jobs that are below their share. Call it when free slots are of no use to the waiting tasks.
   *
   * @param canReplace whether a task of the job could start in the place of the attempt
   * @param start starts a task of the job, after the attempt has given up its slot
   */
  rebalance(
    all: ReadonlyMap<string, JobRun>,
    nowMs: number,
    canReplace: (run: JobRun, victim: AttemptRun) => boolean,
    start: (run: JobRun, workerId: string) => void,
  ): void {
    const { runnable } = this.#registry;
    const hasNewClaimant = runnable.size > this.#waiting;
    this.#waiting = runnable.size;
    if (!hasNewClaimant && nowMs - this.#checkedMs < checkIntervalMs) return;
    this.#checkedMs = nowMs;
    const shortSinceMs = new Map<JobRun, number>();
    const holders = runnable.size === 0 ? [] : [...all.values()].filter(({ running }) => running > 0);
    for (const run of this.ordered([...runnable]).slice(0, claimantsMax)) {
      const sinceMs = this.#shortSinceMs.get(run) ?? nowMs;
      for (const victim of this.#victimsFor(run, holders, nowMs)) {
        if (!runnable.has(run) || run.isCapped) break;
        if (!this.#mayTake(run, victim, nowMs) || !canReplace(run, victim)) continue;
        shortSinceMs.set(run, sinceMs);
        if (nowMs - sinceMs < patienceMs) break;
        const { stage, id, workerId } = victim;
        stage.yields.set(id.task, (stage.yields.get(id.task) ?? 0) + 1);
        this.#registry.preempt(victim, "yielded");
        start(run, workerId);
      }
    }
    this.#shortSinceMs = shortSinceMs;
  }

  /** Returns the attempts of other jobs that may be preempted in favour of `run`, youngest first. */
  #victimsFor(run: JobRun, holders: readonly JobRun[], nowMs: number): AttemptRun[] {
    return holders
      .filter((holder) => this.#isAbove(holder, run) || this.#isNewBeside(run, holder, nowMs))
      .flatMap(({ stages }) => stages.flatMap((stage) => (stage.running === 0 ? [] : stage.allAttempts())))
      .sort((a, b) => b.sinceMs - a.sinceMs || a.fraction - b.fraction);
  }

  #mayTake(run: JobRun, victim: AttemptRun, nowMs: number): boolean {
    const { job, hasReported, isAdopted, sinceMs } = victim;
    const isFair =
      this.#isAbove(job, run) ||
      (this.#isNewBeside(run, job, nowMs) && !isAdopted && nowMs - sinceMs < youngMs);
    return isFair && !hasReported && !keepsSlot(victim);
  }

  /** Returns whether `holder` would still have at least the share of `run` after giving it a slot. */
  #isAbove(holder: JobRun, run: JobRun): boolean {
    if (holder.owner !== run.owner)
      return this.#registry.runningOfOwner(holder) >= this.#registry.runningOfOwner(run) + 2;
    // Every job gets one slot, whatever its weight.
    return (
      holder.running >= 2 &&
      (holder.running - 1) / holder.weight >= (run.running === 0 ? 0 : (run.running + 1) / run.weight)
    );
  }

  #isNewBeside(run: JobRun, holder: JobRun, nowMs: number): boolean {
    const { submittedMs } = run.job;
    if (run.running > 0 || submittedMs <= holder.job.submittedMs || nowMs - submittedMs >= youngMs)
      return false;
    if (holder.owner === run.owner) return run.weight >= holder.weight;
    return this.#registry.runningOfOwner(holder) > this.#registry.runningOfOwner(run);
  }
}

/**
 * Whether an attempt is protected from preemption because its task was preempted too often. Only the stage's oldest
 * attempt can be protected; otherwise a job with long tasks would soon hold all slots.
 */
function keepsSlot(attempt: AttemptRun): boolean {
  const { stage, id, sinceMs } = attempt;
  if ((stage.yields.get(id.task) ?? 0) < yieldsMax) return false;
  for (const other of stage.current.values()) if (other !== attempt && other.sinceMs <= sinceMs) return false;
  return true;
}
