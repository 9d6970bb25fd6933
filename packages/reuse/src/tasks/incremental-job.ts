/** Runs the tasks of an incremental job in one process: it takes a result from the cache, or has the task run and stores the result. */

import { mkdirSync } from "node:fs";
import type {
  AttemptPorts,
  AttemptProgress,
  ContextField,
  SegmentSummary,
  TaskOutcome,
} from "@fanfold/dataflow";
import type { Warning } from "@fanfold/job";
import type { RecordSource } from "@fanfold/records";
import { ranMetric, reusedMetric } from "@fanfold/scheduler";
import { uninterrupted } from "@fanfold/stores";
import { TaskCache, taskFolderOf } from "../cache/task-cache.js";
import { protectCache } from "../journals/journal-places.js";
import { observeWith } from "../tracking/access-watch.js";
import type { Observations } from "../tracking/observations.js";
import { valueOfVariable } from "../tracking/variables.js";
import { combinedNote, EarlierRuns, noteOf, type TaskKey } from "./miss-reasons.js";
import type { ObservedJob } from "./observed-job.js";
import { type KeyedTask, keyOf, sourceOf, stateOfSplit } from "./task-key.js";
import {
  errorOfTask,
  type IncrementalTask,
  keyOfParts,
  outcomeOfParts,
  partsOf,
  progressAfter,
  totalsOf,
} from "./task-parts.js";
import { type EntryPlace, lookUp, store } from "./task-results.js";

export interface RunnableTask extends Omit<IncrementalTask, "onChunk"> {
  readonly outputDir: string;
  /** Aborted when the attempt must stop, and also if user code fails outside of an awaited call. */
  readonly signal: AbortSignal;
  readonly endOfTurn: () => Promise<void>;
  readonly showLife: () => void;
  readonly onProgress: (progress: AttemptProgress) => void;
  /** Runs the task, or one of its parts. */
  compute(task: TaskPlace, watch: TaskWatch): Promise<TaskOutcome>;
  /** Merges the segments of the task's parts into its own. */
  combine(paths: readonly string[], progress: AttemptProgress): Promise<SegmentSummary>;
}

/** The fields in which a part differs from its task. */
export type TaskPlace = Pick<RunnableTask, "inputs" | "index" | "workDir" | "onProgress">;

type PacedTask = RunnableTask & IncrementalTask;

interface Result {
  readonly outcome: TaskOutcome;
  /** The metrics that count the task as reused, or say why it ran. */
  readonly reuse: Readonly<Record<string, number>>;
  /** The values that the outcome depends on besides its key; `undefined` if it must not be cached. */
  readonly conditions?: readonly string[];
}

export interface TaskWatch {
  readonly onContextRead: (field: ContextField) => void;
  /**
   * Call it after the task's code is prepared, and before it runs. Returns the input and output interfaces
   * that the task must use, which may be wrapped for observation.
   */
  begin(ports: AttemptPorts): AttemptPorts;
}

export interface JobIdentity {
  readonly jobId: string;
  readonly bundle: string;
  readonly cacheDir: string;
  /** The job's output, whose access rights the cache follows. */
  readonly out?: string | null | undefined;
}

export class IncrementalJob {
  readonly observed: ObservedJob;
  readonly #identity: JobIdentity;
  readonly #cache: TaskCache;
  #earlier: Promise<EarlierRuns> | undefined;
  #started: Promise<void> | undefined;
  #warning: Warning | undefined;
  /**
   * The kinds of file that could not be written. They are not tried again, because a store that is down would delay
   * every task. Notes are empty, so they outlast a disk that is nearly full, and give the next run its reasons.
   */
  readonly #failed = new Set<"note" | "entry">();

  constructor(observed: ObservedJob, identity: JobIdentity) {
    this.observed = observed;
    this.#identity = identity;
    this.#cache = new TaskCache(identity.cacheDir, observed.code.compiled.name);
  }

  /** Starts observing the accesses of this job's code. Call it before any user code of an attempt runs. */
  beginAttempt(): void {
    const { seen } = this.observed;
    seen.phase = "planning";
    seen.ofTask.clear();
    observeWith(seen);
  }

