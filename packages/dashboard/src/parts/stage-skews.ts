/** Finds the stages with skewed task durations, from the attempts that the page has loaded. Pure. */
import { quantilesOf, skewRatio } from "@fanfold/history";
import type { AttemptStore } from "../live/attempt-store.js";

/** Maps each skewed stage to the ratio of its slowest task's duration to the median. */
export function stageSkews(
  attempts: Pick<AttemptStore, "length" | "columns" | "stateOf">,
): Map<number, number> {
  const durations = new Map<number, number[]>();
  const { stage, startMs, endMs } = attempts.columns;
  for (let row = 0; row < attempts.length; row++) {
    const durationMs = endMs[row]! - startMs[row]!;
    if (attempts.stateOf(row) !== "won" || Number.isNaN(durationMs)) continue;
    const own = durations.get(stage[row]!);
    if (own === undefined) durations.set(stage[row]!, [durationMs]);
    else own.push(durationMs);
  }
  const skews = new Map<number, number>();
  for (const [id, own] of durations) {
    const ratio = skewRatio(quantilesOf(Float64Array.from(own)));
    if (ratio !== undefined) skews.set(id, ratio);
  }
  return skews;
}
