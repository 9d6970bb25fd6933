/**
 * Divides a job's input into splits, one for each map task.
 *
 * The splits depend on the input and the job, and on the number of workers only where no result can show it. Some
 * aggregates depend on the splits, and a result must not change because a machine joined. So the default size aims for enough
 * tasks to keep a few dozen slots busy until the end, within two bounds. A task under 4 MiB costs more to
 * start and merge than to run. A task over about 32 MiB needs buffers that grow with its input, unless it
 * keeps only numbers per key. From about 4 GiB of input, splits grow beyond that, because each costs a slice
 * of every partition, or a file in every output folder.
 */

import {
  archiveCuts,
  FileHeaders,
  fileReader,
  filesToLookInto,
  formatReader,
  lookIntoFile,
  readsAhead,
} from "@fanfold/formats";
import {
  FanfoldError,
  type InputRange,
  notePath,
  type ReaderSpec,
  readerFacts,
  type ScanRequest,
  type Split,
  type Warn,
  warnJob,
} from "@fanfold/job";
import { inputName, inTurns, isStandardInput, type Steps } from "@fanfold/stores";
import { chosenFiles } from "./chosen-files.js";
import type { FileSelection, PlannedFile } from "./file-finder.js";
import { checkManagedTables } from "./managed-tables.js";
import { stableSplits } from "./stable-splits.js";
import { uncompressedAmong } from "./uncompressed-files.js";
import { unreadFoldersWarning } from "./unread-folders.js";

export interface SplitRequest {
  /** Absolute paths of files or folders, or absolute globs. */
  readonly inputs: readonly string[];
  readonly reader: ReaderSpec;
  /** Partition folders in which no row can meet these conditions are left out. */
  readonly where?: ScanRequest["where"];
  readonly columns?: ScanRequest["columns"];
  /**
   * The maximum size of a split. The default grows with the input's size, from 4 MiB.
   */
  readonly splitBytes: number | undefined;
  /** Whether map tasks keep only a number or two per key, and so need no more memory for a larger split. */
  readonly keepsNumbers?: boolean | undefined;
  /** Whether a change to one file must leave the splits of the other files unchanged. */
  readonly isStable?: boolean | undefined;
  /** Absolute paths of files and folders that are not read, such as the job's own output. */
  readonly excludes?: readonly string[];
  readonly selection?: FileSelection | undefined;
  /** Receives warnings about the input as a whole. By default they go to standard error. */
  readonly warn?: Warn | undefined;
}

const mebibyte = 1024 * 1024;
const splitBytesLeast = 4 * mebibyte;
/**
 * The largest default split size of a small input. It is slightly over 32 MiB, so that an input a little over 512 MiB still
 * has sixteen splits, which two slots share evenly.
 */
const splitBytesMost = 33 * mebibyte;
/**
 * The target number of splits, within the bounds on their size: a few per slot on one machine, one or two on
 * a small cluster.
 */
const splitsAimedAt = 16;
/**
 * The largest default split size with `keepsNumbers`. Each map task fills and sorts a table that is merged
 * later, and that costs as much for 33 MiB as for this size. Larger splits would spill if keys rarely repeat.
 */
const numbersSplitBytesMost = 84 * mebibyte;
/**
 * With `keepsNumbers`, splits grow beyond the usual size only if this many remain, enough to keep a large
 * machine busy.
 */
const numbersSplitsAimedAt = 64;
/** A large input keeps this many splits while they grow to `largeSplitBytes`. */
const largeSplitsLeast = 128;
/** The rows of this much CSV still fit the default buffer of a shuffle. A sort whose map tasks spill takes a quarter more CPU time. */
const largeSplitBytes = 64 * mebibyte;
/** Splits grow further to keep their number below this, which is four rounds of tasks on 8,000 slots. */
const largeSplitsMost = 32_768;
/** Small files are combined, but not into fewer than this many splits. */
const splitsBeforeGrouping = 256;
/**
 * The number of files that are checked against the reader's options, so that a mismatch gives one error
 * before any task. The files of one input are usually written alike, and tasks report problems in the others.
 */
