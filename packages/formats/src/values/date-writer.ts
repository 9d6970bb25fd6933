/** Formats the Dates and exact values of a text output according to its declared types and `dateFormat`. */
import {
  asDate,
  type DateColumn,
  type DateColumns,
  type ExactTimeType,
  FanfoldError,
  finerNanosOf,
  isDateType,
  isDayObject,
  isExactTime,
  isExactType,
  nestedValue,
  type PartRules,
  ZoneOffsets,
} from "@fanfold/job";
import { quotedStart } from "../quoted-start.js";
import { DatePattern } from "./date-pattern.js";
import { decimalValue, exactTimeText } from "./exact-values.js";
import { isoText } from "./time-bytes.js";
import { isWholeDay } from "./whole-days.js";

/** How a column is written: as without declarations, with all dates as timestamps, with whole days as `2024-01-31`, or in a way that only `DateWriter` knows. */
export type CellForm = "usual" | "times" | "days" | "own";

export class DateWriter {
  readonly #format: string;
  readonly #point: string;
  readonly #timeZone: string | undefined;
  readonly #columns: ReadonlyMap<string, DateColumn>;
  readonly #others: Omit<DateColumn, "name">;

  /** @param format the writer's name, for messages @param point the decimal separator */
  constructor(format: string, { columns, timeZone, ...others }: DateColumns, point = ".") {
    this.#point = point;
    this.#timeZone = timeZone;
    this.#format = format;
    this.#columns = new Map(columns.map((column) => [column.name, column]));
    this.#others = others;
  }

  /**
   * Returns the text of a Date or a Temporal time, or of a value in a column of an exact type. Returns undefined for other
   * values, and if the job declares nothing for the column.
   *
   * @throws `VALUE_UNSUPPORTED` for a Date that would be read back as a different day, or lose its time of day.
   */
  textOf(value: unknown, name: string): string | undefined {
    return this.#textOf(value, name, this.#columns.get(name) ?? this.#others);
  }

  formOf(name: string): CellForm {
    const { type, dateFormat, nested } = this.#columns.get(name) ?? this.#others;
    if (dateFormat !== undefined || nested !== undefined) return "own";
    return type === undefined ? "usual" : type === "timestamp" ? "times" : type === "date" ? "days" : "own";
  }

  /** Returns what JSON stores for a field: its text as in `textOf`, its declared parts, or else the value itself. */
  jsonOf(value: unknown, name: string): unknown {
    const { nested, isPlanned, isMinimum } = this.#columns.get(name) ?? {};
    if (nested === undefined) return this.textOf(value, name) ?? value;
    try {
      return nestedValue(
        value,
        { name, type: "any", isOptional: true, nested },
        isPlanned ? this.#plannedParts : this.#parts,
      );
    } catch (error) {
      if (isMinimum) return value;
      throw error;
    }
  }

  readonly #parts: PartRules = {
    missing: null,
    scalar: (value, { name, type }) =>
      isDateType(type) || isExactType(type) ? (this.#textOf(value, name, { type }) ?? value) : value,
    json: (value) => value,
    error: ({ name }, problem) =>
      new FanfoldError("VALUE_UNSUPPORTED", `${this.#format}(): the field "${name}" ${problem}`),
  };

