/** Reads and writes the times that are most common in tables as JavaScript does, at a fraction of its cost. */

import { isDateObject } from "@fanfold/job";
import { putDigits } from "@fanfold/records";
import { msPerDay } from "./whole-days.js";

const yearTenThousand = Date.UTC(10_000, 0);

/** Writes a time as `toISOString()` does, and returns the position after it. Returns -1 outside the years 1970 to 9999, and for a fraction of a millisecond. */
export function putTime(bytes: Uint8Array, at: number, time: number): number {
  if (!(time >= 0 && time < yearTenThousand && Math.floor(time) === time)) return -1;
  const days = (time / msPerDay) | 0;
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

const monthDays = Uint8Array.of(0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31);

/** Reads `2026-12-21` or, with `mayHaveTime`, a time in UTC with up to three decimals. Returns `NaN` for all else, and for a leap day. */
export function isoTimeAt(bytes: Uint8Array, at: number, length: number, mayHaveTime: boolean): number {
  if (length !== 10 && !(mayHaveTime && length >= 19)) return Number.NaN;
  const year = 100 * pairAt(bytes, at) + pairAt(bytes, at + 2);
  const month = pairAt(bytes, at + 5);
  const day = pairAt(bytes, at + 8);
  if (bytes[at + 4] !== 0x2d || bytes[at + 7] !== 0x2d) return Number.NaN;
  if (year < 1000 || year > 9999 || month > 12 || day < 1 || day > monthDays[month]!) return Number.NaN;
  // Years begin in March here, so that a leap day comes last.
  const years = month > 2 ? year : year - 1;
  const leapDays = (years >> 2) - ((years / 100) | 0) + ((years / 400) | 0);
  const days = 365 * years + leapDays + (((153 * ((month + 9) % 12) + 2) / 5) | 0) + day - 719_469;
  const ms = length === 10 ? 0 : timeOfDayAt(bytes, at + 10, at + length);
  return ms < 0 ? Number.NaN : days * msPerDay + ms;
}

function timeOfDayAt(bytes: Uint8Array, at: number, textEnd: number): number {
  const hour = pairAt(bytes, at + 1);
  const minute = pairAt(bytes, at + 4);
  const second = pairAt(bytes, at + 7);
  if ((bytes[at] !== 0x54 && bytes[at] !== 0x20) || bytes[at + 3] !== 0x3a || bytes[at + 6] !== 0x3a)
    return -1;
  if (hour > 23 || minute > 59 || second > 59) return -1;
  const end = bytes[textEnd - 1] === 0x5a ? textEnd - 1 : textEnd;
  let ms = 1000 * (60 * (60 * hour + minute) + second);
  if (end === at + 9) return ms;
  if (bytes[at + 9] !== 0x2e || end === at + 10 || end > at + 13) return -1;
  for (let i = at + 10, unit = 100; i < end; i++, unit = (unit / 10) | 0) {
    const digit = bytes[i]! - 0x30;
    if (digit < 0 || digit > 9) return -1;
    ms += digit * unit;
  }
  return ms;
}

/** Returns the value of two digits, or else a number that is too large for any part of a time. */
function pairAt(bytes: Uint8Array, at: number): number {
  const tens = bytes[at]! - 0x30;
  const ones = bytes[at + 1]! - 0x30;
  return tens >>> 0 > 9 || ones >>> 0 > 9 ? 10_000 : 10 * tens + ones;
}
