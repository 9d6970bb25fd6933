/** Handles the partition columns of a table, whose values are stored in folder names instead of files. */

import {
  type ColumnSpec,
  columnTimeOf,
  copyOfDate,
  Decimal,
  dateField,
  FanfoldError,
  type FieldCondition,
  type FieldSpec,
  isDateObject,
  isDayObject,
  isTemporal,
  type ReaderSpec,
  readerFacts,
  scalarTypeText,
  type WriterSpec,
} from "@fanfold/job";
import type { Column as BatchColumn, RecordBatch } from "@fanfold/records";
import { inputName } from "@fanfold/stores";
import { ColumnsBatch } from "../columns/table-columns.js";
import { boundsOfValue, type FieldBounds, mayMatch } from "../columns/value-bounds.js";
import { cellValue, declaredCellValue } from "../values/cell-values.js";
import { isWholeDay } from "../values/whole-days.js";
import { folderDate, folderValues } from "./folder-names.js";

type Column = FieldSpec | ColumnSpec;

/** Returns the reader for the files of a partitioned table, which do not contain the partition columns. */
export function fileReader(reader: ReaderSpec): ReaderSpec {
  const { folders, ...rest } = reader;
  if (folders === undefined) return reader;
  if (!("fields" in rest) || rest.fields === undefined || rest.kind === "splitFields")
    return rest as ReaderSpec;
  const isInFile = ({ name }: Column): boolean => !folders.names.includes(name);
  const { fields, ...others } = rest;
  const kept = (fields as readonly Column[]).filter(isInFile);
  // Text readers do not accept an empty field list, so they read all columns in that case.
  return (
    kept.length === 0 && readerFacts[rest.kind].isText ? others : { ...others, fields: kept }
  ) as ReaderSpec;
}

/** Returns the writer for the files of a partitioned table, which do not contain the partition columns. */
export function fileWriter(writer: WriterSpec): WriterSpec {
  const { folders, ...rest } = writer;
  if (folders === undefined) return writer;
  const isInFile = (name: string): boolean => !folders.names.includes(name);
  if ("columns" in rest && rest.columns !== undefined)
    return { ...rest, columns: rest.columns.filter(isInFile) };
  if ("fields" in rest && rest.fields !== undefined) {
    return { ...rest, fields: rest.fields.filter(({ name }) => isInFile(name)) };
  }
  return rest as WriterSpec;
}

/** Returns the fields that a reader declares by name. */
export function declaredFields(reader: ReaderSpec): readonly Column[] | undefined {
  return "fields" in reader && reader.kind !== "splitFields" ? reader.fields : undefined;
}

function columnOf(reader: ReaderSpec, name: string): Column {
  return (
    declaredFields(reader)?.find((field) => field.name === name) ?? { name, type: "string", isOptional: true }
  );
}

const duckdbNull = "NULL";

/** Returns the partition values that mean null for a column, in addition to Hive's name for null. */
export function folderNulls(reader: ReaderSpec, name: string): readonly string[] {
  const { nulls = [] } = reader.folders ?? {};
  return ["string", "any", "bytes"].includes(columnOf(reader, name).type) ? nulls : [duckdbNull, ...nulls];
}

/** Whether `NULL` may be a text or a missing value, because neither the column's type nor the option `nulls` decides. */
function isOpenNull(reader: ReaderSpec, name: string, text: string | null | undefined): boolean {
  return text === duckdbNull && reader.folders?.nulls === undefined && columnOf(reader, name).isOptional;
}

/** Returns a test of whether a file may hold a row that meets the conditions, judging only by its folders. */
export function folderMayMatch(
  reader: ReaderSpec,
  where: readonly FieldCondition[],
): (path: string) => boolean {
  const names = reader.folders?.names ?? [];
  return (path) => {
    const texts = folderValues(path);
    const bounds = new Map<string, FieldBounds>();
    try {
      for (const name of names.filter((each) => texts.has(each))) {
        const text = texts.get(name)!;
        if (isOpenNull(reader, name, text)) continue;
        const own = text === null || folderNulls(reader, name).includes(text) ? null : text;
        const problem = (reason: string): FanfoldError => new FanfoldError("RECORD_MALFORMED", reason);
        bounds.set(name, boundsOfValue(valueOfText(own, columnOf(reader, name), problem, reader)));
      }
    } catch {
      // The folder name is malformed. The task that reads it reports the error.
      return true;
    }
    return mayMatch(where, (name) => bounds.get(name));
  };
}

/** Adds the partition columns to the rows of each file. */
export class FolderColumns {
  readonly #reader: ReaderSpec;
  readonly #columns: readonly Column[];
  #path = "";
  #values: Readonly<Record<string, unknown>> = {};

