/** The properties by which a table says how long its removed files and its log entries stay. */
import { weekMs } from "@fanfold/tables";
import type { Snapshot } from "../log/snapshot.js";

/** The default of `delta.logRetentionDuration`. */
export const logRetentionDefaultMs: number = 30 * 86_400_000;

type Retained = "deletedFile" | "log";

const unitsMs: Readonly<Record<string, number>> = {
  nanosecond: 1e-6,
  microsecond: 1e-3,
  millisecond: 1,
  second: 1_000,
  minute: 60_000,
  hour: 3_600_000,
  day: 86_400_000,
  week: weekMs,
};
const term = new RegExp(String.raw`\+?(\d+(?:\.\d+)?)\s+(${Object.keys(unitsMs).join("|")})s?\b`, "g");

/** Returns the table's own retention; undefined if it has none. A property that is not understood means for ever. */
export function retentionMsOf({ metadata }: Snapshot, of: Retained): number | undefined {
  const given = metadata?.configuration?.[`delta.${of}RetentionDuration`];
  if (given === undefined) return undefined;
  const text = String(given).toLowerCase();
  const terms = [...text.matchAll(term)];
  if (terms.length === 0 || !/^\s*(?:interval\s*)?$/.test(text.replace(term, "")))
    return Number.POSITIVE_INFINITY;
  return terms.reduce((sum, [, count, unit]) => sum + Number(count) * unitsMs[unit!]!, 0);
}

/** Like `retentionMsOf`, but throws for a property that is not understood. */
export function checkedRetentionMsOf(snapshot: Snapshot, of: Retained): number | undefined {
  const [ms, name] = [retentionMsOf(snapshot, of), `delta.${of}RetentionDuration`];
  if (ms !== Number.POSITIVE_INFINITY) return ms;
  throw new Error(
    `its property ${name} is ${JSON.stringify(snapshot.metadata!.configuration![name])}. Set it in weeks or smaller units, as in "interval 30 days"`,
  );
}
