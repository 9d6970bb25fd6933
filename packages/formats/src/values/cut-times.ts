/**
 * Warns about times that lose digits in a Date. Times that differ by less than a millisecond become equal, which
 * affects sorting, "latest" rows and joins.
 */
import type { Warn } from "@fanfold/job";

export function cutTimesMessage(column: string): string {
  return `${JSON.stringify(column)} has times with microseconds or nanoseconds, which a Date cuts to milliseconds, so different times may compare as equal; to keep all digits, declare it as "timestamp_us", "timestamp_ns" or "string"`;
}

/** Returns the function to call whenever a time in a column loses digits. It warns once, unless no step reads the column. */
export function cutTimesWarning(column: string, warn: Warn, reads?: readonly string[]): () => void {
  let isDue = reads?.includes(column) ?? true;
  return () => {
    if (!isDue) return;
    isDue = false;
    warn({
      code: "PRECISION_LOST",
      topic: `cut times of ${column}`,
      text: `the column ${cutTimesMessage(column)}`,
    });
  };
}
