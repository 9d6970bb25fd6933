/**
 * Lets a table format with a transaction log, such as Delta Lake, decide which columns and rows one of its
 * Parquet files has.
 */
import { Utf8Texts } from "@fanfold/records";
import type { FileMetaData, SchemaElement, SchemaTree } from "hyparquet";
import type { ColumnType } from "../columns/column-types.js";
import type { StoredCells } from "../columns/table-columns.js";
import type { StoredColumn, StoredType } from "../columns/table-rows.js";
import { converted } from "../values/stored-values.js";
import { schemaOf } from "./parquet-schema.js";

export interface FileView {
  /** Returns the table's columns, given all elements of the file's schema. No two may name one stored column, whose structs are converted in place. */
  columns(schema: readonly SchemaElement[]): readonly ViewColumn[];
  /** Returns whether the row with this number in the file is deleted. */
  readonly isDeleted?: ((row: number) => boolean) | undefined;
}

export type ViewColumn =
  /** A column of the file under another name. If the file lacks it, all values are null. */
  | {
      readonly name: string;
      readonly stored: string | undefined;
      readonly reshape?: ((value: unknown) => unknown) | undefined;
      /** The type of the values that `reshape` returns. The file may have other names for their parts. */
      readonly reshaped?: StoredType["nested"];
      /** The leaves whose annotation differs from the table's type, each with the element by which it is read. */
      readonly retyped?: ReadonlyMap<SchemaElement, SchemaElement>;
    }
  | ({ readonly name: string } & Constant);

/** A value that all rows share, as a page of that type would store it. For null, `values` is empty. */
export interface Constant {
  readonly type: ColumnType;
  readonly values: ArrayLike<unknown>;
}

/** A column and the source of its values: a column of the file (`tree`) or a function (`cells`). */
export interface SourcedColumn extends StoredColumn {
  readonly tree?: SchemaTree;
  cells?(from: number, to: number): StoredCells;
}

/** Returns a footer whose leaves have the table's types. The given one may be cached, so it is not changed. */
export function retypedFooter(footer: FileMetaData, view: FileView | undefined): FileMetaData {
  const columns = view?.columns(footer.schema) ?? [];
  const retyped = new Map(columns.flatMap((each) => ("stored" in each ? [...(each.retyped ?? [])] : [])));
  if (retyped.size === 0) return footer;
  return { ...footer, schema: footer.schema.map((element) => retyped.get(element) ?? element) };
}

/**
 * Returns the table's columns, each with the source of its values.
 * @param columnOf describes a column that is not in the file
 */
export function viewedColumns(
  wanted: readonly ViewColumn[],
  stored: readonly SourcedColumn[],
  columnOf: (tree: SchemaTree) => StoredColumn,
): readonly SourcedColumn[] {
  const constant = (name: string, { type, values }: Constant): SourcedColumn => ({
    ...columnOf({ element: schemaOf(name, type)[0]!, children: [], count: 1, path: [name] }),
    isValid: () => false,
    cells: (from, to) => ({
      values,
      indices: new Int32Array(to - from),
      hasNulls: values.length === 0,
      isDictionary: true,
    }),
  });
  const inFile = stored.filter(({ tree }) => tree !== undefined);
  return wanted.map((column) => {
    if ("values" in column) return constant(column.name, column);
    const { name, reshape, reshaped } = column;
    const found =
      inFile.find((each) => each.name === column.stored) ??
      inFile.find((each) => each.name.toLowerCase() === column.stored?.toLowerCase());
    if (found === undefined) return constant(name, { type: { kind: "nothing" }, values: [] });
    if (reshape === undefined) return { ...found, name };
    const conversion: StoredColumn["conversion"] = (asText) => {
      const own = found.conversion(asText);
      return (raw) => reshape(converted(own, raw));
    };
    return { ...found, name, conversion, type: () => ({ ...found.type(), nested: reshaped }) };
  });
}

/** Returns the numbers of the rows from `from` to `to` that are not deleted; undefined if that is all of them. */
export function keptRows({ isDeleted }: FileView, from: number, to: number): readonly number[] | undefined {
  if (isDeleted === undefined) return undefined;
  const kept: number[] = [];
  for (let row = from; row < to; row += 1) if (!isDeleted(row)) kept.push(row);
  return kept.length === to - from ? undefined : kept;
}

/** Returns the cells of some rows, given those of all rows from `from` on. */
export function cellsOfRows(cells: StoredCells, rows: readonly number[], from: number): StoredCells {
  const { values, indices } = cells;
  if (indices !== undefined) return { ...cells, indices: picked(indices, rows, from) };
  if (values instanceof Utf8Texts) {
    const { bounds, bytes, isAscii } = values;
    const pairs = picked(new BigInt64Array(bounds.slice(0, 2 * values.length).buffer), rows, from);
    return { values: new Utf8Texts(bytes, new Int32Array(pairs.buffer), { isAscii }) };
  }
  if (ArrayBuffer.isView(values)) return { values: picked(values as unknown as Int32Array, rows, from) };
  return { values: rows.map((row) => values[row - from]) };
}

/** Copies whole runs of rows, because few are deleted as a rule, and no value is boxed that way. */
function picked<T extends Int32Array | BigInt64Array>(values: T, rows: readonly number[], from: number): T {
  const result = new (values.constructor as new (length: number) => T)(rows.length);
  for (let start = 0, end = 1; start < rows.length; start = end++) {
    while (end < rows.length && rows[end] === rows[end - 1]! + 1) end += 1;
    result.set(values.subarray(rows[start]! - from, rows[end - 1]! + 1 - from) as never, start);
  }
  return result;
}
