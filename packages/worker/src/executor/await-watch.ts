/**
 * Measures how much of its time an async `map` function spends waiting, so that `fanfold why` can suggest
 * `mapAsync`.
 */
import { performance } from "node:perf_hooks";
import { type AnyJob, isAsyncFunction } from "@fanfold/job";

/**
 * Returns a function that gives the wait metrics so far. It gives none if `map` is not async, or if the
 * runtime cannot measure waiting.
 */
export function awaitWatchOf(map: AnyJob["map"] | undefined): () => Readonly<Record<string, number>> {
  if (map === undefined || !isAsyncFunction(map) || "Bun" in globalThis || "Deno" in globalThis)
    return () => ({});
  const start = performance.eventLoopUtilization();
  return () => {
    const { idle, active } = performance.eventLoopUtilization(start);
    return { awaitMs: Math.round(idle), activeMs: Math.round(active) };
  };
}
