/**
 * The common part of `window`, `distinctOn` and `joinAsOf`. The key of a row begins with its group, and only that part chooses the
 * partition. So a task gets each of its groups whole and in order, one row at a time.
 */
import {
  asDate,
  calendarDayOf,
  columnTimeOf,
  FanfoldError,
  fieldCode,
  finerNanosOf,
  generated,
  hashOf,
  identity,
  isDateObject,
  isNumeric,
  keyTypeOf,
  msPerDay,
  type TemporalTime,
  timeKindOf,
} from "@fanfold/job";
import type { Distance } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { keyPart } from "../codegen/join-key.js";
import type { RunningPlace } from "../codegen/operator.js";
import { rowComparer } from "../codegen/order-key.js";
import type { Operator } from "../codegen/row-code.js";
import { type FieldValues, getterOf } from "../codegen/row-literal.js";
import type { Shuffle } from "../shuffle-spec.js";
import { thrownByUser } from "../user-error.js";

export function shuffleOfGroups(by: readonly string[]): Shuffle {
  const partitioner = (key: readonly unknown[], partitions: number): number => {
    if (partitions === 1) return 0;
    let hash = 0;
    for (let i = 0; i < by.length; i++) hash = hashOf(key[i], hash);
    return (hash >>> 0) % partitions;
  };
  return {
    reduce: identity(),
    ...(by.length > 0 && { partitioner: partitioner as never }),
  };
}

/** Returns a function that begins a row's key with its group. A missing value becomes `null`. */
export function groupKeyOf(
  by: readonly string[],
  step: string,
  keys: KeyCheck | undefined,
): (row: FieldValues) => unknown[] {
  const getters = by.map(getterOf);
  return (row) => {
    const key: unknown[] = [];
    for (let i = 0; i < getters.length; i++) {
      const part = keyPart(getters[i]!(row), step, by[i]!) ?? null;
      keys?.seePart(typeof part === "bigint" ? 0 : part, getters.length === 1 ? -1 : i);
      key.push(part);
    }
    return key;
  };
}

/**
 * Returns two checks for mixed key types: one for the fields that a step groups by, and one for the fields
 * that it sorts by.
 */
export function checksOfGroups({ task }: RunningPlace, step: string): readonly [KeyCheck, KeyCheck] {
  return [
    new KeyCheck(task.observer, step, "group"),
    new KeyCheck(task.observer, `the order of ${step}`, "sort"),
  ];
}

/** Returns a function that says whether two rows have equal values in these fields. */
export function sameIn(fields: readonly string[]): (a: FieldValues, b: FieldValues) => boolean {
  const compare = rowComparer({ fields, descending: [] });
  const areIdentical = fields.map((field) => `${fieldCode("a", field)} === ${fieldCode("b", field)}`);
  return (
    generated(`return (a, b) => (${areIdentical.join(" && ") || "true"}) || compare(a, b) === 0;`, {
      compare,
    }) ?? ((a, b) => compare(a, b) === 0)
  );
}

/**
 * Returns 53 bits of a row's hash. It breaks ties between rows whose order would otherwise depend on how the
 * job runs.
 */
export function tieBreakOf(row: unknown): number {
  return (hashOf(row, 1) >>> 0) * 2 ** 21 + (hashOf(row, 2) >>> 11);
}

/** Wraps `push` so that its errors name the row instead of the internal sort key. */
export function namingRow<T>(push: (row: T) => void): (row: T) => void {
  return (row) => {
    try {
      push(row);
    } catch (thrown) {
      throw thrownByUser(thrown, { function: "reduce", subject: "a function", row });
    }
  };
}

/**
 * Returns a function that passes on a row as a separate record. An error then names that row, and only that row is
 * skipped as a bad record.
 */
export function eachAsRecord({ push }: Operator, { task }: RunningPlace): (row: unknown) => void {
  const give = namingRow(push);
  return (row) => (task.tried === undefined ? give(row) : task.tried.row(() => give(row), row));
}

/**
 * Returns the absolute difference of two values. Bigints are subtracted before they are converted to a
 * number, so that large ones do not lose precision.
 */
export function gapBetween(a: unknown, b: unknown): number {
  if (a === b) return 0;
  const [from, to] = typeof a === "object" ? [asDate(a), asDate(b)] : [];
  if (from && to)
    return Math.abs(to.getTime() - from.getTime() + (finerNanosOf(to) - finerNanosOf(from)) / 1e6);
  return Math.abs(typeof a === "bigint" && typeof b === "bigint" ? Number(a - b) : Number(a) - Number(b));
}

/** Returns the number of the calendar day that a value stands for; `undefined` if that depends on a zone which it lacks. */
export function dayNumberOf(value: unknown): number | undefined {
  if ((timeKindOf(value) ?? "Instant") !== "Instant") return calendarDayOf(value as TemporalTime);
  const date = asDate(value);
  const ms = date === undefined ? Number.NaN : columnTimeOf(date);
  // A date at local midnight, as from `new Date(2026, 2, 1)`, is a day too.
  const localMs = isDateObject(value) ? ms - 60_000 * value.getTimezoneOffset() : ms;
  const midnight = [ms, localMs].find((each) => each % msPerDay === 0);
  return midnight === undefined ? undefined : midnight / msPerDay;
}

/**
 * Checks that a distance fits the value's type: a duration for a date, and a plain amount for a number. The
 * value must not be missing. @throws `USER_CODE_FAILED`
 */
export function checkUnit(
  { option, isTime, isDays }: Distance,
  value: unknown,
  step: string,
  field: string,
): void {
  const isDate = keyTypeOf(value) === "Date";
  if (isDays ? dayNumberOf(value) !== undefined : isTime ? isDate : isNumeric(value)) return;
  const [type, advice] = isDate
    ? isDays
      ? [
          `the time ${asDate(value)!.toJSON()}, whose day depends on a time zone`,
          `convert it with toZonedDateTimeISO(zone), or give the ${option} as a time, such as "7d"`,
        ]
      : ["dates", `give the ${option} as a time, such as "7d"`]
    : isNumeric(value)
      ? ["numbers", `give the ${option} as a number`]
      : [`a value of type ${typeof value}`, `a ${option} needs dates or numbers`];
  throw new FanfoldError(
    "USER_CODE_FAILED",
    `${step}: the field ${JSON.stringify(field)} has ${type}; ${advice}`,
    {
      details: { field },
    },
  );
}
