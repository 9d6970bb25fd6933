/**
 * Finds the sign before the decimals of a table's numbers. `126.329` is a number in English and 126,329 things in German, so it
 * says nothing by itself: other cells of the table do, such as `12.5`, `12,5` or `1.234.567`.
 */

import { type FieldSpec, isDecimalType } from "@fanfold/job";
import { isOpenNumber, isThousands, openShape } from "../columns/open-numbers.js";
import { isBlank } from "./csv-header.js";
import type { CsvStyle } from "./csv-rows.js";
import { type CsvSample, sampleChars, tryStyle } from "./csv-separator.js";

type DecimalSeparator = "." | ",";

/** What the first rows of a table tell of its numbers. */
export interface FoundDecimal {
  /** Undefined where no number tells. */
  readonly separator?: DecimalSeparator;
  /** The first declared number that can be read in two ways, where no other number tells. */
  readonly openText?: string;
  /** Whether others have commas before decimals, as in a table that is put together from two programs. */
  readonly isMixed?: boolean;
  /** With decimal commas: the declared numbers whose own column has not shown them. */
  readonly unsettled?: readonly FieldSpec[];
}

/** As in `1.234.567`. */
const groups = /^[+-]?\d{1,3}([.,])\d{3}(?:\1\d{3})+$/;
/** As in `12,5`, `0,125`, `1234,567`, `1.234,50` and `1 234,5e3`. */
const decimals =
  /^[+-]?(?:\d+|\d{1,3}(?:([.,'\u2019 \u00a0\u2009\u202f])\d{3})(?:\1\d{3})*)([.,])\d+(?:[eE][+-]?\d+)?$/;
/** As people write a time, or a day and its month. */
const timeOrDay = /^(?:[0-2]?\d|3[01])\.[0-5]\d$/;

const otherOf = { ".": ",", ",": "." } as const;

/**
 * Looks at the rows of a text for numbers that tell. `columns` has the declared field of each column that has one: the numbers of
 * those say it; where they do not, those of other columns do, as long as they have nothing but numbers. That others have `2,50` does not
 * make thousands of a latitude such as `52.520`, though: only numbers of its own column do.
 */
export function findDecimal(
  sample: CsvSample,
  style: CsvStyle,
  columns: readonly (FieldSpec | undefined)[],
): FoundDecimal {
  if (!columns.some(isNumeric) || !mayTell(sample.text, style.delimiter)) return {};
  if (sample.text.length > sampleChars) {
    // The first rows mostly settle it, in a tenth of the time.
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
  return (
    field?.type === "int32" ||
    field?.type === "number" ||
    field?.type === "bigint" ||
    isDecimalType(field?.type ?? "")
  );
}

/**
 * Whether a text may have numbers that tell. Where commas are between cells, points are before decimals unless a number in quotes
 * has a comma, or one has several points.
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
