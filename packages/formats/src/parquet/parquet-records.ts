/**
 * Reads the rows of Parquet files. A row group belongs to the range that contains its first byte, so files
 * can be split anywhere without opening them. Only declared columns are read and decompressed.
 */

import {
  type ColumnSpec,
  type InputRange,
  isPromiseObject,
  isSwitchedOff,
  notePath,
  type ScanRequest,
  type Warn,
  withPrefix,
} from "@fanfold/job";
import { MemoryBudget, type RecordBatch, type Reservation } from "@fanfold/records";
import type { ByteSpan, InputFile } from "@fanfold/stores";
import { inputName } from "@fanfold/stores";
import type { SchemaTree } from "hyparquet";
import { pandasIndexOf, rowNumbers } from "../columns/pandas-index.js";
import type { StoredCells } from "../columns/table-columns.js";
import type { StoredColumn } from "../columns/table-rows.js";
import { TableRows } from "../columns/table-rows.js";
import type { TableSpec } from "../columns/table-schema.js";
import { corrupt } from "../file-errors.js";
import type { FileLook } from "../format.js";
import { openRange } from "../open-input.js";
import { chosenLeaves, declaredPaths, leafKey, leavesIn, pathsBelow, withPartsAt } from "./chosen-leaves.js";
import { cellsOfRows, type FileView, keptRows, type SourcedColumn, viewedColumns } from "./file-view.js";
import { groupChoice } from "./group-choice.js";
import { releaseRooms } from "./page-rooms.js";
import { bulkConversionOf } from "./parquet-bulk.js";
import {
  checkNotEncrypted,
  openParquet,
  type ParquetFile,
  type RowGroup,
  rowGroupsOf,
  sharesFooter,
} from "./parquet-file.js";
import { calendarOf, noteOf } from "./parquet-footer.js";
import { groupColumnsOf } from "./parquet-group.js";
import { storedTypeOf } from "./parquet-types.js";
import { conversionOf, hasDecimals, isFlat, meaningOf } from "./parquet-values.js";
import { isAlwaysValid } from "./valid-columns.js";

/** The rows per batch of flat columns. The overhead of a batch equals the cost of about a thousand rows. */
const flatBatchRows = 4096;
/** The budget of a reader outside a task. */
const memoryBytesUsual = 256 * 1024 * 1024;
/** The least that is read of a column at a time, since each read has a fixed cost. */
const readBytesLeast = 64 * 1024;

export interface ParquetInput {
  readonly file: InputFile;
  readonly head: Buffer;
  /** Whether to list malformed rows in the batch and continue. */
  readonly skipsMalformed: boolean;
  /** The fields that records need. Default: all. */
  readonly reads?: readonly string[] | undefined;
  /** The parts of those fields that records need. Default: each field whole. */
  readonly paths?: ScanRequest["paths"];
  /** Conditions on rows. A row group is skipped if none of its rows can meet them. */
  readonly where?: ScanRequest["where"];
  readonly warn?: Warn | undefined;
  readonly view?: FileView | undefined;
  readonly memory?: MemoryBudget | undefined;
}

/**
 * The rows of the range's row groups. The offset of a record is the number of its row in the file.
 *
 * @throws `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `RECORD_MALFORMED`
 */
export async function* parquetBatches(
  spec: TableSpec,
  input: ParquetInput,
): AsyncGenerator<RecordBatch, void, undefined> {
  const { file, memory = new MemoryBudget(memoryBytesUsual) } = input;
  const { path, start, end } = file.range;
  const opened = await openParquet(file, input.head, input.view);
  const warn = withPrefix(`${inputName(path)}: `, input.warn);
  const { table, columns, wanted, rowGroups } = layoutOf(opened, spec, file.range, warn, input);
  const groups = rowGroups.filter((group) => group.start >= start && group.start < end);
  const readBytes = readBytesOf(groups, wanted, { file, memory });
  // Reading in windows jumps between the columns, which would discard prefetched bytes.
  file.willRead?.(Number.isFinite(readBytes) ? [] : groups.flatMap((group) => group.spansOf(wanted)));
  let bytesLeft = end - start;
  const rowBytes = bytesLeft / groups.reduce((rows, { rowStart, rowEnd }) => rows + rowEnd - rowStart, 0);
  for (const group of groups) {
    for await (const { data, from, to } of batchesOf(opened, group, {
      wanted,
      readBytes,
      range: file.range,
      reservation: memory.open(),
    })) {
      const numbers = input.view && keptRows(input.view, from, to);
      if (numbers?.length === 0) continue;
      const cellsOf = (index: number): StoredCells => {
        const { tree, cells } = columns[index]!;
        const all = tree === undefined ? cells!(from, to) : data.get(tree.element.name)!;
        return numbers === undefined ? all : cellsOfRows(all, numbers, from);
      };
      // A sort samples by these bytes, so they must not depend on whether an earlier task has read the footer.
      const inputBytes = Math.min(
        bytesLeft,
        sharesFooter(file.range) ? Math.floor((to - from) * rowBytes) : file.takeBytesRead(),
      );
      bytesLeft -= inputBytes;
      yield table.rows(cellsOf, { from, to, numbers, inputBytes }, input.skipsMalformed);
    }
  }
  // Yield even if no row group begins in this range, so that the bytes of all ranges add up to the file's
  // size.
  yield { path, records: [], offsetOf: () => 0, inputBytes: bytesLeft };
  releaseRooms(opened.rooms.values());
}

