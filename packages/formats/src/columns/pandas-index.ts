/** pandas stores an index of evenly spaced integers only as a range, in the metadata of a Parquet or Arrow file. */
import type { StoredColumn } from "./table-rows.js";

export interface PandasIndex {
  /** The index as a column. Its stored values are the numbers of the rows in the file. */
  readonly column: StoredColumn;
  /**
   * The length of the range. Like pandas, readers must ignore the index in a file of a different length,
   * because the parts of a dataset inherit the range of the whole table.
   */
  readonly rows: number;
}

/**
 * Returns the pandas index if it is stored as a range, and has a name that no stored column has. `note` is
 * the file's metadata entry called "pandas".
 */
export function pandasIndexOf(
  note: string | undefined,
  stored: readonly StoredColumn[],
): PandasIndex | undefined {
  if (note === undefined) return undefined;
  try {
    const [{ kind, name, start, stop, step }] = JSON.parse(note).index_columns;
    const isRange = kind === "range" && name !== null && [start, stop, step].every(Number.isSafeInteger);
    if (!isRange || stored.some((column) => column.name === String(name))) return undefined;
    const valueAt = (row: unknown): number => start + (row as number) * step;
    return {
      column: {
        name: String(name),
        hasDecimals: false,
        isInt64: false,
        type: () => ({ declared: "number", hasNulls: false }),
        conversion: () => valueAt,
      },
      rows: Math.ceil((stop - start) / step),
    };
  } catch {
    return undefined;
  }
}

export function rowNumbers(from: number, to: number): readonly number[] {
  return Array.from({ length: to - from }, (_, index) => from + index);
}
