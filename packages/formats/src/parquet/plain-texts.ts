/** Decodes strings in Parquet's plain encoding, where each follows its length. */
import { AsciiTexts, isAsciiText, latin1Slice, textSlackBytes, utf8Slice } from "@fanfold/records";

/** V8 copies a substring up to this length. A longer one would keep its whole window in memory. */
const copiedCharsMax = 12;
/**
 * Short ASCII strings are sliced from a decoded window of this size, because a substring costs a quarter of a
 * call to Node's decoder.
 */
const windowBytes = 4096;

export class PlainTexts {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #total: number;
  #position = 0;

  constructor({ buffer, byteOffset, byteLength }: Uint8Array) {
    const length = Math.min(byteLength + textSlackBytes, buffer.byteLength - byteOffset);
    this.#bytes = Buffer.from(buffer, byteOffset, length);
    this.#view = new DataView(buffer, byteOffset, length);
    this.#total = byteLength;
  }

  /**
   * Returns the next strings as ranges of the page's bytes if all are ASCII. Otherwise it consumes nothing.
   * `bounds` has two elements per string.
   */
  takeAscii(bounds: Int32Array): AsciiTexts | undefined {
    const view = this.#view;
    const last = Math.min(this.#total, view.byteLength - textSlackBytes);
    let end = this.#position;
    for (let at = 0; at < bounds.length; at += 2) {
      const start = end + 4;
      const length = start <= last ? view.getInt32(end, true) : -1;
      if (length < 0 || length > last - start) return undefined;
      end = start + length;
      if (!isAsciiText(view, start, end)) return undefined;
      bounds[at] = start;
      bounds[at + 1] = end;
    }
    this.#position = end;
    return new AsciiTexts(this.#bytes, bounds);
  }

  /** Returns the next strings. @throws `Error` if the bytes end before them */
  take(count: number): string[] {
    const bytes = this.#bytes;
    const view = this.#view;
    const total = this.#total;
    const texts: string[] = [];
    let window = "";
    let windowStart = 0;
    let end = this.#position;
    for (let n = 0; n < count; n++) {
      const start = end + 4;
      const length = start <= total ? view.getInt32(end, true) : -1;
      end = start + length;
      if (length < 0 || end > total) throw new Error("a string extends beyond its page");
      if (!isAscii(view, start, end)) texts.push(utf8Slice(bytes, start, end));
      else if (length > copiedCharsMax) texts.push(latin1Slice(bytes, start, end));
      else {
        if (end > windowStart + window.length) {
          windowStart = start;
          window = latin1Slice(bytes, start, Math.min(total, start + windowBytes));
        }
        texts.push(window.substring(start - windowStart, end - windowStart));
      }
    }
    this.#position = end;
    return texts;
  }
}

/**
 * Whether a string is ASCII. It reads four bytes at a time, so for a shorter string it also reads a part of
 * the length prefix, whose bytes are below 128 too.
 */
function isAscii(view: DataView, start: number, end: number): boolean {
  let all = view.getInt32(end - 4, true);
  for (let at = start; at < end - 4; at += 4) all |= view.getInt32(at, true);
  return (all & 0x80808080) === 0;
}
