/**
 * A fast path that recognises ordinary tables. It gives the same dialect as the full detection in a fraction
 * of the time, which matters for folders with thousands of small files.
 */
import type { CsvReaderSpec } from "@fanfold/job";
import { ColumnNames } from "../columns/column-names.js";
import { areOfOneRule } from "../columns/table-header.js";
import type { CsvDialect } from "./csv-rows.js";
import { type CsvSample, sampleChars } from "./csv-separator.js";

/** Matches a column name that is not a date or number, and has no surrounding spaces. */
const name = /^[\p{L}_](?:.*\S)?$/u;
const [lineFeed, blank] = [10, 32];

interface Header {
  readonly line: string;
  readonly separator: string;
  readonly columns: ColumnNames;
}

/** The last header seen. Files in one folder usually share it. */
let latest: Header | undefined;

/** Returns the dialect of an ordinary file; undefined if the file needs the full detection. */
export function usualDialect({ text }: CsvSample, spec: CsvReaderSpec): CsvDialect | undefined {
  const { delimiter, fill = false, header, skip, comment, quote = '"', escape: escaping } = spec;
  const isTold = Array.isArray(header) || (skip ?? comment ?? escaping) !== undefined || quote !== '"';
  const end = text.indexOf("\n");
  if (
    isTold ||
    spec.unquotedEscapes === true ||
    text.startsWith("---", end + 1) ||
    text.indexOf("\n", end + 1) <= end ||
    text.includes('"')
  )
    return undefined;
  const line = text.slice(0, text[end - 1] === "\r" ? end - 1 : end);
  const found = latest?.line === line ? latest : headerOf(line);
  if (found === undefined) return undefined;
  latest = found;
  const { separator, columns } = found;
  if ((delimiter ?? separator) !== separator) return undefined;
  if (mayBeData(columns.names, text.slice(end, sampleChars), separator)) return undefined;
  if (!hasRows(text, end + 1, separator, columns.names.length)) return undefined;
  const style = { delimiter: separator, quote, hasBackslashes: false, comment: null, hasBlanks: false };
  return { style, columns, fills: fill, dataAt: end + 1, headerLine: 1, headerText: line, hasData: true };
}

function headerOf(line: string): Header | undefined {
  const [separator, other] = new Set(line.match(/[,;\t|]/g));
  if (separator === undefined || other !== undefined) return undefined;
  const names = line.split(separator);
  if (!names.every((each) => name.test(each))) return undefined;
  return { line, separator, columns: ColumnNames.ofHeader(names) };
}

/**
 * Whether the header may really be data: its names recur in the rows, or follow the same pattern as the first
 * row's cells.
 */
function mayBeData(names: readonly string[], rows: string, separator: string): boolean {
  const isEdge = (character: string): boolean => character === separator || "\r\n".includes(character);
  const comesAgain = (name: string): boolean => {
    for (let at = rows.indexOf(name); at >= 0; at = rows.indexOf(name, at + 1)) {
      if (isEdge(rows.charAt(at - 1)) && isEdge(rows.charAt(at + name.length))) return true;
    }
    return false;
  };
  const cells = rows.slice(1).split("\n", 1)[0]!.replace(/\r$/, "").split(separator);
  return names.some((name, index) => comesAgain(name) || areOfOneRule(name, cells[index] ?? ""));
}

/**
 * Whether rows follow `start`, the first is not empty, and each has `width` cells. The last row may be
 * truncated.
 */
function hasRows(text: string, start: number, separator: string, width: number): boolean {
  const code = separator.charCodeAt(0);
  if (start === text.length || text.charCodeAt(start) <= blank || text.charCodeAt(start) === code)
    return false;
  let cells = 1;
  for (let at = start; at < text.length; at += 1) {
    const found = text.charCodeAt(at);
    if (found === code) cells += 1;
    else if (found === lineFeed) {
      if (cells !== width) return false;
      cells = 1;
    }
  }
  return cells <= width;
}
