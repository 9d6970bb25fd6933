/** Uses the minimum and maximum of some rows to decide whether any of them can meet a condition. */
import {
  asDate,
  type ColumnSpec,
  type FieldCondition,
  finerNanosOf,
  isDateType,
  isExactTime,
  isNumeric,
  unitsPerMs,
} from "@fanfold/job";

type Comparable = string | number | bigint | boolean;

/** The range of a field's values, ignoring missing ones and `NaN`. A time counts as its milliseconds: the minimum is whole, as `getTime()` is, and the maximum has the fraction that `>` sees. */
export type Bounds = readonly [min: Comparable, max: Comparable];

/** The bounds of a field. They are `none` if all values are missing, and undefined if nothing is known. */
export type FieldBounds = Bounds | "none" | undefined;

/**
 * A column's bounds as a file or table stores them. Days and times are in milliseconds, and may be rounded
 * either way.
 */
export interface StoredBounds {
  readonly kind: "text" | "number" | "boolean" | "day" | "time";
  readonly min: unknown;
  readonly max: unknown;
  /** How many units of a `time` make a millisecond. Default: 1000. */
  readonly unitsPerMs?: number;
}

export function mayMatch(
  where: readonly FieldCondition[],
  boundsOf: (field: string) => FieldBounds,
): boolean {
  return where.every((condition) => {
    const bounds = boundsOf(condition.field);
    if (bounds === undefined || bounds === "none") return bounds === undefined;
    const [[min, max], value] = [bounds, constantOf(condition)];
    if (condition.is === "===") return min <= value && value <= max;
    return { "<": min < value, "<=": min <= value, ">": max > value, ">=": max >= value }[condition.is];
  });
}

function constantOf({ type, value }: FieldCondition): Comparable {
  if (type === "string") return value;
  return type === "boolean" ? value === "true" : type === "bigint" ? BigInt(value) : Number(value);
}

/** Returns the bounds of rows that all have this value. */
export function boundsOfValue(value: unknown): FieldBounds {
  if (value === undefined || value === null) return "none";
  const date = asDate(value);
  if (date !== undefined) return [date.getTime(), date.getTime() + finerNanosOf(date) / 1e6];
  return typeof value === "object" ? undefined : [value as Comparable, value as Comparable];
}

/** Returns the bounds of the values that a field reads from a column; undefined if reading them could change their order, or fail. */
export function declaredBounds({ type }: ColumnSpec, stored: StoredBounds): Bounds | undefined {
  const { kind, min, max } = stored;
  if (typeof min === "string" && typeof max === "string")
    // A bound that was truncated in the middle of a character is not valid.
    return kind === "text" && type === "string" && !(min + max).includes("\ufffd") ? [min, max] : undefined;
  if (typeof min === "boolean" && typeof max === "boolean")
    return type === "boolean" ? [min, max] : undefined;
  if (!isNumeric(min) || !isNumeric(max) || !(min <= max)) return undefined;
  if (kind === "number") return numberBounds(type, min, max);
  return kind === "day" || kind === "time" ? timeBounds(type, stored, [Number(min), Number(max)]) : undefined;
}

function numberBounds(type: string, min: number | bigint, max: number | bigint): Bounds | undefined {
  if (type === "float32") return [Math.fround(Number(min)), Math.fround(Number(max))];
  if (type === "int32") return min >= -(2 ** 31) && max < 2 ** 31 ? [min, max] : undefined;
  const isHeld = (value: number | bigint): boolean =>
    typeof value === "number" || Number.isSafeInteger(Number(value));
  return type === "bigint" || (type === "number" && isHeld(min) && isHeld(max)) ? [min, max] : undefined;
}

/** The years 0 to 9999. Outside them, dates sort differently as text. */
const textDaysMs = { min: -62_167_219_200_000, max: 253_402_214_400_000 } as const;

function timeBounds(
  type: string,
  { kind, unitsPerMs: units = 1000 }: StoredBounds,
  [first, max]: readonly [number, number],
): Bounds | undefined {
  if (!Number.isSafeInteger(first) || !Number.isSafeInteger(max)) return undefined;
  const min = kind === "time" && first <= 0 ? first - 1 : first;
  if (isDateType(type)) return [min, kind === "day" ? max : max + (units - 1) / units];
  if (isExactTime(type)) return [BigInt(min) * unitsPerMs(type), BigInt(max + 1) * unitsPerMs(type) - 1n];
  if (type !== "string" || kind !== "day" || min < textDaysMs.min || max > textDaysMs.max) return undefined;
  return [new Date(min).toISOString().slice(0, 10), new Date(max).toISOString().slice(0, 10)];
}
