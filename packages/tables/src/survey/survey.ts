/** The result of surveying an input: a description of the call that creates its reader. */

import { setImmediate } from "node:timers/promises";
import type { ColumnNames } from "@fanfold/formats";
import { fileRecords, readAhead } from "@fanfold/formats";
import {
  type ArchiveSpec,
  arrow,
  avro,
  csv,
  decimal,
  delta,
  type FanfoldError,
  type InputRange,
  iceberg,
  inArchives,
  inFolders,
  jsonLines,
  list,
  mapOf,
  optional,
  parquet,
  type ReaderSpec,
  type Split,
  splitFields,
  struct,
  type TableKind,
  textLines,
  xlsx,
} from "@fanfold/job";
import type { Note, Noted } from "./notes.js";

export interface FieldGuess extends Noted {
  readonly name: string;
  /** The type as a job would declare it, such as `"int32?"`, or else `struct` or `list`, also with a `?`. */
  readonly type: string;
  /** The fields of a struct, or the one element of a list. */
  readonly parts?: readonly FieldGuess[];
  /** Set if the field has maps, which `type` reads as any value. Printed code has this form, because it can also write them. */
  readonly withMaps?: FieldGuess;
  readonly dateFormat?: string;
  /** Whether a 64-bit integer in it is too large for a number, if the statistics of the files tell. */
  readonly hasLargeIntegers?: boolean;
  readonly isPercent?: true;
  /** The user's own declaration, which replaces the guess. */
  readonly declared?: unknown;
}

export const noValueNote = "it has no value in these rows";

export type TypeGuess = Omit<FieldGuess, "name">;

type FormatName =
  | "csv"
  | "jsonLines"
  | "parquet"
  | TableKind["kind"]
  | "arrow"
  | "avro"
  | "xlsx"
  | "textLines"
  | "splitFields";

const formats = { csv, jsonLines, parquet, delta, iceberg, arrow, avro, xlsx, textLines, splitFields };

export interface ReaderCall {
  readonly format: FormatName;
  /** The reader's options. Its `fields` and `dateFormat` come from the fields below, and not from here. */
  readonly options: Readonly<Record<string, unknown>>;
  /** Empty if the records have no fields that can be declared. */
  readonly fields: readonly FieldGuess[];
  /** The partition columns, which are among the fields. */
  readonly folders?: readonly string[];
  /** The partition columns of a Delta table. Only printed code has them, because only a writer needs them. */
  readonly partitionBy?: readonly string[] | undefined;
  /** Set if the files are members of archives. */
  readonly archives?: ArchiveSpec | undefined;
}

/** The result of inspecting some files of one format. */
export interface Findings extends ReaderCall {
  /** Set if the types were guessed from sampled rows. */
  readonly sample?: Pick<Sample, "count" | "isWhole" | "malformed">;
  readonly notes: readonly Note[];
  /** Set for workbooks whose sheet is guessed: the sheets that are read. */
  readonly sheets?: readonly string[];
  /** The columns of the files. */
  readonly headers?: readonly ColumnNames[];
}

export interface Survey extends Findings {
  /** All files of the input that are not empty. */
  readonly files: readonly InputRange[];
  /** The notes that are about the files, and not about the declared fields. */
  readonly ofFiles?: readonly Note[];
  /** Set if `files` lacks the documentation that lies among the data. */
  readonly omitsDocs?: true;
  /** How many of the input's files were inspected. */
  readonly filesSeen: number;
  /** The value of `Split.data` that is needed to read the files, if any. */
  readonly data?: Split["data"];
}

export function isTimeType(declared = ""): boolean {
  return /^(?:date|timestamp|instant|plain_date)/.test(declared);
}

/** Returns the argument of the format's function. */
export function optionsOf({ format, options: all, fields }: ReaderCall): Readonly<Record<string, unknown>> {
  if (format === "splitFields") return all;
  const { fields: _fields, dateFormat: _dates, ...options } = all;
  if (fields.length === 0) return options;
  const dates = fields.filter(({ type }) => isTimeType(type));
  const patterns = dates.flatMap(({ name, dateFormat }) =>
    dateFormat === undefined ? [] : [[name, dateFormat] as const],
  );
  const isOne = new Set(dates.map(({ dateFormat }) => dateFormat)).size === 1;
  return {
    fields: Object.fromEntries(fields.map((field) => [field.name, declarationOf(field)])),
    ...(patterns.length > 0 && { dateFormat: isOne ? patterns[0]![1] : Object.fromEntries(patterns) }),
    ...options,
  };
}

