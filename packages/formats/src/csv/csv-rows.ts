/**
 * Parses CSV (RFC 4180) into rows, with the position of each.
 *
 * Beyond the RFC: an empty line is not a row, a quote inside an unquoted field is data, spaces after a
 * closing quote are ignored, and both `\n` and `\r\n` end a row.
 */
import { FanfoldError, type Warning } from "@fanfold/job";
import type { ColumnNames } from "../columns/column-names.js";

/** Returned when a quoted field or a row continues past the end of the text. */
const incomplete = -1;

export interface CsvRows {
  readonly rows: string[][];
  /** Index in the text at which each row starts. */
  readonly starts: number[];
  /** The number of characters consumed, which is the start of the first incomplete row. */
  readonly used: number;
}

export interface CsvDialect {
  readonly style: CsvStyle;
  readonly columns: ColumnNames;
  /** Whether cells that are missing at the end of a row are read as empty. */
  readonly fills: boolean;
  /** The number of characters before the first data row. */
  readonly dataAt: number;
  /** The header's line number, from 1; 0 if the job gives the names. */
  readonly headerLine: number;
  /** The header's text without its line end. If there is no header, the given names formatted as a row. */
  readonly headerText: string;
  /** A warning, with advice, if the file could also be read another way. */
  readonly warning?: Warning;
  /** Whether the sample contains any data rows. */
  readonly hasData: boolean;
}

/** How the rows of a file are written. */
export interface CsvStyle {
  /** The single character between cells. */
  readonly delimiter: string;
  /**
   * The single character around cells that contain a delimiter, a quote or a line end. If null, quotes are
   * data.
   */
  readonly quote: string | null;
  /**
   * Whether quotes and backslashes in quoted cells are escaped with a backslash. Doubled quotes are read
   * either way.
   */
  readonly hasBackslashes: boolean;
  /** The prefix of comment lines. */
  readonly comment: string | null;
  /** Whether cells are padded with spaces that are not part of their values. */
  readonly hasBlanks: boolean;
  /** In cells without quotes, a backslash makes the next delimiter, quote or backslash data. */
  readonly hasUnquotedEscapes?: true;
  /** Lines may end in `\r\r\n`, as Python's csv module writes them on Windows without `newline=""`. */
  readonly hasDoubledReturns?: true;
}

/** Creates the error for the row that starts at `at`. */
export type CsvProblem = (at: number, reason: string) => FanfoldError;

const lineFeed = 10;
const carriageReturn = 13;
const blank = 32;
const tab = 9;
const backslash = 92;
const noCharacter = -1;

/** Parses all complete rows of a text. In a file's last text, the end of the text also completes a row. */
export class CsvScanner {
  readonly #delimiter: number;
  readonly #quote: number;
  readonly #quoteText: string;
  readonly #escapes: RegExp | undefined;
  readonly #comment: string | null;
  readonly #hasBlanks: boolean;
  readonly #isMultiline: boolean;
  readonly #hasUnquotedEscapes: boolean;
  readonly #hasDoubledReturns: boolean;
  readonly #delimiterText: string;
  /** Whether cells without quotes are taken as they are. */
  readonly #isPlain: boolean;
  #text = "";
  /** The positions of the next quote and delimiter, cached so that no part of the text is searched twice. */
  #nextQuote = -1;
  #nextDelimiter = -1;
  /** The number of cells in the last row without quotes. */
  #width = 0;
  /** Whether the previous row had quotes, in which case the next one probably has some too. */
  #hadQuotes = false;
  #fields: string[] = [];
  #isLast = false;
  #hasEscapes = false;
  /** The position after the last reported problem. The malformed row ends at the next line end from here. */
  #problemEnd = 0;

  constructor(style: CsvStyle, isMultiline = true) {
    this.#isMultiline = isMultiline;
    this.#delimiter = style.delimiter.charCodeAt(0);
    this.#quoteText = style.quote ?? "";
    this.#quote = style.quote === null ? noCharacter : style.quote.charCodeAt(0);
    this.#escapes = style.hasBackslashes ? escapesOf(this.#quoteText) : undefined;
    this.#comment = style.comment;
    this.#hasBlanks = style.hasBlanks;
    this.#hasUnquotedEscapes = style.hasUnquotedEscapes === true;
    this.#hasDoubledReturns = style.hasDoubledReturns === true;
    this.#delimiterText = style.delimiter;
    this.#isPlain = !(this.#hasBlanks || this.#hasUnquotedEscapes || this.#hasDoubledReturns);
  }

