/** Finds out how to read an input, from the beginnings of a few of its files. */

import { basename } from "node:path";
import { beginningOf, ColumnNames, folderDate, folderValues, withLineNumber } from "@fanfold/formats";
import {
  collectWarnings,
  FanfoldError,
  type GuessOptions,
  guessCall,
  type InputRange,
  optionsFor,
  textLines,
  type Warn,
  WarningList,
  withoutQuery,
} from "@fanfold/job";
import { signatureOf, xmlRecipe } from "@fanfold/stores";
import type { PlannedFile } from "../input/file-finder.js";
import { listInputFiles } from "../input/input-files.js";
import { checkManagedTables } from "../input/managed-tables.js";
import { wholeOf } from "../input/plan-splits.js";
import { fieldOf, typeOfTexts } from "./cell-types.js";
import { withGivenFields } from "./given-fields.js";
import { documentationAmong, jsonStart, mixedFormatsIn, signatureBytes } from "./mixed-formats.js";
import { muteWarnings, type Note, repeated, warning } from "./notes.js";
import { withOtherFiles } from "./other-files.js";
import { withProvenFields } from "./proven-fields.js";
import { type FieldGuess, type Findings, type Survey, sampleOf } from "./survey.js";
import { surveyCsv } from "./survey-csv.js";
import { surveyJson, withProvenJson } from "./survey-json.js";
import { surveyLogged } from "./survey-logged.js";
import { surveyTable, type TableFormat } from "./survey-table.js";
import { surveyXlsx } from "./survey-xlsx.js";
import { zipKindOf, zippedTables } from "./zipped-tables.js";

const filesSeenMax = 8;
/** The number of lines that are inspected. It is enough for a title, the header and some rows. */
const startLines = 200;

export interface SurveyOptions {
  /** The options of `guess()`. */
  readonly given?: GuessOptions;
  /** Set for a reader that is going to be declared, which cannot leave out a README. */
  readonly keepsDocs?: boolean;
  /** The beginning of a stream, which is inspected instead of files. */
  readonly held?: InputRange | undefined;
  readonly refusesMixed?: boolean;
  readonly skipsMalformed?: boolean;
  readonly skipsBadFiles?: boolean;
}

/**
 * Inspects an input, and returns how to read it.
 * @param inputs absolute paths or globs
 * @throws what a job would throw for these files
 */
export async function surveyInput(
  inputs: readonly string[],
  { given = {}, held, keepsDocs, refusesMixed, skipsMalformed, skipsBadFiles }: SurveyOptions = {},
): Promise<Survey> {
  const ofFiles: Note[] = [];
  // A task would find a row of totals only after it has passed on the other rows.
  const warn: Warn = (found) => void ofFiles.push(found.code === "ROW_NOT_DATA" ? found : repeated(found));
  const listed = held ? [] : await tableOrFiles(inputs, warn);
  if (!Array.isArray(listed)) return withGivenFields(listed, given);
  const all = held ? [held] : listed.map(wholeOf);
  if (all.length === 0)
    throw new FanfoldError(
      "INPUT_NOT_FOUND",
      `${inputs.join(", ")} has no data: there are no files, or all are empty.`,
    );
  const docs = new Set(keepsDocs ? [] : await documentationAmong(all));
  const stored = all.filter((file) => !docs.has(file));
  const zipped = await zippedTables(stored, given, skipsBadFiles);
  const files = zipped?.members ?? stored;
  ofFiles.push(...(zipped?.notes ?? []));
  if (docs.size > 0) ofFiles.push(omissionNote([...docs]));
  const count = Math.min(files.length, filesSeenMax);
  // Always include the first and the last file, because columns change over time.
  const chosen = Array.from(
    { length: count },
    (_, n) => files[Math.round((n * (files.length - 1)) / Math.max(1, count - 1))]!,
  );
  const damaged = new Set<InputRange>();
  if (skipsBadFiles) for (const file of chosen) if (await isDamaged(file, given)) damaged.add(file);
  const isSound = (file: InputRange): boolean => !damaged.has(file) || damaged.size === count;
  const seen = chosen.filter(isSound).map((file) => (skipsMalformed ? { ...file, skipsMalformed } : file));
  const mixed = await mixedFormatsIn(files.filter(isSound), seen);
  // The metadata of an Iceberg table is not hidden, and so looks like data in further formats.
  if (mixed !== undefined && listed.some(({ path }) => /\.metadata\.json(?:\.gz)?$/.test(path)))
    await checkManagedTables(listed, inputs, warn);
  if (mixed !== undefined && refusesMixed) throw new FanfoldError("INPUT_UNSUPPORTED", mixed);
  if (mixed !== undefined) warn(warning("FORMAT_AMBIGUOUS", mixed));
  // A reader would call a sound file of another format malformed.
  const explain = async (error: unknown): Promise<never> => {
    if (mixed !== undefined) throw new FanfoldError("INPUT_UNSUPPORTED", mixed);
    const isOfBytes = error instanceof FanfoldError && error.code === "INPUT_ENCODING";
    throw isOfBytes ? await withLineNumber(error, textLines().reader, { ranges: seen }) : error;
  };
  const takeWarnings = collectWarnings();
  const sampled = await surveyFiles(seen, given)
    .catch(explain)
    .finally(() => new WarningList(takeWarnings()).shown.forEach(warn));
  const others = mixed === undefined ? files.filter((file) => !chosen.includes(file)) : [];
  const found = await withOtherFiles(sampled, { seen, others }, (some) =>
    surveyFiles(some, { ...given, ...sampled.options }),
  );
  if (found.format === "parquet") await checkManagedTables(listed, inputs, warn, { isEarly: true });
  const partitions = found.fields.length === 0 || zipped ? [] : partitionsOf(files, inputs);
  const folders = partitions.map(({ name }) => name);
  const survey = {
    ...found,
    fields: [...found.fields.filter(({ name }) => !folders.includes(name)), ...partitions],
    ...(folders.length > 0 && { folders }),
    notes: [...found.notes, ...ofFiles],
    ofFiles,
    files,
    filesSeen: count,
    ...(docs.size > 0 && { omitsDocs: true as const }),
  };
  const prove = found.format === "jsonLines" ? withProvenJson : withProvenFields;
  const proven = withGivenFields(await prove(survey, seen).catch(explain), given);
  return zipped === undefined
    ? proven
    : { ...proven, archives: zipped.archives, files: stored, filesSeen: Math.min(count, stored.length) };
}

