/**
 * Converts all values of a page or dictionary at once, for the common combinations of stored and declared
 * type. `parquet-values.ts` handles the others.
 */
import type { ColumnSpec } from "@fanfold/job";
import { isByteArray, isDateObject } from "@fanfold/job";
import type { ColumnMetaData, SchemaElement } from "hyparquet";
import type { BulkConversion } from "../columns/table-columns.js";
import { msPerDay } from "../values/whole-days.js";
import { meaningOf, scaleOf, unitOf } from "./parquet-values.js";

type Declared = ColumnSpec["type"] | undefined;
type Stored = ArrayLike<unknown>;

/** The range of a `Date`, in days before and after 1970. */
const daysMax = 100_000_000;
/** Higher powers of ten are not exact as doubles, so a division would round twice. */
const scaleMax = 22;
/** Decimals of up to this many digits are safe integers. */
const precisionMax = 15;

/** @param type `undefined` for a column that is not declared */
export function bulkConversionOf(element: SchemaElement, type: Declared): BulkConversion | undefined {
  const scalars = (convert: BulkConversion["convert"]): BulkConversion => ({ holds: "scalars", convert });
  const times = (convert: BulkConversion["convert"]): BulkConversion => ({ holds: "times", convert });
  const isNumber = type === undefined || type === "number";
  switch (meaningOf(element)) {
    case "text":
      return type === undefined || type === "string"
        ? { ...scalars((texts) => texts), keepsTexts: true }
        : undefined;
    case "decimal": {
      const scale = scaleOf(element);
      const divisor = Number(`1e${scale}`);
      const fits = type === "number" && scale >= 0 && scale <= scaleMax;
      return fits ? scalars((stored) => divided(stored, divisor)) : undefined;
    }
    case "date":
      if (type === "string") return scalars(dayTexts);
      if (type === "timestamp") return times(dayTimes);
      return type === undefined || type === "date" ? { holds: "days", convert: dayTimes } : undefined;
    case "timestamp": {
      if (
        element.type === "INT64" &&
        type === { MILLIS: "", MICROS: "timestamp_us", NANOS: "timestamp_ns" }[unitOf(element)]
      )
        return scalars(bigintsOf);
      const perMs = { MILLIS: 1, MICROS: 1000, NANOS: undefined }[unitOf(element)];
      const fits = perMs !== undefined && (type === undefined || type === "timestamp");
      return fits ? times((stored) => millisecondsOf(integersOf(stored), perMs)) : undefined;
    }
    case "plain":
      if (element.type === "FLOAT" || element.type === "DOUBLE")
        return isNumber ? scalars((values) => values) : undefined;
      if (element.type !== "INT32" && element.type !== "INT64") return undefined;
      if (isNumber) return scalars(integersOf);
      if (type === "bigint") return element.type === "INT64" ? scalars(bigintsOf) : undefined;
      return type === "int32" ? scalars((stored) => only32(integersOf(stored))) : undefined;
    default:
      return undefined;
  }
}

/** Whether the footer proves that every non-null value of a column chunk is valid for the declared type. */
export function isValidByFooter(
  element: SchemaElement,
  type: Declared,
  { statistics }: ColumnMetaData,
): boolean {
  const meaning = meaningOf(element);
  if (type === undefined && ["text", "decimal", "plain"].includes(meaning)) return true;
  if (element.type === "BOOLEAN") return type === "boolean";
  if (element.type === "INT64" && meaning === "plain" && type === "bigint") return true;
  const bulk = bulkConversionOf(element, type);
  if (bulk === undefined) return false;
  if (meaning === "decimal") return (element.precision ?? Number.POSITIVE_INFINITY) <= precisionMax;
  if (meaning === "text" || element.type === "FLOAT" || element.type === "DOUBLE") return true;
  // The remaining conversions fail only for values outside some range, so checking the bounds is enough.
  const bounds = [statistics?.min_value, statistics?.max_value];
  if (bounds.every((bound) => isDateObject(bound)))
    return bounds.every((bound) => !Number.isNaN(bound.getTime()));
  if (bounds.every((bound) => typeof bound === "bigint"))
    return (
      bounds.every((bound) => BigInt.asIntN(64, bound) === bound) &&
      bulk.convert(BigInt64Array.from(bounds)) !== undefined
    );
  return (
    bounds.every((bound) => typeof bound === "number" && (bound | 0) === bound) &&
    bulk.convert(Int32Array.from(bounds as number[])) !== undefined
  );
}

