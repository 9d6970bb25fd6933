/**
 * Finds values that the server would accept but store as something else. An obviously unintended change is
 * refused. A change that may be the purpose of the column's type, such as rounding to its scale, causes a
 * warning.
 */

import { finerNanosOf, isByteArray, isDateObject, roundingAdvice } from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";
import type { Warn } from "./column-warnings.js";

export interface LimitedColumn {
  readonly name: string;
  /** The SQL name of the column's base type, such as `integer[]`. */
  readonly type: string;
  /** The column's length, precision or scale, encoded as in `atttypmod`. Absent or -1 for none. */
  readonly modifier?: number;
  readonly warn?: Warn;
}

type Scalar = string | number | bigint | boolean | Date | Uint8Array;
type Limit = (value: Scalar, text: string, column: LimitedColumn) => void;

/**
 * Checks that the column stores a value unchanged. `text` is what will be sent for `value`. @throws
 * `PostgresError`
 */
export function checkLimits(value: Scalar, text: string, column: LimitedColumn): void {
  if (typeof value === "string" && /[\0\ud800-\udfff]/.test(value) && /\p{Surrogate}|\0/u.test(value))
    refuse(column, "text with a NUL character or a lone surrogate; write it to a bytea column as bytes");
  if (isByteArray(value) && column.type !== "bytea")
    column.warn?.(
      "bytes",
      `is of type ${column.type}, and gets bytes as hexadecimal text; decode them first, or use bytea`,
    );
  limits.get(column.type)?.(value, text, column);
}

export function refuse({ name, type }: LimitedColumn, what: string): never {
  throw new PostgresError(`the column ${name} is of type ${type} and cannot take ${what}`);
}

const dayMs = 86_400_000;
/** Modifiers of texts and numerics include the length of a header. */
const headerBytes = 4;
const nameBytesMax = 63;
const secondDigitsMax = 6;

const limits: ReadonlyMap<string, Limit> = new Map<string, Limit>([
  ["bigint", checkBigint],
  ["oid", (_value, text, column) => text.startsWith("-") && refuse(column, `the negative number ${text}`)],
  ["real", (value, text, column) => checkFloat(value, text, column, Math.fround)],
  ["double precision", (value, text, column) => checkFloat(value, text, column, Number)],
  ["numeric", checkScale],
  ["money", checkScale],
  ["date", checkDate],
  ["timestamp without time zone", checkTime],
  ["timestamp with time zone", checkTime],
  ["time without time zone", checkTime],
  ["time with time zone", checkTime],
  ["character varying", checkLength],
  ["name", (_value, text, column) => checkBytes(text, column, nameBytesMax)],
  // The server writes a byte above 127 as a backslash and three digits.
  ['"char"', (_value, text, column) => /^\\[0-7]{3}$/.test(text) || checkBytes(text, column, 1)],
  ["bytea", checkBytea],
]);

function checkBigint(value: Scalar, text: string, { warn }: LimitedColumn): void {
  if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    warn?.(
      "unsafe",
      `gets the number ${text}, whose last digits may have been rounded; compute it as a bigint`,
    );
}

/**
 * Warns if a float column rounds an integer, which may be an id or a count. Rounding fractions is expected.
 */
function checkFloat(
  value: Scalar,
  text: string,
  column: LimitedColumn,
  round: (value: number) => number,
): void {
  if (text.length < 8 || !/^-?\d+$/.test(text)) return;
  const stored = round(Number(text));
  if (!Number.isFinite(stored) || stored === value || BigInt(stored) === BigInt(text)) return;
  const advice = "use a column of type bigint or numeric";
  if (typeof value === "bigint")
    refuse(column, `${text} without rounding it; ${advice}, or write Number(value)`);
  // The server prints the shortest digits that identify a float, as in 3.0000001e+10, so such a number reads
  // back unchanged.
  if (Number(stored.toPrecision(Math.min(text.replaceAll(/^-|0+$/g, "").length, 100))) === value) return;
  column.warn?.("unsafe", `is of type ${column.type}, and rounds ${text} to ${BigInt(stored)}; ${advice}`);
}

