/** The pool's record of one executor process, from its start as a spare to its end. */
import { type DaemonToExecutor, profileSlackMs } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import type { Cancel, Clock, Link } from "@fanfold/transport";
import type { PrintedBytes } from "../printed-lines.js";
import { RepeatedSources } from "../repeated-sources.js";
import type { ProfilerPipe } from "./profiler-pipe.js";
import { StderrTail } from "./stderr-tail.js";

/** The longest time for which user code may dispose of the resources of its async steps. */
const releaseMsMax = 5_000;

/** An executor's process, or its stand-in within this process. */
export interface ExecutorHandle {
  readonly pid: number | undefined;
  /** The pipe to the executor's profiler. Only the executors of `fanfold worker` have one. */
  readonly profiler?: ProfilerPipe | undefined;
  /** Kills the executor. `onExit` is called when it has ended. */
  kill(): void;
  /**
   * Calls `then` when this many bytes of the executor's output have arrived, or it has ended. Only executors
   * with their own process have this method.
   */
  whenPrinted?(bytes: PrintedBytes, then: () => void): void;
}

export interface RunningAttempt {
  readonly attempt: AttemptId;
  isStopping: boolean;
}

export class PooledExecutor {
  readonly executorId: string;
  /** The certificate authority that the process was started with. */
  readonly tlsCa: string | undefined;
  /** The lists of map outputs that were already sent over `link`. */
  readonly sources: RepeatedSources = new RepeatedSources();
  readonly stderrTail: StderrTail = new StderrTail();
  process: ExecutorHandle | undefined;
  /** Set once the process is ready. */
  link: Link<DaemonToExecutor> | undefined;
  /** The job whose tasks it runs; undefined for a spare. `start` differs after a resume. */
  owner: { readonly jobId: string | undefined; readonly start: string } | undefined;
  /** The bundle that it has loaded as a spare. */
  preloaded: string | undefined;
  running: RunningAttempt | undefined;
  /** Whether the attempts of its job wait for it, instead of taking a spare. Undefined until its first attempt ends. */
  isSole: boolean | undefined;
  /** How many bytes it has printed, as last reported. */
  printed: PrintedBytes | undefined;
  /** Set once it is going to end, so that it gets no other attempt. */
  isLeaving = false;
  readonly #clock: Clock;
  #cancelTimer: Cancel | undefined;
  /** The jobs whose async steps may have resources in the process, each with those who wait for their disposal. */
  readonly #held = new Map<string, (() => void)[]>();

  constructor(executorId: string, tlsCa: string | undefined, clock: Clock) {
    this.executorId = executorId;
    this.tlsCa = tlsCa;
    this.#clock = clock;
  }

  get isIdle(): boolean {
    return this.link !== undefined && this.running === undefined && !this.isLeaving;
  }

  /** Sets the time limit of the current state, which replaces that of the previous one. */
  limit(ms: number, onTimeout: () => void): void {
    this.clearLimit();
    this.#cancelTimer = this.#clock.after(ms, onTimeout, true);
  }

  clearLimit(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  hold(jobId: string): void {
    if (!this.#held.has(jobId)) this.#held.set(jobId, []);
  }

  /** Has the resources of a job disposed of. Returns `undefined` if there is nothing to wait for. */
  release(jobId: string): Promise<void> | undefined {
    const waiting = this.#held.get(jobId);
    if (waiting === undefined) return undefined;
    if (waiting.length === 0) {
      waiting.push(this.#clock.after(releaseMsMax, () => this.released(jobId)));
      this.link?.send({ type: "releaseJob", jobId });
    }
    return new Promise((resolve) => waiting.push(resolve));
  }

  released(jobId: string): void {
    const waiting = this.#held.get(jobId) ?? [];
    this.#held.delete(jobId);
    for (const then of waiting) then();
  }

  /** Ends an idle process, after it has disposed of its resources and sent the profile of its last task. */
  retire(): Promise<void> | undefined {
    this.isLeaving = true;
    const releases = [...this.#held.keys()].map((jobId) => this.release(jobId));
    const profiled = this.process?.profiler?.finish();
    if (profiled !== undefined) {
      releases.push(profiled);
      this.limit(releaseMsMax + profileSlackMs, () => this.kill());
    }
    if (releases.length > 0) return Promise.all(releases).then(() => this.kill());
    this.kill();
    return undefined;
  }

  kill(): void {
    this.isLeaving = true;
    this.process?.kill();
  }

  exited(): void {
    this.process = undefined;
    this.isLeaving = true;
    this.clearLimit();
    for (const jobId of [...this.#held.keys()]) this.released(jobId);
  }
}
