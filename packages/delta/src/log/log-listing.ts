/**
 * Lists the end of a table's log, so that the cost does not grow with the table's age. `_last_checkpoint` only says where to begin: a
 * listing always reaches the end of the log, and counts only if it has a checkpoint.
 */
import { type InputRange, isSwitchedOff } from "@fanfold/job";
import {
  currentStoreRun,
  type FolderFiles,
  filesAt,
  filesIn,
  inputError,
  isGone,
  wholeFile,
} from "@fanfold/stores";
import { versionName } from "./actions.js";

interface KnownLog {
  readonly files: FolderFiles;
  /** The latest commit as it was then. */
  readonly last: (InputRange & { readonly number: number }) | undefined;
}

const newLogs = (): Map<string, KnownLog> => new Map();

/** Returns the files of a log from a recent checkpoint on, or all of them. */
export async function recentLog(folder: string): Promise<FolderFiles> {
  if (isSwitchedOff("listing-reuse")) return await filesIn(folder);
  const logs = currentStoreRun()?.state(newLogs);
  const known = logs?.get(folder);
  const files =
    (known && (await extended(folder, known))) ??
    (await fromCheckpoint(folder, known ? latestCheckpointIn(known.files) : await pointerIn(folder)));
  logs?.set(folder, { files, last: await lastCommitOf(files) });
  return files;
}

/** Returns the files of a log from a version on. It may also have earlier ones. */
export function logFrom(folder: string, version: number): Promise<FolderFiles> {
  return filesIn(folder, undefined, isSwitchedOff("listing-reuse") ? undefined : versionName(version));
}

async function fromCheckpoint(folder: string, version: number): Promise<FolderFiles> {
  const files = version > 0 ? await logFrom(folder, version) : undefined;
  if (files === undefined || latestCheckpointIn(files) < 0) return await filesIn(folder);
  return files;
}

/** Returns -1 if `_last_checkpoint` is missing, damaged or unreadable. */
async function pointerIn(folder: string): Promise<number> {
  try {
    const { version } = JSON.parse((await (await filesAt(folder, "input")).note("_last_checkpoint"))!.text);
    return Number.isSafeInteger(version) ? version : -1;
  } catch {
    return -1;
  }
}

/**
 * A disk can only list a whole folder, so a run does that once, and then looks for the next versions by name. There is no gap before
 * them as long as the last known commit is unchanged, because a log is cleaned up from its beginning.
 */
async function extended(folder: string, { files, last }: KnownLog): Promise<FolderFiles | undefined> {
  // A store lists its files with their versions, in one request.
  if (last === undefined || last.version !== undefined) return undefined;
  const [found, disk] = [new Map(files), await filesAt(folder, "input")];
  const add = async (name: string): Promise<boolean> => {
    const exists = await disk
      .stat(name)
      .then(Boolean, (error: unknown) => !isGone(error) && Promise.reject(inputError(folder, error)));
    if (exists) found.set(name, () => wholeFile(`${folder}/${name}`));
    return exists;
  };
  let version = last.number;
  do await add(`${versionName(version)}.checkpoint.parquet`);
  while (await add(`${versionName(++version)}.json`));
  const now = await wholeFile(last.path).catch(() => undefined);
  return now?.modifiedMs === last.modifiedMs && now?.fileBytes === last.fileBytes ? found : undefined;
}

async function lastCommitOf(log: FolderFiles): Promise<KnownLog["last"]> {
  const number = latestVersionIn(log);
  const range = await log
    .get(`${versionName(number)}.json`)?.()
    .catch(() => undefined);
  return range && { ...range, number };
}

function latestCheckpointIn(log: FolderFiles): number {
  const name = checkpointsIn(log)[0]?.[0];
  return name === undefined ? -1 : versionOf(name);
}

/** Returns -1 for a log without commits and checkpoints. */
export function latestVersionIn(log: FolderFiles): number {
  return [...log.keys()]
    .filter((name) => /^\d{20}\.json$/.test(name))
    .reduce((latest, name) => Math.max(latest, versionOf(name)), latestCheckpointIn(log));
}

export function versionOf(name: string): number {
  return Number(name.slice(0, 20));
}

/** Returns the files of each complete checkpoint, classic, multi-part or V2. The latest comes first. */
export function checkpointsIn(log: FolderFiles): readonly (readonly string[])[] {
  const complete: (readonly string[])[] = [];
  const parts = new Map<string, string[]>();
  for (const name of [...log.keys()].filter((each) => each.includes(".checkpoint.")).sort()) {
    const [, count] = /^\d{20}\.checkpoint\.\d{10}\.(\d{10})\.parquet$/.exec(name) ?? [];
    if (count !== undefined) {
      const own = parts.getOrInsert(`${versionOf(name)} ${count}`, []);
      if (own.push(name) === Number(count)) complete.push(own);
    } else if (/^\d{20}\.checkpoint\.(?:parquet|[\da-f-]{36}\.(?:json|parquet))$/i.test(name))
      complete.push([name]);
  }
  return complete.reverse();
}
