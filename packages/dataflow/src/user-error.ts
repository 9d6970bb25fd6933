/** Formats errors of user code as one sentence that names the function, what it threw, and the record or key that it was given. */

import { inspect } from "node:util";
import {
  Decimal,
  describeThrown,
  type ErrorDetails,
  FanfoldError,
  hasFields,
  isByteArray,
  isDateObject,
  isTemporal,
  isTransientError,
  missingModuleAdvice,
  recordPlace,
  savedForm,
  withoutHoistedFields,
} from "@fanfold/job";

/** Where user code was when it failed. */
export type UserPlace = {
  readonly function: string;
  /** The name of the function in the error message. Default: the value of `function`. */
  readonly subject?: string | undefined;
} & (
  | { readonly path: string; readonly offset: number }
  | { readonly key: unknown }
  | { readonly row: unknown }
  | Record<never, never>
);

export interface AttemptName {
  readonly stage: string;
  readonly taskIndex: number;
  readonly attempt: number;
}

const printedMax = 80;

/**
 * The codes for misuse of the framework by user code. Other errors, such as those of disks and inputs, are
 * not wrapped.
 */
const refusals: ReadonlySet<string> = new Set([
  "USER_CODE_FAILED",
  "KEY_UNSUPPORTED",
  "VALUE_UNSUPPORTED",
  "VALUE_TOO_LARGE",
  "PARTITION_OUT_OF_RANGE",
  "GROUP_NOT_CONTIGUOUS",
  "OUTPUT_NAME_INVALID",
  "LIMIT_EXCEEDED",
]);

/**
 * An error in how a user's function is written, independent of the record. Its message is printed after the
 * function's name.
 */
export class Mistake extends Error {}

/** Wraps an error that a user function threw, or that the framework threw to it. */
export function thrownByUser(thrown: unknown, place: UserPlace): FanfoldError {
  if (thrown instanceof FanfoldError && (!refusals.has(thrown.code) || "function" in thrown.details))
    return thrown;
  const details: ErrorDetails = {
    function: place.function,
    ...("path" in place ? { path: place.path, offset: place.offset } : {}),
    ...("key" in place ? { key: printKey(place.key) } : {}),
  };
  const where = whereOf(place);
  const { subject = place.function } = place;
  if (thrown instanceof Mistake) {
    const message = `${subject} ${thrown.message}${where}`;
    return new FanfoldError("USER_CODE_FAILED", message, { details: { ...details, retry: "never" } });
  }
  if (thrown instanceof FanfoldError) {
    // An error about a field already names its step, so it gets no prefix. Nor does a pipeline's writer, which names itself.
    const ofPipeline = "what" in thrown.details ? "a row cannot be stored: " : "";
    const prefix = subject === "a function" ? ofPipeline : `${subject} was refused: `;
    const message = `${"field" in thrown.details ? "" : prefix}${thrown.message}${where}`;
    return new FanfoldError(thrown.code, message, {
      details: { retry: "once", ...thrown.details, ...details },
      cause: thrown.cause ?? thrown,
    });
  }
  const message = `${subject} threw ${describeThrown(thrown)}${where}${missingModuleAdvice(thrown)}`;
  return new FanfoldError("USER_CODE_FAILED", message, {
    details: isTransientError(thrown) ? details : { ...details, retry: "once" },
    cause: thrown,
  });
}

/** Wraps an error of a function that runs within `emit`. The caller of `emit` adds the record. */
export function thrownWithinEmit(name: "partitioner" | "groupBy", thrown: unknown): FanfoldError {
  if (thrown instanceof FanfoldError) return thrown;
  return new FanfoldError("USER_CODE_FAILED", `${name} threw ${describeThrown(thrown)}`, { cause: thrown });
}

/**
 * Adds the attempt's identity to the details of an error of user code. Other errors are returned unchanged.
 */
export function nameAttempt(thrown: unknown, name: AttemptName): unknown {
  if (!(thrown instanceof FanfoldError) || !("function" in thrown.details)) return thrown;
  const details = { ...thrown.details, stage: name.stage, task: name.taskIndex, attempt: name.attempt };
  return new FanfoldError(thrown.code, thrown.message, { details, cause: thrown.cause });
}

function whereOf(place: UserPlace): string {
  if ("path" in place) return `, at record ${recordPlace(place.path, place.offset)}`;
  if ("row" in place) return `, at row ${printRow(place.row)}`;
  return "key" in place ? `, at key ${printKey(place.key)}` : "";
}

/** Returns a row without the fields that its `toJSON()` hides, for messages and lists of skipped rows. */
export function shownForm(row: unknown): unknown {
  try {
    return savedForm(row);
  } catch {
    return typeof Object(row).toJSON === "function" ? "(its toJSON() failed)" : row;
  }
}

/** Node prints a Temporal value as an empty object. */
function withTemporalTexts(row: unknown): unknown {
  const shown = (value: unknown): unknown =>
    isTemporal(value) ? { [inspect.custom]: () => String(value) } : value;
  if (!hasFields(row) || !Object.values(row).some(isTemporal)) return shown(row);
  return Object.fromEntries(Object.entries(row).map(([name, value]) => [name, shown(value)]));
}

/** Returns the beginning of a row for messages. */
export function printRow(row: unknown): string {
  return inspect(withTemporalTexts(withoutHoistedFields(shownForm(row))), {
    breakLength: Number.POSITIVE_INFINITY,
    compact: true,
  }).slice(0, 2 * printedMax);
}

/** Returns a key as short text for messages. */
export function printKey(key: unknown): string {
  const text = print(key);
  return text.length <= printedMax ? text : `${text.slice(0, printedMax)}…`;
}

function print(key: unknown): string {
  if (typeof key === "string")
    return JSON.stringify(key.length > printedMax ? key.slice(0, printedMax) : key);
  if (typeof key === "bigint") return `${key}n`;
  if (key instanceof Decimal || isTemporal(key)) return String(key);
  if (isDateObject(key)) return Number.isNaN(key.getTime()) ? "Invalid Date" : key.toISOString();
  if (isByteArray(key)) return `bytes ${Buffer.from(key.subarray(0, 32)).toString("hex")}`;
  if (Array.isArray(key)) return `[${key.slice(0, 10).map(print).join(", ")}]`;
  return typeof key === "object" && key !== null ? "an object" : String(key);
}
