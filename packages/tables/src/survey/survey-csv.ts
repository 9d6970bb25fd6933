/** Finds the options and the fields with which `csv()` reads some files. */
import { setImmediate } from "node:timers/promises";
import { ColumnNames, cellValue, currencyIn, numberTextOf, openShape, quotedStart } from "@fanfold/formats";
import { type CsvReaderSpec, FanfoldError, type GuessOptions, guessCall } from "@fanfold/job";
import { escapeNotes } from "./backslash-escapes.js";
import { type CellStyle, fieldOf } from "./cell-types.js";
import { type CsvInput, type CsvTable, csvTableOf } from "./csv-table.js";
import { dateOrderOf } from "./date-types.js";
import { type Note, type Noted, noted, warning } from "./notes.js";
import { ambiguityNote, showsPoints } from "./number-types.js";
import { type Findings, fieldNamesOf, type ReaderCall, readerOf, type TypeGuess } from "./survey.js";
import { isNumberType, TextColumn } from "./text-column.js";

/** Returns undefined for text that is more likely no table. */
export async function surveyCsv(input: CsvInput): Promise<Findings | undefined> {
  // A reader takes a currency only together with a decimal separator, which is not known yet.
  const { currency: _, ...given } = input.given;
  const table = await csvTableOf({ ...input, given });
  const { sample, notes, doubts } = table;
  const { typed, style, nulls } = await typesOf(table, input.given);
  // Prose with commas can also parse as a table of strings.
  const isLikely =
    typed.some(({ guess }) => guess.type !== "string") || (notes.length === 0 && sample.count > 0);
  if (!input.isTable && !(typed.length > 1 && isLikely)) return undefined;
  const wordNotes = await wordNotesOf({ typed, style, nulls }, sample.count);
  const fields = await inTurns(typed, sample.count, ({ column, guess }) => {
    const marks = [...column.marks].filter((mark) => nulls.includes(mark));
    const guessed = marks.filter((mark) => !given.nulls?.includes(mark));
    const own =
      guess.type === "string"
        ? noted(missingNote(column, guessed), guess.note === undefined ? wordNotes.get(column) : guess)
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
  const options = {
    ...table.options,
    ...(needsDecimal && { decimal }),
    ...(currency !== undefined && { currency }),
    ...(nulls.length > 0 && { nulls }),
  };
  const call = { format: "csv", options, fields } as const;
  // Only exact times have a range that their texts do not show.
  const isProven = !fields.some(({ type }) => type.includes("_")) && fitsFollowing(call, table);
  return { ...call, sample, notes: [...notes, ...doubts, ...escapeNotes(table)], isProven };
}

/** Whether the reader takes the rows just after the sample, which it decodes in the same block. */
function fitsFollowing(call: ReaderCall, { sample, headers }: CsvTable): boolean {
  if (sample.isWhole) return true;
  const reader = readerOf(call) as CsvReaderSpec;
  const refusal = new FanfoldError("RECORD_MALFORMED", "a cell does not fit its guessed type");
  try {
    for (const [file, rows] of (sample.following ?? []).entries())
      for (const field of reader.fields ?? []) {
        const index = headers[file]!.indexOf(field.name);
        for (const row of rows as string[][]) cellValue(row[index] ?? "", field, reader, () => refusal);
      }
    return true;
  } catch (error) {
    if (error === refusal) return false;
    throw error;
  }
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

async function typesOf(
  table: CsvTable,
  given: GuessOptions,
  guessesNulls = given.nulls?.length !== 0,
): Promise<Types> {
  const { headers, sample } = table;
  const names = new ColumnNames(fieldNamesOf(headers));
  const columns = await inTurns(names.names, sample.count, (name) => {
    const column = new TextColumn(name, given.nulls ?? [], guessesNulls);
    for (const [file, rows] of sample.records.entries())
      column.add(rows as string[][], headers[file]!.indexOf(name));
    return column;
  });
  const declared = new Map(
    Object.entries(given.fields ?? {}).map(([name, type]) => [columns[names.indexOf(name)], String(type)]),
  );
  const isText = (column: TextColumn): boolean => declared.get(column)?.startsWith("string") === true;
  const style = await styleOf(
    columns.filter((column) => !isText(column) && !column.isPlain),
    table,
    given,
  );
  const typed = await inTurns(columns, sample.count, (column) => {
    if (isText(column)) return { column, guess: { type: "string", note: "it is declared" } };
    const hasOnlyMarks = column.present.length === 0 && column.marks.size > 0;
    return { column, guess: hasOnlyMarks ? { type: "string" } : column.type(style) };
  });
  const marksIn = (ofText: boolean): readonly string[] =>
    typed.flatMap(({ column, guess }) =>
      (declared.get(column) ?? guess.type).startsWith("string") === ofText ? [...column.marks] : [],
    );
  // Take null markers only from columns that are not strings: the `nulls` option applies to all columns, and
  // "NA" may be a country. So the user's own list is extended only if no text is lost by that.
  const nulls = [...new Set([...(given.nulls ?? []), ...marksIn(false)])];
  const losesText = marksIn(true).some(
    (mark) => given.nulls?.includes(mark) === false && nulls.includes(mark),
  );
  return losesText ? await typesOf(table, given, false) : { typed, style, nulls };
}

/** Returns a note if a column of text loses cells to the marks of other columns. Some marks are words or codes too. */
function missingNote({ present }: TextColumn, marks: readonly string[]): Note | undefined {
  const isAmongCodes = (): boolean =>
    present.filter((text) => /^[A-Z]{2,5}$/.test(text)).length * 2 > present.length;
  const word = marks.find(
    (mark) =>
      /^(?:[Nn]one|NONE|[Nn]il|Nan|Nat|[Nn]a|-+|\?)$/.test(mark) ||
      (/^N(?:A[NT]?|IL)$/.test(mark) && isAmongCodes()),
  );
  if (word === undefined) return marks[0] && `${JSON.stringify(marks[0])} is read as missing here too`;
  return warning(
    "NULL_AMBIGUOUS",
    `${JSON.stringify(word)} is read as missing here too; to keep it as text in all columns, use ${guessCall({ nulls: [] })}`,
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
    .map((texts) => ambiguityNote(texts, { ...style, showsPoints: false }))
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
    expectsCommas,
    isDecimalGiven: given.decimal !== undefined,
    showsPoints: !expectsCommas && columns.some(({ present }) => showsPoints(present)),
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
    const types = await inTurns(columns, sample.count, (column) => column.numberType(style)?.type);
    counts.push(types.filter((type) => isNumberType(type)).length);
  }
  const order =
    dateOrderOf(columns.map(({ name, present }) => [name, present])) ??
    (expectsCommas ? { isDayFirst: true } : {});
  return { ...styles[counts.indexOf(Math.max(...counts))]!, ...order, given: given.dateFormat };
}
