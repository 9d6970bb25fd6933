/** Makes the records of typed tables (Parquet, Arrow, Avro): finds the declared columns in a file, and converts and checks their values. */

import {
  type ColumnSpec,
  FanfoldError,
  type FieldPath,
  isErrorObject,
  isExactTime,
  type Warn,
  withStoredIntegers,
} from "@fanfold/job";
import { type RecordBatch, rowsOf } from "@fanfold/records";
import { inputName } from "@fanfold/stores";
import type { AsText, Conversion } from "../values/stored-values.js";
import { AbsentParts } from "./absent-parts.js";
import { ColumnNames } from "./column-names.js";
import { absentToWarnOf, seenColumns } from "./optional-columns.js";
import { objectMaker, type RecordMaker } from "./record-makers.js";
import type { StoredPart } from "./stored-parts.js";
import { type BulkConversion, ColumnsBatch, type StoredCells, TableColumn } from "./table-columns.js";
import type { TableSpec } from "./table-schema.js";

/** The rows per batch. Larger batches would only keep garbage alive longer. */
export const batchRows = 512;

export interface StoredType {
  /** The declared type that can read all its values, without a trailing `?`. */
  readonly declared: string;
  /** A more exact type than `any`, if the column has one. */
  readonly nested?: Omit<StoredPart, "name"> | undefined;
  /** Set for the null type, which a column gets in a file where it has no value. */
  readonly isNull?: boolean;
  /** False only if the file's metadata proves that there are no nulls. */
  readonly hasNulls: boolean;
  /** Whether a 64-bit integer in it is too large for a number; undefined if the file's metadata does not tell. */
  readonly hasLargeIntegers?: boolean | undefined;
}

/** A column as it is stored in a file. */
export interface StoredColumn {
  readonly name: string;
  /** Whether the column, or a nested part of it, has decimals, which are read as strings. */
  readonly hasDecimals: boolean;
  /** Whether its values are numbers or bigints, depending on their size. */
  readonly isInt64: boolean;
  type(): StoredType;
  /**
   * Returns the conversion of the column's values. It is called only for columns that are read. `asText`
   * gives times as text.
   */
  conversion(asText: AsText, declared?: ColumnSpec["type"]): Conversion;
  /**
   * Returns a conversion for many values at once, if there is one. `field` is undefined for an undeclared
   * column.
   */
  bulk?(field: ColumnSpec | undefined): BulkConversion | undefined;
  /** Whether the file's metadata proves that every value of this column matches the field. */
  isValid?(field: ColumnSpec | undefined): boolean;
}

export interface StoredTable {
  readonly path: string;
  readonly columns: readonly StoredColumn[];
  readonly hasRows: boolean;
  /** The fields that records need. Default: all. */
  readonly reads?: readonly string[] | undefined;
}

interface BatchPlace {
  readonly from: number;
  readonly to: number;
  /** Set if the batch contains only the rows with these numbers. */
  readonly numbers?: readonly number[] | undefined;
  readonly inputBytes: number;
}

export class TableRows {
  /** All columns of the file. */
  readonly names: ColumnNames;
  readonly #stored: readonly StoredColumn[];
  readonly #spec: TableSpec;
  readonly #path: string;
  readonly #columns: readonly TableColumn[];
  readonly #isPruned: boolean;
  readonly #isRead: (name: string) => boolean;
  #make: RecordMaker | undefined;

