/** Finds input files by their location, and returns them as ranges. */
import type { InputRange } from "@fanfold/job";
import { bytesAt } from "../bytes/input-file.js";
import type { FileState } from "../files.js";
import { inputError, osCodeOf } from "../os-error.js";
import { isInStore } from "../places/object-place.js";
import { filesAt } from "./files-at.js";
import { openFile } from "./open-file.js";

/** The files of a folder by name, each as a function that returns the file as one range. */
export type FolderFiles = ReadonlyMap<string, () => Promise<InputRange>>;

/**
 * Returns the range of a whole file, with its current size and version. @throws `INPUT_NOT_FOUND`,
 * `INPUT_UNREADABLE`
 */
export async function wholeFile(path: string): Promise<InputRange> {
  return rangeOf(path, (await filesAt(path, "input")).stat(""));
}

async function rangeOf(path: string, state: Promise<FileState>): Promise<InputRange> {
  const { name: _, bytes, ...identity } = await state.catch((error: unknown) => failAsInput(path, error));
  return { path, start: 0, end: bytes, fileBytes: bytes, ...identity };
}

async function failAsInput(path: string, error: unknown): Promise<never> {
  throw (isInStore(path) ? (await import("./store-errors.js")).objectInputError : inputError)(path, error);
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
 * Returns the files of a folder; none if it does not exist. A store may also return the files of subfolders.
 * If a store has more than `filesMax` objects there, only names are returned, and opening one fails.
 * The names that sort before `after` may be missing.
 *
 * @throws `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`
 */
export async function filesIn(
  folder: string,
  filesMax: number = Number.POSITIVE_INFINITY,
  after?: string,
): Promise<FolderFiles> {
  const found = new Map<string, () => Promise<InputRange>>();
  try {
    for await (const page of (await filesAt(folder, "input")).list("", () => false, after)) {
      for (const { name, stat } of page) found.set(name, () => rangeOf(`${folder}/${name}`, stat()));
      // An incomplete log would be mistaken for an earlier version of the table, so only the names are kept.
      if (found.size > filesMax && isInStore(folder))
        return new Map(
          [...found.keys()].map((name) => [name, () => Promise.reject(new Error("too many files"))]),
        );
    }
  } catch (error) {
    if (osCodeOf(error) !== "ENOTDIR") await failAsInput(folder, error);
  }
  return found;
}

/** Yields the relative paths of all files below a folder, without those that have a part beginning with `.` or `_`. */
export async function* visibleFilesBelow(folder: string): AsyncGenerator<string> {
  const isVisible = (name: string): boolean => !/(^|\/)[._]/.test(name);
  try {
    for await (const page of (await filesAt(folder, "input")).list("", isVisible))
      yield* page.map(({ name }) => name).filter(isVisible);
  } catch (error) {
    if (osCodeOf(error) !== "ENOTDIR") throw error;
  }
}
