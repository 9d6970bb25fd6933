/** Reads the Parquet files of a table with a log, through the views that its kind gives them. */
import {
  describeParquet,
  type FetchPlan,
  type FileView,
  openRange,
  type ParquetInput,
  parquetBatches,
  parquetEnds,
  parquetSpans,
  type RecordSourceLimits,
  readAhead,
  warnOnce,
} from "@fanfold/formats";
import type { InputRange, ParquetSpec, ScanRequest, Warn } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { inputChanged, wholeFile } from "@fanfold/stores";

export type LoggedRange = Pick<InputRange, "path" | "start" | "end" | "fileBytes" | "details">;

export interface FileViews {
  columnsOf(range: InputRange): FileView["columns"];
  deletedIn(range: InputRange): Promise<FileView["isDeleted"]>;
}

/** @param spec its `kind` names the format in messages */
export async function* loggedBatches(
  spec: Parameters<typeof parquetBatches>[0],
  ranges: readonly InputRange[],
  views: FileViews,
  request: RecordSourceLimits & Pick<ParquetInput, "memory">,
): AsyncGenerator<RecordBatch> {
  const { columns: reads, paths, where, isLimited, skipsMalformed = false, memory } = request;
  const warn: Warn = (warning) => warnOnce(spec, warning);
  const plan: FetchPlan = {
    isLimited,
    resolve: locatedFile,
    first: parquetEnds,
    rest: (range) =>
      parquetSpans(spec, range, { reads, paths, where, view: { columns: views.columnsOf(range) } }),
  };
  for await (const range of readAhead(ranges, plan, memory)) {
    const view = { columns: views.columnsOf(range), isDeleted: await views.deletedIn(range) };
    using input = await openRange(range);
    yield* parquetBatches(spec, { ...input, view, skipsMalformed, reads, paths, where, warn, memory });
    await input.file.checkUnchanged();
  }
}

export async function describeLogged(
  reader: ParquetSpec,
  range: InputRange,
  views: FileViews,
  { where }: ScanRequest,
): Promise<string | undefined> {
  using input = await openRange(await locatedFile(range));
  return (await describeParquet(reader, { ...input, view: { columns: views.columnsOf(range) }, where }))
    .written;
}

/**
 * Finds a data file of a table. It is identified by name and size only, because a table never changes a file,
 * while its time or ETag may differ in a copy of the table.
 */
export async function locatedFile({
  path,
  start,
  end,
  fileBytes,
  details,
}: LoggedRange): Promise<InputRange> {
  const now = await wholeFile(path);
  if (now.fileBytes !== fileBytes)
    throw inputChanged(path, `it has ${now.fileBytes} bytes, and the log of its table says ${fileBytes}`);
  return { ...now, start, end, ...(details !== undefined && { details }) };
}
