import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { decodeKeyAt, decodeValueAt, takeKernel } from "@fanfold/records";
import { expect, onTestFinished, test } from "vitest";
import { readSegmentIndex } from "../src/index.js";
import { readBlockHeader } from "../src/segment/segment-format.js";
import { PartitionMerge } from "../src/shuffle/partition-merge.js";
import { slicesOfPiece } from "../src/shuffle/partition-piece.js";
import { makeFolder } from "./memory-ports.js";

const path = fileURLToPath(new URL("../../../test/released/1a45e431/grouped.segment", import.meta.url));

/** The pairs that the `SegmentWriter` of that release was given, with `isGrouped`. */
const partitions = [
  Array.from({ length: 140_000 }, (_, i) => ["key".repeat(1 + Math.floor(i / 50_000)), i % 7]),
  [0, -1, 2 ** 51, -(2 ** 51), 2 ** 29, 300].map((value, i) => [i >> 1, value]),
  [1, 2, "ü", { a: [null] }, undefined, 0.5, "x".repeat(70_000)].map((value, i) => [[Math.min(i, 3)], value]),
];

test.each([
  [false, 1],
  [true, 1],
  [true, 3],
])("grouped blocks of 0.3.0 are merged (with a kernel: %s) in %i pieces", async (hasKernel, of) => {
  for (const [partition, pairs] of partitions.entries()) {
    const { offset, bytes } = readSegmentIndex(path).partition(partition);
    expect(readBlockHeader(readFileSync(path), offset)?.isGrouped).toBe(true);
    const twice = [0, 1].map((order) => ({ path, start: offset, end: offset + bytes, order }));
    const found: unknown[] = [];
    for (let index = 0; index < of; index++) {
      const folder = makeFolder();
      onTestFinished(folder.remove);
      const place = { partition, workDir: folder.path };
      const merge = await PartitionMerge.open(slicesOfPiece([twice], { index, of, by: "rows" }, place)[0]!, {
        ...place,
        memoryBytes: 2 ** 24,
        combine: undefined,
        kernel: hasKernel ? takeKernel() : undefined,
        pace: { restWhenDue: async () => undefined },
      });
      while (merge.stream.next()) {
        const { bytes, keyStart, keyEnd, valueStart, valueEnd } = merge.stream.view;
        found.push([decodeKeyAt(bytes, keyStart, keyEnd), decodeValueAt(bytes, valueStart, valueEnd)]);
      }
      merge.close();
    }
    const expected = [...pairs, ...pairs].sort(([a], [b]) => String(a).localeCompare(String(b)));
    expect(JSON.stringify(found) === JSON.stringify(expected), `partition ${partition}`).toBe(true);
  }
});
