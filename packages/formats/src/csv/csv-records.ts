/**
 * Converts CSV rows to records: objects that map column names to text, or objects with the declared fields.
 */

import { isUtf8 } from "node:buffer";
import {
  type CsvReaderSpec,
  FanfoldError,
  type FieldSpec,
  type GuessedSpec,
  type GuessOptions,
  marksOf,
  type Warn,
  withPrefix,
} from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { type LineBlock, recordTooLarge, type TextForm } from "@fanfold/stores";
import { ColumnNames } from "../columns/column-names.js";
import { absentToWarnOf, seenColumns } from "../columns/optional-columns.js";
import type { RecordMaker } from "../columns/record-makers.js";
import { objectMaker } from "../columns/record-makers.js";
import { commentMark, isBlank } from "../columns/table-header.js";
import { quotedStart } from "../quoted-start.js";
import { type BlockFormat, blockBatch, type ReadSession } from "../text/block-batch.js";
import { ColumnRecords } from "../text/column-records.js";
import { invalidText } from "../text/encoding-error.js";
import { byteOrderMarkBytes, TextBlock } from "../text/text-block.js";
import { beginningBlock } from "../text/text-input.js";
import type { BlockContext } from "../text/text-lines.js";
import { isSameRow } from "../text/totals-row.js";
import type { CellOptions } from "../values/cell-values.js";
import { declaredCellValue } from "../values/cell-values.js";
import { cellOptionsOf, type TableReports } from "./cell-options.js";
import { descriptionOf, dialectOf, oneColumn } from "./csv-dialect.js";
import { type CsvDialect, CsvScanner, type CsvStyle } from "./csv-rows.js";
import type { CsvSample } from "./csv-separator.js";
import { type CsvFile, mayBeLast, totalsIn } from "./csv-totals.js";
import { kernelLayout } from "./kernel-layout.js";
import { furtherCellsAdvice, LateCells, withGuessedNames } from "./late-cells.js";
import { RepeatedHeader } from "./repeated-header.js";
import { type RowMaker, rowMaker } from "./row-maker.js";
import { ShortenedIds, unitsRow } from "./spreadsheet-traces.js";

/** Set for the last row. It is unfinished if no line end follows it. */
type Place = "last" | "unfinished" | undefined;
type Problem = (at: number, reason: string) => FanfoldError;

/** The state that is derived from the beginning of a file. */
interface Table {
  readonly dialect: CsvDialect;
  readonly scanner: CsvScanner;
  readonly header: RepeatedHeader;
  readonly ids: ShortenedIds;
  readonly warn: Warn;
  /** Builds the record of a row if the job declares no fields. */
  readonly makeRow: RowMaker | undefined;
  /** The column of each declared field, or -1. */
  readonly columnsOfFields: readonly number[];
  /** How the file writes the numbers and missing values of each field. */
  readonly cells: readonly CellOptions[];
  /** Set if the fields are guessed. */
  readonly late: LateCells | undefined;
}

/** Matches the files of an output. Stored ones of two columns have a row without values as one delimiter. */
const outputFile = /[/\\]part-[\w-]+\.csv(?:\.\w+)?$/;

/** Reads the rows of one file. */
export class CsvRecords {
  readonly spansLines: boolean;
  readonly #skipsMalformed: boolean;
  readonly #spec: CsvReaderSpec & { readonly guessed?: GuessedSpec };
  readonly #session: ReadSession;
  readonly #file: CsvFile;
  #dataAt = 0;
  /** The rows of totals in the block that has been prepared. */
  #totals: readonly (readonly string[])[] = [];
  #make: RecordMaker | undefined;
  #table: Table | undefined;
  /** The format for reading rows with the WebAssembly kernels; undefined if they cannot read this file. */
  #quick: BlockFormat | undefined;

  /**
   * If the session skips bad records, malformed rows are listed in the batch and reading continues.
   *
   * @throws `JOB_INVALID` for an ambiguous delimiter, or names that do not identify one column each
   */
  constructor(spec: CsvReaderSpec, session: ReadSession, file: CsvFile) {
    checkSpec(spec);
    this.#file = file;
    this.#skipsMalformed = session.skipsMalformed;
    this.spansLines = spec.isMultiline;
    this.#spec = spec;
    this.#session = session;
  }

