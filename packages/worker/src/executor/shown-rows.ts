/** Moves the rows of a previewed step from the attempt's output file into its report. */

import { openSync, readSync } from "node:fs";
import { descriptor } from "@fanfold/records";
import type { TaskResult } from "@fanfold/scheduler";

/** Rows beyond this size are dropped. No row is cut in half. */
const shownBytesMax: number = 4 * 1024 * 1024;

/** A task with several parts has a file for each. */
export function withShownRows(result: TaskResult, rowsMax: number): TaskResult {
  const files = result.outputs.filter(({ name }) => name === result.outputs[0]!.name);
  const chunks: Buffer[] = [];
  let freeBytes = shownBytesMax;
  for (const { path, bytes } of files) {
    if (freeBytes > 0) chunks.push(startOf(path, Math.min(bytes, freeBytes)));
    freeBytes -= bytes;
  }
  const lines = Buffer.concat(chunks);
  let end = 0;
  for (let rows = 0; rows < rowsMax && lines.includes("\n", end); rows += 1)
    end = lines.indexOf("\n", end) + 1;
  return { ...result, outputs: [], shown: lines.subarray(0, end) };
}

function startOf(path: string, bytes: number): Buffer {
  const lines = Buffer.alloc(bytes);
  using file = descriptor(openSync(path, "r"));
  return lines.subarray(0, readSync(file.fd, lines, 0, bytes, 0));
}
