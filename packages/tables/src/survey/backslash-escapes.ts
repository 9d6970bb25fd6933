/** Recognizes the escapes of tab-separated exports, such as those of `mysql --batch`, which `csv()` does not decode. */
import { quotedStart } from "@fanfold/formats";
import type { CsvTable } from "./csv-table.js";
import { type Note, warning } from "./notes.js";

/** JSON has escapes of its own, and a Windows path such as `C:\temp` has none. */
const literal = /^(?:[{["]|[a-z]:\\[^\\])/i;

/** Returns a warning if every backslash in the sample begins an escape. */
export function escapeNotes({ delimiter, options, sample, headers }: CsvTable): readonly Note[] {
  if (delimiter !== "\t" || options.unquotedEscapes) return [];
  const rows = sample.records.flat() as string[][];
  const cells = rows.flatMap((row) =>
    row.filter((cell) => cell.includes("\\") && cell !== "\\N" && !literal.test(cell)),
  );
  if (cells.length === 0 || cells.some((cell) => cell.replaceAll(/\\[\\ntr0]/g, "").includes("\\")))
    return [];
  // Without the other signs of an export, `SALES\tom` may be a user's name.
  const isExport =
    cells.some((cell) => /[^\\]\\\\/.test(cell)) ||
    (new Set(cells).size > 2 && rows.some((row) => row.includes("NULL") || row.includes("\\N")));
  const fields = headers[0]!.names.map((_, n) => n).join(", ");
  return [
    warning(
      isExport ? "FORMAT_AMBIGUOUS" : "READ_AS_TEXT",
      `backslashes, as in ${quotedStart(cells[0]!)}, may be the escapes of mysql --batch or COPY; to decode them, use splitFields({ fields: [${fields}], escapes: true }), which reads a header as a row`,
    ),
  ];
}
