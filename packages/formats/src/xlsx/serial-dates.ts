/** A workbook stores a date as a number of days. Only the cell's number format says that it is one (ECMA-376, 18.8.30). */
import { msPerDay } from "../columns/whole-days.js";

export type NumberKind = "number" | "date" | "time" | "duration";

/** @param code undefined for a built-in format */
export function numberKindOf(id: number, code: string | undefined): NumberKind {
  if (code === undefined) {
    const isIn = (first: number, last: number): boolean => id >= first && id <= last;
    if (id === 46) return "duration";
    if (isIn(18, 21) || isIn(32, 33) || isIn(45, 47)) return "time";
    return isIn(14, 22) || isIn(27, 36) || isIn(50, 58) ? "date" : "number";
  }
  // Literal texts, colours and locales have letters too.
  const letters = code.replace(/"[^"]*"|[\\_*].|\[(?!(?:h+|m+|s+)\])[^\]]*\]/gi, "").split(";")[0]!;
  if (letters.includes("[")) return "duration";
  if (/[dy]/i.test(letters)) return "date";
  return /[hs]/i.test(letters) ? "time" : /m/i.test(letters) ? "date" : "number";
}

const epochs = { 1900: Date.UTC(1899, 11, 30), 1904: Date.UTC(1904, 0, 1) } as const;
/** Excel counts a 29 February 1900, so the days before it are off by one. */
const falseLeapDay = 60;
/** No spreadsheet shows a later day than this one, in the year 9999. */
const serialMax = 2_958_466;

export function serialValue(serial: number, kind: NumberKind, epoch: 1900 | 1904): number | string | Date {
  if (kind === "number" || Math.abs(serial) >= serialMax) return serial;
  const ms = Math.round(serial * msPerDay);
  // The days of 1900 are counted from 1, and those of 1904 from 0.
  const lacksDay = ms >= 0 && ms < msPerDay && (kind === "time" || epoch === 1900);
  if (kind === "duration" || lacksDay) return clockText(ms);
  const isEarly = epoch === 1900 && serial > 0 && serial < falseLeapDay;
  return new Date(epochs[epoch] + ms + (isEarly ? msPerDay : 0));
}

function clockText(ms: number): string {
  const hours = String(Math.floor(Math.abs(ms) / 3_600_000)).padStart(2, "0");
  const rest = new Date(Math.abs(ms) % msPerDay).toISOString().slice(13, ms % 1000 === 0 ? 19 : 23);
  return `${ms < 0 ? "-" : ""}${hours}${rest}`;
}
