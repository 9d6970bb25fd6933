/** Converts the rows of a sheet to records. */

import {
  dateField,
  exactTimeOf,
  FanfoldError,
  type FieldSpec,
  isDateObject,
  isDayObject,
  isExactTime,
  marksOf,
  type Warn,
  withPrefix,
} from "@fanfold/job";
import { absentToWarnOf, seenColumns } from "../columns/optional-columns.js";
import type { ReaderOf } from "../format.js";
import { quotedStart } from "../quoted-start.js";
import { declaredCellValue, nullText, typeNamed } from "../values/cell-values.js";
import { guessedDateValue } from "../values/date-values.js";
import { isWholeDay } from "../values/whole-days.js";
import { type SheetHeader, unnamedColumn } from "./sheet-header.js";
import { type Cell, cellName, isFilled, type SheetRow, textOfCell, timeOfCell } from "./sheet-rows.js";

export interface SheetContext {
  readonly path: string;
  /** Names the sheet and its file in messages. */
  readonly title: string;
  readonly warn: Warn;
  /** The fields that the job reads; undefined for all. */
  readonly reads: readonly string[] | undefined;
}

/** Whether a text among numbers, dates or booleans is a missing value. */
export function isMissingCell(text: string): boolean {
  const trimmed = text.trim();
  return trimmed === "" || nullText.test(trimmed) || /^#[A-Z][A-Z/0_]*[!?]$/.test(trimmed);
}

/** Whether a text is a number that loses nothing as one, unlike `007`. */
export function isNumberCell(text: string): boolean {
  return String(Number(text)) === text.trim();
}

export class SheetRecords {
  readonly #spec: ReaderOf<"xlsx">;
  readonly #context: SheetContext;
  readonly #names: readonly string[];
  /** The position of each name's column; -1 if it has none. */
  readonly #places: readonly number[];
  readonly #known: ReadonlySet<number>;
  /** Copies of it have one shape, and can take the name `__proto__`. */
  readonly #empty: Readonly<Record<string, unknown>>;

