/**
 * Finds where CSV rows start, without parsing them. A quoted field may contain line ends, so the quotes must
 * be tracked from the start of the file. Most of a file is scanned at memory speed.
 */
import type { CsvStyle } from "./csv-rows.js";

const lineFeed = 10;
const carriageReturn = 13;
const blank = 32;
const tab = 9;
const backslash = 92;

/** The scanner's state before the next byte. */
const state = { cell: 0, quoted: 1, escaped: 2, closed: 3, behind: 4 } as const;

export class RowStarts {
  /**
   * The first row start at or after each wanted position. Duplicates are omitted, as are positions with no
   * row after them.
   */
  readonly found: number[] = [];
  readonly #wanted: readonly number[];
  readonly #style: CsvStyle;
  readonly #delimiter: number;
  readonly #quote: number;
  #next = 0;
  #position: number;
  #state: number = state.cell;
  /** Whether a quote would open a field here. */
  #isAtStart = true;

  /**
   * @param wanted Positions in ascending order. Scanning begins at `start`, which must be the start of a row.
   */
  constructor(style: CsvStyle, start: number, wanted: readonly number[]) {
    this.#style = style;
    this.#delimiter = style.delimiter.charCodeAt(0);
    this.#quote = style.quote?.charCodeAt(0) ?? -1;
    this.#position = start;
    this.#wanted = wanted;
  }

  /** Whether quotes alone determine the row boundaries in this style, for any content. */
  static canTell({ delimiter, quote, comment, hasUnquotedEscapes }: CsvStyle): boolean {
    if (hasUnquotedEscapes) return false;
    return comment === null && delimiter.charCodeAt(0) < 0x80 && (quote ?? '"').charCodeAt(0) < 0x80;
  }

  get isDone(): boolean {
    return this.#next === this.#wanted.length;
  }

  /**
   * Scans the next bytes. Returns false after a malformed row, because only a reader can tell where the next
   * row starts.
   */
  take(bytes: Buffer): boolean {
    const hasQuotes = this.#quote >= 0 && bytes.includes(this.#quote);
    const isRight = hasQuotes || this.#state !== state.cell ? this.#walk(bytes) : this.#passLines(bytes);
    this.#position += bytes.length;
    return isRight;
  }

  /** Scans bytes without quotes, in which every line end also ends a row. */
  #passLines(bytes: Buffer): boolean {
    for (let at = 0; !this.isDone;) {
      const from = Math.max(at, this.#wanted[this.#next]! - this.#position - 1);
      const end = from >= bytes.length ? -1 : bytes.indexOf(lineFeed, from);
      if (end < 0) break;
      at = end + 1;
      this.#add(this.#position + at);
    }
    const last = bytes.at(-1);
    const isBlank = last === blank && this.#style.hasBlanks;
    // Spaces after a delimiter may continue in the next chunk.
    this.#isAtStart = isBlank ? this.#endsInBlankStart(bytes) : last === lineFeed || last === this.#delimiter;
    return true;
  }

  #endsInBlankStart(bytes: Buffer): boolean {
    let at = bytes.length - 1;
    while (at >= 0 && bytes[at] === blank) at -= 1;
    return at < 0 ? this.#isAtStart : bytes[at] === lineFeed || bytes[at] === this.#delimiter;
  }

  #walk(bytes: Buffer): boolean {
    const quote = this.#quote;
    const delimiter = this.#delimiter;
    const { hasBackslashes, hasBlanks } = this.#style;
    let now = this.#state;
    let isAtStart = this.#isAtStart;
    // Searching a string takes a third of the time of searching a buffer.
    const text = hasBackslashes || hasBlanks || quote < 0 ? undefined : bytes.toString("latin1");
    const mark = this.#style.quote!;
    for (let at = 0; at < bytes.length; at += 1) {
      if (text !== undefined && now <= state.quoted && bytes[at] !== quote) {
        // Skip to the next quote. Line ends matter only from the next wanted position on.
        const wanted =
          now === state.cell ? (this.#wanted[this.#next] ?? 0) - this.#position - 1 : bytes.length;
        if (at < wanted) {
          const found = text.indexOf(mark, at);
          at = Math.min(found < 0 ? bytes.length : found, wanted);
          isAtStart = bytes[at - 1] === lineFeed || bytes[at - 1] === delimiter;
          if (at === bytes.length) break;
        }
      }
      const byte = bytes[at];
      if (now === state.quoted) {
        if (byte === quote) now = state.closed;
        else if (hasBackslashes && byte === backslash) now = state.escaped;
      } else if (now === state.escaped) now = state.quoted;
      else if (byte === quote && (now === state.closed || isAtStart)) now = state.quoted;
      else if (byte === lineFeed) {
        now = state.cell;
        isAtStart = true;
        if (this.#position + at + 1 >= this.#wanted[this.#next]!) this.#add(this.#position + at + 1);
      } else if (byte === delimiter) {
        now = state.cell;
        isAtStart = true;
      } else if (now === state.closed || now === state.behind) {
        if (byte !== blank && byte !== tab && byte !== carriageReturn) return false;
        now = state.behind;
      } else isAtStart = isAtStart && hasBlanks && byte === blank;
    }
    this.#state = now;
    this.#isAtStart = isAtStart;
    return true;
  }

  #add(start: number): void {
    this.found.push(start);
    while (!this.isDone && this.#wanted[this.#next]! <= start) this.#next += 1;
  }
}
