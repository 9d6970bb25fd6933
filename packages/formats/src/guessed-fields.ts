/** A declaration chooses fields, but a guess stands for all of them. So data with a field that the guess has not seen is refused. */
import { FanfoldError, type ReaderSpec, withoutQuery } from "@fanfold/job";
import type { ColumnNames } from "./columns/column-names.js";

/** @throws `RECORD_MALFORMED` */
export function checkGuessedColumns(names: readonly string[], columns: ColumnNames, path: string): void {
  const covered = new Set(names.map((name) => columns.indexOf(name)));
  const other = columns.names.find((_, index) => !covered.has(index));
  if (other === undefined) return;
  const message = `${withoutQuery(path)} has the further column ${JSON.stringify(other)}`;
  throw new FanfoldError("RECORD_MALFORMED", message, { details: { path } });
}

/** Adds the declaration that replaces the guess to an error about data that contradicts it. */
export function withGuessAdvice(error: FanfoldError, { guessed }: ReaderSpec): FanfoldError {
  if (guessed === undefined || error.code !== "RECORD_MALFORMED") return error;
  const advice = `The fields were guessed from the first rows. Declare them instead, and correct or add this one: "number" takes fractions, "string" any text, and a final "?" missing values.`;
  return new FanfoldError(error.code, `${error.message}\n${advice}\n\nfrom(path, ${guessed.code})`, {
    details: error.details,
    cause: error.cause,
  });
}