  /**
   * Parses the complete rows of `text`. With `skip`, a malformed row is passed to it and omitted. A row with
   * text after a closing quote ends with that line. For a quote that is never closed, only its line is
   * omitted.
   *
   * @throws the error of `problem` for an unclosed quote, text after a closing quote, or a forbidden line
   *   break
   */
  scan(text: string, isLast: boolean, problem: CsvProblem, skip?: (error: FanfoldError) => void): CsvRows {
    this.#text = text;
    this.#isLast = isLast;
    this.#nextQuote = this.#quote === noCharacter ? text.length : -1;
    this.#nextDelimiter = -1;
    const rows: string[][] = [];
    const starts: number[] = [];
    let at = 0;
    while (at < text.length) {
      this.#fields = [];
      const row = this.#rowOrProblem(at, problem, skip !== undefined);
      const next = typeof row === "number" ? row : this.#afterProblem();
      if (next === incomplete) break;
      if (typeof row !== "number") skip?.(row);
      else if (this.#fields.length > 0) {
        rows.push(this.#fields);
        starts.push(at);
      }
      at = next;
    }
    return { rows, starts, used: at };
  }

  #rowOrProblem(at: number, problem: CsvProblem, isSkipping: boolean): number | FanfoldError {
    try {
      return this.#row(at, problem);
    } catch (error) {
      if (isSkipping && error instanceof FanfoldError) return error;
      throw error;
    }
  }

