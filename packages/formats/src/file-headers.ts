/**
 * Compares the headers of an input's files. Differing headers suggest that the files have none, and that
 * their first data rows were mistaken for one.
 */
import type { ReaderSpec, Warn } from "@fanfold/job";
import type { ColumnNames } from "./columns/column-names.js";

interface FileHeader {
  readonly path: string;
  readonly columns: ColumnNames;
}

export class FileHeaders {
  readonly #reader: ReaderSpec;
  readonly #warn: Warn;
  #hasWarned = false;
  #first: FileHeader | undefined;

  constructor(reader: ReaderSpec, warn: Warn) {
    this.#warn = warn;
    this.#reader = reader;
  }

  /**
   * Warns once of a file whose columns differ from those of the first one. It is not an error, even among the parts of one output: each
   * task that writes `csv()` without `columns` takes its header from its own first row.
   */
  add(path: string, columns: ColumnNames): void {
    if (this.#hasWarned || this.#isTold(columns) || isOfNoRows(columns)) return;
    this.#first ??= { path, columns };
    const first = this.#first;
    if (!haveOthers(first.columns, columns) || !haveOthers(columns, first.columns)) return;
    const reason = `${path} begins with ${columns}, but ${first.path} with ${first.columns}; if these are data, name the columns: csv({ header: ["…"] }); if they are headers, use csv({ skip: 0 })`;
    this.#hasWarned = true;
    this.#warn({ code: "COLUMN_MISSING", text: `${this.#reader.kind}: ${reason}` });
  }

  /**
   * Whether the header can be trusted: the job's options give the names or the lines to skip, or the header
   * contains the name of a declared field.
   */
  #isTold(columns: ColumnNames): boolean {
    const reader = this.#reader;
    if (reader.kind !== "csv" || Array.isArray(reader.header) || reader.skip !== undefined) return true;
    return reader.fields?.some(({ name }) => columns.indexOf(name) >= 0) === true;
  }
}

/** Whether this is the header that `csv()` writes for a task without rows. */
function isOfNoRows({ names }: ColumnNames): boolean {
  return names.join() === "key,value";
}

/**
 * Whether `columns` has a name that `than` lacks. Callers test both directions, because a table that gains
 * columns over time is still one table.
 */
function haveOthers(columns: ColumnNames, than: ColumnNames): boolean {
  return columns.names.some((name) => than.indexOf(name) < 0);
}
