/**
 * Checks the options of async steps. Unknown options are rejected, because silently ignoring
 * a misspelled limit on calls to a paid service could cost money.
 */
import { type BatchOptions, msOfDuration, type OptionNames, withFlags } from "@fanfold/job";
import { StepMistake, shown } from "../schema.js";
import { dayMs, fieldsOf, whole } from "../step-options.js";
import type { CallPolicy } from "../steps/map-async.js";

type Options = BatchOptions<unknown>;

const asyncOptions: OptionNames<Omit<Options, "size">> = {
  concurrency: ["parallelism", "maxConcurrency", "limit"],
  rateLimit: ["rate", "throttle"],
  retries: ["maxRetries", "attempts", "retry"],
  retryFor: ["backoff", "maxRetryTime"],
  retryIf: ["shouldRetry"],
  timeout: ["timeoutMs"],
  onError: ["catch", "fallback"],
  open: ["setup", "init"],
  cache: [],
  side: ["sides"],
};
const batchOptions: OptionNames<Options> = { ...asyncOptions, size: ["batchSize"] };
const rateOptions: OptionNames<Options["rateLimit"] & object> = { limit: [], per: ["interval"], cost: [] };

export type AsyncMethod = "mapAsync" | "mapBatches" | "writeBatches";

const retriesDefault = 3;
const versionCharsMax = 1_000;
/** The maximum duration in days. Node's timers cannot wait much longer. */
const durationDaysMax = 24;

/** @throws {StepMistake} if the arguments are invalid */
export function callPolicyOf(given: unknown, method: AsyncMethod): CallPolicy {
  const [isBatched, isWrite] = [method !== "mapAsync", method === "writeBatches"];
  const options = fieldsOf<Options>("the options", given ?? {}, isBatched ? batchOptions : asyncOptions);
  const { concurrency, rateLimit, retries, timeout, cache } = options;
  if (isWrite && cache !== undefined)
    throw new StepMistake("it takes no cache, because every run must write all its rows");
  if (isWrite && options.onError !== undefined)
    throw new StepMistake(
      withFlags`it takes no onError, because its rows have no results. Use --skip-bad-records (in a program, skipBadRecords)`,
    );
  const rate =
    rateLimit === undefined
      ? undefined
      : fieldsOf<Options["rateLimit"] & object>("rateLimit", rateLimit, rateOptions);
  return {
    isWrite,
    size: isBatched ? whole("size", options.size, 1) : undefined,
    concurrency: concurrency === undefined ? undefined : whole("concurrency", concurrency, 1),
    intervalMs: rate && durationMs("rateLimit.per", rate.per) / positive("rateLimit.limit", rate.limit),
    cost: optionalFunction("rateLimit.cost", rate?.cost),
    retries: retries === undefined ? retriesDefault : whole("retries", retries, 0),
    retryForMs: options.retryFor === undefined ? undefined : durationMs("retryFor", options.retryFor),
    retryIf: optionalFunction("retryIf", options.retryIf) ?? (retries === undefined ? undefined : () => true),
    timeoutMs: timeout === undefined ? undefined : durationMs("timeout", timeout),
    onError: optionalFunction("onError", options.onError),
    open: optionalFunction("open", options.open),
    ...(cache === undefined ? { version: undefined, key: undefined } : cacheOf(cache)),
  };
}

function positive(name: string, value: unknown): number {
  if (typeof value === "number" && Number.isFinite(value) && value > 0) return value;
  throw new StepMistake(`${name} must be a number above 0, not ${shown(value)}`);
}

function durationMs(name: string, value: unknown): number {
  const ms = msOfDuration(value);
  if (ms > 0 && ms <= durationDaysMax * dayMs) return ms;
  throw new StepMistake(
    `${name} must be a time with a unit, such as "500ms", "30s" or "1m", up to "${durationDaysMax}d", not ${shown(value)}`,
  );
}

function optionalFunction(name: string, value: unknown): ((given: unknown) => unknown) | undefined {
  if (value === undefined || typeof value === "function") return value as never;
  throw new StepMistake(`${name} must be a function, not ${shown(value)}`);
}

function cacheOf(cache: unknown): Pick<CallPolicy, "version" | "key" | "confirmed"> {
  const given = fieldsOf<{ version: string; key: unknown; confirmed: unknown }>("cache", cache, {
    version: [],
    key: ["keyBy"],
    confirmed: ["confirm"],
  });
  const { confirmed = false } = given;
  if (typeof confirmed !== "string" && typeof confirmed !== "boolean")
    throw new StepMistake(
      `cache.confirmed must be the text that an error has shown, or true, not ${shown(confirmed)}`,
    );
  if (typeof given.key === "string")
    throw new StepMistake(
      'cache.key must be a function, as in (row) => row.text; to name the results, use cache: { version: "1" }',
    );
  const key = optionalFunction("cache.key", given.key);
  const { version = key && "" } = given;
  if (typeof version === "string" && version.length <= versionCharsMax)
    return { version, key, ...(confirmed && { confirmed }) };
  throw new StepMistake(
    `cache.version must be a string of up to ${versionCharsMax} characters, as in cache: { version: "1" }`,
  );
}
