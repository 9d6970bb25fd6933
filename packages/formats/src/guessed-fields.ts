/** A declaration chooses fields, but a guess stands for all of them. So a file that arrives after the guess is refused if it has a further column. */
import { FanfoldError, fieldCall, type ReaderSpec, withGuessCalls, withoutQuery } from "@fanfold/job";
import type { ColumnNames } from "./columns/column-names.js";

/** @throws `RECORD_MALFORMED` */
export function checkGuessedColumns({ guessed, kind }: ReaderSpec, columns: ColumnNames, path: string): void {
  const { names } = guessed!;
  const covered = new Set(names.map((name) => columns.indexOf(name)));
  const other = columns.names.find((_, index) => !covered.has(index));
  if (other === undefined || names.length === 0) return;
  const call = fieldCall(other, kind === "csv" || kind === "xlsx" ? "string?" : "any?");
  const message =
    covered.size === 1 && covered.has(-1)
      ? `${withoutQuery(path)} has none of the columns of the other files, but ${columns}; read it with a from() of its own`
      : `${withoutQuery(path)} has the further column ${JSON.stringify(other)}; submit the job again for a new guess, or use ${call}`;
  throw new FanfoldError("RECORD_MALFORMED", message, { details: { path } });
}

/** Turns a reader's advice into calls of `guess`, which keep the rest of the guess. */
export function withGuessAdvice(error: FanfoldError, given: object | undefined): FanfoldError {
  const { code, details, cause } = error;
  // Parquet and Arrow name a column whose stored values do not have its type.
  const column =
    code === "RECORD_MALFORMED" ? /: the column "([^"]*)" (?:has|is) /.exec(error.message)?.[1] : undefined;
  const advice =
    column === undefined || error.message.includes("guess(")
      ? ""
      : `; to read its values as they are, use ${fieldCall(column, "any?")}`;
  const message = withGuessCalls(error.message + advice, given);
  return message === error.message ? error : new FanfoldError(code, message, { details, cause });
}
