import { withGuessAdvice } from "@fanfold/formats";
import {
  type ColumnSpec,
  FanfoldError,
  type Guess,
  type GuessOptions,
  type InputRange,
  type ReaderSpec,
  visibleText,
  type Warning,
  withGuessCalls,
  withoutQuery,
} from "@fanfold/job";
import { textOf, warning } from "./notes.js";
import { withSmallIntegers } from "./small-integers.js";
import { type FieldGuess, noValueNote, readerOf, type Survey, withDates } from "./survey.js";
import { surveyInput } from "./survey-input.js";

export interface GuessWarning extends Warning {
  /** Set if it is about this field alone. */
  readonly field?: string;
}

export interface GuessedReader {
  readonly reader: ReaderSpec;
  /** The choices that may be wrong although every row fits them, such as the order of day and month. */
  readonly guesses: readonly GuessWarning[];
}

export interface SkipLimits {
  readonly skipBadRecords?: number | undefined;
  readonly skipBadFiles?: number | undefined;
}

/** Returns the reader that `fanfold schema` prints, but with all times as Dates, small integers as numbers, and with room for later rows. @throws what a job would throw for these files; `INPUT_UNSUPPORTED` for mixed formats */
export async function guessReader(
  inputs: readonly string[],
  { skipBadRecords, skipBadFiles }: SkipLimits,
  { guess: given }: Guess = { guess: {} },
  held?: InputRange,
): Promise<GuessedReader> {
  const options = { given, held, refusesMixed: true, skipsBadFiles: Boolean(skipBadFiles) };
  const survey = await surveyInput(inputs, options)
    .catch((error: unknown) => {
      // Records are skipped only if nothing else fits, because their errors tell formats and dialects apart.
      if (skipBadRecords && error instanceof FanfoldError && error.code === "RECORD_MALFORMED")
        return surveyInput(inputs, { ...options, skipsMalformed: true });
      if (!(error instanceof FanfoldError) || error.code !== "INPUT_NOT_FOUND") throw error;
      const advice = `Name a file, folder or glob that has data; a relative path starts at ${process.cwd()}. In code, an input that may be empty needs a reader, as in from(path, csv()).`;
      throw new FanfoldError(error.code, `${error.message}\n${advice}`, { details: error.details });
    })
    .catch((error: unknown) => {
      throw error instanceof FanfoldError ? withGuessAdvice(error, given) : error;
    });
  const ofInput = survey.notes.flatMap((note): Warning | [] => {
    if (typeof note !== "string") return note.isRepeated ? [] : note;
    // Without an extension, a table with a malformed row looks like lines of text.
    return held !== undefined && survey.format === "textLines" ? warning("DOCUMENT_NOT_ROWS", note) : [];
  });
  const ofFields = survey.fields.flatMap((field) =>
    warningsOf(field).map((each) => ({ ...each, field: field.name })),
  );
  const warnings = [...ofInput, ...ofFields].map(({ text, ...rest }) => ({
    ...rest,
    text: text && visibleText(`from(${withoutQuery(inputs[0]!)}): ${withGuessCalls(text, given)}`),
  }));
  return {
    reader: {
      ...(await withSmallIntegers(openReader(survey, given), survey)),
      ...(survey.omitsDocs && { omitsDocs: true }),
    },
    guesses: warnings,
  };
}

function openReader(survey: Survey, given: GuessOptions): ReaderSpec {
  const fields = survey.fields.map(withDates);
  const narrow = readerOf({ ...survey, fields });
  // The log of a table has all its columns.
  if (narrow.table !== undefined) return narrow;
  const names = fields.map(({ name }) => name);
  const stored = names.filter((name) => !survey.folders?.includes(name));
  const lacked = (survey.headers ?? []).map((header) => stored.filter((name) => header.indexOf(name) < 0));
  const lacks = [...new Map(lacked.map((each) => [JSON.stringify(each), each])).values()];
  const guessed = { names, given, ...(lacks.length > 1 && { lacks }) };
  if (survey.sample === undefined || fields.length === 0) return { ...narrow, guessed };
  const open = new Set(
    fields.flatMap(({ name, declared }) =>
      declared === undefined && !survey.folders?.includes(name) ? name : [],
    ),
  );
  const empty = new Set(fields.flatMap(({ name, note }) => (note?.includes(noValueNote) ? name : [])));
  const isCsv = survey.format === "csv";
  const sampled = (narrow as { readonly fields: readonly ColumnSpec[] }).fields
    .filter(({ name }) => open.has(name))
    .map(
      (field): ColumnSpec => ({ ...field, minimum: empty.has(field.name) && !isCsv ? "empty" : "sampled" }),
    );
  const wide = fields.map((field) => (open.has(field.name) ? widened(field) : field));
  const percents = fields.flatMap(({ name, isPercent }) => (isPercent ? name : []));
  return {
    ...readerOf({ ...survey, fields: wide }),
    guessed: {
      ...guessed,
      sampled,
      empty: [...empty],
      ...(percents.length > 0 && { percents }),
      ...(survey.sheets && { sheets: survey.sheets }),
    },
  };
}

/** Returns the widest type that gives the values of the sample unchanged. Readers themselves accept a time after guessed days. */
function widened({ parts, ...field }: FieldGuess): FieldGuess {
  const type = field.type
    .replace(/^int32/, "number")
    .replace(/(?<!json|\?)\[\]/, "?[]")
    .replace(/\??$/, "?");
  return { ...field, type, ...(parts && { parts: parts.map(widened) }) };
}

/** A field of the type `json` keeps its values as they are. */
function warningsOf({ name, type, note, warnings = [], parts = [] }: FieldGuess): readonly Warning[] {
  // The only warning of a field has its remarks too.
  const whole =
    warnings.length === 1 && warnings[0]!.text !== "" && warning(warnings[0]!.code, textOf({ note }));
  const own = type.startsWith("json") ? [] : whole ? [whole] : warnings;
  return [...own, ...parts.flatMap(warningsOf)].map(({ code, text }) =>
    warning(code, text && `${name}: ${text}`),
  );
}
