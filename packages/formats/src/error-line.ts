/** Replaces the byte offset in an error with the line number that editors show. */
import { type ErrorDetails, FanfoldError, type ReaderSpec, readerFacts, type Split } from "@fanfold/job";
import { SplitLineNumbers } from "./text/line-numbers.js";

/**
 * Returns the error with a line number. It is unchanged if it refers to no line, or the line would take too
 * long to find.
 */
export async function withLineNumber(
  error: FanfoldError,
  reader: ReaderSpec,
  split: Split,
): Promise<FanfoldError> {
  const { path, offset } = error.details;
  if (typeof path !== "string" || typeof offset !== "number") return error;
  const facts = readerFacts[reader.kind];
  if (facts.place === "row") return withRowNumber(error);
  if (facts.place !== "line" && error.code !== "INPUT_ENCODING") return error;
  const lines = new SplitLineNumbers(reader, split);
  try {
    const line = await lines.at(path, offset);
    return line === undefined ? error : atLine(error, line);
  } finally {
    lines.close();
  }
}

export function atLine(error: FanfoldError, line: number): FanfoldError {
  const { path, offset } = error.details;
  return naming(error, `${path} byte ${offset}`, `line ${line} of ${path} (byte ${offset})`, { line });
}

/** For an input whose offsets count rows. */
export function withRowNumber(error: FanfoldError): FanfoldError {
  const { path, offset } = error.details;
  return naming(error, `${path} byte ${offset}`, `row ${Number(offset) + 1} of ${path}`, {});
}

/** Returns a copy of the error in which `place` is replaced by `name`. */
function naming(error: FanfoldError, place: string, name: string, more: ErrorDetails): FanfoldError {
  const { code, details, cause } = error;
  const words = ["the line at ", "record ", ""].find((before) => error.message.includes(before + place));
  if (words === undefined) return error;
  const message = error.message.replace(words + place, () => name);
  return new FanfoldError(code, message, { details: { ...details, ...more }, cause });
}
