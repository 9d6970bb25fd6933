/** Reads the first rows of an input for people to look at. */
import { createRecordSource } from "../kinds/known-tables.js";
import { muteWarnings } from "./notes.js";
import { type ReaderCall, readerOf, type Survey } from "./survey.js";

/**
 * Returns up to `count` records. Columns of dates and times are read as text, nested ones as they are stored, and JSON
 * records with all their fields.
 */
export async function firstRows(survey: Survey, count: number): Promise<unknown[]> {
  const asText = survey.fields.map(({ name, type, parts }) => ({
    name,
    type: parts === undefined ? type.replace(/^(?:date|timestamp)\w*/, "string") : "any?",
  }));
  const call: ReaderCall = { ...survey, fields: survey.format === "jsonLines" ? [] : asText };
  const rows: unknown[] = [];
  // Suppress warnings, which the survey has already reported.
  using _ = muteWarnings();
  for await (const { records } of createRecordSource(readerOf(call), { isSample: true }).batches({
    ...(survey.data && { data: survey.data }),
    ranges: survey.files,
  })) {
    for (const record of records.slice(0, count - rows.length)) rows.push(record);
    if (rows.length === count) break;
  }
  return rows;
}
