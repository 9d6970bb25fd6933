/** Finds the options and the fields with which `csv()` reads some files. */
import { setImmediate } from "node:timers/promises";
import {
  ColumnNames,
  currencyIn,
  fileRecords,
  isMalformed,
  isNumberType,
  numberTextOf,
  openShape,
  quotedStart,
} from "@fanfold/formats";
import { type GuessOptions, guessCall, marksOf } from "@fanfold/job";
import { escapeNotes } from "./backslash-escapes.js";
import { type CellStyle, fieldOf } from "./cell-types.js";
import { type CsvInput, type CsvTable, csvTableOf } from "./csv-table.js";
import { dateOrderOf } from "./date-types.js";
import { type Note, type Noted, noted, warning } from "./notes.js";
import { ambiguityNote, shownDecimals } from "./number-types.js";
import { type Findings, fieldNamesOf, readerOf, type TypeGuess } from "./survey.js";
import { TextColumn } from "./text-column.js";

/** Returns undefined for text that is more likely no table. */
export async function surveyCsv(input: CsvInput): Promise<Findings | undefined> {
  // A reader takes a currency only together with a decimal separator, which is not known yet.
  const { currency: _, nulls: _nulls, ...given } = input.given;
  const table = await csvTableOf({ ...input, given });
  const { sample, notes, doubts } = table;
  const { typed, style, nulls } = await typesOf(table, input);
  // Prose with commas can also parse as a table of strings.
  const isLikely =
    typed.some(({ guess }) => guess.type !== "string") || (notes.length === 0 && sample.count > 0);
  if (!input.isTable && !(typed.length > 1 && isLikely)) return undefined;
  const wordNotes = await wordNotesOf({ typed, style, nulls }, sample.count);
  const fields = await inTurns(typed, sample.count, ({ column, guess }) => {
    const marks = marksIn(column, guess, input.given);
    const own =
      guess.type === "string"
        ? noted(
            keptMarkNote(column, marks, nulls, input.given),
            guess.note === undefined ? wordNotes.get(column) : guess,
          )
        : noted(guess.note === undefined ? isNumberType(guess.type) && noteOfOneFile(column, style) : guess);
    return fieldOf(
      column.name,
      { ...guess, ...own },
      column.hasBlanks || marks.length > 0 || sample.count === 0,
    );
  });
  const { decimal, currency } = style;
  const dependsOnStyle = (text: string): boolean =>
    openShape.test(text) ||
    (/[^\d.-]|\..*\./.test(text) && numberTextOf(text, {}) !== numberTextOf(text, style));
  const needsDecimal =
    currency !== undefined ||
    typed.some(
      ({ column, guess }) =>
        isNumberType(guess.type) && !column.isPlain && column.present.some(dependsOnStyle),
    );
  const byField = typed.map(({ column, guess }) => [column, marksIn(column, guess, input.given)] as const);
  const isOneList =
    (input.given.nulls === undefined || Array.isArray(input.given.nulls)) &&
    byField.every(([{ marks }, own]) => nulls.every((mark) => own.includes(mark) || !marks.has(mark)));
  const lists = byField.map(
    ([{ name }, own]) => [name, [...new Set([...marksOf(input.given.nulls, name), ...own])]] as const,
  );
  const options = {
    ...table.options,
    ...(needsDecimal && { decimal }),
    ...(currency !== undefined && { currency }),
    ...(isOneList
      ? nulls.length > 0 && { nulls }
      : { nulls: Object.fromEntries(lists.filter(([, own]) => own.length > 0)) }),
  };
  const { headers } = table;
  return {
    format: "csv",
    options,
    fields,
    sample,
    headers,
    notes: [...notes, ...doubts, ...escapeNotes(table)],
  };
}

/** Returns the marks that mean a missing value in a column. Among texts, `NA` may be a country, unless the user lists it. */
function marksIn(
  { name, marks }: TextColumn,
  { type }: TypeGuess,
  { nulls }: GuessOptions,
): readonly string[] {
  return [...marks].filter((mark) => type !== "string" || marksOf(nulls, name).includes(mark));
}

/** The cells that are examined per turn of the event loop. */
const cellsAtOnce = 30_000;