const lookedAtMax = 100;
/**
 * The number of bzip2 files that are checked against the reader's options. Checking one means decompressing a
 * whole block, which takes a quarter of a second.
 */
const slowlyLookedAtMax = 4;
/** The number of objects that are scanned for split points at once. Each prefetches up to 24 MiB. */
const scansAtATime = 3;
/**
 * The maximum number of splits, because the scheduler needs a few hundred bytes per task. A job with more
 * needs a larger split size.
 */
export const splitsMax = 1_000_000;

/**
 * Returns the splits of a job's input, in input order. A compressed file, or a file that is read whole, is
 * one range. Up to 256 ranges get a split each; beyond that, small neighbours share one, as
 * they do within the reader's `grouping`. Empty files give no
 * split, except with `wholeFiles`, where each is a record.
 *
 * @throws `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `LIMIT_EXCEEDED`;
 *   `RECORD_MALFORMED` for CSV that does not match the reader's options
 */
export async function planSplits(request: SplitRequest): Promise<Split[]> {
  const { unit, isText } = readerFacts[request.reader.kind];
  const isArchived = request.reader.archives !== undefined;
  // An empty archive is a truncated one.
  const keepsEmpty = unit === "file" || isArchived;
  const skipsContent = request.reader.kind === "files";
  const acceptsAll = skipsContent || request.reader.skipsBadFiles === true;
  const { excludes = [], inputs, selection, warn = warnJob } = request;

  const reader = fileReader(request.reader);
  const listed = await chosenFiles(request, {
    excludes,
    isText: isText && !isArchived,
    acceptsAll,
    skipsContent,
    defersContent: true,
    selection,
    warn,
  });
  const files = listed.filter((file) => keepsEmpty || file.bytes > 0);
  if (files.length === 0 && listed.some(({ path }) => !isStandardInput(path)))
    warn({
      code: "INPUT_EMPTY",
      text: `the input has no rows, because all its files are empty, such as ${inputName(listed[0]!.path)}`,
    });
  const cut = keepsEmpty
    ? undefined
    : listed.find(({ path, bytes }) => bytes === 0 && /\.(?:gz|zst|bz2)$/i.test(path));
  if (cut !== undefined)
    warn({
      code: request.reader.skipsBadFiles ? "INPUT_EMPTY" : "DATA_LEFT_OUT",
      text: `${inputName(cut.path)} has no bytes, and gives no rows. A compressed file is never that short, so it is truncated. Restore it, or delete it.`,
    });
  if (reader.kind === "parquet") await checkManagedTables(files, inputs, warn);
  if (isArchived || acceptsAll) return await splitsOfFiles(files, request);
  const unread = files[0] && (await unreadFoldersWarning(request, wholeOf(files[0])));
  if (unread !== undefined) warn({ code: "DATA_LEFT_OUT", text: unread });
  const splits = await splitsOfFiles(files, request);
  // A guess has looked at all headers, and only tasks can say how to correct it.
  if (reader.guessed?.given !== undefined) return splits;
  const headers = new FileHeaders(reader, warn);
  for await (const file of filesToLookInto(reader, lookedAt(files).map(wholeOf))) {
    const { columns } = await lookIntoFile(reader, file);
    if (columns !== undefined) headers.add(file.path, columns);
  }
  return splits;
}

