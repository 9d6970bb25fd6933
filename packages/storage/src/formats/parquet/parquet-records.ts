/**
 * Reads the rows of Parquet files. A row group belongs to the range that has its first byte, so files can be cut anywhere before anybody
 * has looked into them. Only the columns that are declared are read and decompressed.
 */

import type { RecordBatch } from "@fanfold/dataflow";
import type { InputRange, ParquetSpec } from "@fanfold/job";
import type { InputFile } from "../../bytes/input-file.js";
import { inputName } from "../../bytes/standard-input.js";
import type { ColumnNames } from "../columns/column-names.js";
import type { StoredColumn } from "../columns/table-rows.js";
import { batchRows, TableRows } from "../columns/table-rows.js";
import { corrupt } from "../file-errors.js";
import type { Warn } from "../reader-warning.js";
import {
  checkNotEncrypted,
  openParquet,
  type ParquetFile,
  type RowGroup,
  rowGroupsOf,
} from "./parquet-file.js";
import { calendarOf, pandasRangeOf } from "./parquet-footer.js";
import { groupColumnsOf } from "./parquet-group.js";
import { conversionOf, hasDecimals, meaningOf } from "./parquet-values.js";

export interface ParquetInput {
  readonly file: InputFile;
  readonly head: Buffer;
  /** Name malformed rows in the batch, and go on. */
  readonly keepsGoing: boolean;
  readonly warn?: Warn | undefined;
}

/**
 * The rows of the range's row groups. The offset of a record is the number of its row in the file.
 *
 * @throws `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `RECORD_MALFORMED`
 */
export async function* parquetBatches(
  spec: ParquetSpec,
  input: ParquetInput,
): AsyncGenerator<RecordBatch, void, undefined> {
  const { file } = input;
  const { path, start, end } = file.range;
  const opened = await openParquet(file, input.head);
  const warn: Warn = (kind, reason) => input.warn?.(kind, `${inputName(path)}: ${reason}`);
  const { table, wanted, rowGroups } = layoutOf(opened, spec, file.range, warn);
  const groups = rowGroups.filter((group) => group.start >= start && group.start < end);
  file.willRead?.(groups.flatMap((group) => group.spansOf(wanted)));
  for (const group of groups) {
    for await (const { data, from, to } of batchesOf(opened, group, wanted, file.range)) {
      const valuesOf = (index: number): ArrayLike<unknown> | undefined => {
        const tree = opened.columns[index];
        return tree === undefined ? rowNumbers(from, to) : data.get(tree.element.name);
      };
      yield { ...table.rows(valuesOf, { from, to }, input.keepsGoing), inputBytes: file.takeBytesRead() };
    }
  }
  // Also where no row group begins: all ranges add up to the size of the file.
  yield { path, records: [], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

async function* batchesOf(
  file: ParquetFile,
  group: RowGroup,
  wanted: ReadonlySet<string>,
  range: InputRange,
): AsyncGenerator<{
  readonly data: ReadonlyMap<string, ArrayLike<unknown>>;
  readonly from: number;
  readonly to: number;
}> {
  try {
    const columns = groupColumnsOf(file, group, wanted);
    for (let from = group.rowStart; from < group.rowEnd; from += batchRows) {
      const to = Math.min(group.rowEnd, from + batchRows);
      const data = new Map<string, ArrayLike<unknown>>();
      for (const column of columns) data.set(column.name, await column.take(to - from));
      yield { data, from, to };
    }
  } catch (error) {
    throw corrupt(range, error);
  }
}

/** Says what a file has. @throws as `parquetBatches` does before the first row. */
export async function describeParquet(
  spec: ParquetSpec,
  file: InputFile,
  head: Buffer,
): Promise<{ readonly written: string; readonly columns: ColumnNames }> {
  const opened = await openParquet(file, head);
  const { table, rowGroups } = layoutOf(opened, spec, file.range, () => undefined);
  const groups = `${rowGroups.length} row group${rowGroups.length === 1 ? "" : "s"}`;
  return {
    written: `${table.description}, ${opened.metadata.num_rows} rows in ${groups}`,
    columns: table.names,
  };
}

interface Layout {
  readonly table: TableRows;
  /** The columns that must be read. */
  readonly wanted: ReadonlySet<string>;
  readonly rowGroups: readonly RowGroup[];
}

function layoutOf(file: ParquetFile, spec: ParquetSpec, range: InputRange, warn: Warn): Layout {
  try {
    const hasRows = file.metadata.num_rows > 0n;
    const table = new TableRows(
      spec,
      { path: range.path, columns: storedColumnsOf(file, warn), hasRows },
      warn,
    );
    const wanted = new Set(table.wanted.flatMap((index) => file.columns[index]?.element.name ?? []));
    checkNotEncrypted(file, wanted, range.path);
    return { table, wanted, rowGroups: rowGroupsOf(file) };
  } catch (error) {
    throw corrupt(range, error);
  }
}

function storedColumnsOf({ columns: trees, metadata }: ParquetFile, warn: Warn): readonly StoredColumn[] {
  const calendar = calendarOf(metadata, (message) => warn("calendar", message));
  const stored = trees.map((tree) => ({
    name: tree.element.name,
    hasDecimals: hasDecimals(tree),
    isInt64: tree.element.type === "INT64" && meaningOf(tree.element) === "plain",
    conversion: (asText: boolean) => conversionOf(tree, calendar, asText),
  }));
  const range = pandasRangeOf(metadata);
  if (range === undefined || stored.some(({ name }) => name === range.name)) return stored;
  const valueAt = (row: unknown): number => range.start + (row as number) * range.step;
  return [...stored, { name: range.name, hasDecimals: false, isInt64: false, conversion: () => valueAt }];
}

/** The column of a pandas range is only in the footer, and is computed from the numbers of the rows. */
function rowNumbers(from: number, to: number): readonly number[] {
  return Array.from({ length: to - from }, (_, index) => from + index);
}
