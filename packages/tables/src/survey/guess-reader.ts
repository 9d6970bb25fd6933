import { FanfoldError, type ReaderSpec, withoutQuery } from "@fanfold/job";
import { readerLines } from "./reader-code.js";
import { type FieldGuess, readerOf } from "./survey.js";
import { surveyInput } from "./survey-input.js";
import { visibleText } from "./visible-text.js";

export interface GuessedReader {
  readonly reader: ReaderSpec;
  /** The choices that may be wrong although every row fits them, such as the order of day and month. */
  readonly warnings: readonly string[];
}

export interface SkipLimits {
  readonly skipBadRecords?: number | undefined;
  readonly skipBadFiles?: number | undefined;
}

/** Returns the reader that `fanfold schema` prints, but with all times as Dates. @throws what a job would throw for these files; `INPUT_UNSUPPORTED` for mixed formats */
export async function guessReader(
  inputs: readonly string[],
  { skipBadRecords, skipBadFiles }: SkipLimits,
): Promise<GuessedReader> {
  const options = { refusesMixed: true, skipsBadFiles: Boolean(skipBadFiles) };
  const survey = await surveyInput(inputs, options).catch((error: unknown) => {
    // Records are skipped only if nothing else fits, because their errors tell formats and dialects apart.
    if (skipBadRecords && error instanceof FanfoldError && error.code === "RECORD_MALFORMED")
      return surveyInput(inputs, { ...options, skipsMalformed: true });
    if (!(error instanceof FanfoldError) || error.code !== "INPUT_NOT_FOUND") throw error;
    const advice = `Give from() a file, folder or glob that has data; a relative path starts at ${process.cwd()}. An input that may be empty needs a reader, as in from(path, csv()).`;
    throw new FanfoldError(error.code, `${error.message}\n${advice}`, { details: error.details });
  });
  const warnings = [...survey.notes, ...survey.fields.flatMap(notesOf)]
    .filter((note) => note.includes("CHECK: "))
    .map((note) =>
      visibleText(
        `from(${withoutQuery(inputs[0]!)}): ${note.replace("CHECK: ", "").replace(/\.$/, "")}. To choose, pass the reader that "fanfold schema" prints.`,
      ),
    );
  // The log of a Delta table has all its columns.
  const isSure = survey.format === "delta" || survey.fields.length === 0;
  const fields = survey.fields.map(({ note: _note, ...field }) => withDates(field));
  const guessed = {
    names: fields.map(({ name }) => name),
    code: readerLines({ ...survey, fields }).join("\n"),
  };
  return { reader: { ...readerOf({ ...survey, fields }), ...(!isSure && { guessed }) }, warnings };
}

/**
 * An exact time is a bigint, which JavaScript compares with a Date without complaint, and wrongly. Nobody sees a guessed
 * type, so it must be the expected one. The reader warns if a Date drops digits.
 */
function withDates({ type, parts, ...field }: FieldGuess): FieldGuess {
  return {
    ...field,
    type: type.replace(/^timestamp_[un]s/, "timestamp"),
    ...(parts && { parts: parts.map(withDates) }),
  };
}

/** A field of the type `json` keeps its values as they are. */
function notesOf({ name, type, note, parts = [] }: FieldGuess): readonly string[] {
  const own = note === undefined || type.startsWith("json") ? [] : [note];
  return [...own, ...parts.flatMap(notesOf)].map((text) => `${name}: ${text}`);
}
