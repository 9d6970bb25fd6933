/** Values as cells of CSV, which Fanfold and other programs read back as the same text. */

import { type CsvWriterSpec, FanfoldError, isSwitchedOff } from "@fanfold/job";
import { jsonTextOf, scalarText, simpleTextOf } from "../columns/json-text.js";
import type { LineFormat } from "../columns/line-writer.js";
import { quotedStart } from "../quoted-start.js";

/** What a spreadsheet takes for a formula. */
const formula = /^\s*[=+\-@]/;
/** Longer texts with letters in them are not taken for dates or numbers. */
const dateCharsMax = 32;
/** What a text within a formula may have at most, in Excel. */
const formulaTextMax = 255;

export class CellWriter {
  /** How an empty text is written: nothing stands for null. */
  readonly emptyText: string;
  readonly #spec: CsvWriterSpec;
  readonly #quote: string | null;
  /** Finds what cannot stand in a cell without quotes. */
  readonly #special: RegExp;
  /** Finds what must be escaped between quotes. */
  readonly #escaped: RegExp;

  constructor(spec: CsvWriterSpec) {
    const { delimiter, quote = '"', escape: escaping } = spec;
    this.#spec = spec;
    this.#quote = quote;
    this.emptyText = quote === null ? "" : quote + quote;
    const quoted = (quote ?? "") + (escaping === "\\" ? escaping : "");
    this.#special = new RegExp(`[\\r\\n${codesOf(delimiter.charAt(0) + quoted)}]`);
    this.#escaped = new RegExp(quoted === "" ? "(?!)" : `[${codesOf(quoted)}]`, "g");
  }

  /** @throws `VALUE_UNSUPPORTED` for what a cell cannot hold, naming the file. */
  textOf(value: unknown, path: string): string {
    if (value === null || value === undefined) return "";
    if (typeof value === "number" && this.#spec.decimal === ",") {
      return this.#quoted(String(value).replace(".", ","), path);
    }
    if (typeof value === "string") {
      return this.#quoted(this.#spec.isForSpreadsheets === true ? guarded(value) : value, path);
    }
    // A spreadsheet keeps fifteen digits of a number.
    if (typeof value === "bigint" && this.#spec.isForSpreadsheets === true)
      return this.#quoted(guarded(String(value)), path);
    if (typeof value !== "object") return this.#quoted(scalarText(value), path);
    return this.#quoted(simpleTextOf(value) ?? jsonTextOf(value), path);
  }

  /** Returns undefined for a dialect in which ordinary numbers and strings are not written as they are. */
  lineFormat(names: readonly string[], path: string): LineFormat | undefined {
    const { delimiter, decimal, isForSpreadsheets, dates } = this.#spec;
    const special = `${delimiter.charAt(0)}${this.#quote ?? ""}\\`;
    if (isSwitchedOff("FANFOLD_KERNELS")) return undefined;
    if (decimal === "," || isForSpreadsheets === true || dates !== undefined) return undefined;
    if (names.length === 0 || /[\d.-]|\P{ASCII}/u.test(special)) return undefined;
    return {
      names,
      frame: [...names.map((_, n) => (n === 0 ? "" : delimiter)), "\n"],
      special,
      quotesStrings: false,
      refusesEmpty: names.length !== 2,
      isOrdinary: (text) => !hasOddEnds(text),
      textOf: (value) => this.textOf(value, path),
    };
  }

  /** A date is not guarded, because a spreadsheet should read it as one. */
  dateCell(text: string, path: string): string {
    return this.#quoted(text, path);
  }

  #quoted(text: string, path: string): string {
    if (!text.isWellFormed()) {
      throw unsupported(
        "a string with a lone surrogate cannot be written as CSV; use jsonLines() or tsv()",
        path,
      );
    }
    const isSpecial = this.#special.test(text);
    if (!isSpecial && !hasOddEnds(text)) return text;
    const quote = this.#quote;
    if (quote === null && !isSpecial) return text;
    if (quote === null) {
      const shown = quotedStart(text);
      throw unsupported(
        `csv({ quote: false }) cannot write ${shown} as a cell: it has a delimiter or a line end`,
        path,
      );
    }
    const escaping = this.#spec.escape === "\\" ? "\\" : quote;
    return `${quote}${text.replace(this.#escaped, (found) => escaping + found)}${quote}`;
  }
}

function unsupported(message: string, path: string): FanfoldError {
  return new FanfoldError("VALUE_UNSUPPORTED", message, { details: { path } });
}

/** Characters for a class of a regular expression. */
function codesOf(characters: string): string {
  return [...characters].map((one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`).join("");
}

/**
 * Whether some program would not read the text as it is: nothing is null, blanks around a cell are left out, a byte-order mark
 * too, and # may begin a comment.
 */
function hasOddEnds(text: string): boolean {
  const first = text.charCodeAt(0);
  const last = text.charCodeAt(text.length - 1);
  if (first > 35 && last > 32 && first < 127 && last < 127) return false;
  return text === "" || first === 35 || text.trim() !== text;
}

/** The text, or a formula that gives it where a spreadsheet would make something else of it. */
function guarded(text: string): string {
  const mayBeNumber = /\d/.test(text) && (text.length <= dateCharsMax || !/\p{L}/u.test(text));
  if (!mayBeNumber && !formula.test(text) && !/^(?:true|false)$/i.test(text)) return text;
  const parts = Array.from({ length: Math.ceil(text.length / formulaTextMax) }, (_, index) =>
    text.slice(index * formulaTextMax, (index + 1) * formulaTextMax),
  );
  return `=${parts.map((part) => `"${part.replaceAll('"', '""')}"`).join("&")}`;
}
