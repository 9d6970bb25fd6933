/** Detects a table's delimiter by trying each candidate. */
import { FanfoldError } from "@fanfold/job";
import { isBlank, usualWidth } from "../columns/table-header.js";
import { type CsvRows, CsvScanner, type CsvStyle } from "./csv-rows.js";

/** The candidate delimiters, most common first. The earlier one wins a tie. */
export const separators: readonly string[] = [",", ";", "\t", "|"];

/** How many characters are examined to detect a dialect, unless the first row is longer. */
export const sampleChars: number = 4 * 1024;

/** The beginning of a file, or all of it. */
export interface CsvSample {
  readonly text: string;
  readonly isWhole: boolean;
}

/** The result of parsing a sample in one style. */
export interface Trial {
  readonly style: CsvStyle;
  /** The rows, excluding blank ones. */
  readonly rows: readonly (readonly string[])[];
  readonly starts: readonly number[];
  /**
   * The start of every row, including malformed and blank ones, and the end of the last complete row, in
   * ascending order.
   */
  readonly edges: readonly number[];
  readonly malformed: readonly { readonly at: number; readonly reason: string }[];
  /** Another delimiter that fits as well as the style's. */
  readonly rival?: string;
  /** A delimiter that many rows contain although the file is read as one column. */
  readonly unused?: string;
}

export function tryStyle({ text, isWhole }: CsvSample, style: CsvStyle): Trial {
  const malformed: { readonly at: number; readonly reason: string }[] = [];
  const problem = (at: number, reason: string): FanfoldError => {
    malformed.push({ at, reason });
    return new FanfoldError("RECORD_MALFORMED", reason);
  };
  const { rows, starts, used } = isPlain(text, style)
    ? plainRows(text, isWhole, style.delimiter)
    : new CsvScanner(style).scan(text, isWhole, problem, () => undefined);
  const kept = [...rows.keys()].filter((index) => !rows[index]!.every(isBlank));
  return {
    style,
    rows: kept.map((index) => rows[index]!),
    starts: kept.map((index) => starts[index]!),
    edges: [...starts, ...malformed.map(({ at }) => at), used].sort((a, b) => a - b),
    malformed,
  };
}

/**
 * Whether a text can be split without the character-by-character scanner. In a process that reads only one file,
 * running that scanner would cost more than all other work.
 */
function isPlain(text: string, style: CsvStyle): boolean {
  const { quote, comment, hasBlanks } = style;
  if (style.hasUnquotedEscapes || style.hasDoubledReturns) return false;
  return comment === null && !hasBlanks && (quote === null || !text.includes(quote));
}

function plainRows(text: string, isWhole: boolean, delimiter: string): CsvRows {
  const rows: string[][] = [];
  const starts: number[] = [];
  let at = 0;
  while (at < text.length) {
    const found = text.indexOf("\n", at);
    if (found < 0 && !isWhole) break;
    const end = found < 0 ? text.length : found;
    const line = text.slice(at, found > at && text.charCodeAt(found - 1) === carriageReturn ? end - 1 : end);
    if (line !== "") {
      rows.push(line.split(delimiter));
      starts.push(at);
    }
    at = end + 1;
  }
  return { rows, starts, used: Math.min(at, text.length) };
}

const carriageReturn = 13;

export interface FoundSeparator {
  readonly separator: string;
  /** The most common number of cells per row. */
  readonly width: number;
  /** The fraction of rows with that width. */
  readonly share: number;
  /** Another separator that fits equally well, if nothing decides between them. */
  readonly rival?: string;
}

/**
 * Returns the separator that splits most rows into the same number of cells, at least two; undefined if none
 * does.
 */
export function findSeparator(sample: CsvSample, style: CsvStyle): FoundSeparator | undefined {
  const { text } = sample;
  const [header = "", second = ""] = text.split("\n", 2);
  const inHeader = separators.filter((separator) => header.includes(separator));
  const [only] = inHeader;
  const cells = only === undefined ? 1 : header.split(only).length;
  if (only !== undefined && inHeader.length === 1 && second.split(only).length === cells) {
    return { separator: only, width: cells, share: 1 };
  }
  const fitting = separators
    .filter((separator) => text.includes(separator))
    .map((separator) => cutBy(separator, sample, style))
    .filter(({ width }) => width > 1);
  const share = Math.max(...fitting.map((found) => found.share));
  const [first, ...others] = fitting.filter((found) => found.share === share);
  if (first?.separator !== ",") return first;
  // Two separators may both split all rows evenly. For example, a file with semicolons may also have exactly
  // one comma per row, as a decimal comma or inside a text.
  const isLikelier = ({ separator, width }: FoundSeparator): boolean =>
    width > first.width || header.includes(separator) || hasOnlyDecimalCommas(text);
  const other = others.find(isLikelier);
  if (other === undefined) return first;
  return other.width > first.width || !hasTightComma(header) ? other : { ...other, rival: first.separator };
}

/** Whether a header has a comma without a space after it, unlike the one in `area, km2`. */
function hasTightComma(header: string): boolean {
  return /,(?!\s)/.test(header);
}

function cutBy(separator: string, sample: CsvSample, style: CsvStyle): FoundSeparator {
  const { rows, malformed } = tryStyle(sample, { ...style, delimiter: separator });
  const usual = usualWidth(rows.map((row) => row.length));
  return { separator, width: usual.width, share: usual.rows / (rows.length + malformed.length) };
}

/** Returns a separator that does not occur in the text. */
export function separatorBesides(text: string): string {
  return ["\t", "|", ";"].find((separator) => !text.includes(separator)) ?? "\u001f";
}

/** Whether each comma below the header is between digits, as in 12,50. */
export function hasOnlyDecimalCommas(text: string): boolean {
  const data = text.slice(text.indexOf("\n") + 1);
  return data.includes(",") && !/(?<!\d),|,(?!\d)/.test(data);
}
