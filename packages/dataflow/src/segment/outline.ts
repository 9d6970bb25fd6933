/**
 * The *outline* of a slice has the number of records, the first key and the last key of each block. From the outlines of a
 * split partition, a task finds its piece without fetching the rest.
 *
 * Encoded, a block is three 32-bit numbers (records, and the lengths of both keys) and the keys. A CRC-32 ends the outline,
 * because tasks that saw different outlines would lose or repeat rows.
 */
import { checksumOf } from "./checksum.js";
import { corruptSegment } from "./disk-error.js";
import { blockHeaderBytes, type OutlinedBlock, readBlockHeader } from "./segment-format.js";
import { SegmentReader } from "./segment-reader.js";

/** One partition of a segment. It is read through `read`, so that the caller decides how the file is opened. */
export interface OpenPart {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly mapTask: number;
  read(start: number, end: number): Buffer;
}

export interface BlockSpan {
  readonly start: number;
  readonly end: number;
  readonly records: number;
  /** Counted within its exchange. */
  readonly partition: number;
}

const headBytes = 12;
const crcBytes = 4;

/** Lists the blocks of a part from their headers. @throws `SEGMENT_CORRUPT` */
export function spansOf(part: OpenPart): readonly BlockSpan[] {
  const spans: BlockSpan[] = [];
  for (let start = part.start; start < part.end; start = spans.at(-1)!.end) {
    const header = readBlockHeader(part.read(start, start + blockHeaderBytes), 0);
    const end = start + blockHeaderBytes + (header?.storedBytes ?? 0);
    if (header === undefined || end > part.end)
      throw corruptSegment(part.path, start, "no block starts here, or its header is damaged", part.mapTask);
    spans.push({ start, end, records: header.records, partition: header.partition });
  }
  return spans;
}

/** @throws `SEGMENT_CORRUPT` */
export function encodeOutline(part: OpenPart): Buffer {
  const blocks = spansOf(part).flatMap(({ start, end, records, partition }, firstBlock) => {
    const cached = { start, bytes: part.read(start, end) };
    const slice = { path: part.path, start, end, order: part.mapTask, firstBlock, cached };
    const reader = new SegmentReader(slice, { partition, windowBytes: end - start, keepsFileOpen: false });
    const key = (): Buffer =>
      Buffer.from(reader.view.bytes.subarray(reader.view.keyStart, reader.view.keyEnd));
    try {
      reader.next();
      const firstKey = key();
      for (let record = 1; record < records; record += 1) reader.next();
      const [lastKey, head] = [key(), Buffer.alloc(headBytes)];
      head.writeUInt32LE(records, 0);
      head.writeUInt32LE(firstKey.length, 4);
      head.writeUInt32LE(lastKey.length, 8);
      return [head, firstKey, lastKey];
    } finally {
      reader.close();
    }
  });
  const encoded = Buffer.concat([...blocks, Buffer.alloc(crcBytes)]);
  const end = encoded.length - crcBytes;
  encoded.writeUInt32LE(checksumOf(encoded, 0, end), end);
  return encoded;
}

/** @throws `SEGMENT_CORRUPT` */
export function decodeOutline(encoded: Buffer, path: string, mapTask: number): readonly OutlinedBlock[] {
  const end = encoded.length - crcBytes;
  if (end < 0 || encoded.readUInt32LE(end) !== checksumOf(encoded, 0, end))
    throw corruptSegment(path, 0, "an outline does not match its checksum", mapTask);
  const blocks: OutlinedBlock[] = [];
  for (let at = 0; at < end;) {
    const middle = at + headBytes + encoded.readUInt32LE(at + 4);
    const next = middle + encoded.readUInt32LE(at + 8);
    const [firstKey, lastKey] = [encoded.subarray(at + headBytes, middle), encoded.subarray(middle, next)];
    blocks.push({ records: encoded.readUInt32LE(at), firstKey, lastKey });
    at = next;
  }
  return blocks;
}
