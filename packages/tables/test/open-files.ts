/** Makes this thread's disks treat open files as an NFS client does. It patches a built-in, so only isolated tests may import it. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename, dirname, join } from "node:path";

const { lstatSync, openSync, closeSync, readdirSync, renameSync, rmdirSync, rmSync, unlinkSync } = fs;
const { rm } = fs.promises;

const pathsIn = (root: string) =>
  readdirSync(root, { recursive: true, encoding: "utf8" }).map((name) => join(root, name));

/**
 * Opens all files below `root`, and returns the function that closes them. Until then, a file that is removed or replaced gets a hidden
 * name in its folder, and that name can be neither removed nor changed.
 */
export function holdOpen(root: string): () => void {
  const files = pathsIn(root).filter((path) => lstatSync(path).isFile());
  // A link gives a file a second path, and each file must be opened once to be closed.
  const paths = new Map(files.map((path) => [lstatSync(path).ino, path]));
  const open = new Map([...paths].map(([ino, path]) => [ino, openSync(path, "r")]));
  const isHidden = (path: string) => basename(path).startsWith(".nfs");
  function checkNotHidden(path: string): void {
    if (isHidden(path)) throw Object.assign(new Error(`EBUSY: ${path}`), { code: "EBUSY" });
  }
  function hideIfOpen(path: string): boolean {
    checkNotHidden(path);
    const ino = lstatSync(path, { throwIfNoEntry: false })?.ino ?? 0;
    if (open.has(ino)) renameSync(path, join(dirname(path), `.nfs${ino.toString(16)}`));
    return open.has(ino);
  }
  const unlink = (path: string) => void (hideIfOpen(path) || unlinkSync(path));
  function remove(path: string): void {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) {
      for (const name of readdirSync(path)) remove(join(path, name));
      rmdirSync(path);
    } else if (stats) unlink(path);
  }
  function rename(from: string, to: string): void {
    checkNotHidden(from);
    lstatSync(from);
    hideIfOpen(to);
    renameSync(from, to);
  }
  Object.assign(fs, { unlinkSync: unlink, rmSync: remove, renameSync: rename });
  Object.assign(fs.promises, { rm: async (path: string) => remove(path) });
  syncBuiltinESMExports();
  return () => {
    Object.assign(fs, { unlinkSync, rmSync, renameSync });
    Object.assign(fs.promises, { rm });
    syncBuiltinESMExports();
    for (const file of open.values()) closeSync(file);
    for (const path of pathsIn(root).filter(isHidden)) if (fs.existsSync(path)) unlinkSync(path);
  };
}
