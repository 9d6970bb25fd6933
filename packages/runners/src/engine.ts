/** An engine, such as Spark, that runs a job's tasks instead of Fanfold's own workers. */
export interface Engine {
  /** The engine's name, as shown in messages. */
  readonly name: string;
  /** Whether it can skip stages while the job runs, which a loop needs. */
  readonly runsLoops?: boolean;
  /** Checks that the engine can be used, before any work starts. @throws `USAGE` */
  check(): void;
  /**
   * Probes the machines, then runs all stages of the job in `folder`. The run ends when the engine does;
   * tasks report their results separately.
   */
  start(folder: string): EngineRun;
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
  /** Why a probe has refused the job. No task has run then. */
  readonly refusal?: string;
}
