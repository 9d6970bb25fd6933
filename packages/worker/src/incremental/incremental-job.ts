/** Runs the tasks of an incremental job in one process: it takes a result from the cache, or has the task run and stores the result. */
import type { AttemptPorts, ContextField, RecordSource, TaskOutcome } from "@fanfold/dataflow";
import { type JobWarning, warningsMax } from "@fanfold/job";
import { ranMetric, reusedMetric } from "@fanfold/scheduler";
import { TaskCache } from "@fanfold/storage";
import { observeWith, valueOfVariable } from "./access-watch.js";
import { EarlierRuns, noteOf, type TaskKey } from "./miss-reasons.js";
import type { Observations } from "./observations.js";
import type { ObservedJob } from "./observed-job.js";
import { type KeyedTask, keyOf, sourceOf, stateOfSplit } from "./task-key.js";
import { type EntryPlace, lookUp, store, type TaskFolders } from "./task-results.js";

export interface IncrementalTask extends KeyedTask, TaskFolders {
  readonly attempt: number;
}

export interface RunnableTask extends Omit<IncrementalTask, "onChunk"> {
  readonly outputDir: string;
  /** Also aborted if user code fails outside of an awaited call. */
  readonly signal: AbortSignal;
  readonly endOfTurn: () => Promise<void>;
  readonly showLife: () => void;
  compute(watch: TaskWatch): Promise<TaskOutcome>;
}

export interface TaskWatch {
  readonly onContextRead: (field: ContextField) => void;
  /** Call it when the task's program is made, and before it runs. Returns the ports to run it with. */
  begin(ports: AttemptPorts): AttemptPorts;
}

export interface JobIdentity {
  readonly jobId: string;
  readonly bundle: string;
  readonly cacheDir: string;
}

export class IncrementalJob {
  readonly observed: ObservedJob;
  readonly #identity: JobIdentity;
  readonly #cache: TaskCache;
  #earlier: Promise<EarlierRuns> | undefined;
  #started: Promise<void> | undefined;
  /** Set after the first failed write. A store that is down would delay every task. */
  #warning: JobWarning | undefined;

  constructor(observed: ObservedJob, identity: JobIdentity) {
    this.observed = observed;
    this.#identity = identity;
    this.#cache = new TaskCache(identity.cacheDir, observed.code.compiled.name);
  }

  /** Call it before any user code of an attempt. */
  beginAttempt(): void {
    const { seen } = this.observed;
    [seen.phase, seen.access] = ["planning", undefined];
    observeWith(seen);
  }

  /** Call it before an attempt of any job. Until then, this job's timers and callbacks are observed. */
  leave(): void {
    observeWith(undefined);
  }

  async run(given: RunnableTask): Promise<TaskOutcome> {
    const task = { ...given, onChunk: paceOf(given) };
    const key = await keyOf(this.observed, task);
    const place = { ...this.placeOf(task, key), outputDir: task.outputDir };
    this.#started ??= this.#write(() => this.#cache.noteStart(this.#identity.jobId, task.inputs.partitions));
    const [found] = await Promise.all([key.doubt === undefined ? lookUp(place) : undefined, this.#started]);
    if (found?.outcome !== undefined) {
      await this.#note(key);
      return this.#reported(found.outcome, reusedMetric);
    }
    const reason = key.doubt ?? (await this.earlier()).reasonFor(key, found?.fault);
    const read = new Set<string>();
    const outcome = await task.compute(this.#watchOf(task, read));
    // A rejection that nobody handles is reported at the end of the turn, and makes the result incomplete.
    await task.endOfTurn();
    task.signal.throwIfAborted();
    const doubt = key.doubt ?? (await this.#doubtAfter(task, key));
    await this.#note(key, doubt);
    // A skipped record is saved with the number of its task and the line that threw.
    const ofSkips = (outcome.skipped?.count ?? 0) > 0 ? ["task.index", "bundle"] : [];
    const variables = [...this.observed.seen.variables].map((name) => `$${name}`);
    if (doubt === undefined)
      await this.#write(() => store(place, outcome, [...read, ...ofSkips, ...variables]), task.signal);
    return this.#reported(outcome, ranMetric(doubt ?? reason));
  }

  placeOf({ workDir, outputDir, onChunk, index, attempt }: IncrementalTask, { key }: TaskKey): EntryPlace {
    const { jobId, bundle } = this.#identity;
    const values = new Map(
      Object.entries({ "job.id": jobId, "task.index": index, "task.attempt": attempt, bundle }),
    );
    const presentValue = (name: string): unknown => values.get(name) ?? valueOfVariable(name.slice(1));
    return { cache: this.#cache, key, workDir, outputDir, onChunk, presentValue };
  }

  earlier(): Promise<EarlierRuns> {
    this.#earlier ??= this.#cache.runs().then(
      (runs) => new EarlierRuns(runs.filter(({ jobId }) => jobId !== this.#identity.jobId)),
      () => new EarlierRuns([]),
    );
    return this.#earlier;
  }

  #watchOf(task: KeyedTask, read: Set<string>): TaskWatch {
    const { seen } = this.observed;
    const hasVersion = sourceOf(this.observed, task)?.version !== undefined;
    return {
      onContextRead: (field) => read.add(field),
      begin(ports) {
        seen.phase = "running";
        return hasVersion ? { ...ports, source: unobserved(ports.source, seen) } : ports;
      },
    };
  }

  async #doubtAfter(task: KeyedTask, { split }: TaskKey): Promise<string | undefined> {
    const doubt = this.observed.doubtAfter(this.observed.stage(task.inputs.stage));
    if (doubt !== undefined) return doubt;
    const now = await stateOfSplit(this.observed, task);
    return now.hash === split ? undefined : "input changed while it was read";
  }

  #note(key: TaskKey, doubt?: string): Promise<void> {
    return this.#write(() => this.#cache.noteTask(this.#identity.jobId, key.key, noteOf(key, doubt)));
  }

  /** The job does not need the cache, so a failure is a warning. */
  async #write(action: () => Promise<void>, signal?: AbortSignal): Promise<void> {
    try {
      if (this.#warning === undefined) await action();
    } catch (error) {
      signal?.throwIfAborted();
      const text = `Results cannot be stored in ${this.#identity.cacheDir}: ${(error as Error).message}. The output is not affected, but the next run repeats these tasks. Free space with fanfold cache --prune, or choose another --cache-dir.`;
      this.#warning = { topic: "task cache", text };
    }
  }

  #reported(outcome: TaskOutcome, metric: string): TaskOutcome {
    const metrics = { ...outcome.metrics, [metric]: 1 };
    if (this.#warning === undefined) return { ...outcome, metrics };
    return {
      ...outcome,
      metrics,
      warnings: [this.#warning, ...(outcome.warnings ?? [])].slice(0, warningsMax),
    };
  }
}

/** Chunks have up to a few mebibytes. */
const chunksPerTurn = 8;

function paceOf({ signal, endOfTurn, showLife }: RunnableTask): () => Promise<void> {
  let chunks = 0;
  return async () => {
    chunks += 1;
    if (chunks % chunksPerTurn === 0) {
      showLife();
      await endOfTurn();
    }
    signal.throwIfAborted();
  };
}

/** The version of a split stands for what the source reads, but not for what the functions of its stage do. */
function unobserved(source: RecordSource, seen: Observations): RecordSource {
  return {
    async *batches(split) {
      seen.phase = "versioned";
      try {
        for await (const batch of source.batches(split)) {
          seen.phase = "running";
          yield batch;
          seen.phase = "versioned";
        }
      } finally {
        seen.phase = "running";
      }
    },
  };
}
