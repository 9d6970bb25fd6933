/**
 * An input file on a local or mounted disk, open for reading.
 *
 * Every attempt of a task must read the same bytes. So readers see the file end at its planned size, even if
 * it has grown. The file is compared with its planned state when it is opened, and again after its range has
 * been read.
 */
import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { FanfoldError, type InputRange } from "@fanfold/job";
import { inputError } from "../os-error.js";
import { changeOf, edgesCrcOf, headOf, inputChanged, shortened } from "./input-change.js";
import type { InputFile } from "./input-file.js";

/**
 * The delays before a file that seems changed is checked again. During an append, its time may be new while
 * its size is still old, and network file systems may report both up to a second late.
 */
const looksAgainMs: readonly number[] = [10, 90, 1000];

export class LocalFile implements InputFile {
  readonly range: InputRange;
  readonly #descriptor: number;
  /** Where the file ends for its readers. */
  #end: number;
  #position: number;
  #bytesRead = 0;
  /**
   * The position up to which the range's bytes have been counted. Bytes beyond the range, or read twice, are
   * not progress.
   */
  #countedTo: number;
  #isOpen = true;

  private constructor(range: InputRange) {
    this.range = range;
    this.#position = range.start;
    this.#countedTo = range.start;
    this.#descriptor = openInput(range.path);
    this.#end = range.fileBytes;
  }

  /** @throws `INPUT_NOT_FOUND`, `INPUT_UNREADABLE`, `INPUT_UNSUPPORTED`, `INPUT_CHANGED`. */
  static async open(range: InputRange): Promise<LocalFile> {
    for (let look = 0; ; look += 1) {
      // Reopen the file, which makes network file systems ask their server again.
      const file = new LocalFile(range);
      const change = file.#changeOrClose();
      if (change === undefined) return file;
      file.close();
      const waitMs = looksAgainMs[look];
      if (waitMs === undefined) throw inputChanged(range.path, change);
      await setTimeout(waitMs);
    }
  }

  takeBytesRead(): number {
    const bytes = this.#bytesRead;
    this.#bytesRead = 0;
    return bytes;
  }

  seek(position: number): void {
    this.#position = position;
  }

  read(target: Buffer, at: number, length: number): number {
    const wanted = Math.min(length, this.#end - this.#position);
    if (wanted <= 0) return 0;
    try {
      const count = readSync(this.#descriptor, target, at, wanted, this.#position);
      this.#position += count;
      const reached = Math.min(this.#position, this.range.end);
      this.#bytesRead += Math.max(0, reached - this.#countedTo);
      this.#countedTo = Math.max(this.#countedTo, reached);
      // Check for truncation, which would otherwise be reported as a malformed record.
      if (count === 0) this.#checkLength();
      return count;
    } catch (error) {
      throw inputError(this.range.path, error);
    }
  }

  hasGrown(): boolean {
    return statOf(this.#descriptor, this.range.path).size > this.range.fileBytes;
  }

  async checkUnchanged(): Promise<void> {
    let change = this.#change();
    for (const waitMs of looksAgainMs) {
      if (change === undefined) return;
      await setTimeout(waitMs);
      change = this.#change();
    }
    if (change !== undefined) throw inputChanged(this.range.path, change);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    closeSync(this.#descriptor);
  }

  #changeOrClose(): string | undefined {
    try {
      return this.#change();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  #change(): string | undefined {
    const { path, fileBytes } = this.range;
    const stats = statOf(this.#descriptor, path);
    if (!stats.isFile()) throw unsupportedInput(path, stats);
    // Virtual files, such as those in /proc, report a size of 0.
    if (fileBytes === 0 && stats.size === 0) this.#end = Number.POSITIVE_INFINITY;
    return changeOf(this.range, stats, () =>
      edgesCrcOf(this.#descriptor, fileBytes, headOf(this.#descriptor)),
    );
  }

  #checkLength(): void {
    const { size } = statOf(this.#descriptor, this.range.path);
    const { path, fileBytes } = this.range;
    if (size < fileBytes) throw inputChanged(path, shortened(fileBytes, size));
  }
}

/** Opens a file for reading. If it turns out to be a pipe, this does not block until a writer opens it. */
export function openInput(path: string): number {
  try {
    return openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (error) {
    throw inputError(path, error);
  }
}

/**
 * Creates the error for an input that is not a regular file. Other kinds cannot be read twice or by byte
 * range.
 */
export function unsupportedInput(path: string, stats: Stats): FanfoldError {
  const message = `input is not a regular file: ${path} is ${kindOf(stats)}`;
  return new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path } });
}

function kindOf(stats: Stats): string {
  if (stats.isDirectory()) return "a folder";
  if (stats.isFIFO()) return "a named pipe";
  if (stats.isSocket()) return "a socket";
  return stats.isCharacterDevice() || stats.isBlockDevice() ? "a device" : "of an unknown kind";
}

export function statOf(descriptor: number, path: string): Stats {
  try {
    return fstatSync(descriptor);
  } catch (error) {
    throw inputError(path, error);
  }
}
