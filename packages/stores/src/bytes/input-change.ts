/**
 * Decides whether a file is still the one that a job was planned on.
 *
 * Splits are byte positions in the file as it was at planning time. A file that has only grown, like a log,
 * still has those bytes, so every attempt reads the same ones. A file that was truncated, replaced or
 * overwritten does not.
 */
import { readSync } from "node:fs";
import { crc32 } from "node:zlib";
import { FanfoldError, type InputRange } from "@fanfold/job";

/**
 * How many bytes are checksummed at each end of a file. This distinguishes most files and costs one page
 * read.
 */
export const edgeBytes: number = 4096;

/** The fields of `Stats` that matter here. */
export interface FileState {
  readonly size: number;
  readonly mtimeMs: number;
  readonly ino: number;
}

/**
 * Returns what has happened to the file, or `undefined` when the planned bytes are still there.
 *
 * Equal size and modification time suffice, since some network file systems give a file a different inode
 * number on each machine. `edgesCrc` computes the checksum of the planned edges from the current file.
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

/**
 * Returns the CRC-32 of the first and last `edgeBytes` within the file's first `fileBytes` bytes. `head`
 * holds the file's first bytes.
 */
export function edgesCrcOf(descriptor: number, fileBytes: number, head: Buffer): number {
  const first = head.subarray(0, Math.min(edgeBytes, fileBytes));
  const length = Math.min(edgeBytes, fileBytes - first.length);
  if (length <= 0) return crc32(first);
  const last = Buffer.allocUnsafe(length);
  const count = readSync(descriptor, last, 0, length, fileBytes - length);
  return crc32(last.subarray(0, count), crc32(first));
}

/** One buffer for all files, since allocating one per file would cost more than the read. */
const edge = Buffer.allocUnsafeSlow(edgeBytes);

/** The first bytes of a file, valid until the next call. */
export function headOf(descriptor: number): Buffer {
  return edge.subarray(0, readSync(descriptor, edge, 0, edgeBytes, 0));
}

/**
 * Creates the error for a changed input. It is never retried, because another attempt would fail the same
 * way.
 */
export function inputChanged(path: string, change: string): FanfoldError {
  const message = `input changed while the job ran: ${path}: ${change}`;
  return new FanfoldError("INPUT_CHANGED", message, { details: { path, retry: "never" } });
}
