/** Arranges attempts in lanes, one per worker slot, and looks them up by time. Pure. */
import { durationText } from "../figures.js";
import type { AttemptStore } from "../live/attempt-store.js";
import type { FoldedPlan } from "../parts/plan-steps.js";

/**
 * The colours of attempts that did not succeed. Their indexes come after those of the steps' colours. Where
 * attempts overlap, a colour later in this list is drawn over an earlier one.
 */
export const stateTones = ["spare", "warn", "bad"] as const;

export interface Lane {
  readonly worker: string;
  readonly slot: number;
  /** The lane's attempts as row numbers in the `AttemptStore`, sorted by start time. */
  readonly rows: Int32Array;
}

export interface StreamLayout {
  readonly lanes: readonly Lane[];
  /** The colour index of each attempt: its step, or the number of steps plus an index in `stateTones`. */
  readonly tone: Uint16Array;
  /** The step of each attempt, whatever its state. */
  readonly step: Uint16Array;
  readonly stepNames: readonly string[];
  /** The start time of each attempt. An unknown start is set to just before the end. */
  readonly start: Float64Array;
  /** The end time of each attempt; Infinity while it runs. */
  readonly end: Float64Array;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Sorts `worker-2` before `worker-10`. */
const byName = new Intl.Collator("en", { numeric: true });

export function layOutStream(
  store: AttemptStore,
  { steps, stepOf }: Pick<FoldedPlan, "steps" | "stepOf">,
  nowMs: number,
): StreamLayout {
  const { length, columns } = store;
  const tone = new Uint16Array(length);
  const step = new Uint16Array(length);
  const start = new Float64Array(length);
  const end = new Float64Array(length);
  const byLane = new Map<number, number[]>();
  let fromMs = Number.POSITIVE_INFINITY;
  let toMs = Number.NEGATIVE_INFINITY;
  for (let row = 0; row < length; row++) {
    const ended = columns.endMs[row]!;
    const started = columns.startMs[row]!;
    end[row] = Number.isNaN(ended) ? Number.POSITIVE_INFINITY : ended;
    start[row] = Number.isNaN(started) ? ended : started;
    step[row] = stepOf[columns.stage[row]!]?.id ?? 0;
    const state = toneOf(store.stateOf(row));
    tone[row] = state === undefined ? step[row]! : steps.length + stateTones.indexOf(state);
    fromMs = Math.min(fromMs, start[row]!);
    toMs = Math.max(toMs, Number.isNaN(ended) ? nowMs : ended);
    const lane = columns.worker[row]! * 65_536 + columns.slot[row]!;
    const rows = byLane.get(lane);
    if (rows === undefined) byLane.set(lane, [row]);
    else rows.push(row);
  }
  const lanes = [...byLane].map(([lane, rows]) => ({
    worker: store.workers[Math.floor(lane / 65_536)] ?? "",
    slot: lane % 65_536,
    rows: Int32Array.from(rows).sort((a, b) => start[a]! - start[b]!),
  }));
  lanes.sort((a, b) => byName.compare(a.worker, b.worker) || a.slot - b.slot);
  return { lanes, tone, step, stepNames: steps.map(({ name }) => name), start, end, fromMs, toMs };
}

function toneOf(state: string): (typeof stateTones)[number] | undefined {
  switch (state) {
    case "won":
    case "running":
      return undefined;
    case "failed":
    case "exited":
      return "bad";
    case "fetchFailed":
    case "lost":
      return "warn";
    default:
      return "spare";
  }
}

/**
 * Returns the index in `rows` of the first attempt that ends at or after `ms`. Attempts in a lane do not
 * overlap, so their ends are sorted too.
 */
export function firstEnding(lane: Lane, end: Float64Array, ms: number): number {
  let low = 0;
  let high = lane.rows.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (end[lane.rows[middle]!]! < ms) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the attempt that ran in a lane within `slackMs` of a time; undefined if there is none. */
export function rowAt(
  layout: StreamLayout,
  lane: Lane | undefined,
  ms: number,
  slackMs: number,
): number | undefined {
  if (lane === undefined) return undefined;
  const row = lane.rows[firstEnding(lane, layout.end, ms - slackMs)];
  return row !== undefined && layout.start[row]! <= ms + slackMs ? row : undefined;
}

/** Formats an axis label with the precision of the step between labels: `1 min 19.2 s`. */
export function markText(ms: number, stepMs: number): string {
  if (stepMs >= 1_000 || ms < 1_000) return durationText(ms);
  const decimals = stepMs >= 100 ? 1 : stepMs >= 10 ? 2 : stepMs >= 1 ? 3 : 4;
  const minutes = Math.floor(ms / 60_000);
  const seconds = `${((ms - minutes * 60_000) / 1_000).toFixed(decimals)} s`;
  if (minutes === 0) return seconds;
  const hours = Math.floor(minutes / 60);
  return hours === 0 ? `${minutes} min ${seconds}` : `${hours} h ${minutes % 60} min ${seconds}`;
}

/** Returns a round interval in milliseconds that gives at most `count` axis marks over the span. */
export function niceStep(spanMs: number, count: number): number {
  const least = spanMs / Math.max(1, count);
  const steps = [
    0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 15e3, 3e4, 6e4, 12e4, 3e5, 6e5,
    9e5, 18e5, 36e5, 72e5, 144e5, 432e5, 864e5,
  ];
  return steps.find((step) => step >= least) ?? Math.ceil(least / 864e5) * 864e5;
}
