/**
 * JSON that is not a value a line: an array around the records, as most programs save a table, or values over several lines.
 *
 * It becomes a value a line by replacing bytes one for one, so that all that is known of lines holds for it, positions
 * included: what is around and between the elements of an array becomes blanks and line ends, and line ends within a value
 * become blanks.
 */

import { FanfoldError } from "@fanfold/job";
import type { Rewrite } from "../../bytes/rewritten-bytes.js";
import type { TextEncoding, Units } from "../../bytes/text-encoding.js";
import { endOfString } from "../columns/json-values.js";

/** First bytes that usually show it. */
const firstBytes = 4096;
/** An array whose first line is longer is taken for the only one of its file. */
const firstLineBytesMax = 16 * 1024 * 1024;

/**
 * Whether a file is such JSON. `peek` gives its first bytes.
 *
 * @throws `INPUT_ENCODING` where brackets cannot be told from parts of other characters.
 */
export async function isDocument(
  path: string,
  peek: (bytes: number) => Buffer | Promise<Buffer>,
  encoding: TextEncoding | undefined,
): Promise<boolean> {
  for (let count = firstBytes; ; count *= 16) {
    const head = await peek(count);
    const text = encoding === undefined ? head.toString() : encoding.textOf(head);
    const found = isJsonDocument(text, head.length < count) ?? (count >= firstLineBytesMax || undefined);
    if (found === true && encoding !== undefined && encoding.bytesPerCharacter === undefined) {
      const message = `${path} is multi-line JSON, in ${encoding.name}; convert it to UTF-8 first`;
      throw new FanfoldError("INPUT_ENCODING", message, { details: { path, retry: "never" } });
    }
    if (found !== undefined) return found;
  }
}

/**
 * Whether a file that begins with `text` is such JSON; undefined where more of it must be known.
 *
 * Lines that are arrays are records as they are. One line alone that is an array of objects, or an empty one, is a saved table, though.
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

/** A complete object in a line of its own, behind one that is cut off, is a record. */
function isObject(line: string): boolean {
  try {
    return line.trimStart().startsWith("{") && JSON.parse(line) !== null;
  } catch {
    return false;
  }
}

/** Behind the array or object at `start`, if it ends in its line; undefined if the text ends before. */
function endOfValue(text: string, start: number): number | "over lines" | "broken" | undefined {
  let depth = 0;
  for (let at = start; at < text.length; at += 1) {
    const character = text[at]!;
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

const code = { lineFeed: 10, blank: 32, quote: 34, comma: 44, open: 91, backslash: 92, close: 93 } as const;
const [openBrace, closeBrace] = [123, 125];

/** @throws in use: `RECORD_MALFORMED` where the file ends within a value. */
export function documentToLines(path: string, { bytes: width, low }: Units): Rewrite {
  const scan = {
    depth: 0,
    isInArray: false,
    hasValue: false,
    hasComma: false,
    isInString: false,
    isEscaped: false,
  };
  return (bytes, isLast) => {
    const end = bytes.length - (bytes.length % width);
    for (let at = low; at < end; at += width) {
      if (width === 1 || bytes[at + 1 - 2 * low] === 0) bytes[at] = lineByte(scan, bytes[at]!);
    }
    if (isLast && scan.depth > 0) throw cutOff(path);
    return isLast ? bytes.length : end;
  };
}

interface DocumentScan {
  depth: number;
  /** Whether the outermost value is an array, whose elements are records. */
  isInArray: boolean;
  /** Whether an element has begun since the last comma, or the start of the array. */
  hasValue: boolean;
  /** Whether there was a comma, behind which an element must follow. */
  hasComma: boolean;
  isInString: boolean;
  isEscaped: boolean;
}

/** What stands for a character when each record has a line. What may not be there is left for the records' reader to refuse. */
function lineByte(scan: DocumentScan, byte: number): number {
  if (scan.isInString) {
    if (scan.isEscaped) scan.isEscaped = false;
    else if (byte === code.backslash) scan.isEscaped = true;
    else if (byte === code.quote) scan.isInString = false;
    return byte;
  }
  if (byte <= code.blank) return scan.depth > 0 ? code.blank : byte;
  if (byte === code.quote) scan.isInString = true;
  if (byte === code.open || byte === openBrace) return opened(scan, byte);
  if (byte === code.close || byte === closeBrace) return closed(scan, byte);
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

function cutOff(path: string): FanfoldError {
  const message = `${path} ends within a JSON value: it is truncated, or a bracket is missing`;
  return new FanfoldError("RECORD_MALFORMED", message, { details: { path, retry: "never" } });
}
