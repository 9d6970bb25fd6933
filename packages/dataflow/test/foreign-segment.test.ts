import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { readSegmentIndex } from "../src/index.js";
import { BlockReader } from "../src/segment/block-reader.js";

const path = fileURLToPath(new URL("../../../test/released/1a45e431/grouped.segment", import.meta.url));

test.each([0, 1, 2])(
  "partition %i of a segment of 0.3.0 counts as damaged, so its map task runs again",
  (partition) => {
    const { offset, bytes } = readSegmentIndex(path).partition(partition);
    const slice = { path, start: offset, end: offset + bytes, order: 0 };
    const reader = new BlockReader(slice, { partition, windowBytes: 1024, keepsFileOpen: false });
    expect(() => reader.next()).toThrow(expect.objectContaining({ code: "SEGMENT_CORRUPT" }));
  },
);
