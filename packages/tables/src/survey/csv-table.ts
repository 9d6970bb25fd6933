/** Reads the sample of a table as texts, in the first layout that fits it. */

import { type ColumnNames, filesToLookInto, lookAtEnd, lookIntoFile } from "@fanfold/formats";
import {
  type CsvReaderSpec,
  collectWarnings,
  FanfoldError,
  type GuessOptions,
  guessCall,
  type InputRange,
  optionsFor,
  type ReaderSpec,
  type Warning,
  warnJob,
} from "@fanfold/job";
import { CsvLayouts, type Layout } from "./csv-layouts.js";
import { muteWarnings, type Note, warning } from "./notes.js";
import { readerOf, type Sample, sampleLimits, sampleOf } from "./survey.js";

export interface CsvTable extends Layout {
  readonly delimiter: string;
  /** Its records are arrays of cells. */
  readonly sample: Sample;
  readonly headers: readonly ColumnNames[];
}

export interface CsvInput {
  readonly files: readonly InputRange[];
  /** The first lines of the first file. */
  readonly start: string;
  readonly given: GuessOptions;
  /** Whether the file's name or the user says that it is a table. Prose would fit the less likely layouts too. */
  readonly isTable: boolean;
}

/** A table whose warnings are held back until it is chosen. */
type Reading = CsvTable & { readonly warnings: readonly Warning[] };

/** Returns the table, and the reader's doubts about its header. @throws `RECORD_MALFORMED` with a call that reads the files */
export async function csvTableOf(input: CsvInput): Promise<CsvTable & { readonly doubts: readonly Note[] }> {
  const layouts = new CsvLayouts(input.start, input.given);
  const layout = await likeliest(input, layouts);
  let table = await withRightQuotes(input, await read(input, layouts, layout));
  if (table instanceof FanfoldError) {
    if (!input.isTable) throw table;
    table = await lastResort(input, layouts, layout, table);
  }
  const doubts: Note[] = [];
  for (const found of table.warnings) {
    const { code, text } = found;
    // With declared fields, the job's reader will not repeat these.
    if (code !== "HEADER_AMBIGUOUS" && !text.includes("both split all rows evenly")) warnJob(found);
    else if (input.given.header !== true || !text.includes(unnamedAdvice))
      doubts.push(
        warning(
          code,
          text
            .replace("csv: ", "")
            .replace(`${input.files[0]!.path}: `, "")
            .replace(unnamedAdvice, layouts.unnamedCall),
        ),
      );
  }
  if (!table.sample.isWhole)
    for (const file of input.files)
      await lookAtEnd(readerWith(table.options) as CsvReaderSpec, file, (found) => {
        if (found.topic === "totals" && found.code === "ROW_NOT_DATA") warnJob(found);
      });
  const numbered = doubts.length + table.notes.length === 0 ? layouts.numberedHeaderNote() : undefined;
  return { ...table, doubts: numbered === undefined ? doubts : [numbered] };
}

const unnamedAdvice = 'csv({ header: ["…"] })';

function refusalOf(error: unknown): FanfoldError {
  if (error instanceof FanfoldError && error.code === "RECORD_MALFORMED") return error;
  throw error;
}

function readerWith(options: GuessOptions): ReaderSpec {
  return readerOf({ format: "csv", options: { ...options }, fields: [] });
}

/** Returns the first layout in which the reader accepts the header, or else the first of all. */
async function likeliest({ files, given }: CsvInput, layouts: CsvLayouts): Promise<Layout> {
  const all = layouts.likely();
  for (const layout of all.length > 1 ? all : []) {
    const look = await lookIntoFile(readerWith({ ...given, ...layout.options }), files[0]!).catch(refusalOf);
    if (!(look instanceof FanfoldError)) return layout;
  }
  return all[0]!;
}

async function read(
  { files, given }: CsvInput,
  { delimiter }: CsvLayouts,
  layout: Layout,
): Promise<Reading | FanfoldError> {
  const options = { ...given, ...layout.options };
  const takeWarnings = collectWarnings();
  try {
    const reader = { ...readerWith(options), givesCells: true } as const;
    const { following = [], ...first } = await sampleOf(reader, files);
    // A reader decodes whole blocks, so the rest of the last one must fit the types too.
    const sample = {
      ...first,
      records: first.records.map((rows, file) => rows.concat(following[file] ?? [])),
    };
    const headers: ColumnNames[] = [];
    for await (const file of filesToLookInto(reader, files))
      headers.push((await lookIntoFile(reader, file)).columns!);
    return { delimiter, options, notes: layout.notes, sample, headers, warnings: takeWarnings() };
  } catch (error) {
    takeWarnings();
    return refusalOf(error);
  }
}