  /** Only a declaration may leave fields out, or refuse a time of day. */
  readonly #plannedParts: PartRules = {
    ...this.#parts,
    keepsOthers: true,
    scalar: (value, part, keys) =>
      typeof value === "number" || (part.type === "date" && !isWholeDay(asDate(value)))
        ? value
        : this.#parts.scalar(value, part, keys),
  };

  #textOf(
    value: unknown,
    name: string,
    { type, dateFormat, isMinimum }: Omit<DateColumn, "name">,
  ): string | undefined {
    if (type !== undefined && isExactType(type) && value !== undefined && value !== null) {
      // A function that the plan cannot follow has replaced the value.
      if (isMinimum && (isExactTime(type) ? typeof value !== "bigint" : typeof value === "number"))
        return undefined;
      const exact = isExactTime(type)
        ? this.#exactTime(value, name, type, dateFormat)
        : decimalValue(value, type, true)?.replace(".", this.#point);
      if (exact !== undefined || isMinimum) return exact;
      throw this.#unfit(
        name,
        `${typeof value === "string" ? quotedStart(value) : (asDate(value)?.toJSON() ?? String(value))}, which is not a ${type}`,
      );
    }
    if (type === undefined && dateFormat === undefined) return undefined;
    const zone = this.#timeZone === undefined || type === "date" ? undefined : ZoneOffsets.of(this.#timeZone);
    const date = zone === undefined ? asDate(value) : zone.dateOf(value);
    return date && this.#dateText(date, name, { type, dateFormat, isMinimum });
  }

  #dateText(
    value: Date,
    name: string,
    {
      type,
      dateFormat,
      isMinimum,
    }: { readonly [K in keyof Omit<DateColumn, "name">]: DateColumn[K] | undefined },
  ): string | undefined {
    if (isMinimum && !isWholeDay(value)) return undefined;
    if (Number.isNaN(value.getTime())) throw this.#unfit(name, "an invalid Date");
    const pattern = dateFormat === undefined ? undefined : DatePattern.of(dateFormat);
    const hasTime = pattern?.hasTime === true;
    if (type === "timestamp" && !hasTime) return isoText(value);
    if ((type === "date" || !hasTime) && !isWholeDay(value))
      throw this.#unfit(
        name,
        `${value.toISOString()}, which has a time of day; write midnight in UTC, or declare it as "timestamp"`,
      );
    const fraction = finerNanosOf(value) === 0 ? undefined : value.toISOString().slice(0, -1).split(".")[1];
    const isDay = type === undefined ? isDayObject(value) && isWholeDay(value) : type === "date";
    const text =
      pattern === undefined
        ? isoText(value).replace(/T.*/, "")
        : pattern.write(isDay ? value : this.#clockOf(value, name, pattern), fraction);
    if (text !== undefined) return text;
    throw this.#unfit(
      name,
      `${value.toISOString()}, whose year does not fit dateFormat ${JSON.stringify(dateFormat)}`,
    );
  }

  /** A pattern that would drop digits of the type does not apply, and the time is written in ISO 8601. */
  #exactTime(value: unknown, name: string, type: ExactTimeType, dateFormat?: string): string | undefined {
    const iso = exactTimeText(value, type);
    const pattern = dateFormat === undefined ? undefined : DatePattern.of(dateFormat);
    if (
      iso === undefined ||
      pattern === undefined ||
      pattern.fractionDigits < (type === "timestamp_us" ? 6 : 9)
    )
      return iso;
    const [second, fraction] = iso.slice(0, -1).split(".");
    const text = pattern.write(this.#clockOf(new Date(`${second}Z`), name, pattern), fraction);
    if (text !== undefined) return text;
    throw this.#unfit(name, `${iso}, whose year does not fit dateFormat ${JSON.stringify(dateFormat)}`);
  }

  /** Returns the Date whose parts in UTC a pattern must show, so that a reader with the same options gets this time. */
  #clockOf(time: Date, name: string, { hasTime, hasZone }: DatePattern): Date {
    if (this.#timeZone === undefined || !hasTime || hasZone) return time;
    const local = ZoneOffsets.of(this.#timeZone)!.localOf(time.getTime());
    if (!Number.isNaN(local)) return new Date(local);
    throw this.#unfit(
      name,
      `${time.toISOString()}, whose hour occurs twice in ${this.#timeZone}, so it would be read as an earlier time; add the offset XXX to dateFormat`,
    );
  }

  #unfit(name: string, value: string): FanfoldError {
    return new FanfoldError(
      "VALUE_UNSUPPORTED",
      `${this.#format}(): the column "${name}" cannot hold ${value}`,
    );
  }
}
