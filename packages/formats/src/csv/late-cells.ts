/**
 * Reads the cells of guessed fields, which may differ from those of the sample. A cell is read as it would be within the
 * sample, if the earlier rows would keep their values. Otherwise a message names it, and prints the call that corrects the guess.
 */
import {
  type ColumnSpec,
  FanfoldError,
  type FieldSpec,
  fieldCall,
  type GuessedSpec,
  type GuessOptions,
  guessCall,
  isDateType,
  literal,
  type Warn,
} from "@fanfold/job";
import type { CellWatch } from "@fanfold/records";
import { ColumnNames } from "../columns/column-names.js";
import { quotedStart } from "../quoted-start.js";
import type { ReadSession } from "../text/block-batch.js";
import {
  type CellOptions,
  type CellProblem,
  cellValue,
  currencyIn,
  declaredCellValue,
  isNumberType,
  nullText,
  numberTextOf,
} from "../values/cell-values.js";
import { readIso } from "../values/date-pattern.js";
import { guessedDateValue, patternsFitting } from "../values/date-values.js";
import { isOpenNumber } from "../values/open-numbers.js";
import type { CsvDialect } from "./csv-rows.js";

const usualInteger = /^-?(?:0|[1-9]\d{0,8})$/;
const usualFraction = /^-?(?:0|[1-9]\d{0,8})(?:\.\d+)?$/;
const leadingZero = /^[+-]?0\d/;
/** Matches the numbers that are more likely codes among whole numbers. The kernel's `mayBeCode` must find all of them. */
const codeShape = /^[+-]?0\d|^\+\d{6,}$|^\d+e\d+$/i;

/** Whether a text is a number that is neither a code nor a mark, and that needs none of the table's options. */
function isUsualNumber(text: string, { decimal, isDecimalOpen, currency, nulls }: CellOptions): boolean {
  const shape = decimal === "," || isDecimalOpen ? usualInteger : usualFraction;
  return shape.test(text) && currency === undefined && !nulls?.includes(text);
}

interface TableStyle {
  /** The options of each field. */
  readonly cells: readonly CellOptions[];
  readonly delimiter: string;
  readonly warn: Warn;
}

/** Thrown for each cell that `cellValue` refuses, because creating an error costs more than reading a row. */
const refused = new FanfoldError("RECORD_MALFORMED", "the cell does not have its guessed type");
const refuse: CellProblem = () => refused;

export class LateCells {
  /** The cells of each field that a kernel must not read. The watch of an empty field ends with its first value. */
  readonly watches: (CellWatch | undefined)[];
  readonly #fields: readonly FieldSpec[];
  readonly #sampled: readonly (ColumnSpec | undefined)[];
  readonly #areRead: readonly boolean[];
  readonly #arePercents: readonly boolean[];
  readonly #style: TableStyle;
  readonly #guessesNulls: boolean;
  readonly #skipsMalformed: boolean;