  /**
   * Stops observing the accesses of this job's code. Call it before the next attempt of any job, and not
   * earlier, so that this job's late timers and callbacks are still observed.
   */
  leave(): void {
    observeWith(undefined);
  }

  async run(given: RunnableTask): Promise<TaskOutcome> {
    const task = { ...given, onChunk: paceOf(given) };
    this.#started ??= this.#write("note", () => {
      const { jobId, cacheDir, out } = this.#identity;
      protectCache(cacheDir, taskFolderOf(this.observed.code.compiled.name), out);
      return this.#cache.noteStart(jobId, task.inputs.partitions);
    });
    const parts = partsOf(this.observed, task);
    const { outcome, reuse } =
      parts.length === 0
        ? await this.#resultOf(task, await keyOf(this.observed, task))
        : await this.#resultOfParts(task, parts).catch((error: unknown) => {
            throw errorOfTask(error, task);
          });
    const metrics = { ...outcome.metrics, ...reuse };
    if (this.#warning === undefined) return { ...outcome, metrics };
    return {
      ...outcome,
      metrics,
      warnings: [this.#warning, ...(outcome.warnings ?? [])],
    };
  }

  async #resultOf(task: PacedTask, key: TaskKey): Promise<Result> {
    const place = { ...this.placeOf(task, key.key), outputDir: task.outputDir };
    const [found] = await Promise.all([
      key.whyUncached === undefined ? lookUp(place) : undefined,
      this.#started,
    ]);
    if (found?.outcome !== undefined) {
      await this.#note(key);
      return { ...found, reuse: { [reusedMetric]: 1 } };
    }
    const reason = key.whyUncached ?? (await this.earlier()).reasonFor(key, found?.fault);
    const read = new Set<string>();
    const outcome = await task.compute(task, this.#watchOf(task, read));
    // Wait for the end of the event loop's turn, when unhandled rejections are reported. Such a rejection
    // makes the result incomplete.
    await task.endOfTurn();
    task.signal.throwIfAborted();
    const whyUncached = key.whyUncached ?? (await this.#whyUncachedAfter(task, key));
    await this.#note(key, whyUncached);
    const reuse = { [ranMetric(whyUncached ?? reason)]: 1 };
    if (whyUncached !== undefined) return { outcome, reuse };
    // If records were skipped, the result also depends on the task's index and on the bundle, because each
    // skipped record is saved with its task's number and the line that threw.
    const ofSkips = (outcome.skipped?.count ?? 0) > 0 ? ["task.index", "bundle"] : [];
    const variables = [...this.observed.seen.variables.keys()].map((name) => `$${name}`);
    const conditions = [...read, ...ofSkips, ...variables];
    await this.#write("entry", () => store(place, outcome, conditions), task.signal);
    return { outcome, reuse, conditions };
  }

  /** Returns the result of a task that reads a combined split. Each part counts as reused or run. */
  async #resultOfParts(task: PacedTask, parts: readonly PacedTask[]): Promise<Result> {
    const keys = await this.keysOf(parts);
    if (parts.length === 1) return await this.#resultOf(parts[0]!, keys[0]!);
    const key = keyOfParts(keys);
    const place = key === undefined ? undefined : { ...this.placeOf(task, key), outputDir: task.outputDir };
    const [found] = await Promise.all([place && lookUp(place), this.#started]);
    const note = (unnoted: readonly TaskKey[] = []): Promise<void> =>
      this.#write("note", () =>
        this.#cache.noteCombined(
          this.#identity.jobId,
          { key: key!, note: combinedNote },
          unnoted.map((each) => ({ key: each.key, note: noteOf(each, undefined) })),
        ),
      );
    if (found?.outcome !== undefined) {
      // The parts' entries must stay too, for the run after a change to one of them.
      await note(keys);
      return { ...found, reuse: { [reusedMetric]: parts.length } };
    }
    const [results, outcomes]: [Result[], TaskOutcome[]] = [[], []];
    for (const [at, part] of parts.entries()) {
      this.beginAttempt();
      mkdirSync(part.workDir);
      const onProgress: PacedTask["onProgress"] = (own) =>
        task.onProgress(progressAfter(task, outcomes, own));
      results.push(await this.#resultOf({ ...part, onProgress }, keys[at]!));
      outcomes.push(results[at]!.outcome);
    }
    this.beginAttempt();
    const paths = outcomes.map(({ segment }) => segment!.path);
    const outcome = outcomeOfParts(outcomes, await task.combine(paths, progressAfter(task, outcomes)));
    if (place !== undefined && results.every(({ conditions }) => conditions !== undefined)) {
      const conditions = new Set(results.flatMap((result) => result.conditions!));
      await note();
      await this.#write("entry", () => store(place, outcome, [...conditions]), task.signal);
    }
    return { outcome, reuse: totalsOf(results.map(({ reuse }) => reuse)) };
  }

  /** Returns the cache keys of several tasks. */
  async keysOf(tasks: readonly KeyedTask[]): Promise<readonly TaskKey[]> {
    const keys: TaskKey[] = [];
    for (const task of tasks) keys.push(await keyOf(this.observed, task));
    return keys;
  }

  placeOf({ workDir, outputDir, onChunk, index, attempt, inputs }: IncrementalTask, key: string): EntryPlace {
    const { jobId, bundle } = this.#identity;
    // The functions see the indexes of the parts, which follow from that of the first.
    const seenIndex = inputs.split?.parts === undefined ? index : [index, inputs.split.parts.first];
    const values = new Map(
      Object.entries({ "job.id": jobId, "task.index": seenIndex, "task.attempt": attempt, bundle }),
    );
    // A task may change a variable after it has read it.
    const { variables } = this.observed.seen;
    const variable = (name: string): unknown =>
      variables.has(name) ? variables.get(name) : valueOfVariable(name);
    const presentValue = (name: string): unknown => values.get(name) ?? variable(name.slice(1));
    return { cache: this.#cache, key, workDir, outputDir, onChunk, presentValue };
  }

  earlier(): Promise<EarlierRuns> {
    // Later attempts use the answer too, so the end of this one must not cut it short.
    this.#earlier ??= uninterrupted(() => this.#cache.runs()).then(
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

  async #whyUncachedAfter(task: KeyedTask, { split }: TaskKey): Promise<string | undefined> {
    const whyUncached = this.observed.whyUncachedAfter(this.observed.stage(task.inputs.stage));
    if (whyUncached !== undefined) return whyUncached;
    const now = await stateOfSplit(this.observed, task);
    return now.hash === split ? undefined : "input changed while it was read";
  }

  #note(key: TaskKey, whyUncached?: string): Promise<void> {
    return this.#write("note", () =>
      this.#cache.noteTask(this.#identity.jobId, key.key, noteOf(key, whyUncached)),
    );
  }

  /**
   * Runs a write to the cache. A failure becomes a warning, because the job does not need the cache to
   * succeed.
   */
  async #write(kind: "note" | "entry", action: () => Promise<void>, signal?: AbortSignal): Promise<void> {
    try {
      if (!this.#failed.has(kind) && !this.#failed.has("note")) await uninterrupted(action);
    } catch (error) {
      signal?.throwIfAborted();
      this.#failed.add(kind);
      const text = `Results cannot be stored in ${this.#identity.cacheDir}: ${(error as Error).message}. The output is not affected, but the next run repeats these tasks. Free space with fanfold cache --prune, or choose another --cache-dir.`;
      this.#warning ??= { code: "UPKEEP_INCOMPLETE", topic: "task cache", text };
    }
  }
}

/**
 * The number of chunks, of up to a few mebibytes each, after which hashing or copying yields to the event
 * loop.
 */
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

/**
 * Wraps a versioned source so that its own accesses are ignored, since the split's version already identifies
 * what it reads. The stage's functions are still observed between batches.
 */
function unobserved(source: RecordSource, seen: Observations): RecordSource {
  return {
    async *batches(split, memory) {
      seen.phase = "versioned";
      try {
        for await (const batch of source.batches(split, memory)) {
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
