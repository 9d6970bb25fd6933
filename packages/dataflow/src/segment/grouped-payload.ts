/**
 * Converts the *grouped* blocks that releases up to 0.3.0 wrote, so that their stored jobs can resume.
 *
 * Such a payload has each key once: a header, key lengths, record counts, value lengths, key bytes and value bytes.
 * The header extends the ordinary one. Its bytes 2 and 3 are the layout and the width of the record counts, and it ends
 * with the number of keys and their common record count. If all values are integers, there are no value lengths, and
 * each value is the zigzag varint of its difference from the key's previous value.
 */
import { ValueEncoder } from "@fanfold/records";
import { BlockBuilder } from "./block-builder.js";
import { readLength } from "./segment-format.js";

const headBytes = 20;
const layoutNumbers = 2;
/** Repeating the keys may make a block thousands of times larger, so it is converted in parts. A merge holds one per segment. */
const partBytes = 16 * 1024;

export interface Payload {
  readonly bytes: Buffer;
  readonly records: number;
}

/** All readers share it, because it is empty whenever a part is yielded. */
let builder: BlockBuilder | undefined;

/** Yields the records of a grouped payload as ordinary payloads. */
export function* ungrouped({ bytes, records }: Payload): Generator<Payload, undefined> {
  const keys = bytes.readUInt32LE(12);
  let at = headBytes;
  const column = (count: number, width: number, commonAt: number): ((index: number) => number) => {
    const start = at;
    at += count * width;
    return (index) =>
      width === 0 ? bytes.readUInt32LE(commonAt) : readLength(bytes, start + index * width, width);
  };
  const nextDifference = (): number => {
    let bits = 0;
    for (let unit = 1, hasMore = true; hasMore; unit *= 128) {
      hasMore = bytes[at]! > 0x7f;
      bits += (bytes[at++]! & 0x7f) * unit;
    }
    return bits % 2 === 0 ? bits / 2 : -(bits + 1) / 2;
  };
  const keyLengthOf = column(keys, bytes[0]!, 4);
  const countOf = column(keys, bytes[3]!, 16);
  const valueLengthOf = column(records, bytes[1]!, 8);
  let keyEnd = at;
  for (let key = 0; key < keys; key++) at += keyLengthOf(key);
  const encoder = new ValueEncoder();
  builder ??= new BlockBuilder();
  for (let key = 0, record = 0; key < keys; key++) {
    const keyStart = keyEnd;
    keyEnd += keyLengthOf(key);
    for (let left = countOf(key), number = 0; left > 0; left--, record++) {
      if (bytes[2] === layoutNumbers) {
        number += nextDifference();
        encoder.encode(number);
        builder.append(bytes, keyStart, keyEnd, encoder.bytes, 0, encoder.length);
      } else {
        builder.append(bytes, keyStart, keyEnd, bytes, at, at + valueLengthOf(record));
        at += valueLengthOf(record);
      }
      if (builder.bytes >= partBytes || record === records - 1) yield payloadOf(builder);
    }
  }
}

function payloadOf(full: BlockBuilder): Payload {
  const { records } = full;
  const bytes = Buffer.allocUnsafe(full.payloadBytesMax);
  return { records, bytes: bytes.subarray(0, full.write(bytes, 0)) };
}
