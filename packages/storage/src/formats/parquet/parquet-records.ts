/**
 * Reads the rows of Parquet files. A row group belongs to the range that has its first byte, so files can be cut anywhere before anybody
 * has looked into them. Only the columns that are declared are read and decompressed.
 */
import type { RecordBatch } from "@fanfold/dataflow";
import { type ColumnSpec, FanfoldError, type InputRange, type ParquetSpec } from "@fanfold/job";
import type { InputFile } from "../../bytes/input-file.js";
import { inputName } from "../../bytes/standard-input.js";
import { ColumnNames } from "../columns/column-names.js";
import { fieldValue } from "../columns/declared-values.js";
import type { Warn } from "../reader-warning.js";
import { type ColumnsMaker, columnsMaker } from "../text/column-records.js";
import {
  checkNotEncrypted,
  corrupt,
  openParquet,
  type ParquetFile,
  type RowGroup,
  rowGroupsOf,
} from "./parquet-file.js";
import { calendarOf, pandasRangeOf, type RangeColumn } from "./parquet-footer.js";
import { groupColumnsOf } from "./parquet-group.js";
import { type Conversion, conversionOf, hasDecimals, meaningOf } from "./parquet-values.js";

/** Rows that are made at once; more would only be garbage that lives longer. */
const batchRows = 512;

export interface ParquetInput {
  readonly file: InputFile;
  readonly head: Buffer;
  /** Name malformed rows in the batch, and go on. */
  readonly keepsGoing: boolean;
  readonly warn?: Warn | undefined;
}

interface Column {
  /** In the record. */
  readonly name: string;
  /** In the file; undefined where it has no such column. */
  readonly source: string | undefined;
  /** Gives the values instead, where they are only in the footer. */
  readonly range?: RangeColumn;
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
  const warn: Warn = (kind, reason) => input.warn?.(kind, `${inputName(path)}: ${reason}`);
  const { columns, wanted, rowGroups } = layoutOf(opened, spec, file.range, warn);
  const rows = new RowMaker(columns, path, input.keepsGoing);
  const groups = rowGroups.filter((group) => group.start >= start && group.start < end);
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
export async function describeParquet(
  spec: ParquetSpec,
  file: InputFile,
  head: Buffer,
): Promise<{ readonly written: string; readonly columns: ColumnNames }> {
  const opened = await openParquet(file, head);
  const { names: columns, rowGroups } = layoutOf(opened, spec, file.range, () => undefined);
  const read = spec.fields === undefined ? "" : `${spec.fields.length} of `;
  const groups = `${rowGroups.length} row group${rowGroups.length === 1 ? "" : "s"}`;
  return {
    written: `${read}${columns.names.length} columns, ${opened.metadata.num_rows} rows in ${groups}`,
    columns,
  };
}

interface Layout {
  /** All columns of the file. */
  readonly names: ColumnNames;
  /** The columns of a record. */
  readonly columns: readonly Column[];
  /** The columns that must be read. */
  readonly wanted: ReadonlySet<string>;
  readonly rowGroups: readonly RowGroup[];
}

function layoutOf(file: ParquetFile, spec: ParquetSpec, range: InputRange, warn: Warn): Layout {
  try {
    const { names, columns } = columnsOf(file, spec, range.path, warn);
    const wanted = new Set(columns.flatMap(({ source }) => source ?? []));
    checkNotEncrypted(file, wanted, range.path);
    return { names, columns, wanted, rowGroups: rowGroupsOf(file) };
  } catch (error) {
    throw corrupt(range, error);
  }
}

function columnsOf(
  { columns: trees, metadata }: ParquetFile,
  { fields }: ParquetSpec,
  path: string,
  warn: Warn,
): Pick<Layout, "names" | "columns"> {
  const calendar = calendarOf(metadata, (message) => warn("calendar", message));
  const stored = trees.map(({ element }) => element.name);
  const range = pandasRangeOf(metadata);
  const names = new ColumnNames(
    range === undefined || stored.includes(range.name) ? stored : [...stored, range.name],
  );
  const columnAt = (index: number, name: string, field?: ColumnSpec): Column => {
    const tree = trees[index];
    if (tree === undefined) {
      const inFooter = index < 0 || range === undefined ? {} : { range };
      return { name, source: undefined, conversion: undefined, field, ...inFooter };
    }
    const conversion = conversionOf(tree, calendar, field?.type === "string");
    const isWatched =
      field === undefined && tree.element.type === "INT64" && meaningOf(tree.element) === "plain";
    return {
      name,
      source: tree.element.name,
      conversion: isWatched ? withMixWarning(conversion!, name, warn) : conversion,
      field,
    };
  };
  if (fields === undefined) {
    const decimals = trees.filter(hasDecimals).map(({ element }) => element.name);
    if (decimals.length > 0) warn("decimals", asText(new ColumnNames(decimals)));
    return { names, columns: names.names.map((name, index) => columnAt(index, name)) };
  }
  const absent = fields.filter(({ name }) => names.indexOf(name) < 0);
  const needed = absent.find(({ isOptional }) => !isOptional);
  if (needed !== undefined) {
    const message = `${inputName(path)} has no column "${needed.name}", but ${names}; declare it with "?" if files may lack it`;
    throw new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
  }
  if (absent.length > 0 && metadata.num_rows > 0n) {
    const which = absent.map(({ name }) => `"${name}"`).join(" or ");
    warn("fields", `undefined in all rows: there is no column ${which}; the columns are ${names}`);
  }
  return { names, columns: fields.map((field) => columnAt(names.indexOf(field.name), field.name, field)) };
}

function asText(decimals: ColumnNames): string {
  const field = JSON.stringify(decimals.names[0]);
  return `the decimals of ${decimals} are read as strings, so + joins them and "10" sorts before "9"; declare them, as in parquet({ fields: { ${field}: "number" } }), or as "string" to keep all digits`;
}

/** A warning and no change of type: other files of the table may have only numbers, and their keys must go on matching. */
function withMixWarning(conversion: (raw: unknown) => unknown, name: string, warn: Warn): Conversion {
  let hasWarned = false;
  const column = JSON.stringify(name);
  return (raw) => {
    const value = conversion(raw);
    if (hasWarned || typeof value !== "bigint") return value;
    hasWarned = true;
    warn(
      "bigints",
      `the column ${column} gives bigints from 2^53 on and numbers below, which cannot be added or sorted together; declare it: parquet({ fields: { ${column}: "bigint" } })`,
    );
    return value;
  };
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
      const source = column.source === undefined ? rangeValues(column, from, to) : data.get(column.source);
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

function rangeValues({ range }: Column, from: number, to: number): readonly number[] | undefined {
  return range && Array.from({ length: to - from }, (_, index) => range.start + (from + index) * range.step);
}

/** @throws what is wrong with the value. */
function valueIn(raw: unknown, { conversion, field }: Column): unknown {
  const isMissing = raw === null || raw === undefined;
  const value = isMissing ? null : conversion === undefined ? raw : conversion(raw);
  return field === undefined ? value : fieldValue(value, field);
}