  /**
   * Detects the dialect from the file's beginning, and returns the position of the first data row. Returns
   * undefined if the header is longer than the given block.
   *
   * @throws `RECORD_MALFORMED`, `INPUT_ENCODING`.
   */
  begin(beginning: LineBlock, context: Omit<BlockContext, "inputBytes">): number | undefined {
    const { path } = context;
    const { bytes, length, isLast: isWhole } = beginning;
    const mark = byteOrderMarkBytes(bytes, length);
    const head = new TableHead(bytes.subarray(mark, length));
    const problem: Problem = (at, reason) =>
      malformedRow(path, mark + head.offsetOf(at), withGuessedNames(reason, this.#spec), "never");
    const dialect = dialectOf({ text: head.text, isWhole }, this.#spec, problem);
    if (dialect === undefined) return undefined;
    const dataAt = mark + head.offsetOf(dialect.dataAt);
    // Invalid bytes in the header are an error, as in any line. The `TextBlock` constructor throws that
    // error.
    if (!head.isValid) new TextBlock(path, { bytes, length: dataAt, offset: 0 }, context.decoding);
    const data = { text: head.text.slice(dialect.dataAt), isWhole };
    const warn = withPrefix(`${path}: `, context.warn);
    if (dialect.warning !== undefined && this.#spec.strict === true) throw problem(0, dialect.warning.text);
    if (dialect.warning !== undefined) warn({ ...dialect.warning, topic: "dialect" });
    this.#table = this.#tableOf(head.named(dialect), data, { problem, warn });
    this.#quick = this.#quickFormat(this.#table);
    this.#dataAt = dataAt;
    return dataAt;
  }

  /** A description of the dialect for the user. */
  get description(): string {
    return descriptionOf(this.#table!.dialect);
  }

  get columns(): ColumnNames {
    return this.#table!.dialect.columns;
  }

  get style(): CsvStyle {
    return this.#table!.dialect.style;
  }

  prepare(block: LineBlock, _path: string, form: TextForm): Promise<void> | undefined {
    const [spec, table] = [this.#spec, this.#table!];
    this.#totals = [];
    if (spec.totals === "keep" || !mayBeLast(block, spec, this.#file)) return undefined;
    const { late, columnsOfFields } = table;
    const isOdd = (row: readonly string[]): boolean =>
      !this.#skipsMalformed && late?.hasUnreadWord((index) => row[columnsOfFields[index]!] ?? "") === true;
    const { bytes, length } = beginningBlock(block.bytes.subarray(0, block.length), true, form).block;
    const lines = { ...block, bytes, length };
    return totalsIn(lines, spec, this.#file, { ...table, dataAt: this.#dataAt, isOdd })?.then((rows) => {
      this.#totals = rows;
    });
  }

  /** @throws `RECORD_MALFORMED`, `INPUT_ENCODING`, `RECORD_TOO_LARGE`. */
  batch(block: LineBlock, context: BlockContext): RecordBatch {
    this.#table!.ids.see(block);
    const quick = this.#quick;
    if (quick === undefined || this.#totals.length > 0) return this.#rows(block, context);
    return blockBatch(quick, block, context, this.#session);
  }

  #tableOf(dialect: CsvDialect, data: CsvSample, { problem, warn }: TableReports): Table {
    const { columns, style, hasData } = dialect;
    const { fields = [], guessed } = this.#spec;
    const columnsOfFields = fields.map(({ name }) => columns.indexOf(name));
    if (guessed?.sampled && hasData && columnsOfFields.every((column) => column === -1))
      throw problem(
        0,
        `the file has none of the columns of the other files, but ${columns}${columns.advice}`,
      );
    const missing = fields.find(({ isOptional }, index) => !isOptional && columnsOfFields[index] === -1);
    if (missing !== undefined && hasData) throw problem(0, missingColumn([missing], columns));
    const lacked = fields.filter((_, index) => columnsOfFields[index] === -1);
    const missed = hasData ? absentToWarnOf(warn, seenColumns(fields, columns.names, lacked)) : [];
    const absent = lacked.filter(({ name }) => missed.includes(name));
    if (absent.length > 0)
      warn({
        code: "COLUMN_MISSING",
        topic: `fields ${absent.map(({ name }) => name)}`,
        text: missingColumn(absent, columns, guessed === undefined),
      });
    const numbers = cellOptionsOf(this.#spec, dialect, data, { problem, warn });
    // A mark that was guessed among numbers may be a value among texts, as NA is for Namibia.
    const ofTexts = guessed?.sampled ? (guessed.given as GuessOptions | undefined)?.nulls : this.#spec.nulls;
    const cells = fields.map(({ name, type }) => ({
      ...numbers,
      nulls: marksOf(type === "string" ? ofTexts : this.#spec.nulls, name),
    }));
    const ids = new ShortenedIds(data, dialect, this.#spec.fields, warn);
    // A row of units needs a warning only if all fields are strings. Other types reject it as malformed.
    const mayHaveUnits = this.#spec.skip === undefined && fields.every(({ type }) => type === "string");
    const units = mayHaveUnits ? unitsRow(data, dialect) : undefined;
    if (units !== undefined) warn({ code: "ROW_NOT_DATA", topic: "units", text: units });
    const header = new RepeatedHeader(this.#spec, dialect, data);
    return {
      dialect,
      cells,
      ids,
      warn,
      header,
      scanner: new CsvScanner(style, this.#spec.isMultiline),
      makeRow: this.#spec.fields === undefined && !this.#spec.givesCells ? rowMaker(columns) : undefined,
      columnsOfFields,
      late:
        guessed?.sampled &&
        new LateCells(fields, guessed, { cells, delimiter: style.delimiter, warn }, this.#session),
    };
  }

  #quickFormat(table: Table): BlockFormat | undefined {
    const layout = kernelLayout(this.#spec, table);
    if (layout === undefined) return undefined;
    const made = new ColumnRecords(layout, "object", this.#session.reads);
    return {
      layout,
      fallback: (block, context) => this.#rows(block, context),
      skipping: (block, context) => this.#rows(block, context),
      make: (block, numberer) => made.read(block, numberer),
      parts: (block, numberer, whole) => made.parts(block, numberer, whole),
    };
  }

  #rows(block: LineBlock, context: BlockContext): RecordBatch {
    const { path, inputBytes, decoding } = context;
    // When bad records are skipped, invalid bytes are replaced here and each row is checked separately.
    const text = new TextBlock(
      path,
      block,
      this.#skipsMalformed ? { ...decoding, invalid: "replace" } : decoding,
    );
    const checksBytes = text.hasReplacements && decoding.invalid === "error";
    const problem: Problem = (at, reason) => malformedRow(path, text.offsetOfCharacter(at), reason);
    const malformed: FanfoldError[] = [];
    const skip = this.#skipsMalformed ? (error: FanfoldError) => void malformed.push(error) : undefined;
    const isLast = block.isLast || !this.#spec.isMultiline;
    const { scanner, header, warn } = this.#table!;
    const { rows, starts, used } = scanner.scan(text.text, isLast, problem, skip);
    if (used < text.text.length) block.putBack(text.offsetOfCharacter(used) - block.offset);
    const limit = context.recordBytesMax;
    for (let i = 0; block.length > limit && i < rows.length; i += 1) {
      const bytes = text.offsetOfCharacter(starts[i + 1] ?? used) - text.offsetOfCharacter(starts[i]!);
      if (bytes > limit) throw recordTooLarge(path, text.offsetOfCharacter(starts[i]!), limit);
    }
    const kept: number[] = [];
    const records: unknown[] = [];
    for (let index = 0; index < rows.length; index += 1) {
      const row = rows[index]!;
      const start = starts[index]!;
      const end = starts[index + 1] ?? used;
      if (isBlank(row[0]!) && this.#isBlankRow(row, text.text.slice(start, end))) continue;
      if (this.#totals.length > 0 && this.#totals.some((totals) => isSameRow(totals, row))) continue;
      const repeated = header.match(row);
      if (repeated !== undefined && header.isSkipped(warn)) {
        if (repeated === "same") continue;
        // This must not be skipped as a bad record, because all later rows would be misread.
        throw problem(
          start,
          "the header is repeated with its columns in a different order: pass the concatenated files separately",
        );
      }
      const mayBeInvalid = checksBytes && row.some((cell) => cell.includes("\uFFFD"));
      const error = mayBeInvalid ? invalidRow(text, block, [start, end], context) : undefined;
      const isLastRow = block.isLast && end === text.text.length;
      const place = !isLastRow ? undefined : text.text.endsWith("\n") ? "last" : "unfinished";
      const made = error === undefined ? this.#made(row, start, place, problem) : { error };
      if (made.error !== undefined) {
        if (skip === undefined) throw made.error;
        malformed.push(made.error);
        continue;
      }
      kept.push(start);
      records.push(made.record);
    }
    const offsetOf = (index: number): number => text.offsetOfCharacter(kept[index]!);
    return { path, records, offsetOf, inputBytes, ...(malformed.length === 0 ? {} : { malformed }) };
  }

  /** Whether a row has only delimiters, as spreadsheets write an empty row. */
  #isBlankRow(row: readonly string[], text: string): boolean {
    const { columns, style } = this.#table!.dialect;
    if (this.#spec.emptyRows === "keep") return false;
    const mayBe =
      row.length === 1
        ? columns.names.length > 1
        : row.length > 2 || !outputFile.test(this.#file.input.file.range.path);
    return mayBe && row.every(isBlank) && (style.quote === null || !text.includes(style.quote));
  }

  /** Returns the record of a row, or its error. */
  #made(
    row: string[],
    at: number,
    place: Place,
    problem: Problem,
  ): { readonly record?: unknown; readonly error?: FanfoldError } {
    const { dialect, makeRow } = this.#table!;
    const width = dialect.columns.names.length;
    if (row.length !== width && !isFilled(row, dialect)) return this.#madeOfOdd(row, at, place, problem);
    const { fields } = this.#spec;
    if (fields === undefined) return { record: makeRow?.(row) ?? row };
    try {
      return { record: this.#declared(row, fields, (reason) => problem(at, reason)) };
    } catch (error) {
      if (error instanceof FanfoldError) return { error };
      throw error;
    }
  }

  /** Handles a row of the wrong width. A short one is padded for a run that goes on after its warning. */
  #madeOfOdd(
    row: string[],
    at: number,
    place: Place,
    problem: Problem,
  ): { readonly record?: unknown; readonly error?: FanfoldError } {
    const { dialect, warn } = this.#table!;
    const { fill, strict } = this.#spec;
    const reason = wrongWidth(row, dialect, this.#spec, place);
    const lacking = dialect.columns.names.length - row.length;
    const isRead = lacking > 0 && fill === undefined && strict !== true && !this.#skipsMalformed;
    const made = isRead ? this.#made(row.concat(new Array(lacking).fill("")), at, place, problem) : undefined;
    if (lacking < 0 && this.#table!.late !== undefined)
      return { error: problem(at, `${reason}; ${furtherCellsAdvice(row, dialect, this.#spec)}`) };
    if (made === undefined || made.error !== undefined) return { error: problem(at, reason) };
    const shown = quotedStart(row.join(dialect.style.delimiter));
    warn({
      code: "ROW_INCOMPLETE",
      topic: "short",
      text: `the row ${shown} has ${reason}`,
    });
    return made;
  }

  #declared(
    row: readonly string[],
    fields: readonly FieldSpec[],
    problem: (reason: string) => FanfoldError,
  ): unknown {
    const { dialect, columnsOfFields, cells, late } = this.#table!;
    const values = fields.map((field, index) => {
      const text = row[columnsOfFields[index]!];
      if (text !== undefined)
        return late
          ? late.valueOf(text, index, problem)
          : declaredCellValue(text, field, cells[index]!, problem);
      if (field.isOptional) return undefined;
      throw problem(missingColumn([field], dialect.columns));
    });
    this.#make ??= objectMaker(fields);
    return this.#make(values);
  }
}

/** Returns an encoding error if the row's U+FFFD characters replaced invalid bytes, and were not in the file. */
function invalidRow(
  text: TextBlock,
  { bytes, offset }: LineBlock,
  [start, end]: readonly [number, number],
  { path, decoding }: BlockContext,
): FanfoldError | undefined {
  const from = text.offsetOfCharacter(start);
  const row = bytes.subarray(from - offset, text.offsetOfCharacter(end) - offset);
  return isUtf8(row) ? undefined : invalidText(path, row, from, decoding);
}

/**
 * Pads a short row if the dialect allows it, and returns whether the row now fits. Extra empty cells at the
 * end are accepted.
 */
function isFilled(row: string[], { columns, fills }: CsvDialect): boolean {
  const width = columns.names.length;
  if (row.length > width) return row.slice(width).every(isBlank);
  while (fills && row.length < width) row.push("");
  return fills;
}

function wrongWidth(
  row: readonly string[],
  { columns }: CsvDialect,
  { isMultiline }: CsvReaderSpec,
  place: Place,
): string {
  const width = columns.names.length;
  const found = `${row.length} ${row.length === 1 ? "field" : "fields"} for ${width} ${width === 1 ? "column" : "columns"}`;
  if (row.length > width && row.slice(0, -1).some((cell) => cell.endsWith("\\")))
    return `${found}; if a backslash escapes the delimiter after it, use csv({ unquotedEscapes: true })`;
  if (row.length > width) return width === 1 ? `${found}; ${oneColumn(row.join())}` : found;
  const comment = commentMark.exec(row[0]!)?.[0];
  if (comment !== undefined) return `${found}; to skip such lines, use csv({ comment: "${comment}" })`;
  // Recognize a footer such as "(2 rows)" or "Total: 17". A single word may instead be the start of a
  // truncated row.
  if (place !== undefined && row.length === 1 && /[\s(]/.test(row[0]!))
    return `${found}; the last line seems to be a footer: remove it from the file, or use csv({ comment: ${JSON.stringify(row[0])} })`;
  const cut = place === "unfinished" ? "; the file ends within this row, and seems to be cut off" : "";
  const broken = isMultiline ? "" : "; if a field has a line break, remove multiline: false";
  return `${found}${cut}; if the missing ones are empty, use csv({ fill: true })${broken}`;
}

function missingColumn(fields: readonly FieldSpec[], columns: ColumnNames, doubtsHeader = true): string {
  const names = fields.map(({ name }) => `"${name}"`).join(" or ");
  return `there is no column ${names}; the columns are ${columns}${doubtsHeader ? columns.advice : ""}`;
}

/** The beginning of a file as text. If it is not valid UTF-8, each byte becomes one character. */
class TableHead {
  readonly text: string;
  readonly isValid: boolean;

  constructor(bytes: Buffer) {
    this.isValid = isUtf8(bytes);
    this.text = bytes.toString(this.isValid ? "utf8" : "latin1");
  }

  offsetOf(at: number): number {
    return this.isValid ? Buffer.byteLength(this.text.slice(0, at)) : at;
  }

  /** Returns the dialect with its column names decoded as UTF-8, if the text was read byte by byte. */
  named(dialect: CsvDialect): CsvDialect {
    if (this.isValid || dialect.headerLine === 0) return dialect;
    const decoded = (text: string): string => Buffer.from(text, "latin1").toString("utf8");
    const columns = new ColumnNames(dialect.columns.names.map(decoded), dialect.columns.advice);
    return { ...dialect, columns, headerText: decoded(dialect.headerText) };
  }
}

function checkSpec({ delimiter, header }: CsvReaderSpec): void {
  if (delimiter !== undefined && (delimiter.length !== 1 || '"\r\n'.includes(delimiter))) {
    const message = `a CSV delimiter must be one character other than a quote or a line end, not ${JSON.stringify(delimiter)}`;
    throw new FanfoldError("JOB_INVALID", message);
  }
  if (typeof header === "boolean") return;
  const odd = header.find((name, index) => name === "" || header.indexOf(name) < index);
  if (odd === undefined) return;
  const reason = odd === "" ? "a column has no name" : `two columns are named "${odd}"`;
  throw new FanfoldError("JOB_INVALID", `csv: header: ${reason}`);
}

/**
 * Creates the error for a malformed row. Pass `retry: "never"` if the whole file is wrong, since a retry
 * would fail the same way.
 */
function malformedRow(path: string, offset: number, reason: string, retry?: "never"): FanfoldError {
  const message = `malformed CSV: the row at ${path} byte ${offset}: ${reason}`;
  const details = retry === undefined ? { path, offset } : { path, offset, retry };
  return new FanfoldError("RECORD_MALFORMED", message, { details });
}
