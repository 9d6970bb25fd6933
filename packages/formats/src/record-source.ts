/**
 * Reads the records of a split.
 *
 * Files are read synchronously into one reused buffer. That is five times as fast as a stream, and a map task
 * has nothing else to do meanwhile. The event loop runs between batches.
 */

import {
  FanfoldError,
  type InputRange,
  type ReaderSpec,
  readerFacts,
  type ScanRequest,
  type Split,
  type Warn,
  withGuessCalls,
} from "@fanfold/job";
import type { LineNumbers, MemoryBudget, RecordBatch, RecordSource } from "@fanfold/records";
import { recordBytesMax } from "@fanfold/stores";
import { archivedFiles } from "./archives/archive-files.js";
import { emptyBatch, type FilesOfRange, withoutBadFiles } from "./bad-files.js";
import { withBigintAdvice } from "./bigint-advice.js";
import { columnJudge } from "./columns/optional-columns.js";
import { withLineNumber } from "./error-line.js";
import { readingPlan } from "./fetch-plans.js";
import { FolderColumns, fileReader } from "./folders/folder-columns.js";
import type { FileLook, ReadContext } from "./format.js";
import { checkGuessedColumns, withGuessAdvice } from "./guessed-fields.js";
import { formatReader } from "./known-formats.js";
import { listedFileBatch } from "./listed-files.js";
import { type OpenableRange, type OpenInput, openRange } from "./open-input.js";
import { readAhead, readsAhead } from "./read-ahead.js";
import { warnOnce } from "./reader-warning.js";
import { ReadSession } from "./text/block-batch.js";
import { SplitLineNumbers } from "./text/line-numbers.js";

/** Options for reading. Sizes are in bytes, and their defaults are right unless memory is tight. */
export interface RecordSourceLimits extends ScanRequest {
  /** Bytes of a batch; default 64 KiB. A longer record makes a longer batch. */
  readonly blockBytes?: number;
  /** Longest record; default 256 MiB. */
  readonly recordBytesMax?: number;
  /**
   * Whether to continue after a malformed record and list it in the batch's `malformed`. By default it is
   * thrown.
   */
  readonly skipsMalformed?: boolean;
  /** Whether a file that cannot be read gives a batch with `badFile`, and none of its records. */
  readonly skipsBadFiles?: boolean;
  /** Set for a file that Fanfold reads for itself. Warnings would advise on a reader that the job does not have. */
  readonly isQuiet?: boolean;
  /** Set if the caller wants only the first records, so that the rest of an object is not prefetched. */
  readonly isSample?: boolean;

  /** Parameters of the run, for sources. */
  readonly params?: unknown;
}

/**
 * Reads files in the reader's format. Compressed files are decompressed.
 *
 * @throws in the iteration: `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`, `INPUT_CHANGED`,
 * `INPUT_CORRUPT`, `INPUT_ENCODING`, `RECORD_TOO_LARGE`, `RECORD_MALFORMED`, each with `path` and, where there is one,
 * `offset` in its details.
 */
export function fileRecords(reader: ReaderSpec, limits: RecordSourceLimits = {}): RecordSource {
  return new FileRecordSource(reader, limits);
}

/**
 * Inspects the beginning of a file. Returns its columns and, if the format has variants, a description of its
 * layout.
 *
 * @throws the error that every task would get if the file as a whole is unreadable
 */
export async function lookIntoFile(
  given: ReaderSpec,
  range: InputRange,
  request: ScanRequest = {},
): Promise<FileLook> {
  const reader = fileReader(given);
  const format = formatReader(reader);
  if (format.look === undefined || reader.archives !== undefined) return {};
  using input = await openRange(range);
  try {
    return await format.look(reader, input, request);
  } catch (error) {
    throw error instanceof FanfoldError ? await withLineNumber(error, reader, { ranges: [range] }) : error;
  }
}

class FileRecordSource implements RecordSource {
  readonly #reader: ReaderSpec;
  /** The job's own reader object, which is identical in all its tasks. */
  readonly #given: ReaderSpec;
  /** Set if the table has partition columns. */
  readonly #folders: FolderColumns | undefined;
  readonly #blockBytes: number | undefined;
  readonly #recordBytesMax: number;
  readonly #skipsMalformed: boolean;
  readonly #skipsBadFiles: boolean;
  readonly #isQuiet: boolean;
  readonly #mayReadAhead: boolean;
  readonly #isLimited: boolean | undefined;
  readonly #reads: readonly string[] | undefined;
  readonly #paths: ScanRequest["paths"];
  readonly #early: ScanRequest["early"];
  readonly #where: ScanRequest["where"];
  #latest: RecordBatch | undefined;

