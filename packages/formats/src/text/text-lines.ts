/** Splits a text block into lines. A line ends in `\n` or `\r\n`; a `\r` anywhere else is data. */
import type { Warn } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { type LineBlock, recordTooLarge } from "@fanfold/stores";
import type { TextRules } from "./encoding-error.js";
import { TextBlock } from "./text-block.js";

/** The context that the parsers of line-based formats get with each block. */
export interface BlockContext {
  readonly path: string;
  readonly decoding: TextRules;
  readonly recordBytesMax: number;
  /** Warns about something that may be misread, once per topic. */
  readonly warn?: Warn;
  readonly inputBytes: number;
}

/** Lines of a block, and where each starts. */
export interface Lines {
  readonly lines: string[];
  readonly offsetOf: (index: number) => number;
}

/** A batch of lines. */
export function textLineBatch(block: LineBlock, context: BlockContext): RecordBatch {
  const { lines, offsetOf } = linesOf(block, context);
  return { path: context.path, records: lines, offsetOf, inputBytes: context.inputBytes };
}

/** @throws `INPUT_ENCODING`, `RECORD_TOO_LARGE`. */
export function linesOf(block: LineBlock, context: BlockContext): Lines {
  const text = new TextBlock(context.path, block, context.decoding);
  const lines = splitLines(text.text);
  const offsetOf = (index: number): number => text.offsetOfLine(index);
  if (block.length > context.recordBytesMax) checkLengths(lines, offsetOf, context);
  return { lines, offsetOf };
}

function splitLines(text: string): string[] {
  if (text.length === 0) return [];
  const lines = text.split("\n");
  if (lines[lines.length - 1] === "") lines.pop();
  if (text.includes("\r")) stripCarriageReturns(lines, text.endsWith("\n"));
  return lines;
}

/** Removes the `\r` of each `\r\n`. The last line keeps it unless the text ends in `\n`. */
function stripCarriageReturns(lines: string[], isLastEnded: boolean): void {
  const ended = isLastEnded ? lines.length : lines.length - 1;
  for (let i = 0; i < ended; i += 1) {
    const line = lines[i]!;
    if (line.charCodeAt(line.length - 1) === 13) lines[i] = line.slice(0, -1);
  }
}

/** Rejects lines over the size limit. Only a block that exceeds the limit needs this check. */
function checkLengths(
  lines: readonly string[],
  offsetOf: (index: number) => number,
  context: BlockContext,
): void {
  const { path, recordBytesMax: limit } = context;
  for (const [index, line] of lines.entries()) {
    if (Buffer.byteLength(line) > limit) throw recordTooLarge(path, offsetOf(index), limit);
  }
}
