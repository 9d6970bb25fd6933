/**
 * Reads the cells of guessed fields, which may differ from those of the sample. A cell is read as it would be within the
 * sample, if the earlier rows would keep their values. Otherwise a message names it, and prints the call that corrects the guess.
 *
 * Releases have read some such cells without complaint, such as `007` and an empty text. Those keep their values, with a warning.
 */
import {
  type ColumnSpec,
  FanfoldError,
  type FieldSpec,
  type GuessedSpec,
  type GuessOptions,
  guessCall,
  isDateType,
  literal,
  type Warn,
  type WarningCode,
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
  readonly cells: CellOptions;
  readonly delimiter: string;
  readonly warn: Warn;
}

/** Thrown for each cell that `cellValue` refuses, because creating an error costs more than reading a row. */
const refused = new FanfoldError("RECORD_MALFORMED", "the cell does not have its guessed type");
const refuse: CellProblem = () => refused;

export class LateCells {
  /** The cells of each field that may need a warning. A watch ends with the first one. */
  readonly watches: (CellWatch | undefined)[];
  readonly #fields: readonly FieldSpec[];
  readonly #sampled: readonly (ColumnSpec | undefined)[];
  readonly #areRead: readonly boolean[];
  readonly #style: TableStyle;
  readonly #guessedNulls: readonly string[];
  readonly #skipsMalformed: boolean;

