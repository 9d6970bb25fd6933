/** Reads a whole file as one record. */
import { isUtf8 } from "node:buffer";
import type { WholeFile, WholeFileBytes } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { copyBuffer } from "@fanfold/records";
import type { ByteReader, InputFile } from "@fanfold/stores";
import {
  encodingWarning,
  type LineBlock,
  notText,
  recordTooLarge,
  signatureOf,
  textEncodingOf,
  textHeadBytes,
  utf8Of,
} from "@fanfold/stores";
import { guessWarner } from "../text/encoding-error.js";
import { TextBlock } from "../text/text-block.js";
import type { BlockContext } from "../text/text-lines.js";

/** The smallest size to which the buffer grows for compressed data, whose length is unknown. */
const grownBytesLeast = 1024 * 1024;
const lineFeed = 10;

/** @throws `RECORD_TOO_LARGE` before more than the limit is held; `INPUT_ENCODING`. */
export async function wholeFileBatch(
  reader: ByteReader,
  sizeHint: number,
  context: Omit<BlockContext, "inputBytes"> & { readonly as?: "bytes" | undefined },
  file: Pick<InputFile, "hasGrown" | "takeBytesRead">,
): Promise<RecordBatch> {
  const { path, recordBytesMax: limit } = context;
  if (sizeHint > limit) throw recordTooLarge(path, 0, limit);
  // Allocate one byte more than expected, so that the end of the file is detected without growing the buffer.
  let bytes: Buffer = Buffer.allocUnsafeSlow(sizeHint + 1);
  let length = 0;
  while (true) {
    const result = reader.read(bytes, length, bytes.length - length);
    const count = typeof result === "number" ? result : await result;
    if (count === 0) break;
    length += count;
    if (length > limit) throw recordTooLarge(path, 0, limit);
    if (length === bytes.length) bytes = grown(bytes, limit);
  }
  if (context.as === "bytes") {
    const record: WholeFileBytes = { path, bytes: new Uint8Array(bytes.buffer, bytes.byteOffset, length) };
    return { path, records: [record], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
  }
  checkNotArchive(bytes.subarray(0, length), context);
  // The file was being written when the job was planned, so its last line may be incomplete.
  if (file.hasGrown()) length = bytes.subarray(0, length).lastIndexOf(lineFeed) + 1;
  const text = new TextBlock(
    path,
    { ...asUtf8(bytes.subarray(0, length), context), offset: 0 },
    context.decoding,
  );
  const record: WholeFile = { path, text: text.text };
  return { path, records: [record], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

/**
 * An archive of text files is valid UTF-8 itself, so decoding does not reveal it. A job that sets `encoding` or
 * `invalid` may mean to read any file as text, so it only gets a warning.
 */
function checkNotArchive(
  bytes: Buffer,
  { path, decoding, warn }: Pick<BlockContext, "path" | "decoding" | "warn">,
): void {
  const signature = signatureOf(bytes);
  // Without zero bytes, a file such as Rich Text is text too.
  if (signature === undefined || !bytes.includes(0)) return;
  const error = notText(path, signature);
  if (decoding.encoding !== "UTF-8" || decoding.invalid === "replace")
    warn?.({ code: "FORMAT_AMBIGUOUS", topic: "not text", text: error.message });
  else if (isUtf8(bytes)) throw error;
}

function asUtf8(
  bytes: Buffer,
  { path, decoding, warn }: Pick<BlockContext, "path" | "decoding" | "warn">,
): Pick<LineBlock, "bytes" | "length"> {
  const encoding = textEncodingOf(bytes, decoding);
  const warning = encodingWarning(path, bytes.subarray(0, textHeadBytes), encoding, decoding.told);
  if (warning !== undefined) warn?.({ code: "ENCODING_AMBIGUOUS", topic: "encoding", text: warning });
  if (warn !== undefined) guessWarner(path, { encoding, endsInReturns: false }, warn)?.(bytes);
  const converted = encoding === undefined ? bytes : utf8Of(encoding.textOf(bytes), encoding);
  return { bytes: converted, length: converted.length };
}

function grown(bytes: Buffer, limit: number): Buffer {
  const larger = Buffer.allocUnsafe(Math.min(Math.max(bytes.length * 2, grownBytesLeast), limit + 1));
  copyBuffer(bytes, larger);
  return larger;
}
