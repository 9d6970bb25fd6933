/**
 * Presents a text file to readers as bytes whose lines end in `\n`, with the encoding to convert them from.
 */

import { isAscii } from "node:buffer";
import { FanfoldError, type InputRange, type ReaderSpec, readerFacts, type TextDecoding } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import {
  type ByteReader,
  bytesAt,
  converted,
  edgeBytes,
  HeldBytes,
  lastLineFeed,
  PeekedBytes,
  RewrittenBytes,
  returnsToLineFeeds,
  singleBytes,
  type TextEncoding,
  type TextForm,
  textFormOf,
  textHeadBytes,
  type Units,
} from "@fanfold/stores";
import { checkDecompressed, checkIsText } from "../input-content.js";
import type { OpenInput } from "../open-input.js";
import { convertedBatch } from "./converted-batch.js";
import type { TextRules } from "./encoding-error.js";
import type { Beginning, TextStream } from "./text-stream.js";

/** A file's bytes, with their encoding and line-end style. */
export interface TextInput {
  readonly form: TextForm;
  readonly bytes: ByteReader;
  /** Returns the first `count` bytes, or fewer if the file is shorter. Call it before any read. */
  peek(count: number): Buffer | Promise<Buffer>;
  /** Seeks to a position. In a compressed file, it must be within the bytes that were peeked. */
  goTo(position: number): void;
  /** Whether the file is one JSON document, so that the range at its start contains all records. */
  readonly isDocument?: boolean;
  readonly stream?: TextStream;
}

/** Returns the first `count` bytes. Of a slow stream, it may return fewer, but more than the `seen` ones. */
export async function firstBytesOf(
  { peek, stream }: TextInput,
  count: number,
  seen: number,
): Promise<Beginning> {
  if (stream !== undefined) return await stream.beginning(count, { seen });
  const bytes = await peek(count);
  return { bytes, isWhole: bytes.length < count };
}

/**
 * Opens a file as plain text, without the conversion that a JSON document needs.
 * @throws `INPUT_ENCODING` for text that cannot be read without an option
 */
export async function plainInputOf(
  { file, bytes, compression, head, stream }: OpenInput,
  reader: ReaderSpec,
): Promise<TextInput> {
  const { path } = file.range;
  const decoding = decodingOf(reader);
  const formOf = (start: Buffer, isWhole: boolean): TextForm => {
    const form = textFormOf(path, start, decoding);
    const mayBe = isWhole && reader.kind === "csv" && decoding.lineEnd === undefined;
    return mayBe && hasReturnsAndFinalFeed(start) ? { ...form, endsInReturns: true } : form;
  };
  if (stream !== undefined) {
    const lines = reader.kind === "csv" ? (reader.skip ?? 0) + (Array.isArray(reader.header) ? 1 : 2) : 1;
    const { bytes: start, isWhole } = await stream.beginning(textHeadBytes, { lines });
    if (compression === undefined) checkIsText(path, start.subarray(0, edgeBytes));
    else checkDecompressed(path, start, compression);
    stream.form = formOf(start, isWhole);
    return {
      stream,
      form: stream.form,
      bytes: withLineFeeds(bytes, stream.form),
      peek: async (count) => (await stream.beginning(count)).bytes,
      goTo: (position) => file.seek(position),
    };
  }
  if (compression !== undefined) {
    const peeked = new PeekedBytes(bytes);
    const start = await peeked.peek(textHeadBytes);
    if (readerFacts[reader.kind].isText) checkDecompressed(path, start, compression);
    const form = formOf(start, start.length < textHeadBytes);
    return {
      form,
      bytes: withLineFeeds(peeked, form),
      peek: (count) => peeked.peek(count),
      goTo: (position) => peeked.skip(position),
    };
  }
  // A listing checks the files of a disk, but does not open objects.
  const isObject = file.range.version !== undefined;
  if (isObject && readerFacts[reader.kind].isText && !reader.archives && !reader.skipsBadFiles)
    checkIsText(path, head);
  const { start, fileBytes } = file.range;
  // If `head` already holds the whole file, do not read it again.
  if (head.length === fileBytes && fileBytes > 0) return heldInput(head, formOf(head, true));
  const peek = async (count: number): Promise<Buffer> => {
    if (count <= head.length || head.length < edgeBytes) return head.subarray(0, count);
    const bytes = await bytesAt(file, 0, Math.min(count, fileBytes));
    file.seek(start);
    return bytes;
  };
  // More bytes show better whether a file is UTF-8 after all.
  const isEnough = head.includes(lineFeed) && (decoding.encoding ?? "utf-8") === "utf-8";
  const beginning = isEnough ? head : await peek(textHeadBytes);
  const form = formOf(beginning, beginning.length === fileBytes);
  return {
    form,
    bytes: withLineFeeds(bytes, form),
    peek,
    goTo: (position) => file.seek(position),
  };
}

