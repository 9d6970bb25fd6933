/** Reads a whole file as one record. */
import { isUtf8 } from "node:buffer";
import type { ReaderSpec, WholeFile, WholeFileBytes } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { copyBuffer } from "@fanfold/records";
import type { ByteReader, InputFile } from "@fanfold/stores";
import { notText, recordTooLarge, signatureOf, textEncodingOf, textHeadBytes, utf8Of } from "@fanfold/stores";
import { TextBlock } from "../text/text-block.js";
import { decodingOf, rulesOf } from "../text/text-input.js";
import type { BlockContext } from "../text/text-lines.js";

/** The smallest size to which the buffer grows for compressed data, whose length is unknown. */
const grownBytesLeast = 1024 * 1024;
const lineFeed = 10;

/** @throws `RECORD_TOO_LARGE` before more than the limit is held; `INPUT_ENCODING`. */
export async function wholeFileBatch(
  reader: ByteReader,
  sizeHint: number,
  context: Omit<BlockContext, "inputBytes" | "decoding"> & {
    readonly spec: Extract<ReaderSpec, { kind: "wholeFiles" }>;
  },
  file: Pick<InputFile, "hasGrown" | "takeBytesRead">,
): Promise<RecordBatch> {
  const { path, spec, recordBytesMax: limit } = context;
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
  if (spec.as === "bytes") {
    const record: WholeFileBytes = { path, bytes: new Uint8Array(bytes.buffer, bytes.byteOffset, length) };
    return { path, records: [record], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
  }
  const encoding = textEncodingOf(path, bytes.subarray(0, Math.min(length, textHeadBytes)), decodingOf(spec));
  const decoding = rulesOf(spec, { encoding });
  checkNotArchive(bytes.subarray(0, length), { ...context, decoding });
  // The file was being written when the job was planned, so its last line may be incomplete.
  if (file.hasGrown()) length = bytes.subarray(0, length).lastIndexOf(lineFeed) + 1;
  const stored = bytes.subarray(0, length);
  const utf8 = encoding === undefined ? stored : utf8Of(encoding.textOf(stored), encoding);
  const text = new TextBlock(path, { bytes: utf8, length: utf8.length, offset: 0 }, decoding);
  const record: WholeFile = { path, text: text.text };
  return { path, records: [record], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

/**
 * An archive of text files is valid UTF-8 itself, so decoding does not reveal it. A job that sets `encoding` or
 * `invalid` may mean to read any file as text, so it can confirm that.
 */
function checkNotArchive(
  bytes: Buffer,
  { path, decoding, warn }: Pick<BlockContext, "path" | "decoding" | "warn">,
): void {
  const signature = signatureOf(bytes);
  // Without zero bytes, a file such as Rich Text is text too.
  if (signature === undefined || !bytes.includes(0) || decoding.encoding === "binary") return;
  const error = notText(path, signature);
  if (decoding.encoding !== "UTF-8" || decoding.invalid === "replace")
    warn?.({ code: "FORMAT_AMBIGUOUS", topic: "not text", text: error.message });
  else if (isUtf8(bytes)) throw error;
}

function grown(bytes: Buffer, limit: number): Buffer {
  const larger = Buffer.allocUnsafe(Math.min(Math.max(bytes.length * 2, grownBytesLeast), limit + 1));
  copyBuffer(bytes, larger);
  return larger;
}
