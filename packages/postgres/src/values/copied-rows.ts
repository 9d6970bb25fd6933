/** Converts a job's rows to the columns and lines of one COPY. */

import { PostgresError } from "../server/server-options.js";
import { columnText, type TableColumn } from "./column-texts.js";
import { encodedColumn } from "./copy-text.js";

export type PostgresRow = Readonly<Record<string, unknown>> | readonly unknown[];

export interface Table {
  readonly name: string;
  /** The columns that can be written. */
  readonly columns: readonly TableColumn[];
  /**
   * If set, columns that the rows lack must not be written. The text gives the reason in error messages, such
   * as "is kept by an upsert". If unset, this restriction applies only to columns with a default.
   */
  readonly whyOnlyGiven?: string | undefined;
}

const chunkChars: number = 64 * 1024;

/** Returns the column with this name. @throws `PostgresError` if the table lacks it */
export function columnOf({ name, columns }: Table, column: string): TableColumn {
  const found = columns.find((each) => each.name === column);
  if (found !== undefined) return found;
  const names = columns.map((each) => each.name).join(", ");
  throw new PostgresError(`the table ${name} has no column ${column}; its columns: ${names}`);
}

export class CopiedRows {
  /**
   * The columns to write. If the caller names none, they are the fields of the first row, plus the columns
   * that have no default. A column without a default is written as null if a row lacks it.
   */
  readonly columns: readonly TableColumn[];
  readonly #table: Table;
  readonly #areNamed: boolean;
  readonly #names: ReadonlySet<string>;
  /** The columns that every row must have, because COPY cannot use a default for only some rows. */
  readonly #needed: readonly TableColumn[];

  constructor(table: Table, named: readonly string[] | undefined, first: PostgresRow) {
    this.#table = table;
    this.#areNamed = named !== undefined;
    this.columns = named?.map((name) => columnOf(table, name)) ?? columnsFor(first, table);
    if (this.columns.length === 0)
      throw new PostgresError(`the first row for ${table.name} has none of its columns`);
    this.#names = new Set(this.columns.map(({ name }) => name));
    this.#needed = named === undefined ? this.columns.filter((column) => isOnlyGiven(column, table)) : [];
  }

  /** Yields many lines at a time. @throws `PostgresError` with the number of a row that does not fit */
  *lines(rows: Iterable<PostgresRow>): Generator<Buffer> {
    let number = 0;
    let text = "";
    for (const row of rows) {
      number += 1;
      try {
        text += this.#line(row);
      } catch (error) {
        throw new PostgresError(`row ${number} for ${this.#table.name}: ${(error as Error).message}`);
      }
      if (text.length < chunkChars) continue;
      yield Buffer.from(text);
      text = "";
    }
    if (text !== "") yield Buffer.from(text);
  }

  #line(row: PostgresRow): string {
    const { columns } = this;
    const cells = isTuple(row) ? row : this.#cellsOf(row);
    if (cells.length !== columns.length)
      throw new PostgresError(`it has ${cells.length} elements for ${columns.length} columns`);
    return `${cells.map((cell, index) => encodedColumn(columnText(cell, columns[index]!))).join("\t")}\n`;
  }

  #cellsOf(row: Readonly<Record<string, unknown>>): readonly unknown[] {
    for (const field in row) if (!this.#names.has(field)) throw this.#notCopied(columnOf(this.#table, field));
    for (const column of this.#needed)
      if (!Object.hasOwn(row, column.name)) throw inSomeRows(column, this.#table, "gave it");
    return this.columns.map(({ name }) =>
      name in Object.prototype && !Object.hasOwn(row, name) ? null : row[name],
    );
  }

  #notCopied(column: TableColumn): PostgresError {
    if (this.#areNamed)
      return new PostgresError(`it has the field ${column.name}, which "columns" does not list`);
    return inSomeRows(column, this.#table, "left it out");
  }
}

function columnsFor(row: PostgresRow, table: Table): readonly TableColumn[] {
  if (isTuple(row))
    throw new PostgresError('a row is an array: list the columns for its elements in "columns"');
  return table.columns.filter((column) => !isOnlyGiven(column, table) || Object.hasOwn(row, column.name));
}

function isOnlyGiven({ hasDefault }: TableColumn, { whyOnlyGiven }: Table): boolean {
  return hasDefault || whyOnlyGiven !== undefined;
}

/** @throws `PostgresError` if the value is neither an object nor an array */
function isTuple(row: PostgresRow): row is readonly unknown[] {
  if (Array.isArray(row)) return true;
  // A Map, a Date or a promise has no fields, and would become a row of nulls.
  const tag = Object.prototype.toString.call(row).slice("[object ".length, -1);
  if (tag !== "Object") throw new PostgresError(`a row must be an object or an array, not of type ${tag}`);
  return false;
}

function inSomeRows(
  { name }: TableColumn,
  { whyOnlyGiven = "has a default" }: Table,
  what: string,
): PostgresError {
  return new PostgresError(
    `the column ${name} ${whyOnlyGiven}, and the first row ${what}: give it in all rows or in none, or list the columns in "columns"`,
  );
}
