import { hashOf, mixBits } from "@fanfold/job";
import { KeyEncoder } from "../codec/key-encoder.js";

const encoder = new KeyEncoder();

/** Returns 32 bits that are equal for equal keys, on every machine. @throws `KEY_UNSUPPORTED` */
export function keyHash(key: unknown): number {
  return typeof key === "number" && (key | 0) === key ? mixBits(0, key | 0) : hashOfOther(key);
}

function hashOfOther(key: unknown): number {
  if (typeof key === "string") return hashOf(key, 1);
  let hash = 2;
  if (Array.isArray(key) && key.every((part) => typeof part === "number" || typeof part === "string"))
    for (const part of key) hash = mixBits(hash, keyHash(part));
  else for (let i = 0, length = encoder.encode(key); i < length; i++) hash = mixBits(hash, encoder.bytes[i]!);
  return hash;
}

/**
 * Returns an unsigned hash of an encoded key (FNV-1a). It is unrelated to the hash that chooses the key's
 * partition.
 */
export function bytesHash(bytes: Buffer, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return (hash ^ (hash >>> 15)) & 0x3fffffff;
}
