/**
 * Reads the rows of Parquet files. A row group belongs to the range that has its first byte, so files can be cut anywhere before anybody
 * has looked into them. Only the columns that are declared are read and decompressed.
 */
import type { RecordBatch } from "@fanfold/dataflow";
import { type ColumnSpec, FanfoldError, type ParquetSpec } from "@fanfold/job";
import type { ParquetScan } from "hyparquet";
import type { InputFile } from "../bytes/input-file.js";
import { inputName } from "../bytes/standard-input.js";
import { ColumnNames } from "./column-names.js";
import { type ColumnsMaker, columnsMaker } from "./declared-fields.js";
import { corrupt, openParquet, type ParquetFile, type RowGroup, rowGroupsOf } from "./parquet-file.js";
import { type FlatColumn, flatColumnsOf } from "./parquet-pages.js";
import { fieldValue } from "./parquet-types.js";
import { type Conversion, conversionOf, parsersOf, plainMetadata } from "./parquet-values.js";

/** Rows that are made at once; more would only be garbage that lives longer. */
const batchRows = 512;
/** Of a row group, as many rows are decoded at once as have about so many bytes. */
const decodedBytes = 32 * 1024 * 1024;
/** Row groups up to this size are held as they are stored, and decoded page by page. */
const groupBytesMax = 256 * 1024 * 1024;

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
  // In the file's order: going back would discard prefetched bytes.
  const sources = opened.columns.map(({ element }) => element.name).filter((name) => wanted.has(name));
  const rows = new RowMaker(columns, path, input.keepsGoing);
  const groups = rowGroupsOf(opened).filter((group) => group.start >= start && group.start < end);
  file.willRead?.(groups.flatMap((group) => group.spansOf(wanted)));
  for (const group of groups) {
    if (group.bytesOf(wanted) <= groupBytesMax) {
      const flat = await flatColumnsOf(opened, group, sources);
      if (flat !== undefined) {
        yield* flatBatches(flat, group, rows, file);
        continue;
      }
    }
    const scan = await scanOf(opened, group, sources);
    for (const [from, to] of piecesOf(group, sources)) {
      const read = sources.map(
        async (source) =>
          [source, await scan.readColumn({ column: source, rowStart: from, rowEnd: to })] as const,
      );
      const data = new Map(
        await Promise.all(read).catch((error: unknown) => {
          throw corrupt(file.range, error);
        }),
      );
      for (let at = from; at < to; at += batchRows) {
        yield {
          ...rows.make(data, from, at, Math.min(to, at + batchRows)),
          inputBytes: file.takeBytesRead(),
        };
      }
    }
  }
  // Also where no row group begins: all ranges add up to the size of the file.
  yield { path, records: [], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

function* flatBatches(
  columns: ReadonlyMap<string, FlatColumn>,
  { rowStart, rowEnd }: RowGroup,
  rows: RowMaker,
  file: InputFile,
): Generator<RecordBatch, void, undefined> {
  for (let from = rowStart; from < rowEnd; from += batchRows) {
    const to = Math.min(rowEnd, from + batchRows);
    const data = new Map<string, unknown[]>();
    try {
      for (const [name, column] of columns) data.set(name, column.take(to - from));
    } catch (error) {
      throw corrupt(file.range, error);
    }
    yield { ...rows.make(data, from, from, to), inputBytes: file.takeBytesRead() };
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

function scanOf(
  { library, buffer, metadata, compressors }: ParquetFile,
  { rowStart, rowEnd }: RowGroup,
  columns: string[],
): Promise<ParquetScan> {
  const plain = plainMetadata(metadata);
  return library.parquetScan({
    file: buffer,
    metadata: plain,
    columns,
    compressors,
    parsers: parsersOf(),
    rowStart,
    rowEnd,
    utf8: false,
  });
}

function* piecesOf(
  group: RowGroup,
  columns: readonly string[],
): Generator<readonly [from: number, to: number]> {
  const { rowStart, rowEnd } = group;
  const pieces = Math.max(1, Math.ceil(group.bytesOf(new Set(columns)) / decodedBytes));
  const rows = Math.ceil((rowEnd - rowStart) / pieces);
  for (let from = rowStart; from < rowEnd; from += rows) yield [from, Math.min(rowEnd, from + rows)];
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

  /** The rows from `from` to `to`; those of the data begin with `first`. */
  make(data: ColumnData, first: number, from: number, to: number): Omit<RecordBatch, "inputBytes"> {
    const malformed = new Map<number, FanfoldError>();
    const cells = this.#columns.map((column) => {
      const source = column.source === undefined ? undefined : data.get(column.source);
      const values: unknown[] = [];
      for (let row = from; row < to; row += 1) {
        try {
          values.push(valueIn(source?.[row - first], column));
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
