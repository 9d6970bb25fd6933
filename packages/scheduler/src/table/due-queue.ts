/**
 * The due times that a schedule still owes besides its next one, and the outcomes of the others. Backfills, retries and the runs
 * that follow them all wait in one queue. A regular run goes first unless a backfill would undo it, so the queue cannot starve it.
 */
import { dueOutcomesMax, queuedDueTimesMax, runRetryPause } from "../limits.js";
import { type JobSpec, type JobState, outputEffectsOf } from "./job-spec.js";

/** The options for runs that are missed or fail. */
export interface RunPolicy {
  /** Whether every missed due time is made up, and not only the latest. See `catchesUp` for the default. */
  readonly catchUp?: boolean;
  /** For how long after its first start a run is tried again. */
  readonly retryForMs?: number;
}

export interface QueuedDue {
  readonly dueMs: number;
  readonly isBackfill?: true;
  /** Set for a backfill that may not undo a later run. */
  readonly isUnconfirmed?: true;
  /** Set if it follows a run that has replaced a whole output. It may read that output, which the next such run replaces again. */
  readonly needsOutput?: true;
  /** Set after a failure. It runs at `atMs`, and no try follows a failure after `untilMs`. */
  readonly retry?: { readonly failures: number; readonly atMs: number; readonly untilMs: number };
}

export interface DueOutcome {
  readonly dueMs: number;
  /** A cancelled run counts as failed. */
  readonly state: "running" | "succeeded" | "failed" | "missed";
  readonly jobId?: string;
  /** Set if any run of this due time may have changed an output. */
  readonly hasPublished?: true;
  /** Without periods: the key of its runs. It is absent if a run without that key may have published. */
  readonly key?: string;
  /** Set for the due time that a run by hand has made of its start. */
  readonly isByHand?: true;
}

export interface DueState extends RunPolicy {
  readonly spec?: JobSpec;
  /** Oldest first. */
  readonly queue?: readonly QueuedDue[];
  /** The latest recorded run, until it ends. */
  readonly current?: QueuedDue & {
    readonly jobId: string;
    readonly isQueued: boolean;
    readonly untilMs: number;
  };
  /** Oldest first. */
  readonly outcomes?: readonly DueOutcome[];
  /** Due times up to this one may have had runs that `outcomes` lacks. */
  readonly unrecordedUntilMs?: number;
}

export interface Run {
  readonly id: string;
  readonly spec: JobSpec;
  readonly submittedMs: number;
}

export interface EndedRun extends Run {
  readonly state: JobState;
  readonly committedMs: number | null;
  readonly stages: readonly {
    readonly stage: { readonly makesCalls?: boolean | undefined };
    readonly startedMs: number | null;
  }[];
}

/** Returns the oldest due time in the queue that may run now. */
export function readyDue({ queue = [] }: DueState, nowMs: number): QueuedDue | undefined {
  return queue.find(({ retry }) => retry === undefined || retry.atMs <= nowMs);
}

/** Returns the id of the due time's failed job, if another try of it waits. */
export function awaitingTry(state: DueState, dueMs: number): string | undefined {
  const waits = state.queue?.some((due) => due.dueMs === dueMs && due.retry !== undefined);
  return waits ? outcomeAt(state, dueMs)?.jobId : undefined;
}

export function hasRoomFor({ queue = [] }: DueState, times: readonly number[]): boolean {
  return new Set([...queue.map(({ dueMs }) => dueMs), ...times]).size <= queuedDueTimesMax;
}

/** A due time waits only once, so an entry replaces an earlier one. */
export function withQueued<S extends DueState>(state: S, added: readonly QueuedDue[]): S {
  return { ...state, queue: merged(state.queue, added) };
}

export function withoutQueued<S extends DueState>(state: S, isDropped: (due: QueuedDue) => boolean): S {
  const { queue = [], ...rest } = state;
  if (!queue.some(isDropped)) return state;
  const left = queue.filter((due) => !isDropped(due));
  return (left.length === 0 ? rest : { ...rest, queue: left }) as S;
}

/** Drops a backfill's waiting due times. Its run that has started continues, but is not tried again. */
export function withoutBackfill<S extends DueState>(state: S): S {
  const rest = withoutQueued(state, ({ isBackfill }) => isBackfill === true);
  return state.current?.isBackfill ? { ...rest, current: { ...state.current, untilMs: 0 } } : rest;
}

