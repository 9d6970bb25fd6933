/**
 * A stream of Spark logs the files of each batch in `_spark_metadata`. A file that the log lacks is usually left by a failed or
 * running batch. But the option `retention` drops old entries and keeps their files, and other jobs may add or rewrite partitions
 * without touching the log. So each folder is judged by how well the log describes it.
 */
import { sep } from "node:path";
import type { InputRange } from "@fanfold/job";
import { bytesOf, filesIn, inParallel, requestsAtATime } from "@fanfold/stores";
import {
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
/** Stores give times in whole seconds. */
const clockStepMs = 1_000;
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
  const unlogged = listed.paths.filter((path) => !isLogged(path));
  const judge = unlogged.length === 0 ? undefined : await judgeOf(root, log, listed, unlogged);
  const loggedIn = namesByFolder(root, log, listed.paths.find(isLogged));
  const names = new Set(listed.paths.map(nameOf));
  const order = [...log.entries.keys()];
  const oldest = new Set(
    order.slice(
      0,
      Math.max(
        0,
        order.findIndex((name) => names.has(name)),
      ),
    ),
  );
  const findings = new Map<string, Finding>();
  await inParallel([...Map.groupBy(listed.paths, folderOf)], requestsAtATime, async ([folder, paths]) => {
    const logged = loggedIn.get(folder) ?? [];
    const present = logged.every((name) => names.has(name)) ? names : await namesIn(folder, "");
    const gone = logged.filter((name) => !present.has(name));
    const isRewritten = gone.length > 0 && gone.length === logged.length;
    for (const name of isRewritten ? [] : gone)
      findings.set(folder + name, oldest.has(name) ? "expired" : "absent");
    for (const path of paths.filter((each) => !isLogged(each))) {
      const finding = isRewritten ? "rewritten" : judge!(path, logged.length > 0 && gone.length === 0);
      if (finding !== undefined) findings.set(path, finding);
    }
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
  return Map.groupBy([...entries.keys()], listedFolder);
}

/** Returns a function that judges an unlogged file by its time. It returns undefined for one that was committed. */
async function judgeOf(
  root: string,
  log: StreamLog,
  listed: Listed,
  unlogged: readonly string[],
): Promise<(path: string, isFolderMatched: boolean) => Finding | undefined> {
  const { entries, batches } = log;
  const byName = new Map(listed.paths.map((path) => [nameOf(path), path]));
  const logged = byName.get([...entries.keys()].find((name) => byName.has(name)) ?? "");
  const loggedMs = logged === undefined ? Number.POSITIVE_INFINITY : timeOf(logged, listed);
  let firstMs = Math.min(batches[0]?.modifiedMs ?? Number.NEGATIVE_INFINITY, loggedMs);
  for (const { modificationTime } of entries.values())
    firstMs = Math.min(firstMs, modificationTime || firstMs);
  const leadMs = unlogged.reduce((most, path) => Math.max(most, firstMs - timeOf(path, listed)), -Infinity);
  // The times of copied files do not show whether their entries have been dropped.
  const isCopy = loggedMs - (entries.get(nameOf(logged ?? ""))?.modificationTime || loggedMs) > clockStepMs;
  // Retention drops only the oldest entries.
  const dropped = leadMs >= 0 || isCopy ? await namesDropped(log) : new Set<string>();
  const isWhole = dropped.size === 0 && (batches[0]?.number ?? 0) === 0;
  const isHistory = dropped.size > 0 || (!isWhole && leadMs > retryMsMax);
  const isRunning = (timeMs: number): boolean => isOfNextBatch(timeMs, batches);
  // A job that is no stream leaves this marker.
  const hasOtherWriter =
    unlogged.some((path) => isRunning(timeOf(path, listed))) && (await namesIn(root, "_SUCCESS")).size > 0;
  return (path, isFolderMatched) => {
    if (dropped.has(nameOf(path))) return undefined;
    const timeMs = timeOf(path, listed);
    if (timeMs < firstMs && isHistory) return "earlier";
    if ((isCopy && !isWhole) || (timeMs < firstMs && leadMs > (isWhole ? retryMsMax : clockStepMs)))
      return "unclear";
    return isFolderMatched || (isRunning(timeMs) && !hasOtherWriter) ? "uncommitted" : "unclear";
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
  // The files of a copied log show no pace.
  if (lastMs - firstMs < clockStepMs) return false;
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

/** The earlier files of the log stay for a while after a compact file has dropped their entries. */
async function namesDropped({ batches, entries }: StreamLog): Promise<ReadonlySet<string>> {
  const compact = batches.findLastIndex(({ isCompact }) => isCompact);
  const names = await inParallel(batches.slice(0, Math.max(0, compact)), requestsAtATime, async (batch) => {
    const own = await entriesOf([batch]).catch(() => new Map<string, Entry>());
    return [...own.keys()].filter((name) => !entries.has(name));
  });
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
