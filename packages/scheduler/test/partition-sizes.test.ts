import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  decodeSize,
  encodePartitionSizes,
  encodeSize,
  PartitionSizes,
} from "../src/table/partition-sizes.js";

describe("partition sizes", () => {
  it("survive one byte each within a tenth", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 20_000_000_000 }), (bytes) => {
        const shown = decodeSize(encodeSize(bytes));
        expect(Math.abs(shown - bytes)).toBeLessThanOrEqual(bytes * 0.06 + 1);
      }),
    );
  });

  it("are 64 bytes if none of many partitions is large, and at most 256", () => {
    expect(encodePartitionSizes(5_000, () => 1)).toHaveLength(64);
    expect(encodePartitionSizes(5_000, (partition) => (partition % 10 === 0 ? 1e6 : 1))).toHaveLength(256);
    expect(encodePartitionSizes(3, (partition) => partition)).toHaveLength(3);
  });

  it("add up over map attempts, in groups where there are many partitions", () => {
    const sizes = new PartitionSizes();
    for (let map = 0; map < 10; map++)
      sizes.add(
        encodePartitionSizes(3, (partition) => partition * 1_000),
        3,
      );
    const few = [...sizes.list(3)];
    expect(few[0]).toBe(0);
    expect(few[1]! / 10_000).toBeCloseTo(1, 0);
    expect(few[2]! / 20_000).toBeCloseTo(1, 0);
    const many = new PartitionSizes();
    many.add(
      encodePartitionSizes(640, (partition) => (partition < 10 ? 500 : 1)),
      640,
    );
    const list = [...many.list(640)];
    expect(list).toHaveLength(640);
    expect(new Set(list.slice(0, 10)).size).toBe(1);
    expect(list[0]! / list[10]!).toBeGreaterThan(400);
  });

  it.each([257, 400, 16_384, 99_999])(
    "tell a large partition from its neighbours, among %i",
    (partitions) => {
      const large = new Map([0, 255, 256, partitions - 1].map((at, n) => [at, (n + 1) * 1e6]));
      const sizes = new PartitionSizes();
      for (let map = 0; map < 3; map++) {
        const bytesOf = (partition: number) => (map > 0 && large.get(partition)) || 2_000;
        sizes.add(encodePartitionSizes(partitions, bytesOf), partitions);
      }
      const list = new PartitionSizes(sizes.take()).list(partitions);
      for (const [partition, bytes] of large) expect(list[partition]! / (2 * bytes)).toBeCloseTo(1, 0.8);
      expect(list.filter((bytes, partition) => !large.has(partition) && bytes > 6_600)).toHaveLength(0);
    },
  );
});
