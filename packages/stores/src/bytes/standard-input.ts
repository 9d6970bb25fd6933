/**
 * Copies standard input to a file. It can be read only once, but a job reads its input by range, and again
 * after a failure.
 */
import { createWriteStream } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { withoutQuery } from "@fanfold/job";
import { osCodeOf, outputError } from "../os-error.js";

const spooledName = "standard-input";

/**
 * Writes all of `stream` to a file in `dir`, a temporary folder named `fanfold-…`, and returns the file's path. Gzip data is recognised
 * when it is read.
 *
 * @throws `DISK_FULL`, `OUTPUT_UNWRITABLE`; what was written is removed.
 */
export async function spoolStandardInput(stream: Readable, dir: string): Promise<string> {
  const path = join(dir, spooledName);
  try {
    await pipeline(stream, createWriteStream(path, { flags: "wx", highWaterMark: 1024 * 1024 }));
    return path;
  } catch (error) {
    const failure = outputError(path, error, "temporary files");
    if (osCodeOf(error) !== "EEXIST") await rm(path, { force: true }).catch(() => {});
    throw failure;
  }
}

/**
 * Whether the file at `path` was written by `spoolStandardInput`. Such a file is removed with its job, so messages
 * must not suggest commands that use it.
 */
export function isStandardInput(path: string): boolean {
  return basename(path) === spooledName && basename(dirname(path)).startsWith("fanfold-");
}

/** Returns the name of an input for messages. */
export function inputName(path: string): string {
  return isStandardInput(path) ? "standard input" : withoutQuery(path);
}