type Integers = Int32Array | Float64Array;

/** Returns `undefined` unless all values are safe integers. */
function integersOf(stored: Stored): Integers | undefined {
  if (stored instanceof Int32Array) return stored;
  if (stored instanceof BigInt64Array) {
    const halves = halvesOf(stored);
    return lowHalves(halves) ?? wholes(halves);
  }
  return Array.isArray(stored) ? ofBigEndian(stored) : undefined;
}

/** Returns a copy, because the memory of a dictionary is reused. */
function bigintsOf(stored: Stored): Stored | undefined {
  return stored instanceof BigInt64Array || stored instanceof BigUint64Array ? stored.slice() : undefined;
}

function halvesOf({ buffer, byteOffset, length }: BigInt64Array): Int32Array {
  return new Int32Array(buffer, byteOffset, 2 * length);
}

function only32(integers: Integers | undefined): Int32Array | undefined {
  return integers instanceof Int32Array ? integers : undefined;
}

function lowHalves(halves: Int32Array): Int32Array | undefined {
  const values = new Int32Array(halves.length / 2);
  for (let i = 0; i < values.length; i++) {
    const low = halves[2 * i]!;
    if (halves[2 * i + 1] !== low >> 31) return undefined;
    values[i] = low;
  }
  return values;
}

function wholes(halves: Int32Array, divisor = 1): Float64Array | undefined {
  const values = new Float64Array(halves.length / 2);
  for (let i = 0; i < values.length; i++) {
    const value = halves[2 * i + 1]! * 2 ** 32 + (halves[2 * i]! >>> 0);
    if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return undefined;
    values[i] = value / divisor;
  }
  return values;
}

/** Decodes decimals that are stored as big-endian two's complement bytes. */
function ofBigEndian(stored: readonly unknown[]): Float64Array | undefined {
  const values = new Float64Array(stored.length);
  for (let i = 0; i < values.length; i++) {
    const bytes = stored[i];
    if (!isByteArray(bytes)) return undefined;
    let value = bytes[0]! >= 0x80 ? -1 : 0;
    for (let at = 0; at < bytes.length; at++) value = value * 0x100 + bytes[at]!;
    if (!(Math.abs(value) < 2 ** 52)) return undefined;
    values[i] = value;
  }
  return values;
}

function divided(stored: Stored, divisor: number): Float64Array | undefined {
  if (stored instanceof BigInt64Array) return wholes(halvesOf(stored), divisor);
  const integers = integersOf(stored);
  if (integers === undefined) return undefined;
  // A Float64Array here is already a copy, so it can be modified in place.
  const values = integers instanceof Float64Array ? integers : new Float64Array(integers);
  for (let i = 0; i < values.length; i++) values[i]! /= divisor;
  return values;
}

/**
 * Converts times as `columnTimeOf` does. Returns undefined far from 1970, where a double would round the last
 * microsecond of a day up to the next day.
 */
function millisecondsOf(integers: Integers | undefined, perMs: number): Float64Array | undefined {
  if (integers === undefined) return undefined;
  const times = new Float64Array(integers.length);
  for (let i = 0; i < times.length; i++) {
    if (Math.abs(integers[i]!) >= 2 ** 51) return undefined;
    const ms = Math.floor(integers[i]! / perMs);
    times[i] = ms + (integers[i]! - ms * perMs) / perMs;
  }
  return times;
}

function dayTimes(days: Stored): Float64Array | undefined {
  const times = new Float64Array(days.length);
  for (let i = 0; i < times.length; i++) {
    if (!(Math.abs(days[i] as number) <= daysMax)) return undefined;
    times[i] = (days[i] as number) * msPerDay;
  }
  return times;
}

/** Caches the text of each day, because the dictionaries of all row groups contain nearly the same days. */
const textsOfDays = new Map<number, string>();
const textsOfDaysMax = 100_000;

function dayTexts(days: Stored): string[] | undefined {
  const texts: string[] = [];
  for (let i = 0; i < days.length; i++) {
    const day = days[i] as number;
    let text = textsOfDays.get(day);
    if (text === undefined) {
      if (!(Math.abs(day) <= daysMax)) return undefined;
      text = new Date(day * msPerDay).toISOString().split("T")[0]!;
      if (textsOfDays.size >= textsOfDaysMax) textsOfDays.clear();
      textsOfDays.set(day, text);
    }
    texts.push(text);
  }
  return texts;
}
