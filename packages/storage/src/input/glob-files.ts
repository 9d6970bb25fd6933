/** Finds the files that globs match, and lets the event loop run meanwhile. */
import { type Dirent, readdir } from "node:fs";
import { glob } from "tinyglobby";

type Listed = (error: Error | null, entries: Dirent[]) => void;

/** The library starts to read all subfolders at once. With a million, heartbeats would wait for many seconds. */
const readsAtATime = 64;

/** Returns paths relative to `root`, in no order. */
export function globFiles(root: string, patterns: readonly string[]): Promise<string[]> {
  const waiting: (readonly [folder: string, listed: Listed])[] = [];
  let reading = 0;
  const readNext = (): void => {
    if (reading === readsAtATime || waiting.length === 0) return;
    const [folder, listed] = waiting.pop()!;
    reading += 1;
    readdir(folder, { withFileTypes: true }, (error, entries) => {
      reading -= 1;
      listed(error, entries);
      readNext();
    });
  };
  const enqueue = (folder: string, _options: unknown, listed: Listed): void => {
    waiting.push([folder, listed]);
    readNext();
  };
  return glob(patterns, { cwd: root, expandDirectories: false, fs: { readdir: enqueue as typeof readdir } });
}
