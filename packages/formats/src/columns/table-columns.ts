/** Converts the stored values of one column of a typed table (Parquet, Arrow) to those of records. */

import type { ColumnSpec } from "@fanfold/job";
import type { Column, ColumnBatch, RecordBatch } from "@fanfold/records";
import { rowsOf, Utf8Texts } from "@fanfold/records";
import { fieldValue } from "../values/declared-values.js";
import { type Conversion, converted } from "../values/stored-values.js";

/** The stored values of some rows. */
export interface StoredCells {
  readonly values: ArrayLike<unknown> | Utf8Texts;
  /**
   * The index in `values` of each row's value. An index just past the end means null. If absent, row `i` has value
   * `i`, which may be null.
   */
  readonly indices?: Int32Array | undefined;
  /** Whether an index may stand for null. */
  readonly hasNulls?: boolean;
  /** Whether many rows share each value, and `values` is never changed; see `Column`. */
  readonly isDictionary?: boolean;
}

/** Converts many values at once and checks them against the declared type. */
export interface BulkConversion {
  readonly holds: "scalars" | "times" | "days";
  /** Set if strings are returned unchanged. */
  readonly keepsTexts?: true;
  /** Returns `undefined` if any value must take the slow path. */
  convert(stored: ArrayLike<unknown>): ArrayLike<unknown> | undefined;
}

export class TableColumn {
  readonly name: string;
  /** The column's index in the file; -1 if the file lacks it. */
  readonly index: number;
  readonly #field: ColumnSpec | undefined;
  readonly #conversion: Conversion;
  readonly #bulk: BulkConversion | undefined;
  /**
   * The page or dictionary that was converted last. `result` is undefined if rows cannot share its values.
   */
  #last:
    | { readonly stored: unknown; readonly result: Pick<Column, "values" | "holds"> | undefined }
    | undefined;
  /** The last texts that had to become strings. Many batches have the same dictionary. */
  #strings: { readonly texts: Utf8Texts; readonly strings: readonly string[] } | undefined;

  constructor(
    { name, index, field }: { readonly name: string; readonly index: number; readonly field?: ColumnSpec },
    conversion: Conversion,
    bulk: BulkConversion | undefined,
  ) {
    this.name = name;
    this.index = index;
    this.#field = field;
    this.#conversion = conversion;
    this.#bulk = bulk;
  }

  /** Returns the column of `count` rows. `onError` is called for each row whose value is not as declared. */
  of(cells: StoredCells, count: number, onError: (row: number, error: unknown) => void): Column {
    const { name } = this;
    const { values: given, indices, isDictionary = false } = cells;
    const isComplete =
      this.#field?.isOptional !== false || !cells.hasNulls || !indices?.includes(given.length);
    const hasNulls = this.#field === undefined;
    if (given instanceof Utf8Texts && isComplete && this.#bulk?.keepsTexts === true)
      return { name, values: given, holds: "texts", indices, isDictionary, hasNulls };
    const stored = given instanceof Utf8Texts ? this.#stringsOf(given) : given;
    const shared = indices !== undefined && isComplete ? this.#shared(stored) : undefined;
    if (shared !== undefined) return { name, ...shared, indices, isDictionary, hasNulls };
    const values: unknown[] = [];
    for (let row = 0; row < count; row += 1) {
      try {
        values.push(this.valueFor(stored[indices === undefined ? row : indices[row]!]));
      } catch (error) {
        onError(row, error);
        values.push(undefined);
      }
    }
    return { name, values, holds: "any" };
  }

  #stringsOf(texts: Utf8Texts): readonly string[] {
    if (this.#strings?.texts !== texts) this.#strings = { texts, strings: texts.toArray() };
    return this.#strings.strings;
  }

  #shared(stored: ArrayLike<unknown>): Pick<Column, "values" | "holds"> | undefined {
    if (this.#last?.stored !== stored) {
      const bulk = this.#bulk?.convert(stored);
      const values = bulk ?? this.#scalarsOf(stored);
      this.#last = { stored, result: values && { values, holds: bulk ? this.#bulk!.holds : "scalars" } };
    }
    return this.#last.result;
  }

  /**
   * Converts values so that rows can share them. Returns `undefined` if one is an object, which each row must
   * own, or is invalid, which is an error only if a row uses it.
   */
  #scalarsOf(stored: ArrayLike<unknown>): readonly unknown[] | undefined {
    const values: unknown[] = [];
    try {
      for (let i = 0; i < stored.length; i += 1) {
        const value = this.valueFor(stored[i]);
        if (typeof value === "object") return undefined;
        values.push(value);
      }
    } catch {
      return undefined;
    }
    return values;
  }

  /** Converts one stored value. @throws if it does not match the declared type */
  valueFor(raw: unknown): unknown {
    const value = converted(this.#conversion, raw);
    return this.#field === undefined ? value : fieldValue(value, this.#field);
  }
}

/** A batch that holds columns, and creates records from them only on demand. */
export class ColumnsBatch implements RecordBatch {
  readonly path: string;
  readonly inputBytes: number;
  readonly columns: ColumnBatch;
  readonly offsetOf: RecordBatch["offsetOf"];
  #records: readonly unknown[] | undefined;

  constructor({ path, inputBytes, offsetOf }: Omit<RecordBatch, "records">, columns: ColumnBatch) {
    this.path = path;
    this.inputBytes = inputBytes;
    this.offsetOf = offsetOf;
    this.columns = columns;
  }

  get records(): readonly unknown[] {
    this.#records ??= rowsOf(this.columns);
    return this.#records;
  }
}
