/** What readers ask of an input file, wherever it is stored. */
import type { InputRange } from "@fanfold/job";

/** Where bytes come from, one after the other: a file, or what a compressed file decompresses to. */
export interface ByteReader {
  /**
   * Puts up to `length` bytes at `at`; 0 at the end. A number for bytes that are at hand, a promise where they must be
   * fetched or decompressed first: files on disk are read five times as fast without promises.
   */
  read(target: Buffer, at: number, length: number): number | Promise<number>;
}

/** Positions in a file; `end` is not included. */
export interface ByteSpan {
  readonly start: number;
  readonly end: number;
}

/**
 * An open file that is known to hold what the job was planned on. It ends for its readers where it ended then, however
 * much is appended. One `read` at a time.
 */
export interface InputFile extends ByteReader {
  readonly range: InputRange;
  /** The next `read` begins here, also outside of the range. */
  seek(position: number): void;
  /** Announces the spans that will be read, so that a remote file prefetches these and not its whole range. */
  willRead?(spans: readonly ByteSpan[]): void;
  /** Bytes of the range read since the last call: over all splits, they add up to the size of the input. */
  takeBytesRead(): number;
  /** Whether the file goes on behind what was planned, so that its last record may have been half written then. */
  hasGrown(): boolean;
  /** @throws `INPUT_CHANGED` when the file does not hold any more what was planned. */
  checkUnchanged(): Promise<void>;
  close(): void;
}

/** The bytes from `position` on; fewer than `length` only where the file ends before. Leaves the file behind them. */
export async function bytesAt(
  file: Pick<InputFile, "seek" | "read">,
  position: number,
  length: number,
): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  let filled = 0;
  file.seek(position);
  while (filled < length) {
    const result = file.read(bytes, filled, length - filled);
    const count = typeof result === "number" ? result : await result;
    if (count === 0) break;
    filled += count;
  }
  return bytes.subarray(0, filled);
}
