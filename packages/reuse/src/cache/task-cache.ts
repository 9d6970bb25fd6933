/**
 * The cached tasks of one job, in `tasks/<job name>` of a cache folder.
 *
 *     entries/<key>                                    the result of a task
 *     runs/<job id>/started.<time>.<partitions>        written by each process of a run
 *     runs/<job id>/task.<key>.<note>                  the run has used or made that entry
 *     runs/<job id>/succeeded
 *
 * The files under `runs` are empty, and their names hold all their data, so one listing reads them all. Only in a
 * store, where each write is paid for, the note of a combined task holds the names of its parts' notes, one per line. The notes
 * decide what is pruned and explain cache misses, but never decide a hit. No file is changed in place, so
 * runs can share a cache without a lock. No file is synced, because an entry that a crash has truncated fails its checksum.
 */

import { posix } from "node:path";
import {
  type FileState,
  type Files,
  filesAt,
  inParallel,
  isGone,
  isInStore,
  isReplaced,
  listAll,
  requestsAtATime,
  unfinishedEnding,
} from "@fanfold/stores";
import { type EntryFile, entryOf, type OpenEntry, openEntry } from "./task-entry.js";

interface TaskNote {
  readonly key: string;
  readonly note: string;
}

export interface RunRecord {
  readonly jobId: string;
  readonly startedMs: number;
  readonly partitions: number;
  readonly hasSucceeded: boolean;
  readonly tasks: readonly TaskNote[];
  /** The files that record the run, relative to the job's cache folder. */
  readonly names: readonly string[];
}

export interface CachedJob {
  readonly job: string;
  readonly tasks: number;
  readonly bytes: number;
  /** When a run last used the cache, in milliseconds since 1970. */
  readonly usedMs: number;
}

const tasksFolder = "tasks";
const successesKept = 3;
/** An unfinished entry that was last written to this long ago belongs to a killed process. */
const unfinishedMsMax = 3_600_000;
/**
 * The free disk space that the cache leaves unused. The cache is usually on the output's disk, whose last
 * space the job itself needs.
 */
const spare = { share: 0.05, bytesMax: 1024 ** 3 } as const;
const ownName =
  /^(?:entries\/[\da-f]{64}(?:\.[\w.-]+)?|runs\/[\w.-]+\/(?:succeeded|(?:started|task)\.[\w.-]+))$/;

export function taskFolderOf(jobName: string): string {
  return `${tasksFolder}/${jobName}`;
}

export class TaskCache {
  readonly #location: string;

  constructor(cacheDir: string, jobName: string) {
    this.#location = `${cacheDir.replace(/\/$/, "")}/${taskFolderOf(jobName)}`;
  }