  /** @throws `RECORD_MALFORMED` if a required field has no column */
  constructor(spec: ReaderOf<"xlsx">, { columns, places }: SheetHeader, context: SheetContext) {
    const placeOf = (name: string): number => {
      const unnamed = Number(/^column(\d+)$/.exec(name)?.[1] ?? 0) - 1;
      return places[columns.indexOf(name)] ?? (places.includes(unnamed) ? -1 : unnamed);
    };
    this.#spec = spec;
    this.#context = context;
    this.#names = spec.fields?.map(({ name }) => name) ?? columns.names;
    this.#places = this.#names.map(placeOf);
    this.#known = new Set([...places, ...(spec.guessed?.names.map(placeOf) ?? [])]);
    this.#empty = Object.fromEntries(this.#names.map((name) => [name, undefined]));
    const fields = places.length === 0 ? [] : (spec.fields ?? []);
    const absent = fields.filter((_, n) => this.#places[n]! < 0);
    const missed = absentToWarnOf(
      withPrefix(`${context.title}: `, context.warn),
      seenColumns(fields, columns.names, absent),
    );
    for (const { name, isOptional } of absent) {
      const message = `${context.title} has no column ${JSON.stringify(name)}; its columns are ${columns}`;
      if (!isOptional)
        throw new FanfoldError("RECORD_MALFORMED", message, { details: { path: context.path } });
      if (missed.includes(name))
        context.warn({ code: "COLUMN_MISSING", topic: `column ${name}`, text: message });
    }
  }

  /** @throws `RECORD_MALFORMED` */
  of(row: SheetRow): unknown {
    const { fields, guessed } = this.#spec;
    const record = { ...this.#empty };
    for (let n = 0; n < this.#names.length; n += 1) {
      const place = this.#places[n]!;
      record[this.#names[n]!] =
        fields === undefined
          ? this.#undeclaredAt(row, place, this.#names[n]!)
          : this.#valueAt(row, place, fields[n]!);
    }
    if (fields !== undefined && guessed === undefined) return record;
    row.cells.forEach((cell, place) => {
      if (this.#known.has(place) || !isFilled(cell)) return;
      const name = unnamedColumn(place);
      if (fields === undefined)
        record[name in record ? `${name}_2` : name] = this.#undeclaredAt(row, place, name);
      else if (this.#context.reads === undefined)
        this.#context.warn({
          code: "DATA_LEFT_OUT",
          topic: name,
          text: `${this.#nameOf(row, place)} is in a column without a header; to read it, use ${asText(name)}`,
        });
    });
    return record;
  }

  #cellAt({ cells }: SheetRow, place: number, name: string): Cell {
    const cell = cells[place];
    return this.#spec.nulls && marksOf(this.#spec.nulls, name).includes(textOfCell(cell).trim())
      ? undefined
      : cell;
  }

  #undeclaredAt(row: SheetRow, place: number, name: string): Cell {
    const cell = this.#cellAt(row, place, name);
    return isDateObject(cell) && !isDayObject(cell) ? timeOfCell(cell, this.#spec.timeZone) : cell;
  }

  #valueAt(row: SheetRow, place: number, field: FieldSpec): unknown {
    const { name, type, isOptional } = field;
    const cell = this.#cellAt(row, place, name);
    if (cell === undefined ? isOptional : typeof cell === type) return cell;
    if (type === "int32" && typeof cell === "number" && cell === (cell | 0)) return cell | 0;
    const isGuessed = this.#spec.guessed?.sampled?.some((each) => each.name === name) === true;
    if (isDateObject(cell)) {
      if (type === "date" && isWholeDay(cell)) return dateField(cell, field);
      const time = timeOfCell(cell, field.timeZone);
      if (type === "timestamp") return dateField(time, field);
      if (type === "date" && isGuessed) return time;
      const exact = isExactTime(type) ? exactTimeOf(time, type) : undefined;
      if (exact !== undefined) return exact;
    }
    // Spreadsheets show 15 digits, which hides the error in a result such as 0.1 + 0.2.
    const isRounded = type !== "string" && typeof cell === "number" && !Number.isInteger(cell);
    const text = textOfCell(isRounded ? Number(cell.toPrecision(15)) : cell);
    if (type === "string" && typeof cell !== "string" && isGuessed) this.#checkLate(row, place, field, text);
    if (type === "string") return text;
    const problem = (reason: string): FanfoldError =>
      new FanfoldError("RECORD_MALFORMED", `${this.#nameOf(row, place)}: ${reason}`, {
        details: { path: this.#context.path, offset: row.number - 1 },
      });
    const shown = (): string => `the field "${name}" is ${quotedStart(text)}, not ${typeNamed(field)}`;
    if (isMissingCell(text)) {
      if (!isOptional) throw problem(`${shown()}; if values may be missing, declare it as "${type}?"`);
      return undefined;
    }
    const misfit = (): FanfoldError => problem(`${shown()}; to read the column as text, use ${asText(name)}`);
    if (isGuessed && field.dateFormat === undefined && !(type === "number" && isNumberCell(text)))
      throw misfit();
    const date = isGuessed && type === "date" ? guessedDateValue(text.trim(), field) : undefined;
    if (date !== undefined) return date;
    // The advice of CSV names options that only that format has.
    return declaredCellValue(text, field, {}, (reason) =>
      isGuessed || /csv\(\{ (?!dateFormat)/.test(reason)
        ? misfit()
        : problem(reason.replaceAll("csv({", "xlsx({")),
    );
  }

  /** Warns of a number or a date in a column that is text only because the sampled workbooks have no value in it. */
  #checkLate(row: SheetRow, place: number, { name }: FieldSpec, text: string): void {
    if (!this.#spec.guessed!.empty?.includes(name) || this.#context.reads?.includes(name) === false) return;
    const cell = row.cells[place];
    const type = isDateObject(cell) ? "timestamp" : typeof cell;
    this.#context.warn({
      code: "TYPES_MIXED",
      topic: `late ${name}`,
      text: `the field ${JSON.stringify(name)} has ${text} in ${this.#nameOf(row, place)}, but is empty in the workbooks that decide its type; to convert it, use xlsx({ fields: { ${JSON.stringify(name)}: "${type}?" } }); to read it as text, use ${asText(name)}`,
    });
  }

  #nameOf(row: SheetRow, place: number): string {
    return `cell ${cellName(place, row.number)} of ${this.#context.title}`;
  }
}

function asText(name: string): string {
  return `xlsx({ fields: { ${JSON.stringify(name)}: "string?" } })`;
}
