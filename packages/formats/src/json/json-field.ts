/** Extracts and converts the declared fields of a JSON object. */

import {
  dateField,
  decimalField,
  type FanfoldError,
  type FieldSpec,
  isDateType,
  isDecimalType,
  isExactTime,
  nestedValue,
  partAt,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { typeNamed } from "../values/cell-values.js";
import { countAsText, dateAdvice, dateValue } from "../values/date-values.js";
import { decimalValue, exactTime } from "../values/exact-values.js";
import { isWrittenAsDouble, warnIfRounded } from "../values/whole-numbers.js";

/** The strings that `jsonLines()` writes for non-finite numbers, which JSON cannot represent. */
export const nonFinite: ReadonlySet<unknown> = new Set(["NaN", "Infinity", "-Infinity"]);

/** Returns the value that a field names in a JSON object. */
export function valueAt(record: Readonly<Record<string, unknown>>, { name, path }: FieldSpec): unknown {
  if (path === undefined) return Object.hasOwn(record, name) ? record[name] : undefined;
  let value: unknown = record;
  for (const key of path) {
    if (
      typeof value !== "object" ||
      value === null ||
      !Object.prototype.propertyIsEnumerable.call(value, key)
    )
      return undefined;
    value = Reflect.get(value, key);
  }
  return value;
}

/**
 * Converts a JSON value to its field's nested type.
 *
 * @param spelled the same value with its numbers as text, if a decimal may have lost digits
 */
export function nestedJsonField(
  value: unknown,
  field: FieldSpec,
  problem: (reason: string) => FanfoldError,
  {
    spelled,
    rounded,
  }: { readonly spelled: unknown; readonly rounded: ((value: unknown) => unknown) | undefined },
): unknown {
  return nestedValue(value, field, {
    missing: undefined,
    scalar(own, part, keys) {
      const exact = spelled !== undefined && isDecimalType(part.type) ? partAt(spelled, keys) : own;
      return jsonField(rounded && part.type === "number" ? rounded(own) : exact, part as FieldSpec, problem);
    },
    json: rounded ?? ((own) => own),
    error: ({ name }, reason) => problem(`the field "${name}" ${reason}`),
  });
}

/** Converts a JSON value to its field's type. @throws the `RECORD_MALFORMED` error that `problem` creates */
export function jsonField(
  value: unknown,
  field: FieldSpec,
  problem: (reason: string) => FanfoldError,
): unknown {
  if (value === undefined || value === null) {
    if (field.isOptional) return undefined;
    const at = field.path === undefined ? "" : ` at ${field.path.join(".")}`;
    throw problem(`the field "${field.name}"${at} is ${value === null ? "null" : "missing"}`);
  }
  if (field.type === "int32") {
    if (isInt32(value)) return value | 0;
  } else if (field.type === "bigint") {
    const whole = wholeNumberOf(value);
    if (whole !== undefined) return whole;
  } else if (isDateType(field.type)) {
    return dateField(jsonDate(countAsText(value, field), field, problem), field);
  } else if (isExactTime(field.type) || isDecimalType(field.type)) {
    const exact = isExactTime(field.type)
      ? exactTime(countAsText(value, field), field, field.type)
      : decimalField(decimalValue(value, field.type), field);
    if (exact !== undefined) return exact;
    if (typeof value === "string") {
      const advice = isExactTime(field.type) ? `: ${dateAdvice(value, field, "jsonLines")}` : "";
      throw problem(`the field "${field.name}" is ${quotedStart(value)}, not ${typeNamed(field)}${advice}`);
    }
  } else if (typeof value === field.type) {
    return value;
  } else if (field.type === "number" && nonFinite.has(value)) {
    return Number(value);
  }
  if (typeof value === "bigint" && field.type === "number") {
    if (isWrittenAsDouble(String(value))) {
      warnIfRounded(String(value), field);
      return Number(value);
    }
    throw problem(
      `the field "${field.name}" is ${value}, which a number cannot hold: declare it as "bigint", or use jsonLines({ longNumbers: "round" })`,
    );
  }
  throw problem(`the field "${field.name}" is ${describe(value)}, not ${typeNamed(field)}`);
}

function jsonDate(value: unknown, field: FieldSpec, problem: (reason: string) => FanfoldError): Date {
  const wanted = `not ${typeNamed(field)}`;
  if (typeof value !== "string") {
    const advice =
      typeof value === "number" || typeof value === "bigint"
        ? ': the unit of a number is ambiguous; name it with dateFormat, such as "epoch_days", "epoch_millis" or "epoch_micros"'
        : "";
    throw problem(`the field "${field.name}" is ${describe(value)}, ${wanted}${advice}`);
  }
  const date = dateValue(value, field);
  if (date !== undefined) return date;
  throw problem(
    `the field "${field.name}" is ${quotedStart(value)}, ${wanted}: ${dateAdvice(value, field, "jsonLines")}`,
  );
}

/**
 * Converts an integer to a bigint. It also accepts digits in a string, which is how `jsonLines()` writes a
 * bigint.
 */
export function wholeNumberOf(value: unknown): bigint | undefined {
  if (typeof value === "bigint") return value;
  const isWhole = typeof value === "string" ? /^-?\d+$/.test(value) : Number.isSafeInteger(value);
  return isWhole ? BigInt(value as string | number) : undefined;
}

function isInt32(value: unknown): value is number {
  return typeof value === "number" && value === (value | 0);
}

function describe(value: unknown): string {
  if (Array.isArray(value)) return "an array";
  return typeof value === "number" || typeof value === "bigint" ? String(value) : `of type ${typeof value}`;
}
