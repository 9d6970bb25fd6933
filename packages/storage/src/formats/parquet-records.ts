/**
 * Reads the rows of Parquet files. A row group belongs to the range that has its first byte, so files can be cut anywhere before anybody
 * has looked into them. Only the columns that are declared are read and decompressed.
 */
import type { RecordBatch } from "@fanfold/dataflow";
import { type ColumnSpec, FanfoldError, type InputRange, type ParquetSpec } from "@fanfold/job";
import type { InputFile } from "../bytes/input-file.js";
import { inputName } from "../bytes/standard-input.js";
import { ColumnNames } from "./column-names.js";
import { type ColumnsMaker, columnsMaker } from "./declared-fields.js";
import { corrupt, openParquet, type ParquetFile, type RowGroup, rowGroupsOf } from "./parquet-file.js";
import { groupColumnsOf } from "./parquet-group.js";
import { fieldValue } from "./parquet-types.js";
import { type Conversion, conversionOf } from "./parquet-values.js";

/** Rows that are made at once; more would only be garbage that lives longer. */
const batchRows = 512;

export interface ParquetInput {
  readonly file: InputFile;
  readonly head: Buffer;
  /** Name malformed rows in the batch, and go on. */
  readonly keepsGoing: boolean;
}

interface Column {
  /** In the record. */
  readonly name: string;
  /** In the file; undefined where it has no such column. */
  readonly source: string | undefined;
  readonly conversion: Conversion;
  readonly field: ColumnSpec | undefined;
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
  const columns = columnsOf(opened, spec, path);
  const wanted = new Set(columns.flatMap(({ source }) => source ?? []));
  const rows = new RowMaker(columns, path, input.keepsGoing);
  const groups = rowGroupsOf(opened).filter((group) => group.start >= start && group.start < end);
  file.willRead?.(groups.flatMap((group) => group.spansOf(wanted)));
  for (const group of groups) {
    for await (const { data, from, to } of batchesOf(opened, group, wanted, file.range))
      yield { ...rows.make(data, from, to), inputBytes: file.takeBytesRead() };
  }
  // Also where no row group begins: all ranges add up to the size of the file.
  yield { path, records: [], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

async function* batchesOf(
  file: ParquetFile,
  group: RowGroup,
  wanted: ReadonlySet<string>,
  range: InputRange,
): AsyncGenerator<{ readonly data: ColumnData; readonly from: number; readonly to: number }> {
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
export async function describeParquet(spec: ParquetSpec, file: InputFile, head: Buffer): Promise<string> {
  const opened = await openParquet(file, head);
  columnsOf(opened, spec, file.range.path);
  const { columns, metadata } = opened;
  const read = spec.fields === undefined ? "" : `${spec.fields.length} of `;
  const groups = metadata.row_groups.length;
  return `${read}${columns.length} columns, ${metadata.num_rows} rows in ${groups} row group${groups === 1 ? "" : "s"}`;
}

function columnsOf({ columns }: ParquetFile, { fields }: ParquetSpec, path: string): Column[] {
  const names = new ColumnNames(columns.map(({ element }) => element.name));
  if (fields === undefined) {
    return columns.map((tree) => {
      const { name } = tree.element;
      return { name, source: name, conversion: conversionOf(tree), field: undefined };
    });
  }
  return fields.map((field) => {
    const tree = columns[names.indexOf(field.name)];
    if (tree === undefined && !field.isOptional) {
      const message = `${inputName(path)} has no column "${field.name}", but ${names}; declare it with "?" if files may lack it`;
      throw new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
    }
    const conversion = tree === undefined ? undefined : conversionOf(tree, field.type === "string");
    return { name: field.name, source: tree?.element.name, conversion, field };
  });
}

type ColumnData = ReadonlyMap<string, ArrayLike<unknown>>;

class RowMaker {
  readonly #columns: readonly Column[];
  readonly #path: string;
  readonly #keepsGoing: boolean;
  readonly #append: ColumnsMaker;

  constructor(columns: readonly Column[], path: string, keepsGoing: boolean) {
    this.#columns = columns;
    this.#path = path;
    this.#keepsGoing = keepsGoing;
    // As texts are: what is in the cells, as it is.
    const fields = columns.map(({ name }) => ({ name, type: "string" as const, isOptional: true }));
    this.#append = columnsMaker(fields, "object");
  }

  /** Makes the rows that have the numbers from `from` to `to` in the file. */
  make(data: ColumnData, from: number, to: number): Omit<RecordBatch, "inputBytes"> {
    const malformed = new Map<number, FanfoldError>();
    const cells = this.#columns.map((column) => {
      const source = column.source === undefined ? undefined : data.get(column.source);
      const values: unknown[] = [];
      for (let row = from; row < to; row += 1) {
        try {
          values.push(valueIn(source?.[row - from], column));
        } catch (error) {
          const problem = this.#malformed(column, row, error);
          if (!this.#keepsGoing) throw problem;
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

  #malformed({ name }: Column, row: number, error: unknown): FanfoldError {
    const reason = error instanceof Error ? error.message : String(error);
    const message = `row ${row + 1} of ${inputName(this.#path)}: the column "${name}" ${reason}`;
    return new FanfoldError("RECORD_MALFORMED", message, { details: { path: this.#path, offset: row } });
  }
}

/** @throws what is wrong with the value. */
function valueIn(raw: unknown, { conversion, field }: Column): unknown {
  const isMissing = raw === null || raw === undefined;
  const value = isMissing ? null : conversion === undefined ? raw : conversion(raw);
  return field === undefined ? value : fieldValue(value, field);
}
