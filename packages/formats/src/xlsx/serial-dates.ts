/** A workbook stores a date as a number of days. Only the cell's number format says that it is one (ECMA-376, 18.8.30). */
import { dayAt } from "@fanfold/job";
import { msPerDay } from "../values/whole-days.js";
import type { NumberKind } from "./number-kinds.js";

const epochs = { 1900: Date.UTC(1899, 11, 30), 1904: Date.UTC(1904, 0, 1) } as const;
/** Excel counts a 29 February 1900, so the days before it are off by one. */
const falseLeapDay = 60;
/** No spreadsheet shows a later day than this one, in the year 9999. */
const serialMax = 2_958_466;
/** A cell that shows only a time may pass midnight, or hide a date. No date is meant in the first year of the epoch. */
const timeDaysMax = 366;

export function serialValue(serial: number, kind: NumberKind, epoch: 1900 | 1904): number | string | Date {
  if (kind === "number" || Math.abs(serial) >= serialMax) return serial;
  const ms = Math.round(serial * msPerDay);
  // The days of 1900 are counted from 1, and those of 1904 from 0.
  const lacksDay = ms >= 0 && (kind === "time" ? serial < timeDaysMax : ms < msPerDay && epoch === 1900);
  if (kind === "duration" || lacksDay) return clockText(ms);
  const isEarly = epoch === 1900 && serial > 0 && serial < falseLeapDay;
  const time = epochs[epoch] + ms + (isEarly ? msPerDay : 0);
  return kind === "date" && ms % msPerDay === 0 ? dayAt(time) : new Date(time);
}

function clockText(ms: number): string {
  const hours = String(Math.floor(Math.abs(ms) / 3_600_000)).padStart(2, "0");
  const rest = new Date(Math.abs(ms) % msPerDay).toISOString().slice(13, ms % 1000 === 0 ? 19 : 23);
  return `${ms < 0 ? "-" : ""}${hours}${rest}`;
}
