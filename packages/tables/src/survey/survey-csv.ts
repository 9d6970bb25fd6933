/** Finds the options and the fields with which `csv()` reads some files. */

import type { ColumnNames } from "@fanfold/formats";
import {
  commentAbove,
  currencyIn,
  findHeader,
  findSeparator,
  firstRowOf,
  lookIntoFile,
  nullText,
  numberTextOf,
  openShape,
  tryStyle,
} from "@fanfold/formats";
import { collectWarnings, FanfoldError, type InputRange, warnJob } from "@fanfold/job";
import { type CellStyle, fieldOf, typeOfTexts } from "./cell-types.js";
import { dateOrderOf } from "./date-types.js";
import { ambiguityNote, numberTypeOf } from "./number-types.js";
import { type Findings, fieldNamesOf, type ReaderCall, readerOf, type Sample, sampleOf } from "./survey.js";

type Options = ReaderCall["options"];
type Texts = readonly (string | undefined)[];

/**
 * @param start the first lines of the first file
 * @param text the options for decoding the files
 */
export async function surveyCsv(
  files: readonly InputRange[],
  start: string,
  text: Options,
): Promise<Findings> {
  const { delimiter, options: layout, notes, sample, headers } = await tableOf(files, start, text);
  const byFile = (name: string): readonly Texts[] =>
    sample.records.map((rows, file) => {
      const { names } = headers[file]!;
      const own = names[headers[file]!.indexOf(name)];
      return rows.map((row) => (own === undefined ? undefined : (row as Record<string, string>)[own]));
    });
  const cells = fieldNamesOf(headers).map((name) => columnOf(name, byFile(name).flat()));
  const style = styleOf(cells, delimiter);
  const typed = cells.map((column) => {
    const guess = typeOfTexts(column.present, style);
    const note = isNumberType(guess.type) ? noteOfOneFile(byFile(column.name), style) : undefined;
    return { ...column, guess: { ...(note && { note }), ...guess } };
  });
  // Take null markers only from columns that are not strings: the `nulls` option applies to all columns, and
  // "NA" may be a country.
  const nulls = [...new Set(typed.flatMap(({ guess, marks }) => (guess.type === "string" ? [] : marks)))];
  const fields = typed.map(({ name, guess, marks, hasBlanks, present }) => {
    const mark = marks.find((each) => nulls.includes(each));
    const own = present.length === 0 && marks.length > 0 ? { type: "string" } : guess;
    const others = "note" in own ? `; ${own.note.replace("CHECK: ", "")}` : "";
    const noted = own.type === "string" &&
      mark !== undefined && { note: `CHECK: ${JSON.stringify(mark)} is read as missing here too${others}` };
    return fieldOf(name, { ...own, ...noted }, hasBlanks || mark !== undefined || sample.count === 0);
  });
  const numbers = typed.flatMap(({ guess, present }) => (isNumberType(guess.type) ? present : []));
  const { decimal, currency } = style;
  const needsDecimal =
    currency !== undefined ||
    numbers.some((each) => numberTextOf(each, {}) !== numberTextOf(each, style) || openShape.test(each));
  const options = {
    ...layout,
    ...(needsDecimal && { decimal }),
    ...(currency !== undefined && { currency }),
    ...(nulls.length > 0 && { nulls }),
  };
  return { format: "csv", options, fields, sample, notes };
}

function isNumberType(type: string): boolean {
  return /^(int32|number|bigint)$/.test(type);
}

/**
 * Returns a note if the numbers of any single file are ambiguous. Files may follow different conventions, so
 * the other files do not prove that `1.500` in one of them means 1500.
 */
function noteOfOneFile(byFile: readonly Texts[], style: CellStyle): string | undefined {
  const thousands = style.decimal === "," ? "." : ",";
  const files = byFile.map((cells) => columnOf("", cells).present);
  return files
    .filter((texts) => texts.some((text) => text.includes(thousands)))
    .map((texts) => ambiguityNote(texts, style))
    .find((note) => note !== undefined);
}

interface Table extends Layout {
  readonly sample: Sample;
  readonly headers: readonly ColumnNames[];
}

/**
 * Reads the sample as texts. Quotes may enclose cells or be ordinary characters, as they often are between tabs, so
 * both readings are tried.
 */
async function tableOf(files: readonly InputRange[], start: string, text: Options): Promise<Table> {
  const quoted = await tried(() => readTable(files, start, text));
  const { table } = quoted;
  if (table !== undefined && /[,;]/.test(table.delimiter)) return quoted.taken();
  const literal = await tried(() => readTable(files, start, { ...text, quote: false, fill: false }));
  // A writer that encloses names in quotes does so for values too.
  const isPossible = literal.table?.headers.every(({ names }) => !names.some((name) => name.startsWith('"')));
  if (!isPossible) return quoted.taken();
  const cells = literal
    .table!.sample.records.flat()
    .flatMap((row) => Object.values(row as Record<string, string>));
  if (table !== undefined && !cells.some((cell) => cell.startsWith('"'))) return quoted.taken();
  const hasBareQuotes = cells.some((cell) => cell.includes('"') && !/^"(?:[^"]|"")*"$/.test(cell));
  if (table !== undefined && !hasBareQuotes) {
    const note = "CHECK: quotes around cells are removed; if they belong to the values, add quote: false.";
    return { ...quoted.taken(), notes: [...table.notes, note] };
  }
  const {
    options: { fill: _, ...options },
    notes,
    ...rest
  } = literal.taken();
  const note = "CHECK: quotes are read as ordinary characters, because not all of them enclose a cell.";
  return { ...rest, options, notes: [...notes, note] };
}

