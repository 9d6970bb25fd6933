/** Keys for orders from the largest to the smallest. */
import type { Key } from "@fanfold/job";
import { decodeKey } from "./codec.js";
import { KeyEncoder } from "./key-encoder.js";

const encoder: KeyEncoder = new KeyEncoder();

/**
 * Bytes whose order is the opposite of the order of keys. An element of a tuple ends itself, so that no encoded key begins with another
 * one: complementing all bytes then turns the order around.
 *
 * @throws `KEY_UNSUPPORTED`
 */
export function descendingKey(key: Key): Uint8Array {
  encoder.encode([key]);
  const bytes = encoder.copy();
  for (let i = 0; i < bytes.length; i++) bytes[i] = ~bytes[i]!;
  return bytes;
}

/** For messages: returns the key from which `descendingKey` makes these bytes, or `undefined` if there is none. */
export function keyOfDescending(bytes: Uint8Array): Key | undefined {
  try {
    const [key] = decodeKey(Buffer.from(bytes.map((byte) => ~byte))) as Key[];
    return Buffer.compare(descendingKey(key!), bytes) === 0 ? key : undefined;
  } catch {
    // A user's own key of bytes need not decode.
    return undefined;
  }
}
