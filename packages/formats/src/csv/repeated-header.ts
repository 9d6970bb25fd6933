/** Recognises a header that is repeated among the rows, as after `cat a.csv b.csv`. */
import type { CsvReaderSpec, Warn } from "@fanfold/job";
import { hasLetters, hasNameAboveNumbers } from "../columns/table-header.js";
import { quotedStart } from "../quoted-start.js";
import type { CsvDialect } from "./csv-rows.js";
import { type CsvSample, tryStyle } from "./csv-separator.js";

export class RepeatedHeader {
  readonly #spec: CsvReaderSpec;
  readonly #dialect: CsvDialect;
  readonly #data: CsvSample;
  readonly #text: string;
  #names: readonly string[] | undefined;
  /** A lookup table of the names' signatures, for rejecting most rows quickly. */
  #signatures: Uint8Array | undefined;
  /**
   * Whether repeated headers are skipped. It is decided at the first repetition, since most files have none.
   */
  #isSkipped: boolean | undefined;

  /** `data` is the beginning of the file from its first row on, which is the same for all tasks. */
  constructor(spec: CsvReaderSpec, dialect: CsvDialect, data: CsvSample) {
    this.#spec = spec;
    this.#dialect = dialect;
    this.#data = data;
    this.#text = dialect.headerText;
  }

  /** The header's cells in lower case. Empty if the header could not be distinguished from a row of numbers. */
  get names(): readonly string[] {
    if (this.#names !== undefined) return this.#names;
    const [cells = []] = tryStyle({ text: this.#text, isWhole: true }, this.#dialect.style).rows;
    this.#names = this.#spec.repeatedHeaders !== "keep" && cells.some(hasLetters) ? cells.map(lowerCase) : [];
    this.#signatures = new Uint8Array(256);
    for (const name of this.#names) this.#signatures[signatureOf(name)] = 1;
    return this.#names;
  }

  /** Returns whether a row repeats the header, in the same or another order. Case and quotes are ignored. */
  match(row: readonly string[]): "same" | "reordered" | undefined {
    const { names } = this;
    if (row.length !== names.length) return undefined;
    const last = row.length === 1 ? withoutMark(row[0]!) : row[row.length - 1]!;
    if (this.#signatures![signatureOf(last)] === 0 || !names.includes(lowerCase(last))) return undefined;
    const cells = row.map(withoutMark).map(lowerCase);
    if (cells.every((cell, index) => cell === names[index])) return "same";
    const [known, found] = [new Set(names), new Set(cells)];
    return known.size === found.size && cells.every((cell) => known.has(cell)) ? "reordered" : undefined;
  }

  /** Whether a repeated header is skipped. In a single column of words it may be data, like `word` in a word list. */
  isSkipped(warn: Warn): boolean {
    this.#isSkipped ??= this.#cannotBeData();
    if (this.#isSkipped || this.#spec.skip !== undefined) return this.#isSkipped;
    warn({
      code: "HEADER_AMBIGUOUS",
      topic: "repeated",
      text: `a row repeats the header ${quotedStart(this.#text)}; if it is the header of an appended file, use csv({ repeatedHeaders: "skip" }); if it is data, use csv({ repeatedHeaders: "keep" })`,
    });
    return false;
  }

  #cannotBeData(): boolean {
    const { repeatedHeaders, fields = [] } = this.#spec;
    const { columns, style } = this.#dialect;
    if (repeatedHeaders === "skip" || columns.names.length > 1) return true;
    if (fields.some(({ name, type }) => type !== "string" && columns.indexOf(name) >= 0)) return true;
    const text = `${this.#text}\n${this.#data.text}`;
    return hasNameAboveNumbers(tryStyle({ ...this.#data, text }, style).rows);
  }
}

/** Returns a cheap one-byte hash of a text that ignores case. */
function signatureOf(text: string): number {
  return text === "" ? 0 : (text.length * 37 + (text.charCodeAt(text.length - 1) | caseBit)) & 255;
}

const caseBit = 0x20;

/** Lower-cases ASCII letters only, like the kernel that looks for these names. */
function lowerCase(text: string): string {
  return text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

/**
 * Removes the byte-order mark that starts a concatenated file, and the quotes that it hid from the parser.
 */
function withoutMark(cell: string): string {
  return cell.startsWith("\uFEFF") ? cell.slice(1).replace(/^"(.*)"$/, "$1") : cell;
}