/** Quotes may enclose cells or be ordinary characters, as they often are between tabs, so both readings are tried. */
async function withRightQuotes(
  input: CsvInput,
  quoted: Reading | FanfoldError,
): Promise<Reading | FanfoldError> {
  const table = quoted instanceof FanfoldError ? undefined : quoted;
  if (input.given.quote !== undefined) return quoted;
  if (table !== undefined && (/[,;]/.test(table.delimiter) || !(await hasQuotes(input)))) return quoted;
  const bare = { ...input, given: { ...input.given, quote: false, fill: false } } as const;
  const layouts = new CsvLayouts(input.start, bare.given);
  const literal = await read(bare, layouts, await likeliest(bare, layouts));
  // A writer that encloses names in quotes does so for values too.
  if (
    literal instanceof FanfoldError ||
    literal.headers.some(({ names }) => names.some((name) => name.startsWith('"')))
  )
    return quoted;
  const cells = (literal.sample.records.flat() as string[][]).flatMap((row) =>
    row.filter((cell) => cell.includes('"')),
  );
  if (table !== undefined && !cells.some((cell) => cell.startsWith('"'))) return quoted;
  if (table !== undefined && cells.every((cell) => /^"(?:[^"]|"")*"$/.test(cell))) {
    // Spreadsheets quote the cells that have commas or quotes.
    const text = `quotes around cells are removed; if they belong to the values, use ${guessCall({ quote: false })}`;
    const note = cells.every((cell) => /[,"]/.test(cell.slice(1, -1))) ? text : warning("DATA_UNUSUAL", text);
    return { ...table, notes: [...table.notes, note] };
  }
  const { fill: _, ...options } = literal.options;
  const other =
    table === undefined
      ? `to confirm that, use ${guessCall({ quote: false })}`
      : `to remove those that do, use ${guessCall({ quote: '"' })}`;
  const note = warning(
    "DATA_UNUSUAL",
    `quotes are read as ordinary characters, because not all of them enclose a cell; ${other}`,
  );
  return { ...literal, options: { ...input.given, ...options }, notes: [...literal.notes, note] };
}

/** Lines cost far less than cells. There may be more of them than rows, because of titles and empty lines. */
async function hasQuotes({ files, given }: CsvInput): Promise<boolean> {
  using _ = muteWarnings();
  const call = {
    format: "textLines",
    options: { ...optionsFor("textLines", given), invalid: "replace" },
    fields: [],
  } as const;
  const { records } = await sampleOf(call, files, 3 * sampleLimits.records);
  return records.some((lines) => lines.some((line) => (line as string).includes('"')));
}

/** Reads the files below their narrow first row. @throws the refusal, with advice */
async function lastResort(
  input: CsvInput,
  layouts: CsvLayouts,
  refused: Layout,
  refusal: FanfoldError,
): Promise<Reading> {
  const { files, given } = input;
  const wider = given.strict ? undefined : layouts.wider();
  // Names that replace the header of one file need not suit the others.
  if (wider !== undefined && (files.length === 1 || wider.options.header === undefined)) {
    const table = await read(input, layouts, wider);
    if (!(table instanceof FanfoldError)) return table;
  }
  const { code, details } = refusal;
  const message = refusal.message.replace(unnamedAdvice, layouts.unnamedCall);
  const isAdvised = /csv\(\{|not CSV|Git LFS/.test(refusal.message);
  throw new FanfoldError(
    code,
    isAdvised ? message : `${message}; ${await adviceOf(input, layouts, refused, refusal)}`,
    { details },
  );
}

/** How often columns are added, because a still wider row turns up. */
const wideningsMax = 8;

/** Returns a call with which the sample can be read. It is not applied, because the row may as well be damaged. */
async function adviceOf(
  input: CsvInput,
  layouts: CsvLayouts,
  refused: Layout,
  refusal: FanfoldError,
): Promise<string> {
  const skipping = "to skip damaged rows, run with skipBadRecords";
  let [options, { message }]: [GuessOptions, FanfoldError] = [refused.options, refusal];
  for (let round = 0; round < wideningsMax; round += 1) {
    const width = /(\d+) fields for \d+ column/.exec(message)?.[1];
    if (width === undefined && options.quote === false) break;
    options = {
      ...options,
      ...(width === undefined ? { quote: false } : layouts.widened(Number(width), refused)),
    };
    const table = await read(input, layouts, { options, notes: [] });
    const aim = options.quote === false ? "read quotes as ordinary characters" : "keep the further cells";
    if (!(table instanceof FanfoldError)) return `to ${aim}, use ${guessCall({ ...options })}; ${skipping}`;
    ({ message } = table);
  }
  return `to read whole lines, use ${guessCall({ format: "textLines" })}; ${skipping}`;
}
