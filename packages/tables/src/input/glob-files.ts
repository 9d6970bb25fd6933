/** Finds the files that globs match, and lets the event loop run meanwhile. */
import { type Dirent, readdir, realpath } from "node:fs";
import { resolve } from "node:path";
import { glob } from "tinyglobby";

type Listed = (error: Error | null, entries: Dirent[]) => void;

/**
 * The maximum number of folders that are read at once. The glob library would start on all subfolders
 * together, which with a million folders delays heartbeats for many seconds.
 */
const readsAtATime = 64;

/**
 * Is told about every folder and link that a glob search visits, whether it matches or not. An error ends the
 * search.
 */
export interface GlobVisitor {
  /**
   * Called with the entries of each folder. Returns true to have the folder read again. A folder that was
   * reached through a link is given by its real path, and `link` is the path that led to it.
   */
  folder(path: string, entries: readonly Dirent[], link: string | undefined): Promise<boolean>;
  /** Called for each link, before it is followed. */
  link(path: string): Promise<void>;
}

/** Returns the paths that match the patterns, relative to `root` and in no order. */
export async function globFiles(
  root: string,
  patterns: readonly string[],
  visitor: GlobVisitor,
): Promise<string[]> {
  const waiting: (readonly [folder: string, listed: Listed])[] = [];
  const linksTo = new Map<string, string>();
  let reading = 0;
  let failure: unknown;
  const visit = async <T>(act: () => Promise<T>): Promise<T | undefined> => {
    try {
      return failure === undefined ? await act() : undefined;
    } catch (error) {
      failure = error;
      return undefined;
    }
  };
  const readNext = (): void => {
    if (reading === readsAtATime || waiting.length === 0) return;
    const [folder, listed] = waiting.pop()!;
    reading += 1;
    const finish: Listed = (error, entries) => {
      reading -= 1;
      listed(error, failure === undefined ? entries : []);
      readNext();
    };
    readdir(folder, { withFileTypes: true }, async (error, entries) => {
      if (
        error === null &&
        (await visit(() => visitor.folder(folder, entries, linksTo.get(resolve(folder)))))
      )
        readdir(folder, { withFileTypes: true }, finish);
      else finish(error, entries);
    });
  };
  const enqueue = (folder: string, _options: unknown, listed: Listed): void => {
    waiting.push([folder, listed]);
    readNext();
  };
  const follow = (link: string, resolved: (error: Error | null, path: string) => void): void =>
    realpath(link, async (error, path) => {
      await visit(() => visitor.link(link));
      if (error === null) linksTo.set(path, link);
      resolved(error, path);
    });
  const fs = { readdir: enqueue as typeof readdir, realpath: follow as typeof realpath };
  const matches = await glob(patterns, { cwd: root, expandDirectories: false, fs });
  if (failure !== undefined) throw failure;
  return matches;
}
