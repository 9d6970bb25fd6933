/** Records as columns. A reader decodes each distinct value once, and a row is made only when a step needs it. */
import { dayAt, generated, literalCode, timeAt } from "@fanfold/job";
import { Utf8Texts } from "./codec/utf8-texts.js";

export interface Column {
  readonly name: string;
  readonly values: ArrayLike<unknown> | Utf8Texts;
  /** The index in `values` of each row's value. An index just past the end means a missing value. If absent, row `i` has value `i`. */
  readonly indices?: Int32Array | undefined;
  /**
   * The type of the values. `scalars`: primitives. `times`: results of `columnTimeOf`, from which each row gets its own
   * `Date`. `days`: the same for `dayAt`. `texts`: strings kept as bytes, in an `Utf8Texts`. `any`: values that may be objects.
   */
  readonly holds: "scalars" | "times" | "days" | "texts" | "any";
  /** Whether a missing value is read as `null` instead of `undefined`. */
  readonly hasNulls?: boolean;
  /**
   * Set if the column is dictionary-encoded: many rows share each value, and the array `values` is never
   * changed.
   */
  readonly isDictionary?: boolean;
}

export interface ColumnBatch {
  readonly count: number;
  readonly columns: readonly Column[];
}

/**
 * Returns a text that describes a batch's columns. Batches with the same text can be read by the same
 * generated code.
 */
export function layoutOf({ columns }: ColumnBatch): string {
  return JSON.stringify(
    columns.map(({ name, indices, holds, hasNulls, isDictionary }) => [
      name,
      !indices,
      holds,
      hasNulls,
      isDictionary,
    ]),
  );
}

/**
 * Returns the code that destructures the variable `columns`, and for each column the code of its value in row
 * `i`.
 */
export function columnsCode({ columns }: ColumnBatch): {
  readonly head: string;
  readonly cells: readonly string[];
  readonly places: readonly { readonly values: string; readonly index: string }[];
} {
  const variables = columns.map(
    (_, n) => `const values${n} = columns[${n}].values, indices${n} = columns[${n}].indices;`,
  );
  const places = columns.map(({ indices }, n) => ({
    values: `values${n}`,
    index: indices === undefined ? "i" : `indices${n}[i]`,
  }));
  const cells = columns.map((column, n) => valueCode(column, places[n]!));
  return { head: variables.join("\n"), cells, places };
}

/** Whether a column's numbers stand for dates. */
export function holdsDates(holds: Column["holds"] | undefined): holds is "times" | "days" {
  return holds === "times" || holds === "days";
}

/** The variables that the code of `valueCode` needs. */
export const valueMakers: Readonly<Record<string, unknown>> = { dayAt, timeAt };

/** Returns the code that reads a value, given the code of a column's `values` and of the index. */
export function valueCode(
  { holds, hasNulls }: Pick<Column, "holds" | "hasNulls">,
  { values, index }: { readonly values: string; readonly index: string },
): string {
  const stored = holds === "texts" ? `${values}.at(${index})` : `${values}[${index}]`;
  const value = holdsDates(holds)
    ? `(${stored} === undefined ? undefined : ${holds === "days" ? "dayAt" : "timeAt"}(${stored}))`
    : stored;
  return hasNulls === true ? `(${value} ?? null)` : value;
}

export type RowReader = (row: number) => unknown;
type ReaderMaker = (columns: readonly Column[]) => RowReader;

let last: { readonly layout: string; readonly make: ReaderMaker | undefined } | undefined;

/**
 * Returns a function that creates a row as an object or, with `isTuple`, as an array. V8 can leave the object
 * out if the row goes straight to a function that it inlines.
 */
export function rowReader(batch: ColumnBatch, isTuple = false): RowReader {
  const { columns } = batch;
  const layout = `${isTuple}${layoutOf(batch)}`;
  if (last?.layout !== layout) {
    const { head, cells } = columnsCode(batch);
    const row = isTuple ? `[${cells.join()}]` : literalCode(columns.map(({ name }, n) => [name, cells[n]!]));
    last = {
      layout,
      make: generated<ReaderMaker>(`return (columns) => { ${head} return (i) => (${row}); };`, valueMakers),
    };
  }
  if (last.make !== undefined) return last.make(columns);
  return (row) =>
    isTuple
      ? columns.map((column) => valueAt(column, row))
      : Object.fromEntries(columns.map((column) => [column.name, valueAt(column, row)]));
}

/** Returns all rows of `rowReader`. */
export function rowsOf(batch: ColumnBatch, isTuple = false): unknown[] {
  const read = rowReader(batch, isTuple);
  const rows: unknown[] = [];
  for (let row = 0; row < batch.count; row++) rows.push(read(row));
  return rows;
}

/** Returns what a column stores for a row: `undefined` if it is missing, and a time as a number. */
export function storedAt({ values, indices }: Column, row: number): unknown {
  const index = indices === undefined ? row : indices[row]!;
  // One read for all kinds of arrays would take V8's slowest way.
  if (Array.isArray(values)) return index < values.length ? values[index] : undefined;
  return ArrayBuffer.isView(values) || !(values instanceof Utf8Texts)
    ? (values as ArrayLike<unknown>)[index]
    : values.at(index);
}

export function valueAt(column: Column, row: number): unknown {
  const value = storedAt(column, row);
  const { holds, hasNulls } = column;
  if (value === undefined) return hasNulls === true ? null : undefined;
  return holds === "times" ? timeAt(value as number) : holds === "days" ? dayAt(value as number) : value;
}
