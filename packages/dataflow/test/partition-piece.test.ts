import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { PartitionPiece } from "@fanfold/job";
import { decodeKeyAt, decodeValueAt, encodeKey, encodeValue } from "@fanfold/records";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { SegmentSlice } from "../src/segment/block-reader.js";
import { decodeOutline, encodeOutline, spansOf } from "../src/segment/outline.js";
import { SegmentWriter } from "../src/segment/segment-writer.js";
import { PartitionMerge } from "../src/shuffle/partition-merge.js";
import { blocksOfPiece, slicesOfPiece } from "../src/shuffle/partition-piece.js";
import { makeFolder } from "./memory-ports.js";
import { type Random, randomOf } from "./random-numbers.js";

let folder: { path: string; remove: () => void };
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => folder.remove());

type Row = readonly [key: number, text: string];
const partition = 2;

/** Values that fill a block with some forty rows. */
const filler = "x".repeat(3_000);

/** Rows of one segment, of which half may have one key. */
function rowsOf(random: Random, name: string): Row[] {
  const keys = 1 + random(60);
  const hot = random(3) === 0 ? -1 : random(keys);
  const rows = Array.from({ length: random(400) }, (_, i): Row => {
    const key = hot >= 0 && random(2) === 0 ? hot : random(keys);
    return [key, `${name}/${i}/${filler}`];
  });
  return rows.sort(([a], [b]) => a - b);
}

function write(rows: readonly Row[], order: number): SegmentSlice {
  const path = join(folder.path, `segment-${order}-${rows[0]?.[1].slice(0, 5).replaceAll("/", "-")}`);
  const writer = new SegmentWriter(path, {
    partitions: partition + 2,
    compression: order % 2 === 0 ? "auto" : "none",
    isDigested: false,
  });
  for (const at of [partition - 1, partition, partition + 1])
    for (const [key, text] of rows) {
      const [keyBytes, value] = [Buffer.from(encodeKey(key)), Buffer.from(encodeValue(text))];
      writer.append(at, keyBytes, 0, keyBytes.length, value, 0, value.length);
    }
  writer.finish();
  return { path, start: writer.ends[partition - 1]!, end: writer.ends[partition]!, order };
}

async function read(slices: readonly SegmentSlice[]): Promise<Row[]> {
  const merge = await PartitionMerge.open(slices, {
    partition,
    memoryBytes: 64 * 2 ** 20,
    workDir: folder.path,
    combine: undefined,
    pace: { restWhenDue: async () => undefined },
  });
  const rows: Row[] = [];
  const { stream } = merge;
  while (stream.next()) {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = stream.view;
    const text = decodeValueAt(bytes, valueStart, valueEnd) as string;
    rows.push([decodeKeyAt(bytes, keyStart, keyEnd) as number, text.slice(0, -filler.length)]);
  }
  merge.close();
  return rows;
}

describe("pieces of a partition", () => {
  it.each(Array.from({ length: 24 }, (_, seed) => seed))(
    "are all its rows in order, each in one piece, whatever the segments: seed %i",
    async (seed) => {
      const random = randomOf(seed);
      const [left, right] = ["l", "r"].map((side) =>
        Array.from({ length: 1 + random(5) }, (_, order) => write(rowsOf(random, `${side}${order}`), order)),
      ) as [SegmentSlice[], SegmentSlice[]];
      const of = 2 + random(6);
      for (const by of ["rows", "keys"] as const) {
        const pieces = await piecesOf([left, right], of, by);
        expect(pieces.flatMap(([own]) => own)).toEqual(await read(left));
        const others = await read(right);
        for (const [own = [], theirs = []] of pieces) {
          const keys = new Set(own.map(([key]) => key));
          // Whatever is joined with a row is in its piece, and all of it.
          const wanted = others.filter(([key]) => keys.has(key));
          expect(theirs.filter(([key]) => keys.has(key))).toEqual(wanted);
        }
        if (by === "keys") expect(pieces.flatMap(([, theirs]) => theirs)).toEqual(others);
      }
    },
  );

  it("share a key that has most of the rows, where rows may be cut", async () => {
    const slices = [0, 1, 2].map((order) =>
      write(
        Array.from({ length: 400 }, (_, i): Row => [i < 40 ? 1 : 7, `s${order}/${i}/${filler}`]),
        order,
      ),
    );
    const pieces = await piecesOf([slices], 4, "rows");
    for (const [own = []] of pieces) expect(Math.abs(own.length - 300)).toBeLessThan(60);
    const whole = await piecesOf([slices], 4, "keys");
    expect(whole.map(([own = []]) => own.filter(([key]) => key === 7).length).sort()).toEqual([
      0, 0, 0, 1080,
    ]);
  });
});

it("a damaged outline is refused", () => {
  const encoded = encodeOutline(opened(write([[1, filler]], 0)));
  expect(decodeOutline(encoded, "/fetched", 0)).toMatchObject([{ records: 1 }]);
  for (let at = 0; at < encoded.length; at += 1) {
    const damaged = Buffer.from(encoded.map((byte, index) => (index === at ? byte ^ 1 : byte)));
    expect(() => decodeOutline(damaged, "/fetched", 0)).toThrow(/checksum/);
  }
});

function opened(slice: SegmentSlice) {
  const bytes = readFileSync(slice.path);
  return { ...slice, mapTask: slice.order, read: (start: number, end: number) => bytes.subarray(start, end) };
}

/** Returns the slices as a task has them that fetches only the blocks of its piece. */
function fetched(
  sides: readonly (readonly SegmentSlice[])[],
  piece: PartitionPiece,
  isRemote: (slice: SegmentSlice) => boolean,
): readonly (readonly SegmentSlice[])[] {
  const outlineOf = (slice: SegmentSlice) => decodeOutline(encodeOutline(opened(slice)), slice.path, 0);
  const outlined = sides.map((slices) =>
    slices.map((slice) =>
      isRemote(slice) ? { ...slice, end: slice.start, outline: outlineOf(slice) } : slice,
    ),
  );
  const wanted = blocksOfPiece(outlined, piece, partition);
  return outlined.map((slices, side) =>
    slices.map((slice, at) => {
      const blocks = wanted.get(slice);
      if (!isRemote(slice) || blocks === undefined) return slice;
      const spans = spansOf(opened(sides[side]![at]!)).slice(...blocks);
      return { ...slice, start: spans[0]!.start, end: spans.at(-1)!.end, firstBlock: blocks[0] };
    }),
  );
}

async function piecesOf(
  sides: readonly (readonly SegmentSlice[])[],
  of: number,
  by: PartitionPiece["by"],
): Promise<readonly (readonly Row[])[][]> {
  const pieces: (readonly Row[])[][] = [];
  for (let index = 0; index < of; index += 1) {
    const workDir = mkdtempSync(join(folder.path, "attempt-"));
    const slices = slicesOfPiece(sides, { index, of, by }, { partition, workDir });
    const rows: Row[][] = [];
    for (const side of slices) rows.push(await read(side));
    pieces.push(rows);
    // Every third segment is on this machine, and a different third for each piece.
    const remote = fetched(sides, { index, of, by }, ({ order }) => (order + index) % 3 !== 0);
    const place = { partition, workDir: mkdtempSync(join(folder.path, "attempt-")) };
    for (const [side, own] of slicesOfPiece(remote, { index, of, by }, place).entries())
      expect(await read(own)).toEqual(rows[side]);
  }
  return pieces;
}
