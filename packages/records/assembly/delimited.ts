/**
 * Scans delimited lines and CSV rows into columns. A line that is malformed, or continues past the text, is
 * left to the caller. The caller puts a line feed and some zeros after the text. Doubled quotes are unescaped
 * in place.
 */
import { beginFields, fieldsRead, hasLineEnded, plainEnd, putCell, readPlainLines, readUsual } from "./delimited-fields";
import { firstNamed, nameCount } from "./header-names";

let stoppedAt: usize = 0;
let needsFallback: bool = false;

export function delimitedStop(): usize {
  return stoppedAt;
}

/** Whether the last call stopped at a line that it cannot read. */
export function delimitedNeedsFallback(): bool {
  return needsFallback;
}

/** Later fields are ignored. */
let fieldsLookedAt: u32 = 0;
/**
 * The maximum number of fields in a CSV row. With 0, a line may have any number, but must have all declared
 * fields.
 */
let rowFields: u32 = 0;
/** The minimum number of fields in a row. Missing fields are empty. */
let rowFieldsMin: u32 = 0;
let delimiter: u32 = 9;
/** A line feed where quoted fields may hold none, else the quote. */
let quotedEndByte: u32 = 34;

export function useDelimited(
  columns: usize,
  fields: u32,
  row: u32,
  rowMin: u32,
  byte: u32,
  isMultiline: bool,
  known: usize,
): void {
  fieldsLookedAt = fields;
  rowFields = row;
  rowFieldsMin = rowMin;
  delimiter = byte;
  quotedEndByte = isMultiline ? quote : 10;
  beginFields(known, columns, fields, byte, row > 0, quotedEndByte);
}

/** The prefix of comment lines, if any. */
let commentAt: usize = 0;
let commentLength: u32 = 0;

export function useComments(at: usize, length: u32): void {
  commentAt = at;
  commentLength = length;
}

/** After this many lines that are not plain, the scan stops trying `readPlainLines`. */
const plainTries: u32 = 16;

/** Scans at most `most` lines of `[from, to)`, and returns their number. Their addresses go to `starts`. */
export function scanDelimited(from: usize, to: usize, starts: usize, most: u32): u32 {
  let p = from;
  let records: u32 = 0;
  needsFallback = false;
  const isWhole = fieldsLookedAt >= max<u32>(rowFieldsMin, 1) && (rowFields == 0 || fieldsLookedAt <= rowFields);
  let triesLeft = isWhole && commentLength == 0 ? plainTries : 0;
  while (p < to && records < most) {
    if (triesLeft > 0) {
      triesLeft -= 1;
      const before = records;
      records = readPlainLines(p, to, starts, records, most);
      p = plainEnd;
      // Afterwards, so that the loop over plain lines stays free of calls; it changes no text.
      const named = nameCount > 0 ? firstNamed(before, records) : records;
      if (named < records) p = load<u32>(starts + ((named as usize) << 2));
      records = named;
      if (p >= to || records >= most) break;
    }
    const first = load<u8>(p) as u32;
    if (rowFields > 0 && (first <= 32 || first == delimiter)) {
      // The line feed after the text is the caller's.
      if (first == 10 || (load<u16>(p) == 0x0a0d && p + 1 < to)) {
        p += first == 10 ? 1 : 2;
        continue;
      }
      if (isBlankLine(p)) {
        needsFallback = true;
        break;
      }
    }
    if (commentLength > 0 && memory.compare(p, commentAt, commentLength) == 0) {
      p = lineEnd(p) + 1;
      continue;
    }
    const next = readLine(p, to, records);
    if (next == 0 || (nameCount > 0 && firstNamed(records, records + 1) == records)) {
      needsFallback = true;
      break;
    }
    store<u32>(starts + ((records as usize) << 2), p as u32);
    records += 1;
    p = next;
  }
  stoppedAt = min<usize>(p, to);
  return records;
}

