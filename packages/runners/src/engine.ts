/** What runs the tasks of a job instead of Fanfold's own workers. */
export interface Engine {
  /** For messages. */
  readonly name: string;
  /** Whether it can skip stages while the job runs, which a loop needs. */
  readonly runsLoops?: boolean;
  /** Refuses what cannot work, before anything is done. @throws `USAGE` */
  check(): void;
  /**
   * Probes the machines, then runs all stages of the job in `folder`. Resolves when the engine has ended, whatever became of the
   * tasks: they report by themselves.
   */
  start(folder: string): EngineRun;
}

export interface EngineRun {
  readonly ended: Promise<EngineEnd>;
  /** Gives up the job, if it still runs. Resolves when the engine has ended. */
  stop(): Promise<void>;
}

export interface EngineEnd {
  readonly isDone: boolean;
  /** How it ended, and the last that it has printed. */
  readonly how: string;
  /** Why a probe has refused the job. No task has run then. */
  readonly refusal?: string;
}
