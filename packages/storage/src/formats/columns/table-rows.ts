/** Makes the records of typed tables (Parquet, Arrow): finds the declared columns in a file, and converts and checks their values. */

import type { RecordBatch } from "@fanfold/dataflow";
import { type ColumnSpec, FanfoldError } from "@fanfold/job";
import { inputName } from "../../bytes/standard-input.js";
import type { Warn } from "../reader-warning.js";
import { ColumnNames } from "./column-names.js";
import { fieldValue } from "./declared-values.js";
import type { ColumnsMaker } from "./record-makers.js";
import { columnsMaker } from "./record-makers.js";
import type { Conversion } from "./stored-values.js";
import { converted } from "./stored-values.js";
import type { TableSpec } from "./table-sink.js";

/** Rows that are made at once; more would only be garbage that lives longer. */
export const batchRows = 512;

/** A column as a file has it. */
export interface StoredColumn {
  readonly name: string;
  /** Whether it, or a part of it, has decimals, which are read as strings. */
  readonly hasDecimals: boolean;
  /** Whether its values are numbers or bigints, depending on their size. */
  readonly isInt64: boolean;
  /** Is called only for columns that are read. `asText` keeps all digits of times. */
  conversion(asText: boolean): Conversion;
}

export interface StoredTable {
  readonly path: string;
  readonly columns: readonly StoredColumn[];
  readonly hasRows: boolean;
}

/** A column of the records. */
interface Column {
  readonly name: string;
  /** In the file; -1 if it has no such column. */
  readonly index: number;
  readonly conversion: Conversion;
  readonly field: ColumnSpec | undefined;
}

export class TableRows {
  /** All columns of the file. */
  readonly names: ColumnNames;
  readonly #spec: TableSpec;
  readonly #path: string;
  readonly #columns: readonly Column[];
  readonly #append: ColumnsMaker;

  /** @throws `RECORD_MALFORMED` if the file lacks a required column */
  constructor(spec: TableSpec, table: StoredTable, warn: Warn) {
    this.#spec = spec;
    this.#path = table.path;
    this.names = new ColumnNames(table.columns.map(({ name }) => name));
    this.#columns =
      spec.fields === undefined ? this.#all(table, warn) : this.#declared(spec.fields, table, warn);
    // As for texts, the values are taken as they are.
    const fields = this.#columns.map(({ name }) => ({ name, type: "string" as const, isOptional: true }));
    this.#append = columnsMaker(fields, "object");
  }

  /** The columns of the file that must be read, by index. */
  get wanted(): readonly number[] {
    return this.#columns.flatMap(({ index }) => (index < 0 ? [] : index));
  }

  /** Says how many columns are read. */
  get description(): string {
    const { fields } = this.#spec;
    return `${fields === undefined ? "" : `${fields.length} of `}${this.names.names.length} columns`;
  }

  /**
   * Makes the rows that have the numbers from `from` to `to` in the file. `valuesOf` returns their stored values in a wanted column.
   *
   * @throws `RECORD_MALFORMED`, unless `keepsGoing`: then the batch names such rows.
   */
  rows(
    valuesOf: (index: number) => ArrayLike<unknown> | undefined,
    { from, to }: { readonly from: number; readonly to: number },
    keepsGoing: boolean,
  ): Omit<RecordBatch, "inputBytes"> {
    const malformed = new Map<number, FanfoldError>();
    const cells = this.#columns.map((column) => {
      const source = column.index < 0 ? undefined : valuesOf(column.index);
      const values: unknown[] = [];
      for (let row = from; row < to; row += 1) {
        try {
          values.push(valueIn(source?.[row - from], column));
        } catch (error) {
          const problem = this.#malformed(column, row, error);
          if (!keepsGoing) throw problem;
          malformed.set(row, problem);
          values.push(undefined);
        }
      }
      return values;
    });
    const all: unknown[] = [];
    this.#append(cells, to - from, all);
    if (malformed.size === 0) return { path: this.#path, records: all, offsetOf: (index) => from + index };
    const rows = all.flatMap((_, index) => (malformed.has(from + index) ? [] : from + index));
    return {
      path: this.#path,
      records: rows.map((row) => all[row - from]),
      offsetOf: (index) => rows[index]!,
      malformed: [...malformed.values()],
    };
  }

  #all({ columns }: StoredTable, warn: Warn): readonly Column[] {
    const { kind } = this.#spec;
    const decimals = columns.filter(({ hasDecimals }) => hasDecimals).map(({ name }) => name);
    if (decimals.length > 0) {
      const advice = `declare them, as in ${kind}({ fields: { ${JSON.stringify(decimals[0])}: "number" } }), or as "string" to keep all digits`;
      warn(
        "decimals",
        `the decimals of ${new ColumnNames(decimals)} are read as strings, so + joins them and "10" sorts before "9"; ${advice}`,
      );
    }
    return columns.map((column, index) => {
      const { name, isInt64 } = column;
      const conversion = column.conversion(false);
      return {
        name,
        index,
        field: undefined,
        conversion: isInt64 ? withMixWarning(conversion!, { name, kind }, warn) : conversion,
      };
    });
  }

  #declared(
    fields: readonly ColumnSpec[],
    { path, columns, hasRows }: StoredTable,
    warn: Warn,
  ): readonly Column[] {
    const { names } = this;
    const absent = fields.filter(({ name }) => names.indexOf(name) < 0);
    const needed = absent.find(({ isOptional }) => !isOptional);
    if (needed !== undefined) {
      const message = `${inputName(path)} has no column "${needed.name}", but ${names}; declare it with "?" if files may lack it`;
      throw new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
    }
    if (absent.length > 0 && hasRows) {
      const which = absent.map(({ name }) => `"${name}"`).join(" or ");
      warn("fields", `undefined in all rows: there is no column ${which}; the columns are ${names}`);
    }
    return fields.map((field) => {
      const index = names.indexOf(field.name);
      return {
        name: field.name,
        index,
        field,
        conversion: columns[index]?.conversion(field.type === "string"),
      };
    });
  }

  #malformed({ name }: Column, row: number, error: unknown): FanfoldError {
    const reason = error instanceof Error ? error.message : String(error);
    const message = `row ${row + 1} of ${inputName(this.#path)}: the column "${name}" ${reason}`;
    return new FanfoldError("RECORD_MALFORMED", message, { details: { path: this.#path, offset: row } });
  }
}

/** @throws what is wrong with the value. */
function valueIn(raw: unknown, { conversion, field }: Column): unknown {
  const value = converted(conversion, raw);
  return field === undefined ? value : fieldValue(value, field);
}

export function tableBigintAdvice({ kind, fields }: TableSpec): string | undefined {
  return fields === undefined
    ? `declare the column as "bigint" in ${kind}({ fields }) to get one type in all rows`
    : undefined;
}

/** A warning and no change of type: other files of the table may have only numbers, and their keys must go on matching. */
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
    warn(
      "bigints",
      `the column ${column} gives bigints from 2^53 on and numbers below, which cannot be added or sorted together; declare it: ${kind}({ fields: { ${column}: "bigint" } })`,
    );
    return value;
  };
}
