/** Splits lines at a delimiter, without quoting, into a tuple of the selected fields. */

import { FanfoldError } from "@fanfold/job";
import type { FieldLayout, RecordBatch } from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import { quotedStart } from "../quoted-start.js";
import { type BlockFormat, blockBatch, type ReadSession } from "../text/block-batch.js";
import { ColumnRecords } from "../text/column-records.js";
import { type BlockContext, linesOf } from "../text/text-lines.js";
import { totalsRow } from "../text/totals-row.js";

export interface SplitFieldsSpec {
  readonly delimiter: string;
  readonly fields: readonly number[];
  readonly hasEscapes?: boolean;
}

/** @throws in the parser: `RECORD_MALFORMED`, `INPUT_ENCODING`, `RECORD_TOO_LARGE`. */
export function splitFieldsParser(
  spec: SplitFieldsSpec,
  session: ReadSession,
): (block: LineBlock, context: BlockContext) => RecordBatch {
  const fallback = (block: LineBlock, context: BlockContext): RecordBatch => splitBatch(spec, block, context);
  // The WebAssembly kernel cannot put one field into two columns, so JavaScript parses such lines.
  if (new Set(spec.fields).size < spec.fields.length) return fallback;
  const layout = layoutOf(spec);
  const columns = new ColumnRecords(layout, "tuple");
  const format: BlockFormat = {
    layout,
    fallback,
    make: (block, numberer) => columns.read(block, numberer),
  };
  return (block, context) => {
    if (spec.hasEscapes !== true) lookForEscapes(spec, block, context);
    if (block.offset === 0) lookForQuotes(spec, block, context);
    if (block.offset === 0 || block.isLast) lookForOtherRows(spec, block, context);
    return spec.hasEscapes === true && block.bytes.subarray(0, block.length).includes(backslash)
      ? fallback(block, context)
      : blockBatch(format, block, context, session);
  };
}

/**
 * Warns if a file looks like the output of `tsv()` and contains escapes. Otherwise each job in a chain would
 * double its backslashes.
 */
function lookForEscapes(
  { delimiter }: SplitFieldsSpec,
  { bytes, length }: LineBlock,
  { path, warn }: BlockContext,
): void {
  if (delimiter !== "\t" || !ownOutput.test(path)) return;
  const at = bytes.subarray(0, length).indexOf(backslash);
  if (at < 0 || !/\\[tnr\\]/.test(bytes.toString("latin1", at, length))) return;
  const advice = "use splitFields({ …, escapes: true }) to get the values that were written";
  warn?.({
    code: "FORMAT_AMBIGUOUS",
    topic: "escapes",
    text: `${path} seems to be an output of tsv(), and its escapes such as \\\\ and \\t are read literally; ${advice}`,
  });
}

/** Warns of a file whose first line has all its fields in quotes, as spreadsheets write them. */
function lookForQuotes(
  { delimiter }: SplitFieldsSpec,
  { bytes, length }: LineBlock,
  context: BlockContext,
): void {
  if (bytes[0] !== quote) return;
  const end = bytes.subarray(0, length).indexOf(lineFeed);
  const fields = bytes
    .toString("utf8", 0, end < 0 ? length : end)
    .trimEnd()
    .split(delimiter);
  if (fields.length < 2 || !fields.every((field) => /^".*"$/.test(field))) return;
  const advice = `csv({ delimiter: ${JSON.stringify(delimiter)} }) removes the quotes`;
  context.warn?.({
    code: "FORMAT_AMBIGUOUS",
    topic: "quotes",
    text: `${context.path} has its fields in quotes, which are kept in the values; ${advice}`,
  });
}

/**
 * Warns about rows that are not data: a row of totals, and the empty rows that spreadsheets write below a
 * title or a table.
 */
function lookForOtherRows(
  { delimiter }: SplitFieldsSpec,
  block: LineBlock,
  { path, warn }: BlockContext,
): void {
  const { bytes, length, isLast } = block;
  const totals = isLast ? totalsRow(block, delimiter) : undefined;
  if (totals !== undefined) warn?.({ code: "ROW_NOT_DATA", topic: "totals", text: `${path}: ${totals}` });
  const hasEmptyRow = (start: number): boolean => {
    const text = bytes.toString("utf8", start, Math.min(length, start + edgeBytes));
    const [, ...rests] = text.split(`\n${delimiter}${delimiter}`);
    return rests.some((rest) => /^\r?\n/.test(rest.replaceAll(delimiter, "")));
  };
  if (ownOutput.test(path)) return;
  if (!hasEmptyRow(0) && !(length > edgeBytes && hasEmptyRow(length - edgeBytes))) return;
  const advice = "for a spreadsheet's table use csv(), which skips empty rows and a title above the header";
  warn?.({
    code: "ROW_NOT_DATA",
    topic: "empty",
    text: `${path} has lines that contain only delimiters, which are read as records; ${advice}`,
  });
}