/** Forgets which due times have run, but not that some have, because a sink may still have their rows. */
export function withoutOutcomes<S extends DueState>(state: S): S {
  const { outcomes = [], unrecordedUntilMs = 0 } = state;
  const lastMs = outcomes.findLast((each) => each.hasPublished || each.state === "running")?.dueMs ?? 0;
  return { ...state, outcomes: [], unrecordedUntilMs: Math.max(unrecordedUntilMs, lastMs) };
}

export function withMissed<S extends DueState>(state: S, times: readonly number[] = []): S {
  const known = new Set(state.outcomes?.map(({ dueMs }) => dueMs));
  const missed = times.filter((dueMs) => !known.has(dueMs));
  return withOutcomes(
    state,
    missed.map((dueMs) => ({ dueMs, state: "missed" })),
  );
}

/** Records the start of a run that the leader has submitted. */
export function withStarted<S extends DueState>(state: S, run: Run, isQueued: boolean): S {
  const { dueMs } = run.spec.schedule!;
  const due = state.queue?.find((each) => each.dueMs === dueMs) ?? { dueMs };
  const untilMs = due.retry?.untilMs ?? run.submittedMs + (state.retryForMs ?? 0);
  return { ...withRunning(state, run), current: { ...due, jobId: run.id, isQueued, untilMs } };
}

/** Records a run that a user has started. It takes the place of a waiting try of its due time, and gets no tries otherwise. */
export function withStartedByHand<S extends DueState>(state: S, run: Run, isDue?: true): S {
  const { dueMs, period } = run.spec.schedule!;
  const due = state.queue?.find((each) => each.dueMs === dueMs);
  const isQueued = (period ?? isDue ?? due ?? outcomeAt(state, dueMs)) !== undefined;
  const marked = isQueued ? state : withOutcomes(state, [{ dueMs, state: "running", isByHand: true }]);
  const current = { ...due, dueMs, jobId: run.id, isQueued, untilMs: due?.retry?.untilMs ?? 0 };
  return { ...withRunning(marked, run), current };
}

/** Whether a second run for a due time would add its rows again, unless it has a key. Loads and periods see to that themselves. */
export function appends(spec: JobSpec): boolean {
  return outputEffectsOf(spec).includes("adds") && spec.options.loading === undefined;
}

/** Whether no later run makes up for a run of this schedule, because each has its own input and its own place in the output. */
export function needsEachRun({ spec, catchUp }: DueState): boolean {
  if (spec === undefined || replacesAll(spec)) return false;
  const follows = spec.sources?.some(({ reader }) => "followsDueTime" in reader) === true;
  return follows || spec.options.period !== undefined || (catchUp === true && appends(spec));
}

export function catchesUp(state: DueState): boolean {
  return state.catchUp ?? needsEachRun(state);
}

/** Returns the due times that have failed or were missed, and whose rows are still lacking, oldest first. */
export function openDueTimes(state: DueState): number[] {
  if (!needsEachRun(state)) return [];
  const { outcomes = [], queue = [] } = state;
  // A follower can have several due times with one key.
  const covered = new Set<number | string | undefined>([
    ...queue.map(({ dueMs }) => dueMs),
    ...outcomes.flatMap((each) => (each.state === "succeeded" ? (each.key ?? []) : [])),
  ]);
  return outcomes.flatMap((each) =>
    isLacking(each) && !covered.has(each.dueMs) && !covered.has(each.key) ? each.dueMs : [],
  );
}

function isLacking({ state, isByHand }: DueOutcome): boolean {
  return (state === "failed" || state === "missed") && !isByHand;
}

/** Notes a run that a user has resumed. A waiting try of its due time would repeat its rows. */
export function withRestarted<S extends DueState>(state: S, run: Run): S {
  const { dueMs } = run.spec.schedule!;
  return outcomeAt(state, dueMs) === undefined ? state : withRunning(state, run);
}

function withRunning<S extends DueState>(state: S, { id: jobId, spec }: Run): S {
  const { dueMs, period } = spec.schedule!;
  const rest = withoutQueued(state, (each) => each.dueMs === dueMs);
  const { key: former, ...before }: Partial<DueOutcome> = outcomeAt(state, dueMs) ?? {};
  const key = period === undefined ? spec.options.once?.key : undefined;
  const hasKey = key !== undefined && (!before.hasPublished || former === key);
  return withOutcomes(rest, [{ ...before, dueMs, state: "running", jobId, ...(hasKey && { key }) }]);
}

