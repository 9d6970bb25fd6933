/**
 * Checks the options of steps. Unknown options are rejected, because silently ignoring a misspelled one could
 * change the result.
 */
import {
  inSmallerUnit,
  isExactTime,
  msOfDuration,
  nearestName,
  type OptionNames,
  unitsPerMs,
} from "@fanfold/job";
import { StepMistake, shown } from "./schema.js";

type Unchecked<T> = { readonly [N in keyof T]?: unknown };

const countMax = 1_000_000;
export const dayMs = 86_400_000;

/** @throws {StepMistake} if the arguments are invalid */
export function fieldsOf<T>(what: string, given: unknown, names: Partial<OptionNames<T>>): Unchecked<T> {
  const known = Object.keys(names).join(", ");
  if (typeof given !== "object" || given === null)
    throw new StepMistake(`${what} must be an object with ${known}, not ${shown(given)}`);
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(names, name));
  if (unknown === undefined) return given;
  const meant = nearestName(unknown, names as Record<string, readonly string[]>);
  const advice = meant === undefined ? `the options are ${known}` : `did you mean "${meant}"?`;
  throw new StepMistake(`${shown(unknown)} is not an option; ${advice}`);
}

/** @throws {StepMistake} if the arguments are invalid */
export function whole(name: string, value: unknown, least: number, most: number = countMax): number {
  if (typeof value === "number" && Number.isInteger(value) && value >= least && value <= most) return value;
  throw new StepMistake(`${name} must be a whole number from ${least} to ${most}, not ${shown(value)}`);
}

/** A maximum difference between two values of a field, such as the range of a window frame. */
export interface Distance {
  /** The name of the option. */
  readonly option: string;
  readonly amount: number;
  /**
   * If true, the values must be dates, and `amount` is in milliseconds. Otherwise they must be numbers or
   * bigints.
   */
  readonly isTime: boolean;
  /** Set if `amount` counts calendar days instead. */
  readonly isDays?: true;
}

/** @throws {StepMistake} if the arguments are invalid */
export function distanceOf(option: string, value: unknown): Distance {
  const isTime = typeof value !== "number" && typeof value !== "bigint";
  const amount = isTime ? msOfDuration(value) : Number(value);
  if (amount >= 0 && Number.isFinite(amount)) return { option, amount, isTime };
  throw new StepMistake(
    `${option} must be a number of at least 0, or a time with a unit such as "30s" or "7d", not ${shown(value)}`,
  );
}

/** Converts a duration to the unit of an exact time, such as microseconds for `timestamp_us`. */
export function inUnitOf(type: string, distance: Distance): Distance {
  if (!distance.isTime || distance.isDays || !isExactTime(type)) return distance;
  return { ...distance, amount: inSmallerUnit(distance.amount, unitsPerMs(type)), isTime: false };
}
