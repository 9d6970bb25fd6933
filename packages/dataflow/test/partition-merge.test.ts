import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  decodeValueAt,
  encodeKey,
  encodeValue,
  Kernel,
  mergeFilesMax,
  mergeSourcesMax,
  tinySourceWeight,
} from "@fanfold/records";
import { afterEach, beforeEach, expect, test } from "vitest";
import { StreamWriter } from "../src/aggregate/combine-groups.js";
import { BlockGatherer } from "../src/segment/block-gatherer.js";
import type { SegmentSlice } from "../src/segment/block-reader.js";
import { readSegmentIndex } from "../src/segment/segment-index.js";
import { SegmentWriter } from "../src/segment/segment-writer.js";
import { PartitionMerge } from "../src/shuffle/partition-merge.js";
import { makeFolder } from "./memory-ports.js";
import { randomOf } from "./random-numbers.js";

let folder: { path: string; remove: () => void };
beforeEach(() => {
  folder = makeFolder();
});
afterEach(() => folder.remove());

const pace = { restWhenDue: async (): Promise<void> => {} };
const openFiles = (): number => readdirSync("/proc/self/fd").length;

/** A segment of one partition with the keys `a` and `b`, whose values are `order`. */
function writeSegment(order: number): SegmentSlice {
  const path = join(folder.path, `segment-${order}`);
  const writer = new SegmentWriter(path, { partitions: 1, compression: "none", isDigested: false });
  const value = Buffer.from(encodeValue(order));
  for (const key of ["a", "b"]) {
    const bytes = Buffer.from(encodeKey(key));
    writer.append(0, bytes, 0, bytes.length, value, 0, value.length);
  }
  writer.finish();
  return { path, start: 0, end: writer.ends[0] ?? 0, order };
}

async function mergedValues(
  slices: readonly SegmentSlice[],
  memoryBytes: number,
  kernel: Kernel | undefined,
): Promise<[number[], number, number]> {
  const options = { partition: 0, memoryBytes, workDir: folder.path, combine: undefined, pace, kernel };
  const before = existsSync("/proc/self/fd") ? openFiles() : 0;
  const merge = await PartitionMerge.open(slices, options);
  const values: number[] = [];
  let filesMax = 0;
  while (merge.stream.next()) {
    const { bytes, valueStart, valueEnd } = merge.stream.view;
    values.push(decodeValueAt(bytes, valueStart, valueEnd) as number);
    if (before > 0 && values.length % 50 === 1) filesMax = Math.max(filesMax, openFiles() - before);
  }
  merge.close();
  return [values, merge.spills, filesMax];
}

test("equal keys come in the order of their sources, in one pass and in many, with few files open", async () => {
  const count = mergeSourcesMax + 40;
  const slices = Array.from({ length: count }, (_, order) => writeSegment(order));
  const expected = [...slices.keys(), ...slices.keys()];
  const files = readdirSync(folder.path).length;
  for (const [memoryBytes, sources] of [
    [1 << 26, count],
    [1 << 26, mergeFilesMax],
    [1000, 100],
  ] as const) {
    for (const kernel of [undefined, new Kernel()]) {
      const [values, spills, filesMax] = await mergedValues(slices.slice(0, sources), memoryBytes, kernel);
      const sourcesMax = kernel === undefined ? mergeSourcesMax : mergeSourcesMax / tinySourceWeight;
      expect(values).toEqual(expected.filter((order) => order < sources));
      expect(spills > 0).toBe(sources > sourcesMax || memoryBytes === 1000);
      expect(filesMax).toBeLessThanOrEqual(mergeFilesMax);
      expect(readdirSync(folder.path).length).toBe(files);
    }
  }
});

test.each([2, 3, 7, 16, 33])("%i sources that share keys are merged like a stable sort", async (sources) => {
  const random = randomOf(sources);
  const kinds = [
    (n: number) => n,
    (n: number) => 20 + n / 3,
    (n: number) => `a long common prefix ${"\0".repeat(n % 3)}${n % 5 || ""}`,
  ];
  const all: { key: Buffer; id: number }[] = [];
  const slices = Array.from({ length: sources }, (_, order) => {
    const path = join(folder.path, `segment-${order}`);
    const writer = new SegmentWriter(path, { partitions: 1, compression: "none", isDigested: false });
    // The first blocks have only whole numbers, which the kernel compares in another way.
    const keys = Array.from({ length: 150 + random(150) }, () =>
      Buffer.from(encodeKey(kinds[random(3)]!(random(30)))),
    );
    for (const key of keys.sort(Buffer.compare)) {
      const value = Buffer.alloc(8_000);
      value.writeUInt32LE(all.length);
      all.push({ key, id: all.length });
      writer.append(0, key, 0, key.length, value, 0, value.length);
    }
    writer.finish();
    return { path, start: 0, end: writer.ends[0]!, order };
  });
  const options = { partition: 0, workDir: folder.path, combine: undefined, pace, memoryBytes: 1 << 26 };
  const merge = await PartitionMerge.open(slices, { ...options, kernel: new Kernel() });
  const [{ view }, ids] = [merge.stream, [] as number[]];
  while (merge.stream.next()) ids.push(view.bytes.readUInt32LE(view.valueStart));
  merge.close();
  expect(ids).toEqual(all.sort((a, b) => Buffer.compare(a.key, b.key)).map(({ id }) => id));
  expect(merge.keys).toBe(new Set(all.map(({ key }) => key.toString("hex"))).size);
});

