/** Proposes where a table's header is, and what its columns are called, from the first lines of a file. */

import {
  ColumnNames,
  commentAbove,
  filledCells,
  findHeader,
  findSeparator,
  firstRowOf,
  nullText,
  separatorBesides,
  tryStyle,
} from "@fanfold/formats";
import { type GuessOptions, guessCall } from "@fanfold/job";
import { type Note, warning } from "./notes.js";

type Row = readonly string[];

export interface Layout {
  /** The options that are added to the user's. */
  readonly options: GuessOptions;
  readonly notes: readonly Note[];
}

/** Fewer rows of a very wide table are examined. */
const examined = { linesMin: 32, charsMax: 512 * 1024 } as const;

const asGiven: Layout = { options: {}, notes: [] };
const atTop: Layout = { options: { skip: 0 }, notes: [] };

export class CsvLayouts {
  readonly delimiter: string;
  readonly #given: GuessOptions;
  readonly #text: string;
  readonly #rows: readonly Row[];
  readonly #starts: readonly number[];
  readonly #found: ReturnType<typeof findHeader>;

  constructor(start: string, given: GuessOptions) {
    const { quote = '"', comment = null, skip = 0, lineEnd } = given;
    // Unlike a reader of lines, `csv()` ends lines at CR also if the file has a final LF.
    const lines = start.split(lineEnd ?? (start.trimEnd().includes("\n") ? "\n" : "\r"));
    this.#given = given;
    let chars = 0;
    const isExamined = ({ length }: string, index: number): boolean => {
      chars += length;
      return index < examined.linesMin || chars < examined.charsMax;
    };
    this.#text = lines.slice(skip).filter(isExamined).join("\n");
    const sample = { text: this.#text, isWhole: true };
    const style = {
      delimiter: ",",
      quote: quote || null,
      hasBackslashes: given.escape === "\\",
      comment,
      hasBlanks: false,
    };
    this.delimiter = given.delimiter ?? findSeparator(sample, style)?.separator ?? ",";
    const { rows, starts } = tryStyle(sample, { ...style, delimiter: this.delimiter });
    this.#rows = rows;
    this.#starts = starts;
    this.#found = findHeader(rows);
  }

  /** Returns the layouts, likeliest first. The reader detects most itself, and refuses those that it finds ambiguous. */
  likely(): readonly Layout[] {
    const [rows, { index }] = [this.#rows, this.#found];
    if (this.#isTold || rows.length === 0) return [asGiven];
    if (index === 0 && this.#isData(0)) return [this.#unnamed(0)];
    // A column may be called "#", which the reader can take for a comment.
    if (index > 0 && rows[0]![0] === "#" && filledCells(rows[0]!) >= Math.max(2, this.#found.width))
      return [atTop];
    const years = this.#yearsBelowTitle();
    if (years !== undefined) return [{ options: { skip: this.#linesAbove(years) }, notes: [] }];
    if (index === 0) return this.#resemblesData(0) ? [atTop] : [asGiven, ...this.#commented()];
    return [
      asGiven,
      ...this.#commented(),
      this.#hasRowsAbove(index) ? this.#fromTop(index) : this.#below(index),
    ];
  }

  /** Returns a layout for a file whose first row is narrower than most others. */
  wider(): Layout | undefined {
    const [rows, { width }] = [this.#rows, this.#found];
    const index = rows.findIndex(({ length }) => length >= width);
    const wide = rows.filter(({ length }) => length >= width);
    if (this.#isTold || index < 1 || wide.length * 2 <= rows.length - 1) return undefined;
    const above = rows[index - 1]!;
    // One column may have decimal commas.
    if (index === 1 && width === 2) return undefined;
    const isTitle = filledCells(above) < 2 || this.#linesAbove(index) > index;
    if (isTitle || !rows[index]!.some(isNumber))
      return this.#isData(index) ? this.#unnamed(index) : this.#below(index);
    if (this.#isData(0)) return undefined;
    const last = this.widened(Math.max(...rows.map(({ length }) => length)));
    const first = { ...last, header: namesOf(["", ...rows[0]!], last.header.length) };
    // R writes the quoted name of each row first, without a name in the header.
    const hasRowNames =
      rows[0]!.length === width - 1 &&
      this.#starts.every((at) => this.#text[at] === '"') &&
      rows.slice(1).every((row) => row.length === width) &&
      new Set(rows.map(([cell]) => cell)).size === rows.length;
    const note = hasRowNames
      ? `the first column has the names of the rows, and is called "${first.header[0]}"`
      : warning(
          "ROW_INCOMPLETE",
          `rows have more cells than the header has names; if the unnamed column is the first, use ${guessCall(first)}; if it is the last, use ${guessCall(last)}`,
        );
    return { options: hasRowNames ? first : last, notes: [note] };
  }

  /** Returns the options that add made-up names to those of a layout, for rows of up to `width` cells. */
  widened(
    width: number,
    layout: Layout = asGiven,
  ): { readonly header: Row; readonly skip?: number; readonly fill?: true } {
    const { header, skip } = { ...layout.options, ...this.#given };
    const fill = this.#rows.slice(1).some(({ length }) => length < width) && ({ fill: true } as const);
    if (Array.isArray(header)) return { header: namesOf(header, width), ...fill };
    const index =
      skip === undefined ? this.#found.index : this.#rows.findIndex((_, at) => this.#linesAbove(at) >= skip);
    return { header: namesOf(this.#rows[index] ?? [], width), skip: this.#linesAbove(index + 1), ...fill };
  }

  /** Returns a note about a header such as `1,2,3,Ulm`, which the reader takes for numbered columns. */
  numberedHeaderNote(): Note | undefined {
    const [first = [], second = []] = this.#rows;
    const isOpen = first[0] === "1" && isNumber(second[0] ?? "") && namesAboveNumbers(this.#rows) === 0;
    if (this.#isTold || !isOpen || this.#isNamed(0)) return undefined;
    return warning(
      "HEADER_AMBIGUOUS",
      `the first row may be data or the header; use ${this.unnamedCall} or ${guessCall({ skip: 0 })}`,
    );
  }

  get unnamedCall(): string {
    return guessCall({ header: namesOf([], this.#found.width) });
  }

  get #isTold(): boolean {
    return Array.isArray(this.#given.header) || this.#given.skip !== undefined;
  }

  #linesAbove(index: number): number {
    return (this.#given.skip ?? 0) + this.#text.slice(0, this.#starts[index]).split("\n").length - 1;
  }

  /** Whether a row is a header although it may resemble data. A saved table keeps names such as `column3` and `7_2`. */
  #isNamed(index: number): boolean {
    const { header, fields = {} } = this.#given;
    const names = new Set(this.#rows[index]);
    const below = new Set(this.#rows[index + 1]?.map((cell) => cell.replaceAll(/\d/g, "")));
    const isMadeUp = (name: string): boolean =>
      (/^column\d+$/.test(name) || (name.endsWith("_2") && names.has(name.slice(0, -2)))) &&
      !below.has(name.replaceAll(/\d/g, ""));
    return (
      header === true ||
      [...names].some((name) => Object.hasOwn(fields, name) || isMadeUp(name)) ||
      namesAboveNumbers(this.#rows.slice(index)) > 1
    );
  }

  #resemblesData(index: number): boolean {
    if (countsOn(this.#rows.slice(index, index + countedRowsMin))) return true;
    if (!this.#rows[index]!.some((cell) => /^\P{L}*\d/u.test(cell))) return false;
    const kind = firstRowOf(this.#rows.slice(index));
    return kind === "data" || (kind === "open" && this.#rows[index]!.some(isNumber));
  }

  #isData(index: number): boolean {
    return this.#resemblesData(index) && !this.#isNamed(index);
  }

  #unnamed(index: number): Layout {
    const skip = index === 0 ? 0 : this.#linesAbove(index);
    const row = index === 0 ? "the first row" : `line ${skip + 1}`;
    const note = warning(
      "HEADER_ABSENT",
      `${row} seems to be data, so the columns are named column1 and so on; if it is the header, use ${guessCall({ skip })}`,
    );
    return { options: { header: namesOf([], this.#found.width), ...(skip > 0 && { skip }) }, notes: [note] };
  }

  #below(index: number): Layout {
    const [skip, { width }, top] = [this.#linesAbove(index), this.#found, this.#rows[0]!];
    const other =
      top.length >= width
        ? { skip: 0 }
        : top.length === 1
          ? { delimiter: separatorBesides(this.#text), skip: 0 }
          : this.widened(width, atTop);
    return {
      options: { skip },
      notes: [
        warning(
          "HEADER_AMBIGUOUS",
          `the header may be line 1 or line ${skip + 1}; use ${guessCall(other)} or ${guessCall({ skip })}`,
        ),
      ],
    };
  }

  /** Whether the rows above the first full one belong to the table: they have the gaps of later rows, or few gaps. */
  #hasRowsAbove(index: number): boolean {
    const [rows, { width }] = [this.#rows, this.#found];
    const gapsOf = (row: Row): string => row.map((cell) => cell.trim() === "").join();
    const later = new Set(rows.slice(index).map(gapsOf));
    const isRow = (row: Row): boolean =>
      row.length >= width &&
      filledCells(row) > 1 &&
      (later.has(gapsOf(row)) || (index > 2 && width > 3 && filledCells(row) * 2 > width));
    return rows.slice(0, index).every(isRow);
  }

  #fromTop(full: number): Layout {
    if (this.#isData(0)) return this.#unnamed(0);
    const skip = this.#linesAbove(full);
    const note = warning(
      "HEADER_AMBIGUOUS",
      `the header may be line ${skip + 1} or line 1, or there is none; without one, use ${this.unnamedCall}; otherwise use ${guessCall({ skip })} or ${guessCall({ skip: 0 })}`,
    );
    return { options: { skip: 0 }, notes: [note] };
  }

  /** Finds a header of consecutive years that the reader misses, because one of them has no values. */
  #yearsBelowTitle(): number | undefined {
    const [rows, { index, width }] = [this.#rows, this.#found];
    const at = rows.findIndex((row) => filledCells(row) > 2);
    const yearsIn = (row: Row = []): readonly number[] =>
      row.filter((cell) => /^(?:19|20)\d\d$/.test(cell)).map(Number);
    const years = yearsIn(rows[at]);
    const isRun = years.length > 1 && years.every((year, n) => Math.abs(year - years[0]!) === n);
    if (at < 1 || at === index || !isRun || filledCells(rows[0]!.slice(2)) > 0) return undefined;
    return filledCells(rows[at]!) >= width - 1 && yearsIn(rows[at + 1]).length * 2 < years.length
      ? at
      : undefined;
  }

  #commented(): readonly Layout[] {
    const comment = this.#given.comment === undefined ? commentAbove(this.#rows) : undefined;
    if (comment === undefined) return [];
    const areComments = this.#rows.map(([cell = ""]) => cell.startsWith(comment));
    const header = areComments.indexOf(false);
    const note = warning(
      "DATA_LEFT_OUT",
      `rows that begin with ${comment} stand below the header too, and may be data or comments; use ${guessCall({ skip: this.#linesAbove(header) })} or ${guessCall({ comment })}`,
    );
    return [{ options: { comment }, notes: areComments.includes(true, header) ? [note] : [] }];
  }
}

function namesOf(cells: Row, width: number): Row {
  return ColumnNames.ofHeader(Array.from({ length: width }, (_, column) => cells[column] ?? "")).names;
}

const countedRowsMin = 4;

/** Whether the first cells are consecutive codes, such as `Q1` to `Q4`. No header begins such a series. */
function countsOn(rows: readonly Row[]): boolean {
  const codes = rows.map(([cell = ""]) => /^(\p{L}\D*)(\d+)$/u.exec(cell) ?? []);
  const [, prefix, first] = codes[0] ?? [];
  return (
    codes.length === countedRowsMin &&
    codes.every(([, own, count], n) => own === prefix && Number(count) === Number(first) + n)
  );
}

function isNumber(cell: string): boolean {
  return /^[+-]?[\d.,]*\d(?:e[+-]?\d+)?$/i.test(cell.trim());
}

/** Counts the distinct words of the first row that have only numbers below them. */
function namesAboveNumbers([first = [], ...others]: readonly Row[]): number {
  const names = first.filter(
    (name, column) =>
      /^\p{L}/u.test(name) &&
      !nullText.test(name) &&
      others.length > 1 &&
      others.every((row) => isNumber(row[column] ?? "")),
  );
  return new Set(names).size;
}
