/**
 * Recognises tables without anything special, as most are: what is found here is what a closer look would find, at a small part of the
 * time that this takes. Folders of thousands of small files would feel it.
 */
import type { CsvReaderSpec } from "@fanfold/job";
import { ColumnNames } from "../columns/column-names.js";
import type { CsvDialect } from "./csv-dialect.js";
import { areOfOneRule } from "./csv-header.js";
import { type CsvSample, sampleChars } from "./csv-separator.js";

/** A name that is no date or number, and has no blanks around it. */
const name = /^[\p{L}_](?:.*\S)?$/u;
const [lineFeed, blank] = [10, 32];

interface Header {
  readonly line: string;
  readonly separator: string;
  readonly columns: ColumnNames;
}

/** The latest one: files of one folder mostly have the same. */
let latest: Header | undefined;

/** Undefined for a file that must be looked at more closely. */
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

/** Whether names come again below them, or are written as the cells of the first row are. */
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

/** Whether there are rows from `start` on, the first of them not empty, and each has so many cells. The last may be cut off. */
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
