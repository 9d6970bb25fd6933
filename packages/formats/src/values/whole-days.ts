import { finerNanosOf, isDateObject } from "@fanfold/job";

export const msPerDay = 86_400_000;

/** Whether a value is a Date at midnight in UTC, which is what the type `"date"` holds. */
export function isWholeDay(value: unknown): boolean {
  return isDateObject(value) && value.getTime() % msPerDay === 0 && finerNanosOf(value) === 0;
}