/** Holds back the error and the warnings of a reading until it is taken. */
async function tried(read: () => Promise<Table>): Promise<{ readonly table?: Table; taken(): Table }> {
  const takeWarnings = collectWarnings();
  try {
    const table = await read();
    const warnings = takeWarnings();
    const taken = (): Table => {
      for (const { text, topic } of warnings) warnJob(text, topic);
      return table;
    };
    return { table, taken };
  } catch (error) {
    takeWarnings();
    if (!(error instanceof FanfoldError) || error.code !== "RECORD_MALFORMED") throw error;
    const taken = (): never => {
      throw error;
    };
    return { taken };
  }
}

async function readTable(files: readonly InputRange[], start: string, given: Options): Promise<Table> {
  const layout = await layoutOf(files[0]!, start, given);
  const call = { format: "csv", options: layout.options, fields: [] } as const;
  const sample = await sampleOf(call, files);
  const headers: ColumnNames[] = [];
  for (const file of files) headers.push((await lookIntoFile(readerOf(call), file)).columns!);
  return { ...layout, sample, headers };
}

interface Layout {
  readonly delimiter: string;
  readonly options: Options;
  readonly notes: readonly string[];
}

/**
 * Returns the table's layout. The reader detects most layouts itself. If it finds one ambiguous, this picks
 * the likelier reading and adds a note.
 */
async function layoutOf(file: InputRange, start: string, text: Options): Promise<Layout> {
  const [sample, plain] = [
    { text: start, isWhole: true },
    {
      delimiter: ",",
      quote: text["quote"] === false ? null : '"',
      hasBackslashes: false,
      comment: null,
      hasBlanks: false,
    },
  ];
  const delimiter = findSeparator(sample, plain)?.separator ?? ",";
  const { rows, starts } = tryStyle(sample, { ...plain, delimiter });
  const { index, width } = findHeader(rows);
  const header = Array.from({ length: width }, (_, column) => `column${column + 1}`);
  const unnamed = {
    options: { ...text, header },
    notes: ["CHECK: the first row seems to be data, so the columns need names."],
  };
  const hasNumber = rows[0]?.some((cell) => /^[+-]?[\d.,]*\d(?:e[+-]?\d+)?$/i.test(cell.trim())) === true;
  if (
    index === 0 &&
    rows.length > 0 &&
    (firstRowOf(rows) === "data" || (hasNumber && firstRowOf(rows) === "open"))
  )
    return { delimiter, ...unnamed };
  const [comment, skip] = [commentAbove(rows), start.slice(0, starts[index]).split("\n").length - 1];
  const layouts = [
    { options: text, notes: [] },
    ...(comment === undefined ? [] : [{ options: { ...text, comment }, notes: commentNotes(rows, comment) }]),
    ...(skip === 0
      ? []
      : [{ options: { ...text, skip }, notes: [`CHECK: line ${skip + 1} seems to be the header.`] }]),
  ];
  let refusal: unknown;
  for (const layout of layouts) {
    try {
      await lookIntoFile(readerOf({ format: "csv", options: layout.options, fields: [] }), file);
      return { delimiter, ...layout };
    } catch (error) {
      if (!(error instanceof FanfoldError) || error.code !== "RECORD_MALFORMED") throw error;
      refusal ??= error;
    }
  }
  throw refusal;
}

/** Returns a note if a line below the header is taken for a comment. */
function commentNotes(rows: readonly (readonly string[])[], mark: string): readonly string[] {
  const areComments = rows.map(([cell = ""]) => cell.startsWith(mark));
  return areComments.includes(true, areComments.indexOf(false))
    ? [`CHECK: rows that begin with ${mark} are skipped as comments, also below the header.`]
    : [];
}

interface Cells {
  readonly name: string;
  /** The distinct texts, excluding empty ones and those in `marks`. */
  readonly present: readonly string[];
  /** The texts in the column that may stand for a missing value. */
  readonly marks: readonly string[];
  readonly hasBlanks: boolean;
}

function columnOf(name: string, cells: Texts): Cells {
  const texts = [...new Set(cells)].map((cell) => cell?.trim() ?? "");
  return {
    name,
    present: texts.filter((text) => text !== "" && !nullText.test(text)),
    marks: texts.filter((text) => nullText.test(text)),
    hasBlanks: texts.includes(""),
  };
}

/**
 * Matches currency signs and common codes. Other three-letter words are more often part of an id, as in
 * `SKU-123`.
 */
const currencyPattern = /\p{Sc}|^(?:USD|EUR|GBP|CHF|JPY|CAD|AUD|)$/u;

/** Chooses the separator and the currency that make most columns numbers. Commas between cells suggest English conventions. */
function styleOf(cells: readonly Cells[], delimiter: string): CellStyle {
  const expectsCommas = delimiter === ";";
  const columns = cells
    .map(({ name, present }) => [name, present] as const)
    .filter(([, { length }]) => length > 0);
  const currencies = new Set(
    columns.flatMap(([, texts]) => texts.slice(0, 100).flatMap((text) => currencyIn(text) ?? [])),
  );
  const styles = [undefined, ...[...currencies].filter((each) => currencyPattern.test(each))].flatMap(
    (currency) =>
      (expectsCommas ? ([",", "."] as const) : ([".", ","] as const)).map((decimal) => ({
        decimal,
        currency,
        expectsCommas,
      })),
  );
  const counts = styles.map(
    (style) => columns.filter(([, texts]) => isNumberType(numberTypeOf(texts, style)?.type ?? "")).length,
  );
  const order = dateOrderOf(columns) ?? (expectsCommas ? { isDayFirst: true } : {});
  return { ...styles[counts.indexOf(Math.max(...counts))]!, ...order };
}
