/**
 * Detects a table's decimal separator. `126.329` is a fraction in English and a whole number in German, so it
 * proves nothing. Other cells decide, such as `12.5`, `12,5` or `1.234.567`.
 */

import { type FieldSpec, isDecimalType } from "@fanfold/job";
import { isBlank } from "../columns/table-header.js";
import { isNumberType } from "../values/cell-values.js";
import { isOpenNumber, isThousands, openShape } from "../values/open-numbers.js";
import type { CsvStyle } from "./csv-rows.js";
import { type CsvSample, sampleChars, tryStyle } from "./csv-separator.js";

type DecimalSeparator = "." | ",";

/** The number notation that was detected in a table's first rows. */
export interface FoundDecimal {
  /** Undefined if no number is conclusive. */
  readonly separator?: DecimalSeparator;
  /** The first ambiguous number in a declared field, if no other number is conclusive. */
  readonly openText?: string;
  /** Whether other cells have decimal commas, as in a table that combines the output of two programs. */
  readonly isMixed?: boolean;
  /** Set if decimal commas were detected: the numeric fields whose own column had no decimal comma. */
  readonly unsettled?: readonly FieldSpec[];
}

/** Matches a number with several thousands separators, such as `1.234.567`. */
const groups = /^[+-]?\d{1,3}([.,])\d{3}(?:\1\d{3})+$/;
/** Matches a number with decimals, such as `12,5`, `0,125`, `1234,567`, `1.234,50` or `1 234,5e3`. */
const decimals =
  /^[+-]?(?:\d+|\d{1,3}(?:([.,'\u2019 \u00a0\u2009\u202f])\d{3})(?:\1\d{3})*)([.,])\d+(?:[eE][+-]?\d+)?$/;
/** Matches a time or a day and month written with a point, such as `10.30`. */
const timeOrDay = /^(?:[0-2]?\d|3[01])\.[0-5]\d$/;

const otherOf = { ".": ",", ",": "." } as const;

/**
 * Detects the decimal separator from a sample. `columns` holds the declared field of each column, if any.
 * Declared numeric columns decide first, and then other columns that contain only numbers. However, `2,50` in
 * another column does not turn a latitude such as `52.520` into thousands; only numbers in its own column can
 * do that.
 */
export function findDecimal(
  sample: CsvSample,
  style: CsvStyle,
  columns: readonly (FieldSpec | undefined)[],
): FoundDecimal {
  if (!columns.some(isNumeric) || !mayTell(sample.text, style.delimiter)) return {};
  if (sample.text.length > sampleChars) {
    // The first rows usually decide it, in a tenth of the time.
    const { rows } = tryStyle({ text: sample.text.slice(0, sampleChars), isWhole: false }, style);
    const declared = rows.map((row) => row.filter((_, index) => isNumeric(columns[index])));
    const found = decimalOf(declared, columns.filter(isNumeric));
    const maySettle = ({ type }: FieldSpec): boolean =>
      type === "number" || isDecimalType(type) || /\d\.\d{3}(?![\d,])/.test(sample.text);
    if (found.separator !== undefined && found.unsettled?.some(maySettle) !== true) return found;
  }
  return decimalOf(tryStyle(sample, style).rows, columns);
}

function decimalOf(
  rows: readonly (readonly string[])[],
  columns: readonly (FieldSpec | undefined)[],
): FoundDecimal {
  const declared = new Set<DecimalSeparator>();
  const others = new Set<DecimalSeparator>();
  const unsettled: FieldSpec[] = [];
  let openText: string | undefined;
  let mixedText: string | undefined;
  for (const [index, field] of columns.entries()) {
    const isDeclared = isNumeric(field);
    const texts = rows.map((row) => row[index] ?? "").filter((cell) => !isBlank(cell));
    const found = texts.map((text) => separatorOf(text.trim(), isDeclared));
    const firstOpen = isDeclared ? texts[found.indexOf("open")] : undefined;
    openText ??= firstOpen;
    if (isDeclared && !found.includes(",") && !texts.some((text) => isThousands(text, field))) {
      mixedText ??= firstOpen;
      unsettled.push(field);
    }
    if (!isDeclared && found.includes("no number")) continue;
    for (const told of found) if (told === "." || told === ",") (isDeclared ? declared : others).add(told);
  }
  const [separator, contrary] = declared.size > 0 ? declared : others;
  if (separator === undefined || contrary !== undefined) return openText === undefined ? {} : { openText };
  if (separator === ".") return { separator };
  return mixedText === undefined ? { separator, unsettled } : { openText: mixedText, isMixed: true };
}

export function isNumeric(field: FieldSpec | undefined): field is FieldSpec {
  return isNumberType(field?.type) || isDecimalType(field?.type ?? "");
}

/**
 * A quick test of whether the text can contain a conclusive number. In a comma-separated file, points are
 * decimal separators unless a quoted number has a comma or a number has several points.
 */
function mayTell(text: string, delimiter: string): boolean {
  return delimiter === "," ? /"\s*[+-]?[\d.]*,\d|\d\.\d{3}\.\d{3}/.test(text) : /\d[.,]\d/.test(text);
}

function separatorOf(text: string, isDeclared: boolean): DecimalSeparator | "open" | "no number" | undefined {
  if (openShape.test(text)) return isOpenNumber(text) ? "open" : undefined;
  const group = groups.exec(text)?.[1];
  if (group !== undefined) return isDeclared ? otherOf[group as DecimalSeparator] : "no number";
  const [, groupSign, found] = decimals.exec(text) ?? [];
  if (found === undefined || found === groupSign) return /^[+-]?\d+$/.test(text) ? undefined : "no number";
  return !isDeclared && timeOrDay.test(text) ? undefined : (found as DecimalSeparator);
}
