/**
 * Finds the Arrow messages of an input range. It uses the footer of a file, and reads a stream or a
 * compressed file sequentially.
 */
import type { InputRange } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import {
  type ByteReader,
  bytesAt,
  featherOne,
  type InputFile,
  PeekedBytes,
  signatureOf,
} from "@fanfold/stores";
import { unsupported } from "../file-errors.js";
import { type OpenInput, openRange } from "../open-input.js";
import {
  type Block,
  fileStart,
  fileTailBytes,
  footerBytesOf,
  footerOf,
  headerOf,
  isArrowFile,
  type MessageHeader,
  prefixBytes,
  prefixOf,
} from "./ipc-messages.js";

export interface Message extends MessageHeader {
  /** The message's bytes. They are aligned to 8 bytes, which typed arrays over them require. */
  readonly bytes: Buffer;
}

export interface ArrowInput {
  readonly schema: Buffer;
  /** The number of record batches in the whole file; undefined if it has no index. */
  readonly batchCount: number | undefined;
  /** Counts the rows of the file before the range. */
  rowsBefore(): Promise<number>;
  /** Counts the rows of the whole file, which for a stream means reading it once more. */
  rowCount(): Promise<number>;
  /** Yields the record batches that begin in the range, each after the dictionaries that it needs. */
  messages(): AsyncGenerator<Message, void, undefined>;
}

/** The largest message. A message is held in memory whole, and a single file read cannot return more. */
const messageBytesMax: number = 2 ** 31 - 1;
/** The largest metadata of a message. This is more than a schema with 100,000 columns needs. */
const metadataBytesMax: number = 64 * 1024 * 1024;
/** How many leading bytes are read to recognize the file type. This covers every known signature. */
const startBytes = 512;

/** @throws `INPUT_UNSUPPORTED` for a file of another kind, and other errors for one that is damaged. */
export async function openArrow({ file, bytes, head, isCompressed }: OpenInput): Promise<ArrowInput> {
  if (!isCompressed && isArrowFile(head)) return await openFile(file);
  const stream = new PeekedBytes(bytes);
  const start = await stream.peek(startBytes);
  const isFile = isArrowFile(start);
  if (isFile) stream.skip(fileStart.length);
  else if (!mayBeStream(start)) throw unsupported(file.range.path, otherThanArrow(start));
  const messages = streamMessages(stream, isFile, file.range.path);
  const { value: first } = await messages.next();
  if (first?.type !== "schema") throw new Error("it does not begin with a schema");
  return {
    schema: first.bytes,
    batchCount: undefined,
    rowsBefore: () => Promise.resolve(0),
    rowCount: () => streamRows(file.range),
    messages: () => messages,
  };
}

async function streamRows(range: InputRange): Promise<number> {
  using input = await openRange(range);
  let rows = 0;
  for await (const message of (await openArrow(input)).messages())
    if (message.type === "batch") rows += message.rows;
  return rows;
}

/**
 * Whether the bytes could start an Arrow stream. Streams have no magic number, but begin with a length that
 * preserves alignment and the small offset of a root table.
 */
function mayBeStream(start: Buffer): boolean {
  if (start.length < prefixBytes + 4) return false;
  const { prefix, metadata } = prefixOf(start);
  return (
    (prefix + metadata) % 8 === 0 &&
    metadata <= metadataBytesMax &&
    start.readUInt32LE(prefix) < Math.min(metadata, 256)
  );
}

function otherThanArrow(start: Buffer): string {
  const other = signatureOf(start);
  if (other === featherOne)
    return "is in version 1 of Feather, which cannot be read; save it again with pyarrow.feather.write_feather, which writes version 2";
  if (other?.reader !== undefined) return `is ${other.is}, not an Arrow file; read it with ${other.reader}`;
  if (other?.filter !== undefined) return `is ${other.is}; decompress it first (${other.filter})`;
  if (other !== undefined)
    return `is ${other.is}, not an Arrow file; ${other.recipe ?? "convert it to Arrow or CSV first"}`;
  return "is not an Arrow file or stream; choose the reader of its format, such as csv() or jsonLines()";
}

