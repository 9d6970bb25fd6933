/** Finds the fields of a Delta table, whose log has its schema. */

import { isDeepStrictEqual } from "node:util";
import { areFolderNames } from "@fanfold/job";
import { filesIn } from "@fanfold/stores";
import { earlyLogs } from "../input/early-listings.js";
import { logFolder } from "../kinds/delta/actions.js";
import { fieldOf } from "./cell-types.js";
import type { Survey } from "./survey.js";
import { noteOn } from "./survey-table.js";

/** Returns undefined unless the input is the folder of a Delta table. */
export async function surveyDelta(inputs: readonly string[]): Promise<Survey | undefined> {
  if (inputs.length !== 1) return undefined;
  const folder = `${inputs[0]!.replace(/\/$/, "")}/${logFolder}`;
  // Ignore errors, because an object store may refuse to list a path below the name of a file.
  const log = earlyLogs.get(folder) ?? (await filesIn(folder).catch(() => undefined));
  if (log !== undefined) earlyLogs.keep(folder, log);
  if (![...(log?.keys() ?? [])].some((name) => /^\d{20}\./.test(name))) return undefined;
  const { deltaSplits, readableSnapshot } = await import("../kinds/delta/delta-listing.js");
  const { columnsOf, declarationOf } = await import("../kinds/delta/delta-schema.js");
  const input = { inputs, reader: { kind: "parquet", table: { kind: "delta" } } } as const;
  const snapshot = await readableSnapshot(input);
  const splits = await deltaSplits(snapshot, input, { splitBytes: Number.MAX_SAFE_INTEGER });
  const files = splits.flatMap(({ ranges }) => ranges);
  const columns = columnsOf(snapshot);
  const fields = columns.map(({ name, type, nullable }) => {
    const [own, full] = [declarationOf(type), declarationOf(type, true)];
    const withMaps = isDeepStrictEqual(own, full) ? {} : { withMaps: fieldOf(name, full, nullable) };
    return fieldOf(name, { ...own, ...noteOn(own.type), ...withMaps }, nullable);
  });
  const partitionBy = snapshot.metadata!.partitionColumns.flatMap(
    (partition) => columns.find(({ name }) => name.toLowerCase() === partition.toLowerCase())?.name ?? [],
  );
  return {
    format: "delta",
    options: {},
    fields,
    ...(areFolderNames(partitionBy) && { partitionBy }),
    notes: [],
    files,
    filesSeen: files.length,
    data: splits[0]?.data,
  };
}
