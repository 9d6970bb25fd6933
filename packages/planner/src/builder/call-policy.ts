/** Checks the options of `mapAsync` and `mapBatches`. A limit that was ignored could cost money, so unknown options are refused. */
import { type BatchOptions, nearestName, type OptionNames } from "@fanfold/job";
import { StepMistake, shown } from "../schema.js";
import type { CallPolicy } from "../steps/map-async.js";

type Options = BatchOptions<unknown>;
type Unchecked<T> = { readonly [N in keyof T]?: unknown };

const asyncOptions: OptionNames<Omit<Options, "size">> = {
  concurrency: ["parallelism", "maxConcurrency", "limit"],
  rateLimit: ["rate", "throttle"],
  retries: ["maxRetries", "attempts", "retry"],
  retryIf: ["shouldRetry"],
  timeout: ["timeoutMs"],
  open: ["setup", "init"],
  cache: [],
  side: ["sides"],
};
const batchOptions: OptionNames<Options> = { ...asyncOptions, size: ["batchSize"] };
const rateOptions: OptionNames<Options["rateLimit"] & object> = { limit: [], per: ["interval"], cost: [] };

const retriesDefault = 3;
const countMax = 1_000_000;
const versionCharsMax = 1_000;
const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
/** Timers cannot wait much longer. */
const durationDaysMax = 24;

/** @throws {StepMistake} */
export function callPolicyOf(given: unknown, isBatched: boolean): CallPolicy {
  const options = fieldsOf<Options>("the options", given ?? {}, isBatched ? batchOptions : asyncOptions);
  const { concurrency, rateLimit, retries, timeout, cache } = options;
  const rate =
    rateLimit === undefined
      ? undefined
      : fieldsOf<Options["rateLimit"] & object>("rateLimit", rateLimit, rateOptions);
  return {
    size: isBatched ? whole("size", options.size, 1) : undefined,
    concurrency: concurrency === undefined ? undefined : whole("concurrency", concurrency, 1),
    intervalMs: rate && durationMs("rateLimit.per", rate.per) / positive("rateLimit.limit", rate.limit),
    cost: optionalFunction("rateLimit.cost", rate?.cost),
    retries: retries === undefined ? retriesDefault : whole("retries", retries, 0),
    retryIf: optionalFunction("retryIf", options.retryIf) ?? (retries === undefined ? undefined : () => true),
    timeoutMs: timeout === undefined ? undefined : durationMs("timeout", timeout),
    open: optionalFunction("open", options.open),
    version: cache === undefined ? undefined : versionOf(cache),
  };
}

function fieldsOf<T>(what: string, given: unknown, names: Partial<OptionNames<T>>): Unchecked<T> {
  const known = Object.keys(names).join(", ");
  if (typeof given !== "object" || given === null)
    throw new StepMistake(`${what} must be an object with ${known}, not ${shown(given)}`);
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(names, name));
  if (unknown === undefined) return given;
  const meant = nearestName(unknown, names as Record<string, readonly string[]>);
  const advice = meant === undefined ? `the options are ${known}` : `did you mean "${meant}"?`;
  throw new StepMistake(`${shown(unknown)} is not an option; ${advice}`);
}

function whole(name: string, value: unknown, least: number): number {
  if (typeof value === "number" && Number.isInteger(value) && value >= least && value <= countMax)
    return value;
  throw new StepMistake(`${name} must be a whole number from ${least} to ${countMax}, not ${shown(value)}`);
}

function positive(name: string, value: unknown): number {
  if (typeof value === "number" && Number.isFinite(value) && value > 0) return value;
  throw new StepMistake(`${name} must be a number above 0, not ${shown(value)}`);
}

function durationMs(name: string, value: unknown): number {
  const [, amount, unit = ""] = (typeof value === "string" && /^([\d.]+) ?([a-z]+)$/.exec(value)) || [];
  const ms = Number(amount) * Number(unitsMs[unit]);
  if (ms > 0 && ms <= durationDaysMax * unitsMs["d"]!) return ms;
  throw new StepMistake(
    `${name} must be a time with a unit, such as "500ms", "30s" or "1m", up to "${durationDaysMax}d", not ${shown(value)}`,
  );
}

function optionalFunction(name: string, value: unknown): ((given: unknown) => unknown) | undefined {
  if (value === undefined || typeof value === "function") return value as never;
  throw new StepMistake(`${name} must be a function, not ${shown(value)}`);
}

function versionOf(cache: unknown): string {
  const { version } = fieldsOf<{ version: string }>("cache", cache, { version: ["key"] });
  if (typeof version === "string" && version.length <= versionCharsMax) return version;
  throw new StepMistake(
    `cache.version must be a string of up to ${versionCharsMax} characters, as in cache: { version: "1" }`,
  );
}
