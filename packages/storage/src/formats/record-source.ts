/**
 * Reads the records of a split.
 *
 * Files are read synchronously into one buffer that is used again and again: five times as fast as a stream, and a
 * map task has nothing else to do meanwhile. The event loop gets its turn between batches.
 */
import { setImmediate } from "node:timers/promises";
import type { LineNumbers, RecordBatch, RecordSource } from "@fanfold/dataflow";
import {
  type CsvReaderSpec,
  FanfoldError,
  type InputRange,
  type InputSpec,
  type ReaderSpec,
  type Split,
} from "@fanfold/job";
import {
  blockBytesDefault,
  type LineBlock,
  LineBlocks,
  recordBytesMax,
  recordTooLarge,
} from "../bytes/line-blocks.js";
import { textHeadBytes } from "../bytes/text-form.js";
import { withBigintAdvice } from "./bigint-advice.js";
import { fixedRecordBatches } from "./binary/fixed-records.js";
import type { ColumnNames } from "./columns/column-names.js";
import { CsvRecords } from "./csv/csv-records.js";
import { RowStarts } from "./csv/row-starts.js";
import { hasLines, withLineNumber } from "./error-line.js";
import { FolderColumns, fileReader } from "./folders/folder-columns.js";
import { jsonFieldParser, jsonLineBatch, rounded } from "./json/json-lines.js";
import { splitFieldsParser } from "./lines/split-fields.js";
import { wholeFileBatch } from "./lines/whole-file.js";
import { wordParser } from "./lines/word-records.js";
import { type OpenInput, openRange } from "./open-input.js";
import { ownRecordBatches } from "./own/own-format.js";
import { SourceRecords } from "./own/source-records.js";
import { describeParquet, parquetBatches } from "./parquet/parquet-records.js";
import { warnOnce } from "./reader-warning.js";
import { ReadSession, wasMapped } from "./text/block-batch.js";
import { SplitLineNumbers } from "./text/line-numbers.js";
import { goingOn, isMalformed } from "./text/malformed.js";
import {
  batchesOf,
  beginningBlock,
  firstByteOf,
  rulesOf,
  type TextInput,
  textInputOf,
  unitsOf,
  utf8Batch,
} from "./text/text-input.js";
import { type BlockContext, textLineBatch } from "./text/text-lines.js";

/** Sizes, in bytes; the defaults are right unless memory is tight. */
export interface RecordSourceLimits {
  /** Bytes of a batch; default 64 KiB. A longer record makes a longer batch. */
  readonly blockBytes?: number;
  /** Longest record; default 256 MiB. */
  readonly recordBytesMax?: number;
  /** Go on after a record that is malformed: batches name those under `malformed`. Default: it is thrown. */
  readonly keepsGoing?: boolean;
  /** Parameters of the run, for sources. */
  readonly params?: unknown;
}

type BatchParser = (block: LineBlock, context: BlockContext) => RecordBatch;

/**
 * Reads files in the format that `reader` says. Compressed files (gzip) are read as what they decompress to.
 *
 * @throws in the iteration: `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`, `INPUT_CHANGED`,
 * `INPUT_CORRUPT`, `INPUT_ENCODING`, `RECORD_TOO_LARGE`, `RECORD_MALFORMED`, each with `path` and, where there is one,
 * `offset` in its details.
 * @example
 * for await (const batch of createRecordSource(textLines().reader).batches(split)) use(batch.records);
 */
export function createRecordSource(reader: InputSpec, limits: RecordSourceLimits = {}): RecordSource {
  if (reader.kind === "source") return new SourceRecords(reader, { params: limits.params });
  return new FileRecordSource(reader, limits);
}

/**
 * Looks at how a file begins. Returns in words how it is written, where the format leaves that open.
 *
 * @throws what every task that reads the file would throw, for what is wrong with it as a whole.
 */
export async function lookAtInput(reader: ReaderSpec, range: InputRange): Promise<string | undefined> {
  return (await lookIntoFile(reader, range)).written;
}

/** What the beginning of a file shows. */
export interface FileLook {
  /** How it is written, in words. */
  readonly written?: string;
  /** For CSV and Parquet. */
  readonly columns?: ColumnNames;
}

/** The same, with the names of the columns. */
export function lookIntoFile(reader: ReaderSpec, range: InputRange): Promise<FileLook> {
  return new FileRecordSource(reader, {}).look(range);
}

/** So much is looked at between two turns of the event loop. More would fall out of the cache between read and scan. */
const scannedAtOnce = 512 * 1024;

/**
 * Where a file of CSV can be cut whose fields may hold line breaks: for each position the first row from there on, as far as that is
 * known without reading the rows.
 *
 * @param wanted positions, ascending
 */
