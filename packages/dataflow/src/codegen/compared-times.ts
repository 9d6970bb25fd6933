/** Spares a function the `Date`s that it only compares. Making one, and converting it back, takes many times as long as the comparison. */
import { generated, isSwitchedOff, msPerDay, notePath } from "@fanfold/job";
import { timeStandInsOf, withoutDateLiterals } from "@fanfold/planner";

type UserFunction = (...given: never) => unknown;

/** The expressions for a date in a column. */
export interface TimeCode {
  /** Its number, or `undefined`. */
  readonly stored: string;
  /** The variable for its `Date`, which is set if an earlier step has needed that, and may have modified it. */
  readonly made: string;
  readonly missing: "null" | "undefined";
}

interface Field {
  readonly code: string;
  readonly time?: TimeCode;
}

/** V8 allocates none of these if it inlines the function. */
class TimeGetters {
  readonly time: number;

  constructor(time: number) {
    this.time = time;
  }

  valueOf(): number {
    return this.time;
  }

  getTime(): number {
    return this.time;
  }

  getUTCFullYear(): number {
    const day = Math.floor(this.getTime() / msPerDay);
    // The estimate is never too high, and at most one too low.
    const year = 1970 + Math.floor((day - 2) / 365.2425);
    return day >= firstDayOf(year + 1) ? year + 1 : year;
  }
}

function firstDayOf(year: number): number {
  const leapDays =
    Math.floor((year - 1969) / 4) - Math.floor((year - 1901) / 100) + Math.floor((year - 1601) / 400);
  return 365 * (year - 1970) + leapDays;
}

/**
 * Returns the fields to give a function, with a stand-in for each date that allows one.
 * @param bind makes a value available to the generated code
 */
export function withStandIns(
  f: UserFunction,
  fields: readonly (readonly [name: string, field: Field])[],
  bind: (value: unknown) => string,
): readonly (readonly [name: string, code: string])[] {
  const isWanted = fields.some(([, { time }]) => time) && !isSwitchedOff("compared-times");
  const standIns = isWanted ? timeStandInsOf(f) : undefined;
  return fields.map(([name, { code, time }]) => {
    const standIn = standIns?.get(name);
    // The function could modify the same date under another name.
    const isShared = (): boolean =>
      fields.some(([other, each]) => each.code === code && !standIns!.has(other));
    if (time === undefined || standIn === undefined || isShared()) return [name, code];
    notePath("compared-times");
    const { stored, made, missing } = time;
    const ms = `Math.floor(${stored})`;
    const own = standIn === "number" ? ms : `new ${bind(TimeGetters)}(${ms})`;
    return [name, `(${made} ?? (${stored} === undefined ? ${missing} : ${own}))`];
  });
}

/** Returns a function with the same results that does not parse its constant dates for each row. */
export function withConstantDates(f: UserFunction): UserFunction {
  const source =
    isSwitchedOff("compared-times") || isSwitchedOff("analysis") ? undefined : withoutDateLiterals(f);
  if (source === undefined) return f;
  notePath("compared-times");
  try {
    return generated<UserFunction>(`return ${source};`) ?? f;
  } catch {
    // Outside a module, a function may have a name that strict code reserves, such as `package`.
    return f;
  }
}
