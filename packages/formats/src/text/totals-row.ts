/** Notices a row of totals at the end of a table, as spreadsheets have it. */
import type { LineBlock } from "@fanfold/stores";

/**
 * Matches the label of a totals row. It must be capitalized, because a word count may well end with `total`.
 */
const totalLabel =
  /^[\s,;|"]*(?:(?:Grand [Tt]|T)otal[es]?|(?:GRAND )?TOTALS?|Sum(?:me)?|SUM(?:ME)?|Gesamt(?:summe|ergebnis)?|Insgesamt)[:" ]*[,;|\t].*\d/;
/** Room for a row of totals and some empty rows below it. */
const tailBytes = 1024;

/** Returns a warning if the last row is labelled as a total, and the row above it is not. */
export function totalsRow({ bytes, length }: LineBlock, comment: string | null): string | undefined {
  const tail = bytes.toString("utf8", Math.max(0, length - tailBytes), length);
  if (!/otal|OTAL|Sum|SUM|esamt/.test(tail)) return undefined;
  return totalsAmong(tail.split(/\r?\n/), comment);
}

/** The same, for the last rows as lines of CSV. */
export function totalsAmong(lines: readonly string[], comment: string | null = null): string | undefined {
  const [last = "", above = ""] = lines.filter((line) => /\w/.test(line)).reverse();
  if (!totalLabel.test(last) || totalLabel.test(above)) return undefined;
  if (comment !== null && last.startsWith(comment)) return undefined;
  return `the row ${JSON.stringify(last)} is read as a record; if it holds the totals of the others, skip it in map`;
}
