/** Creates folders for temporary files, in the system's temporary folder or in one that the user chooses. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { outputError } from "@fanfold/stores";
import { makeFolders } from "./made-folders.js";

/**
 * Creates a new folder whose name begins with `prefix`, and returns its absolute path. Missing parents are
 * created too, because `TMPDIR` often names a missing folder on batch systems and in new containers.
 *
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export function makeTemporaryFolder(prefix: string, parent: string = tmpdir()): string {
  const path = resolve(parent);
  makeFolders(path, "temporary files");
  try {
    return mkdtempSync(join(path, prefix));
  } catch (error) {
    throw outputError(path, error, "temporary files");
  }
}

/** Like `makeTemporaryFolder`, for a folder that is removed at the end of the block. */
export function temporaryFolder(prefix: string): Disposable & { readonly path: string } {
  const path = makeTemporaryFolder(prefix);
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) };
}
