/**
 * The parts of a time's key that follow its milliseconds: finer digits, and then the kind of a Temporal value. Each begins with a
 * byte above all tags, so a time without them sorts first, also within a tuple.
 *
 * A day has the key of a `Date` at its midnight in UTC, because the two must match.
 */
import {
  finerNanosOf,
  fineTimeAt,
  type TemporalTime,
  type TimeKind,
  temporalKinds,
  temporalOf,
} from "@fanfold/job";
import { markFiner, markTemporal, tagEnd } from "./key-tags.js";

export const finerBytesMax = 4;

/** Writes the digits below a millisecond, if there are any, and returns the position after them. */
export function writeFiner(bytes: Buffer, at: number, date: Date): number {
  const nanos = finerNanosOf(date);
  return nanos === 0 ? at : bytes.writeUInt32BE(((markFiner << 24) | nanos) >>> 0, at);
}

/** Returns what a Temporal value has beside its time, as Latin-1 text. */
export function temporalSuffixOf(value: TemporalTime, kind: TimeKind): string {
  const { timeZoneId = "", calendarId = "iso8601" } = value as Partial<Temporal.ZonedDateTime>;
  const names = calendarId === "iso8601" ? timeZoneId : `${timeZoneId} ${calendarId}`;
  return String.fromCharCode(markTemporal, temporalKinds.indexOf(kind)) + names + String.fromCharCode(tagEnd);
}

/** Reads what follows the milliseconds of a key. Returns the time and its end; `undefined` for bytes that are no time. */
export function timeKeyAt(
  bytes: Buffer,
  start: number,
  end: number,
  ms: number,
): readonly [Date | TemporalTime, number] | undefined {
  const hasFiner = bytes[start] === markFiner;
  const at = hasFiner ? start + finerBytesMax : start;
  if (at > end) return undefined;
  const date = fineTimeAt(ms, hasFiner ? bytes.readUIntBE(start + 1, 3) : 0);
  if (at === end || bytes[at] !== markTemporal) return [date, at];
  const [index, stop] = [bytes[at + 1]!, bytes.indexOf(tagEnd, at + 2)];
  if (index > temporalKinds.indexOf("ZonedDateTime") || stop < 0 || stop >= end) return undefined;
  const [zone, calendar] = bytes.toString("latin1", at + 2, stop).split(" ");
  try {
    const time = temporalOf(date, temporalKinds[index] as TimeKind, zone || undefined);
    return [calendar === undefined ? time : (time as Temporal.PlainDate).withCalendar(calendar), stop + 1];
  } catch {
    return undefined;
  }
}