/** Returns the survey of a table with a log, or else the files that are not empty. A store is asked for both at once. */
async function tableOrFiles(inputs: readonly string[], warn: Warn): Promise<Survey | PlannedFile[]> {
  const table = surveyLogged(inputs);
  const needed = table.then((found) => found && Promise.reject(new Error("the log lists the files")));
  const files = listInputFiles(inputs, { warn, needed, defersContent: true, isEarly: true });
  await Promise.allSettled([needed, files]);
  return (await table) ?? (await files).filter(({ bytes }) => bytes > 0);
}

function omissionNote(docs: readonly InputRange[]): Note {
  const names = new ColumnNames(docs.map((file) => basename(withoutQuery(file.path))));
  return warning(
    "EXTRAS_LEFT_OUT",
    `files that are not data are left out: ${names}. A glob for the others avoids this warning, and a declared reader needs one.`,
  );
}

async function isDamaged(file: InputRange, given: GuessOptions): Promise<boolean> {
  using _ = muteWarnings();
  try {
    const { format } = await surveyFiles([file], given);
    return (
      /\.(?:parquet|arrow|avro|feather|xlsx)$/i.test(withoutQuery(file.path)) &&
      !["parquet", "arrow", "avro", "xlsx"].includes(format)
    );
  } catch (error) {
    return !(error instanceof FanfoldError) || error.code !== "RECORD_MALFORMED";
  }
}

async function surveyFiles(files: readonly InputRange[], given: GuessOptions): Promise<Findings> {
  const start = await beginningOf(files[0]!, signatureBytes);
  const reader = signatureOf(start)?.reader;
  if (reader !== undefined) return await surveyTable(files, reader.replace("()", "") as TableFormat);
  // An encrypted workbook is no zip file, and its reader says so.
  const isLocked =
    /\.xls[xm]$/i.test(withoutQuery(files[0]!.path)) && start.toString("hex", 0, 4) === "d0cf11e0";
  if (isLocked || (await zipKindOf(files[0]!, start)) === "workbook")
    return await surveyXlsx(files, optionsFor("xlsx", given));
  return await surveyText(files, given);
}

