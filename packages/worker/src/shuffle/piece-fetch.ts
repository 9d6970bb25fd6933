/** Fetches one piece of a split partition: first the outlines of the segments on other machines, and then the piece's blocks. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { blocksOfPiece, decodeOutline, type SegmentSlice } from "@fanfold/dataflow";
import type { PartitionPiece } from "@fanfold/job";
import { readRange } from "../disk/segment-cache.js";
import { type FetchRequest, fetchSegments } from "./shuffle-fetch.js";

/** One shuffle, or one side of a join. */
export interface PieceSide {
  readonly request: FetchRequest;
  /** Receives the slices after each step, so that damage can be traced to its map task. */
  onSlices(slices: readonly SegmentSlice[]): void;
}

/** @throws {FetchFailure}, `SEGMENT_CORRUPT` */
export async function fetchPiece(
  sides: readonly PieceSide[],
  piece: PartitionPiece,
  partition: number,
): Promise<void> {
  const outlined: (readonly SegmentSlice[])[] = [];
  for (const side of sides) outlined.push(await fetchOutlines(side));
  const wanted = blocksOfPiece(outlined, piece, partition);
  for (const [index, { request, onSlices }] of sides.entries()) {
    const isMissing = (slice: SegmentSlice): boolean => slice.outline !== undefined && wanted.has(slice);
    const missing = new Map(outlined[index]!.filter(isMissing).map((slice) => [slice.order, slice]));
    const only = new Map([...missing].map(([task, slice]) => [task, wanted.get(slice)!]));
    const onLocal = ({ order }: SegmentSlice): void => void missing.delete(order);
    request.known.rewind();
    const had = outlined[index]!.filter((slice) => !isMissing(slice));
    const slices = await fetchSegments({ ...request, only, onLocal }, had);
    onSlices(
      slices.map((slice) => {
        const outline = missing.get(slice.order)?.outline;
        return outline === undefined ? slice : { ...slice, outline, firstBlock: only.get(slice.order)![0] };
      }),
    );
  }
}

/** Returns the segments of this machine whole, and the others as empty slices with an outline. */
async function fetchOutlines({ request, onSlices }: PieceSide): Promise<readonly SegmentSlice[]> {
  const [workDir, local] = [join(request.workDir, "outlines"), new Set<SegmentSlice>()];
  mkdirSync(workDir);
  const onLocal = (slice: SegmentSlice): void => void local.add(slice);
  const slices = await fetchSegments({ ...request, workDir, only: "outlines", onLocal });
  onSlices(slices);
  return slices.map((slice) => {
    if (local.has(slice)) return slice;
    const { path, start, end, order } = slice;
    return {
      path,
      start,
      end: start,
      order,
      outline: decodeOutline(readRange(path, start, end), path, order),
    };
  });
}
