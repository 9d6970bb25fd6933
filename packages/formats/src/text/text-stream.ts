/**
 * Text that can be read only once, as it arrives. Readers get from it what they would get by reading a file again: its
 * beginning, and the numbers of its lines.
 */
import type { InputRange } from "@fanfold/job";
import {
  feedsIn,
  type NextChunk,
  returnsToLineFeeds,
  StreamFile,
  singleBytes,
  type TextForm,
} from "@fanfold/stores";
import { type Compression, compressionOf, decompressedBytes } from "../input-content.js";

interface OpenStream {
  readonly file: StreamFile;
  readonly compression: Compression | undefined;
  readonly head: Buffer;
}

export interface Beginning {
  readonly bytes: Buffer;
  readonly isWhole: boolean;
}

interface Patience {
  readonly seen?: number;
  readonly lines?: number;
  readonly waitMs?: number;
}

/** How long the first lines wait for more, which show the dialect better. */
const patienceMs = 200;
/** Enough to recognize each compression. */
const magicBytes = 10;
const chunkBytes = 64 * 1024;
/** How far behind a reader an error may lie, or the end of compressed data. */
const keptBytes = 4 * 1024 * 1024;
const [lineFeed, blank] = [10, 32];

export class TextStream {
  readonly range: InputRange & { readonly stream: TextStream };
  /** Set by the reader, because it decides what ends a line. */
  form: TextForm | undefined;
  readonly #raw: StreamFile;
  #text: StreamFile;
  #opening: Promise<OpenStream> | undefined;
  #decompressor: { close(): void } | undefined;
  #hasWaited = false;
  #counted = { position: 0, line: 1 };

  constructor(name: string, next: NextChunk) {
    this.#raw = new StreamFile(name, next);
    this.#text = this.#raw;
    this.range = { ...this.#raw.range, stream: this };
  }

  /** The input is already decompressed. */
  open(): Promise<OpenStream> {
    this.#opening ??= this.#open();
    return this.#opening;
  }

  close(): void {
    this.#decompressor?.close();
  }

  /**
   * Returns the first `count` bytes. If these are slow to come, it returns fewer: whole lines, of which at least `lines`
   * end after the position `seen`.
   */
  async beginning(
    count: number,
    { seen = 0, lines = 1, waitMs = patienceMs }: Patience = {},
  ): Promise<Beginning> {
    await this.open();
    const text = this.#text;
    const isShort = (): boolean => text.end < count && !text.hasEnded;
    for (let [at, found] = [seen, 0]; isShort(); await text.fetch()) {
      found += feedsIn(text.held(at, count), singleBytes);
      at = text.end;
      if (found >= lines) break;
    }
    if (!this.#hasWaited) await this.#fetchWhile(isShort, waitMs);
    const bytes = text.held(0, count);
    if (!isShort()) return { bytes, isWhole: bytes.length < count };
    const end = bytes.lastIndexOf(lineFeed) + 1;
    // In UTF-16LE, a zero completes the line end.
    return { bytes: bytes.subarray(0, end % 2 === 1 && bytes[end] === 0 ? end + 1 : end), isWhole: false };
  }

  isQuiet(): Promise<boolean> {
    return this.#text.isQuiet();
  }

  /** Notes that the records before this position are done with. */
  passed(position: number): void {
    const before = position - keptBytes;
    if (before > this.#counted.position) this.lineAt(before, false);
    this.#text.release(before);
  }

  /** Like `LineCounter.lineAt`, in any order. */
  lineAt(position: number, isWithoutBlanks: boolean): number | undefined {
    if (position < this.#text.start || position > this.#text.end) return undefined;
    const { position: from, line: known } = this.#counted;
    const line = position < from ? known - this.#feeds(position, from) : known + this.#feeds(from, position);
    this.#counted = { position, line };
    if (!isWithoutBlanks) return line;
    const blanks = this.#text.held(position, this.#text.end).findIndex((byte) => byte > blank);
    return line + this.#feeds(position, position + Math.max(0, blanks));
  }

  /** Yields all decompressed bytes, instead of giving them to a reader. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    const { file } = await this.open();
    const chunk = Buffer.allocUnsafeSlow(chunkBytes);
    for (;;) {
      const count = await file.read(chunk, 0, chunkBytes);
      if (count === 0) return;
      this.#text.release(this.#text.position);
      yield chunk.subarray(0, count);
    }
  }

  async #open(): Promise<OpenStream> {
    const raw = this.#raw;
    while (!raw.hasEnded && raw.end < magicBytes && !raw.held(0, magicBytes).includes(lineFeed))
      await raw.fetch();
    const head = Buffer.from(raw.held(0, magicBytes));
    const compression = compressionOf("", head);
    if (compression !== undefined) {
      const [reader, chunk] = [await decompressedBytes(raw, compression), Buffer.allocUnsafeSlow(chunkBytes)];
      this.#decompressor = reader;
      this.#text = new StreamFile(raw.range.path, async () => {
        raw.release(raw.position - keptBytes);
        const count = await reader.read(chunk, 0, chunkBytes);
        return count === 0 ? undefined : chunk.subarray(0, count);
      });
    }
    return { file: this.#text, compression, head };
  }

  async #fetchWhile(isWanted: () => boolean, waitMs: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<true>((resolve) => {
      // If the process was busy, the bytes that have arrived meanwhile come first.
      timer = setTimeout(() => setImmediate(resolve, true), waitMs);
    });
    try {
      while (isWanted() && !this.#hasWaited)
        this.#hasWaited = (await Promise.race([late, this.#text.fetch()])) === true;
    } finally {
      clearTimeout(timer);
    }
  }

  #feeds(from: number, to: number): number {
    const units = this.form?.encoding?.units ?? singleBytes;
    if (!this.form?.endsInReturns) return feedsIn(this.#text.held(from, to), units);
    const bytes = Buffer.from(this.#text.held(from, to + units.bytes));
    returnsToLineFeeds(units)(bytes, true);
    return feedsIn(bytes.subarray(0, to - from), units);
  }
}