async function inTurns<C, R>(columns: readonly C[], rows: number, examine: (column: C) => R): Promise<R[]> {
  const results: R[] = [];
  const step = Math.ceil(cellsAtOnce / rows);
  for (const column of columns) if (results.push(examine(column)) % step === 0) await setImmediate();
  return results;
}

interface Types {
  readonly typed: readonly { readonly column: TextColumn; readonly guess: TypeGuess }[];
  readonly style: CellStyle;
  readonly nulls: readonly string[];
}

async function typesOf(table: CsvTable, input: CsvInput): Promise<Types> {
  const [{ headers, sample }, { given }] = [table, input];
  const names = new ColumnNames(fieldNamesOf(headers));
  const columns = await inTurns(names.names, sample.count, (name) => {
    const column = new TextColumn(name, marksOf(given.nulls, name), given.nulls?.length !== 0);
    for (const [file, rows] of sample.records.entries())
      column.add(rows as string[][], headers[file]!.indexOf(name));
    return column;
  });
  const declared = new Map(
    Object.entries(given.fields ?? {}).map(([name, type]) => [columns[names.indexOf(name)], String(type)]),
  );
  const isText = (column: TextColumn): boolean => declared.get(column)?.startsWith("string") === true;
  const empty = columns.filter((column) => column.present.length === 0 && !declared.has(column));
  if (!sample.isWhole && empty.length > 0) await sampleOn(empty, table, input);
  for (const column of columns) column.finish();
  const style = await styleOf(
    columns.filter((column) => !isText(column) && !column.isPlain),
    table,
    given,
  );
  const typed = await inTurns(columns, sample.count, (column) => {
    if (isText(column)) return { column, guess: { type: "string", note: "it is declared" } };
    const hasOnlyMarks = column.present.length === 0 && column.marks.size > 0 && !declared.has(column);
    const guess = hasOnlyMarks ? { type: "string" } : column.type(style);
    // The declaration replaces this type, which only shows that the column's marks are missing values.
    return { column, guess: declared.has(column) && guess.type === "string" ? { type: "any" } : guess };
  });
  const listed = Array.isArray(given.nulls) ? given.nulls : [];
  const found = typed.flatMap(({ column, guess }) => marksIn(column, guess, given));
  return { typed, style, nulls: [...new Set([...listed, ...found])] };
}

/** A guess precedes the plan, so it does not know whether a step reads a column. It therefore spends little time on an empty one. */
const further = { bytesMax: 32 * 1024 * 1024, valuesMax: 1_000 } as const;

/** Adds later values to the columns that have none in the sample. */
async function sampleOn(
  columns: readonly TextColumn[],
  { options }: CsvTable,
  { files }: CsvInput,
): Promise<void> {
  const fields = columns.map(({ name }) => ({ name, type: "string?" }));
  const reader = readerOf({ format: "csv", options: { ...options, totals: "keep" }, fields });
  const values = columns.map(() => new Set<string>());
  const isEnough = (bytes: number): boolean =>
    bytes > further.bytesMax / files.length || values.every(({ size }) => size >= further.valuesMax);
  try {
    for (const file of files) {
      let bytes = 0;
      for await (const batch of fileRecords(reader, { isQuiet: true, isSample: true }).batches({
        ranges: [file],
      })) {
        for (const [n, { name }] of columns.entries())
          for (const row of batch.records as Record<string, string | undefined>[])
            if (row[name] !== undefined && values[n]!.size < further.valuesMax) values[n]!.add(row[name]);
        bytes += batch.inputBytes;
        if (isEnough(bytes)) break;
      }
    }
  } catch (error) {
    // The run reports such a row, with its place.
    if (!isMalformed(error)) throw error;
  }
  for (const [n, column] of columns.entries())
    column.add(
      Array.from(values[n]!, (text) => [text]),
      0,
    );
}

/** Returns advice if a column of text has a mark that is a missing value in other columns, as R writes `NA` in all. */
function keptMarkNote(
  column: TextColumn,
  own: readonly string[],
  nulls: readonly string[],
  given: GuessOptions,
): Note | undefined {
  const mark = nulls.find((each) => column.marks.has(each) && !own.includes(each));
  if (mark === undefined || given.nulls !== undefined) return undefined;
  return warning(
    "DATA_UNUSUAL",
    `${JSON.stringify(mark)} stays text, although it is a missing value among numbers; if it is one here too, use ${guessCall({ nulls: [mark] })}`,
  );
}

