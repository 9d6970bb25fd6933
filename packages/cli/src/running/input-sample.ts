/** Copies the beginning of a job's input, so that `fanfold dev` can show results immediately. */

import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { InputRange, ReaderSpec } from "@fanfold/job";
import { readerFacts } from "@fanfold/job";
import { beginningOf, planSplits, resolveLocation, tableOf, wholeRecordsIn } from "@fanfold/storage";

export interface InputSample {
  readonly paths: readonly string[];
  readonly bytes: number;
}

export interface SampleRequest {
  readonly inputs: readonly string[];
  /** The job's reader, which determines where a file may be cut. */
  readonly reader: ReaderSpec;
  readonly bytesMax: number;
}

/** The largest number of files in a sample. */
const filesMax = 16;
/** The largest record that is read for a sample. Every reader refuses longer ones. */
const recordBytesMax: number = 256 * 1024 * 1024;

/**
 * Copies about `bytesMax` bytes of whole records from the input's first files, with at least one record from
 * each.
 *
 * @throws `INPUT_NOT_FOUND` and the like, as a run would.
 */
export async function sampleInputs(request: SampleRequest, dir: string): Promise<InputSample> {
  const { reader, bytesMax } = request;
  const inputs = request.inputs.map((input) => resolveLocation(input));
  if (reader.table !== undefined) {
    // A table's files cannot be read without its log, so the whole table is used.
    const { bytes = 0 } = await tableOf({ inputs, reader }).statistics();
    return { paths: inputs, bytes };
  }
  const splits = await planSplits({ inputs, reader, splitBytes: undefined });
  const beginnings = splits.flatMap(({ ranges }) => ranges).filter(({ start }) => start === 0);
  const files = beginnings.slice(0, filesMax);
  const { unit } = readerFacts[reader.kind];
  if (unit === "file" || unit === "group") return firstFiles(files, bytesMax);
  const share = Math.max(1, Math.floor(bytesMax / Math.max(1, files.length)));
  let bytes = 0;
  const paths: string[] = [];
  for (const [index, range] of files.entries()) {
    const beginning = await wholeBeginningOf(range, reader, share);
    const place = join(dir, "sample", String(index));
    mkdirSync(place, { recursive: true });
    const copy = join(place, basename(range.path).replace(/\.(gz|zst|bz2)$/, ""));
    writeFileSync(copy, beginning);
    paths.push(copy);
    bytes += beginning.length;
  }
  return { paths, bytes };
}

/**
 * Selects whole files, without copying them, for formats that cannot be cut: those where a file is one record
 * or has a footer.
 */
function firstFiles(files: readonly InputRange[], bytesMax: number): InputSample {
  let bytes = 0;
  const wanted = files.filter(({ fileBytes }) => {
    const isWanted = bytes < bytesMax;
    if (isWanted) bytes += fileBytes;
    return isWanted;
  });
  return { paths: wanted.map(({ path }) => path), bytes };
}

/**
 * Returns the whole file, or as many whole records as fit in `bytes`. If the first record is longer, it reads
 * more.
 */
async function wholeBeginningOf(range: InputRange, reader: ReaderSpec, bytes: number): Promise<Buffer> {
  const beginning = await beginningOf(range, bytes);
  if (beginning.length < bytes || bytes > recordBytesMax) return beginning;
  const whole = wholeRecordsIn(reader, beginning);
  return whole > 0 ? beginning.subarray(0, whole) : wholeBeginningOf(range, reader, bytes * 8);
}
