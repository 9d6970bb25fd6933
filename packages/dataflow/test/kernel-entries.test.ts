/** The kernels that sort a table and write it as a segment, held against a sort of arrays and a writer of single records. */
import { join } from "node:path";
import type { Key } from "@fanfold/job";
import { keyHash, partitionOfHash } from "@fanfold/placement";
import { encodeKey, encodeValue, Kernel, KeyEncoder, NumericTable, SortedEntries } from "@fanfold/records";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { PartitionChooser } from "../src/group/partition-chooser.js";
import { SegmentWriter } from "../src/segment/segment-writer.js";
import { ShortKeys } from "../src/shuffle/short-keys.js";
import { anyKeyBytes, exactNumber } from "./key-bytes.js";
import { makeFolder } from "./memory-ports.js";

/** By default no array has more than some ten elements, whatever is allowed. */
fc.configureGlobal({ defaultSizeToMaxWhenMaxSpecified: true });

let folder: { path: string; remove: () => void };
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => folder.remove());

const kernel = new Kernel();
beforeEach(() => kernel.reset());

/** Many that differ late, or only in their length. */
const alike = fc
  .tuple(
    fc.constantFrom("", "eight b", "eight by", "alike for sixteen", "alike for more than sixteen bytes "),
    fc.integer({ min: 0, max: 99 }),
    fc.constantFrom("", "\0", "\0\0"),
  )
  .map(([first, number, last]) => Buffer.from(encodeKey(`${first}${number}${last}`)));
const value = fc.oneof(
  exactNumber,
  fc.constantFrom(126, 127, 128, -127, -128, -129, 16383, 16384, 2 ** 31 - 1, -(2 ** 31), 2 ** 53, 0.1),
);

interface Entry {
  readonly key: Buffer;
  readonly value: number;
  readonly partition: number;
}

/** A segment of one record after the other. */
function digestOf(entries: readonly Entry[], partitions: number): string {
  const writer = new SegmentWriter(join(folder.path, "expected"), {
    partitions,
    compression: "none",
    isDigested: true,
  });
  for (const { key, value: number, partition } of entries) {
    const bytes = Buffer.from(encodeValue(number));
    writer.append(partition, key, 0, key.length, bytes, 0, bytes.length);
  }
  return writer.finish().digest;
}

function expectSorted(
  pairs: ReadonlyMap<string, number>,
  boundaries: readonly Buffer[] | undefined,
  partitions: number,
  leavesOut: boolean,
): void {
  folder.remove();
  folder = makeFolder();
  kernel.reset();
  const chooser = new PartitionChooser({}, partitions, boundaries);
  const table = new NumericTable({ fold: "max", chooser, bytesMax: 2 ** 20, memory: kernel });
  const gathered = new ShortKeys(kernel, "max");
  const makeRoom = (): void => expect(table.makeRoom(64)).toBe(true);
  const entries = Array.from(pairs, ([name, number]): Entry => {
    const key = Buffer.from(name, "hex");
    if (gathered.isFull) gathered.flush(table, makeRoom);
    expect(gathered.addEncoded(key, key.length, number)).toBe(true);
    const partition =
      boundaries === undefined
        ? partitionOfHash(keyHash(key, 0, key.length), partitions)
        : boundaries.filter((bound) => Buffer.compare(bound, key) <= 0).length;
    return { key, value: number, partition };
  });
  gathered.flush(table, makeRoom);
  const expected = entries
    .filter((entry) => !leavesOut || entry.value !== 0)
    .sort((a, b) => a.partition - b.partition || Buffer.compare(a.key, b.key));
  const sorted = new SortedEntries(kernel, table, { partitions, chooser, leavesOut });
  const found = Array.from({ length: sorted.count }, (_, index) => {
    const { start, end } = table.keyAt(sorted.numberAt(index));
    return kernel.bytes.toString("hex", start, end);
  });
  expect(found).toEqual(expected.map(({ key }) => key.toString("hex")));
  const path = join(folder.path, "found");
  const writer = new SegmentWriter(path, { partitions, compression: "none", isDigested: true });
  sorted.writeTo(writer);
  expect(writer.finish().digest).toBe(digestOf(expected, partitions));
}

test("entries come by partition and key, and make the segment that their records would make", async () => {
  const key = fc.oneof({ weight: 5, arbitrary: alike }, anyKeyBytes).filter(({ length }) => length <= 64);
  const pairs = fc
    .array(fc.tuple(key, value), { maxLength: 600 })
    .map((drawn) => new Map(drawn.map(([bytes, number]) => [bytes.toString("hex"), number])));
  const bounds = fc.array(key, { minLength: 4, maxLength: 4 });
  await fc.assert(
    fc.property(pairs, fc.option(bounds), fc.integer({ min: 1, max: 5 }), fc.boolean(), (...drawn) => {
      const [held, boundaries, partitions, leavesOut] = drawn;
      const own = boundaries?.slice(0, partitions - 1).sort(Buffer.compare);
      expectSorted(held, own, partitions, leavesOut);
    }),
    { numRuns: 100 },
  );
});

test("so many that they are several blocks end each where their records would", () => {
  for (const length of [1, 16, 17, 40]) {
    const keys = Array.from({ length: 9000 }, (_, i) =>
      encodeKey(`${(i * 7919) % 9000}`.padStart(length, "k")),
    );
    expectSorted(
      new Map(keys.map((key, i) => [Buffer.from(key).toString("hex"), i * i])),
      undefined,
      2,
      false,
    );
  }
});

test("lines of keys that are much longer as text stay within their room", () => {
  const chooser = new PartitionChooser({}, 1, undefined);
  const table = new NumericTable({ fold: "sum", chooser, bytesMax: 2 ** 23, memory: kernel });
  const encoder = new KeyEncoder();
  // The last is longer than what is written at a time.
  const keys = [...Array.from({ length: 1500 }, (_, i) => i), 60_000].map(
    (length): Key => new Array(length).fill(false),
  );
  for (const key of keys) {
    encoder.encode(key);
    expect(table.add(key, encoder, 1)).toBe(true);
  }
  const sorted = new SortedEntries(kernel, table, { partitions: 1, chooser });
  const { end } = sorted.linesFrom(0, "jsonLines");
  const guard = kernel.allocate(2 ** 20);
  kernel.bytes.fill(0xaa, guard, guard + 2 ** 20);
  expect(end).toBeLessThanOrEqual(guard);
  const found: string[] = [];
  for (let index = 0; index < sorted.count;) {
    const lines = sorted.linesFrom(index, "jsonLines");
    found.push(...lines.bytes.toString("latin1", lines.start, lines.end).split("\n").slice(0, -1));
    index = lines.next;
    if (!lines.needsFallback) continue;
    expect(index).toBe(sorted.count - 1);
    break;
  }
  expect(found).toEqual(keys.slice(0, -1).map((key) => JSON.stringify({ key, value: 1 })));
  expect(kernel.bytes.subarray(guard, guard + 2 ** 20).every((byte) => byte === 0xaa)).toBe(true);
});