/** Returns notes on the columns that a few words make text. Columns with the same words share one warning. */
async function wordNotesOf(
  { typed, style, nulls }: Types,
  rows: number,
): Promise<ReadonlyMap<TextColumn, Note | Noted>> {
  const groups = new Map<string, { readonly words: readonly string[]; readonly columns: TextColumn[] }>();
  await inTurns(typed, rows, ({ column, guess }) => {
    const found = guess.type === "string" && guess.note === undefined ? column.strayWords(style) : undefined;
    if (found === undefined) return;
    const reason = `its ${found.among} are read as text, because of ${found.words.map((word) => quotedStart(word)).join(" and ")}`;
    groups.getOrInsert(reason, { words: found.words, columns: [] }).columns.push(column);
  });
  const notes = new Map<TextColumn, Note | Noted>();
  for (const [reason, { words, columns }] of groups) {
    const [first, ...others] = columns;
    const call = guessCall({
      nulls: [...new Set([...nulls, ...columns.flatMap(({ marks }) => [...marks]), ...words])],
    });
    const also =
      others.length === 0 ? "" : `, as are those of ${new ColumnNames(others.map(({ name }) => name))}`;
    notes.set(
      first!,
      warning("READ_AS_TEXT", `${reason}${also}; to read such cells as missing in all columns, use ${call}`),
    );
    for (const column of others) notes.set(column, noted(reason, warning("READ_AS_TEXT", "")));
  }
  return notes;
}

/**
 * Returns a note if the numbers of any single file are ambiguous. Files may follow different conventions, so
 * the other files do not prove that `1.500` in one of them means 1500.
 */
function noteOfOneFile(column: TextColumn, style: CellStyle): Note | undefined {
  const thousands = style.decimal === "," ? "." : ",";
  return (column.isPlain ? [] : column.byFile)
    .filter((texts) => texts.length < column.present.length && texts.some((text) => text.includes(thousands)))
    .map((texts) => ambiguityNote(texts, { ...style, shown: [] }))
    .find((note) => note !== undefined);
}

/**
 * Matches currency signs and common codes. Other three-letter words are more often part of an id, as in
 * `SKU-123`.
 */
const currencyPattern = /\p{Sc}|^(?:USD|EUR|GBP|CHF|JPY|CAD|AUD|)$/u;

/** Chooses the separator and the currency that make most columns numbers. Commas between cells suggest English conventions. */
async function styleOf(
  columns: readonly TextColumn[],
  { delimiter, sample }: CsvTable,
  given: GuessOptions,
): Promise<CellStyle> {
  const expectsCommas = delimiter === ";";
  const signs = await inTurns(columns, sample.count, ({ present }) =>
    present
      .slice(0, 100)
      .filter((text) => /\p{Sc}|[A-Z]{3}|[(\u2212]|^-\s|-$/u.test(text))
      .flatMap((text) => currencyIn(text) ?? []),
  );
  const found = [undefined, ...[...new Set(signs.flat())].filter((each) => currencyPattern.test(each))];
  const decimals = expectsCommas ? ([",", "."] as const) : ([".", ","] as const);
  const facts = {
    delimiter,
    isWhole: sample.isWhole,
    isDecimalGiven: given.decimal !== undefined,
    shown: shownDecimals(
      columns.map(({ present }) => present),
      delimiter,
    ),
  };
  const styles = (given.currency === undefined ? found : [given.currency]).flatMap((currency) =>
    (given.decimal === undefined ? decimals : [given.decimal]).map((decimal) => ({
      decimal,
      currency,
      ...facts,
    })),
  );
  const counts: number[] = [];
  for (const style of styles) {
    const types = await inTurns(columns, sample.count, (column) => column.numberType(style));
    // A column that only may have numbers decides a tie, so that it gets its advice.
    counts.push(
      types.reduce(
        (sum, guess) => sum + (isNumberType(guess?.type) ? columns.length + 1 : Number(!!guess?.warnings)),
        0,
      ),
    );
  }
  const order =
    dateOrderOf(columns.map(({ name, present }) => [name, present])) ??
    (expectsCommas ? { isDayFirst: true } : {});
  return { ...styles[counts.indexOf(Math.max(...counts))]!, ...order, given: given.dateFormat };
}
