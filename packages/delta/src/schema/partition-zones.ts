/**
 * A `timestamp` partition value without a zone is a local time of its writer ("Partition Value Serialization"). The log does not
 * name that zone. delta-rs uses UTC, and Spark the zone of its session.
 */

import { folderDate } from "@fanfold/formats";
import { type Warn, ZoneOffsets } from "@fanfold/job";
import type { AddAction } from "../log/actions.js";
import type { Snapshot } from "../log/snapshot.js";
import type { DeltaColumn } from "./delta-schema.js";

const withoutZone = /^(\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d)(\.\d+)?$/;
/** Spark gives this ending to the files of a partitioned table. */
const sparkFile = /\.c\d{3}\.(?:\w+\.)?parquet$/;

/** Returns a function that converts the local times among a file's partition values to UTC. Without a zone, it may warn once. */
export function inUtc(
  snapshot: Snapshot,
  columns: readonly DeltaColumn[],
  { timeZone, warn }: { readonly timeZone: string | undefined; readonly warn: Warn | undefined },
): (file: AddAction) => AddAction {
  const times = columns.filter(({ isPartition, type }) => isPartition && type === "timestamp");
  const convert = timeZone === undefined || times.length === 0 ? undefined : converterOf(timeZone);
  let hasWarned = false;
  return (file) => {
    let { partitionValues } = file;
    for (const { name, stored } of times) {
      const [text, seconds, fraction = ""] = withoutZone.exec(partitionValues[stored] ?? "") ?? [];
      if (seconds === undefined) continue;
      if (convert !== undefined)
        partitionValues = { ...partitionValues, [stored]: `${convert(seconds)}${fraction}Z` };
      else if (!hasWarned && (snapshot.hasSparkCommit || sparkFile.test(file.path))) {
        hasWarned = true;
        warn?.({
          code: "DATE_AMBIGUOUS",
          text: `the partition column "${name}" of ${snapshot.root} has times without a zone, such as ${text}; Spark writes them in the zone of its session, so name that zone, as in delta({ timeZone: "Europe/Berlin" }) or delta({ timeZone: "UTC" })`,
        });
      }
    }
    return partitionValues === file.partitionValues ? file : { ...file, partitionValues };
  };
}

/** Returns a function from a local time to UTC, both in whole seconds and without a zone. */
function converterOf(timeZone: string): (local: string) => string {
  const zone = ZoneOffsets.of(timeZone)!;
  return (local) => {
    const ms = folderDate(local).getTime();
    // As in Spark, a time that a change of the clocks repeats or skips has the offset from before that change.
    return Number.isNaN(ms) ? local : new Date(ms - zone.at(ms)).toISOString().replace(".000Z", "");
  };
}
