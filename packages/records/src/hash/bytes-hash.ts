/**
 * Returns an unsigned hash of an encoded key (FNV-1a). It is unrelated to the hash that chooses the key's
 * partition.
 */
export function bytesHash(bytes: Buffer, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return (hash ^ (hash >>> 15)) & 0x3fffffff;
}
