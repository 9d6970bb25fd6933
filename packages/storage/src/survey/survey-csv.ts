/** Finds the options and the fields with which `csv()` reads some files. */
import { FanfoldError, type InputRange } from "@fanfold/job";
import { currencyIn, nullText, numberTextOf } from "../formats/columns/cell-values.js";
import { openShape } from "../formats/columns/open-numbers.js";
import { commentAbove, findHeader, firstRowOf } from "../formats/csv/csv-header.js";
import { findSeparator, tryStyle } from "../formats/csv/csv-separator.js";
import { lookIntoFile } from "../formats/record-source.js";
import { ambiguityNote, areNumbers, type CellStyle, fieldOf, typeOfTexts } from "./cell-types.js";
import { type Findings, type ReaderCall, readerOf, sampleOf, valuesByName } from "./survey.js";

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
  const { delimiter, options: layout, note } = await layoutOf(files[0]!, start, text);
  const call = { format: "csv", options: layout, fields: [] } as const;
  const sample = await sampleOf(call, files);
  const { columns } = await lookIntoFile(readerOf(call), files[0]!);
  const values = new Map([
    ...(columns?.names ?? []).map((name) => [name, []] as const),
    ...valuesByName(sample.records.flat() as object[]),
  ]);
  const cells = [...values].map(([name, all]) => columnOf(name, all as Texts));
  const style = styleOf(
    cells.map(({ present }) => present),
    delimiter,
  );
  const byFile = sample.records.map((records) => valuesByName(records as object[]));
  const typed = cells.map((column) => {
    const guess = typeOfTexts(column.present, style);
    const own = isNumberType(guess.type) ? byFile.map((values) => values.get(column.name) ?? []) : [];
    return { ...column, guess: { ...noteOfOneFile(own as Texts[], style), ...guess } };
  });
  // Take null markers only from columns that are not strings: the `nulls` option applies to all columns, and
  // "NA" may be a country.
  const nulls = [...new Set(typed.flatMap(({ guess, marks }) => (guess.type === "string" ? [] : marks)))];
  const fields = typed.map(({ name, guess, marks, hasBlanks, present }) => {
    const mark = marks.find((each) => nulls.includes(each));
    const own = present.length === 0 && marks.length > 0 ? { type: "string" } : guess;
    const noted = own.type === "string" &&
      mark !== undefined && { note: `CHECK: ${JSON.stringify(mark)} is read as missing here too` };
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
  return { format: "csv", options, fields, sample, notes: note === undefined ? [] : [note] };
}

function isNumberType(type: string): boolean {
  return /^(int32|number|bigint)$/.test(type);
}

/**
 * Returns a note if the numbers of any single file are ambiguous. Files may follow different conventions, so
 * the other files do not prove that `1.500` in one of them means 1500.
 */
function noteOfOneFile(byFile: readonly Texts[], style: CellStyle): ReturnType<typeof ambiguityNote> {
  const thousands = style.decimal === "," ? "." : ",";
  const files = byFile.map((cells) => columnOf("", cells).present);
  const notes = files.flatMap((texts) =>
    texts.some((text) => text.includes(thousands)) ? ambiguityNote(texts, style) : [],
  );
  return notes.find(({ note }) => note !== undefined) ?? {};
}

interface Layout {
  readonly delimiter: string;
  readonly options: Options;
  readonly note?: string;
}

/**
 * Returns the table's layout. The reader detects most layouts itself. If it finds one ambiguous, this picks
 * the likelier reading and adds a note.
 */
async function layoutOf(file: InputRange, start: string, text: Options): Promise<Layout> {
  const [sample, plain] = [
    { text: start, isWhole: true },
    { delimiter: ",", quote: '"', hasBackslashes: false, comment: null, hasBlanks: false },
  ];
  const delimiter = findSeparator(sample, plain)?.separator ?? ",";
  const { rows, starts } = tryStyle(sample, { ...plain, delimiter });
  const { index, width } = findHeader(rows);
  const header = Array.from({ length: width }, (_, column) => `column${column + 1}`);
  const unnamed = {
    options: { ...text, header },
    note: "CHECK: the first row seems to be data, so the columns need names.",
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
    { options: text },
    ...(comment === undefined ? [] : [{ options: { ...text, comment } }]),
    ...(skip === 0
      ? []
      : [{ options: { ...text, skip }, note: `CHECK: line ${skip + 1} seems to be the header.` }]),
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
function styleOf(columns: readonly (readonly string[])[], delimiter: string): CellStyle {
  const isDayFirst = delimiter === ";";
  const currencies = new Set(
    columns.flatMap((texts) => texts.slice(0, 100).flatMap((text) => currencyIn(text) ?? [])),
  );
  const styles = [undefined, ...[...currencies].filter((each) => currencyPattern.test(each))].flatMap(
    (currency) =>
      (isDayFirst ? ([",", "."] as const) : ([".", ","] as const)).map((decimal) => ({
        decimal,
        currency,
        isDayFirst,
      })),
  );
  const counts = styles.map((style) => columns.filter((texts) => areNumbers(texts, style)).length);
  return styles[counts.indexOf(Math.max(...counts))]!;
}
