/** Publishes an output that is one file, with no manifest. */
import { randomUUID } from "node:crypto";
import { link, lstat, open, realpath, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import {
  chunksOfFile,
  filesAt,
  isGone,
  isInStore,
  outputStoreOf,
  syncFolderIfAny,
  takeAccessOf,
} from "@fanfold/stores";
import { publicationError } from "./destination.js";
import { stageBeside } from "./disk/file-staging.js";
import { makeFolders } from "./disk/made-folders.js";
import { moveFile } from "./disk/moved-file.js";
import { checkCalls } from "./disk/needed-calls.js";
import type { RunFolder } from "./disk/run-folders.js";

/** @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE` */
export async function checkSingleFile(path: string, force: boolean): Promise<void> {
  await checkName(path, force);
  if (!isInStore(path)) checkCalls(dirname(await realpath(path).catch(() => path)), ["rename files"]);
}

async function checkName(path: string, force: boolean): Promise<void> {
  if (isInStore(path)) await outputStoreOf(path);
  const looking = isInStore(path) ? (await filesAt(dirname(path))).stat(basename(path)) : lstat(path);
  const found = await looking.catch((error: unknown) =>
    isGone(error) ? undefined : Promise.reject(publicationError(path, error)),
  );
  if (found === undefined) return;
  if ("isDirectory" in found && found.isDirectory())
    throw new FanfoldError(
      "OUTPUT_EXISTS",
      `${path} is a folder. Choose another name, or write a folder with save(path, writer).`,
      { details: { path } },
    );
  if (!force)
    throw new FanfoldError("OUTPUT_EXISTS", `${path} exists. To replace it, pass { force: true }.`, {
      details: { path },
    });
}

/** Creates the folder in which these files are written; `undefined` if that is the run's temporary folder. */
export function stageSingleFiles(paths: readonly string[]): RunFolder | undefined {
  return stageBeside(paths.map((path) => (isInStore(path) ? undefined : path)));
}

/** Moves a local file to `path`, where it appears whole or not at all. @throws the errors of `checkSingleFile`, `DISK_FULL` */
export async function publishSingleFile(from: string, path: string, force: boolean): Promise<void> {
  await checkName(path, force);
  try {
    const { size: bytes } = await stat(from);
    if (!isInStore(path))
      return await placeOnDisk({ from, bytes }, await realpath(path).catch(() => path), force);
    await (await filesAt(dirname(path))).write(basename(path), { chunks: chunksOf(from), bytes });
  } catch (error) {
    throw publicationError(path, error);
  }
}

async function* chunksOf(path: string): AsyncGenerator<Uint8Array> {
  yield* chunksOfFile(path);
}

async function placeOnDisk(
  file: { readonly from: string; readonly bytes: number },
  path: string,
  force: boolean,
): Promise<void> {
  makeFolders(dirname(path), "output");
  const hidden = join(dirname(path), `.fanfold-${randomUUID()}`);
  try {
    await moveFile({ ...file, to: hidden }, hidden);
    const handle = await open(hidden, "r+");
    await handle.sync().finally(() => handle.close());
    // A private file must not become readable by being replaced.
    const earlier = await stat(path).catch(() => undefined);
    if (earlier !== undefined) takeAccessOf(earlier, hidden);
    // Unlike a rename, a link never replaces a file. Some disks have no links.
    await link(hidden, path).catch(async () => {
      await checkName(path, force);
      await rename(hidden, path);
    });
    await syncFolderIfAny(dirname(path));
  } finally {
    await rm(hidden, { force: true });
  }
}
