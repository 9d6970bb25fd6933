/**
 * Decodes a block of bytes to one string, from which records are sliced.
 *
 * For ASCII, decoding a whole block is a memory copy, and V8 slices without copying. Decoding each line would
 * cost ten times as much. The drawback is that a string which user code keeps holds its whole block in
 * memory.
 *
 * Byte offsets of lines are computed on demand, since they are rarely needed.
 */
import { isAscii, isUtf8, transcode } from "node:buffer";
import type { LineBlock } from "@fanfold/stores";
import { invalidText, type TextRules } from "./encoding-error.js";

/** A cached position: the start of line `line` as an index in the text (`at`) and as a byte offset. */
interface Cursor {
  line: number;
  at: number;
  offset: number;
}

const lineFeed = 10;
const byteOrderMark: readonly number[] = [0xef, 0xbb, 0xbf];

export class TextBlock {
  readonly text: string;
  /** Position in the file of the first character. */
  readonly offset: number;
  /**
   * The original bytes. They are kept only if invalid ones were replaced, so that offsets cannot be computed
   * from the text.
   */
  readonly #bytes: Buffer | undefined;
  readonly #isOneByteEach: boolean;
  #cursor: Cursor;

  /** @throws `INPUT_ENCODING` with the offset of the first line that is not UTF-8. */
  constructor(
    path: string,
    block: Pick<LineBlock, "bytes" | "length" | "offset" | "text">,
    decoding: TextRules,
  ) {
    if (block.text !== undefined) {
      const isMarked = block.offset === 0 && block.text.startsWith("\uFEFF");
      this.text = isMarked ? block.text.slice(1) : block.text;
      this.offset = block.offset + (isMarked ? byteOrderMark.length : 0);
      this.#isOneByteEach = false;
      this.#cursor = { line: 0, at: 0, offset: this.offset };
      return;
    }
    const start = block.offset === 0 ? byteOrderMarkBytes(block.bytes, block.length) : 0;
    const bytes = block.bytes.subarray(start, block.length);
    this.offset = block.offset + start;
    this.#isOneByteEach = isAscii(bytes);
    const isValid = this.#isOneByteEach || isUtf8(bytes);
    if (!isValid && decoding.invalid === "error") throw invalidText(path, bytes, this.offset, decoding);
    this.text = textOf(bytes, this.#isOneByteEach, isValid);
    this.#bytes = isValid ? undefined : Buffer.from(bytes);
    this.#cursor = { line: 0, at: 0, offset: this.offset };
  }

  /** Byte offset in the file of the `line`-th line of this block. */
  offsetOfLine(line: number): number {
    const cursor = line < this.#cursor.line ? { line: 0, at: 0, offset: this.offset } : this.#cursor;
    let { at } = cursor;
    for (let i = cursor.line; i < line; i += 1) at = this.#afterLineFeed(at);
    this.#cursor = { line, at, offset: cursor.offset + this.#bytesBetween(cursor.at, at) };
    return this.#cursor.offset;
  }

  /** Whether invalid bytes were replaced with U+FFFD. */
  get hasReplacements(): boolean {
    return this.#bytes !== undefined;
  }

  /** Byte offset in the file of the character at `at`, which must be the first of a line if the text has replacements. */
  offsetOfCharacter(at: number): number {
    if (this.#bytes === undefined) return this.offset + this.#bytesBetween(0, at);
    let bytes = 0;
    for (
      let next = this.text.indexOf("\n");
      next >= 0 && next < at;
      next = this.text.indexOf("\n", next + 1)
    ) {
      bytes = this.#bytes.indexOf(lineFeed, bytes) + 1;
    }
    return this.offset + (at === this.text.length ? this.#bytes.length : bytes);
  }

  #afterLineFeed(at: number): number {
    return (this.#bytes === undefined ? this.text.indexOf("\n", at) : this.#bytes.indexOf(lineFeed, at)) + 1;
  }

  #bytesBetween(start: number, end: number): number {
    if (this.#isOneByteEach || this.#bytes !== undefined) return end - start;
    return Buffer.byteLength(this.text.slice(start, end));
  }
}

/**
 * Decodes a block. Valid UTF-8 is transcoded through UTF-16, for which Node has SIMD code. That is 1.6 times
 * as fast as decoding it directly.
 */
function textOf(bytes: Buffer, isOneByteEach: boolean, isValid: boolean): string {
  if (isOneByteEach) return bytes.toString("latin1");
  return isValid ? transcode(bytes, "utf8", "utf16le").toString("utf16le") : bytes.toString("utf8");
}

export function byteOrderMarkBytes(bytes: Buffer, length: number): number {
  const isMarked =
    length >= byteOrderMark.length && byteOrderMark.every((byte, index) => bytes[index] === byte);
  return isMarked ? byteOrderMark.length : 0;
}
