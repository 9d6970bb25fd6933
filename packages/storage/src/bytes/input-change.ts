/**
 * Decides whether a file is still the one that a job was planned on.
 *
 * Splits are byte positions in the file as it was then. A file that has only grown, as a log does, still holds those
 * bytes, and every attempt reads the same ones. A file that became shorter, was replaced or was written over does not.
 */
import { readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { FanfoldError, type InputRange } from "@fanfold/job";

/** Bytes looked at on each end of a file: enough to tell most files apart, and one page to read. */
export const edgeBytes: number = 4096;

/** What the system says about a file; the fields of `Stats` that matter here. */
export interface FileState {
  readonly size: number;
  readonly mtimeMs: number;
  readonly ino: number;
}

/**
 * Returns what has happened to the file, or `undefined` when the planned bytes are still there.
 *
 * The same size and time are enough, since some network file systems give a file another inode number on each machine.
 * `edgesCrc` computes the checksum of the planned edges from the file as it is now.
 */
export function changeOf(planned: InputRange, found: FileState, edgesCrc: () => number): string | undefined {
  const { fileBytes, modifiedMs, inode } = planned;
  const hasSameSize = found.size === fileBytes;
  if (hasSameSize && found.mtimeMs === modifiedMs) return undefined;
  if (inode !== undefined && found.ino !== inode) return "it was replaced by another file";
  if (found.size < fileBytes) return shortened(fileBytes, found.size);
  if (planned.edgesCrc !== undefined && edgesCrc() !== planned.edgesCrc) return "its content was replaced";
  const isWhollyKnown = planned.edgesCrc !== undefined && fileBytes <= 2 * edgeBytes;
  return hasSameSize && !isWhollyKnown ? "it was modified without growing" : undefined;
}

export function shortened(fromBytes: number, toBytes: number): string {
  return `it became shorter, from ${fromBytes} to ${toBytes} bytes`;
}

/** CRC-32 of the first and the last `edgeBytes` of the file's first `fileBytes` bytes. `head` is what it starts with. */
export function edgesCrcOf(descriptor: number, fileBytes: number, head: Buffer): number {
  const first = head.subarray(0, Math.min(edgeBytes, fileBytes));
  const length = Math.min(edgeBytes, fileBytes - first.length);
  if (length <= 0) return crc32(first);
  const last = Buffer.allocUnsafe(length);
  const count = readSync(descriptor, last, 0, length, fileBytes - length);
  return crc32(last.subarray(0, count), crc32(first));
}

/** One for all files, since memory of its own for each would cost more than to read it. */
const edge = Buffer.allocUnsafeSlow(edgeBytes);

/** The first bytes of a file, valid until the next call. */
export function headOf(descriptor: number): Buffer {
  return edge.subarray(0, readSync(descriptor, edge, 0, edgeBytes, 0));
}

/** Another attempt would find the same, so the job fails with the first. */
export function inputChanged(path: string, change: string): FanfoldError {
  const message = `input changed while the job ran: ${path}: ${change}`;
  return new FanfoldError("INPUT_CHANGED", message, { details: { path, retry: "never" } });
}
