/** Writers of lines: `textLines()` and `tsv()`. */

import { FanfoldError } from "@fanfold/job";
import type { GatheredLayout, RawPair, RecordSink, SinkSummary } from "@fanfold/records";
import { type Compress, type Outlet, OutputFile } from "@fanfold/stores";
import { type LineFormat, LineWriter } from "../columns/line-writer.js";
import { quotedStart } from "../quoted-start.js";
import { jsonTextOf, scalarText, simpleTextOf } from "../values/json-text.js";

/**
 * Writes the key, a tab and the value on each line, in the text format of PostgreSQL and MySQL.
 *
 * Each element of an array (a tuple) is a separate field. Numbers are written as JavaScript prints them,
 * bigints as digits, null as `\N`, an `undefined` element as an empty field, dates in ISO 8601, and bytes in
 * base64. Other objects and nested arrays are written as JSON, which has no raw tabs or line ends. In
 * strings, tab, newline, carriage return and backslash are escaped as `\t \n \r \\`, and a lone surrogate as
 * `\uD800`, so different strings always look different.
 */
export class TsvSink implements RecordSink {
  readonly kernelLines = "tsv" as const;
  readonly #file: OutputFile;
  /** A writer for each number of cells. Only the current one has lines that the file lacks. */
  readonly #writers = new Map<number, LineWriter>();
  #current: LineWriter | undefined;
  #width = 0;
  readonly #pair: unknown[] = [undefined, undefined];

  constructor(to: string | Outlet, compress?: Compress) {
    this.#file = new OutputFile(to, compress);
  }

  writePair(key: unknown, value: unknown): void {
    if (value === undefined) this.writeValue(key);
    else if (Array.isArray(key) || Array.isArray(value)) this.#write([...cellsOf(key), ...cellsOf(value)]);
    else {
      this.#pair[0] = key;
      this.#pair[1] = value;
      this.#write(this.#pair);
    }
  }

  writeLines(bytes: Buffer, start: number, end: number, lines: number): void {
    this.#current?.flush();
    this.#file.writeRange(bytes, start, end, lines);
  }

  writeValue(value: unknown): void {
    this.#write(cellsOf(value));
  }

  flush(): void {
    this.#current?.flush();
    this.#file.flush();
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  close(): SinkSummary {
    this.#current?.flush();
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }

  #write(cells: readonly unknown[]): void {
    if (cells.length !== this.#width) this.#useWidth(cells.length);
    if (this.#current?.writeCells(cells)) return;
    this.#current?.flush();
    this.#file.writeRecord(`${Array.from(cells, tsvElement).join("\t")}\n`);
  }

  #useWidth(width: number): void {
    this.#current?.flush();
    if (!this.#writers.has(width) && this.#writers.size < writersMax)
      this.#writers.set(width, new LineWriter(this.#file, tsvFormat(width)));
    this.#current = this.#writers.get(width);
    this.#width = width;
  }
}

/** Each writer keeps a buffer. Lines of further widths are built as strings. */
const writersMax = 64;

/** An empty array is one empty field. */
function cellsOf(value: unknown): readonly unknown[] {
  return !Array.isArray(value) ? [value] : value.length === 0 ? [undefined] : value;
}

function tsvFormat(width: number): LineFormat {
  const names = Array.from({ length: width }, (_, n) => String(n));
  return {
    names,
    frame: [...names.map((_, n) => (n === 0 ? "" : "\t")), "\n"],
    special: "\\",
    quotesStrings: false,
    refusesEmpty: false,
    isOrdinary: () => true,
    textOf: tsvElement,
  };
}

function tsvElement(value: unknown): string {
  if (typeof value === "string") return escapeTsv(value);
  if (value === null) return "\\N";
  if (value === undefined) return "";
  if (typeof value !== "object") return scalarText(value);
  return simpleTextOf(value) ?? jsonTextOf(value);
}

const tsvEscapes: Readonly<Record<string, string>> = { "\t": "\\t", "\n": "\\n", "\r": "\\r", "\\": "\\\\" };

function escapeTsv(text: string): string {
  const escaped = /[\t\n\r\\]/.test(text) ? text.replace(/[\t\n\r\\]/g, (found) => tsvEscapes[found]!) : text;
  return escaped.isWellFormed() ? escaped : escaped.replace(loneSurrogate, escapeSurrogate);
}

const loneSurrogate = /\p{Surrogate}/gu;

function escapeSurrogate(found: string): string {
  return `\\u${found.charCodeAt(0).toString(16).toUpperCase()}`;
}

/**
 * Writes each value as a line, or the key if the value is `undefined`. Strings are not escaped. A value that
 * would not be read back as the same single line is an error.
 */
export class LinesSink implements RecordSink {
  readonly gathers: GatheredLayout = { kind: "textLines" };
  readonly #file: OutputFile;

  constructor(to: string | Outlet, compress?: Compress) {
    this.#file = new OutputFile(to, compress);
  }

  writePair(key: unknown, value: unknown): void {
    this.writeValue(value === undefined ? key : value);
  }

  writeGathered(bytes: Buffer, start: number, end: number, records: number): void {
    this.#file.writeRange(bytes, start, end, records);
  }

  /**
   * Copies encoded text that has no line ends. Returns false for anything else, which must then be decoded.
   */
  writeRaw({ bytes, valueKind, valueStart, valueEnd }: RawPair): boolean {
    if (valueKind !== "text" || isBroken(bytes, valueStart, valueEnd)) return false;
    this.#file.writeRange(bytes, valueStart, valueEnd, 1);
    this.#file.writeRange(newline, 0, 1, 0);
    return true;
  }

  writeValue(value: unknown): void {
    const text = typeof value === "string" ? value : tsvElement(value);
    if (text.includes("\n") || text.endsWith("\r") || !text.isWellFormed()) throw notALine(text);
    this.#file.writeRecord(`${text}\n`);
  }

  flush(): void {
    this.#file.flush();
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  close(): SinkSummary {
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }
}

const newline: Buffer = Buffer.from("\n");

function isBroken(bytes: Buffer, start: number, end: number): boolean {
  if (start < end && bytes[end - 1] === 13) return true;
  for (let i = start; i < end; i += 1) if (bytes[i] === 10) return true;
  return false;
}

function notALine(text: string): FanfoldError {
  const hasLineEnd = text.includes("\n") || text.endsWith("\r");
  const why = hasLineEnd ? "it contains a line break" : "it has a lone surrogate, which UTF-8 cannot hold";
  const message = `textLines() cannot write ${quotedStart(text)} as a line: ${why}; use jsonLines()`;
  return new FanfoldError("VALUE_UNSUPPORTED", message);
}
