import { visibleText } from "@fanfold/job";
import { commentOf, type Survey } from "@fanfold/tables";
import { counted } from "../display/figures.js";

/** Returns the comments above a reader, without their slashes. */
export function readerNotes({ files, filesSeen, sample, notes, fields }: Survey): readonly string[] {
  const seen =
    filesSeen < files.length
      ? `${filesSeen} of ${counted(files.length, "file")}`
      : counted(files.length, "file");
  const rows =
    sample &&
    (sample.isWhole
      ? `${filesSeen === 1 ? "its" : "their"} ${counted(sample.count, "row")}`
      : `the first ${counted(sample.count, "row")}`);
  const source =
    rows === undefined ? "the types are stored in the data" : `the types are guessed from ${rows}`;
  return [fields.length === 0 ? `${seen}.` : `${seen}; ${source}.`, ...notes.map(commentOf)].map(visibleText);
}