/** Spells out a list of decimals, which has no name of its own, and gives the digits of a decimal. */
export function expanded(field: FieldGuess): FieldGuess & { readonly digits?: readonly [number, number] } {
  const [, item, precision, scale, array, mark = ""] =
    /^(decimal\((\d+),(\d+)\)(?:\?(?=\[))?)(\[\])?(\?)?$/.exec(field.type) ?? [];
  if (item === undefined) return field;
  return array === undefined
    ? { ...field, type: `decimal${mark}`, parts: [], digits: [Number(precision), Number(scale)] }
    : { ...field, type: `list${mark}`, parts: [{ name: "", type: item }] };
}

export function declarationOf(field: FieldGuess): unknown {
  if (field.declared !== undefined) return field.declared;
  const { type, parts, digits } = expanded(field);
  if (parts === undefined) return type;
  const declared = Object.fromEntries(parts.map((part) => [part.name, declarationOf(part) as "json"]));
  const own = digits
    ? decimal(...digits)
    : type.startsWith("list")
      ? list(declared[parts[0]!.name]!)
      : type.startsWith("mapOf")
        ? mapOf(declared[parts[0]!.name]!)
        : struct(declared);
  return type.endsWith("?") ? optional(own) : own;
}

export function readerOf(call: ReaderCall): ReaderSpec {
  const format = (formats[call.format] as (options: object) => ReturnType<typeof jsonLines>)(optionsOf(call));
  if (call.archives !== undefined) return inArchives(format, call.archives).reader;
  return (call.folders === undefined ? format : inFolders(call.folders, format)).reader as ReaderSpec;
}

export interface Sample {
  /** The sampled records of each file. */
  readonly records: readonly (readonly unknown[])[];
  /** The records of each file that follow the sample in its last block. */
  readonly following?: readonly (readonly unknown[])[];
  readonly count: number;
  /** Whether the sample contains all records of its files. */
  readonly isWhole: boolean;
  /** The errors of the records that were skipped. */
  readonly malformed: readonly FanfoldError[];
}

export interface SampledFile extends InputRange {
  readonly skipsMalformed?: boolean;
}

/** The size limits of a sample. It must be read in a fraction of a second, even if its rows are wide. */
export const sampleLimits: { readonly records: number; readonly bytes: number } = {
  records: 10_000,
  bytes: 2 * 1024 * 1024,
};

/** Reads the first records of each file. @throws the same errors as a job with this reader */
export async function sampleOf(
  call: ReaderCall | ReaderSpec,
  files: readonly SampledFile[],
  recordsMax: number = sampleLimits.records,
): Promise<Sample> {
  const reader = "kind" in call ? call : readerOf(call);
  const records: unknown[][] = [];
  const malformed: FanfoldError[] = [];
  const following: (readonly unknown[])[] = files.map(() => []);
  let isWhole = true;
  // Half of the limit holds the sample of rows of a usual width.
  const first = [{ start: 0, end: Math.ceil(sampleLimits.bytes / Math.max(2, files.length)) }];
  for await (const sampled of readAhead(files, { first: () => first, isCached: true })) {
    const { skipsMalformed = false, ...file }: SampledFile = sampled;
    const own: unknown[] = [];
    records.push(own);
    let [bytes, isFull] = [0, false];
    for await (const batch of fileRecords(reader, { skipsMalformed, isSample: true }).batches({
      ranges: [file],
    })) {
      for (const error of batch.malformed ?? []) malformed.push(error);
      if (malformed.length > sampleLimits.records) throw malformed[0];
      const room = isFull ? 0 : Math.floor(recordsMax / files.length) - own.length;
      own.push(...batch.records.slice(0, room));
      bytes += batch.inputBytes;
      isFull = own.length > 0 && bytes >= sampleLimits.bytes / files.length;
      await setImmediate();
      if (batch.records.length <= room) continue;
      following[records.length - 1] = batch.records.slice(room);
      isWhole = false;
      break;
    }
  }
  return {
    records,
    following,
    count: records.reduce((sum, { length }) => sum + length, 0),
    isWhole,
    malformed,
  };
}

/** Returns the fields that cover the columns of all files. As in readers, a field matches a column that differs in case or spaces. */
export function fieldNamesOf(files: readonly ColumnNames[]): readonly string[] {
  const fields: string[] = [];
  for (const columns of files) {
    const covered = new Set(fields.map((name) => columns.indexOf(name)));
    fields.push(...columns.names.filter((_, index) => !covered.has(index)));
  }
  return fields;
}

/**
 * An exact time is a bigint, which JavaScript compares with a Date without complaint, and wrongly. Nobody sees a guessed
 * type, so it must be the expected one.
 */
export function withDates({ type, parts, ...field }: FieldGuess): FieldGuess {
  return {
    ...field,
    type: type.replace(/^timestamp_[un]s/, "timestamp"),
    ...(parts && { parts: parts.map(withDates) }),
  };
}
