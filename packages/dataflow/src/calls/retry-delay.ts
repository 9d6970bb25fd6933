/** How long to wait before a failed call is repeated. */
import { chainOf } from "@fanfold/job";

const backoffMs = { first: 250, most: 30_000 } as const;
/** A longer pause is more likely a wrong header than a wish of the service. */
const pauseMsMax = 3_600_000;

type Fields = { readonly [name: string]: unknown };

/** Doubles with each try. Half of it is random, so that calls which failed together are not repeated together. */
export function backoffAfter(tries: number): number {
  return (Math.min(backoffMs.most, backoffMs.first * 2 ** (tries - 1)) * (1 + Math.random())) / 2;
}

/** Returns the pause that an error or one of its causes asks for, by `retryAfterMs` or a `Retry-After` header. */
export function pauseAskedBy(thrown: unknown): number | undefined {
  try {
    const asked = chainOf(thrown).map((error) => pauseOf(Object(error) as Fields));
    const ms = asked.find((each) => each >= 0);
    return ms === undefined ? undefined : Math.min(ms, pauseMsMax);
  } catch {
    // A getter has thrown.
    return undefined;
  }
}

/** Returns NaN if there is none. */
function pauseOf(error: Fields): number {
  const { retryAfterMs, headers, responseHeaders, response, $response } = error;
  if (typeof retryAfterMs === "number") return retryAfterMs;
  // The places of the OpenAI and Anthropic clients, the AI SDK, of axios, got and ky, and of the AWS SDK.
  const places = [
    headers,
    responseHeaders,
    ...[response, $response].map((each) => Object(each).headers as unknown),
  ];
  const header = (name: string): string | undefined =>
    places.map((place) => headerOf(Object(place) as Fields, name)).find((value) => value !== "");
  const [ms, after = ""] = [header("retry-after-ms"), header("retry-after")];
  if (Number(ms) >= 0) return Number(ms);
  return /^\d+(?:\.\d+)?$/.test(after) ? Number(after) * 1000 : Math.max(0, Date.parse(after) - Date.now());
}

function headerOf(headers: Fields, name: string): string {
  const value: unknown =
    typeof headers["get"] === "function"
      ? headers["get"](name)
      : Object.entries(headers).find(([own]) => own.toLowerCase() === name)?.[1];
  return String(value ?? "").trim();
}
