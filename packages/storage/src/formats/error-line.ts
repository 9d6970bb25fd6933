/** Names the line that an error is about by its number, as editors show it. */
import { type ErrorDetails, FanfoldError, type ReaderSpec, readerFacts, type Split } from "@fanfold/job";
import { SplitLineNumbers } from "./text/line-numbers.js";

/** The error as it is, where it is about no line, or its line cannot be found soon. */
export async function withLineNumber(
  error: FanfoldError,
  reader: ReaderSpec,
  split: Split,
): Promise<FanfoldError> {
  const { path, offset } = error.details;
  if (typeof path !== "string" || typeof offset !== "number") return error;
  const place = `${path} byte ${offset}`;
  const facts = readerFacts[reader.kind];
  if (facts.place === "row") return naming(error, place, `row ${offset + 1} of ${path}`, {});
  if (facts.place !== "line" && error.code !== "INPUT_ENCODING") return error;
  const lines = new SplitLineNumbers(reader, split);
  try {
    const line = await lines.at(path, offset);
    if (line === undefined) return error;
    return naming(error, place, `line ${line} of ${path} (byte ${offset})`, { line });
  } finally {
    lines.close();
  }
}

/** The error with other words for the place that it names. */
function naming(error: FanfoldError, place: string, name: string, more: ErrorDetails): FanfoldError {
  const { code, details, cause } = error;
  const words = ["the line at ", "record ", ""].find((before) => error.message.includes(before + place));
  if (words === undefined) return error;
  const message = error.message.replace(words + place, () => name);
  return new FanfoldError(code, message, { details: { ...details, ...more }, cause });
}
