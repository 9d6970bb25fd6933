/** Kernels that fold numbers by key, held against a map: whatever the keys, however many at a time, however little room. */
import { join } from "node:path";
import { env } from "node:process";
import { count, max, min, sum } from "@fanfold/job";
import { keyHash } from "@fanfold/placement";
import {
  encodeKey,
  encodeValue,
  entryBytes,
  Kernel,
  KeyEncoder,
  type NumericFold,
  NumericTable,
} from "@fanfold/records";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { HashAggregation } from "../../src/aggregate/hash-aggregation.js";
import { PartitionChooser } from "../../src/group/partition-chooser.js";
import type { SegmentSlice } from "../../src/segment/block-reader.js";
import { SegmentWriter } from "../../src/segment/segment-writer.js";
import { ShortKeys, shortKeyBytesMax } from "../../src/shuffle/short-keys.js";
import { anyKeyBytes, eachEntry, exactNumber, FoldOracle, type Folds } from "../key-bytes.js";
import { makeFolder } from "../memory-ports.js";

/** By default no array has more than some ten elements, whatever is allowed. */
fc.configureGlobal({ defaultSizeToMaxWhenMaxSpecified: true });

/** Keys up to this size lie in their entries. */
const inlineBytesMax = 16;
// Also where all other tests do without.
env["FANFOLD_OFF"] = "";

const chooser = new PartitionChooser({}, 1, undefined);
const kernel = new Kernel();
beforeEach(() => kernel.reset());

/** The least table, which has room for some 150 keys, and larger ones. */
const tableBytes = fc.constantFrom(1, 2 ** 16, 2 ** 20);
const anyFold = fc.constantFrom<NumericFold[]>("sum", "min", "max");
/** Kernels take up to 64 keys together: fewer, as many, and a few more, or as many as are gathered. */
const anyCount = fc.oneof(fc.constantFrom(0, 1, 63, 64, 65, 128, 511, 512, 513), fc.nat(700));

function tableOf(fold: NumericFold, bytesMax: number): NumericTable {
  return new NumericTable({ fold, chooser, bytesMax, memory: kernel });
}

/** Moves what the table holds to `found`. */
function drain(table: NumericTable, found: FoldOracle): void {
  eachEntry(table, (bytes, start, end, value) => {
    found.add(bytes.subarray(start, end), value);
  });
  table.clear();
}

describe("pairs gathered for a kernel", () => {
  test("are folded as a map folds them, in batches of any size and into a table that keeps filling up", async () => {
    const keys = fc.array(fc.tuple(anyKeyBytes, exactNumber), { minLength: 1, maxLength: 300 });
    await fc.assert(
      fc.property(keys, anyCount, anyFold, tableBytes, (pairs, most, fold, bytesMax) => {
        kernel.reset();
        const table = tableOf(fold, bytesMax);
        const gathered = new ShortKeys(kernel, fold);
        const [found, expected] = [new FoldOracle(fold), new FoldOracle(fold)];
        const makeRoom = (): void => {
          if (!table.makeRoom(shortKeyBytesMax)) drain(table, found);
        };
        for (let i = 0; i < most; i++) {
          const [key, value] = pairs[i % pairs.length]!;
          const isShort = key.length <= shortKeyBytesMax;
          expect(gathered.addEncoded(key, key.length, value)).toBe(isShort);
          if (isShort) expected.add(key, value);
          if (gathered.isFull) gathered.flush(table, makeRoom);
        }
        gathered.flush(table, makeRoom);
        drain(table, found);
        expect(found.folded).toEqual(expected.folded);
      }),
      { numRuns: 300 },
    );
  });

  test("may be any short strings, which get the bytes that the key encoder gives them", async () => {
    const unit = fc.constantFrom(
      "a",
      "\0",
      "\x7f",
      "\x80",
      "é",
      "\u0100",
      "\u07ff",
      "\u0800",
      "\u8000",
      "\ud800",
      "\udfff",
      "\uffff",
    );
    const key = fc.oneof(
      fc.string({ maxLength: 90, size: "max" }),
      fc.string({ unit, maxLength: 90, size: "max" }),
      fc.tuple(fc.nat(40), unit).map(([length, last]) => "a".repeat(length) + last),
      fc.constantFrom("", "__proto__", "\uffff".repeat(84)),
      fc.tuple(fc.nat()),
    );
    await fc.assert(
      fc.property(fc.array(key, { maxLength: 600, size: "max" }), tableBytes, (keys, bytesMax) => {
        kernel.reset();
        const table = tableOf("sum", bytesMax);
        const gathered = new ShortKeys(kernel, "sum");
        const [found, expected] = [new FoldOracle("sum"), new FoldOracle("sum")];
        for (const [index, each] of keys.entries()) {
          if (typeof each === "string") gathered.add(each, index);
          else gathered.addTuple(each, index);
          if (each.length <= 84) expected.add(encodeKey(each), index);
        }
        gathered.flush(table, () => table.makeRoom(shortKeyBytesMax) || drain(table, found));
        drain(table, found);
        expect(found.folded).toEqual(expected.folded);
      }),
      { numRuns: 40 },
    );
  });
});

