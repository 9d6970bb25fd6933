/**
 * Reads JSON files that do not have one value per line: a top-level array of records, as most programs export
 * a table, or pretty-printed values.
 *
 * The text is converted to JSON lines by replacing bytes one for one, so that all line-based code works and
 * positions are preserved. The array's brackets and commas become spaces and line ends, and line ends within
 * a value become spaces.
 */

import { FanfoldError, type InputRange } from "@fanfold/job";
import type { Rewrite, TextEncoding, Units } from "@fanfold/stores";
import { firstBytesOf, type TextInput } from "../text/text-input.js";
import { endOfString } from "../values/json-values.js";

/** How many leading bytes usually suffice to recognize a document. */
const firstBytes = 4096;
/** An array whose first line is longer than this is assumed to be the whole file. */
const firstLineBytesMax = 16 * 1024 * 1024;

/** The last file that was found to be a document. A run opens it several times, and its first line may be long. */
let latestDocument: string | undefined;

/** Whether a file is a JSON document instead of JSON lines. */
export async function isDocument(input: TextInput, range: InputRange): Promise<boolean> {
  const { path, fileBytes, modifiedMs, inode, edgesCrc } = range;
  if (edgesCrc === undefined || input.stream !== undefined) return await beginsAsDocument(input);
  const { encoding, endsInReturns } = input.form;
  const state = JSON.stringify([path, fileBytes, modifiedMs, inode, edgesCrc, encoding?.name, endsInReturns]);
  if (state !== latestDocument && !(await beginsAsDocument(input))) return false;
  latestDocument = state;
  return true;
}

async function beginsAsDocument(input: TextInput): Promise<boolean> {
  const { encoding } = input.form;
  for (let [count, seen] = [firstBytes, 0]; ;) {
    const { bytes: head, isWhole } = await firstBytesOf(input, count, seen);
    seen = head.length;
    const text = encoding?.textOf(head) ?? head.toString();
    const found = isJsonDocument(text, isWhole) ?? (seen >= firstLineBytesMax || undefined);
    if (found !== undefined) return found;
    if (seen === count) count *= 16;
  }
}

/** @throws `INPUT_ENCODING` if the encoding makes brackets indistinguishable from parts of other characters */
export function checkDocumentEncoding(path: string, encoding: TextEncoding | undefined): void {
  if (encoding === undefined || encoding.bytesPerCharacter !== undefined) return;
  const message = `${path} is multi-line JSON, in ${encoding.name}; convert it to UTF-8 first`;
  throw new FanfoldError("INPUT_ENCODING", message, { details: { path, retry: "never" } });
}

/**
 * Whether a file that begins with `text` is a JSON document; undefined if more text is needed.
 *
 * Lines that are arrays count as records. However, a file whose only line is an empty array or an array of
 * objects is a document.
 */
