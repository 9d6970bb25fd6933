/**
 * Encodes and decodes single keys and values, for callers off the hot path, such as the `records` file
 * format.
 */
import type { Key } from "@fanfold/job";
import { asBuffer } from "./compare-bytes.js";
import { decodeKeyAt } from "./key-decoder.js";
import { KeyEncoder } from "./key-encoder.js";
import { decodeValueAt } from "./value-decoder.js";
import { ValueEncoder } from "./value-encoder.js";

const keys = new KeyEncoder();
const values = new ValueEncoder();
const hashed = new ValueEncoder(0);

/**
 * Encodes a key as bytes that sort in key order.
 *
 * @throws `KEY_UNSUPPORTED`
 */
export function encodeKey(key: unknown): Uint8Array {
  keys.encode(key);
  return keys.copy();
}

/**
 * Reverses `encodeKey`.
 *
 * @throws `SEGMENT_CORRUPT` for bytes that are not an encoded key.
 */
export function decodeKey(bytes: Uint8Array): Key {
  return decodeKeyAt(asBuffer(bytes), 0, bytes.length);
}

/**
 * Encodes a value.
 *
 * @throws `VALUE_UNSUPPORTED`, `VALUE_TOO_LARGE`
 */
export function encodeValue(value: unknown): Uint8Array {
  values.encode(value);
  return values.copy();
}

/**
 * Encodes a value for hashing, with a `Buffer` treated as a plain `Uint8Array`, a day as a plain `Date`, and raw JSON as an object without
 * a prototype. Stored hashes depend on these bytes. They are valid until the next call.
 */
export function encodeForHash(
  value: unknown,
  { cutsTimes = false }: { readonly cutsTimes?: boolean } = {},
): Uint8Array {
  hashed.cutsTimes = cutsTimes;
  const length = hashed.encode(value);
  return hashed.bytes.subarray(0, length);
}

/**
 * Reverses `encodeValue`.
 *
 * @throws `SEGMENT_CORRUPT` for bytes that are not an encoded value.
 */
export function decodeValue(bytes: Uint8Array): unknown {
  return decodeValueAt(asBuffer(bytes), 0, bytes.length);
}
