/** Writes the numbers and times that are most common in tables as JavaScript does, at a fraction of its cost. */

import { isDateObject } from "@fanfold/job";
import { msPerDay } from "./whole-days.js";

/** The longest number: a sign, ten digits, a point and six decimals. */
export const numberBytesMax = 18;

const scale = 1e6;
/**
 * Below this limit, a number with six decimals has at most 15 digits. Two such numbers never round to the
 * same double, so these digits are the shortest form, which `String()` also prints.
 */
const wholeMax = 1e9;

/**
 * Writes a number and returns the position after it. Returns -1 unless it is a 32-bit integer other than -0,
 * or has at most 15 digits with at most 6 decimals.
 */
export function putNumber(bytes: Uint8Array, start: number, value: number): number {
  const size = Math.abs(value);
  let at = start;
  if (value < 0) bytes[at++] = 0x2d;
  if (size === (size | 0))
    return Object.is(value, -0) ? -1 : putDigits(bytes, at, size | 0, digitsOf(size | 0));
  const scaled = Math.round(size * scale);
  if (!(size < wholeMax) || scaled / scale !== size) return -1;
  const whole = size | 0;
  at = putDigits(bytes, at, whole, digitsOf(whole));
  bytes[at] = 0x2e;
  at = putDigits(bytes, at + 1, (scaled - whole * scale) | 0, 6);
  while (bytes[at - 1] === 0x30) at -= 1;
  return at;
}

const yearTenThousand = Date.UTC(10_000, 0);

/** Writes a time as `toISOString()` does, and returns the position after it. Returns -1 outside the years 1970 to 9999. */
export function putTime(bytes: Uint8Array, at: number, time: number): number {
  if (!(time >= 0 && time < yearTenThousand)) return -1;
  const days = (Math.floor(time) / msPerDay) | 0;
  const ms = (time - days * msPerDay) | 0;
  // Howard Hinnant's `civil_from_days`: an era has 400 years, which begin in March.
  const era = ((days + 719_468) / 146_097) | 0;
  const ofEra = (days + 719_468) % 146_097;
  const year = ((ofEra - ((ofEra / 1460) | 0) + ((ofEra / 36_524) | 0) - ((ofEra / 146_096) | 0)) / 365) | 0;
  const ofYear = ofEra - 365 * year - (year >> 2) + ((year / 100) | 0);
  const month = ((5 * ofYear + 2) / 153) | 0;
  bytes[putDigits(bytes, at, 400 * era + year + (month < 10 ? 0 : 1), 4)] = 0x2d;
  bytes[putDigits(bytes, at + 5, ((month + 2) % 12) + 1, 2)] = 0x2d;
  bytes[putDigits(bytes, at + 8, ofYear - (((153 * month + 2) / 5) | 0) + 1, 2)] = 0x54;
  bytes[putDigits(bytes, at + 11, (ms / 3_600_000) | 0, 2)] = 0x3a;
  bytes[putDigits(bytes, at + 14, ((ms / 60_000) | 0) % 60, 2)] = 0x3a;
  bytes[putDigits(bytes, at + 17, ((ms / 1000) | 0) % 60, 2)] = 0x2e;
  bytes[putDigits(bytes, at + 20, ms % 1000, 3)] = 0x5a;
  return at + 24;
}

const timeBytes = Buffer.alloc(24);

/** Returns `date.toISOString()`. */
export function isoText(date: Date): string {
  return isPlainDate(date) && putTime(timeBytes, 0, date.getTime()) > 0
    ? timeBytes.toString("latin1")
    : date.toISOString();
}

/** A subclass, such as a date with a time zone, may have its own text. */
export function isPlainDate(value: unknown): boolean {
  return (
    isDateObject(value) && value.constructor === Date && value.toISOString === Date.prototype.toISOString
  );
}

function digitsOf(whole: number): number {
  if (whole < 10_000) return whole < 100 ? (whole < 10 ? 1 : 2) : whole < 1000 ? 3 : 4;
  if (whole < 10_000_000) return whole < 100_000 ? 5 : whole < 1_000_000 ? 6 : 7;
  return whole < 100_000_000 ? 8 : whole < 1_000_000_000 ? 9 : 10;
}

function putDigits(bytes: Uint8Array, start: number, whole: number, digits: number): number {
  for (let at = start + digits - 1, rest = whole; at >= start; at--) {
    const tenth = (rest / 10) | 0;
    bytes[at] = 0x30 + rest - 10 * tenth;
    rest = tenth;
  }
  return start + digits;
}