  constructor(fields: readonly FieldSpec[], guessed: GuessedSpec, style: TableStyle, session: ReadSession) {
    const sampled = new Map(guessed.sampled?.map((field) => [field.name, field]));
    const [empty, reads] = [new Set(guessed.empty), session.reads && new Set(session.reads)];
    this.#fields = fields;
    this.#style = style;
    this.#guessesNulls = (guessed.given as GuessOptions | undefined)?.nulls?.length !== 0;
    this.#skipsMalformed = session.skipsMalformed;
    this.#sampled = fields.map(({ name }) => sampled.get(name));
    this.#areRead = fields.map(({ name }) => reads?.has(name) ?? true);
    this.#arePercents = fields.map(({ name }) => guessed.percents?.includes(name) === true);
    this.watches = this.#sampled.map((field, index) => {
      if (field === undefined || !this.#areRead[index]) return undefined;
      return empty.has(field.name) ? "values" : isNumberType(field.type) ? "codes" : undefined;
    });
  }

  /** The fields for a kernel, which need not parse unread dates. Undefined if percentages are read, which no kernel knows. */
  get scanned(): readonly FieldSpec[] | undefined {
    if (this.#arePercents.some((is, index) => is && this.#areRead[index])) return undefined;
    return this.#fields.map((field, index) =>
      this.#sampled[index] && !this.#areRead[index] && (isDateType(field.type) || this.#arePercents[index])
        ? { name: field.name, type: "string", isOptional: true }
        : field,
    );
  }

  /** Whether a text is missing in a field, although the options may not list it. */
  isMark(text: string, index: number): boolean {
    return this.#guessesNulls && (this.#sampled[index]?.type ?? "string") !== "string" && nullText.test(text);
  }

  /** @throws the error of `problem` */
  valueOf(given: string, index: number, problem: CellProblem): unknown {
    const field = this.#fields[index]!;
    const sampled = this.#sampled[index];
    const cells = this.#style.cells[index]!;
    if (sampled === undefined) return declaredCellValue(given, field, cells, problem);
    // Within the sample, no cell of such a field would have mattered.
    if (!this.#areRead[index] && !this.#skipsMalformed) return field.isOptional ? undefined : given;
    if (field.type === "string") {
      if (this.watches[index] !== undefined) this.#seeText(given.trim(), index);
      return cellValue(given, field, cells, problem);
    }
    const isPercent = this.#arePercents[index];
    if (field.type === "number" && !isPercent && isUsualNumber(given, cells)) return Number(given);
    const text = given.trim();
    if (text === "" || cells.nulls?.includes(text) || this.isMark(text, index)) return undefined;
    const isCode =
      isNumberType(field.type) && (sampled.type === "int32" ? codeShape : leadingZero).test(text);
    if (isCode || text.endsWith("%") !== isPercent) throw this.#misfit(text, index, "", problem);
    const value = tried(text, field, cells);
    return value === refused ? this.#inOtherNotation(text, index, problem) : value;
  }

  /** Whether a field of numbers or dates that no step reads has a word. */
  hasUnreadWord(cellOf: (index: number) => string): boolean {
    return this.#fields.some((field, index) => {
      if (this.#sampled[index] === undefined || this.#areRead[index] || field.type === "string") return false;
      const text = cellOf(index).trim();
      return (
        /\p{L}{3}/u.test(text) &&
        !nullText.test(text) &&
        tried(text, field, this.#style.cells[index]!) === refused
      );
    });
  }

  #seeText(text: string, index: number): void {
    const [{ name }, { cells, delimiter, warn }] = [this.#fields[index]!, this.#style];
    if (text === "" || nullText.test(text)) return;
    this.watches[index] = undefined;
    const call = typedCall(text, name, cells[index]!, delimiter);
    if (call === undefined) return;
    warn({
      code: "TYPES_MIXED",
      topic: `late ${name}`,
      text: `the field ${JSON.stringify(name)} has ${quotedStart(text)}, but is empty in the rows that decide its type; to convert it, use ${call}; to read it as text, use ${fieldCall(name, "string?")}`,
    });
  }

  #misfit(text: string, index: number, advice: string, problem: CellProblem): FanfoldError {
    const field = this.#fields[index]!;
    const numbers = this.#arePercents[index] ? "percentages" : "numbers";
    const others = isDateType(field.type) ? "dates" : field.type === "boolean" ? "booleans" : numbers;
    const asNumber = advice === "" && others === numbers && /^[\d+-][\d.e]*%?$/i.test(text);
    return problem(
      `the field ${JSON.stringify(field.name)} is ${quotedStart(text)}, unlike the ${others} in its first rows; ${asNumber ? `if it is a number, use ${fieldCall(field.name, "number?")}; ` : advice}to read the field as text, use ${fieldCall(field.name, "string?")}`,
    );
  }

  /** Whole numbers do not show the decimal separator, nor small ones that of thousands, nor days that times may follow. */
  #inOtherNotation(text: string, index: number, problem: CellProblem): unknown {
    const [field, sampled, cells] = [this.#fields[index]!, this.#sampled[index]!, this.#style.cells[index]!];
    if (field.type === "number" && cells.decimal === undefined && !isAmbiguous(text)) {
      const mayHaveCommas = sampled.type === "int32" && this.#style.delimiter === ";";
      for (const decimal of mayHaveCommas ? ([".", ","] as const) : (["."] as const)) {
        const value = tried(text, field, { ...cells, decimal });
        if (value !== refused) return value;
      }
    }
    const date = field.type === "date" ? guessedDateValue(text, field) : undefined;
    if (date !== undefined) return date;
    throw this.#misfit(text, index, adviceOn(text, field, sampled, cells), problem);
  }
}

