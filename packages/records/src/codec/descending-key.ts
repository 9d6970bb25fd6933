/** The encoder for keys that sort in descending order. */
import type { Key } from "@fanfold/job";
import { decodeKey } from "./codec.js";
import { KeyEncoder, writeFlatTuple, writeNumber } from "./key-encoder.js";
import { escapedZero, tagBytes, tagDate, tagEnd, tagTuple } from "./key-tags.js";

const encoder: KeyEncoder = new KeyEncoder();
/**
 * The space for a tuple's elements in the encoder's buffer. One byte is reserved for the terminator of the
 * outer tuple.
 */
const flatBytesMax: number = encoder.bytes.length - 1;

/**
 * Encodes a key as bytes that sort in reverse key order. Tuple elements are terminated, so no encoded key is
 * a prefix of another, and complementing all bytes reverses the order.
 *
 * @throws `KEY_UNSUPPORTED`
 */
export function descendingKey(key: Key): Uint8Array {
  if (!tryFlat(key)) encoder.encode([key]);
  // Allocate from Node's buffer pool, because a separate allocation would cost more than the encoding.
  const [source, bytes] = [encoder.bytes, Buffer.allocUnsafe(encoder.length)];
  for (let i = 0; i < bytes.length; i++) bytes[i] = ~source[i]!;
  return bytes;
}

/** Returns a function that equals `descendingKey([number])` but allocates nothing. Each result overwrites the last. */
export function descendingNumbers(): (number: number) => Uint8Array {
  const bytes = Buffer.from(descendingKey([0]));
  // The number follows the tags of two tuples.
  const start = 2;
  return (number) => {
    const end = writeNumber(bytes, start, number);
    for (let i = start; i < end; i++) bytes[i] = ~bytes[i]!;
    return bytes;
  };
}

const ascending: Buffer = Buffer.from(descendingKey([0]).map((byte) => ~byte));

/** Writes `descendingKey([value])` as an element of a tuple, and returns the position after it. A date must be valid, and have no finer digits. */
export function writeDescendingNumber(bytes: Buffer, start: number, value: number | Date): number {
  writeNumber(ascending, 2, typeof value === "number" ? value : value.getTime());
  if (typeof value !== "number") ascending[2] = tagDate;
  let at = start;
  bytes[at++] = tagBytes;
  for (let i = 0; i < ascending.length; i++) {
    bytes[at++] = ~ascending[i]!;
    if (ascending[i] === 0xff) bytes[at++] = escapedZero;
  }
  bytes[at] = tagEnd;
  return at + 1;
}

/** Encodes `[key]` if `key` is a flat tuple, as those of `orderBy` are. The encoder is slow for nested tuples. */
function tryFlat(key: Key): boolean {
  const { bytes } = encoder;
  const end = Array.isArray(key) ? writeFlatTuple(bytes, 1, key, flatBytesMax) : 0;
  if (end === 0) return false;
  bytes[0] = tagTuple;
  bytes[end] = tagEnd;
  encoder.length = end + 1;
  return true;
}

/** For messages: returns the key from which `descendingKey` makes these bytes, or `undefined` if there is none. */
export function keyOfDescending(bytes: Uint8Array): Key | undefined {
  try {
    const [key] = decodeKey(Buffer.from(bytes.map((byte) => ~byte))) as Key[];
    return Buffer.compare(descendingKey(key!), bytes) === 0 ? key : undefined;
  } catch {
    // The bytes were not made by `descendingKey`. A user's own byte key need not be decodable.
    return undefined;
  }
}
