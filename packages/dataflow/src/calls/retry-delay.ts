/** Computes the delay before a failed call is retried. */
import {
  type Backoff,
  backoffMs,
  chainOf,
  describeThrown,
  isInScript,
  type JobLog,
  responseHeaderOf,
  warnJob,
} from "@fanfold/job";

const backoff: Backoff = { firstMs: 250, maxMs: 30_000 };
/** The longest pause that a service can request. A longer one is more likely a wrong header. */
const pauseMsMax = 3_600_000;

type Fields = { readonly [name: string]: unknown };

/**
 * Returns a delay that doubles with each try. Half of it is random, so that calls which failed together are
 * not retried together.
 */
export function backoffAfter(tries: number): number {
  return (backoffMs(backoff, tries - 1) * (1 + Math.random())) / 2;
}

/** Returns the pause of a whole step whose calls have all failed for this long. */
export function pauseInOutage(outageMs: number): number {
  return Math.min(backoff.maxMs, Math.max(backoff.firstMs, outageMs / 2));
}

/** Returns the pause that an error or one of its causes asks for, by `retryAfterMs` or a `Retry-After` header. */
export function pauseAskedBy(thrown: unknown): number | undefined {
  try {
    const asked = chainOf(thrown).map((error) => pauseOf(Object(error) as Fields));
    const ms = asked.find((each) => each >= 0);
    return ms === undefined ? undefined : Math.min(ms, pauseMsMax);
  } catch {
    // A getter of the error has thrown, so assume that it asks for no pause.
    return undefined;
  }
}

/** Returns the pause in milliseconds that this error asks for; NaN if there is none. */
function pauseOf(error: Fields): number {
  const { retryAfterMs } = error;
  if (typeof retryAfterMs === "number") return retryAfterMs;
  const [ms, after = ""] = ["retry-after-ms", "retry-after"].map((name) => responseHeaderOf(error, name));
  if (Number(ms) >= 0) return Number(ms);
  return /^\d+(?:\.\d+)?$/.test(after) ? Number(after) * 1000 : Math.max(0, timeOf(after) - Date.now());
}

/**
 * Parses an HTTP date. These are in UTC even in the asctime form, which names no zone (RFC 9110, 5.6.7), and
 * for which `Date.parse` would assume the local one.
 */
function timeOf(date: string): number {
  if (/[\dT ](?:Z|GMT|UTC?|[ECMP][SD]T)\b|:\d\d(?:\.\d+)? ?[+-]\d\d/i.test(date)) return Date.parse(date);
  return Date.parse(/\dT\d/.test(date) ? `${date}Z` : `${date} GMT`);
}

/** A run that is silent for this long looks hung. */
export const longPauseMs = 10_000;

export function tellPause(step: string, pauseMs: number, thrown: unknown, log: JobLog): void {
  const time =
    pauseMs < 120_000 ? `${Math.round(pauseMs / 1_000)} s` : `${Math.round(pauseMs / 60_000)} minutes`;
  const text = `"${step}" waits for ${time}, as the service has asked with Retry-After: ${describeThrown(thrown)}`;
  // A task reports its warnings only when it ends.
  if (isInScript()) warnJob({ code: "WAITING", topic: `pause of ${step} ${time}`, text });
  else log.warn(`${text} [WAITING]`);
}
