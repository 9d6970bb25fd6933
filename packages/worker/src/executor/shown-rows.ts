/** Moves the rows of a previewed step from the attempt's output file into its report. */
import { closeSync, openSync, readSync } from "node:fs";
import type { TaskResult } from "@fanfold/scheduler";

/** Rows beyond this size are dropped. No row is cut in half. */
const shownBytesMax: number = 4 * 1024 * 1024;

export function withShownRows(result: TaskResult): TaskResult {
  const [file] = result.outputs;
  const shown =
    file === undefined ? new Uint8Array(0) : linesOf(file.path, Math.min(file.bytes, shownBytesMax));
  return { ...result, outputs: [], shown };
}

function linesOf(path: string, bytes: number): Uint8Array {
  const lines = Buffer.alloc(bytes);
  const file = openSync(path, "r");
  try {
    const read = readSync(file, lines, 0, bytes, 0);
    return lines.subarray(0, lines.lastIndexOf("\n", read) + 1);
  } finally {
    closeSync(file);
  }
}
