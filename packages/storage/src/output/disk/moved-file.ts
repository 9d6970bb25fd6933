/** Moves an output file to where it is to be, also to another filesystem. */
import { constants, lstatSync, renameSync } from "node:fs";
import { copyFile, open, rename } from "node:fs/promises";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf, outputError } from "../../os-error.js";

interface Placement {
  readonly from: string;
  readonly to: string;
  readonly bytes: number;
}

/** Moves a file, unless that has been done (which is when it is gone), and checks its size. An unfinished copy lies at `partial`. */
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

/** `found`: its size, if it is there at all. */
export function missingFile({ from, bytes }: Omit<Placement, "to">, found: number | undefined): FanfoldError {
  const how = found === undefined ? "is gone" : `has ${found} bytes instead of ${bytes}`;
  const message = `the output file ${from} of a finished attempt ${how}`;
  return new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: from } });
}

/** The size of a file; `undefined` where there is none. */
export function sizeIfAny(path: string): number | undefined {
  try {
    const stats = lstatSync(path);
    return stats.isFile() ? stats.size : undefined;
  } catch (error) {
    if (osCodeOf(error) === "ENOENT") return undefined;
    throw outputError(path, error);
  }
}

/** To another filesystem; under another name first, so that half a copy is never taken for the file. */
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
