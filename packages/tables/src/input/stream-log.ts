/**
 * A stream of Spark logs the files of each batch in `_spark_metadata`. A file that the log lacks is usually left by a failed or
 * running batch. But the option `retention` drops old entries and keeps their files, and other jobs may add or rewrite partitions
 * without touching the log. So each folder is judged by how well the log describes it.
 */
import { sep } from "node:path";
import type { InputRange } from "@fanfold/job";
import { bytesOf, filesIn, inParallel, requestsAtATime } from "@fanfold/stores";
import {
  byFolder,
  type Finding,
  type Findings,
  folderOf,
  nameOf,
  namesIn,
  type RecordedFolder,
} from "./commit-record.js";
import type { FoundFiles } from "./file-finder.js";
import { streamLogName } from "./ignored-names.js";

const streamFile = /^part-\d+-[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;
/** A failed try of the first batch is at most this much older than the files that were committed. */
const retryMsMax = 10 * 60_000;
/** A running batch may take this many times as long as the others. */
const slownessMax = 10;

interface Entry {
  readonly path: string;
  readonly modificationTime?: number;
}

interface Batch extends InputRange {
  readonly number: number;
  readonly isCompact: boolean;
}

interface StreamLog {
  /** In the order of their commits, and by name, which is unique and survives a move of the folder. */
  readonly entries: ReadonlyMap<string, Entry>;
  readonly batches: readonly Batch[];
}

type Listed = Pick<FoundFiles, "paths" | "stateOf">;

/** @param streams the folders in which the listing has passed the log of a stream */
export function streamFolders({ paths, stateOf }: Listed, streams: Iterable<string>): RecordedFolder[] {
  return [...streams].flatMap((folder) => {
    const own = paths.filter((path) => path.startsWith(folder) && streamFile.test(nameOf(path)));
    const compare = async (): Promise<Findings> => await compared(folder, { paths: own, stateOf });
    return own.length === 0 ? [] : { program: "a stream of Spark", folder, paths: own, compare };
  });
}

async function compared(root: string, listed: Listed): Promise<Findings> {
  const log = await readLog(root);
  const isLogged = (path: string): boolean => log.entries.has(nameOf(path));
  const unlogged = new Set(listed.paths.filter((path) => !isLogged(path)));
  const compactMs = log.batches.findLast(({ isCompact }) => isCompact)?.modifiedMs ?? 0;
  if ([...unlogged].some((path) => timeOf(path, listed) <= compactMs)) {
    const dropped = await namesEverLogged(log);
    for (const path of unlogged) if (dropped.has(nameOf(path))) unlogged.delete(path);
  }
  const loggedIn = namesByFolder(root, log, listed.paths.find(isLogged));
  const judge = unlogged.size === 0 ? undefined : judgeByTime(log, listed, unlogged);
  const findings = new Map<string, Finding>();
  await inParallel([...byFolder(listed.paths, folderOf)], requestsAtATime, async ([folder, paths]) => {
    const logged = loggedIn.get(folder) ?? [];
    const names = new Set(paths.map(nameOf));
    const present = logged.every((name) => names.has(name)) ? names : await namesIn(folder, "");
    const firstPresent = logged.findIndex((name) => present.has(name));
    // Another job has rewritten the folder.
    if (logged.length > 0 && firstPresent < 0) return;
    const gone = logged.filter((name) => !present.has(name));
    for (const [at, name] of gone.entries())
      findings.set(folder + name, at < firstPresent ? "expired" : "absent");
    const isMatched = logged.length > 0 && gone.length === 0;
    for (const path of paths) if (unlogged.has(path)) findings.set(path, judge!(path, isMatched));
  });
  return findings;
}

/** Returns the logged names for each folder below `root`. The log has full URLs, under which the files may no longer be. */
function namesByFolder(
  root: string,
  { entries }: StreamLog,
  logged: string | undefined,
): Map<string, string[]> {
  const depth =
    logged === undefined ? undefined : logged.slice(root.length).replaceAll(sep, "/").split("/").length - 1;
  const separator = root.at(-1)!;
  const listedFolder = (name: string): string => {
    const folders = entries.get(name)!.path.split("/").slice(0, -1);
    const start =
      depth === undefined ? folders.findLastIndex((each) => !each.includes("=")) + 1 : folders.length - depth;
    return (
      root +
      folders
        .slice(start)
        .map((each) => decodeURIComponent(each) + separator)
        .join("")
    );
  };
  return byFolder([...entries.keys()], listedFolder);
}

/** Returns the finding for an unlogged file, given how the log describes its folder. */
function judgeByTime(
  { entries, batches }: StreamLog,
  listed: Listed,
  unlogged: ReadonlySet<string>,
): (path: string, isFolderMatched: boolean) => Finding {
  const logged = listed.paths.find((path) => entries.has(nameOf(path)));
  const loggedMs = logged === undefined ? Number.POSITIVE_INFINITY : timeOf(logged, listed);
  let firstMs = Math.min(batches[0]?.modifiedMs ?? Number.NEGATIVE_INFINITY, loggedMs);
  for (const { modificationTime } of entries.values())
    firstMs = Math.min(firstMs, modificationTime || firstMs);
  const hasHistory = [...unlogged].some((path) => timeOf(path, listed) < firstMs - retryMsMax);
  // The times of copied files do not show whether their entries have been dropped.
  const isCopy = loggedMs - (entries.get(nameOf(logged ?? ""))?.modificationTime || loggedMs) > retryMsMax;
  const mayHideHistory = isCopy && batches.some(({ isCompact }) => isCompact);
  return (path, isFolderMatched) => {
    const timeMs = timeOf(path, listed);
    if (hasHistory && timeMs < firstMs) return "earlier";
    return !mayHideHistory && (isFolderMatched || isOfNextBatch(timeMs, batches)) ? "uncommitted" : "unclear";
  };
}

function timeOf(path: string, { stateOf }: Listed): number {
  try {
    return stateOf(path).modifiedMs;
  } catch {
    // A failing batch has just removed its file.
    return Date.now();
  }
}

/** Whether a file was written when the batch after the last one was due. That batch may be the first in its folder. */
function isOfNextBatch(timeMs: number, batches: readonly Batch[]): boolean {
  const [firstMs = 0, lastMs = 0] = [batches[0]?.modifiedMs, batches.at(-1)?.modifiedMs];
  // Stores give times in whole seconds, and the files of a copied log show no pace.
  if (lastMs - firstMs < 1_000) return false;
  return timeMs >= lastMs && timeMs - lastMs <= (slownessMax * (lastMs - firstMs)) / (batches.length - 1);
}

/** The log has a file for each batch, with a line of JSON for each of its files. `N.compact` stands for all batches up to N. */
async function readLog(root: string): Promise<StreamLog> {
  const files = [...(await filesIn(root + streamLogName))].filter(([name]) =>
    /^\d+(?:\.compact)?$/.test(name),
  );
  const opened = await inParallel(files, requestsAtATime, async ([name, open]) => {
    // A running stream deletes old batches. One that is still needed leaves a gap.
    const range = await open().catch(() => undefined);
    return range
      ? [{ ...range, number: Number.parseInt(name, 10), isCompact: name.endsWith(".compact") }]
      : [];
  });
  const batches = opened.flat();
  batches.sort((one, other) => one.number - other.number);
  const start = batches.findLastIndex(({ isCompact }) => isCompact);
  const [needed, first] = start < 0 ? [batches, 0] : [batches.slice(start), batches[start]!.number];
  const gap = needed.findIndex(({ number }, index) => number !== first + index);
  if (gap >= 0) throw new Error(`${streamLogName} lacks the batch ${first + gap}`);
  return { entries: await entriesOf(needed), batches };
}

/** The files of single batches stay for a while after a compact file has dropped their entries. */
async function namesEverLogged({ batches }: StreamLog): Promise<ReadonlySet<string>> {
  const replaced = batches.slice(
    0,
    batches.findLastIndex(({ isCompact }) => isCompact),
  );
  const names = await inParallel(replaced, requestsAtATime, async (batch) =>
    batch.isCompact ? [] : [...(await entriesOf([batch]).catch(() => new Map<string, Entry>())).keys()],
  );
  return new Set(names.flat());
}

async function entriesOf(batches: readonly Batch[]): Promise<ReadonlyMap<string, Entry>> {
  const entries = new Map<string, Entry>();
  for (const text of await inParallel(batches, requestsAtATime, (batch) => bytesOf(batch))) {
    const [version, ...lines] = text.toString().trim().split("\n");
    if (version !== "v1") throw new Error(`${streamLogName} has an unknown version`);
    for (const line of lines) {
      const entry: Entry & { readonly action: string } = JSON.parse(line);
      if (entry.action === "delete") entries.delete(nameOf(entry.path));
      else entries.set(nameOf(entry.path), entry);
    }
  }
  return entries;
}
