/** Formats values as CSV cells that Fanfold and other programs read back as the same text. */

import { type CsvWriterSpec, Decimal, FanfoldError, isSwitchedOff } from "@fanfold/job";
import type { LineFormat } from "../columns/line-writer.js";
import { quotedStart } from "../quoted-start.js";
import { DateWriter } from "../values/date-writer.js";
import { jsonTextOf, scalarText, simpleTextOf } from "../values/json-text.js";
import { isDay } from "../values/whole-days.js";

/** Matches a text that a spreadsheet would treat as a formula. */
const formula = /^\s*[=+\-@]/;
/** Spreadsheets do not convert longer texts that contain letters to dates or numbers. */
const dateCharsMax = 32;
/** Excel's limit on the length of a string literal in a formula. */
const formulaTextMax = 255;

export class CellWriter {
  /** The cell for an empty string. It is quoted, because an empty cell means null. */
  readonly emptyText: string;
  readonly #spec: CsvWriterSpec;
  readonly #dates: DateWriter | undefined;
  readonly #quote: string | null;
  /** Matches characters that require quotes around the cell. */
  readonly #special: RegExp;
  /** Matches characters that must be escaped inside quotes. */
  readonly #escaped: RegExp;

  constructor(spec: CsvWriterSpec) {
    const { delimiter, quote = '"', escape: escaping } = spec;
    this.#spec = spec;
    this.#dates = spec.dates && new DateWriter("csv", spec.dates, spec.decimal);
    this.#quote = quote;
    this.emptyText = quote === null ? "" : quote + quote;
    const quoted = (quote ?? "") + (escaping === "\\" ? escaping : "");
    this.#special = new RegExp(`[\\r\\n${codesOf(delimiter.charAt(0) + quoted)}]`);
    this.#escaped = new RegExp(quoted === "" ? "(?!)" : `[${codesOf(quoted)}]`, "g");
  }

  /** @throws `VALUE_UNSUPPORTED` for what a cell cannot hold, naming the file. */
  textOf(value: unknown, path: string, column?: string): string {
    // A date is not wrapped in a formula, because a spreadsheet should read it as a date.
    const date = column === undefined ? undefined : this.#dates?.textOf(value, column);
    if (date !== undefined) return this.#quoted(date, path);
    if (value === null || value === undefined) return "";
    if ((typeof value === "number" || value instanceof Decimal) && this.#spec.decimal === ",") {
      return this.#quoted(String(value).replace(".", ","), path);
    }
    if (typeof value === "string") {
      return this.#quoted(this.#spec.isForSpreadsheets === true ? guarded(value) : value, path);
    }
    // A spreadsheet keeps fifteen digits of a number.
    if (typeof value === "bigint" && this.#spec.isForSpreadsheets === true)
      return this.#quoted(guarded(String(value)), path);
    if (typeof value !== "object") return this.#quoted(scalarText(value), path);
    return this.#quoted(isDay(value) ? String(value) : (simpleTextOf(value) ?? jsonTextOf(value)), path);
  }

  /**
   * Returns the format for the fast `LineWriter`; undefined for a dialect that does not write ordinary
   * numbers and strings unchanged.
   */
  lineFormat(names: readonly string[], path: string): LineFormat | undefined {
    const { delimiter, decimal, isForSpreadsheets } = this.#spec;
    const special = `${delimiter.charAt(0)}${this.#quote ?? ""}\\`;
    if (isSwitchedOff("generated-code")) return undefined;
    if (decimal === "," || isForSpreadsheets === true) return undefined;
    if (names.length === 0 || /[\d.-]|\P{ASCII}/u.test(special)) return undefined;
    return {
      names,
      frame: [...names.map((_, n) => (n === 0 ? "" : delimiter)), "\n"],
      special,
      quotesStrings: false,
      shortensDays: true,
      refusesEmpty: true,
      isOrdinary: (text) => !hasOddEnds(text),
      forms: this.#dates && names.map((name) => this.#dates!.formOf(name)),
      textOf: (value, field) => this.textOf(value, path, names[field]),
    };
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

/** Escapes characters for use in a regular expression's character class. */
function codesOf(characters: string): string {
  return [...characters].map((one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`).join("");
}

/**
 * Whether a text needs quotes because of its first or last character. Some programs read an empty cell as
 * null, trim whitespace and byte-order marks, or treat # as a comment.
 */
function hasOddEnds(text: string): boolean {
  const first = text.charCodeAt(0);
  const last = text.charCodeAt(text.length - 1);
  if (first > 35 && last > 32 && first < 127 && last < 127) return false;
  return text === "" || first === 35 || text.trim() !== text;
}

/**
 * Wraps a text in a formula that returns it, if a spreadsheet would otherwise convert it to a number, date,
 * boolean or formula.
 */
function guarded(text: string): string {
  const mayBeNumber = /\d/.test(text) && (text.length <= dateCharsMax || !/\p{L}/u.test(text));
  if (!mayBeNumber && !formula.test(text) && !/^(?:true|false)$/i.test(text)) return text;
  const parts = Array.from({ length: Math.ceil(text.length / formulaTextMax) }, (_, index) =>
    text.slice(index * formulaTextMax, (index + 1) * formulaTextMax),
  );
  return `=${parts.map((part) => `"${part.replaceAll('"', '""')}"`).join("&")}`;
}
