/** Reads the times that are most common in tables from their bytes, with the same results as `dateValue`. */
import { msPerDay, type ZoneOffsets } from "@fanfold/job";

const monthDays = Uint8Array.of(0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31);

/** In these years, a double holds microseconds; see `columnTimeOf`. */
const microsecondYears = { first: 1700, last: 2200 } as const;

/**
 * Reads `2026-12-21` or, with `mayHaveTime`, a time with up to six decimals, as `columnTimeOf` gives it. Returns `NaN` for all else,
 * and for a leap day. `zone` is that of a time without an offset.
 */
export function isoTimeAt(
  bytes: Uint8Array,
  at: number,
  length: number,
  mayHaveTime: boolean,
  zone?: ZoneOffsets,
): number {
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
  if (length === 10) return days * msPerDay - (zone?.at(days * msPerDay) ?? 0);
  const ms = timeOfDayAt(bytes, at + 10);
  if (ms < 0) return Number.NaN;
  const end = at + length;
  let next = at + 19;
  let micros = 0;
  if (next < end && bytes[next] === 0x2e) {
    for (let unit = 100_000; ++next < end && unit > 0; unit = (unit / 10) | 0) {
      const digit = bytes[next]! - 0x30;
      if (digit >>> 0 > 9) break;
      micros += digit * unit;
    }
    if (next === at + 20) return Number.NaN;
  }
  const local = days * msPerDay + ms + ((micros / 1000) | 0);
  const time = local - (next === end ? (zone?.at(local) ?? 0) : offsetAt(bytes, next, end - next));
  if (micros % 1000 === 0) return time;
  return year < microsecondYears.first || year > microsecondYears.last
    ? Number.NaN
    : time + (micros % 1000) / 1000;
}

/** Reads `T10:30:00` as milliseconds; -1 for all else. */
function timeOfDayAt(bytes: Uint8Array, at: number): number {
  const hour = pairAt(bytes, at + 1);
  const minute = pairAt(bytes, at + 4);
  const second = pairAt(bytes, at + 7);
  if ((bytes[at] !== 0x54 && bytes[at] !== 0x20) || bytes[at + 3] !== 0x3a || bytes[at + 6] !== 0x3a)
    return -1;
  return hour > 23 || minute > 59 || second > 59 ? -1 : 1000 * (60 * (60 * hour + minute) + second);
}

/** Reads `Z`, `+01` or `-05:30` as milliseconds; `NaN` for all else. */
function offsetAt(bytes: Uint8Array, at: number, length: number): number {
  if (length === 1 && bytes[at] === 0x5a) return 0;
  const sign = bytes[at] === 0x2b ? 1 : bytes[at] === 0x2d ? -1 : Number.NaN;
  if (length !== 3 && !(length === 6 && bytes[at + 3] === 0x3a)) return Number.NaN;
  const hours = pairAt(bytes, at + 1);
  const minutes = length === 3 ? 0 : pairAt(bytes, at + 4);
  return hours > 23 || minutes > 59 ? Number.NaN : sign * 60_000 * (60 * hours + minutes);
}

/** Returns the value of two digits, or else a number that is too large for any part of a time. */
function pairAt(bytes: Uint8Array, at: number): number {
  const tens = bytes[at]! - 0x30;
  const ones = bytes[at + 1]! - 0x30;
  return tens >>> 0 > 9 || ones >>> 0 > 9 ? 10_000 : 10 * tens + ones;
}
