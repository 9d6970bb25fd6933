/** Finds and lists files by their location, on a disk and in a store alike. */
import { readdir, stat } from "node:fs/promises";
import type { InputRange } from "@fanfold/job";
import { bytesAt } from "../bytes/input-file.js";
import { inputError, osCodeOf } from "../os-error.js";
import { isInStore } from "./object-place.js";
import type { InputStore } from "./object-store.js";
import { openFile } from "./open-file.js";

/** The files of a folder by name, each as a function that returns the file as one range. */
export type FolderFiles = ReadonlyMap<string, () => Promise<InputRange>>;

function whole(path: string, bytes: number, modifiedMs: number): InputRange {
  return { path, start: 0, end: bytes, fileBytes: bytes, modifiedMs };
}

async function storeAt(location: string): Promise<{ readonly store: InputStore; readonly key: string }> {
  return (await import("./known-stores.js")).storeOf(location);
}

/**
 * Returns the range of a whole file, with its current size and version. @throws `INPUT_NOT_FOUND`,
 * `INPUT_UNREADABLE`
 */
export async function wholeFile(path: string): Promise<InputRange> {
  if (!isInStore(path)) {
    const { size, mtimeMs } = await stat(path).catch((error: unknown) =>
      Promise.reject(inputError(path, error)),
    );
    return whole(path, size, mtimeMs);
  }
  const { store, key } = await storeAt(path);
  try {
    const found = await store.find(key);
    if (found === undefined) throw new (await import("./object-store.js")).ObjectMissing(key);
    return { ...whole(path, found.bytes, found.modifiedMs), version: found.version };
  } catch (error) {
    throw (await import("./store-errors.js")).objectInputError(path, error);
  }
}

/** Returns the raw bytes of a range, without decompressing them. */
export async function bytesOf(range: InputRange): Promise<Buffer> {
  const file = await openFile(range);
  try {
    return await bytesAt(file, range.start, range.end - range.start);
  } finally {
    file.close();
  }
}

/**
 * Returns the entries of a folder; none if it does not exist. A store also returns the files of subfolders.
 * If a store has more than `filesMax` objects there, only names are returned, and opening one fails.
 */
export async function filesIn(
  folder: string,
  filesMax: number = Number.POSITIVE_INFINITY,
): Promise<FolderFiles> {
  const found = new Map<string, () => Promise<InputRange>>();
  if (!isInStore(folder)) {
    for (const name of await readdir(folder).catch(noneIfAbsent))
      found.set(name, () => wholeFile(`${folder}/${name}`));
    return found;
  }
  const { store, key } = await storeAt(folder);
  for await (const page of store.list(`${key}/`, () => false)) {
    for (const { key: own, bytes, modifiedMs, version } of page) {
      const name = own.slice(key.length + 1);
      found.set(name, () => Promise.resolve({ ...whole(`${folder}/${name}`, bytes, modifiedMs), version }));
    }
    // An incomplete log would be mistaken for an earlier version of the table, so only the names are kept.
    if (found.size > filesMax)
      return new Map(
        [...found.keys()].map((name) => [name, () => Promise.reject(new Error("too many files"))]),
      );
  }
  return found;
}

/** Yields the relative paths of all files below a folder, without those that have a part beginning with `.` or `_`. */
export async function* visibleFilesBelow(folder: string): AsyncGenerator<string> {
  const isVisible = (name: string): boolean => !/(^|\/)[._]/.test(name);
  if (!isInStore(folder)) {
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(noneIfAbsent)) {
      if (!isVisible(entry.name)) continue;
      if (!entry.isDirectory()) yield entry.name;
      else
        for await (const name of visibleFilesBelow(`${folder}/${entry.name}`)) yield `${entry.name}/${name}`;
    }
    return;
  }
  const { store, key } = await storeAt(folder);
  const prefix = key === "" ? "" : `${key}/`;
  for await (const page of store.list(prefix))
    yield* page
      .map((object) => object.key.slice(prefix.length))
      .filter((name) => isVisible(name) && !/(^|\/)$/.test(name));
}

function noneIfAbsent(error: unknown): never[] {
  if (osCodeOf(error) === "ENOENT" || osCodeOf(error) === "ENOTDIR") return [];
  throw error;
}
