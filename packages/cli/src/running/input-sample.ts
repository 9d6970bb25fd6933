/** The beginning of a job's input, copied: enough to see what its code does, little enough to see it at once. */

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
  /** The job's own, which says where a file may be cut. */
  readonly reader: ReaderSpec;
  readonly bytesMax: number;
}

/** Files that a sample is taken of. */
const filesMax = 16;
/** Longer records are refused by every reader. */
const recordBytesMax: number = 256 * 1024 * 1024;

/**
 * About `bytesMax` bytes of whole records, from the first files of the input; at least one record of each.
 *
 * @throws `INPUT_NOT_FOUND` and the like, as a run would.
 */
export async function sampleInputs(request: SampleRequest, dir: string): Promise<InputSample> {
  const { reader, bytesMax } = request;
  const inputs = request.inputs.map((input) => resolveLocation(input));
  if (reader.table !== undefined) {
    // Its files mean nothing without its log.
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

/** A file that is a record, or has its columns at its end, is read where it is. */
function firstFiles(files: readonly InputRange[], bytesMax: number): InputSample {
  let bytes = 0;
  const wanted = files.filter(({ fileBytes }) => {
    const isWanted = bytes < bytesMax;
    if (isWanted) bytes += fileBytes;
    return isWanted;
  });
  return { paths: wanted.map(({ path }) => path), bytes };
}

/** The whole file, or as many whole records as `bytes` hold; one that is longer is looked for in more of the file. */
async function wholeBeginningOf(range: InputRange, reader: ReaderSpec, bytes: number): Promise<Buffer> {
  const beginning = await beginningOf(range, bytes);
  if (beginning.length < bytes || bytes > recordBytesMax) return beginning;
  const whole = wholeRecordsIn(reader, beginning);
  return whole > 0 ? beginning.subarray(0, whole) : wholeBeginningOf(range, reader, bytes * 8);
}