  /** @throws `RECORD_MALFORMED` if the file lacks a required column */
  constructor(spec: TableSpec, table: StoredTable, warn: Warn) {
    this.#stored = table.columns;
    this.#spec = spec;
    this.#path = table.path;
    this.names = new ColumnNames(table.columns.map(({ name }) => name));
    // A large integer does no harm in a guessed column that no step uses.
    const fields = spec.fields?.map((field) =>
      table.reads?.includes(field.name) === false ? withStoredIntegers(field) : field,
    );
    const all = fields === undefined ? this.#all(table, warn) : this.#declared(fields, table, warn);
    // If a requested field is not in the file, rows keep all fields, so that the error can list them.
    const reads = table.reads?.every((name) => all.some((column) => column.name === name))
      ? table.reads
      : undefined;
    this.#isPruned = reads !== undefined;
    this.#isRead = (name) => reads?.includes(name) ?? true;
    // A column that no step uses is still read if one of its values could make a record malformed.
    this.#columns = all.filter(
      ({ name, index }, place) =>
        this.#isRead(name) || table.columns[index]?.isValid?.(fields?.[place]) !== true,
    );
  }

  /** The columns of the file that must be read, by index. */
  get wanted(): readonly number[] {
    return this.#columns.flatMap(({ index }) => (index < 0 ? [] : index));
  }

  /** Returns the paths within a column that must be read, given those that records need. */
  pathsWithin(name: string, paths: readonly FieldPath[] | undefined): readonly FieldPath[] {
    const own = this.#isPruned
      ? paths?.filter(([first]) => first === name).map((path) => path.slice(1))
      : undefined;
    if (own !== undefined && own.length > 0) return own;
    // A column that is read only to be checked needs no field in particular.
    return this.#isRead(name) ? [[]] : [[""]];
  }

  /** The types of all columns of the file. */
  get types(): readonly StoredType[] {
    return this.#stored.map((column) => column.type());
  }

  /** A text for the user that says how many columns are read. */
  get description(): string {
    const { fields } = this.#spec;
    return `${fields === undefined ? "" : `${fields.length} of `}${this.names.names.length} columns`;
  }

  /**
   * Returns the batch of the file's rows from `from` to `to`. `cellsOf` returns the values of those rows in
   * one of the `wanted` columns.
   *
   * @throws `RECORD_MALFORMED`, unless `skipsMalformed` is set, in which case the batch lists the malformed rows
   */
  rows(
    cellsOf: (index: number) => StoredCells,
    { from, to, numbers, inputBytes }: BatchPlace,
    skipsMalformed: boolean,
  ): RecordBatch {
    const [path, count] = [this.#path, numbers?.length ?? to - from];
    const numberOf = (row: number): number => numbers?.[row] ?? from + row;
    const malformed = new Map<number, FanfoldError>();
    const all = this.#columns.map((column) =>
      column.of(column.index < 0 ? { values: [] } : cellsOf(column.index), count, (row, error) => {
        const problem = this.#malformed(column, numberOf(row), error);
        if (!skipsMalformed) throw problem;
        malformed.set(row, problem);
      }),
    );
    const columns = { count, columns: all.filter(({ name }) => this.#isRead(name)) };
    if (malformed.size === 0) return new ColumnsBatch({ path, inputBytes, offsetOf: numberOf }, columns);
    const records = rowsOf(columns);
    const rows = records.flatMap((_, row) => (malformed.has(row) ? [] : row));
    return {
      path,
      inputBytes,
      records: rows.map((row) => records[row]),
      offsetOf: (index) => numberOf(rows[index]!),
      malformed: [...malformed.values()],
    };
  }

  /** Returns one record, for a format that stores rows. @throws the error that `problem` creates */
  record(
    stored: unknown,
    cellOf: (stored: unknown, index: number) => unknown,
    problem: (reason: string) => FanfoldError,
  ): unknown {
    this.#make ??= objectMaker(this.#columns);
    const values: unknown[] = [];
    try {
      for (const column of this.#columns)
        values.push(column.valueFor(column.index < 0 ? undefined : cellOf(stored, column.index)));
    } catch (error) {
      throw problem(`the column "${this.#columns[values.length]!.name}" ${(error as Error).message}`);
    }
    return this.#make(values);
  }

  #all({ columns, hasRows }: StoredTable, warn: Warn): readonly TableColumn[] {
    const { kind } = this.#spec;
    // The job's functions may need fields that nobody has declared.
    if (hasRows) absentToWarnOf(warn, seenColumns([], this.names.names, []));
    const decimals = columns.filter(({ hasDecimals }) => hasDecimals).map(({ name }) => name);
    if (decimals.length > 0) {
      const advice = `declare them, as in ${kind}({ fields: { ${JSON.stringify(decimals[0])}: "number" } }), or as "string" to keep all digits`;
      warn({
        code: "READ_AS_TEXT",
        topic: "decimals",
        text: `the decimals of ${new ColumnNames(decimals)} are read as strings, so + joins them and "10" sorts before "9"; ${advice}`,
      });
    }
    return columns.map((column, index) => {
      const { name, isInt64 } = column;
      const conversion = column.conversion(false);
      const own = isInt64 ? withMixWarning(conversion!, { name, kind }, warn) : conversion;
      return new TableColumn({ name, index }, own, column.bulk?.(undefined));
    });
  }

  #declared(
    fields: readonly ColumnSpec[],
    { path, columns, hasRows, reads }: StoredTable,
    warn: Warn,
  ): readonly TableColumn[] {
    const { names } = this;
    const absent = fields.filter(({ name }) => names.indexOf(name) < 0);
    const needed = absent.find(({ isOptional }) => !isOptional);
    if (needed !== undefined) {
      const message = `${inputName(path)} has no column "${needed.name}", but ${names}; declare it with "?" if files may lack it`;
      throw new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
    }
    for (const name of hasRows ? absentToWarnOf(warn, seenColumns(fields, names.names, absent)) : [])
      if (!("guessed" in this.#spec) || reads?.includes(name) !== false)
        warn({
          code: "COLUMN_MISSING",
          topic: `fields "${name}"`,
          text: `there is no column "${name}"; the columns are ${names}; correct its name, or declare both names if it was renamed`,
        });
    const parts = new AbsentParts(hasRows ? fields : []);
    for (const field of fields)
      if (parts.isOpen && field.nested !== undefined)
        parts.seeType(field, columns[names.indexOf(field.name)]?.type().nested);
    const problems = parts.problems(warn);
    if (problems.length > 0)
      warn({
        code: "COLUMN_MISSING",
        topic: "parts",
        text: `there is ${problems.join("; and ")}; correct the name in the declaration`,
      });
    return fields.map((field) => {
      const index = names.indexOf(field.name);
      const stored = columns[index];
      const asText = field.nested === undefined ? field.type === "string" || isExactTime(field.type) : "deep";
      const conversion = stored?.conversion(asText, field.type);
      return new TableColumn({ name: field.name, index, field }, conversion, stored?.bulk?.(field));
    });
  }

  #malformed({ name }: TableColumn, row: number, error: unknown): FanfoldError {
    const reason = isErrorObject(error) ? error.message : String(error);
    const message = `row ${row + 1} of ${inputName(this.#path)}: the column "${name}" ${reason}`;
    return new FanfoldError("RECORD_MALFORMED", message, { details: { path: this.#path, offset: row } });
  }
}

export function tableBigintAdvice({ kind, fields }: TableSpec): string | undefined {
  return fields === undefined
    ? `declare the column as "bigint" in ${kind}({ fields }) to get one type in all rows`
    : undefined;
}

/**
 * Wraps a conversion so that it warns at the first bigint. The type is not changed, because other files of
 * the table may have only numbers, and their keys must still match.
 */
function withMixWarning(
  conversion: (raw: unknown) => unknown,
  { name, kind }: { readonly name: string; readonly kind: string },
  warn: Warn,
): Conversion {
  let hasWarned = false;
  const column = JSON.stringify(name);
  return (raw) => {
    const value = conversion(raw);
    if (hasWarned || typeof value !== "bigint") return value;
    hasWarned = true;
    warn({
      code: "DATA_UNUSUAL",
      topic: "bigints",
      text: `the column ${column} gives bigints from 2^53 on and numbers below, which + cannot add; for one type, declare it: ${kind}({ fields: { ${column}: "bigint" } })`,
    });
    return value;
  };
}
