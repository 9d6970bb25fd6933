import type { EngineLine } from "./engine-lines.js";

/** An engine, such as Spark, that runs a job's tasks instead of Fanfold's own workers. */
export interface Engine {
  /** The engine's name, as shown in messages. */
  readonly name: string;
  /** Whether the engine can skip stages while the job runs, which a loop needs. */
  readonly runsLoops?: boolean;
  /** Whether it can pass the variables in `EngineOrder.secrets` to its tasks without recording them. */
  readonly takesSecrets?: boolean;
  /** Set if the engine starts this process again after a failure. */
  readonly attempt?: DriverAttempt;
  /** Checks that the engine can be used, before any work starts. @throws `USAGE` */
  check(): void;
  /**
   * Checks that the engine's machines can access the input and output, then runs all stages of the job in
   * `folder`. The run ends when the engine does; tasks report their results separately.
   */
  start(folder: string, job: EngineStart): EngineRun;
}

export interface DriverAttempt {
  /** The same for all attempts of one run, and for no other run. */
  readonly key: string;
  /** From 1. */
  readonly number: number;
}

export interface EngineStart {
  readonly name: string;
  /** Gets the engine's notes and warnings. */
  onLine(line: EngineLine): void;
}

export interface EngineRun {
  readonly ended: Promise<EngineEnd>;
  /** Cancels the job, if it still runs. Resolves when the engine has ended. */
  stop(): Promise<void>;
}

export interface EngineEnd {
  readonly isDone: boolean;
  /** A description of how the engine ended, with its last output. */
  readonly how: string;
  /**
   * Set if the check of the machines failed: why a machine cannot run the job. No task has run in that case.
   */
  readonly refusal?: string;
}