/** Splits large files and combines small ones. The files are already listed. @throws `LIMIT_EXCEEDED` */
export async function splitsOfFiles(
  files: readonly PlannedFile[],
  request: Omit<SplitRequest, "inputs">,
): Promise<Split[]> {
  const reader = fileReader(request.reader);
  const { unit } = readerFacts[reader.kind];
  const splitBytes = splitBytesFor(files, request);
  const isUnsplit = "isUnsplit" in reader && reader.isUnsplit === true && request.splitBytes === undefined;
  const hasParts = unit === "record" || unit === "group" || reader.archives !== undefined;
  const canCut = hasParts && !isUnsplit && reader.skipsBadFiles !== true;
  // Many archives keep the slots busy as they are.
  const mayWalk = files.length < splitsAimedAt || request.splitBytes !== undefined;
  const stable = request.isStable === true ? stableSplits(files.length, request.splitBytes) : undefined;
  const partsIfPlain = ({ bytes }: PlannedFile): number =>
    canCut ? Math.max(1, Math.ceil(bytes / (stable?.splitBytesOf(bytes) ?? splitBytes))) : 1;
  const plain = await uncompressedAmong(
    files.filter((file) => partsIfPlain(file) > 1),
    reader,
  );
  const partsOf = (file: PlannedFile): number => (plain.has(file) ? partsIfPlain(file) : 1);
  const uncut = files.filter((file) => partsOf(file) === 1).length;
  const count = files.reduce((total, file) => total + partsOf(file), 0);
  if (count - uncut > splitsMax) throw tooManySplits(count, splitBytes);
  const rangesEach = Math.max(1, Math.floor(uncut / splitsBeforeGrouping));
  const cuts = await cutsOfAll(
    files.filter((file) => partsOf(file) > 1),
    reader,
    (file) => cutsOf(file, partsOf(file), { reader, mayWalk, warn: request.warn }),
  );
  const splits = await inTurns(
    stable?.pack(files, (file) => rangesOf(file, cuts.get(file) ?? [])) ??
      pack(files, cuts, { splitBytes, rangesEach }, groupLimitsOf(files, request.reader)),
  );
  if (splits.length > splitsMax) throw tooManySplits(splits.length, splitBytes);
  return splits;
}

function lookedAt(files: readonly PlannedFile[]): readonly PlannedFile[] {
  const isSlow = ({ compression, path }: PlannedFile): boolean =>
    compression === "unknown" ? /\.bz2$/i.test(path) : compression === "bzip2";
  const slow = new Set(files.filter(isSlow).slice(slowlyLookedAtMax));
  return files.slice(0, lookedAtMax).filter((file) => !slow.has(file));
}

/** Scans several CSV objects at once. @throws the error of the first file that has one */
async function cutsOfAll(
  files: readonly PlannedFile[],
  { kind, archives }: ReaderSpec,
  cut: (file: PlannedFile) => Promise<readonly number[]>,
): Promise<ReadonlyMap<PlannedFile, readonly number[]>> {
  const waits = kind === "csv" && archives === undefined && readsAhead(files.map(wholeOf));
  const cuts = new Map<PlannedFile, readonly number[]>();
  const begun: Promise<readonly number[]>[] = [];
  for (const [index, file] of files.entries()) {
    for (const next of files.slice(begun.length, index + (waits ? scansAtATime : 1))) {
      begun.push(cut(next));
      begun.at(-1)!.catch(() => undefined);
    }
    cuts.set(file, await begun[index]!);
  }
  return cuts;
}

/** Returns the offsets that divide a file evenly, so that no tail of a few bytes gets its own task. */
async function cutsOf(
  file: PlannedFile,
  parts: number,
  { reader, mayWalk, warn = warnJob }: Pick<SplitRequest, "reader" | "warn"> & { readonly mayWalk: boolean },
): Promise<readonly number[]> {
  const even = Array.from({ length: parts - 1 }, (_, index) =>
    Math.floor((file.bytes / parts) * (index + 1)),
  );
  if (reader.archives !== undefined)
    return await archiveCuts(reader.archives, { file: wholeOf(file), wanted: even, mayWalk }, warn);
  const starts = (await formatReader(reader).cuts?.(reader, wholeOf(file), even)) ?? even;
  return starts.filter((start) => start < file.bytes);
}