function checkScale(value: Scalar, text: string, { type, modifier = -1, warn }: LimitedColumn): void {
  if (modifier < 0) return;
  // The scale of a numeric is the signed low 11 bits of its modifier. For money, the modifier was set to the
  // scale itself when the table was described.
  const scale = type === "money" ? modifier : (((modifier - headerBytes) & 0x7ff) ^ 0x400) - 0x400;
  const point = text.indexOf(".");
  if ((point < 0 ? 0 : text.length - point - 1) <= scale && !/e/i.test(text)) return;
  // Ignore the rounding error of binary fractions, as in 0.1 + 0.2.
  const short = typeof value === "number" ? value.toPrecision(15) : text;
  const meant = /0(?:e|$)/.test(short) ? short : text;
  const [, whole = "", fraction = "", exponent = "0"] =
    /^\s*[+-]?(\d*)\.?(\d*)(?:e([+-]?\d+))?\s*$/i.exec(meant) ?? [];
  const dropped = `${whole}${fraction}`.slice(Math.max(0, whole.length + Number(exponent) + scale));
  if (/[1-9]/.test(dropped))
    warn?.(
      "rounded",
      `keeps ${scale} decimal places, and rounds ${text}; round it in the job, or give the column more places`,
    );
}

function checkDate(value: Scalar, text: string, column: LimitedColumn): void {
  if (isDateObject(value)) {
    if (value.getTime() % dayMs === 0 && finerNanosOf(value) === 0) return;
    refuse(
      column,
      `${text}, which has a time of day; write midnight in UTC or text such as "2026-03-08", or use timestamptz`,
    );
  }
  checkDayOrder(value, text, column);
  if (/[1-9]/.test(/\d\d?:\d\d[\d:.]*/.exec(text)?.[0] ?? ""))
    column.warn?.(
      "time",
      `is of type date, and drops the time of day of "${text}"; write only the date, or use timestamptz`,
    );
}

function checkTime(value: Scalar, text: string, column: LimitedColumn): void {
  const { type, modifier = -1, warn } = column;
  const digits = modifier < 0 ? secondDigitsMax : modifier;
  if (isDateObject(value)) {
    const nanos = finerNanosOf(value);
    if (nanos === 0 && digits >= 3) return;
    // A column with fewer digits is meant to round.
    if (nanos % 1000 !== 0 && digits === secondDigitsMax)
      refuse(column, `${text}, because it keeps only microseconds; ${roundingAdvice}`);
  }
  checkDayOrder(value, text, column);
  const [, fraction = "", zone = ""] =
    /\d:\d\d(?::\d\d)?(?:\.(\d+))?\s*(?:[AP]M\b)?(.*?)(?: BC)?$/i.exec(text) ?? [];
  if (/[1-9]/.test(fraction.slice(digits)))
    warn?.("rounded", `keeps ${digits} digits of a second, and rounds "${text}"; round it in the job`);
  if (type.includes("without") && !/^\s*(?:Z|UTC|GMT)?(?:[+-]00?(?::?00)?)?\s*$/i.test(zone))
    warn?.(
      "zone",
      `has no time zone, and ignores the time zone in "${text}"; write a Date, which is stored in UTC, or use a type with a time zone`,
    );
}

function checkDayOrder(value: Scalar, text: string, { type, warn }: LimitedColumn): void {
  if (typeof value === "bigint" || (typeof value === "number" && Number.isFinite(value)))
    warn?.(
      "number",
      `is of type ${type}, and reads the number ${text} as the digits of a date or time; write a Date or ISO 8601 text`,
    );
  else if (/^\d\d?[./-]\d\d?[./-]\d/.test(text))
    warn?.(
      "order",
      `reads day and month of "${text}" in the order of the server's DateStyle; write year-month-day`,
    );
}

/** Warns if the server will drop trailing spaces. The server itself rejects other text that is too long. */
function checkLength(_value: Scalar, text: string, { modifier = -1, warn }: LimitedColumn): void {
  const length = modifier - headerBytes;
  if (modifier >= 0 && text.length > length && text.endsWith(" ") && [...text].length > length)
    warn?.(
      "trimmed",
      `keeps ${length} characters, and drops the spaces after them; trim the text, or use the type text`,
    );
}

function checkBytes(text: string, column: LimitedColumn, bytesMax: number): void {
  if (Buffer.byteLength(text) > bytesMax)
    refuse(column, `text of more than ${bytesMax} bytes; use the type text`);
}

/**
 * Warns if a value for a `bytea` column is probably not stored as intended. Text that begins with `\x`
 * passes: it is the server's hex format, which a column declared as "string" is read in.
 */
function checkBytea(value: Scalar, text: string, { warn }: LimitedColumn): void {
  if (isByteArray(value) || text.startsWith("\\x")) return;
  if (typeof value !== "string")
    warn?.("text", `is of type bytea, and stores the characters of ${text}; write a Uint8Array`);
  else if (text.includes("\\"))
    warn?.("escapes", "is of type bytea, and reads backslashes in text as escapes; write a Uint8Array");
}