test("long keys of the same hash are told apart, by what they are made of and by their length", () => {
  const texts = [
    ...["same hash, 00000000", "same hash, 0043:w1h"],
    ...["0000000000000000031J:fQ", "0000000000000000031", "0000000000000000031J:fQ"],
  ];
  const keys = texts.map((text) => Buffer.from(encodeKey(text)));
  expect(new Set(keys.map((key) => keyHash(key, 0, key.length))).size).toBe(2);
  const table = tableOf("sum", 1);
  const gathered = new ShortKeys(kernel, "sum");
  const [found, expected] = [new FoldOracle("sum"), new FoldOracle("sum")];
  for (const [index, key] of keys.entries()) {
    gathered.addEncoded(key, key.length, index);
    expected.add(key, index);
  }
  gathered.flush(table, () => undefined);
  drain(table, found);
  expect(found.folded).toEqual(expected.folded);
  expect(found.folded.size).toBe(4);
});

test("entries of another table are added to those of the same keys, but for zeros", async () => {
  const pairs = fc.array(fc.tuple(anyKeyBytes, exactNumber), { maxLength: 300 });
  await fc.assert(
    fc.property(pairs, pairs, tableBytes, (own, others, bytesMax) => {
      kernel.reset();
      const encoder = new KeyEncoder();
      const [table, other] = [tableOf("sum", bytesMax), tableOf("sum", 2 ** 20)];
      const [found, expected] = [new FoldOracle("sum"), new FoldOracle("sum")];
      const addOne = (key: Uint8Array, value: number): void => {
        use(encoder, key);
        if (table.add("", encoder, value)) return;
        drain(table, found);
        table.add("", encoder, value);
      };
      for (const [key, value] of own) {
        addOne(key, value);
        expected.add(key, value);
      }
      for (const [key, value] of others) {
        use(encoder, key);
        other.add("", encoder, value);
      }
      const at = kernel.allocate(other.count * entryBytes);
      other.copyEntries(0, other.count, kernel.bytes, at);
      let next = 0;
      for (let call = 0; next < other.count; call++) {
        // Each adds one at least, or is followed by what it has left, or by room.
        expect(call).toBeLessThanOrEqual(2 * other.count);
        table.withKernel(kernel, () => {
          next += kernel.calls.addEntries(at + next * entryBytes, other.count - next);
        });
        if (next === other.count) break;
        // A key that is not in its entry, or no room: both are the caller's.
        const { start, end } = other.keyAt(next);
        if (end - start > inlineBytesMax && other.valueAt(next) !== 0) {
          addOne(kernel.bytes.subarray(start, end), other.valueAt(next));
          next += 1;
        } else if (!table.makeRoom(1)) drain(table, found);
      }
      for (let i = 0; i < other.count; i++) {
        const { start, end } = other.keyAt(i);
        const value = other.valueAt(i);
        if (value !== 0) expected.add(kernel.bytes.subarray(start, end), value);
      }
      drain(table, found);
      expect(found.folded).toEqual(expected.folded);
    }),
    { numRuns: 200 },
  );
});

/** Puts a key into an encoder as if it had been encoded. */
function use(encoder: KeyEncoder, key: Uint8Array): void {
  encoder.encode("");
  encoder.words.fill(0);
  encoder.bytes.set(key);
  encoder.length = key.length;
}

