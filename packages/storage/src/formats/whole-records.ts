/** Where the beginning of a file may be cut, so that what is left can be read as a file of its own. */
import { type CsvReaderSpec, FanfoldError, type ReaderSpec } from "@fanfold/job";
import { textFormOf } from "../bytes/text-form.js";
import { dialectOf } from "./csv/csv-dialect.js";
import { CsvScanner } from "./csv/csv-rows.js";
import { isJsonDocument } from "./json/json-document.js";
import { beginningBlock, rulesOf } from "./text/text-input.js";

const byteOrderMark = "\uFEFF";

/** Returns how many bytes of `beginning` are whole records; 0 when the first one goes on behind it. */
export function wholeRecordsIn(reader: ReaderSpec, beginning: Buffer): number {
  if (reader.kind === "wholeFiles" || reader.kind === "parquet") return 0;
  if (reader.kind === "fixedRecords") return beginning.length - (beginning.length % reader.bytes);
  const form = textFormOf("the input", beginning, rulesOf(reader));
  const { block, sourceOf } = beginningBlock(beginning, false, form);
  const lines = block.bytes.subarray(0, block.length);
  // Such a file is one value, or its end belongs to its beginning.
  if (reader.kind === "jsonLines" && isJsonDocument(lines.toString(), false) === true) return 0;
  const isOfRows = reader.kind === "csv" && reader.isMultiline;
  return sourceOf(isOfRows ? wholeRowsIn(lines, reader) : lines.length);
}

/** A line may end within a quoted field. What is wrong with the file or a row is for the job's own reader to say. */
function wholeRowsIn(lines: Buffer, reader: CsvReaderSpec): number {
  const all = lines.toString("utf8");
  const text = all.startsWith(byteOrderMark) ? all.slice(1) : all;
  const problem = (_: number, reason: string): FanfoldError => new FanfoldError("RECORD_MALFORMED", reason);
  try {
    const dialect = dialectOf({ text, isWhole: false }, reader, problem);
    if (dialect === undefined) return 0;
    const rows = text.slice(dialect.dataAt);
    const { used } = new CsvScanner(dialect.style).scan(rows, false, problem, () => undefined);
    return lines.length - Buffer.byteLength(rows.slice(used));
  } catch (error) {
    if (error instanceof FanfoldError) return lines.length;
    throw error;
  }
}
