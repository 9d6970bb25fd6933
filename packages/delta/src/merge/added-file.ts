/** Describes a new Parquet file for the log: its partition values, and the statistics by which readers skip it. */

import {
  folderValues,
  isFlat,
  openParquet,
  openRange,
  type ParquetFile,
  rowGroupsOf,
  type StoredForm,
  storedBounds,
} from "@fanfold/formats";
import type { ColumnSpec } from "@fanfold/job";
import { wholeFile } from "@fanfold/stores";
import { sortByBytes } from "@fanfold/tables";
import type { SchemaTree } from "hyparquet";
import { type AddAction, encodedPath } from "../log/actions.js";

/** The default of `delta.dataSkippingNumIndexedCols`. */
const indexedColumnsMax = 32;

/** @param name the file's path in the table */
export async function addedFile(
  root: string,
  name: string,
  partitions: readonly ColumnSpec[],
  forms?: readonly StoredForm[],
): Promise<AddAction> {
  const range = await wholeFile(`${root}/${name}`);
  using input = await openRange(range);
  return {
    path: encodedPath(name),
    partitionValues: partitionValuesOf(name, partitions, forms),
    size: range.fileBytes,
    modificationTime: Math.floor(range.modifiedMs),
    dataChange: true,
    stats: statisticsOf(await openParquet(input.file, input.head)),
  };
}

export function partitionValuesOf(
  name: string,
  partitions: readonly ColumnSpec[],
  forms: readonly StoredForm[] | undefined,
): AddAction["partitionValues"] {
  const texts = folderValues(name);
  const entryOf = ({ name, type }: ColumnSpec): [string, string | null] => {
    const [text, form] = [texts.get(name) ?? null, forms?.find((each) => each.name === name)];
    const key = form?.stored ?? name;
    if (text === null || type !== "timestamp_us") return [key, text];
    if (form?.type === "timestamp_ntz") return [key, text.replace(/\.\d{3}$/, "$&000")];
    // Add the zone to a timestamp, because Spark would otherwise read it as local time.
    return [key, `${text.replace(" ", "T")}Z`];
  };
  return Object.fromEntries(partitions.map(entryOf));
}

/**
 * Returns a file's statistics as JSON. The text is built by hand, because `JSON.stringify` cannot write a
 * 64-bit integer.
 */
function statisticsOf(file: ParquetFile): string {
  const columns = file.columns.slice(0, indexedColumnsMax).filter(isFlat);
  const all = columns.map(
    (tree) => [JSON.stringify(tree.element.name), columnStatistics(file, tree)] as const,
  );
  const members = (index: number): string =>
    `{${all.flatMap(([name, own]) => (own[index] === undefined ? [] : `${name}:${own[index]}`)).join()}}`;
  return `{"numRecords":${file.metadata.num_rows},"minValues":${members(0)},"maxValues":${members(1)},"nullCount":${members(2)}}`;
}

type Texts = readonly [min: string | undefined, max: string | undefined, nulls: string | undefined];

function columnStatistics(file: ParquetFile, tree: SchemaTree): Texts {
  const chunks = rowGroupsOf(file).map((group) => group.chunkOf([tree.element.name]).meta);
  const counts = chunks.map(({ statistics }) => statistics?.null_count);
  const nulls = counts.includes(undefined)
    ? undefined
    : String(counts.reduce((sum, count) => sum! + count!, 0n));
  const bounds = chunks
    .filter((chunk) => chunk.statistics?.null_count !== chunk.num_values)
    .map((chunk) => storedBounds(tree, chunk));
  const values = bounds.flatMap((each) => [each?.min, each?.max]);
  const isUnusable = (value: unknown): boolean =>
    value === undefined ||
    (typeof value === "number" && !Number.isFinite(value)) ||
    (typeof value === "string" && value.includes("\ufffd"));
  if (values.length === 0 || values.some(isUnusable)) return [undefined, undefined, nulls];
  const { kind } = bounds[0]!;
  if (kind === "text") sortByBytes(values, String);
  else (values as number[]).sort((one, other) => (one < other ? -1 : Number(one > other)));
  const { logical_type: logical } = tree.element;
  const timeChars = kind === "day" ? 10 : logical?.type === "TIMESTAMP" && !logical.isAdjustedToUTC ? 23 : 24;
  const textOf = (value: unknown, marginMs: number): string | undefined => {
    if (kind !== "day" && kind !== "time") return kind === "text" ? JSON.stringify(value) : String(value);
    const time = new Date((value as number) + (kind === "time" ? marginMs : 0)).toJSON() ?? "";
    return /^\d{4}-/.test(time) ? JSON.stringify(time.slice(0, timeChars)) : undefined;
  };
  // The bounds of timestamps were truncated to milliseconds, toward 1970, so they are widened here.
  const [min, max] = [textOf(values[0], (values[0] as number) <= 0 ? -1 : 0), textOf(values.at(-1), 1)];
  return min === undefined || max === undefined ? [undefined, undefined, nulls] : [min, max, nulls];
}