export async function rowStartsIn(
  reader: CsvReaderSpec,
  range: InputRange,
  wanted: readonly number[],
): Promise<readonly number[]> {
  const input = await openRange(range);
  try {
    const text = await textInputOf(input, reader);
    const { encoding, endsInReturns } = text.form;
    const records = new CsvRecords(reader, new ReadSession(false));
    const context = { path: range.path, decoding: rulesOf(reader, text.form), recordBytesMax };
    const first = await showBeginning(text, records, context);
    const hasBytes = encoding === undefined || (encoding.keepsAscii && encoding.bytesPerCharacter === 1);
    if (input.isCompressed || endsInReturns || !hasBytes || !RowStarts.canTell(records.style)) return [];
    const starts = new RowStarts(records.style, first, wanted);
    text.goTo(first);
    const buffer = Buffer.allocUnsafeSlow(scannedAtOnce);
    while (!starts.isDone) {
      const count = await text.bytes.read(buffer, 0, buffer.length);
      if (count === 0 || !starts.take(buffer.subarray(0, count))) break;
      await setImmediate();
    }
    return starts.found;
  } finally {
    input.close();
  }
}

class FileRecordSource implements RecordSource {
  readonly #reader: ReaderSpec;
  /** The reader as the job has it: the same object in all its tasks. */
  readonly #given: ReaderSpec;
  /** Where some columns are not in the files. */
  readonly #folders: FolderColumns | undefined;
  readonly #blockBytes: number;
  /** Of files whose format is a user's own. */
  readonly #chunkBytes: number | undefined;
  readonly #recordBytesMax: number;
  readonly #keepsGoing: boolean;
  #latest: RecordBatch | undefined;

  constructor(reader: ReaderSpec, limits: RecordSourceLimits) {
    this.#given = reader;
    this.#reader = fileReader(reader);
    this.#folders = reader.folders === undefined ? undefined : new FolderColumns(reader);
    this.#blockBytes = limits.blockBytes ?? blockBytesDefault;
    this.#chunkBytes = limits.blockBytes;
    this.#recordBytesMax = limits.recordBytesMax ?? recordBytesMax;
    this.#keepsGoing = limits.keepsGoing ?? false;
  }

