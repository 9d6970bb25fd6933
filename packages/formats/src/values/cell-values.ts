/**
 * Parses the text of cells as their declared types, accepting the notations that people and programs commonly
 * write.
 */

import {
  dateField,
  decimalField,
  decimalOf,
  type FanfoldError,
  type FieldSpec,
  isDateType,
  isDecimalType,
  isExactTime,
  scalarTypeText,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { dateAdvice, dateValue } from "./date-values.js";
import { exactTime } from "./exact-values.js";
import { isOpenNumber, isThousands, openNumber } from "./open-numbers.js";
import {
  isShortenedId,
  isWrittenAsDouble,
  shortenedIdAdvice,
  warnIfRounded,
  wholeDigits,
} from "./whole-numbers.js";

/** How the cells of a table are written. */
export interface CellOptions {
  readonly decimal?: "." | ",";
  /** Whether the decimal separator was detected from the first rows instead of specified by the job. */
  readonly isDecimalFound?: boolean;
  /** Whether `1.234` must be rejected as ambiguous, because the decimal separator is unknown. */
  readonly isDecimalOpen?: boolean;
  /**
   * Fields for which the decimal comma was detected only in other columns, so that `52.520` is still
   * ambiguous in them.
   */
  readonly unsettled?: readonly FieldSpec[];
  /** Texts that mean a missing value, in addition to the empty cell. */
  readonly nulls?: readonly string[];
  /** The sign or code around amounts of money. */
  readonly currency?: string | undefined;
  readonly longNumbers?: "exact" | "round" | undefined;
}

export type CellProblem = (reason: string) => FanfoldError;

/** Matches a number in a cell. It allows a sign, leading zeros, and no digits on one side of the point. */
const numberText = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
/** Matches infinity as pandas, R and PostgreSQL write it. */
const infinityText = /^[+-]?inf(?:inity)?$/i;
/** Matches NaN, including the sign that C libraries print. */
const nanText = /^[+-]?nan$/i;
/**
 * Matches digits in groups of three with one consistent separator. A leading zero, as in `0.125`, means
 * decimals instead.
 */
const groupedText = /^([+-]?[1-9]\d{0,2})((?:([.,'\u2019 \u00a0\u2009\u202f])\d{3})(?:\3\d{3})*)(?!\d)(.*)$/;
/** Matches the texts that programs commonly write for a missing value, and the errors of spreadsheets. */
export const nullText: RegExp =
  /^(?:#(?:div\/0!|name\?|(?:null|num|ref|value|spill|calc)!)|#?n\/?a|null|nil|none|nan|nat|\\n|-+|\?|0000-00-00(?: 00:00:00)?)$/i;

/** Parses a cell's text as the field's type. @throws the `RECORD_MALFORMED` error that `problem` creates */
export function cellValue(
  text: string,
  field: FieldSpec,
  options: CellOptions,
  problem: CellProblem,
): unknown {
  const trimmed = field.type === "string" ? text : text.trim();
  const isNull = options.nulls?.includes(trimmed) === true;
  if (field.isOptional && (trimmed === "" || isNull)) return undefined;
  if (isNull)
    throw problem(
      `${shown(text, field)}, which stands for a missing value: declare it as "${scalarTypeText(field)}?"`,
    );
  if (isDateType(field.type) || isExactTime(field.type)) {
    const date = isExactTime(field.type) ? exactTime(trimmed, field, field.type) : dateValue(trimmed, field);
    if (date !== undefined) return typeof date === "bigint" ? date : dateField(date, field);
    const fix = missingAdvice(trimmed, field) ?? `: ${dateAdvice(trimmed, field, "csv")}`;
    throw problem(`${shown(text, field)}, not ${typeNamed(field)}${fix}`);
  }
  const isNumber = field.type !== "string" && field.type !== "boolean";
  const isPercent = field.type === "number" && trimmed.endsWith("%");
  const amount = isPercent ? trimmed.slice(0, -1).trimEnd() : trimmed;
  const content = isNumber && options.currency !== undefined ? amountOf(amount, options.currency) : amount;
  const hasOwnPoint = isNumber && hasUnexpectedPoint(content, field, options);
  if ((hasOwnPoint || (isNumber && options.isDecimalOpen === true)) && isOpenNumber(content))
    throw problem(`the field "${field.name}": ${openNumber(text)}`);
  const value = typedValue(content, field, hasOwnPoint ? { longNumbers: options.longNumbers } : options);
  if (value !== undefined) return isPercent ? hundredthOf(value as number) : value;
  if (field.type === "number" && !isWrittenAsDouble(plainNumber(content, options.decimal))) {
    throw problem(
      `${shown(text, field)}, which a number cannot hold: declare it as "bigint" or "string", or use csv({ longNumbers: "round" })`,
    );
  }
  throw problem(`${shown(text, field)}, not ${typeNamed(field)}${advice(content, field, options)}`);
}

/** Moves the point, because 1.1 / 100 is not 0.011. */
function hundredthOf(value: number): number {
  const [digits, exponent] = value.toExponential().split("e");
  return exponent === undefined ? value : Number(`${digits}e${Number(exponent) - 2}`);
}

/** Like `cellValue`, for a type that the user has declared. A boolean may then be `1` or `0`, which would contradict a guess. */
export function declaredCellValue(
  text: string,
  field: FieldSpec,
  options: CellOptions,
  problem: CellProblem,
): unknown {
  const digit = field.type === "boolean" ? text.trim() : "";
  const isBit = (digit === "1" || digit === "0") && options.nulls?.includes(digit) !== true;
  return isBit ? digit === "1" : cellValue(text, field, options, problem);
}

/**
 * Removes the currency from an amount, and converts accounting notations for negative amounts to a leading
 * minus.
 */
function amountOf(text: string, currency: string): string {
  const bare = text.replace(currency, "");
  // The currency may only precede or follow the number: "1$2" is not 12.
  if (
    bare !== text &&
    /\d/.test(text.slice(0, text.indexOf(currency))) &&
    /\d/.test(text.slice(text.indexOf(currency) + currency.length))
  )
    return text;
  const amount = bare.trim().replace("\u2212", "-");
  const negative = /^\((.*)\)$/.exec(amount) ?? /^-(.*)$/.exec(amount) ?? /^(.*)-$/.exec(amount);
  return negative === null ? amount || text : `-${negative[1]!.trim()}`;
}

/** Returns the currency of a text that looks like an amount of money, or "" if only its sign is unusual. */
export function currencyIn(text: string): string | undefined {
  const currency = /[A-Z]{0,2}\p{Sc}|\b[A-Z]{3}\b/u.exec(text)?.[0] ?? "";
  const amount = amountOf(text, currency);
  return amount !== text && /^-?\d[\d.,'\u2019\s]*$/.test(amount) ? currency : undefined;
}

/** Whether a number may have a decimal point, although other columns have decimal commas. */
function hasUnexpectedPoint(text: string, field: FieldSpec, { unsettled }: CellOptions): boolean {
  return (
    unsettled?.includes(field) === true &&
    text.includes(".") &&
    numberText.test(text) &&
    !isThousands(text, field)
  );
}

/**
 * Normalizes a cell's number to a decimal point and no grouping. Returns undefined if it is not a number
 * under these options.
 */
export function numberTextOf(text: string, { decimal, currency }: CellOptions): string | undefined {
  const plain = plainNumber(currency === undefined ? text : amountOf(text, currency), decimal);
  return numberText.test(plain) || infinityText.test(plain) ? plain : undefined;
}

function shown(text: string, { name }: FieldSpec): string {
  return `the field "${name}" is ${quotedStart(text)}`;
}

function typedValue(text: string, field: FieldSpec, { decimal, longNumbers }: CellOptions): unknown {
  const { type } = field;
  if (type === "string") return text;
  if (type === "boolean") {
    if (/^t(?:rue)?$/i.test(text)) return true;
    return /^f(?:alse)?$/i.test(text) ? false : undefined;
  }
  const plain = plainNumber(text, decimal);
  if (isDecimalType(type)) return decimalField(decimalOf(plain, type), field);
  if (type === "bigint") {
    const digits = wholeDigits(plain);
    return digits === undefined ? undefined : BigInt(digits);
  }
  if (type === "number" && infinityText.test(plain)) return plain.startsWith("-") ? -Infinity : Infinity;
  if (!numberText.test(plain)) return type === "number" && nanText.test(plain) ? Number.NaN : undefined;
  const value = Number(plain);
  if (type === "int32") return value === (value | 0) ? value | 0 : undefined;
  if (!Number.isFinite(value)) return undefined;
  if (longNumbers === "round" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  if (!isWrittenAsDouble(plain)) return undefined;
  warnIfRounded(plain, field);
  return value;
}

/**
 * Removes thousands separators and converts the decimal separator to a point. The text is unchanged if the
 * decimal separator is unknown.
 */
function plainNumber(text: string, decimal: CellOptions["decimal"]): string {
  if (decimal === undefined) return text;
  const [, first = "", groups = "", separator, rest = ""] = groupedText.exec(text) ?? [];
  const joined =
    separator === undefined || separator === decimal ? text : first + groups.replaceAll(separator, "") + rest;
  if (decimal === ".") return joined;
  return joined.includes(".") ? "" : joined.replace(",", ".");
}

function missingAdvice(text: string, field: FieldSpec): string | undefined {
  const [type, { isOptional }] = [scalarTypeText(field), field];
  if (text === "") return `; if values may be missing, declare it as "${type}?"`;
  if (nullText.test(text)) {
    const optional = isOptional ? "" : ` and declare it as "${type}?"`;
    return `; if that stands for a missing value, use csv({ nulls: [${JSON.stringify(text)}] })${optional}`;
  }
  return undefined;
}

function advice(text: string, field: FieldSpec, { decimal, isDecimalFound }: CellOptions): string {
  const { type } = field;
  const missing = missingAdvice(text, field);
  if (missing !== undefined) return missing;
  if (isDecimalType(type) && numberText.test(plainNumber(text, decimal)))
    return "; it has more digits than that, and is not rounded";
  if (isShortenedId(text)) return `; ${shortenedIdAdvice}`;
  const currency = type === "boolean" ? undefined : currencyIn(text);
  if (currency !== undefined) {
    const point = /,\d\d?(?!\d)/.test(text) ? "," : (decimal ?? ".");
    return `; if it is an amount of money, use csv({ currency: ${JSON.stringify(currency)}, decimal: "${point}" }), or declare it as "string"`;
  }
  // "1.234" may instead have a thousands separator.
  if (
    (type === "int32" || type === "bigint") &&
    numberText.test(plainNumber(text, decimal)) &&
    !groupedText.test(text)
  )
    return `; declare it as "${/^[+-]?\d+$/.test(text) ? "bigint" : "number"}"`;
  const isOpen = decimal === undefined || isDecimalFound === true;
  const isNumber = type !== "boolean" && isOpen && /^[+-]?\d[\d.,'\u2019 \u00a0\u2009\u202f]*$/.test(text);
  return isNumber ? '; specify the decimal separator: csv({ decimal: "," }) or csv({ decimal: "." })' : "";
}

export function isNumberType(type: string | undefined): boolean {
  return type === "int32" || type === "number" || type === "bigint";
}

export function typeNamed({ type }: Pick<FieldSpec, "type">): string {
  if (type === "int32") return "a 32-bit integer";
  return type === "bigint" ? "a whole number" : `a ${type}`;
}
