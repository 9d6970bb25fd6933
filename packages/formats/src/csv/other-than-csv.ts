/** Recognises other formats that are often mistaken for CSV, and says how to convert them. */
import { xmlRecipe } from "@fanfold/stores";

/** Matches HTML. Some programs export it "for Excel", and a failed download may be a login page. */
const webPage = /^\s*<(?:!doctype\s+html|html|table)\b/i;
/** Matches the pointer that Git LFS leaves in place of a file that was not fetched. */
const pointer = /^version https:\/\/git-lfs\.github\.com\/spec\/v\d+\r?\noid /;
/** Matches an SQL dump: comments, followed by a typical first statement. */
const sqlDump =
  /^(?:\s|--.*\n|\\restrict.*\n|\/\*[^*]*\*\/;?)*(?:(?:create|drop) (?:table|database|schema)|insert into|lock tables|begin transaction;|pragma foreign_keys|use `|set [@\w.]+ *=)/i;
const dumpAdvice =
  "it is an SQL dump, not CSV; export the table itself: mysqldump --tab=FOLDER DATABASE TABLE, or mysql -B -e 'SELECT * FROM TABLE' DATABASE > TABLE.tsv; in psql, \\copy TABLE TO 'TABLE.csv' CSV HEADER";

export function otherThanCsv(text: string): string | undefined {
  if (webPage.test(text))
    return "it is a web page, not CSV; open it in a spreadsheet and save it as CSV or, if it asks you to sign in, fetch the file with a token";
  if (pointer.test(text))
    return "it is a Git LFS pointer, not the file itself; to get that, run: git lfs pull";
  return sqlDump.test(text) ? dumpAdvice : undefined;
}

const jsonStart = /^\s*(?:\[\s*)?\{\s*"(?:[^"\\\n]|\\.){0,200}"\s*:/;
const xmlStart = /^\s*<(?:\?xml\s|!--|!DOCTYPE\s)/i;

/**
 * Returns an error message for JSON or XML. Callers skip this check if the job names the columns, since it
 * may mean to read such lines as cells.
 */
export function otherDocument(text: string): string | undefined {
  if (jsonStart.test(text)) return "it is JSON, not CSV; read it with jsonLines()";
  const element = /^\s*<([\w:.-]+)(?:\s[^<>]*)?>\s*</.exec(text)?.[1];
  const isXml = xmlStart.test(text) || (element !== undefined && text.includes("</"));
  return isXml ? `it is XML, not CSV; ${xmlRecipe}` : undefined;
}

const lookalikes: readonly (readonly [start: RegExp, name: string])[] = [
  [
    /^[^\n]*\n[|: ]*-{3}[-: ]*[|+][-:|+ ]*\r?\n|^\+-[-+]*\+\r?\n/,
    "a table drawn in text, as in Markdown or by psql",
  ],
  [
    /^(?:%YAML |---\r?\n)|^(?:- )?[\w-]+:(?: [^\n]*)?\r?\n *(?:- )?[\w-]+:\s[^\n]*\n? *(?:- |[\w-]+:\s)/,
    "YAML",
  ],
  [/^\[[\w. -]+\]\r?\n[\w.-]+ *=/, "an INI or TOML file"],
  [/^BEGIN:V(?:CARD|CALENDAR)/i, "a vCard or iCalendar file"],
  [/^@relation\s/im, "an ARFF file"],
  [/^\s*\[\s*(?:\[|"[^"\n]*"\s*,|-?\d[\d.]*\s*,)/, "JSON, which jsonLines() reads"],
];

/** Returns a warning for a text that is probably in another format, though it can be read as CSV. */
export function lookalikeOf(text: string): string | undefined {
  const start = text.slice(0, 1024);
  const name = lookalikes.find(([pattern]) => pattern.test(start))?.[1];
  return name && `it seems to be ${name}, and not CSV; convert it, or use csv({ skip: 0 }) if it is CSV`;
}
