import { gunzipSync } from "node:zlib";

/** Returns the bytes, and whatever in them can be decompressed. */
export function unpacked(bytes: Buffer): Buffer[] {
  const found = [bytes];
  const magic = Buffer.from([0x1f, 0x8b, 8]);
  for (let start = bytes.indexOf(magic); start >= 0; start = bytes.indexOf(magic, start + 1)) {
    try {
      found.push(...unpacked(gunzipSync(bytes.subarray(start))));
    } catch {
      // These three bytes were a coincidence.
    }
  }
  return found;
}