/** Records the end of a run, and queues its next try if it gets one. */
export function withEnded<S extends DueState>(given: S, job: EndedRun, atMs: number): S {
  const { dueMs } = job.spec.schedule!;
  const { current, ...rest } = given;
  const own = current?.jobId === job.id ? current : undefined;
  const before = outcomeAt(given, dueMs);
  if (own === undefined && before === undefined) return given;
  const isSuccess = job.state === "succeeded";
  const hasPublished = isSuccess || mayHavePublished(job);
  const state = withOutcomes((own === undefined ? given : rest) as S, [
    {
      ...before,
      dueMs,
      state: isSuccess ? "succeeded" : "failed",
      jobId: job.id,
      ...(hasPublished && { hasPublished }),
    },
  ]);
  // A later try of an earlier due time would replace this result with an older one.
  if (isSuccess && replacesAll(job.spec))
    return withoutQueued(state, (each) => each.dueMs < dueMs && !each.isBackfill);
  const isRetried = job.state === "failed" && !hasPublished && own !== undefined && atMs < own.untilMs;
  return isRetried && given.retryForMs && hasRoomFor(state, [dueMs])
    ? withQueued(state, [nextTry(own, given.retryForMs, atMs)])
    : state;
}

/** Returns the marks of a backfill, which its further tries and the runs that follow it keep. */
export function backfillMarksOf({ isBackfill, isUnconfirmed }: Partial<QueuedDue> = {}): Partial<QueuedDue> {
  return { ...(isBackfill && { isBackfill }), ...(isUnconfirmed && { isUnconfirmed }) };
}

/** Whether the user has allowed this run to undo a later one. */
export function mayUndo(due: QueuedDue | undefined): boolean {
  return due?.isBackfill === true && !due.isUnconfirmed;
}

function nextTry(failed: NonNullable<DueState["current"]>, retryForMs: number, atMs: number): QueuedDue {
  const { dueMs, needsOutput, retry, untilMs } = failed;
  const { first, longest, leastMs } = runRetryPause;
  const failures = retry?.failures ?? 0;
  const pauseMs = Math.max(leastMs, Math.round(retryForMs * Math.min(longest, first * 2 ** failures)));
  const next = { failures: failures + 1, atMs: Math.min(Math.round(atMs + pauseMs), untilMs), untilMs };
  return { dueMs, ...backfillMarksOf(failed), ...(needsOutput && { needsOutput }), retry: next };
}

function mayHavePublished({ committedMs, spec, stages }: EndedRun): boolean {
  const hasCalled = stages.some(({ stage, startedMs }) => stage.makesCalls && startedMs !== null);
  return committedMs !== null || (hasCalled && outputEffectsOf(spec).includes("writesEarly"));
}

export function replacesAll(spec: JobSpec): boolean {
  return outputEffectsOf(spec).includes("replacesAll");
}

export function outcomeAt({ outcomes }: DueState, dueMs: number): DueOutcome | undefined {
  return outcomes?.find((each) => each.dueMs === dueMs);
}

function withOutcomes<S extends DueState>(state: S, added: readonly DueOutcome[]): S {
  if (added.length === 0) return state;
  const all = merged(state.outcomes, added);
  // The outputs know which periods they have, but only this list knows those that they lack.
  for (let at = 0; state.spec?.options.period && all.length > dueOutcomesMax && at < all.length - 1;)
    if (all[at]!.state === "succeeded") all.splice(at, 1);
    else at += 1;
  const dropped = all.splice(0, Math.max(0, all.length - dueOutcomesMax));
  const lastMs = dropped.findLast((each) => each.hasPublished || each.state === "running")?.dueMs;
  const unrecordedUntilMs = Math.max(state.unrecordedUntilMs ?? 0, lastMs ?? 0);
  return { ...state, outcomes: all, ...(unrecordedUntilMs > 0 && { unrecordedUntilMs }) };
}

function merged<T extends { readonly dueMs: number }>(before: readonly T[] = [], added: readonly T[]): T[] {
  const byTime = new Map([...before, ...added].map((each) => [each.dueMs, each]));
  return [...byTime.values()].sort((a, b) => a.dueMs - b.dueMs);
}
