/** Converts values to the cells of a workbook. A value that Excel would change becomes text, which holds it exactly. */
import {
  asDate,
  type DateColumn,
  Decimal,
  FanfoldError,
  finerNanosOf,
  isDayObject,
  isDecimalType,
  isExactTime,
  ZoneOffsets,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { decimalValue, exactTimeText } from "../values/exact-values.js";
import { jsonTextOf, scalarText, simpleTextOf } from "../values/json-text.js";
import { isWholeDay, msPerDay } from "../values/whole-days.js";

export type WrittenCell = string | number | boolean | Date | null;

/** Excel keeps this many significant digits of a number. */
const digitsMax = 15;
const textCharsMax = 32_767;
/** Excel counts 29 February 1900, which did not exist, so programs disagree about earlier days. */
const timesMs = { from: Date.UTC(1900, 2, 1), to: Date.UTC(10_000, 0, 1) };
const timeFormats = ["yyyy-mm-dd", "yyyy-mm-dd hh:mm:ss", "yyyy-mm-dd hh:mm:ss.000"] as const;
const widths = { least: 9, most: 60, padding: 2 } as const;
const timeInMs = /^(\d{4}-\d\d-\d\d)(?:(T\d\d:\d\d:\d\d(?:\.\d{1,3})?)0*Z?)?$/;
/** The characters that XML lacks and the library does not escape, and the `_` of a text that readers would take for an escape. */
const unescaped = /_(?=x[\da-f]{4}[_\p{Cc}\uFFFE\uFFFF])|[\uFFFE\uFFFF]/giu;

/** Converts the values of one column, and finds the width and the formats that show all of them. */
export class WrittenColumn {
  readonly name: string;
  /** The first number or time that was written as text. */
  inexact: string | undefined;
  readonly #type: DateColumn["type"];
  readonly #zone: ZoneOffsets | undefined;
  #chars: number;
  /** The index of the finest of `timeFormats` that a value has needed. */
  #timeFormat = 0;
  #hasTimes = false;
  /** The most digits after the point of any decimal. */
  #scale = 0;
  #hasLongIntegers = false;
  #hasFractions = false;

  constructor(name: string, type: DateColumn["type"], timeZone: string | undefined) {
    this.#zone = timeZone === undefined ? undefined : ZoneOffsets.of(timeZone);
    this.name = name;
    this.#type = type;
    this.#chars = name.length;
  }

  get width(): number {
    const chars = Math.max(this.#chars, this.#hasTimes ? this.timeFormat.length : 0, widths.least);
    return Math.min(chars, widths.most) + widths.padding;
  }

  get timeFormat(): string {
    return timeFormats[this.#timeFormat]!;
  }

  /** Excel's general format drops a decimal's final zeros, and shows integers of 12 digits with an exponent. */
  get numberFormat(): string | undefined {
    if (this.#hasFractions) return undefined;
    if (this.#scale > 0) return `0.${"0".repeat(this.#scale)}`;
    return this.#hasLongIntegers ? "0" : undefined;
  }

  /** @throws `VALUE_UNSUPPORTED` for a text that no cell can hold */
  cellOf(value: unknown): WrittenCell {
    if (value === null || value === undefined) return null;
    const type = this.#type;
    if (type !== undefined && isExactTime(type)) {
      const text = exactTimeText(value, type);
      if (text !== undefined) return this.#ofIsoText(text);
    } else if (type !== undefined && isDecimalType(type)) {
      const text = decimalValue(value, type);
      if (text !== undefined) return this.#ofDigits(text);
    }
    if (typeof value === "string") return this.#ofText(value);
    if (typeof value === "boolean") return value;
    if (typeof value === "number") return this.#ofNumber(value);
    if (typeof value === "bigint" || value instanceof Decimal) return this.#ofDigits(String(value));
    if (typeof value !== "object") return this.#ofText(scalarText(value));
    const date = this.#zone === undefined || type === "date" ? asDate(value) : this.#zone.dateOf(value);
    if (date !== undefined) return this.#ofDate(date);
    return this.#ofText(simpleTextOf(value) ?? jsonTextOf(value));
  }

  #ofText(text: string): string {
    this.#chars = Math.max(this.#chars, text.length);
    return cellText(text, this.name);
  }

  #ofInexact(text: string): string {
    this.inexact ??= text;
    return this.#ofText(text);
  }

  #ofNumber(value: number): WrittenCell {
    if (!Number.isFinite(value)) return this.#ofInexact(String(value));
    if (!Number.isSafeInteger(value)) this.#hasFractions = true;
    else if (Math.abs(value) >= 1e8) return this.#ofDigits(String(value));
    return value;
  }

  #ofDigits(text: string): WrittenCell {
    const [whole, fraction = ""] = text.replace("-", "").split(".");
    const digits = (whole + fraction.replace(/0+$/, "")).replace(/^0+/, "");
    // A number format has at most 30 digits after the point.
    if (digits.length > digitsMax || fraction.length > 30) return this.#ofInexact(text);
    this.#scale = Math.max(this.#scale, fraction.length);
    this.#hasLongIntegers ||= whole!.length > 11;
    this.#chars = Math.max(this.#chars, text.length);
    return Number(text);
  }

  #ofIsoText(text: string): WrittenCell {
    const [, day, time = "T00:00:00"] = timeInMs.exec(text) ?? [];
    return day === undefined ? this.#ofInexact(text) : this.#ofDate(new Date(`${day}${time}Z`));
  }

  #ofDate(date: Date): WrittenCell {
    const isDay = isWholeDay(date) && (this.#type === undefined ? isDayObject(date) : this.#type === "date");
    const zone = isDay ? undefined : this.#zone;
    // A time in the repeat of an hour has no local time of its own, and becomes text too.
    const ms = zone?.localOf(date.getTime()) ?? date.getTime();
    if (!(ms >= timesMs.from && ms < timesMs.to) || finerNanosOf(date) > 0) {
      const text = simpleTextOf(date)!;
      return this.#ofInexact(zone === undefined ? text.replace("T00:00:00.000Z", "") : text);
    }
    this.#hasTimes = true;
    // Without its clock, a local midnight would be read as a day.
    const needsClock = ms % msPerDay !== 0 || zone !== undefined;
    this.#timeFormat = Math.max(this.#timeFormat, ms % 1000 !== 0 ? 2 : needsClock ? 1 : 0);
    // The caller may reuse its own.
    return new Date(ms);
  }
}

/** Escapes a text as in ECMA-376, 22.9.2.19. @throws `VALUE_UNSUPPORTED` */
export function cellText(text: string, column: string): string {
  const problem =
    text.length > textCharsMax
      ? `has ${text.length} characters, and a cell holds ${textCharsMax}; shorten it, or write another format`
      : !text.isWellFormed() && "has half of a surrogate pair; repair it with toWellFormed()";
  if (problem)
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      `xlsx: the text ${quotedStart(text)} in the column ${quotedStart(column)} ${problem}`,
    );
  return text.replace(
    unescaped,
    (char) => `_x${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}_`,
  );
}
