import { finerNanosOf, isDateObject, isDayObject } from "@fanfold/job";

export const msPerDay = 86_400_000;

/** Whether a value is a Date at midnight in UTC, which is what the type `"date"` holds. */
export function isWholeDay(value: unknown): boolean {
  return isDateObject(value) && value.getTime() % msPerDay === 0 && finerNanosOf(value) === 0;
}

/** Whether a value is a day without a declaration: it was read as one, and has got no time of day since. */
export function isDay(value: unknown): boolean {
  return isDayObject(value) && (value as Date).getTime() % msPerDay === 0;
}
