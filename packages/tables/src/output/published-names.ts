/** Names the files of a published output. */
import { basename, extname } from "node:path";
import { foldersOf, isFileList } from "@fanfold/formats";
import { FanfoldError, isOutputName } from "@fanfold/job";
import { placeholderOf, twinOf } from "@fanfold/records";
import type { ManifestFile } from "@fanfold/stores";
import { DiskSort, paced } from "@fanfold/stores";
import { OwnNames } from "./own-names.js";
import type { PublishRequest, WinningFile, WinningTask } from "./publish-request.js";

/**
 * The folder for skipped records. It is next to the manifest, and its underscore hides it from readers of the
 * output.
 */
const skippedFolder = "_skipped";

/** Returns the file name of a twin (a typed copy for `collect`); `undefined` for any other file. */
export function recordsFileOf(winner: Pick<WinningFile, "name" | "path">, task: number): string | undefined {
  const output = twinOf(winner);
  return output === undefined ? undefined : `${output}-${paddedNumber(task)}.records`;
}

/**
 * A file of the output and its sources. If several tasks have shared a partition, their files are
 * concatenated.
 */
export interface NamedFile {
  readonly winners: readonly [WinningFile, ...WinningFile[]];
  /**
   * The file's entry in the manifest. If several files are concatenated, the SHA-256 is not known yet, and
   * that of the first is a placeholder.
   */
  readonly file: ManifestFile;
}

/**
 * Yields the files of the output: first those that the tasks report directly, in task order, and then those
 * in file lists, by name. Twins are left out. `folder` holds a temporary file if the lists are long.
 */
export async function* namedFiles(
  request: Pick<PublishRequest, "tasks" | "inFolders" | "mode" | "jobId">,
  read: (list: WinningFile) => AsyncIterable<readonly WinningFile[]>,
  folder: string,
): AsyncGenerator<NamedFile> {
  const { tasks, inFolders = false } = request;
  const tag = request.mode && request.jobId;
  const ofReduces = new Set(
    tasks.flatMap(({ stage, outputs }) => (stage === "reduce" ? outputs.map(({ name }) => name) : [])),
  );
  const named = (task: WinningTask, winner: WinningFile): NamedFile => {
    const isShared = task.stage === "map" && ofReduces.has(winner.name);
    const name = publishedName(task, winner, { inFolders, isShared, tag });
    return { winners: [winner], file: manifestFileOf(name, task, winner) };
  };
  const plain = new Map<string, NamedFile>();
  using listed = new DiskSort<NamedFile>(() => folder);
  for await (const { task, winner, isListed } of winnersOf(request, read)) {
    const each = named(task, winner);
    const { name } = each.file;
    if (isListed) listed.add(name, each);
    else plain.set(name, plain.has(name) ? joined(plain.get(name)!, each) : each);
  }
  yield* paced(plain.values());
  const ownNames = new OwnNames(plain.keys());
  for await (const [name, pieces] of paced(listed.entries())) {
    if (pieces.some(({ winners }) => winners[0].ownName !== undefined)) ownNames.check(name, pieces.length);
    yield pieces.reduce(joined);
  }
}

export interface Winner {
  readonly task: WinningTask;
  readonly winner: WinningFile;
  readonly isListed: boolean;
}

/** Yields the files to publish, with each file list replaced by its files. */
export async function* winnersOf(
  { tasks, mode }: Pick<PublishRequest, "tasks" | "mode">,
  read: (list: WinningFile) => AsyncIterable<readonly WinningFile[]>,
): AsyncGenerator<Winner> {
  const written = new Set(tasks.flatMap(({ outputs }) => outputs.map(({ name }) => name)));
  for (const task of tasks) {
    for (const output of task.outputs) {
      if (twinOf(output) !== undefined) continue;
      const empty = placeholderOf(output);
      if (empty !== undefined) {
        // An update gets no placeholder for an empty output, because the table may already have files.
        if (!written.has(empty) && mode === undefined)
          yield { task, winner: { ...output, name: empty }, isListed: false };
        written.add(empty);
        continue;
      }
      const isListed = isFileList(output);
      for await (const files of isListed ? read(output) : [[output]])
        for (const winner of files) yield { task, winner, isListed };
    }
  }
}

export function manifestFileOf(
  name: string,
  task: WinningTask,
  { bytes, records, sha256 }: WinningFile,
): ManifestFile {
  return { name, bytes, records, sha256, stage: task.stage, task: numberOf(task), attempt: task.attempt };
}

function joined(before: NamedFile, { winners, file }: NamedFile): NamedFile {
  const [bytes, records] = [before.file.bytes + file.bytes, before.file.records + file.records];
  return { winners: [...before.winners, ...winners], file: { ...before.file, bytes, records } };
}

/**
 * Returns a file's path in the output. `isShared` means that reduce tasks also write an output of this name.
 * `tag` distinguishes the name from those of other jobs.
 */
export function publishedName(
  task: Pick<WinningTask, "stage" | "stageId" | "index" | "partition">,
  file: Pick<WinningFile, "name" | "path" | "ownName" | "number">,
  {
    inFolders,
    isShared,
    tag,
  }: { readonly inFolders: boolean; readonly isShared: boolean; readonly tag?: string | undefined },
): string {
  const { stage, stageId } = task;
  const [name, path] = [placeholderOf(file) ?? file.name, file.path];
  const end = `${tag === undefined ? "" : `-${tag}`}-${file.number ?? paddedNumber(numberOf(task))}${extensionOf(path)}`;
  if (name === skippedFolder)
    return `${skippedFolder}/part-${stage}${stageId === undefined ? "" : `-${stageId}`}${end}`;
  if (name !== "part" && !isOutputName(name)) {
    throw new FanfoldError("OUTPUT_NAME_INVALID", `not the name of an output: ${JSON.stringify(name)}`);
  }
  // A numbered file is staged under its name. One that a row has named is not, and keeps its name in an update.
  const isTagged = tag !== undefined && basename(path) === file.ownName;
  const ownName = isTagged ? file.ownName?.replace(/^part/, () => `part-${tag}`) : file.ownName;
  if (ownName !== undefined) return `${name === "part" ? "" : `${name}/`}${ownName}`;
  const infix = isShared && !inFolders ? "-map" : "";
  const folder = valueFolderOf(path);
  if (folder !== "") return `${name === "part" ? "" : `${name}/`}${folder}part${infix}${end}`;
  return `${name}${inFolders ? "/part" : infix}${end}`;
}

/** Whether a name has the tag of a job, so that no other job writes it. */
export function hasJobId(name: string, jobId: string): boolean {
  return name.includes(`-${jobId}-`);
}

/** Returns a file's extension, such as `.csv`, or `.csv.gz` for one that a writer has compressed. */
export function extensionOf(path: string): string {
  return /\.[\w-]+\.(?:gz|zst)$/.exec(path)?.[0] ?? extname(path);
}

/** Returns the partition folders, such as `date=2026-12-21/`, that contain an attempt's file. */
function valueFolderOf(path: string): string {
  const folders = foldersOf(path);
  const named = folders.slice(folders.findLastIndex((name) => !name.includes("=")) + 1);
  return named.map((name) => `${name}/`).join("");
}

function numberOf({ index, partition = index }: Pick<WinningTask, "index" | "partition">): number {
  return partition;
}

function paddedNumber(task: number): string {
  return String(task).padStart(5, "0");
}
