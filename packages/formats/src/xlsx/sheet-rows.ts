/** Streams the cells of a sheet, each with the type that it is stored with. */

import { dateOfMoment, dayAt, finerNanosOf, fineTimeAt, isDateObject, ZoneOffsets } from "@fanfold/job";
import { isoMoment } from "../values/date-pattern.js";
import { serialValue } from "./serial-dates.js";
import { checkSize, type Sheet, type Workbook } from "./workbook.js";
import { type Attributes, CellText, parsePart, type XmlListener } from "./xml-part.js";

export type Cell = string | number | boolean | Date | undefined;

export interface SheetRow {
  /** Counted from 1, as a spreadsheet shows it. */
  readonly number: number;
  /** A sparse array. */
  readonly cells: readonly Cell[];
}

const columnsMax = 16_384;

/**
 * Yields the rows that are not blank, in batches that may be empty.
 * @param onUnsaved gets the name of each cell whose formula has no saved result
 */
export async function* sheetRows(
  book: Workbook,
  { entry }: Sheet,
  onUnsaved?: (cell: string) => void,
): AsyncGenerator<readonly SheetRow[]> {
  checkSize(book, entry);
  const listener = new SheetListener(book, onUnsaved);
  for await (const _ of parsePart(book.file, entry, listener)) yield listener.rows.splice(0);
}

/** A sheet that is too large to be read counts as having data. */
export async function hasData(book: Workbook, sheet: Sheet): Promise<boolean> {
  if (sheet.entry.uncompressedSize > book.maxBytes) return true;
  for await (const rows of sheetRows(book, sheet)) if (rows.length > 0) return true;
  return false;
}

export function isFilled(cell: Cell): boolean {
  return typeof cell === "string" ? cell.trim() !== "" : cell !== undefined;
}

export function textOfCell(cell: Cell): string {
  return isDateObject(cell) ? cell.toISOString().replace("T00:00:00.000Z", "") : String(cell ?? "");
}

/** The few cells whose times are stored with an offset. All others show a local clock. */
const absoluteTimes = new WeakSet<Date>();

function isoCell(text: string): Date | undefined {
  const moment = isoMoment(text);
  const date = moment && dateOfMoment(moment);
  if (date === undefined || Number.isNaN(date.getTime())) return undefined;
  if ((moment!.zoneSeconds ?? moment!.zoneName) !== undefined) absoluteTimes.add(date);
  return /[T ]/i.test(text) ? date : dayAt(date.getTime());
}

/** Returns the time that a cell stands for in a zone. */
export function timeOfCell(cell: Date, timeZone: string | undefined): Date {
  if (timeZone === undefined || absoluteTimes.has(cell)) return cell;
  return fineTimeAt(cell.getTime() - ZoneOffsets.of(timeZone)!.at(cell.getTime()), finerNanosOf(cell));
}

/** Returns a name such as `AB12`. Columns are counted from 0. */
export function cellName(column: number, row: number): string {
  let name = String(row);
  for (let rest = column; rest >= 0; rest = Math.floor(rest / 26) - 1)
    name = String.fromCharCode(65 + (rest % 26)) + name;
  return name;
}

function columnOf(name: string): number {
  let column = 0;
  for (let at = 0; name.charCodeAt(at) >= 65; at += 1) column = column * 26 + (name.charCodeAt(at) & 31);
  return column - 1;
}

class SheetListener implements XmlListener {
  readonly rows: SheetRow[] = [];
  readonly #book: Workbook;
  readonly #onUnsaved: ((cell: string) => void) | undefined;
  readonly #text = new CellText();
  /** Drawings after the cells have an element `row` too. */
  #isInData = false;
  #number = 0;
  #cells: Cell[] = [];
  #column = -1;
  #attributes: Attributes = {};
  #hasFormula = false;

  constructor(book: Workbook, onUnsaved: ((cell: string) => void) | undefined) {
    this.#book = book;
    this.#onUnsaved = onUnsaved;
  }

  open(name: string, attributes: () => Attributes): void {
    if (!this.#isInData) this.#isInData = name === "sheetData";
    else if (name === "c") this.#openCell(attributes());
    else if (name === "f") this.#hasFormula = true;
    else if (name === "row") {
      this.#number = Number(attributes()["r"]) || this.#number + 1;
      this.#cells = [];
      this.#column = -1;
    } else this.#text.pass(name, true);
  }

  text(text: string): void {
    this.#text.add(text);
  }

  close(name: string): void {
    if (!this.#isInData || name === "sheetData") this.#isInData = false;
    else if (name === "c") this.#closeCell(this.#text.take());
    else if (name !== "row") this.#text.pass(name, false);
    else if (this.#cells.some(isFilled)) this.rows.push({ number: this.#number, cells: this.#cells });
  }

  #openCell(attributes: Attributes): void {
    const name = attributes["r"];
    this.#attributes = attributes;
    this.#hasFormula = false;
    this.#column = name === undefined ? this.#column + 1 : columnOf(name);
    if (this.#column < 0 || this.#column >= columnsMax)
      throw new Error(`row ${this.#number} has a cell outside the sheet`);
  }

  #closeCell(text: string): void {
    const value = text === "" ? text : this.#valueOf(text);
    if (value === undefined)
      throw new Error(`cell ${cellName(this.#column, this.#number)} refers to a text that is missing`);
    if (value !== "") this.#cells[this.#column] = value;
    else if (this.#hasFormula && (this.#attributes["t"] ?? "n") === "n")
      this.#onUnsaved?.(cellName(this.#column, this.#number));
  }

  #valueOf(text: string): Cell {
    const { t: type = "n", s: style = "0" } = this.#attributes;
    const { texts, kinds, epoch } = this.#book;
    if (type === "s") return texts[Number(text)];
    if (type === "b") return text === "1" || text === "true";
    if (type === "d") return isoCell(text) ?? text;
    const number = type === "n" ? Number(text) : Number.NaN;
    return Number.isNaN(number) ? text : serialValue(number, kinds[Number(style)] ?? "number", epoch);
  }
}
