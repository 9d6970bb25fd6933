/**
 * The two kinds of `Date` that readers give beside the plain one: a day, and a time with digits below a millisecond. Both name `Date`
 * as their constructor, so that tests and libraries take them for one. A job's bundle has its own copy of these classes, so
 * their instances are recognized by marks.
 */
import { hasPlainDays } from "../upgrade-days.js";
import { dateKindMark, isDateObject, RealDate } from "./realms.js";

export const msPerDay = 86_400_000;
const nanosPerMs = 1_000_000;
const finerMark: unique symbol = Symbol.for("fanfold.finerNanos");

interface Marked extends Date {
  readonly [dateKindMark]?: "day" | "fine";
  [finerMark]?: number;
}

type Method = (this: Date, ...given: unknown[]) => unknown;
const methodOf = (name: string): Method => Reflect.get(RealDate.prototype, name) as Method;

function define(prototype: object, name: string | symbol, value: unknown): void {
  Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
}

function mark(prototype: object, kind: "day" | "fine"): void {
  define(prototype, dateKindMark, kind);
  Reflect.deleteProperty(prototype, "constructor");
}

/** Its local time is UTC, so it is the same day on every machine. */
class Day extends RealDate {
  override getTimezoneOffset(): number {
    return 0;
  }

  override toString(): string {
    return this.toJSON()?.replace("T00:00:00.000Z", "") ?? "Invalid Date";
  }

  override toDateString(): string {
    return this.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+).*/, "$1 $3 $2 $4");
  }

  static {
    const { prototype } = Day;
    mark(prototype, "day");
    for (const unit of ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds"])
      for (const verb of ["get", "set"]) define(prototype, verb + unit, methodOf(`${verb}UTC${unit}`));
    define(prototype, "getDay", methodOf("getUTCDay"));
    for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"])
      define(prototype, name, function (this: Date, locales: unknown, options?: object) {
        return methodOf(name).call(this, locales, { timeZone: "UTC", ...options });
      });
    // date-fns makes its copies and results with this method.
    define(prototype, Symbol.for("constructDateFrom"), (value: number) => new Day(value));
  }
}

/**
 * Its text has all digits, but `getTime()` and operators see whole milliseconds. A program can then compare it with a `Date` that
 * it has made from that text, as for the time up to which it has loaded.
 */
class FineTime extends RealDate {
  #nanos: number;

  constructor(ms: number, nanos: number) {
    super(ms);
    this.#nanos = nanos;
  }

  get [finerMark](): number {
    return this.#nanos;
  }

  set [finerMark](nanos: number) {
    this.#nanos = nanos;
  }

  override toISOString(): string {
    const digits = String(this.#nanos)
      .padStart(6, "0")
      .replace(/(000)+$/, "");
    return `${super.toISOString().slice(0, -1)}${digits}Z`;
  }

  override toTemporalInstant(): Temporal.Instant {
    return new Temporal.Instant(epochNanosOf(this));
  }

  static {
    const { prototype } = FineTime;
    mark(prototype, "fine");
    // Setting the milliseconds, as in setUTCHours(0, 0, 0, 0), replaces the whole fraction of the second.
    for (const [position, unit] of ["Milliseconds", "Seconds", "Minutes", "Hours"].entries())
      for (const name of [`set${unit}`, `setUTC${unit}`, ...(position === 0 ? ["setTime"] : [])])
        define(prototype, name, function (this: FineTime, ...given: unknown[]) {
          if (given.length > position) this.#nanos = 0;
          return methodOf(name).apply(this, given);
        });
  }
}

export function dayAt(ms: number): Date {
  return hasPlainDays() ? new Date(ms) : new Day(ms);
}

/** @param nanos the nanoseconds after `ms`, from 0 to 999,999 */
export function fineTimeAt(ms: number, nanos: number): Date {
  return nanos === 0 ? new Date(ms) : new FineTime(ms, nanos);
}

/** Reverses `columnTimeOf`. */
export function timeAt(time: number): Date {
  const ms = Math.floor(time);
  return time > ms ? new FineTime(ms, 1000 * Math.round(1000 * (time - ms))) : new Date(time);
}

/** Below this many milliseconds from 1970, which is from 1691 to 2248, a double tells all microseconds apart. */
const microsecondsExactMs = 2 ** 43;

/** Returns a time as milliseconds, with its microseconds as the fraction; `NaN` if it is invalid or a double cannot hold it. */
export function columnTimeOf(date: Date): number {
  const [ms, nanos] = [date.getTime(), finerNanosOf(date)];
  if (nanos === 0) return ms;
  return nanos % 1000 === 0 && Math.abs(ms) < microsecondsExactMs ? ms + nanos / nanosPerMs : Number.NaN;
}

/** Returns the nanoseconds after `getTime()`. */
export function finerNanosOf(date: Date): number {
  return (date as Marked)[finerMark] ?? 0;
}

/** Returns the nanoseconds since 1970. The date must be valid. */
export function epochNanosOf(date: Date): bigint {
  return BigInt(date.getTime()) * 1_000_000n + BigInt(finerNanosOf(date));
}

/** Reverses `epochNanosOf`. The result is invalid outside the range of a `Date`. */
export function timeOfNanos(nanos: bigint): Date {
  const [ms, rest] = [Number(nanos / 1_000_000n), Number(nanos % 1_000_000n)];
  return rest < 0 ? fineTimeAt(ms - 1, rest + nanosPerMs) : fineTimeAt(ms, rest);
}

/** Whether a value comes from `dayAt`. A function may have given it a time of day since. */
export function isDayObject(value: unknown): boolean {
  return isDateObject(value) && (value as Marked)[dateKindMark] === "day";
}

/** Gives a date the time that it had before. */
export function restoreTime(date: Date, ms: number, nanos: number): void {
  date.setTime(ms);
  if (finerMark in date) (date as Marked)[finerMark] = nanos;
}

/** Returns a copy of the same kind. That of a user's subclass is a plain `Date`. */
export function copyOfDate(date: Date): Date {
  const [kind, ms] = [(date as Marked)[dateKindMark], date.getTime()];
  return kind === undefined
    ? new Date(ms)
    : kind === "day"
      ? new Day(ms)
      : new FineTime(ms, finerNanosOf(date));
}
