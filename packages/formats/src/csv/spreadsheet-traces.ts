/**
 * Warns about artifacts of spreadsheets in a table: shortened ids and rows of units. Either may also be real
 * data. Nothing here runs per row.
 */
import { type FieldSpec, literal, type Warn } from "@fanfold/job";
import type { LineBlock } from "@fanfold/stores";
import { isBlank, isNumeric } from "../columns/table-header.js";
import { isShortenedId, shortenedIdAdvice } from "../values/whole-numbers.js";
import type { CsvDialect } from "./csv-rows.js";
import { type CsvSample, sampleChars, tryStyle } from "./csv-separator.js";

/**
 * The most plus signs that are examined per block in the search for exponents. Time zones and phone numbers
 * put one in every row.
 */
const signsMax = 16;
/**
 * The most blocks per range that are parsed in the search for shortened ids. A table of measurements has
 * exponents in every block.
 */
const parsedBlocksMax = 2;
const [plus, letterE, lowerCaseBit, digitOne, digitTwo] = [0x2b, 0x65, 0x20, 0x31, 0x32];

/** Searches the blocks of one file for ids such as `1.23457E+18`. A block without an exponent costs one search for a byte. */
export class ShortenedIds {
  readonly #head: CsvSample;
  readonly #dialect: CsvDialect;
  readonly #fields: readonly FieldSpec[] | undefined;
  readonly #warn: Warn;
  #blocksLeft: number;

  /** Searches the beginning of the file at once. */
  constructor(head: CsvSample, dialect: CsvDialect, fields: readonly FieldSpec[] | undefined, warn: Warn) {
    this.#head = head;
    this.#dialect = dialect;
    this.#fields = fields;
    this.#warn = warn;
    this.#blocksLeft = head.isWhole ? 0 : parsedBlocksMax;
    if (head.text.includes("+") && /e\+[12]\d/i.test(head.text)) this.#search([head]);
  }

  /**
   * Warns if the block seems to contain ids that a spreadsheet has shortened to scientific
   * notation. The start of the file is also examined, to help distinguish ids from measurements.
   */
  see({ bytes, length, isLast }: LineBlock): void {
    if (this.#blocksLeft > 0 && hasExponent(bytes.subarray(0, length)))
      this.#search([this.#head, { text: bytes.toString("utf8", 0, length), isWhole: isLast }]);
  }

  #search(samples: readonly CsvSample[]): void {
    this.#blocksLeft -= 1;
    const rows = samples.flatMap((sample) => tryStyle(sample, this.#dialect.style).rows);
    const text = shortenedIds(rows, this.#dialect, this.#fields);
    if (text !== undefined) this.#warn({ code: "DATA_UNUSUAL", topic: "ids", text });
  }
}

function hasExponent(bytes: Buffer): boolean {
  for (
    let at = bytes.indexOf(plus, 1), seen = 0;
    at > 0 && seen < signsMax;
    at = bytes.indexOf(plus, at + 1), seen += 1
  ) {
    const next = bytes[at + 1];
    if ((bytes[at - 1]! | lowerCaseBit) === letterE && (next === digitOne || next === digitTwo)) return true;
  }
  return false;
}

/** Returns a warning if a column that the job reads has shortened ids, and no numbers that look like measurements. */
function shortenedIds(
  rows: readonly (readonly string[])[],
  { columns }: CsvDialect,
  fields: readonly FieldSpec[] | undefined,
): string | undefined {
  // Check only string and number fields, because the other types refuse such cells.
  const taken = fields?.filter(({ type }) => type === "string" || type === "number");
  for (const column of taken?.map(({ name }) => columns.indexOf(name)) ?? columns.names.keys()) {
    const cellOf = (row: readonly string[]): string => row[column] ?? "";
    const first = rows.find((row) => isShortenedId(cellOf(row)));
    if (first === undefined || rows.some((row) => isMeasurement(cellOf(row)))) continue;
    return `the column "${columns.names[column]}" has ${cellOf(first)}; ${shortenedIdAdvice}`;
  }
  return undefined;
}

function isMeasurement(cell: string): boolean {
  return /^-?\d+[.,]0*[1-9]|\de[+-]/i.test(cell) && !isShortenedId(cell);
}

/**
 * Matches a unit: a symbol or short word such as `€`, `kg` or `m/s`, or anything in brackets. Texts for
 * missing values do not match.
 */
const unit = /^(?!(?:#?n\/?a|null|nil|none|nan|-?inf|\\n|[-?.]+)$)(?:\S{1,6}|\[.+\]|\(.+\))$/i;

/** Returns a warning if the first row has no digit, and a unit above a column of numbers. */
export function unitsRow(
  { text }: CsvSample,
  { columns, style, headerLine }: CsvDialect,
): string | undefined {
  if (!/^[^\d\n]+\n[^\d\n]*\d/.test(text)) return undefined;
  const [first = [], ...others] = tryStyle({ text: text.slice(0, sampleChars), isWhole: false }, style).rows;
  const column = first.findIndex((cell, index) => {
    const below = others.map((row) => row[index] ?? "").filter((other) => !isBlank(other));
    return unit.test(cell) && !/\d/.test(cell) && below.length > 1 && below.every(isNumeric);
  });
  if (column < 0) return undefined;
  const header = literal(columns.names);
  return `the first record has ${JSON.stringify(first[column])} above the numbers of "${columns.names[column]}"; if it is a row of units, use csv({ header: ${header}, skip: ${headerLine + 1} }); if it is data, use csv({ skip: ${Math.max(0, headerLine - 1)} })`;
}
