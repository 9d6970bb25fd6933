/** Reads the words of lines, which are separated by whitespace or matched by a regular expression. */

import type { ReaderSpec } from "@fanfold/job";
import {
  type NumberedWords,
  type RecordBatch,
  type RecordBlock,
  type TextNumberer,
  WordClass,
} from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import { type BlockFormat, blockBatch, type MadeRecords, type ReadSession } from "../text/block-batch.js";
import { TextBlock } from "../text/text-block.js";
import { type BlockContext, linesOf } from "../text/text-lines.js";
import { wordCheck } from "./word-warnings.js";

export type WordsSpec = Extract<ReaderSpec, { kind: "words" }>;

/** The default pattern: a run of anything but the six ASCII whitespace characters. */
const betweenBlanks = { source: "[^ \\t\\n\\v\\f\\r]+", flags: "" };
/**
 * Caches the character class that kernels can use in place of a pattern, so that it is not derived for each
 * split.
 */
const classes = new WeakMap<object, WordClass | undefined>();

type WordParser = (block: LineBlock, context: BlockContext) => RecordBatch;

/** @throws in the parser: `INPUT_ENCODING`, `RECORD_TOO_LARGE`. */
export function wordParser(spec: WordsSpec, session: ReadSession): WordParser {
  const { source, flags } = spec.pattern ?? betweenBlanks;
  const expression = new RegExp(source, `${flags}g`);
  const parse = uncheckedParser(spec, expression, session);
  const check = wordCheck(spec.pattern === undefined ? undefined : expression);
  return (block, context) => {
    // Parse first, so that a block in the wrong encoding fails without a misleading warning.
    const batch = parse(block, context);
    check(block, context);
    return batch;
  };
}

function uncheckedParser({ pattern }: WordsSpec, expression: RegExp, session: ReadSession): WordParser {
  const characters = pattern === undefined ? undefined : classOf(pattern);
  const isClass = pattern === undefined || characters !== undefined;
  const batchOf = isClass && "\r\n".match(expression) === null ? textBatch : lineBatch;
  const fallback = (block: LineBlock, context: BlockContext): RecordBatch =>
    batchOf(expression, block, context);
  if (!isClass) return fallback;
  const repetition = new Repetition();
  const format: BlockFormat = {
    layout: { kind: "words", characters },
    fallback,
    make: (block, numberer) => {
      const known = numberer.texts.length;
      const made = numberedWords(block, numberer, characters);
      repetition.note(numberer.texts.length - known, made.starts.length);
      return made;
    },
  };
  return (block, context) =>
    repetition.isRare() ? fallback(block, context) : blockBatch(format, block, context, session);
}

/**
 * Decides whether words are worth interning, which costs more than it saves if most occur only once. After a
 * block of mostly new words, the JavaScript parser reads the next one without interning. The number of such
 * blocks doubles each time this repeats.
 */
class Repetition {
  #passed = 0;
  #toPass = 0;

  /** Records that `fresh` of a block's `words` words were new. */
  note(fresh: number, words: number): void {
    const isRare = fresh > words * freshShareMax;
    this.#toPass = isRare ? Math.min(2 * this.#toPass + 1, passedMax) : 0;
    this.#passed = 0;
  }

  /** Whether the next block should be read without interning, because its words are unlikely to repeat. */
  isRare(): boolean {
    this.#passed += 1;
    return this.#passed <= this.#toPass;
  }
}

/**
 * The fraction of new words above which interning is skipped. In natural language with a vocabulary of
 * 300,000, half of the first block's words are new.
 */
const freshShareMax = 0.8;
const passedMax = 63;

function classOf(pattern: { readonly source: string; readonly flags: string }): WordClass | undefined {
  return classes.getOrInsertComputed(pattern, () => WordClass.of(pattern));
}

function numberedWords(
  block: RecordBlock,
  numberer: TextNumberer,
  characters: WordClass | undefined,
): MadeRecords {
  const wordsFrom = (start: number): NumberedWords =>
    numberer.words(block.bytes, start, block.end, characters);
  const first = wordsFrom(block.start);
  // Use the kernel's positions directly only if the block has no byte order mark, which would shift them.
  if (first.end >= block.end && block.start === 0) return { starts: first.starts, numbered: first };
  return joined(block, first, wordsFrom);
}

/**
 * Reads a block during which the table of interned words was restarted. The words' numbers are then
 * inconsistent, so the words are returned as strings.
 */
function joined(
  block: RecordBlock,
  first: NumberedWords,
  wordsFrom: (start: number) => NumberedWords,
): MadeRecords {
  const records: string[] = [];
  const starts: number[] = [];
  let part = first;
  let from = block.start;
  for (;;) {
    for (const number of part.numbers) records.push(part.texts[number]!);
    for (const start of part.starts) starts.push(from + start);
    if (part.end >= block.end) break;
    from = part.end;
    part = wordsFrom(from);
  }
  return { records, starts };
}

/**
 * Like `lineBatch`, for patterns that never match a line end. The text is split into lines only if a word's
 * position is requested.
 */
function textBatch(pattern: RegExp, block: LineBlock, context: BlockContext): RecordBatch {
  if (block.length > context.recordBytesMax) return lineBatch(pattern, block, context);
  const { path, inputBytes } = context;
  const { text } = new TextBlock(path, block, context.decoding);
  let byLine: RecordBatch | undefined;
  const offsetOf = (index: number): number => {
    byLine ??= lineBatch(pattern, block, context);
    return byLine.offsetOf(index);
  };
  return { path, records: text.match(pattern) ?? [], offsetOf, inputBytes };
}

function lineBatch(pattern: RegExp, block: LineBlock, context: BlockContext): RecordBatch {
  const { lines, offsetOf } = linesOf(block, context);
  const records: string[] = [];
  /** How many records there are up to the end of each line. */
  const ends: number[] = [];
  for (const line of lines) {
    for (const word of line.match(pattern) ?? []) if (word !== "") records.push(word);
    ends.push(records.length);
  }
  /** Cache the last line that was asked about, because offsets are usually requested in order. */
  let known = { line: 0, first: 0, starts: [] as readonly number[] };
  const offset = (index: number): number => {
    if (index < known.first || index >= known.first + known.starts.length) {
      let line = index < known.first ? 0 : known.line;
      while (index >= ends[line]!) line += 1;
      known = { line, first: ends[line - 1] ?? 0, starts: startsOf(pattern, lines[line]!) };
    }
    // If invalid bytes were replaced, this is only an approximate position within the line.
    return offsetOf(known.line) + known.starts[index - known.first]!;
  };
  return { path: context.path, records, offsetOf: offset, inputBytes: context.inputBytes };
}

/** Returns the byte offset of each word in a line. */
function startsOf(pattern: RegExp, line: string): number[] {
  const starts: number[] = [];
  let at = 0;
  let bytes = 0;
  for (const match of line.matchAll(pattern)) {
    if (match[0] === "") continue;
    bytes += Buffer.byteLength(line.slice(at, match.index));
    at = match.index;
    starts.push(bytes);
  }
  return starts;
}
