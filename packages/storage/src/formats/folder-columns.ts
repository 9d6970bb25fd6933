/** Columns of a table whose values are in the names of its folders, not in its files. */
import type { RecordBatch } from "@fanfold/dataflow";
import {
  type ColumnSpec,
  FanfoldError,
  type FieldSpec,
  type ReaderSpec,
  type WriterSpec,
} from "@fanfold/job";
import { inputName } from "../bytes/standard-input.js";
import { cellValue } from "./cell-values.js";
import { folderDate, folderValues } from "./folder-names.js";
import { isWholeDay } from "./whole-days.js";

type Column = FieldSpec | ColumnSpec;

/** What is in the files alone: the reader without the folders and their columns. */
export function fileReader(reader: ReaderSpec): ReaderSpec {
  const { folders, ...rest } = reader;
  if (folders === undefined) return reader;
  if (!("fields" in rest) || rest.fields === undefined || rest.kind === "splitFields")
    return rest as ReaderSpec;
  const isInFile = ({ name }: Column): boolean => !folders.names.includes(name);
  const { fields, ...others } = rest;
  const kept = (fields as readonly Column[]).filter(isInFile);
  // Readers of text take no empty declaration, so they read all columns then.
  return (kept.length === 0 && rest.kind !== "parquet" ? others : { ...others, fields: kept }) as ReaderSpec;
}

/** The same of a writer. */
export function fileWriter(writer: WriterSpec): WriterSpec {
  const { folders, ...rest } = writer;
  if (folders === undefined) return writer;
  const isInFile = (name: string): boolean => !folders.names.includes(name);
  if (rest.kind === "csv" && rest.columns !== undefined)
    return { ...rest, columns: rest.columns.filter(isInFile) };
  if (rest.kind === "parquet" && rest.fields !== undefined) {
    return { ...rest, fields: rest.fields.filter(({ name }) => isInFile(name)) };
  }
  return rest as WriterSpec;
}

/** Adds the columns to the rows of files. */
export class FolderColumns {
  readonly #columns: readonly Column[];
  #path = "";
  #values: Readonly<Record<string, unknown>> = {};

  constructor({ folders, ...reader }: ReaderSpec) {
    const fields = "fields" in reader ? ((reader.fields ?? []) as readonly Column[]) : [];
    this.#columns = (folders?.names ?? []).map(
      (name) => fields.find((field) => field.name === name) ?? { name, type: "string", isOptional: true },
    );
  }

  /** @throws `RECORD_MALFORMED` for a file that is not in such folders. */
  added(batch: RecordBatch): RecordBatch {
    const { path, malformed, inputBytes } = batch;
    if (path !== this.#path) this.#values = this.#valuesOf(path);
    this.#path = path;
    const values = this.#values;
    const records = batch.records.map((row) => ({ ...(row as object), ...values }));
    const offsetOf = (index: number): number => batch.offsetOf(index);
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
        if (text === undefined) throw problem(`none is named ${column.name}=…`);
        return [column.name, valueOfText(text, column, problem)];
      }),
    );
  }
}

function valueOfText(
  text: string | null,
  column: Column,
  problem: (reason: string) => FanfoldError,
): unknown {
  if (text === null) {
    if (column.isOptional) return undefined;
    throw problem(`it has no value of "${column.name}": declare it as "${column.type}?"`);
  }
  if ("elements" in column)
    throw problem(`"${column.name}" is declared as a list, and a folder's name has one value`);
  const { type } = column;
  if (type === "any") return text;
  if (type === "bytes") return Buffer.from(text);
  if (type !== "date" && type !== "timestamp") return cellValue(text, { ...column, type }, {}, problem);
  const date = folderDate(text);
  if (Number.isNaN(date.getTime())) throw problem(`${column.name}=${text} is not a date such as 2026-12-21`);
  if (type === "date" && !isWholeDay(date))
    throw problem(`${column.name}=${text} has a time of day: declare it as "timestamp"`);
  return date;
}