describe("a partition folded in a kernel", () => {
  let folder: { path: string; remove: () => void };
  beforeEach(() => {
    folder = makeFolder();
  });
  afterEach(() => folder.remove());

  const pace = { restWhenDue: async (): Promise<void> => {} };
  type Pair = readonly [key: Buffer, value: unknown];

  function sliceOf(pairs: readonly Pair[], order: number): SegmentSlice {
    const path = join(folder.path, String(order));
    const writer = new SegmentWriter(path, { partitions: 1, compression: "none", isDigested: false });
    for (const [key, value] of pairs) {
      const bytes = Buffer.from(encodeValue(value));
      writer.append(0, key, 0, key.length, bytes, 0, bytes.length);
    }
    writer.finish();
    return { path, start: 0, end: writer.ends[0]!, order };
  }

  /** By key, in the order of keys; undefined where a kernel cannot do it. */
  async function foldedOf(
    lists: readonly (readonly Pair[])[],
    aggregator: unknown,
    memoryBytes: number,
  ): Promise<Folds | undefined> {
    folder.remove();
    folder = makeFolder();
    const folded = HashAggregation.take({
      partition: 0,
      aggregator: aggregator as never,
      memoryBytes: memoryBytes / 2,
      pace,
    })!;
    try {
      if (!(await folded.fill(lists.map(sliceOf)))) return undefined;
      const all = Array.from({ length: folded.count }, (_, index) => folded.at(index));
      return new Map(
        all.map(({ key, value }) => [Buffer.from(encodeKey(key as never)).toString("hex"), value]),
      );
    } finally {
      folded.close();
    }
  }

  /** Those that are keys: they are decoded. */
  const wholeKey = anyKeyBytes.filter((key) => {
    const text = key.subarray(1);
    return key[0] !== 8 || Buffer.compare(Buffer.from(text.toString()), text) === 0;
  });

  test.each([
    ["sum", sum()],
    ["min", min()],
    ["max", max()],
  ] as const)("is that of a map, in the order of its keys: %s", async (fold, aggregator) => {
    const lists = fc.array(fc.array(fc.tuple(wholeKey, exactNumber), { maxLength: 150 }), { maxLength: 3 });
    await fc.assert(
      fc.property(lists, async (pairs) => {
        const expected = new FoldOracle(fold);
        for (const [key, value] of pairs.flat()) expected.add(key, value);
        const found = (await foldedOf(pairs, aggregator, 2 ** 20))!;
        expect(found).toEqual(expected.folded);
        expect([...found.keys()]).toEqual([...expected.folded.keys()].sort());
      }),
      { numRuns: 60 },
    );
  });

  test("counts values that are no numbers, and leaves those to others that it cannot add", async () => {
    const pairs = [Buffer.from(encodeKey("a")), Buffer.from(encodeKey("a")), Buffer.from(encodeKey("b"))].map(
      (key, index): Pair => [key, index === 1 ? "text" : index],
    );
    const counts = await foldedOf([pairs], count(), 2 ** 20);
    expect([...counts!.values()]).toEqual([2, 1]);
    for (const aggregator of [sum(), min(), max()]) {
      expect(await foldedOf([pairs], aggregator, 2 ** 20)).toBeUndefined();
    }
  });

  test("is left to others when the table has no room for all keys, however many of them", async () => {
    const pairs = Array.from({ length: 600 }, (_, i): Pair => [Buffer.from(encodeKey(`k${i}`)), i]);
    const outcomes = new Set<boolean>();
    for (const most of [0, 1, 100, 152, 153, 154, 200, 217, 218, 600]) {
      const found = await foldedOf([pairs.slice(0, most)], sum(), 1);
      outcomes.add(found === undefined);
      if (found !== undefined)
        expect([...found.values()].reduce((a, b) => a + b, 0)).toBe(
          pairs.slice(0, most).reduce((a, [, value]) => a + (value as number), 0),
        );
    }
    expect(outcomes).toEqual(new Set([true, false]));
  });
});

test("the first of equal minima wins, whichever keys come before and between them", () => {
  kernel.reset();
  const table = tableOf("min", 2 ** 20);
  const gathered = new ShortKeys(kernel, "min");
  for (let i = 0; i < 20; i++) gathered.add("a key of some length", 1);
  gathered.add("k", -0);
  for (let i = 0; i < 200; i++) gathered.addTuple([1], 1);
  gathered.add("k", 0);
  gathered.flush(table, () => table.makeRoom(shortKeyBytesMax));
  expect(Array.from({ length: table.count }, (_, n) => table.valueAt(n)).sort()).toEqual([-0, 1, 1]);
});
