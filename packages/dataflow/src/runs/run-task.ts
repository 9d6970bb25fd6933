/** Runs one attempt of a task, for executors, replays, law checks and the simulation. */
import { FanfoldError } from "@fanfold/job";
import { CallFeed } from "../feeds/call-feed.js";
import { HeldFeed } from "../feeds/held-feed.js";
import { JoinFeed } from "../feeds/join-feed.js";
import { MergeFeed } from "../feeds/merge-feed.js";
import { glimpsesOf } from "../feeds/sampled-split.js";
import { ShuffleFeed } from "../feeds/shuffle-feed.js";
import { SplitFeed } from "../feeds/split-feed.js";
import { slicesOfPiece } from "../shuffle/partition-piece.js";
import { runAttempt } from "../task/attempt.js";
import type {
  AttemptPorts,
  MapAttemptOptions,
  MapAttemptResult,
  ReduceAttemptOptions,
  ReduceAttemptResult,
  SampleAttemptOptions,
  SampleAttemptResult,
} from "../task/attempt-options.js";

export type TaskOptions = MapAttemptOptions | SampleAttemptOptions | ReduceAttemptOptions;

export interface TaskOutcome extends Omit<ReduceAttemptResult, "metrics"> {
  readonly metrics: Partial<ReduceAttemptResult["metrics"]>;
}

/** @throws errors of the job's code, with the function and record, and errors of the input and output */
export async function runTask(options: TaskOptions, ports: AttemptPorts): Promise<TaskOutcome> {
  if ("segments" in options) return runReduceAttempt(options, ports);
  try {
    if (!("sampleRecordsMax" in options)) return await runMapAttempt(options, ports);
    // The records of a sample are read again, so they do not count as input.
    return { ...(await runSampleAttempt(options, ports)), outputs: [], counters: {}, metrics: {} };
  } catch (thrown) {
    throw thrown instanceof FanfoldError
      ? ((await ports.source.withLine?.(thrown, options.split)) ?? thrown)
      : thrown;
  }
}

/**
 * Passes the records of a split into a segment file, or into the outputs.
 * @throws the same errors as `runAttempt`
 */
export async function runMapAttempt(
  options: MapAttemptOptions,
  ports: AttemptPorts,
): Promise<MapAttemptResult> {
  const result = await runAttempt(
    options,
    ports,
    (attempt, told) => new SplitFeed(attempt, told, ports.source),
  );
  return { ...result, segment: result.segment };
}

/**
 * Samples the keys of a split. The same split gives the same sample.
 * @throws the same errors as `runAttempt`
 */
export async function runSampleAttempt(
  options: SampleAttemptOptions,
  ports: AttemptPorts,
): Promise<SampleAttemptResult> {
  const glimpses = { ...options, split: glimpsesOf(options) };
  const { keySample } = await runAttempt(
    glimpses,
    ports,
    (attempt, told) => new SplitFeed(attempt, told, ports.source),
  );
  return { keySample: keySample! };
}

/**
 * Reads a partition, or this task's piece of it.
 * @throws the same errors as `runAttempt`; `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`
 */
export async function runReduceAttempt(
  options: ReduceAttemptOptions,
  ports: AttemptPorts,
): Promise<ReduceAttemptResult> {
  if (options.program.makesCalls)
    return await runAttempt(options, ports, (attempt, told) => new CallFeed(attempt, told, ports.calls));
  if (options.heldRows !== undefined)
    return await runAttempt(options, ports, (attempt, told) => new HeldFeed(attempt, told));
  const { join, merge } = options.program;
  const Feed = merge !== undefined ? MergeFeed : join === undefined ? ShuffleFeed : JoinFeed;
  return await runAttempt(withPiece(options), ports, (attempt, told) => new Feed(attempt, told));
}

function withPiece(options: ReduceAttemptOptions): ReduceAttemptOptions {
  const { segments, others, piece } = options;
  if (piece === undefined) return options;
  const sides = others === undefined ? [segments] : [segments, others];
  const [own = [], ownOthers] = slicesOfPiece(sides, piece, options);
  return { ...options, segments: own, others: ownOthers };
}