/** Returns the column chunks that `parquetBatches` reads of a range. */
export async function parquetSpans(
  spec: TableSpec,
  range: InputRange,
  request: Pick<ParquetInput, "reads" | "paths" | "where" | "view">,
): Promise<ByteSpan[]> {
  const { file, head, close } = await openRange(range, true);
  const opened = await openParquet(file, head, request.view).finally(close);
  const { wanted, rowGroups } = layoutOf(opened, spec, range, () => undefined, request);
  return rowGroups
    .filter(({ start }) => start >= range.start && start < range.end)
    .flatMap((group) => group.spansOf(wanted))
    .filter(({ start, end }) => start >= 0 && end <= range.fileBytes);
}

/** Returns how much of each column to read at a time; infinity if the row groups can be held whole. */
function readBytesOf(
  groups: readonly RowGroup[],
  wanted: ReadonlySet<string>,
  { file, memory }: { readonly file: InputFile; readonly memory: MemoryBudget },
): number {
  // Half is left for the writers. Windows take a remote file several times as long, so it may use the memory that the
  // fixed buffers have reserved, which are seldom full.
  const roomBytes = file.willRead === undefined ? memory.freeBytes / 2 : memory.bytes;
  const large = groups.find((group) => group.bytesOf(wanted) > roomBytes);
  if (large === undefined) return Number.POSITIVE_INFINITY;
  // The windows get a quarter, because the decompressed pages need the rest.
  return Math.max(readBytesLeast, Math.floor(roomBytes / 4 / (large.spansOf(wanted).length || 1)));
}

interface GroupReading {
  readonly wanted: ReadonlySet<string>;
  readonly readBytes: number;
  readonly range: InputRange;
  readonly reservation: Reservation;
}

async function* batchesOf(
  file: ParquetFile,
  group: RowGroup,
  { wanted, readBytes, range, reservation }: GroupReading,
): AsyncGenerator<{
  readonly data: ReadonlyMap<string, StoredCells>;
  readonly from: number;
  readonly to: number;
}> {
  try {
    const columns = groupColumnsOf(file, group, wanted, readBytes);
    for (let from = group.rowStart; from < group.rowEnd;) {
      let to = Math.min(group.rowEnd, from + flatBatchRows);
      for (const column of columns) {
        while (column.rows === 0) await column.load();
        to = Math.min(to, from + column.rows);
      }
      const data = new Map<string, StoredCells>();
      for (const column of columns) {
        const cells = column.take(to - from);
        data.set(column.name, isPromiseObject(cells) ? await cells : cells);
      }
      reservation.resize(columns.reduce((bytes, { heldBytes }) => bytes + heldBytes, 0));
      yield { data, from, to };
      from = to;
    }
  } catch (error) {
    throw corrupt(range, error);
  } finally {
    reservation.resize(0);
  }
}

/** Describes a file's columns and row groups. @throws the same errors as `parquetBatches` does before the first row */
export async function describeParquet(
  spec: TableSpec,
  input: Pick<ParquetInput, "file" | "head" | "where" | "view">,
): Promise<FileLook> {
  const opened = await openParquet(input.file, input.head, input.view);
  const { table, rowGroups } = layoutOf(opened, spec, input.file.range, () => undefined, input);
  const { length } = opened.metadata.row_groups;
  const skipped = length - rowGroups.length;
  const groups = `${length} row group${length === 1 ? "" : "s"}${skipped === 0 ? "" : `, ${skipped} of them skipped`}`;
  return {
    written: `${table.description}, ${opened.metadata.num_rows} rows in ${groups}`,
    columns: table.names,
    get types() {
      return table.types;
    },
  };
}

interface Layout {
  readonly table: TableRows;
  readonly columns: readonly SourcedColumn[];
  /** The leaves that must be read. */
  readonly wanted: ReadonlySet<string>;
  /** The row groups that may contain a matching row. */
  readonly rowGroups: readonly RowGroup[];
}

