/**
 * Measures the progress rates of a stage's attempts, and finds the stragglers that deserve a backup.
 *
 * An attempt's remaining time is its remaining work divided by its rate. The attempt that will end last holds
 * up the job, so it gets the backup. It must also be slow compared with the stage's other attempts, and a
 * fresh attempt must be expected to end sooner. Progress in bytes can mislead, as when a reduce task has read
 * all its input into memory. So an attempt that has taken twice the median time is late whatever it reports.
 *
 * This is LATE (Zaharia, Konwinski, Joseph, Katz, Stoica, "Improving MapReduce Performance in Heterogeneous
 * Environments", OSDI 2008, section 4). The paper calls the slowest 25 % of nodes slow. Here, a slow worker
 * has less than half the median speed, because percentiles of three workers mean nothing.
 */
import { backupAfterMs, slowTaskQuantile, slowWorkerShare } from "../limits.js";

/** The data of a running attempt from which its remaining time is estimated. */
export interface PacedAttempt {
  readonly workerId: string;
  /**
   * When this leader first saw the attempt running. `fractionThen` is the fraction that was done at that
   * time.
   */
  readonly sinceMs: number;
  readonly fractionThen: number;
  /** The fraction of the attempt's work that is done, 0 to 1. */
  readonly fraction: number;
}

/** A running attempt and its running time, scaled to a task of average size. */
export interface RunningPace {
  readonly workerId: string;
  readonly elapsedMs: number;
}

/** The number of recently finished attempts whose rates are kept. */
const finishedMax = 1_000;

interface WorkerPace {
  rates: number;
  attempts: number;
}

export class StagePace {
  readonly #finished: Float64Array = new Float64Array(finishedMax);
  #count = 0;
  readonly #workers: Map<string, WorkerPace> = new Map();

  /**
   * Records a successful attempt. The caller omits adopted attempts, whose running time is unknown.
   *
   * @param ordinaryMs the running time, scaled to a task of average size
   */
  noteFinished(workerId: string, elapsedMs: number, ordinaryMs: number = elapsedMs): void {
    this.#finished[this.#count % finishedMax] = 1 / Math.max(1, elapsedMs);
    this.#count += 1;
    addRate(this.#workers, workerId, 1 / Math.max(1, ordinaryMs));
  }

  /** Records an attempt that was stopped because its backup won. `elapsedMs` is a lower bound of its time. */
  noteOvertaken(workerId: string, elapsedMs: number): void {
    addRate(this.#workers, workerId, 1 / Math.max(1, elapsedMs));
  }

  /** The median time of the recently finished attempts, rounded up to the slower one; undefined if there are none. */
  get medianMs(): number | undefined {
    const rates = this.#finished.slice(0, Math.min(this.#count, finishedMax)).sort();
    return rates.length === 0 ? undefined : 1 / quantileOf(rates, 0.5);
  }

  /** Whether an attempt of this stage has ended on the worker. */
  hasSeen(workerId: string): boolean {
    return this.#workers.has(workerId);
  }

  /**
   * Returns the slow workers, each with its slowdown relative to the median worker. It uses finished
   * attempts, and the time so far of running ones. Workers with short attempts are never reported.
   */
  slowWorkers(running: readonly RunningPace[]): ReadonlyMap<string, number> {
    const slow = new Map<string, number>();
    if (this.#count === 0) return slow;
    const workers = copyOf(this.#workers);
    for (const { workerId, elapsedMs } of running) {
      if (elapsedMs >= backupAfterMs) addRate(workers, workerId, 1 / elapsedMs);
    }
    const medianRate = medianOf(workers);
    for (const [workerId, pace] of workers) {
      const rate = meanOf(pace);
      if (rate < slowWorkerShare * medianRate && rate * backupAfterMs <= 1)
        slow.set(workerId, medianRate / rate);
    }
    return slow;
  }

  /**
   * Computes the progress rates of the stage's attempts and workers. The result tells which attempts are late
   * and which workers are slow.
   */
  survey(attempts: readonly PacedAttempt[], nowMs: number): StageSurvey {
    const workers = copyOf(this.#workers);
    const rates = [...this.#finished.subarray(0, Math.min(this.#count, finishedMax))];
    for (const attempt of attempts) {
      // The attempt is too young to have a meaningful rate.
      if (nowMs - attempt.sinceMs < backupAfterMs) continue;
      const rate = rateOf(attempt, nowMs);
      rates.push(rate);
      addRate(workers, attempt.workerId, rate);
    }
    return new StageSurvey(rates, workers);
  }
}

export class StageSurvey {
  readonly #slowRate: number;
  readonly #medianRate: number;
  readonly #workers: ReadonlyMap<string, WorkerPace>;
  readonly #slowWorkerRate: number;

  constructor(rates: readonly number[], workers: ReadonlyMap<string, WorkerPace>) {
    const sorted = Float64Array.from(rates).sort();
    this.#slowRate = quantileOf(sorted, slowTaskQuantile);
    this.#medianRate = quantileOf(sorted, 0.5);
    this.#workers = workers;
    this.#slowWorkerRate = slowWorkerShare * medianOf(workers);
  }

  /** Returns the estimated milliseconds until the attempt ends, if it is slow enough to deserve a backup; otherwise `undefined`. */
  lateness(attempt: PacedAttempt, nowMs: number): number | undefined {
    if (nowMs - attempt.sinceMs < backupAfterMs || this.#medianRate === 0) return undefined;
    const rate = rateOf(attempt, nowMs);
    // An attempt whose rate is exactly the threshold counts as slow, because with few tasks the threshold is the
    // slowest attempt's rate.
    if (rate > this.#slowRate) return undefined;
    const leftMs = Math.max(
      rate === 0 ? Number.POSITIVE_INFINITY : (1 - attempt.fraction) / rate,
      // Assume that an attempt that exceeds the median time by some amount needs at least that amount again,
      // whatever progress it reports.
      nowMs - attempt.sinceMs - 1 / this.#medianRate,
    );
    const freshMs = 1 / this.#medianRate;
    return leftMs > freshMs ? leftMs : undefined;
  }

  /** Whether a worker is too slow to run a backup. A worker without measurements does not count as slow. */
  isSlow(workerId: string): boolean {
    const known = this.#workers.get(workerId);
    return known !== undefined && meanOf(known) < this.#slowWorkerRate;
  }
}

/** Returns the fraction of its work that an attempt does per millisecond. */
function rateOf({ sinceMs, fractionThen, fraction }: PacedAttempt, nowMs: number): number {
  const elapsedMs = Math.max(1, nowMs - sinceMs);
  return Math.max(0, fraction - fractionThen) / elapsedMs;
}

function addRate(workers: Map<string, WorkerPace>, workerId: string, rate: number): void {
  const known = workers.getOrInsert(workerId, { rates: 0, attempts: 0 });
  known.rates += rate;
  known.attempts += 1;
}

function copyOf(workers: ReadonlyMap<string, WorkerPace>): Map<string, WorkerPace> {
  return new Map(Array.from(workers, ([workerId, pace]) => [workerId, { ...pace }]));
}

function meanOf({ rates, attempts }: WorkerPace): number {
  return rates / attempts;
}

/** Returns the median of the workers' mean rates. */
function medianOf(workers: ReadonlyMap<string, WorkerPace>): number {
  return quantileOf(Float64Array.from(workers.values(), meanOf).sort(), 0.5);
}

/** Returns a quantile of sorted numbers; 0 if there are none. */
function quantileOf(sorted: Float64Array, share: number): number {
  return sorted[Math.floor(share * (sorted.length - 1))] ?? 0;
}
