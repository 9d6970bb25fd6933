/** Writes the times that are most common in tables as JavaScript does, at a fraction of its cost. */

import { isDateObject } from "@fanfold/job";
import { putDigits } from "@fanfold/records";
import { msPerDay } from "./whole-days.js";

const yearTenThousand = Date.UTC(10_000, 0);

/** Writes a time as `toISOString()` does, and returns the position after it. Its fraction is microseconds. Returns -1 outside the years 1970 to 9999. */
export function putTime(bytes: Uint8Array, at: number, time: number): number {
  if (!(time >= 0 && time < yearTenThousand)) return -1;
  const whole = Math.floor(time);
  const days = (whole / msPerDay) | 0;
  const ms = (whole - days * msPerDay) | 0;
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
  if (whole === time) return at + 24;
  bytes[putDigits(bytes, at + 23, Math.round(1000 * (time - whole)), 3)] = 0x5a;
  return at + 27;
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