function layoutOf(
  file: ParquetFile,
  given: TableSpec,
  range: InputRange,
  warn: Warn,
  { reads, paths, where = [], view }: Pick<ParquetInput, "reads" | "paths" | "where" | "view">,
): Layout {
  try {
    const hasRows = file.metadata.num_rows > 0n;
    const columns = storedColumnsOf(file, warn, view);
    const spec = withUsedParts(given, columns, { reads, paths });
    const table = new TableRows(spec, { path: range.path, columns, hasRows, reads }, warn);
    const reshaped = new Set(
      view
        ?.columns(file.metadata.schema)
        .flatMap((each) => ("reshape" in each && each.reshape ? each.name : [])),
    );
    const leaves = table.wanted.flatMap((index) => {
      const { name, tree } = columns[index]!;
      if (tree === undefined) return [];
      // A view may rename the parts of a column.
      const mayPrune = !isFlat(tree) && !reshaped.has(name);
      if (!mayPrune || isSwitchedOff("parquet-paths")) return leavesIn(tree);
      const declared = spec.fields?.filter((field) => table.names.indexOf(field.name) === index);
      const within = declared?.flatMap(declaredPaths) ?? table.pathsWithin(name, paths);
      const chosen = chosenLeaves(tree, within, (leaf) => !isAlwaysValid(file.metadata, leaf, undefined));
      if (chosen.length < leavesIn(tree).length) notePath("parquet-paths");
      return chosen;
    });
    const wanted = new Set(leaves.map(({ path }) => leafKey(path)));
    checkNotEncrypted(file, wanted, range.path);
    const fields = (spec.fields ?? []).map((field) => ({
      field,
      tree: columns[table.names.indexOf(field.name)]?.tree,
    }));
    const all = rowGroupsOf(file);
    const rowGroups = all.filter(groupChoice(file, fields, where));
    if (rowGroups.length < all.length) notePath("skip-data");
    return { table, columns, wanted, rowGroups };
  } catch (error) {
    throw corrupt(range, error);
  }
}

/** Leaves out the parts of guessed structs that no step uses, if the footer proves that they fit their types. */
function withUsedParts(
  spec: TableSpec,
  columns: readonly StoredColumn[],
  { reads, paths }: Pick<ParquetInput, "reads" | "paths">,
): TableSpec {
  const { fields } = spec;
  if (fields === undefined || paths === undefined || !("guessed" in spec)) return spec;
  const isPruned = reads?.every((name) => fields.some((field) => field.name === name)) === true;
  if (!isPruned || isSwitchedOff("parquet-paths")) return spec;
  const narrowed = (field: ColumnSpec): ColumnSpec =>
    field.nested?.kind === "struct" && columns.find(({ name }) => name === field.name)?.isValid?.(field)
      ? withPartsAt(field, pathsBelow(field.name, paths))
      : field;
  return { ...spec, fields: fields.map(narrowed) };
}

function storedColumnsOf(
  { columns: trees, metadata }: ParquetFile,
  warn: Warn,
  view: FileView | undefined,
): readonly SourcedColumn[] {
  const calendar = calendarOf(metadata, (message) =>
    warn({ code: "DATE_AMBIGUOUS", topic: "calendar", text: message }),
  );
  const isPlain = (tree: SchemaTree, field: ColumnSpec | undefined): boolean =>
    isFlat(tree) &&
    field?.elements === undefined &&
    field?.nested === undefined &&
    field?.isTemporal === undefined &&
    !(calendar.isJulian && ["date", "timestamp"].includes(meaningOf(tree.element)));
  const viewed = view?.columns(metadata.schema);
  const columnOf = (tree: SchemaTree): StoredColumn => ({
    name: tree.element.name,
    type: () => storedTypeOf(tree, metadata),
    hasDecimals: hasDecimals(tree),
    isInt64: tree.element.type === "INT64" && meaningOf(tree.element) === "plain",
    conversion: (asText) => conversionOf(tree, calendar, asText),
    bulk: (field?: ColumnSpec) =>
      isPlain(tree, field) ? bulkConversionOf(tree.element, field?.type) : undefined,
    isValid: (field?: ColumnSpec) => isAlwaysValid(metadata, tree, field),
  });
  const stored = trees.map((tree) => ({ ...columnOf(tree), tree }));
  if (viewed !== undefined) return viewedColumns(viewed, stored, columnOf);
  const index = pandasIndexOf(noteOf(metadata, "pandas"), stored);
  const cells = (from: number, to: number): StoredCells => ({ values: rowNumbers(from, to) });
  return index?.rows === Number(metadata.num_rows) ? [...stored, { ...index.column, cells }] : stored;
}
