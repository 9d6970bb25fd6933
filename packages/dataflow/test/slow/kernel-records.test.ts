/** Kernels that take, place, sort, write and merge records, held against plain JavaScript on arrays. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { keyHash, partitionOfHash } from "@fanfold/placement";
import { blockBytes, encodeKey, Kernel, ValueEncoder } from "@fanfold/records";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { writeStream } from "../../src/aggregate/combine-groups.js";
import { PartitionChooser } from "../../src/group/partition-chooser.js";
import { BlockGatherer } from "../../src/segment/block-gatherer.js";
import type { SegmentSlice } from "../../src/segment/block-reader.js";
import type { RecordStream } from "../../src/segment/record-view.js";
import { SegmentWriter } from "../../src/segment/segment-writer.js";
import { PartitionMerge } from "../../src/shuffle/partition-merge.js";
import { RecordBuffer } from "../../src/shuffle/record-buffer.js";
import { anyKeyBytes } from "../key-bytes.js";
import { makeFolder } from "../memory-ports.js";

/** By default no array has more than some ten elements, whatever is allowed. */
fc.configureGlobal({ defaultSizeToMaxWhenMaxSpecified: true });

/** Key and value in hexadecimal. */
type Row = readonly [key: string, value: string];
interface Record {
  readonly key: Buffer;
  readonly value: Buffer;
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
const rowOf = ({ key, value }: Record): Row => [hex(key), hex(value)];
const byKey = (a: Record, b: Record): number => Buffer.compare(a.key, b.key);

function rowsOf(stream: RecordStream): Row[] {
  const rows: Row[] = [];
  while (stream.next()) {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = stream.view;
    rows.push([hex(bytes.subarray(keyStart, keyEnd)), hex(bytes.subarray(valueStart, valueEnd))]);
  }
  return rows;
}

const kernel = new Kernel();
beforeEach(() => kernel.reset());

const bytesTag = 9;

describe("blocks of fixed records in a kernel's buffer", () => {
  const shape = fc.record({
    size: fc.constantFrom(1, 2, 9, 15, 16, 17, 40),
    keyShare: fc.constantFrom(0, 0.5, 1),
    partitions: fc.integer({ min: 1, max: 5 }),
    isByRange: fc.boolean(),
    /** Of which the least has no room for a second record. */
    bytesMax: fc.constantFrom(1, 2000, 2 ** 18),
    blockRecords: fc.constantFrom(1, 7, 1000),
  });
  const data = fc.array(fc.constantFrom(0, 1, 127, 128, 255), { maxLength: 2000 });
  const someBytes = fc.uint8Array({ maxLength: 20 });
  const boundary = fc.oneof(
    anyKeyBytes,
    someBytes.map((bytes) => Buffer.from([bytesTag, ...bytes])),
  );

  test("come out by partition and key, in their order, as soon as it is full", async () => {
    await fc.assert(
      fc.property(data, shape, fc.array(boundary, { minLength: 4, maxLength: 4 }), (drawn, how, bounds) => {
        kernel.reset();
        const { size, partitions, bytesMax, blockRecords } = how;
        const keyBytes = Math.floor(size * how.keyShare);
        const input = Buffer.from(drawn.slice(0, drawn.length - (drawn.length % size)));
        // Some are keys of the records themselves.
        const own = Buffer.concat([Buffer.of(bytesTag), input.subarray(0, keyBytes)]);
        const boundaries = [own, ...bounds].slice(0, partitions - 1).sort(Buffer.compare);
        const chooser = new PartitionChooser({}, partitions, how.isByRange ? boundaries : undefined);
        const buffer = new RecordBuffer({ partitions, bytesMax, memory: kernel, chooser });
        const head = new ValueEncoder().headOfBytes(size - keyBytes);
        const records = Array.from({ length: input.length / size }, (_, i) => {
          const bytes = input.subarray(i * size, (i + 1) * size);
          return {
            key: Buffer.concat([Buffer.of(bytesTag), bytes.subarray(0, keyBytes)]),
            value: Buffer.concat([head, bytes.subarray(keyBytes)]),
          };
        });
        const placeOf = ({ key }: Record): number =>
          how.isByRange
            ? boundaries.filter((bound) => Buffer.compare(bound, key) <= 0).length
            : partitionOfHash(keyHash(key, 0, key.length), partitions);
        let first = 0;
        const expectSorted = (): void => {
          const held = records.slice(first, first + buffer.count).sort(byKey);
          const streamOf = buffer.sorted();
          for (let p = 0; p < partitions; p++) {
            expect(rowsOf(streamOf(p))).toEqual(held.filter((record) => placeOf(record) === p).map(rowOf));
          }
          first += buffer.count;
          buffer.clear();
        };
        for (let at = 0; at < input.length; at += blockRecords * size) {
          const bytes = input.subarray(at, at + blockRecords * size);
          const block = { bytes, size, keyBytes, count: bytes.length / size };
          for (let done = 0; done < block.count;) {
            const taken = buffer.appendFixed(block, done, head);
            if (taken === 0) expectSorted();
            done += taken;
          }
        }
        expectSorted();
        expect(first).toBe(records.length);
      }),
      { numRuns: 200 },
    );
  });
});

describe("records written and merged by a kernel", () => {
  let folder: { path: string; remove: () => void };
  beforeEach(() => {
    folder = makeFolder();
  });
  afterEach(() => folder.remove());

  const pace = { restWhenDue: async (): Promise<void> => {} };
  const chooser = new PartitionChooser({}, 1, undefined);
  /** Around what one and two bytes can say, and what a block holds. */
  const valueBytes = fc.oneof(
    { weight: 20, arbitrary: fc.constantFrom(0, 1, 2, 15, 16, 17, 255, 256, 257) },
    { weight: 1, arbitrary: fc.constantFrom(65535, 65536, blockBytes - 3, blockBytes, 3 * blockBytes) },
  );
  const record = fc
    .tuple(anyKeyBytes, valueBytes, fc.nat(255))
    .map(([key, length, byte]): Record => ({ key, value: Buffer.alloc(length, byte) }));
  /** All of one length, or of any. */
  const records = fc.oneof(
    fc.array(record, { maxLength: 60 }),
    fc
      .array(fc.tuple(fc.nat(255), fc.nat(255)), { maxLength: 200 })
      .map((pairs) => pairs.map(([a, b]) => ({ key: Buffer.from([8, a]), value: Buffer.of(b) }))),
  );

  function write(held: readonly Record[], order: number, isGathered: boolean): [SegmentSlice, string] {
    const { mark } = kernel;
    const path = join(folder.path, String(order));
    rmSync(path, { force: true });
    const gatherer = isGathered ? new BlockGatherer(kernel) : undefined;
    const options = { partitions: 1, compression: "none", isDigested: true, gatherer } as const;
    const buffer = new RecordBuffer({ partitions: 1, bytesMax: 2 ** 22, memory: kernel, chooser });
    const writer = new SegmentWriter(path, options);
    const taken = held.filter(({ key, value }) => buffer.append(0, key, 0, key.length, value, value.length));
    expect(taken).toHaveLength(held.length);
    writeStream(buffer.sorted()(0), 0, writer, undefined);
    const { digest } = writer.finish();
    kernel.rewind(mark);
    return [{ path, start: 0, end: writer.ends[0]!, order }, digest];
  }

  test("are those that were given, by key and then by source, in the same blocks as without one", async () => {
    const memoryBytes = fc.constantFrom(1, 2 ** 24);
    await fc.assert(
      fc.property(fc.array(records, { maxLength: 5 }), memoryBytes, async (lists, memory) => {
        kernel.reset();
        const slices = lists.map((held, order) => {
          const [, digest] = write(held, order, false);
          const [slice, found] = write(held, order, true);
          expect(found).toBe(digest);
          return slice;
        });
        const options = { partition: 0, memoryBytes: memory, workDir: folder.path, combine: undefined, pace };
        const merge = await PartitionMerge.open(slices, { ...options, kernel });
        const expected = lists.flat().sort(byKey).map(rowOf);
        try {
          expect(rowsOf(merge.stream)).toEqual(expected);
          expect(merge.keys).toBe(new Set(expected.map(([key]) => key)).size);
        } finally {
          merge.close();
        }
      }),
      { numRuns: 100 },
    );
  });

  test.each([6, 7])(
    "keep number keys apart that differ only in a late block's last byte, with values of %i bytes",
    async (length) => {
      const count = Math.ceil(blockBytes / 8);
      const lists = [2, 1, 0].map((last) =>
        [2 ** 52 + last, ...Array.from({ length: count }, (_, i) => (i * 7) % 1000)].map((key, i) => ({
          key: Buffer.from(encodeKey(key)),
          value: Buffer.alloc(length, i + last),
        })),
      );
      const slices = lists.map((list, order) => write(list, order, true)[0]);
      const options = { partition: 0, memoryBytes: 2 ** 24, workDir: folder.path, combine: undefined, pace };
      const merge = await PartitionMerge.open(slices, { ...options, kernel });
      try {
        expect(rowsOf(merge.stream)).toEqual(lists.flat().sort(byKey).map(rowOf));
        expect(merge.keys).toBe(1003);
      } finally {
        merge.close();
      }
    },
  );

  test("make as many blocks as without one, wherever those end", () => {
    const key = Buffer.from(encodeKey("k"));
    for (const length of [0, 1, 60, 61, 62, 1000, blockBytes - 4, blockBytes - 3]) {
      const count = Math.ceil((2.5 * blockBytes) / (length + 4));
      const held = Array.from({ length: count }, () => ({ key, value: Buffer.alloc(length) }));
      expect(write(held, 0, true)[1]).toBe(write(held, 0, false)[1]);
    }
  });
});

test("keys of one length are sorted stably, wherever they differ, also if only a late one does", async () => {
  const draws = fc.record({
    length: fc.integer({ min: 1, max: 20 }),
    places: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
    latePlace: fc.option(fc.nat()),
  });
  await fc.assert(
    fc.property(draws, ({ length, places, latePlace }) => {
      kernel.reset();
      const chooser = new PartitionChooser({}, 1, undefined);
      const buffer = new RecordBuffer({ partitions: 1, bytesMax: 2 ** 18, memory: kernel, chooser });
      const records = Array.from({ length: 300 }, (_, index) => {
        const key = Buffer.alloc(length, bytesTag);
        for (const [digit, place] of places.entries()) key[place % length] = ((index * 7) >> digit) % 3;
        if (index === 299 && latePlace !== null) key[latePlace % length] = 4;
        return { key, value: Buffer.from(String(index)) };
      });
      for (const { key, value } of records) buffer.append(0, key, 0, length, value, value.length);
      expect(rowsOf(buffer.sorted()(0))).toEqual(records.toSorted(byKey).map(rowOf));
    }),
    { numRuns: 200 },
  );
});