  constructor(reader: ReaderSpec, limits: RecordSourceLimits) {
    this.#given = reader;
    this.#reader = fileReader(reader);
    this.#folders = reader.folders === undefined ? undefined : new FolderColumns(reader);
    this.#blockBytes = limits.blockBytes;
    this.#recordBytesMax = limits.recordBytesMax ?? recordBytesMax;
    this.#skipsMalformed = limits.skipsMalformed ?? false;
    this.#skipsBadFiles = limits.skipsBadFiles ?? false;
    this.#isQuiet = limits.isQuiet ?? false;
    this.#mayReadAhead = limits.isSample !== true && reader.kind !== "files";
    // A line that is parsed late could turn out to be malformed after rows of its file have been used.
    this.#early = this.#skipsBadFiles ? undefined : limits.early;
    this.#isLimited = limits.isLimited;
    this.#where = limits.where;
    this.#paths = limits.paths?.filter(([name]) => !reader.folders?.names.includes(name!));
    this.#reads = limits.columns?.filter((name) => !reader.folders?.names.includes(name));
  }

  async *batches(split: Split, memory?: MemoryBudget): AsyncGenerator<RecordBatch, void, undefined> {
    const session = new ReadSession(this.#skipsMalformed, this.#reads, this.#paths, this.#early);
    const { guessed } = this.#given;
    const warn: Warn = (warning) =>
      warnOnce(
        this.#given,
        guessed ? { ...warning, text: withGuessCalls(warning.text, guessed.given) } : warning,
      );
    const context: ReadContext = {
      session,
      memory,
      where: this.#where,
      blockBytes: this.#blockBytes,
      recordBytesMax: this.#recordBytesMax,
      warn: this.#isQuiet
        ? () => undefined
        : Object.assign(warn, { judge: columnJudge(this.#given, this.#reads) }),
    };
    const ranges =
      this.#mayReadAhead && readsAhead(split.ranges)
        ? readAhead(
            split.ranges,
            { ...readingPlan(this.#reader, context), isLimited: this.#isLimited },
            memory,
          )
        : split.ranges;
    try {
      for await (const range of ranges) {
        for await (const batch of this.#readRange(range, context)) {
          this.#latest = batch;
          yield batch.badFile === undefined ? (this.#folders?.added(batch) ?? batch) : batch;
        }
      }
    } finally {
      session.end();
    }
  }

  async withLine(error: FanfoldError, split: Split): Promise<FanfoldError> {
    const advice = formatReader(this.#reader).bigintAdvice?.(this.#reader);
    const placed = await withLineNumber(withBigintAdvice(error, advice, this.#latest), this.#reader, split);
    const { guessed } = this.#given;
    return guessed === undefined ? placed : withGuessAdvice(placed, guessed.given);
  }

  lineNumbers(split: Split): LineNumbers | undefined {
    return readerFacts[this.#reader.kind].place === "line"
      ? new SplitLineNumbers(this.#reader, split)
      : undefined;
  }

  async *#readRange(
    range: OpenableRange,
    context: ReadContext,
  ): AsyncGenerator<RecordBatch, void, undefined> {
    const reader = this.#reader;
    if (reader.kind === "files") return yield listedFileBatch(range);
    const files: FilesOfRange = () => this.#filesIn(range, context);
    // Other tasks would keep the rows of a file that is divided, as in a job that was resumed with the option.
    if (this.#skipsBadFiles && range.stream === undefined && range.end - range.start === range.fileBytes) {
      const isOneRecord = reader.kind === "wholeFiles" && reader.archives === undefined;
      return yield* withoutBadFiles(range, files, isOneRecord);
    }
    for await (const file of files()) yield* file?.batches() ?? [emptyBatch(range.path)];
  }

  /** Yields the file of a range, or the members of an archive. */
  async *#filesIn(range: InputRange, context: ReadContext): ReturnType<FilesOfRange> {
    const reader = this.#reader;
    const read = (opened: OpenInput): AsyncIterable<RecordBatch> =>
      formatReader(reader).read(reader, opened, context);
    if (this.#given.guessed !== undefined && this.#reads === undefined && range.start === 0) {
      const { columns } = await lookIntoFile(this.#given, range);
      if (columns !== undefined) checkGuessedColumns(this.#given, columns, range.path);
    }
    using input = await openRange(range, "as" in reader && reader.archives === undefined);
    if (reader.archives === undefined) yield { path: range.path, batches: () => read(input) };
    else
      for await (const file of archivedFiles(input, reader, context.warn))
        yield file && { path: file.path, batches: () => file.use(read) };
    await input.file.checkUnchanged();
  }
}