  constructor(reader: ReaderSpec) {
    this.#reader = reader;
    this.#columns = (reader.folders?.names ?? []).map((name) => columnOf(reader, name));
  }

  /** @throws `RECORD_MALFORMED` for a file that is not inside the partition folders */
  added(batch: RecordBatch): RecordBatch {
    const { path, malformed, inputBytes } = batch;
    // The only file of an empty table is in no partition folder.
    if ((batch.columns?.count ?? batch.records.length) === 0) return batch;
    if (path !== this.#path) this.#values = this.#valuesOf(path);
    this.#path = path;
    const values = this.#values;
    const offsetOf = (index: number): number => batch.offsetOf(index);
    if (batch.columns !== undefined) {
      const { count, columns } = batch.columns;
      const indices = new Int32Array(count);
      const added = Object.entries(values).map(([name, value]) => constantColumn(name, value, indices));
      // If the file has a column with the name of a partition column, that column keeps its position.
      const all = new Map([...columns, ...added].map((column) => [column.name, column]));
      return new ColumnsBatch({ path, inputBytes, offsetOf }, { count, columns: [...all.values()] });
    }
    const mutable = Object.keys(values).filter((name) => typeof values[name] === "object");
    const records = batch.records.map((row) => {
      const record = { ...(row as object), ...values };
      for (const name of mutable) record[name] = copyOf(values[name]);
      return record;
    });
    return { path, records, offsetOf, inputBytes, ...(malformed === undefined ? {} : { malformed }) };
  }

  #valuesOf(path: string): Readonly<Record<string, unknown>> {
    const texts = folderValues(path);
    return Object.fromEntries(
      this.#columns.map((column) => {
        const text = texts.get(column.name);
        const problem = (reason: string): FanfoldError =>
          new FanfoldError("RECORD_MALFORMED", `the folder of ${inputName(path)}: ${reason}`, {
            details: { path, retry: "never" },
          });
        if (text === undefined) throw problem(`no folder is named ${column.name}=…`);
        // Fanfold and Spark, whose files are named so, give the folder of missing values another name.
        const isNull =
          text === null ||
          folderNulls(this.#reader, column.name).includes(text) ||
          (isOpenNull(this.#reader, column.name, text) && !/[/\\]part-[^/\\]*$/.test(path));
        return [column.name, valueOfText(isNull ? null : text, column, problem, this.#reader)];
      }),
    );
  }
}

/** Each row gets its own Date or bytes, because a function may modify them. */
function constantColumn(name: string, value: unknown, indices: Int32Array): BatchColumn {
  const time = isDateObject(value) ? columnTimeOf(value) : Number.NaN;
  if (!Number.isNaN(time))
    return { name, values: [time], indices, holds: isDayObject(value) ? "days" : "times" };
  if (typeof value !== "object") return { name, values: [value], indices, holds: "scalars" };
  return { name, values: Array.from(indices, () => copyOf(value)), holds: "any" };
}

function copyOf(value: unknown): unknown {
  if (value instanceof Decimal || isTemporal(value)) return value;
  return isDateObject(value) ? copyOfDate(value) : Buffer.from(value as Uint8Array);
}

function valueOfText(
  text: string | null,
  column: Column,
  problem: (reason: string) => FanfoldError,
  { guessed }: ReaderSpec,
): unknown {
  if (text === null) {
    if (column.isOptional) return undefined;
    throw problem(`it has no value of "${column.name}": declare it as "${scalarTypeText(column)}?"`);
  }
  if ("elements" in column)
    throw problem(`"${column.name}" is declared as a list, and a folder's name has one value`);
  const type = column.type === "float32" ? "number" : column.type;
  if (type === "any") return text;
  if (type === "bytes") return Buffer.from(text);
  // Rewrite the advice, because the options of csv() do not apply to folder names.
  const ofFolder = (reason: string): FanfoldError =>
    problem(
      reason.replace("use csv({ nulls", "use inFolders(…, { nulls").replace(/[;,] [^;,]*csv\(\{.*/, ""),
    );
  const parse = guessed?.sampled?.some(({ name }) => name === column.name) ? cellValue : declaredCellValue;
  // Writers name folders in UTC.
  const { timeZone: _, ...inUtc } = column;
  if (type !== "date" && type !== "timestamp") return parse(text, { ...inUtc, type }, {}, ofFolder);
  const date = folderDate(text);
  if (Number.isNaN(date.getTime())) throw problem(`${column.name}=${text} is not a date such as 2026-12-21`);
  if (type === "date" && !isWholeDay(date))
    throw problem(`${column.name}=${text} has a time of day: declare it as "timestamp"`);
  return dateField(date, column);
}
