/**
 * The framing of Arrow IPC ("Serialization and Interprocess Communication" in the Arrow specification; Message.fbs and File.fbs).
 *
 * Flechette reads and writes only whole files in memory. To keep memory bounded, Fanfold cuts a file into its messages and hands
 * Flechette a few at a time. A stream is a schema, then dictionaries and record batches. A file is a stream with a footer that lists them.
 */
import { offHeap } from "@fanfold/records";
import { FlatTable } from "./flat-table.js";

const magic = "ARROW1";
export const fileStart: Buffer = Buffer.from(`${magic}\0\0`);
/** The size of a file's tail, which holds the footer's length and the magic string. */
export const fileTailBytes: number = 4 + magic.length;
/** The marker before a message's length. Writers before Arrow 0.15 omit it. */
const continuation = -1;
export const prefixBytes = 8;
export const streamEnd: Buffer = Buffer.from([0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0]);

export function isArrowFile(head: Buffer): boolean {
  return head.subarray(0, fileStart.length).equals(fileStart);
}

/** Returns the size of a message's prefix and of its metadata. The latter is 0 at the end of a stream. */
export function prefixOf(start: Buffer): { readonly prefix: number; readonly metadata: number } {
  const prefix = start.readInt32LE(0) === continuation ? prefixBytes : 4;
  return { prefix, metadata: start.readUInt32LE(prefix - 4) };
}

const messageTypes = [undefined, "schema", "dictionary", "batch"] as const;

export interface MessageHeader {
  readonly type: "schema" | "dictionary" | "batch";
  /** The size of the message's prefix and metadata together. */
  readonly headBytes: number;
  readonly bodyBytes: number;
  readonly rows: number;
  readonly dictionary?: { readonly id: number; readonly isDelta: boolean };
}

export function metadataOf(message: Buffer): Buffer {
  const { prefix, metadata } = prefixOf(message);
  return message.subarray(prefix, prefix + metadata);
}

/** Returns a message without a body. */
export function messageOf(...metadata: readonly Buffer[]): Buffer {
  const message = Buffer.concat([streamEnd, ...metadata]);
  message.writeUInt32LE(message.length - prefixBytes, 4);
  return message;
}

/**
 * Parses a message's header. The body need not be included.
 * @throws if the message is damaged or not part of a table
 */
export function headerOf(message: Buffer): MessageHeader {
  const { prefix, metadata } = prefixOf(message);
  const root = FlatTable.root(metadataOf(message));
  const [type, content, bodyBytes] = [messageTypes[root.integer(1, 1)], root.table(2), root.integer(3, 8)];
  if (type === undefined || content === undefined) throw new Error("a message is not part of a table");
  const batch = {
    schema: undefined,
    dictionary: type === "dictionary" ? content.table(1) : undefined,
    batch: content,
  }[type];
  const rows = batch?.integer(0, 8) ?? 0;
  if (bodyBytes < 0 || rows < 0) throw new Error("a message has a negative length");
  const header = {
    type,
    headBytes: prefix + metadata,
    bodyBytes,
    rows,
  };
  if (type !== "dictionary") return header;
  return { ...header, dictionary: { id: content.integer(0, 8), isDelta: content.integer(2, 1) !== 0 } };
}

/** Where a message lies in a file. */
export interface Block {
  readonly start: number;
  readonly headBytes: number;
  readonly bodyBytes: number;
}

const blockBytes = 24;

export interface Footer {
  /** The schema, framed as a message. */
  readonly schema: Buffer;
  readonly dictionaries: readonly Block[];
  readonly batches: readonly Block[];
}

export function footerOf(bytes: Buffer): Footer {
  const root = FlatTable.root(bytes);
  const schema = root.table(1);
  if (schema === undefined) throw new Error("its footer has no schema");
  const blocksOf = (field: number): Block[] =>
    root.structs(field, blockBytes).map((block) => ({
      start: Number(block.readBigUInt64LE(0)),
      headBytes: block.readUInt32LE(8),
      bodyBytes: Number(block.readBigUInt64LE(16)),
    }));
  return {
    schema: schemaMessage(bytes, schema, root.integer(0, 2)),
    dictionaries: blocksOf(2),
    batches: blocksOf(3),
  };
}

/**
 * Starts a FlatBuffer that is prepended to an existing one. Offsets are relative and point forward, so the
 * new root can point to an existing table without encoding it again. The result has `bytes` bytes and holds
 * the root pointer and the vtable. The root is at `rootAt`, with its fields at `offsets` from there.
 */
function rootBefore(bytes: number, offsets: readonly number[], tableBytes: number): Buffer {
  const head = Buffer.alloc(bytes);
  head.writeUInt32LE(rootAt, 0);
  for (const [index, entry] of [4 + 2 * offsets.length, tableBytes, ...offsets].entries())
    head.writeUInt16LE(entry, 4 + 2 * index);
  head.writeInt32LE(rootAt - 4, rootAt);
  return head;
}

/** The position of the root table, which leaves room for a vtable of four fields. */
const rootAt = 16;

function point(bytes: Buffer, offset: number, target: number): void {
  bytes.writeUInt32LE(target - (rootAt + offset), rootAt + offset);
}

/**
 * Builds a schema message from the footer, because some writers omit the proper prefix of the one at the
 * start of a file.
 */
function schemaMessage(footer: Buffer, schema: FlatTable, version: number): Buffer {
  const at = { version: 8, type: 10, header: 4 };
  const head = rootBefore(32, Object.values(at), 12);
  head.writeInt16LE(version, rootAt + at.version);
  head.writeUInt8(messageTypes.indexOf("schema"), rootAt + at.type);
  point(head, at.header, head.length + schema.position);
  return messageOf(head, footer);
}

/**
 * Returns the bytes that follow the stream in a file without dictionaries. `schema` is the file's first
 * message.
 */
export function fileEnd(schema: Buffer, batches: readonly Block[]): Buffer {
  const metadata = schema.subarray(prefixBytes);
  const message = FlatTable.root(metadata);
  const at = { version: 16, schema: 4, dictionaries: 8, batches: 12 };
  // Each vector begins with its length, and its elements must be aligned to 8 bytes.
  const [dictionariesAt, batchesAt] = [36, 44];
  const head = rootBefore(batchesAt + 4 + batches.length * blockBytes, Object.values(at), 20);
  head.writeInt16LE(message.integer(0, 2), rootAt + at.version);
  point(head, at.schema, head.length + message.table(2)!.position);
  point(head, at.dictionaries, dictionariesAt);
  point(head, at.batches, batchesAt);
  head.writeUInt32LE(batches.length, batchesAt);
  for (const [index, { start, headBytes, bodyBytes }] of batches.entries()) {
    const block = head.subarray(batchesAt + 4 + index * blockBytes);
    block.writeBigUInt64LE(BigInt(start), 0);
    block.writeUInt32LE(headBytes, 8);
    block.writeBigUInt64LE(BigInt(bodyBytes), 16);
  }
  const tail = offHeap(Buffer.alloc(fileTailBytes));
  tail.write(magic, tail.writeUInt32LE(head.length + metadata.length));
  return Buffer.concat([head, metadata, tail]);
}

/** Returns the length of a file's footer from its last bytes; undefined if the file does not end as one should. */
export function footerBytesOf(tail: Buffer): number | undefined {
  return tail.toString("latin1", 4) === magic ? tail.readUInt32LE(0) : undefined;
}