  async *batches(split: Split): AsyncGenerator<RecordBatch, void, undefined> {
    const session = new ReadSession(this.#keepsGoing);
    try {
      for (const range of split.ranges) {
        for await (const batch of this.#readRange(range, session)) {
          this.#latest = batch;
          yield this.#folders?.added(batch) ?? batch;
        }
      }
    } finally {
      session.end();
    }
  }

  async look(range: InputRange): Promise<FileLook> {
    const reader = this.#reader;
    if (reader.kind !== "csv" && reader.kind !== "parquet") return {};
    const input = await openRange(range);
    try {
      if (reader.kind === "parquet") return await describeParquet(reader, input.file, input.head);
      const text = await textInputOf(input, reader);
      const records = new CsvRecords(reader, new ReadSession(false));
      const { warn: _, ...context } = this.#contextOf(range, text);
      await showBeginning(text, records, context);
      return { written: records.description, columns: records.columns };
    } catch (error) {
      throw error instanceof FanfoldError ? await this.withLine(error, { ranges: [range] }) : error;
    } finally {
      input.close();
    }
  }

  withLine(error: FanfoldError, split: Split): Promise<FanfoldError> {
    return withLineNumber(withBigintAdvice(error, this.#reader, this.#latest), this.#reader, split);
  }

  lineNumbers(split: Split): LineNumbers | undefined {
    return hasLines(this.#reader) ? new SplitLineNumbers(this.#reader, split) : undefined;
  }

  async *#readRange(range: InputRange, session: ReadSession): AsyncGenerator<RecordBatch, void, undefined> {
    const input = await openRange(range);
    try {
      yield* this.#batchesOf(input, session);
      await input.file.checkUnchanged();
    } finally {
      input.close();
    }
  }

  #contextOf({ path }: InputRange, text?: TextInput): FileContext {
    return {
      path,
      decoding: rulesOf(this.#reader, text?.form),
      recordBytesMax: this.#recordBytesMax,
      warn: (kind, message) => warnOnce(this.#given, kind, message),
    };
  }

  async *#batchesOf(input: OpenInput, session: ReadSession): AsyncGenerator<RecordBatch, void, undefined> {
    const reader = this.#reader;
    const { file } = input;
    if (reader.kind === "wholeFiles") {
      const sizeHint = input.isCompressed ? 0 : file.range.fileBytes;
      yield await this.#wholeFile(input, sizeHint, this.#contextOf(file.range));
      return;
    }
    if (reader.kind === "fixedRecords") {
      yield* fixedRecordBatches(reader, input);
      return;
    }
    if (reader.kind === "own") {
      const sizes = { wholeBytesMax: this.#recordBytesMax, chunkBytes: this.#chunkBytes };
      yield* ownRecordBatches(reader, { ...input, ...sizes });
      return;
    }
    if (reader.kind === "parquet") {
      yield* parquetBatches(reader, {
        ...input,
        keepsGoing: this.#keepsGoing,
        warn: this.#contextOf(file.range).warn,
      });
      return;
    }
    const text = await textInputOf(input, reader);
    const context = this.#contextOf(file.range, text);
    if (text.form.doubt !== undefined) context.warn?.("encoding", text.form.doubt);
    const records = recordsOf(reader, session);
    const first = await showBeginning(text, records, context);
    const isWithin = file.range.start > first;
    const start = isWithin ? firstByteOf(file.range, text.form) : first;
    const blocks = this.#blocksOf(input, text, start);
    if (blocks === undefined) return;
    try {
      text.goTo(start);
      if (isWithin) await blocks.skipLine();
      for (let block = await blocks.next(); block !== undefined; block = await blocks.next()) {
        const blockContext = { ...context, inputBytes: file.takeBytesRead() };
        const parse = (lines: LineBlock): RecordBatch => records.batch(lines, blockContext);
        for (const batch of batchesOf(block, (lines) => utf8Batch(lines, text.form, parse))) {
          const hasAny =
            batch.block !== undefined || batch.records.length > 0 || batch.malformed !== undefined;
          if (hasAny || batch.inputBytes > 0) yield batch;
          blocks.resize(wasMapped(batch) ? this.#blockBytes * mappedBlocksFactor : this.#blockBytes);
        }
      }
    } finally {
      blocks.close();
    }
  }

  async #wholeFile(
    { bytes, file }: OpenInput,
    sizeHint: number,
    context: Omit<BlockContext, "inputBytes">,
  ): Promise<RecordBatch> {
    try {
      return await wholeFileBatch(bytes, sizeHint, context, file);
    } catch (error) {
      if (!this.#keepsGoing || !isMalformed(error)) throw error;
      const { path } = context;
      return { path, records: [], offsetOf: () => 0, malformed: [error], inputBytes: file.takeBytesRead() };
    }
  }

  /** The lines from `start` on; undefined where the range ends before. */
  #blocksOf(
    input: OpenInput,
    { bytes, form, isDocument = false }: TextInput,
    start: number,
  ): LineBlocks | undefined {
    const { file } = input;
    const { path, end } = file.range;
    if (isDocument && file.range.start > 0) return undefined;
    const isOfRows = this.#reader.kind === "csv" && this.#reader.isMultiline;
    // Parts of such a file begin and end with a row.
    const isWhole = input.isCompressed || isDocument || (isOfRows && end === file.range.fileBytes);
    if (!isWhole && start > 0 && start >= end) return undefined;
    const options = {
      path,
      start,
      end: isWhole ? Number.POSITIVE_INFINITY : end,
      recordBytesMax: this.#recordBytesMax,
      units: unitsOf(form),
      hasGrown: () => file.hasGrown(),
    };
    return new LineBlocks(bytes, this.#blockBytes, options);
  }
}

/** Blocks that kernels map leave no records behind: larger ones save calls. With the usual size, what the kernels take at most. */
const mappedBlocksFactor = 4;

/** Makes records of blocks. */
interface BlockRecords {
  readonly batch: BatchParser;
  /**
   * Is shown how the file begins, whichever range of it is read. Returns where in that its first record may be; undefined where
   * more of it is needed.
   */
  begin?(beginning: LineBlock, context: FileContext): number | undefined;
}

type FileContext = Omit<BlockContext, "inputBytes">;

function recordsOf(
  reader: Exclude<ReaderSpec, { kind: "wholeFiles" | "fixedRecords" | "own" | "parquet" }>,
  session: ReadSession,
): BlockRecords {
  if (reader.kind === "csv") return new CsvRecords(reader, session);
  const parse = lineParserOf(reader, session);
  return { batch: session.keepsGoing ? goingOn(parse) : parse };
}

function lineParserOf(
  reader: Exclude<ReaderSpec, { kind: "wholeFiles" | "fixedRecords" | "own" | "parquet" | "csv" }>,
  session: ReadSession,
): BatchParser {
  switch (reader.kind) {
    case "textLines":
      return textLineBatch;
    case "words":
      return wordParser(reader, session);
    case "splitFields":
      return splitFieldsParser(reader, session);
    case "jsonLines": {
      const rounds = reader.longNumbers === "round";
      if (reader.fields !== undefined) return jsonFieldParser(reader.fields, session, rounds);
      return (block, context) => jsonLineBatch(block, context, rounds ? rounded : undefined);
    }
  }
}

/** A header that is longer is not one. */
const beginningBytesMax: number = 16 * 1024 * 1024;

/** Returns where the first record may be. */
async function showBeginning(text: TextInput, records: BlockRecords, context: FileContext): Promise<number> {
  if (records.begin === undefined) return 0;
  const { path } = context;
  const limit = Math.min(context.recordBytesMax, beginningBytesMax);
  for (let count = textHeadBytes; ; count *= 2) {
    const bytes = await text.peek(count);
    const { block, sourceOf } = beginningBlock(bytes, bytes.length < count, text.form);
    const first = records.begin(block, context);
    if (first !== undefined) return sourceOf(first);
    if (count > limit) throw recordTooLarge(path, 0, limit);
  }
}
