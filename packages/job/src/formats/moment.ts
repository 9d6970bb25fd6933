/** Converts the parts of a date to a time. Both the ISO 8601 parser and the patterns of `dateFormat` use it. */
import { fineTimeAt } from "../values/dates.js";
import { ZoneOffsets } from "./zone-offsets.js";

/** The parts of a date as they are written, not yet checked. */
export interface Moment {
  year: number;
  month: number;
  day: number;
  hour: number;
  minute: number;
  second: number;
  /** The offset from UTC, if the text has one. */
  zoneSeconds: number | undefined;
  /** The zone that the text names in brackets. */
  zoneName?: string;
  /** Set only for a time on a 12-hour clock: whether it is PM. */
  isAfternoon?: boolean;
  /** The day of the week, where 0 is Sunday. */
  weekday?: number;
  /** The digits after the seconds. */
  fraction?: string | undefined;
}

/** Returns the offset of a zone such as `Z`, `+02`, `-0530` or `+00:53:28`; NaN if it is out of range. */
export function secondsOfZone(text: string): number {
  if (text[0] !== "+" && text[0] !== "-") return 0;
  const hours = twoDigitsAt(text, 1);
  const minutes = twoDigitsAt(text, text[3] === ":" ? 4 : 3);
  const seconds = twoDigitsAt(text, 7);
  if (hours > 23 || minutes > 59 || seconds > 59) return Number.NaN;
  return (text[0] === "-" ? -1 : 1) * (hours * 3600 + minutes * 60 + seconds);
}

/** Parses two digits, faster than `Number` of a slice. Returns 0 beyond the end of the text. */
function twoDigitsAt(text: string, at: number): number {
  return at < text.length ? (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48 : 0;
}

const daysOfMonths: readonly number[] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
/** The calendar repeats every 400 years. */
const msPerCycle = 146_097 * 86_400_000;
/** The range of a Date, in milliseconds before and after 1970. */
const timeMax = 8.64e15;

/**
 * Returns whole milliseconds since 1970; NaN for a day or time that does not exist, or that a Date cannot hold.
 * @param timeZone the zone of a time that has none. Default: UTC.
 */
export function timeOf(moment: Moment, timeZone?: string): number {
  const { year, month, day, hour, minute, second, fraction, weekday } = moment;
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const days = month === 2 && isLeap ? 29 : (daysOfMonths[month - 1] ?? 0);
  if (day < 1 || day > days || hour > 23 || minute > 59 || second > 59) return Number.NaN;
  // Shift the years 0 to 99 by one 400-year cycle, because Date.UTC would read them as 1900 to 1999.
  const cycles = year >= 0 && year < 100 ? 1 : 0;
  const ms = fraction === undefined ? 0 : digitsAt(fraction, 0, 3);
  const local = Date.UTC(year + cycles * 400, month - 1, day, hour, minute, second, ms) - cycles * msPerCycle;
  if (weekday !== undefined && weekday !== new Date(local).getUTCDay()) return Number.NaN;
  const time = local - offsetMsOf(moment, local, timeZone);
  return Math.abs(time) <= timeMax ? time : Number.NaN;
}

/** The last offset with seconds was given up in 1972. */
const wholeMinutesYear = 1973;

function offsetMsOf({ zoneSeconds, zoneName, year }: Moment, local: number, timeZone?: string): number {
  if (zoneSeconds === undefined) {
    const zone = zoneName ?? timeZone;
    return zone === undefined ? 0 : (ZoneOffsets.of(zone)?.at(local) ?? Number.NaN);
  }
  const written = zoneSeconds * 1000;
  if (zoneName === undefined || year >= wholeMinutesYear) return written;
  // Temporal writes offsets rounded to minutes.
  const exact = ZoneOffsets.of(zoneName)?.at(local) ?? written;
  return Math.abs(exact - written) <= 30_000 ? exact : written;
}

/** Like `timeOf`, with all digits. The Date is also invalid if they are finer than nanoseconds. */
export function dateOfMoment(moment: Moment, timeZone?: string): Date {
  const time = isFinerThanNanos(moment) ? Number.NaN : timeOf(moment, timeZone);
  const { fraction = "" } = moment;
  return fraction.length <= 3 || Number.isNaN(time)
    ? new Date(time)
    : fineTimeAt(time, digitsAt(fraction, 3, 9));
}

export function isFinerThanNanos({ fraction = "" }: Moment): boolean {
  return fraction.length > 9 && /[1-9]/.test(fraction.slice(9));
}

/** Returns the number that some digits of a fractional second make. Those that it lacks are zeros. */
function digitsAt(fraction: string, start: number, end: number): number {
  let value = 0;
  for (let at = start; at < end; at += 1)
    value = value * 10 + (at < fraction.length ? fraction.charCodeAt(at) - 48 : 0);
  return value;
}