export function isJsonDocument(text: string, isWhole: boolean): boolean | undefined {
  const start = text.search(/[^\s\uFEFF]/);
  const first = text[start];
  if (first !== "[" && first !== "{") return start < 0 && !isWhole ? undefined : false;
  const end = endOfValue(text, start);
  if (end === "broken") return false;
  if (end === "over lines") return first === "[" || !isObject(text.slice(start).split("\n")[1]!);
  if (end === undefined) return isWhole || first === "{" ? false : undefined;
  if (first === "{" || !/^\[\s*[{\]]/.test(text.slice(start, end))) return false;
  if (text.slice(end).trim() !== "") return false;
  return isWhole ? true : undefined;
}

/**
 * Whether a line is a complete object. After a truncated first line, that shows that the file is JSON lines.
 */
function isObject(line: string): boolean {
  try {
    return line.trimStart().startsWith("{") && JSON.parse(line) !== null;
  } catch {
    return false;
  }
}

/** Matches text without brackets, line ends and escapes. The limit bounds the matcher's stack. */
const flatText = /[^"\n[\]{}]*(?:"[^"\\\n]*"[^"\n[\]{}]*){0,256}/y;

/**
 * Returns the index after the array or object at `start` if it ends on the same line; undefined if the text
 * ends first.
 */
function endOfValue(text: string, start: number): number | "over lines" | "broken" | undefined {
  let depth = 0;
  for (let at = start; at < text.length; at += 1) {
    flatText.lastIndex = at;
    flatText.test(text);
    at = flatText.lastIndex;
    const character = text[at];
    if (character === '"') {
      at = endOfString(text, at);
      if (at < 0) return undefined;
      if (text[at] === "\n") return "broken";
    } else if (character === "\n") return "over lines";
    else if (character === "[" || character === "{") depth += 1;
    else if ((character === "]" || character === "}") && --depth === 0) return at + 1;
  }
  return undefined;
}

export const code = {
  lineFeed: 10,
  blank: 32,
  quote: 34,
  comma: 44,
  open: 91,
  backslash: 92,
  close: 93,
  colon: 58,
  openBrace: 123,
  closeBrace: 125,
} as const;

/**
 * Returns the rewrite that converts a document to lines. It throws `RECORD_MALFORMED` if the file ends inside
 * a value.
 */
export function documentToLines(path: string, { bytes: width, low }: Units): Rewrite {
  const scan = newScan();
  return (bytes, isLast) => {
    const end = bytes.length - (bytes.length % width);
    if (width === 1) rewriteBytes(scan, bytes);
    else
      for (let at = low; at < end; at += width)
        if (bytes[at + 1 - 2 * low] === 0) bytes[at] = lineByte(scan, bytes[at]!);
    if (isLast && scan.depth > 0) throw cutOff(path);
    return isLast ? bytes.length : end;
  };
}

/** The bytes that `lineByte` must see inside a record. */
const isStructure = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte < code.blank || "[]{}\\".includes(String.fromCharCode(byte))),
);

function rewriteBytes(scan: DocumentScan, bytes: Buffer): void {
  const last = bytes.length - 1;
  for (let at = 0; at <= last; at += 1) {
    if (scan.depth > 1 && !scan.isEscaped) {
      // Counting quotes needs no branch, which the processor would mispredict for each string.
      let quotes = 0;
      for (let byte = bytes[at]!; at < last && isStructure[byte] === 0; byte = bytes[++at]!)
        quotes ^= ((byte ^ code.quote) - 1) >>> 31;
      if (quotes === 1) scan.isInString = !scan.isInString;
    }
    bytes[at] = lineByte(scan, bytes[at]!);
  }
}

export function newScan(): DocumentScan {
  return {
    depth: 0,
    isInArray: false,
    hasValue: false,
    hasComma: false,
    isInString: false,
    isEscaped: false,
  };
}

export interface DocumentScan {
  depth: number;
  /** Whether the outermost value is an array, whose elements are records. */
  isInArray: boolean;
  /** Whether an element has begun since the last comma, or the start of the array. */
  hasValue: boolean;
  /** Whether a comma was seen, so that an element must follow. */
  hasComma: boolean;
  isInString: boolean;
  isEscaped: boolean;
}

/**
 * Returns the replacement for one byte of the document. Invalid characters are left for the line reader to
 * reject.
 */
export function lineByte(scan: DocumentScan, byte: number): number {
  if (scan.isInString) {
    if (scan.isEscaped) scan.isEscaped = false;
    else if (byte === code.backslash) scan.isEscaped = true;
    else if (byte === code.quote) scan.isInString = false;
    return byte;
  }
  if (byte <= code.blank) return scan.depth > 0 ? code.blank : byte;
  if (byte === code.quote) scan.isInString = true;
  if (byte === code.open || byte === code.openBrace) return opened(scan, byte);
  if (byte === code.close || byte === code.closeBrace) return closed(scan, byte);
  if (byte === code.comma && scan.isInArray && scan.depth === 1 && scan.hasValue) {
    scan.hasValue = false;
    scan.hasComma = true;
    return code.lineFeed;
  }
  scan.hasValue = true;
  return byte;
}

function opened(scan: DocumentScan, byte: number): number {
  scan.depth += 1;
  const isOutermost = scan.depth === 1;
  if (!isOutermost) scan.hasValue = true;
  if (!isOutermost) return byte;
  scan.isInArray = byte === code.open;
  scan.hasValue = false;
  scan.hasComma = false;
  return scan.isInArray ? code.blank : byte;
}

function closed(scan: DocumentScan, byte: number): number {
  if (scan.depth === 0) return byte;
  scan.depth -= 1;
  const endsArray = scan.depth === 0 && scan.isInArray && byte === code.close;
  return endsArray && (scan.hasValue || !scan.hasComma) ? code.blank : byte;
}

export function cutOff(path: string): FanfoldError {
  const message = `${path} ends within a JSON value: it is truncated, or a bracket is missing`;
  return new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
}
