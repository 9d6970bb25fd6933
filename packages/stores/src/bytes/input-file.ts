/** The interface of an input file for readers, wherever it is stored. */
import type { InputRange } from "@fanfold/job";

/** A sequential source of bytes: a file, or the decompressed content of one. */
export interface ByteReader {
  /**
   * Reads up to `length` bytes into `target` at `at`, and returns their number; 0 at the end. It returns a
   * promise only if the bytes must be fetched or decompressed, because local files are read five times as
   * fast without promises.
   */
  read(target: Buffer, at: number, length: number): number | Promise<number>;
}

/** Positions in a file; `end` is not included. */
export interface ByteSpan {
  readonly start: number;
  readonly end: number;
}

/**
 * An open file that is known to hold the content that the job was planned on. Readers see it end at its
 * planned size, even if it has grown. Only one `read` may be pending at a time.
 */
export interface InputFile extends ByteReader {
  readonly range: InputRange;
  /** The next `read` begins here, also outside of the range. */
  seek(position: number): void;
  /** Announces the spans that will be read, so that a remote file prefetches these and not its whole range. */
  willRead?(spans: readonly ByteSpan[]): void;
  /**
   * Returns the bytes of the range that were read since the last call. Over all splits, they add up to the
   * input's size.
   */
  takeBytesRead(): number;
  /** Whether the file has grown since planning, so that its last planned record may be incomplete. */
  hasGrown(): boolean;
  /** @throws `INPUT_CHANGED` if the file no longer holds the planned content */
  checkUnchanged(): Promise<void>;
  close(): void;
}

/**
 * Reads `length` bytes from `position`, or fewer if the file ends. The file's position is left after them.
 */
export function bytesAt(
  file: Pick<InputFile, "seek" | "read">,
  position: number,
  length: number,
): Promise<Buffer> {
  return fillFrom(file, position, Buffer.allocUnsafe(length));
}

/** Like `bytesAt`, into the caller's buffer. */
export async function fillFrom(
  file: Pick<InputFile, "seek" | "read">,
  position: number,
  bytes: Buffer,
): Promise<Buffer> {
  const { length } = bytes;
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