async function surveyText(files: readonly InputRange[], given: GuessOptions): Promise<Findings> {
  const options = optionsFor("textLines", given);
  const asLines: Findings = { format: "textLines", options, fields: [], notes: [] };
  const name = basename(withoutQuery(files[0]!.path)).replace(/\.(?:gz|zst|bz2)$/i, "");
  const format = given.format ?? impliedFormat(given);
  if (format === "textLines") return asLines;
  if (format === "jsonLines") return await surveyJson(files, optionsFor(format, given));
  if (format === undefined && /\.(?:json|jsonl|ndjson)$/i.test(name))
    return await surveyNamedJson(files, given);
  const isCsv = format === "csv" || /\.[ct]sv$/i.test(name);
  const count = startLines + (given.skip ?? 0);
  const lines = (await sampleOf(asLines, files.slice(0, 1), count)).records[0]!.slice(0, count) as string[];
  // The output of `tsv()` has no header, and uses backslash escapes instead of quotes.
  if (format === undefined && /^part-\d+.*\.tsv$/.test(name)) {
    const fields = [...(lines[0] ?? "").split("\t").keys()];
    return { ...asLines, format: "splitFields", options: { fields, escapes: true, ...options } };
  }
  const start = lines.join("\n");
  try {
    if (format === undefined && jsonStart.test(start))
      return await surveyJson(files, optionsFor("jsonLines", given));
    return (await surveyCsv({ files, start, given: optionsFor("csv", given), isTable: isCsv })) ?? asLines;
  } catch (error) {
    if (isCsv || !(error instanceof FanfoldError) || error.code !== "RECORD_MALFORMED") throw error;
    const text = `It is read as lines, because it is not a table: ${error.message}`;
    // Prose and logs are meant as lines.
    const note = /^\s*<[?!\w][\s\S]*(?:<\/|\/>)/.test(start)
      ? warning(
          "DOCUMENT_NOT_ROWS",
          `XML and HTML are read as lines of text, not as rows. To parse XML, ${xmlRecipe}. If lines are meant, use ${guessCall({ format: "textLines" })}`,
        )
      : jsonStart.test(start)
        ? warning(
            "FORMAT_AMBIGUOUS",
            `The text begins like JSON, but is malformed: ${error.message}. Repair it, or use ${guessCall({ format: "textLines" })} if lines are meant`,
          )
        : text;
    return { ...asLines, notes: [note] };
  }
}

/** Returns the text format that alone takes one of the options. */
function impliedFormat(given: GuessOptions): GuessOptions["format"] {
  const [table, json] = [optionsFor("csv", given), optionsFor("jsonLines", given)];
  if (Object.keys(json).some((name) => !(name in table))) return "jsonLines";
  return ["delimiter", "header", "skip", "quote"].some((name) => name in table) ? "csv" : undefined;
}

/** A file is read as a table in spite of its name, if it does not begin like JSON. */
async function surveyNamedJson(files: readonly InputRange[], given: GuessOptions): Promise<Findings> {
  try {
    return await surveyJson(files, optionsFor("jsonLines", given));
  } catch (error) {
    const start = (await beginningOf(files[0]!, 16 * signatureBytes)).toString().trim();
    // JSON may follow a comment.
    if (/^[^\n]*[[{]/.test(start) || (/^(?:\/[/*]|#)/.test(start) && /^(?:.*\*\/)?\s*[[{]/m.test(start)))
      throw error;
    const table = await surveyText(files, { ...given, format: "csv" }).catch(() => undefined);
    if (table === undefined || table.fields.length < 2) throw error;
    return table;
  }
}

/** Returns the columns that the folders of all files name, apart from those in the inputs' own paths. */
function partitionsOf(files: readonly InputRange[], inputs: readonly string[]): readonly FieldGuess[] {
  const all = files.map(({ path }) => folderValues(path));
  const isAbove = (name: string): boolean =>
    inputs.length === 1 && folderValues(`${inputs[0]}/`).get(name) === all[0]!.get(name);
  const names = [...all[0]!.keys()].filter(
    (name) => !/^[._]/.test(name) && !isAbove(name) && all.every((each) => each.has(name)),
  );
  return names.map((name) => {
    const values = [...new Set(all.map((each) => each.get(name)!))];
    const texts = values.filter((value) => value !== null && value !== "NULL");
    const guess = typeOfTexts(texts, { isDecimalGiven: true });
    const isReadable =
      guess.dateFormat === undefined &&
      (!/^(date|timestamp)/.test(guess.type) ||
        texts.every((text) => !Number.isNaN(folderDate(text).getTime())));
    return fieldOf(name, isReadable ? guess : { type: "string" }, texts.length < values.length);
  });
}