/** Returns the advice for a row with more cells than its header has names. */
export function furtherCellsAdvice(
  row: readonly string[],
  { columns, headerLine }: CsvDialect,
  { skip = 0 }: { readonly skip?: number },
): string {
  const header = ColumnNames.ofHeader(row.map((_, index) => columns.names[index] ?? "")).names;
  return `to keep the further cells, use ${guessCall({ header, skip: headerLine || skip, fill: true })}; to skip damaged rows, run with skipBadRecords`;
}

/** Completes the advice to name the columns, for a file that lacks the header of the others. Readers then skip those headers. */
export function withGuessedNames(
  advice: string,
  { fields, guessed }: { readonly fields?: readonly FieldSpec[]; readonly guessed?: GuessedSpec },
): string {
  return guessed && fields ? advice.replace('["…"]', () => literal(fields.map(({ name }) => name))) : advice;
}

function isAmbiguous(text: string): boolean {
  return isOpenNumber(text.replace(",", "."));
}

function tried(text: string, field: FieldSpec, cells: CellOptions): unknown {
  try {
    return cellValue(text, field, cells, refuse);
  } catch (error) {
    if (error !== refused) throw error;
    return refused;
  }
}

/** Returns the call that gives a field the type of this text; undefined for ordinary text. */
function typedCall(text: string, name: string, cells: CellOptions, delimiter: string): string | undefined {
  if (/^(?:true|false)$/i.test(text)) return fieldCall(name, "boolean?");
  if (numberTextOf(text.replace(/ ?%$/, ""), cells) !== undefined)
    return codeShape.test(text)
      ? undefined
      : fieldCall(name, /^-?\d{16,}$/.test(text) ? "bigint?" : "number?");
  if (delimiter === ";" && /^-?\d+,\d+$/.test(text)) return fieldCall(name, "number?", { decimal: "," });
  const type = text.includes(":") ? "timestamp?" : "date?";
  if (Number.isFinite(readIso(text))) return fieldCall(name, type);
  const calls = patternsFitting(text).map((pattern) =>
    fieldCall(name, type, { dateFormat: { [name]: pattern } }),
  );
  return calls.join(" or ") || undefined;
}

/** Returns the corrections that keep the field's type, each with a final semicolon. */
function adviceOn(text: string, field: FieldSpec, sampled: ColumnSpec, cells: CellOptions): string {
  if (!/\d/.test(text) && field.type !== "boolean")
    return `if it stands for a missing value, use ${guessCall({ nulls: [...(cells.nulls ?? []), text] })}; `;
  const swapped = field.dateFormat?.replace(/^([dM]{1,2})(\W)([dM]{1,2})(?=\W)/, "$3$2$1");
  if (swapped !== undefined && tried(text, { ...field, dateFormat: swapped }, cells) !== refused)
    return `if the ${swapped.startsWith("d") ? "day" : "month"} comes first in all rows, use ${guessCall({ dateFormat: { [field.name]: swapped } })}; `;
  if (!isNumberType(field.type)) return "";
  if (/^-?\d+$/.test(text)) return `if all are whole numbers, use ${fieldCall(field.name, "bigint?")}; `;
  const currency = cells.currency ?? currencyIn(text);
  const decimals =
    sampled.type === "int32" && cells.decimal === undefined ? ([".", ","] as const) : [cells.decimal ?? "."];
  const calls = decimals.map((decimal) => {
    const options = { decimal, ...(currency !== undefined && { currency }) };
    const value = tried(text, field, options);
    return value === refused ? "" : `if it is ${value}, use ${guessCall(options)}; `;
  });
  return calls.join("");
}
