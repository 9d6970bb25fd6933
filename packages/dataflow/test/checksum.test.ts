import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { checksumOf } from "../src/segment/checksum.js";
import { blockHeaderBytes } from "../src/segment/segment-format.js";
import { SegmentWriter } from "../src/segment/segment-writer.js";
import { makeFolder } from "./memory-ports.js";

test("the checksum of a range is that of zlib", () => {
  const bytes = createHash("shake128", { outputLength: 600 }).digest();
  for (let length = 0; length < 300; length++)
    expect(checksumOf(bytes, length, 2 * length)).toBe(crc32(bytes.subarray(length, 2 * length)));
});

test("the digest of a segment covers each of many blocks once", () => {
  const folder = makeFolder();
  onTestFinished(folder.remove);
  const partitions = 300;
  const writer = new SegmentWriter(join(folder.path, "segment"), {
    partitions,
    compression: "none",
    isDigested: true,
  });
  for (let partition = 0; partition < partitions; partition++) {
    const bytes = Buffer.from(String(partition));
    writer.append(partition, bytes, 0, bytes.length, bytes, 0, bytes.length);
  }
  const { path, digest } = writer.finish();
  const [file, expected] = [readFileSync(path), createHash("sha256")];
  for (const [partition, end] of writer.ends.entries()) {
    const payload = file.subarray((writer.ends[partition - 1] ?? 0) + blockHeaderBytes, end);
    expected.update(Uint32Array.of(partition, 1, payload.length, crc32(payload)));
  }
  expect(digest).toBe(expected.digest("hex"));
});