/** Whether the rows of a table end in CR, and an editor has added LF at its end. In one line of other text, CR may be data. */
function hasReturnsAndFinalFeed(bytes: Buffer): boolean {
  if (bytes.indexOf(lineFeed) !== bytes.length - 1) return false;
  return /\r[^\r\n\0]/.test(bytes.toString("latin1").replaceAll(/"[^"]*"/g, '""'));
}

function heldInput(bytes: Buffer, form: TextForm): TextInput {
  const held = new HeldBytes(bytes);
  return {
    form,
    bytes: withLineFeeds(held, form),
    peek: (count) => bytes.subarray(0, count),
    goTo: (position) => held.seek(position),
  };
}

/** Returns the complete lines in a file's first bytes, converted as readers expect them. */
export function beginningBlock(
  bytes: Buffer,
  isLast: boolean,
  form: TextForm,
): { readonly block: LineBlock; readonly sourceOf: (offset: number) => number } {
  const units = unitsOf(form);
  const lines = form.endsInReturns ? Buffer.from(bytes) : bytes;
  if (form.endsInReturns) returnsToLineFeeds(units)(lines, isLast);
  const last = lastLineFeed(lines, units);
  const length = isLast ? lines.length : last < 0 ? 0 : last + units.bytes;
  const block = { bytes: lines, length, offset: 0, isLast, putBack: () => undefined };
  if (form.encoding === undefined || staysAsItIs(block, form.encoding))
    return { block, sourceOf: (offset) => offset };
  const inUtf8 = converted(block, form.encoding);
  return { block: inUtf8, sourceOf: (offset) => inUtf8.sourceOf(offset) };
}

const lineFeed = 10;

function withLineFeeds(bytes: ByteReader, form: TextForm): ByteReader {
  return form.endsInReturns ? new RewrittenBytes(bytes, returnsToLineFeeds(unitsOf(form))) : bytes;
}

export function unitsOf({ encoding }: TextForm): Units {
  return encoding?.units ?? singleBytes;
}

/**
 * Returns where to start reading a range: one character early, which shows whether the range starts at a new
 * line.
 */
export function firstByteOf({ start }: InputRange, form: TextForm): number {
  const { bytes } = unitsOf(form);
  return Math.max(0, Math.ceil(start / bytes) - 1) * bytes;
}

function staysAsItIs(block: LineBlock, encoding: TextEncoding): boolean {
  return encoding.keepsAscii && isAscii(block.bytes.subarray(0, block.length));
}

/** Converts a block to UTF-8 if necessary, and parses it. */
export function utf8Batch(
  block: LineBlock,
  { encoding }: TextForm,
  parse: (block: LineBlock) => RecordBatch,
): RecordBatch {
  if (encoding === undefined || staysAsItIs(block, encoding)) return parse(block);
  return convertedBatch(converted(block, encoding), parse);
}

/**
 * Parses a block. `parse` rejects a whole block that has invalid bytes, so the lines before them are parsed
 * separately first. That way the earliest error is reported, whatever the block size.
 */
export function* batchesOf(
  block: LineBlock,
  parse: (block: LineBlock) => RecordBatch,
): Generator<RecordBatch, void, undefined> {
  let batch: RecordBatch;
  try {
    batch = parse(block);
  } catch (error) {
    const before = error instanceof FanfoldError ? linesBefore(block, error) : undefined;
    if (before !== undefined) yield parse(before);
    throw error;
  }
  yield batch;
}

function linesBefore(block: LineBlock, { code, details }: FanfoldError): LineBlock | undefined {
  const length = Number(details["offset"]) - block.offset;
  if (code !== "INPUT_ENCODING" || !(length > 0)) return undefined;
  return { bytes: block.bytes, length, offset: block.offset, isLast: false, putBack: () => undefined };
}

/** Returns the job's decoding options. Some readers have none. */
export function decodingOf(reader: ReaderSpec): Partial<TextDecoding> {
  return "encoding" in reader || "invalid" in reader || "lineEnd" in reader ? reader : {};
}

export function rulesOf(reader: ReaderSpec, form: Pick<TextForm, "encoding">): TextRules {
  return { reader, encoding: form.encoding?.name ?? "UTF-8", invalid: decodingOf(reader).invalid ?? "error" };
}
