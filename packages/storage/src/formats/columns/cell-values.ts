/** Values of cells by their declared types, however people and programs write them. */

import {
  decimalOf,
  type FanfoldError,
  type FieldSpec,
  isDateType,
  isDecimalType,
  isExactTime,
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
  /** Whether the first rows have told the decimal separator, and not the job. */
  readonly isDecimalFound?: boolean;
  /** Whether `1.234` must be refused, as nothing tells what the point is. */
  readonly isDecimalOpen?: boolean;
  /** Fields whose decimal comma only other columns have shown, so that `52.520` is still ambiguous in them. */
  readonly unsettled?: readonly FieldSpec[];
  /** If present, an ambiguous number is read with a decimal point and reported here, instead of being refused. */
  readonly warnOfPoint?: (text: string) => void;
  /** What stands for a missing value, besides nothing. */
  readonly nulls?: readonly string[];
  /** The sign or code around amounts of money. */
  readonly currency?: string | undefined;
  readonly longNumbers?: "exact" | "round" | undefined;
}

export type CellProblem = (reason: string) => FanfoldError;

/** What may be a number in a cell: signs, leading zeros and missing digits on one side of the point included. */
const numberText = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
/** As pandas, R and PostgreSQL write it. */
const infinityText = /^[+-]?inf(?:inity)?$/i;
/** C libraries print a sign too. */
const nanText = /^[+-]?nan$/i;
/** Three digits each, with the same sign between them. With a leading zero, as in `0.125`, they are decimals. */
const groupedText = /^([+-]?[1-9]\d{0,2})((?:([.,'\u2019 \u00a0\u2009\u202f])\d{3})(?:\3\d{3})*)(?!\d)(.*)$/;
/** What programs write for a missing value. */
export const nullText: RegExp = /^(?:#?n\/?a|null|nil|none|nan|nat|\\n|-+|\?|0000-00-00(?: 00:00:00)?)$/i;

/** The value of a field whose text is known. @throws `RECORD_MALFORMED` by `problem`. */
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
    throw problem(`${shown(text, field)}, which stands for a missing value: declare it as "${field.type}?"`);
  if (isDateType(field.type) || isExactTime(field.type)) {
    const date = isExactTime(field.type) ? exactTime(trimmed, field, field.type) : dateValue(trimmed, field);
    if (date !== undefined) return date;
    const fix = missingAdvice(trimmed, field) ?? `: ${dateAdvice(trimmed, field, "csv")}`;
    throw problem(`${shown(text, field)}, not ${typeNamed(field)}${fix}`);
  }
  const isNumber = field.type !== "string" && field.type !== "boolean";
  const content = isNumber && options.currency !== undefined ? amountOf(trimmed, options.currency) : trimmed;
  const hasOwnPoint = isNumber && hasUnexpectedPoint(content, field, options);
  if ((hasOwnPoint || (isNumber && options.isDecimalOpen === true)) && isOpenNumber(content)) {
    if (options.warnOfPoint === undefined) throw problem(`the field "${field.name}": ${openNumber(text)}`);
    options.warnOfPoint(text);
  }
  const value = typedValue(content, field, hasOwnPoint ? { longNumbers: options.longNumbers } : options);
  if (value !== undefined) return value;
  if (field.type === "number" && !isWrittenAsDouble(plainNumber(content, options.decimal))) {
    throw problem(
      `${shown(text, field)}, which a number cannot hold: declare it as "bigint" or "string", or use csv({ longNumbers: "round" })`,
    );
  }
  throw problem(`${shown(text, field)}, not ${typeNamed(field)}${advice(content, field, options)}`);
}

/** Returns an amount without its currency, and with a minus in front for any of the ways that accountants write one. */
function amountOf(text: string, currency: string): string {
  const bare = text.replace(currency, "");
  // Only around the number: "1$2" is not 12.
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

/** Returns the number in a cell with a point and without grouping; undefined if the options do not make it one. */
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
  if (isDecimalType(type)) return decimalOf(plain, type);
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

/** The number without thousands separators, and with a point. They are taken for such only where the job names the decimal separator. */
function plainNumber(text: string, decimal: CellOptions["decimal"]): string {
  if (decimal === undefined) return text;
  const [, first = "", groups = "", separator, rest = ""] = groupedText.exec(text) ?? [];
  const joined =
    separator === undefined || separator === decimal ? text : first + groups.replaceAll(separator, "") + rest;
  if (decimal === ".") return joined;
  return joined.includes(".") ? "" : joined.replace(",", ".");
}

function missingAdvice(text: string, { type, isOptional }: FieldSpec): string | undefined {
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
  const isOpen = decimal === undefined || isDecimalFound === true;
  const isNumber = type !== "boolean" && isOpen && /^[+-]?\d[\d.,'\u2019 \u00a0\u2009\u202f]*$/.test(text);
  return isNumber ? '; specify the decimal separator: csv({ decimal: "," }) or csv({ decimal: "." })' : "";
}

export function typeNamed({ type }: Pick<FieldSpec, "type">): string {
  if (type === "int32") return "a 32-bit integer";
  return type === "bigint" ? "a whole number" : `a ${type}`;
}
