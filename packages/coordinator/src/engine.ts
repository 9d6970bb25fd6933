/**
 * Runs the scheduler during one term. Inputs are queued and processed one by one, and effects are carried out in
 * order. What the log has decided comes back as an input. Nothing awaits in between.
 */
import { type CoordinatorState, pageBytes } from "@fanfold/protocol";
import {
  type Effect,
  formatAttemptId,
  type JobSummary,
  type Quarantine,
  Scheduler,
  type SchedulerInput,
  type WorkerSummary,
} from "@fanfold/scheduler";
import type { Clock } from "@fanfold/transport";
import type { CommandLog } from "./ports.js";

/** All effects except `propose`, which the engine handles itself. */
export type OutwardEffect = Exclude<Effect, { type: "propose" }>;

export interface EngineDependencies {
  readonly log: CommandLog;
  readonly epoch: number;
  readonly historyJobs?: number | undefined;
  readonly clock: Pick<Clock, "nowMs" | "elapsedMs">;
  /** Returns the time to add to timeouts because the cluster is overloaded. */
  slackMs?(): number;
  perform(effect: OutwardEffect): void;
}

/** The precision of job times. */
const clockStepMs = 5;
/** A smaller difference between the system's clock and the monotonic one is noise, not a step. */
const stepMinMs = 100;

export class Engine {
  readonly epoch: number;
  readonly #log: CommandLog;
  readonly #scheduler: Scheduler;
  readonly #clock: EngineDependencies["clock"];
  /** The scheduler's time is the monotonic clock plus this, so a step of the system's clock changes no duration. */
  readonly #originMs: number;
  /** How far the system clock has been moved since the term began. Displayed and logged times include it. */
  #stepMs = 0;
  readonly #perform: (effect: OutwardEffect) => void;
  readonly #slackMs: () => number;
  readonly #queue: SchedulerInput[] = [];
  #isDraining = false;
  #toldMs = 0;

  constructor(dependencies: EngineDependencies) {
    this.epoch = dependencies.epoch;
    this.#log = dependencies.log;
    this.#clock = dependencies.clock;
    this.#originMs = this.#clock.nowMs() - Math.floor(this.#clock.elapsedMs());
    this.#perform = (effect) => dependencies.perform(effect);
    this.#slackMs = () => dependencies.slackMs?.() ?? 0;
    this.#scheduler = new Scheduler({
      table: dependencies.log.table,
      epoch: dependencies.epoch,
      historyJobs: dependencies.historyJobs,
      pageBytes: pageBytes(),
    });
  }

  /** Processes an input; without one, only the time that has passed. */
  handle(input?: SchedulerInput): void {
    this.#tick(input === undefined);
    if (input !== undefined) this.#queue.push(input);
    if (this.#isDraining) return;
    this.#isDraining = true;
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
        for (const effect of this.#scheduler.step(next)) {
          if (effect.type === "propose")
            this.#log.propose({ ...effect.command, atMs: effect.command.atMs + this.#stepMs });
          else if (effect.type === "workerQuarantined")
            this.#perform({ ...effect, quarantine: this.#shown(effect.quarantine) });
          else this.#perform(effect);
        }
      }
    } finally {
      this.#isDraining = false;
    }
  }

  /**
   * Tells the scheduler the current time. Commands get the time of the latest tick, so ticks are frequent.
   */
  #tick(isDue: boolean): void {
    const nowMs = this.#originMs + Math.floor(this.#clock.elapsedMs());
    if (!isDue && nowMs - this.#toldMs < clockStepMs) return;
    this.#toldMs = nowMs;
    const stepMs = this.#clock.nowMs() - nowMs;
    if (Math.abs(stepMs - this.#stepMs) >= stepMinMs) this.#stepMs = stepMs;
    this.#queue.push({ type: "tick", nowMs, stepMs: this.#stepMs, slackMs: this.#slackMs() });
  }

  #shown(quarantine: Quarantine): Quarantine {
    return { ...quarantine, untilMs: quarantine.untilMs + this.#stepMs };
  }

  /** Returns this term's attempts, for a snapshot of the cluster. */
  attempts(): CoordinatorState["attempts"] {
    return this.#scheduler.attempts().map(({ id, workerId, hasReported }) => {
      return { attempt: formatAttemptId(id), workerId, hasReported };
    });
  }

  describeJob(jobId: string): JobSummary | undefined {
    return this.#scheduler.describeJob(jobId);
  }

  describeWorkers(): WorkerSummary[] {
    return this.#scheduler
      .describeWorkers()
      .map((worker) => ({ ...worker, quarantine: worker.quarantine && this.#shown(worker.quarantine) }));
  }

  describeJobs(): JobSummary[] {
    return [...this.#log.table.jobs()].flatMap((job) => this.describeJob(job.id) ?? []);
  }
}