/** Whether a line holds nothing but delimiters and blanks, as an empty row of a spreadsheet does. */
function isBlankLine(at: usize): bool {
  let p = at;
  while (load<u8>(p) == delimiter || load<u8>(p) == 32) p += 1;
  return load<u8>(p) == 10 || load<u16>(p) == 0x0a0d;
}

function readLine(at: usize, to: usize, record: u32): usize {
  const isCsv = rowFields > 0;
  let p = readUsual(at, record);
  let field = fieldsRead;
  while (!hasLineEnded) {
    const isWanted = field < fieldsLookedAt;
    let start = p;
    let end: usize;
    let valueEnd: usize;
    if (isCsv && load<u8>(p) == quote) {
      start += 1;
      end = quotedEnd(start, to);
      if (end == 0) return 0;
      valueEnd = quotedTextEnd;
    } else {
      end = isWanted || isCsv ? fieldEnd(p) : lineEnd(p);
      valueEnd = end;
      if (load<u8>(end) == 10 && end > p && load<u8>(end - 1) == 13) {
        // A carriage return is data unless the text's own line feed follows it.
        if (end >= to) return 0;
        valueEnd -= 1;
      }
    }
    if (isWanted && !putCell(start, valueEnd, field, record)) return 0;
    field += 1;
    p = end + 1;
    if (load<u8>(end) == 10) break;
  }
  if (isCsv && field > rowFields) return 0;
  if (field < rowFieldsMin) return 0;
  while (field < fieldsLookedAt) {
    if (!isCsv || !putCell(p, p, field, record)) return 0;
    field += 1;
  }
  return p;
}

const quote: u32 = 34;
/**
 * The end of the last quoted field's unescaped text. It lies before the closing quote if the field had
 * doubled quotes.
 */
let quotedTextEnd: usize = 0;

/**
 * Returns the address of the delimiter or line feed after the quoted field whose text starts at `at`; 0 if
 * something else follows it.
 */
function quotedEnd(at: usize, to: usize): usize {
  let p = nextQuote(at, to);
  if (p < to && load<u8>(p) != quote) return 0;
  quotedTextEnd = p;
  while (p < to && load<u8>(p, 1) == quote) {
    const next = nextQuote(p + 2, to);
    if (next >= to || load<u8>(next) != quote) return 0;
    // Keep one of the two quotes, and the text up to the next one.
    const length = next - p - 1;
    memory.copy(quotedTextEnd, p + 1, length);
    quotedTextEnd += length;
    p = next;
  }
  if (p >= to) return 0;
  p += 1;
  if (load<u16>(p) == 0x0a0d && p + 1 < to) p += 1;
  return load<u8>(p) == delimiter || load<u8>(p) == 10 ? p : 0;
}

/**
 * Returns the address of the next quote or forbidden line feed, or an address from `to` on if there is none.
 */
// @ts-ignore: decorator
@inline
function nextQuote(at: usize, to: usize): usize {
  let p = at;
  while (p < to) {
    const bytes = v128.load(p);
    const quotes = i8x16.bitmask(
      v128.or(i8x16.eq(bytes, i8x16.splat(34)), i8x16.eq(bytes, i8x16.splat(quotedEndByte as i8))),
    );
    if (quotes != 0) return p + ctz<i32>(quotes);
    p += 16;
  }
  return p;
}

// @ts-ignore: decorator
@inline
function fieldEnd(at: usize): usize {
  let p = at;
  while (true) {
    const bytes = v128.load(p);
    const ends = i8x16.bitmask(
      v128.or(i8x16.eq(bytes, i8x16.splat(delimiter as i8)), i8x16.eq(bytes, i8x16.splat(10))),
    );
    if (ends != 0) return p + ctz<i32>(ends);
    p += 16;
  }
}

// @ts-ignore: decorator
@inline
function lineEnd(at: usize): usize {
  let p = at;
  while (true) {
    const ends = i8x16.bitmask(i8x16.eq(v128.load(p), i8x16.splat(10)));
    if (ends != 0) return p + ctz<i32>(ends);
    p += 16;
  }
}
