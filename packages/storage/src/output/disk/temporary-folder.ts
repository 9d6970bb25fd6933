/** Folders for temporary files: a new one each, in the system's place for them or where the user says. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { outputError } from "../../os-error.js";
import { makeFolders } from "./made-folders.js";

/**
 * Makes a new folder whose name begins with `prefix`, and returns its absolute path. Missing parents are made: `TMPDIR` of a
 * batch system or a fresh container often names a folder that is not there yet.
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
