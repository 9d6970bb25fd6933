/** Moves an output file to its destination, which may be on another file system. */
import { constants, lstatSync, renameSync } from "node:fs";
import { copyFile, open, rename } from "node:fs/promises";
import { FanfoldError } from "@fanfold/job";
import { ObjectMissing, osCodeOf, outputError } from "@fanfold/stores";

interface Placement {
  readonly from: string;
  readonly to: string;
  readonly bytes: number;
}

/**
 * Moves a file and checks its size. If the source is gone, the move is assumed to be done. An unfinished copy
 * is kept at `partial`.
 */
export async function moveFile(
  placement: Placement,
  partial: string = `${placement.to}.partial`,
): Promise<void> {
  try {
    renameSync(placement.from, placement.to);
  } catch (error) {
    const osCode = osCodeOf(error);
    if (osCode === "EXDEV") await copyDurably(placement, partial);
    else if (osCode !== "ENOENT") throw outputError(placement.to, error);
  }
  const bytes = sizeIfAny(placement.to);
  if (bytes !== placement.bytes) throw missingFile(placement, bytes);
}

/** @param found the file's actual size; undefined if it does not exist */
export function missingFile({ from, bytes }: Omit<Placement, "to">, found: number | undefined): FanfoldError {
  const how = found === undefined ? "is gone" : `has ${found} bytes instead of ${bytes}`;
  const message = `the output file ${from} of a finished attempt ${how}`;
  return new FanfoldError("OUTPUT_UNWRITABLE", message, {
    details: { path: from },
    cause: new ObjectMissing(from),
  });
}

/** Returns the size of a file; `undefined` if the path is not a file. */
export function sizeIfAny(path: string): number | undefined {
  try {
    const stats = lstatSync(path);
    return stats.isFile() ? stats.size : undefined;
  } catch (error) {
    if (osCodeOf(error) === "ENOENT") return undefined;
    throw outputError(path, error);
  }
}

/**
 * Copies to another file system. A temporary name is used first, so that a partial copy is never mistaken for
 * the file.
 */
async function copyDurably({ from, to }: Placement, partial: string): Promise<void> {
  await copyFile(from, partial, constants.COPYFILE_FICLONE);
  const handle = await open(partial, "r+");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(partial, to);
}