/** Matches the name of a file of `tsv()`. All its lines are rows. */
const ownOutput = /-\d{5,}\.tsv$/;
/** How many bytes are searched at each end of a block. This covers a title or an empty row. */
const edgeBytes = 1024;
const [lineFeed, quote] = [10, 34];

const backslash = 92;
/** Matches the escapes that `tsv()` writes for tabs, line ends and backslashes. */
const escaped = /\\[tnr\\]/g;
const characters: Readonly<Record<string, string>> = { "\\t": "\t", "\\n": "\n", "\\r": "\r", "\\\\": "\\" };

function layoutOf(spec: SplitFieldsSpec): FieldLayout {
  const columns = new Array<number>(Math.max(...spec.fields) + 1).fill(-1);
  for (const [column, field] of spec.fields.entries()) columns[field] = column;
  return {
    kind: "delimited",
    fields: spec.fields.map((_, index) => ({ name: String(index), type: "string", isOptional: false })),
    delimiter: spec.delimiter,
    columns,
    rowFields: 0,
    rowFieldsMin: 0,
    isMultiline: false,
  };
}

function splitBatch(spec: SplitFieldsSpec, block: LineBlock, context: BlockContext): RecordBatch {
  const { path, inputBytes } = context;
  const { lines, offsetOf } = linesOf(block, context);
  const records: string[][] = [];
  const lineOfRecord: number[] = [];
  for (const [index, line] of lines.entries()) {
    const texts = spec.hasEscapes === true ? escapedFields(line, spec.delimiter) : line.split(spec.delimiter);
    if (spec.hasEscapes === true && endsInEscape(line)) throw brokenLine(path, offsetOf(index));
    const missing = spec.fields.find((field) => field >= texts.length);
    if (missing === undefined) {
      records.push(spec.fields.map((field) => textOf(texts[field]!, spec)));
      lineOfRecord.push(index);
    } else if (line.trim() !== "") {
      const offset = offsetOf(index);
      const message = `the line at ${path} byte ${offset} ${lackOf(line, texts.length, missing)}`;
      throw new FanfoldError("RECORD_MALFORMED", message, { details: { path, offset } });
    }
  }
  return { path, records, offsetOf: (index) => offsetOf(lineOfRecord[index]!), inputBytes };
}

/** Splits a line in which a backslash escapes the delimiter, as MySQL writes it. */
function escapedFields(line: string, delimiter: string): string[] {
  const parts = line.split(delimiter);
  if (!line.includes(`\\${delimiter}`)) return parts;
  const fields: string[] = [];
  let open = "";
  for (const part of parts) {
    const field = open + part;
    const isOpen = endsInEscape(field);
    if (!isOpen) fields.push(field);
    open = isOpen ? field.slice(0, -1) + delimiter : "";
  }
  return open === "" ? fields : [...fields, open];
}

/** Whether a text ends in a backslash that is not itself escaped. */
function endsInEscape(text: string): boolean {
  return text.endsWith("\\") && /\\*$/.exec(text)![0].length % 2 === 1;
}

function brokenLine(path: string, offset: number): FanfoldError {
  const message = `the line at ${path} byte ${offset} ends in a backslash, as MySQL writes a line break in a field; export with FIELDS ENCLOSED BY '"', and read with csv({ escape: "\\\\" })`;
  return new FanfoldError("RECORD_MALFORMED", message, { details: { path, offset } });
}

function lackOf(line: string, found: number, missing: number): string {
  const count = found === 1 ? "1 field" : `${found} fields`;
  const lack = `has ${count}, so there is no field ${missing}, counted from 0: ${quotedStart(line)}`;
  const other = found > 1 ? undefined : otherDelimiters.find((each) => line.split(each).length > missing);
  if (other === undefined) return lack;
  const shown = JSON.stringify(other);
  return `${lack}; if ${shown} is the delimiter, use splitFields({ …, delimiter: ${shown} })`;
}

const otherDelimiters: readonly string[] = ["\t", ";", ",", "|", " "];

function textOf(text: string, { hasEscapes = false }: SplitFieldsSpec): string {
  return hasEscapes ? text.replace(escaped, (pair) => characters[pair]!) : text;
}
