/** Reads a range of a text file in blocks of whole lines. A text format says only how a block becomes records. */

import type { ReaderSpec } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import type { LineBlock, TextForm } from "@fanfold/stores";
import { blockBytesDefault, LineBlocks, recordTooLarge, textHeadBytes } from "@fanfold/stores";
import type { FormatReader, ReadContext } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { nextBlockBytes, type ReadSession } from "./block-batch.js";
import { skippingMalformed } from "./malformed.js";
import type { TextInput } from "./text-input.js";
import {
  batchesOf,
  beginningBlock,
  firstByteOf,
  firstBytesOf,
  plainInputOf,
  rulesOf,
  unitsOf,
  utf8Batch,
} from "./text-input.js";
import type { BlockContext } from "./text-lines.js";
export type BatchParser = (block: LineBlock, context: BlockContext) => RecordBatch;
export type FileContext = Omit<BlockContext, "inputBytes">;

/** Makes records of blocks. */
export interface BlockRecords {
  readonly batch: BatchParser;
  /**
   * Receives the beginning of the file, whichever range is read. Returns the earliest position of a record,
   * or undefined if more of the beginning is needed.
   */
  begin?(beginning: LineBlock, context: FileContext): number | undefined;
  /** Loads what `batch` needs for a block. */
  prepare?(block: LineBlock, path: string, form: TextForm): Promise<void> | undefined;
  /** Whether a record may have several lines. Ranges are then cut exactly between records. */
  readonly spansLines?: boolean;
}

/**
 * Returns the `BlockRecords` of a format whose records never span lines, so that a malformed line can be
 * skipped.
 */
export function lineRecords(parse: BatchParser, { skipsMalformed }: ReadSession): BlockRecords {
  return { batch: skipsMalformed ? skippingMalformed(parse) : parse };
}

/** The parts of reading that differ between text formats. */
export interface TextParsing<Spec> {
  records(spec: Spec, session: ReadSession, input: OpenInput): BlockRecords;
  /** Opens the input as text. Default: with the file's own lines. */
  open?(input: OpenInput, spec: Spec): Promise<TextInput>;
}

export function textReader<Spec extends ReaderSpec>(parsing: TextParsing<Spec>): FormatReader<Spec> {
  return { read: (spec, input, context) => textBatches(parsing, spec, input, context) };
}

async function* textBatches<Spec extends ReaderSpec>(
  parsing: TextParsing<Spec>,
  spec: Spec,
  input: OpenInput,
  { session, blockBytes = blockBytesDefault, recordBytesMax, warn }: ReadContext,
): AsyncGenerator<RecordBatch, void, undefined> {
  const { file, stream } = input;
  const { path, end, fileBytes } = file.range;
  const text = await (parsing.open ?? plainInputOf)(input, spec);
  const { form, isDocument = false } = text;
  const context = { path, decoding: rulesOf(spec, form), recordBytesMax, warn };
  const records = parsing.records(spec, session, input);
  const first = await showBeginning(text, records, context);
  const isWithin = file.range.start > first;
  const start = isWithin ? firstByteOf(file.range, form) : first;
  if (isDocument && file.range.start > 0) return;
  const isWhole = input.isCompressed || isDocument || (records.spansLines === true && end === fileBytes);
  if (!isWhole && start > 0 && start >= end) return;
  const blocks = new LineBlocks(text.bytes, blockBytes, {
    path,
    start,
    end: isWhole ? Number.POSITIVE_INFINITY : end,
    recordBytesMax,
    units: unitsOf(form),
    hasGrown: () => file.hasGrown(),
    isQuiet: stream && (() => stream.isQuiet()),
  });
  try {
    text.goTo(start);
    if (isWithin) await blocks.skipLine();
    for (let block = await blocks.next(); block !== undefined; block = await blocks.next()) {
      stream?.passed(block.offset);
      const preparing = records.prepare?.(block, path, form);
      if (preparing !== undefined) await preparing;
      const blockContext = { inputBytes: file.takeBytesRead(), ...context };
      const parse = (lines: LineBlock): RecordBatch => records.batch(lines, blockContext);
      for (const batch of batchesOf(block, (lines) => utf8Batch(lines, form, parse))) {
        const hasAny = batch.block !== undefined || batch.records.length > 0 || batch.malformed !== undefined;
        if (hasAny || batch.inputBytes > 0) yield batch;
        blocks.resize(nextBlockBytes(batch, blockBytes));
      }
    }
  } finally {
    blocks.close();
  }
}

/** The most bytes that are searched for the end of a header. */
const beginningBytesMax: number = 16 * 1024 * 1024;

/** Passes the file's beginning to `records.begin`, and returns where the first record may start. */
export async function showBeginning(
  text: TextInput,
  records: BlockRecords,
  context: FileContext,
): Promise<number> {
  if (records.begin === undefined) return 0;
  const { path } = context;
  const limit = Math.min(context.recordBytesMax, beginningBytesMax);
  for (let [count, seen] = [textHeadBytes, 0]; ;) {
    const { bytes, isWhole } = await firstBytesOf(text, count, seen);
    const { block, sourceOf } = beginningBlock(bytes, isWhole, text.form);
    const first = records.begin(block, context);
    seen = bytes.length;
    // A slow stream has not sent its first record yet.
    if (!isWhole && seen < count && (first ?? block.length) >= block.length) continue;
    if (first !== undefined) return sourceOf(first);
    if (count > limit) throw recordTooLarge(path, 0, limit);
    count *= 2;
  }
}