  #afterProblem(): number {
    return this.#lineEnd(this.#problemEnd);
  }

  #lineEnd(at: number): number {
    const found = this.#text.indexOf("\n", at);
    if (found >= 0) return found + 1;
    return this.#isLast ? this.#text.length : incomplete;
  }

  /** Reads the row at `start` into `#fields`, and returns the index after its line end. */
  #row(start: number, problem: CsvProblem): number {
    const text = this.#text;
    if (text.charCodeAt(start) === lineFeed) return start + 1;
    if (text.startsWith("\r\n", start)) return start + 2;
    if (this.#isDoubledReturn(start)) return start + 3;
    if (this.#comment !== null && text.startsWith(this.#comment, start)) return this.#lineEnd(start);
    const behind = this.#isPlain && !this.#hadQuotes ? this.#plainRow(start) : incomplete;
    if (behind !== incomplete) return behind;
    this.#hadQuotes = false;
    let at = start;
    while (true) {
      if (this.#hasBlanks) while (text.charCodeAt(at) === blank) at += 1;
      const isQuoted = text.charCodeAt(at) === this.#quote;
      const next = isQuoted ? this.#quotedField(at, start, problem) : this.#plainField(at);
      if (next === incomplete) return incomplete;
      if (next >= text.length) return this.#isLast ? next : incomplete;
      const code = text.charCodeAt(next);
      if (code === lineFeed) return next + 1;
      if (code === carriageReturn) return next + (this.#isDoubledReturn(next) ? 3 : 2);
      at = next + 1;
    }
  }

  /** Reads a whole line without quotes, which is the usual row, by searching instead of character by character. */
  #plainRow(start: number): number {
    const text = this.#text;
    const lineEnd = text.indexOf("\n", start);
    if (this.#nextQuote < start) this.#nextQuote = positionOf(this.#quoteText, text, start);
    if (lineEnd < 0 || this.#nextQuote < lineEnd) return incomplete;
    const fields = new Array<string>(this.#width);
    let count = 0;
    let from = start;
    let next =
      this.#nextDelimiter < start ? positionOf(this.#delimiterText, text, start) : this.#nextDelimiter;
    for (; next < lineEnd; next = positionOf(this.#delimiterText, text, from)) {
      fields[count++] = text.slice(from, next);
      from = next + 1;
    }
    const hasReturn = lineEnd > from && text.charCodeAt(lineEnd - 1) === carriageReturn;
    fields[count++] = text.slice(from, hasReturn ? lineEnd - 1 : lineEnd);
    if (count < fields.length) fields.length = count;
    this.#fields = fields;
    this.#width = count;
    this.#nextDelimiter = next;
    return lineEnd + 1;
  }

  #isDoubledReturn(at: number): boolean {
    return this.#hasDoubledReturns && this.#text.startsWith("\r\r\n", at);
  }

  /** Returns the index of a cell's last escaped character, or `start` if it has none, and the unescaped text before that. */
  #lastEscape(start: number): readonly [at: number, before: string] {
    const text = this.#text;
    let [cell, from, at] = ["", start, start];
    for (; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      if (code === this.#delimiter || code === lineFeed) break;
      const next = text.charCodeAt(at + 1);
      if (code !== backslash || (next !== this.#delimiter && next !== this.#quote && next !== backslash))
        continue;
      cell += text.slice(from, at);
      at += 1;
      from = at;
    }
    return [from, cell];
  }

  /** Reads an unquoted field, which ends at the delimiter, the line end or the end of the text. */
  #plainField(start: number): number {
    const text = this.#text;
    const delimiter = this.#delimiter;
    let from = start;
    let before = "";
    if (this.#hasUnquotedEscapes) [from, before] = this.#lastEscape(start);
    let at = from === start ? start : from + 1;
    for (; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      if (code === delimiter || code === lineFeed) break;
    }
    if (at === text.length && !this.#isLast) return incomplete;
    const isBeforeReturn =
      at > start && text.charCodeAt(at) === lineFeed && text.charCodeAt(at - 1) === carriageReturn;
    const returns = isBeforeReturn && at - 2 >= start && this.#isDoubledReturn(at - 2) ? 2 : 1;
    const end = isBeforeReturn ? at - returns : at;
    let last = end;
    if (this.#hasBlanks) while (last > start && text.charCodeAt(last - 1) === blank) last -= 1;
    this.#fields.push(before + text.slice(from, last));
    return end;
  }

  #quotedField(start: number, rowStart: number, problem: CsvProblem): number {
    const text = this.#text;
    this.#hadQuotes = true;
    const end = this.#closingQuote(start + 1);
    if (end === incomplete) {
      if (!this.#isLast) return incomplete;
      this.#problemEnd = start;
      throw problem(rowStart, "a quote is never closed");
    }
    const content = text.slice(start + 1, end);
    if (!this.#isMultiline && content.includes("\n")) {
      this.#problemEnd = start;
      throw problem(rowStart, "a line break in a field, and the job reads CSV with multiline: false");
    }
    this.#fields.push(this.#hasEscapes ? this.#unescaped(content) : content);
    const next = this.#fieldEnd(end + 1);
    if (next !== incomplete) return next;
    this.#problemEnd = end + 1;
    throw problem(rowStart, `text after a closing quote${this.#adviceAt(end)}`);
  }

  #adviceAt(quote: number): string {
    if (this.#text.charCodeAt(quote + 1) === carriageReturn)
      return "; lines seem to end in \\r alone, which works only in files without \\n, so convert the line ends";
    const isEscaped = this.#escapes === undefined && this.#text.charCodeAt(quote - 1) === backslash;
    return isEscaped ? '; if \\" is a quote in a cell, use csv({ escape: "\\\\" })' : "";
  }

  /**
   * Returns the index of the quote that closes the field whose content begins at `start`, and sets
   * `#hasEscapes`.
   */
  #closingQuote(start: number): number {
    const text = this.#text;
    const quote = this.#quoteText;
    this.#hasEscapes = false;
    let end = text.indexOf(quote, start);
    if (this.#escapes === undefined) {
      while (end >= 0 && text.charCodeAt(end + 1) === this.#quote) {
        this.#hasEscapes = true;
        end = text.indexOf(quote, end + 2);
      }
      return end;
    }
    for (end = start; end < text.length; end += 1) {
      const code = text.charCodeAt(end);
      const isPair = code === backslash || (code === this.#quote && text.charCodeAt(end + 1) === this.#quote);
      if (!isPair && code === this.#quote) return end;
      if (!isPair) continue;
      this.#hasEscapes = true;
      end += 1;
    }
    return incomplete;
  }

  #unescaped(content: string): string {
    if (this.#escapes !== undefined) return content.replace(this.#escapes, (pair) => pair.charAt(1));
    return content.replaceAll(this.#quoteText + this.#quoteText, this.#quoteText);
  }

  /**
   * Returns the index of the delimiter or line end after a closing quote, skipping spaces; `incomplete` if
   * other text follows.
   */
  #fieldEnd(start: number): number {
    if (this.#endsField(start)) return start;
    const text = this.#text;
    let at = start;
    while (text.charCodeAt(at) === blank || text.charCodeAt(at) === tab) at += 1;
    return this.#endsField(at) ? at : incomplete;
  }

  #endsField(at: number): boolean {
    const text = this.#text;
    if (at >= text.length) return true;
    const code = text.charCodeAt(at);
    return (
      code === this.#delimiter ||
      code === lineFeed ||
      (code === carriageReturn && (text.charCodeAt(at + 1) === lineFeed || this.#isDoubledReturn(at)))
    );
  }
}

/** Like `indexOf`, but returns the text's length if the character is not found. */
function positionOf(character: string, text: string, from: number): number {
  const found = text.indexOf(character, from);
  return found < 0 ? text.length : found;
}

/**
 * Returns a pattern for the escape sequences in a quoted field. MySQL also escapes line ends. A backslash
 * before any other character is data.
 */
function escapesOf(quote: string): RegExp {
  const quoted = RegExp.escape(quote);
  return new RegExp(`\\\\[\\\\\r\n${quoted}]|${quoted}${quoted}`, "g");
}
