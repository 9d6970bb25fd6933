/** A declaration chooses fields, but a guess stands for all of them. So data with a field that the guess has not seen is refused. */
import { FanfoldError, withGuessCalls, withoutQuery } from "@fanfold/job";
import type { ColumnNames } from "./columns/column-names.js";

/** @throws `RECORD_MALFORMED` */
export function checkGuessedColumns(names: readonly string[], columns: ColumnNames, path: string): void {
  const covered = new Set(names.map((name) => columns.indexOf(name)));
  const other = columns.names.find((_, index) => !covered.has(index));
  if (other === undefined) return;
  const message = `${withoutQuery(path)} has the further column ${JSON.stringify(other)}`;
  throw new FanfoldError("RECORD_MALFORMED", message, { details: { path } });
}

/** Turns a reader's advice into calls of `guess`, which keep the rest of the guess. */
export function withGuessAdvice(error: FanfoldError, given: object | undefined): FanfoldError {
  const { code, details, cause } = error;
  const message = withGuessCalls(error.message, given);
  return message === error.message ? error : new FanfoldError(code, message, { details, cause });
}
