/** Arranges the due times of a schedule by month and day, in the same way for the page and the command. */
import type { DueTimeSummary } from "@fanfold/scheduler";
import type { RunResults } from "./job-results.js";

export type DueState = DueTimeSummary["state"] | RunResults[string];

/** A day with several due times shows the first of their states in this list. */
const dueStates: readonly DueState[] = [
  "running",
  "failed",
  "cancelled",
  "missed",
  "waiting",
  "warned",
  "succeeded",
];

type ShownDue = Pick<DueTimeSummary, "jobId"> & { readonly state: DueState };

/** Returns the state of a due time, refined by the result of its job. */
export function dueState({ state, jobId = "" }: DueTimeSummary, results: RunResults): DueState {
  return state === "waiting" ? state : (results[jobId] ?? state);
}

export interface CalendarDay {
  readonly date: string;
  /** Absent if nothing was due. */
  readonly state?: DueState;
  /** The latest run in that state. */
  readonly jobId?: string | undefined;
  /** Counts the day's due times, as in "1 failed, 23 succeeded". */
  readonly text: string;
}

export interface CalendarMonth {
  /** Such as `2027-03`. */
  readonly month: string;
  /** The weekday of the first day, from 0 for Monday. */
  readonly firstWeekday: number;
  readonly days: readonly CalendarDay[];
}

/** Returns the months that have any due time, oldest first. */
export function calendarMonths(
  dueTimes: readonly DueTimeSummary[],
  results: RunResults = {},
): CalendarMonth[] {
  const byDay = new Map<string, ShownDue[]>();
  for (const due of dueTimes)
    byDay.set(due.day, [...(byDay.get(due.day) ?? []), { ...due, state: dueState(due, results) }]);
  return [...new Set(dueTimes.map(({ day }) => day.slice(0, 7)))].map((month) => {
    const [year, number] = month.split("-").map(Number) as [number, number];
    const days = Array.from({ length: daysIn(year, number) }, (_, index) => {
      const date = `${month}-${String(index + 1).padStart(2, "0")}`;
      return dayOf(date, byDay.get(date) ?? []);
    });
    return { month, firstWeekday: firstWeekdayOf(year, number), days };
  });
}

function dayOf(date: string, dueTimes: readonly ShownDue[]): CalendarDay {
  const groups = dueStates
    .map((state) => dueTimes.filter((each) => each.state === state))
    .filter(({ length }) => length > 0);
  const shown = groups[0]?.at(-1);
  const text = groups.map((group) => `${dueTimes.length > 1 ? `${group.length} ` : ""}${group[0]!.state}`);
  return { date, text: text.join(", "), ...(shown && { state: shown.state, jobId: shown.jobId }) };
}

// This package has no `Date`, so that it cannot read the clock.

function daysIn(year: number, month: number): number {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return month === 2 ? 28 + Number(isLeap) : [4, 6, 9, 11].includes(month) ? 30 : 31;
}

/** 1 January 1970 was a Thursday. */
function firstWeekdayOf(year: number, month: number): number {
  let days = 3;
  for (let at = 1970 * 12; at < year * 12 + month - 1; at += 1)
    days += daysIn(Math.floor(at / 12), (at % 12) + 1);
  return days % 7;
}