async function openFile(file: InputFile): Promise<ArrowInput> {
  const { start, end, fileBytes, path } = file.range;
  const tailAt = Math.max(0, fileBytes - fileTailBytes);
  const footerBytes = footerBytesOf(await bytesAt(file, tailAt, fileTailBytes));
  if (footerBytes === undefined || footerBytes > tailAt)
    throw new Error("it has no footer, so it may be truncated");
  const { schema, dictionaries, batches } = footerOf(await bytesAt(file, tailAt - footerBytes, footerBytes));
  const endOf = (block: Block): number => block.start + block.headBytes + block.bodyBytes;
  if ([...dictionaries, ...batches].some((block) => endOf(block) > tailAt))
    throw new Error("its footer names a batch outside of the file");
  const own = batches.filter((block) => block.start >= start && block.start < end);
  const blocks = own.length === 0 ? [] : [...dictionaries, ...own];
  const rowsOf = async (counted: readonly Block[]): Promise<number> => {
    // Disable prefetching, because only the headers are read here.
    file.willRead?.([]);
    let rows = 0;
    for (const block of counted) rows += headerOf(await bytesAt(file, block.start, block.headBytes)).rows;
    return rows;
  };
  return {
    schema,
    batchCount: batches.length,
    rowsBefore: () => rowsOf(batches.slice(0, Math.max(0, batches.indexOf(own[0]!)))),
    rowCount: () => rowsOf(batches),
    async *messages() {
      file.willRead?.(blocks.map((block) => ({ start: block.start, end: endOf(block) })));
      for (const [index, block] of blocks.entries()) {
        file.seek(block.start);
        const message = await nextMessage(file, path);
        if (
          typeof message !== "object" ||
          message.type !== (index < dictionaries.length ? "dictionary" : "batch")
        )
          throw new Error("a batch is not where its footer says");
        yield message;
      }
    },
  };
}

/**
 * Yields the messages in order. A stream may end without its end marker. A file may not, because its footer
 * follows that marker.
 */
async function* streamMessages(
  bytes: ByteReader,
  isFile: boolean,
  path: string,
): AsyncGenerator<Message, void, undefined> {
  let next = await nextMessage(bytes, path);
  for (; typeof next === "object"; next = await nextMessage(bytes, path)) yield next;
  if (isFile && next === "nothing") throw cutOff();
  // Reading to the end also checks the checksum of a compressed file.
  const rest = Buffer.allocUnsafe(64 * 1024);
  while ((await bytes.read(rest, 0, rest.length)) > 0) {
    if (!isFile)
      throw new Error("it has data after the end of its stream; pass concatenated streams as separate files");
  }
}

async function nextMessage(bytes: ByteReader, path: string): Promise<Message | "end marker" | "nothing"> {
  const start = Buffer.alloc(prefixBytes);
  const count = await fill(bytes, start.subarray(0, 4));
  if (count === 0) return "nothing";
  if (count < 4) throw cutOff();
  const { prefix } = prefixOf(start);
  const known = await extended(start.subarray(0, 4), prefix - 4, bytes);
  const { metadata } = prefixOf(known);
  if (metadata === 0) return "end marker";
  if (metadata > metadataBytesMax) throw new Error("a message has an invalid length");
  const head = await extended(known, metadata, bytes);
  const header = headerOf(head);
  if (head.length + header.bodyBytes > messageBytesMax)
    throw unsupported(path, "has a record batch of more than 2 GiB; write it in smaller batches");
  return { ...header, bytes: await extended(head, header.bodyBytes, bytes) };
}

/** Returns `start` followed by the next `count` bytes of the input. */
async function extended(start: Buffer, count: number, bytes: ByteReader): Promise<Buffer> {
  const all = Buffer.allocUnsafeSlow(start.length + count);
  if ((await fill(bytes, all.subarray(copyBuffer(start, all)))) < count) throw cutOff();
  return all;
}

async function fill(bytes: ByteReader, target: Buffer): Promise<number> {
  let filled = 0;
  while (filled < target.length) {
    const count = await bytes.read(target, filled, target.length - filled);
    if (count === 0) break;
    filled += count;
  }
  return filled;
}

function cutOff(): Error {
  return new Error("it is truncated");
}
