import type { Snapshot } from "./snapshot.js";

export const weekMs: number = 7 * 86_400_000;

const unitsMs: Readonly<Record<string, number>> = {
  millisecond: 1,
  second: 1_000,
  minute: 60_000,
  hour: 3_600_000,
  day: 86_400_000,
  week: weekMs,
};

/** Returns `leastMs`, or the table's own retention if that is longer. A property that is not understood means for ever. */
export function retentionMsOf({ metadata }: Snapshot, of: "deletedFile" | "log", leastMs: number): number {
  const text = metadata?.configuration?.[`delta.${of}RetentionDuration`];
  if (text === undefined) return leastMs;
  const [, count, unit = ""] =
    /^(?:interval\s+)?(\d+)\s+([a-z]+?)s?$/.exec(String(text).trim().toLowerCase()) ?? [];
  return Object.hasOwn(unitsMs, unit)
    ? Math.max(leastMs, Number(count) * unitsMs[unit]!)
    : Number.POSITIVE_INFINITY;
}
