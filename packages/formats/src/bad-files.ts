/**
 * Skips the files that cannot be read, for `--skip-bad-files`. A file is read to its end once before any of its
 * records is passed on, so none of the rows of a bad file count. A file that is one record is read only once.
 */
import { FanfoldError, type InputRange, withoutQuery } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";

/** A file, or a member of an archive. */
export interface ReadableFile {
  readonly path: string;
  batches(): AsyncIterable<RecordBatch>;
}

/** Yields the files of a range, and `undefined` now and then while it passes over other data. */
export type FilesOfRange = () => AsyncIterable<ReadableFile | undefined>;

/** The errors that a file's content causes. `USER_CODE_FAILED` comes from the `read` of a custom format. */
const badFileCodes: ReadonlySet<string> = new Set([
  "INPUT_CORRUPT",
  "INPUT_ENCODING",
  "INPUT_UNSUPPORTED",
  "RECORD_MALFORMED",
  "RECORD_TOO_LARGE",
  "LIMIT_EXCEEDED",
  "USER_CODE_FAILED",
]);

/** Returns a batch without records. It lets the task report progress, and stop if it must. */
export function emptyBatch(path: string): RecordBatch {
  return { path, records: [], offsetOf: () => 0, inputBytes: 0 };
}

export async function* withoutBadFiles(
  range: InputRange,
  files: FilesOfRange,
  isOneRecord: boolean,
): AsyncGenerator<RecordBatch, void, undefined> {
  const bad = new Map<number, RecordBatch>();
  const idle = emptyBatch(range.path);
  let [index, last] = [0, idle];
  try {
    for await (const file of files()) {
      if (file !== undefined) index += 1;
      yield idle;
      try {
        for await (const batch of file?.batches() ?? []) {
          // Some readers parse on demand.
          void batch.records;
          last = batch;
          yield idle;
        }
      } catch (error) {
        if (
          !isBadFile(error) ||
          file!.path === range.path ||
          error.details["path"] === withoutQuery(range.path)
        )
          throw error;
        bad.set(index, { ...emptyBatch(file!.path), badFile: error });
      }
    }
  } catch (error) {
    if (!isBadFile(error)) throw error;
    return yield { ...idle, badFile: error, inputBytes: range.fileBytes };
  }
  if (isOneRecord) return yield last;
  index = 0;
  for await (const file of files()) {
    const skipped = file && bad.get(++index);
    if (file === undefined || skipped !== undefined) yield skipped ?? idle;
    else yield* file.batches();
  }
}

function isBadFile(error: unknown): error is FanfoldError {
  return error instanceof FanfoldError && badFileCodes.has(error.code);
}