test("a kernel merges tiny sources in memory in one pass, up to a limit", async () => {
  const written = Array.from({ length: 7 }, (_, order) => writeSegment(order));
  const inMemory = written.map((slice) => ({
    ...slice,
    cached: { start: 0, bytes: readFileSync(slice.path) },
  }));
  const limit = mergeSourcesMax / tinySourceWeight;
  for (const count of [limit, limit + 1]) {
    const slices = Array.from({ length: count }, (_, order) => ({ ...inMemory[order % 7]!, order }));
    const [values, spills] = await mergedValues(slices, 1 << 26, new Kernel());
    expect(values).toEqual([...slices, ...slices].map(({ order }) => order % 7));
    expect(spills).toBe(count - limit);
  }
  inMemory[3]!.cached.bytes[8]! ^= 1;
  await expect(mergedValues(inMemory, 1 << 26, new Kernel())).rejects.toMatchObject({
    code: "SEGMENT_CORRUPT",
  });
});

test("sources of large values are merged a few at a time, as many as fit the memory", async () => {
  const value = Buffer.from(encodeValue("v".repeat(1 << 20)));
  const key = Buffer.from(encodeKey("k"));
  const slices = Array.from({ length: 12 }, (_, order) => {
    const path = join(folder.path, `large-${order}`);
    const writer = new SegmentWriter(path, { partitions: 1, compression: "auto", isDigested: false });
    writer.append(0, key, 0, key.length, value, 0, value.length);
    writer.finish();
    return { path, start: 0, end: writer.ends[0] ?? 0, order };
  });
  const options = { partition: 0, workDir: folder.path, combine: undefined, pace };
  for (const [memoryBytes, spills] of [
    [4.5 * 2 ** 20, 3],
    [16 * 2 ** 20, 0],
  ] as const) {
    const merge = await PartitionMerge.open(slices, { ...options, memoryBytes, kernel: new Kernel() });
    let records = 0;
    while (merge.stream.next()) records += 1;
    merge.close();
    expect([records, merge.spills]).toEqual([12, spills]);
  }
});

test.each([
  ["one by one", false, undefined],
  ["by a kernel", true, undefined],
  ["through a combiner", false, (_: unknown, values: Iterable<unknown>) => [...values].join("")],
])("large records that are written %s leave turns for other work", async (_, hasKernel, combine) => {
  const [path, copy] = [join(folder.path, "large"), join(folder.path, "copy")];
  const settings = { partitions: 1, compression: "none", isDigested: false } as const;
  const [source, value] = [new SegmentWriter(path, settings), Buffer.from(encodeValue("v".repeat(1 << 18)))];
  for (let n = 0; n < 64; n++) {
    const key = Buffer.from(encodeKey(n));
    source.append(0, key, 0, key.length, value, 0, value.length);
  }
  source.finish();
  const kernel = hasKernel ? new Kernel() : undefined;
  const writer = new SegmentWriter(copy, { ...settings, gatherer: kernel && new BlockGatherer(kernel) });
  const options = { partition: 0, workDir: folder.path, combine, pace, memoryBytes: 1 << 26, kernel };
  const merge = await PartitionMerge.open([{ path, start: 0, end: source.ends[0]!, order: 0 }], options);
  const steps = new StreamWriter({ stream: merge.stream, partition: 0, writer, combine });
  let turns = 0;
  while (!steps.writeSome()) turns += 1;
  merge.close();
  writer.finish();
  expect(turns).toBeGreaterThanOrEqual(8);
  expect(readFileSync(copy).equals(readFileSync(path))).toBe(true);
});

test("a segment that goes missing is unavailable, and no runs are left", async () => {
  const slices = Array.from({ length: 20 }, (_, order) => writeSegment(order));
  const missing = { path: join(folder.path, "gone"), start: 0, end: 100, order: 20 };
  for (const kernel of [undefined, new Kernel()])
    await expect(mergedValues([...slices, missing], 1000, kernel)).rejects.toMatchObject({
      code: "SEGMENT_UNAVAILABLE",
    });
  expect(readdirSync(folder.path).filter((name) => name.endsWith(".run"))).toEqual([]);
});

test("only the sources that exceed one merge are rewritten", async () => {
  const slices = Array.from({ length: mergeSourcesMax + 30 }, (_, order) => writeSegment(order));
  const options = { partition: 0, memoryBytes: 1 << 26, workDir: folder.path, combine: undefined, pace };
  const rewritten = async (count: number): Promise<number> => {
    const merge = await PartitionMerge.open(slices.slice(0, count), options);
    const runs = readdirSync(folder.path).filter((name) => name.endsWith(".run"));
    const records = runs.map((name) => readSegmentIndex(join(folder.path, name)).partition(0).records);
    merge.close();
    return records.reduce((total, own) => total + own / 2, 0);
  };
  expect(await rewritten(mergeSourcesMax)).toBe(0);
  expect(await rewritten(mergeSourcesMax + 1)).toBe(2);
  expect(await rewritten(mergeSourcesMax + 30)).toBe(31);
});