  constructor(fields: readonly FieldSpec[], guessed: GuessedSpec, style: TableStyle, session: ReadSession) {
    const sampled = new Map(guessed.sampled?.map((field) => [field.name, field]));
    const [empty, reads] = [new Set(guessed.empty), session.reads && new Set(session.reads)];
    this.#fields = fields;
    this.#style = style;
    const { nulls: given = [] }: GuessOptions = guessed.given ?? {};
    this.#guessedNulls = (style.cells.nulls ?? []).filter((mark) => !given.includes(mark));
    this.#skipsMalformed = session.skipsMalformed;
    this.#sampled = fields.map(({ name }) => sampled.get(name));
    this.#areRead = fields.map(({ name }) => reads?.has(name) ?? true);
    this.watches = this.#sampled.map((field, index) => {
      if (field === undefined || !this.#areRead[index]) return undefined;
      if (field.type === "string")
        return empty.has(field.name) ? "values" : field.isOptional ? undefined : "empty";
      return isNumberType(field.type) ? "codes" : undefined;
    });
  }

  /** The fields for a kernel, which must keep an empty text empty if the sample had none, and need not parse unread dates. */
  get scanned(): readonly FieldSpec[] {
    return this.#fields.map((field, index) => {
      const sampled = this.#sampled[index];
      if (sampled === undefined) return field;
      if (isDateType(field.type) && !this.#areRead[index])
        return { name: field.name, type: "string", isOptional: true };
      return field.type === "string" && field.isOptional && !sampled.isOptional
        ? { ...field, isOptional: false }
        : field;
    });
  }

  /** @throws the error of `problem` */
  valueOf(given: string, index: number, problem: CellProblem): unknown {
    const field = this.#fields[index]!;
    const sampled = this.#sampled[index];
    const { cells } = this.#style;
    if (sampled === undefined) return declaredCellValue(given, field, cells, problem);
    // Within the sample, no cell of such a field would have mattered.
    if (!this.#areRead[index] && !this.#skipsMalformed) return field.isOptional ? undefined : given;
    if (field.type === "string") {
      if (this.watches[index] !== undefined) this.#seeText(given, index);
      if (!sampled.isOptional && this.#guessedNulls.includes(given))
        this.#style.warn({
          code: "NULL_AMBIGUOUS",
          topic: `marks ${field.name}`,
          text: `the field ${JSON.stringify(field.name)} has ${quotedStart(given)}, which is read as missing, as in other columns; to keep it as text in all columns, use ${guessCall({ nulls: [] })}`,
        });
      return given === "" && !sampled.isOptional ? given : cellValue(given, field, cells, problem);
    }
    if (field.type === "number" && isUsualNumber(given, cells)) return Number(given);
    const text = given.trim();
    if (nullText.test(text)) return this.#missing(text, sampled);
    const value = tried(text, field, cells);
    if (value === refused) return this.#inOtherNotation(text, index, problem);
    if (
      this.watches[index] === "codes" &&
      value !== undefined &&
      (sampled.type === "int32" ? codeShape : leadingZero).test(text)
    )
      this.#endWatch(
        index,
        "NUMBER_AMBIGUOUS",
        `has ${quotedStart(text)}, which is read as ${value}; if it is a code, use ${declaring(field, "string?")}`,
      );
    return value;
  }

  /** Returns a field of numbers or dates that no step reads, and whose cell is a word. */
  unreadMisfit(cellOf: (index: number) => string): string | undefined {
    return this.#fields.find((field, index) => {
      const text = cellOf(index).trim();
      const isUnread = this.#sampled[index] !== undefined && !this.#areRead[index] && field.type !== "string";
      return (
        isUnread &&
        /\p{L}{3}/u.test(text) &&
        !nullText.test(text) &&
        tried(text, field, this.#style.cells) === refused
      );
    })?.name;
  }

  #missing(text: string, { name, type, isOptional }: ColumnSpec): number | undefined {
    const { cells, warn } = this.#style;
    const isNan = type === "number" && /^nan$/i.test(text);
    if (cells.nulls?.includes(text) || !(isNan || (isNumberType(type) && !isOptional))) return undefined;
    const call = guessCall({ nulls: [...(cells.nulls ?? []), text] });
    if (!isNan) {
      const found = `the field ${JSON.stringify(name)} has ${quotedStart(text)}, which is read as missing, although its first rows have only numbers; + then gives NaN. To confirm that, use ${call}`;
      warn({ code: "NULL_AMBIGUOUS", topic: `marks ${name}`, text: found });
      return undefined;
    }
    warn({
      code: "NULL_AMBIGUOUS",
      topic: "NaN",
      text: `the field ${JSON.stringify(name)} has ${quotedStart(text)}, which is read as a number; if it stands for a missing value, use ${call}`,
    });
    return Number.NaN;
  }

  #seeText(given: string, index: number): void {
    const field = this.#fields[index]!;
    if (this.watches[index] === "empty") {
      if (given === "")
        this.#endWatch(
          index,
          "NULL_AMBIGUOUS",
          `has an empty cell, which is read as "" because its first rows have none; to read it as missing, use ${declaring(field, "string?")}`,
        );
      return;
    }
    const text = given.trim();
    if (text === "" || nullText.test(text)) return;
    const call = typedCall(text, field.name, this.#style);
    this.#endWatch(
      index,
      "TYPES_MIXED",
      call &&
        `is empty in its first rows, so ${quotedStart(text)} is read as text; to convert it, use ${call}`,
    );
  }

  #endWatch(index: number, code: WarningCode, warning: string | undefined): void {
    const { name } = this.#fields[index]!;
    if (warning !== undefined)
      this.#style.warn({ code, topic: `late ${name}`, text: `the field ${JSON.stringify(name)} ${warning}` });
    this.watches[index] = undefined;
  }

  /** Whole numbers do not show the decimal separator, nor small ones that of thousands, nor days that times may follow. */
  #inOtherNotation(text: string, index: number, problem: CellProblem): unknown {
    const [field, sampled, { cells, delimiter }] = [this.#fields[index]!, this.#sampled[index]!, this.#style];
    if (field.type === "number" && cells.decimal === undefined && !isAmbiguous(text)) {
      const mayHaveCommas = sampled.type === "int32" && delimiter === ";";
      for (const decimal of mayHaveCommas ? ([".", ","] as const) : (["."] as const)) {
        const value = tried(text, field, { ...cells, decimal });
        if (value !== refused) return value;
      }
    }
    const date = field.type === "date" ? guessedDateValue(text, field) : undefined;
    if (date !== undefined) return date;
    const others = isDateType(field.type) ? "dates" : field.type === "boolean" ? "booleans" : "numbers";
    throw problem(
      `the field ${JSON.stringify(field.name)} is ${quotedStart(text)}, unlike the ${others} in its first rows; ${adviceOn(text, field, sampled, cells)}to read the field as text, use ${declaring(field, "string?")}`,
    );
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

function isNumberType(type: string): boolean {
  return type === "int32" || type === "number" || type === "bigint";
}

function tried(text: string, field: FieldSpec, cells: CellOptions): unknown {
  try {
    return cellValue(text, field, cells, refuse);
  } catch (error) {
    if (error !== refused) throw error;
    return refused;
  }
}

function declaring({ name }: Pick<FieldSpec, "name">, type: string, others: object = {}): string {
  return guessCall({ fields: { [name]: type }, ...others });
}

/** Returns the call that gives a field the type of this text; undefined for ordinary text. */
function typedCall(text: string, name: string, { cells, delimiter }: TableStyle): string | undefined {
  if (/^(?:true|false)$/i.test(text)) return declaring({ name }, "boolean?");
  if (numberTextOf(text, cells) !== undefined)
    return codeShape.test(text)
      ? undefined
      : declaring({ name }, /^-?\d{16,}$/.test(text) ? "bigint?" : "number?");
  if (delimiter === ";" && /^-?\d+,\d+$/.test(text)) return declaring({ name }, "number?", { decimal: "," });
  const type = text.includes(":") ? "timestamp?" : "date?";
  if (Number.isFinite(readIso(text))) return declaring({ name }, type);
  const calls = patternsFitting(text).map((pattern) =>
    declaring({ name }, type, { dateFormat: { [name]: pattern } }),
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
  if (/^-?\d+$/.test(text)) return `if all are whole numbers, use ${declaring(field, "bigint?")}; `;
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