  /**
   * Opens a cache entry; `undefined` if there is none with this key. @throws if it is damaged or cannot be
   * read
   */
  async open(key: string): Promise<OpenEntry | undefined> {
    return openEntry(key, (await filesAt(this.#location)).read(`entries/${key}`));
  }

  /** @param onChunk is awaited after each chunk; if it throws, nothing is stored */
  async store(
    key: string,
    { outcome, files }: { readonly outcome: unknown; readonly files: readonly EntryFile[] },
    onChunk: () => Promise<void>,
  ): Promise<void> {
    const { bytes, chunks } = entryOf(key, outcome, files);
    async function* paced(): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        yield chunk;
        await onChunk();
      }
    }
    const cache = await filesAt(this.#location);
    cache.makeFolder("entries", true);
    checkRoom(cache, bytes);
    await cache.write(`entries/${key}`, { chunks: paced(), bytes });
  }

  noteStart(jobId: string, partitions: number): Promise<void> {
    return this.#note(`runs/${jobId}/started.${Date.now()}.${partitions}`);
  }

  /**
   * Records that a run uses an entry. Call it before `store`, so that no other run prunes the entry. `note`
   * becomes part of a file name.
   */
  noteTask(jobId: string, key: string, note: string): Promise<void> {
    return this.#note(`runs/${jobId}/${fileOf({ key, note })}`);
  }

  /** Like `noteTask` for a combined task and for each of its parts. */
  async noteCombined(jobId: string, whole: TaskNote, parts: readonly TaskNote[]): Promise<void> {
    if (isInStore(this.#location))
      await this.#note(`runs/${jobId}/${fileOf(whole)}`, parts.map(fileOf).join("\n"));
    else await Promise.all([whole, ...parts].map(({ key, note }) => this.noteTask(jobId, key, note)));
  }

  /** Returns the runs, the latest first. */
  async runs(): Promise<readonly RunRecord[]> {
    if (!isInStore(this.#location)) return runsOf(await this.#list("runs"));
    const listed = await measured(this.#location, "runs");
    const runs = runsOf(listed.map(({ name }) => name));
    const filled = new Map(listed.filter(({ bytes }) => bytes > 0).map((file) => [file.name, file]));
    // A key has the same parts in all runs. The note of the latest run is the last to be pruned.
    const latest = new Map<string, FileState>();
    for (const name of runs.toReversed().flatMap(({ names }) => names))
      if (filled.has(name)) latest.set(posix.basename(name), filled.get(name)!);
    const parts = new Map(
      await inParallel(
        [...latest],
        requestsAtATime,
        async ([name, file]) => [name, await this.#partsIn(file)] as const,
      ),
    );
    const partsOf = (name: string): readonly TaskNote[] =>
      filled.has(name) ? parts.get(posix.basename(name))! : [];
    return runs.map((run) => ({ ...run, tasks: [...run.tasks, ...run.names.flatMap(partsOf)] }));
  }

  async #partsIn(file: FileState): Promise<readonly TaskNote[]> {
    const chunks: Uint8Array[] = [];
    try {
      for await (const chunk of (await filesAt(this.#location)).read(file)) chunks.push(chunk);
    } catch (error) {
      // Another run has pruned the note, or another attempt has written it again.
      if (!isGone(error) && !isReplaced(error)) throw error;
    }
    return tasksOf(Buffer.concat(chunks).toString().split("\n"));
  }

  /** Returns the number of partitions of the latest run that had any; `undefined` also if the cache cannot be read. */
  async partitions(): Promise<number | undefined> {
    const runs = runsOf(await this.#list("runs").catch(() => []));
    return runs.find(({ partitions }) => partitions > 0)?.partitions;
  }

  /**
   * Records that a run has succeeded, and prunes the cache: it removes the runs before the last three
   * successful ones, and the entries that only they used. Idempotent.
   */
  async noteSuccess(jobId: string): Promise<void> {
    // List the entries before the runs. A concurrent run records each entry before storing it, so none of its
    // entries can then look unused.
    const entries = await this.#list("entries");
    if (entries.length === 0 && (await this.#list("runs")).length === 0) return;
    await this.#note(`runs/${jobId}/succeeded`);
    const runs = await this.runs();
    const oldest = runs.filter(({ hasSucceeded }) => hasSucceeded)[successesKept - 1];
    const isKept = (run: RunRecord): boolean => run.startedMs >= (oldest?.startedMs ?? 0);
    const used = new Set(
      runs.filter(isKept).flatMap(({ tasks }) => tasks.map(({ key }) => `entries/${key}`)),
    );
    const unused = entries.filter((name) => !used.has(name) && !name.endsWith(unfinishedEnding));
    if (entries.some((name) => name.endsWith(unfinishedEnding))) unused.push(...(await this.#abandoned()));
    await this.#remove(unused);
    await this.#remove(runs.flatMap((run) => (isKept(run) ? [] : run.names)));
  }

  /** Removes all entries and runs, and no other files. */
  async clear(): Promise<void> {
    for (const folder of ["entries", "runs"]) await this.#remove(await this.#list(folder));
  }

  async #abandoned(): Promise<readonly string[]> {
    return (await measured(this.#location, "entries"))
      .filter(
        ({ name, modifiedMs }) =>
          name.endsWith(unfinishedEnding) && Date.now() - modifiedMs > unfinishedMsMax,
      )
      .map(({ name }) => name);
  }

  async #list(folder: string): Promise<readonly string[]> {
    return (await listAll(await filesAt(this.#location), `${folder}/`)).map(({ name }) => name);
  }

  async #note(name: string, text = ""): Promise<void> {
    const cache = await filesAt(this.#location);
    cache.makeFolder(posix.dirname(name), true);
    await cache.write(name, Buffer.from(text));
  }

  async #remove(names: readonly string[]): Promise<void> {
    await (await filesAt(this.#location)).remove(names.filter((name) => ownName.test(name)));
  }
}

function checkRoom(cache: Files, bytes: number): void {
  const disk = cache.space();
  if (disk === undefined || disk.bytes === 0) return;
  if (disk.freeBytes < bytes + Math.min(spare.bytesMax, disk.bytes * spare.share))
    throw new Error("the disk is nearly full");
}

/** Returns the files below a folder, without those that another run removes meanwhile. */
async function measured(location: string, folder: string): Promise<readonly FileState[]> {
  const listed = await listAll(await filesAt(location), `${folder}/`);
  const found = await inParallel(listed, requestsAtATime, ({ stat }) =>
    stat().catch((error: unknown) => (isGone(error) ? [] : Promise.reject(error))),
  );
  return found.flat();
}

function fileOf({ key, note }: TaskNote): string {
  return `task.${key}.${note}`;
}

function tasksOf(files: readonly string[]): readonly TaskNote[] {
  return files
    .map((file) => file.split("."))
    .flatMap(([kind, key = "", ...note]) => (kind === "task" ? { key, note: note.join(".") } : []));
}

function runsOf(names: readonly string[]): readonly RunRecord[] {
  const byJob = new Map<string, string[]>();
  for (const name of names) {
    if (!ownName.test(name)) continue;
    const [, jobId, file] = name.split("/") as [string, string, string];
    byJob.getOrInsert(jobId, []).push(file);
  }
  return [...byJob].map(([jobId, files]) => runOf(jobId, files)).sort((a, b) => b.startedMs - a.startedMs);
}

function runOf(jobId: string, files: readonly string[]): RunRecord {
  const fields = files.map((file) => file.split("."));
  const starts = fields.filter(([kind]) => kind === "started");
  return {
    jobId,
    startedMs: starts.reduce((latest, [, atMs]) => Math.max(latest, Number(atMs) || 0), 0),
    partitions: Number.parseInt(starts[0]?.[2] ?? "", 10) || 0,
    hasSucceeded: files.includes("succeeded"),
    tasks: tasksOf(files),
    names: files.map((file) => `runs/${jobId}/${file}`),
  };
}

/** Returns the jobs that have tasks in a cache, by name. */
export async function cachedJobs(cacheDir: string): Promise<readonly CachedJob[]> {
  const jobs = new Map<string, CachedJob>();
  for (const { name, bytes, modifiedMs } of await measured(cacheDir.replace(/\/$/, ""), tasksFolder)) {
    const [, job = "", rest = ""] = /^[^/]+\/([^/]+)\/(.*)$/.exec(name) ?? [];
    if (!ownName.test(rest)) continue;
    const known = jobs.get(job) ?? { tasks: 0, bytes: 0, usedMs: 0 };
    const tasks = known.tasks + Number(/^entries\/\w+$/.test(rest));
    jobs.set(job, {
      job,
      tasks,
      bytes: known.bytes + bytes,
      usedMs: Math.max(known.usedMs, Math.floor(modifiedMs)),
    });
  }
  return [...jobs.values()].sort((a, b) => a.job.localeCompare(b.job));
}
