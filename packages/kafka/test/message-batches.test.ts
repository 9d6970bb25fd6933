import { gzipSync, zstdCompressSync } from "node:zlib";
import { expect, it, vi } from "vitest";
import { committedBatches } from "../src/committed-batches.js";
import { recordsOf, type StoredBatch } from "../src/record-batches.js";
import type { TopicSession } from "../src/topic-session.js";

function batchOf(firstOffset: number, lastOffset: number, more: Partial<StoredBatch> = {}): StoredBatch {
  const count = lastOffset - firstOffset + 1;
  return {
    bytes: Buffer.alloc(61),
    firstOffset,
    lastOffset,
    count,
    producer: -1n,
    isTransactional: false,
    isControl: false,
    ...more,
  };
}

function compressed(codec: number, records: Buffer): StoredBatch {
  const bytes = Buffer.concat([Buffer.alloc(61), records]);
  bytes.writeInt16BE(codec, 21);
  return batchOf(0, 0, { bytes });
}

const client = { compressionsAlgorithmsByBitmask: { 0: { decompressSync: (bytes: Buffer) => bytes } } };

it.each([
  [0, (bytes: Buffer) => bytes],
  [1, gzipSync],
  [4, zstdCompressSync],
])("decompresses a batch of codec %i only up to the limit", (codec, compress) => {
  const plain = Buffer.alloc(100_000, "ab");
  const batch = compressed(codec, compress(plain));
  expect(recordsOf(batch, client, plain.length)?.equals(plain)).toBe(true);
  expect(recordsOf(batch, client, plain.length - 1)).toBeUndefined();
});

it("judges an LZ4 frame by its blocks before it is decompressed", () => {
  const decompressSync = vi.fn(() => Buffer.alloc(1));
  const block = Buffer.alloc(4 + 300);
  block.writeUInt32LE(300);
  const head = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]);
  const read = (blocks: number) =>
    recordsOf(
      compressed(3, Buffer.concat([head, ...Array(blocks).fill(block), Buffer.alloc(4)])),
      { compressionsAlgorithmsByBitmask: { 3: { decompressSync } } },
      10 * 65_536,
    );
  expect([read(21), decompressSync.mock.calls.length]).toEqual([undefined, 0]);
  expect(read(10)).toHaveLength(1);
});

/** Reads the offsets 10 to 19, one batch per fetch, and returns the warnings. */
async function read(batches: readonly StoredBatch[], tombstonesExpireMs?: number, skipLost = false) {
  const fetch = async (_: number, offset: number) => ({
    batches: [batches.find(({ lastOffset }) => lastOffset >= offset)],
    aborted: [],
  });
  const session = { topic: "t", client, fetch } as unknown as TopicSession;
  const warn = vi.fn();
  for await (const _batch of committedBatches(session, [0, 10, 20], { skipLost, warn, tombstonesExpireMs }));
  return warn.mock.calls.flat();
}

it.each([
  ["10 to 11", [batchOf(12, 19)]],
  ["13 to 14", [batchOf(8, 12), batchOf(15, 16), batchOf(18, 19)]],
  ["15 to 19", [batchOf(10, 14), batchOf(15, 19, { count: 4 })]],
  ["18 to 19", [batchOf(10, 17), batchOf(30, 31)]],
])("refuses a gap among the offsets %s only once a tombstone may have expired", async (offsets, batches) => {
  await expect(read(batches, 0)).rejects.toMatchObject({
    code: "INPUT_CHANGED",
    message: expect.stringContaining(offsets),
  });
  expect(await read(batches, 0, true)).toMatchObject([{ code: "EXTRAS_LEFT_OUT" }]);
  expect([await read(batches, Date.now() + 3_600_000), await read(batches)]).toEqual([[], []]);
});

it("takes a long pause for no loss if nothing but a marker is missing", async () => {
  const marker = batchOf(14, 14, { count: 0, isControl: true });
  expect(await read([batchOf(5, 13), marker, batchOf(15, 19), batchOf(30, 31)], 0)).toEqual([]);
});