function splitBytesFor(
  files: readonly PlannedFile[],
  { splitBytes: asked, keepsNumbers }: Pick<SplitRequest, "splitBytes" | "keepsNumbers">,
): number {
  if (asked !== undefined) {
    if (Number.isSafeInteger(asked) && asked >= 1) return asked;
    throw new FanfoldError(
      "USAGE",
      `the split size must be a whole number of bytes of at least 1, not ${asked}`,
    );
  }
  const total = files.reduce((bytes, file) => bytes + file.bytes, 0);
  const bytesOfEach = (splits: number): number => Math.ceil(total / splits / mebibyte) * mebibyte;
  const usual = Math.max(
    Math.min(Math.max(bytesOfEach(splitsAimedAt), splitBytesLeast), splitBytesMost),
    Math.min(bytesOfEach(largeSplitsLeast), largeSplitBytes),
    bytesOfEach(largeSplitsMost),
  );
  if (keepsNumbers !== true) return usual;
  return Math.max(usual, Math.min(bytesOfEach(numbersSplitsAimedAt), numbersSplitBytesMost));
}

interface SplitLimits {
  readonly splitBytes: number;
  readonly rangesEach: number;
}

/** Returns how many whole files may share a split beyond the usual limits, so that the tasks get equal shares. */
function groupLimitsOf(files: readonly PlannedFile[], { grouping }: ReaderSpec): SplitLimits | undefined {
  if (grouping === undefined) return undefined;
  const total = files.reduce((bytes, file) => bytes + file.bytes, 0);
  return {
    // Without some room, files of unequal sizes would need one more task.
    splitBytes: Math.min(grouping.bytesMax, (1.25 * total) / grouping.tasks),
    rangesEach: Math.ceil(files.length / grouping.tasks),
  };
}

function* pack(
  files: readonly PlannedFile[],
  cuts: ReadonlyMap<PlannedFile, readonly number[]>,
  limits: SplitLimits,
  group: SplitLimits | undefined,
): Steps<Split[]> {
  const splits: { ranges: InputRange[] }[] = [];
  let open: InputRange[] = [];
  let openBytes = 0;
  for (const file of files) {
    for (const range of rangesOf(file, cuts.get(file) ?? [])) {
      const bytes = range.end - range.start;
      const fits = ({ rangesEach, splitBytes }: SplitLimits): boolean =>
        open.length > 0 && open.length < rangesEach && openBytes + bytes <= splitBytes;
      const isGrouped = group !== undefined && !cuts.has(file) && fits(group);
      if (isGrouped) notePath("group-objects");
      else if (!fits(limits)) {
        open = [];
        openBytes = 0;
        splits.push({ ranges: open });
        yield;
      }
      open.push(range);
      openBytes += bytes;
    }
  }
  return splits;
}

function* rangesOf(file: PlannedFile, cuts: readonly number[]): Generator<InputRange> {
  const edges = [0, ...cuts, file.bytes];
  for (const [index, start] of edges.slice(0, -1).entries()) {
    yield Object.assign(wholeOf(file), { start, end: edges[index + 1]! });
  }
}

export function wholeOf(file: PlannedFile): InputRange {
  const { path, bytes, modifiedMs, inode, edgesCrc, version, details } = file;
  // The ranges of all files are in memory at once, and literals are smaller than spreads.
  const range =
    inode === undefined || edgesCrc === undefined
      ? { path, start: 0, end: bytes, fileBytes: bytes, modifiedMs }
      : { path, start: 0, end: bytes, fileBytes: bytes, modifiedMs, inode, edgesCrc };
  return Object.assign(range, version !== undefined && { version }, details !== undefined && { details });
}

function tooManySplits(count: number, splitBytes: number): FanfoldError {
  const message = `the input would be ${count} splits of at most ${splitBytes} bytes, and the limit is ${splitsMax}; set a larger split size`;
  return new FanfoldError("LIMIT_EXCEEDED", message, { details: { splits: count, limit: splitsMax } });
}
