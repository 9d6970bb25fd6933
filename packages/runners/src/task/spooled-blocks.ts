/**
 * Writes the blocks that a task receives to disk, in the form of the segment slices that it would read on
 * Fanfold's own workers.
 */
import { closeSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { SegmentSlice } from "@fanfold/dataflow";
import type { Block } from "../blocks.js";

interface Region {
  readonly task: number;
  readonly start: number;
  readonly total: number;
  written: number;
}

/**
 * Writes blocks, which come in any order, to a file in `dir`. Returns the slices of each read.
 *
 * @throws if a part of a task's output did not come
 */
export async function spoolBlocks(
  blocks: AsyncIterable<Block>,
  reads: number,
  dir: string,
): Promise<readonly (readonly SegmentSlice[])[]> {
  const path = join(dir, "blocks");
  const file = openSync(path, "w");
  const regions = Array.from({ length: reads }, () => new Map<number, Region>());
  let end = 0;
  try {
    for await (const { read, task, offset, total, bytes } of blocks) {
      const ofRead = regions[read];
      if (ofRead === undefined) throw new Error(`a block for read ${read} of ${reads}`);
      let region = ofRead.get(task);
      if (region === undefined) {
        region = { task, start: end, total, written: 0 };
        ofRead.set(task, region);
        end += total;
      }
      for (let at = 0; at < bytes.length;)
        at += writeSync(file, bytes, at, bytes.length - at, region.start + offset + at);
      region.written += bytes.length;
    }
  } finally {
    closeSync(file);
  }
  return regions.map((ofRead) => [...ofRead.values()].map((region) => sliceOf(region, path)));
}

function sliceOf({ task, start, total, written }: Region, path: string): SegmentSlice {
  if (written !== total) throw new Error(`${written} of ${total} bytes were received from task ${task}`);
  return { path, start, end: start + total, order: task };
}
