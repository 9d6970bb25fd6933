/** Readers and writers stay within an attempt's memory budget, and give the same rows and bytes whatever its size. */
import { mkdirSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { arrow, inFolders, parquet, type Writer } from "@fanfold/job";
import { MemoryBudget, type RecordSink } from "@fanfold/records";
import { type InputStore, SpillFile } from "@fanfold/stores";
import { afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { collectGarbage } from "../../../dataflow/src/collect-garbage.js";
import { ObjectFile } from "../../../stores/src/objects/object-file.js";
import { taskPorts } from "../../../tables/src/kinds/task-ports.js";
import { fileRecords, parquetBatches } from "../../src/index.js";
import { rangeOf, recordsOf, takeListed, temporaryFolder } from "../files.js";
import { kinds, type RandomTable, randomTable, seeded, ways } from "../random-tables.js";

const folder = temporaryFolder();
const mebibyte = 1024 * 1024;
const { reader } = parquet();
const { source, sinks } = taskPorts({ program: { kind: "map", reader }, params: {} });

afterEach(() => vi.restoreAllMocks());

let folders = 0;

async function opened({ writer }: Writer, memory?: MemoryBudget): Promise<RecordSink> {
  const own = join(folder, String(folders++));
  mkdirSync(own);
  await sinks.load?.([writer]);
  return sinks.open(writer, join(own, "part"), memory);
}

async function closed(sink: RecordSink) {
  await sink.settled?.();
  return sink.close();
}

/** Writes a file with an unlimited budget, and with a tiny one that another output shares. */
async function writtenBothWays(format: Writer, write: (sink: RecordSink) => void) {
  const spills = vi.spyOn(SpillFile.prototype, "append");
  const free = await opened(format);
  write(free);
  expect(spills).not.toHaveBeenCalled();
  const memory = new MemoryBudget(1000);
  const [tight, other] = [await opened(format, memory), await opened(format, memory)];
  write(tight);
  expect(spills).toHaveBeenCalled();
  const files = [await closed(free), await closed(tight)] as const;
  other.abort();
  expect(memory.freeBytes).toBe(memory.bytes);
  return files;
}

async function expectSameBytes(format: Writer, write: (sink: RecordSink) => void): Promise<void> {
  const [free, tight] = await writtenBothWays(format, write);
  expect({ ...tight, path: "" }).toEqual({ ...free, path: "" });
}

async function liveBufferBytes(): Promise<number> {
  // Weak references hold their targets until the current turn ends, and buffers are freed after a collection.
  await setImmediate();
  collectGarbage();
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}

const longText = (n: number): string => `${n} `.padEnd(1000, String(Math.imul(n, 0x9e3779b1)));

describe.each<[string, (options?: Pick<RandomTable, "fields">) => Writer]>([
  ["parquet", parquet],
  ["arrow", (options) => (options ? arrow(options) : arrow())],
])("%s() with too little memory", (_, format) => {
  test.each([1, 2, 3, 4])("writes the same bytes for random table %i", async (seed) => {
    const { fields, batches } = randomTable(seeded(seed), seed < 3 ? 70_000 : 12_000, kinds);
    await expectSameBytes(seed === 4 ? format() : format({ fields }), (sink) => {
      for (const batch of batches) ways[seed % 2 === 0 ? "objects" : "batches"](sink, batch);
    });
  });

  test("infers the same types from values that come after a spill", async () => {
    await expectSameBytes(format(), (sink) => {
      for (let n = 0; n < 3000; n++)
        sink.writeValue({
          text: longText(n),
          widens: n < 2000 ? n : BigInt(n),
          widensAfterNulls: n < 10 ? n : n < 2000 ? null : BigInt(n),
          begins: n < 2000 ? null : new Date(n),
          ends: n < 1000 ? n % 2 === 0 : null,
          nested: n % 3 === 0 ? null : { list: [n, -0], bytes: Uint8Array.of(n), at: new Date(n) },
          ...(n > 1500 && { late: `${n % 5}` }),
        });
    });
  });

  test("ends a row group of long strings at the same row", async () => {
    await expectSameBytes(format(), (sink) => {
      for (let n = 0; n < 400; n++) sink.writeValue({ n, text: longText(n % 70).repeat(100) });
    });
  });
});

test("partition folders get the same files with too little memory", async () => {
  const lists = await writtenBothWays(inFolders(["key"], parquet()), (sink) => {
    for (let n = 0; n < 5000; n++) sink.writeValue({ key: n % 7, text: longText(n) });
  });
  const [free, tight] = await Promise.all(lists.map(takeListed));
  expect(free).toHaveLength(7);
  expect(tight!.map(({ sha256 }) => sha256)).toEqual(free!.map(({ sha256 }) => sha256));
});

test("an attempt's only output does not spill", async () => {
  const spills = vi.spyOn(SpillFile.prototype, "append");
  const memory = new MemoryBudget(1000);
  const sink = await opened(parquet(), memory);
  for (let n = 0; n < 2000; n++) sink.writeValue({ text: longText(n) });
  expect(memory.freeBytes).toBeLessThan(-2_000_000);
  await closed(sink);
  expect(spills).not.toHaveBeenCalled();
  expect(memory.freeBytes).toBe(memory.bytes);
});

test.each([
  ["files", parquet()],
  ["partition folders", inFolders(["key"], parquet())],
])("eight outputs of %s share the budget, and leave nothing when aborted", async (_, format) => {
  const memory = new MemoryBudget(4 * mebibyte);
  const outputs = await Promise.all(Array.from({ length: 8 }, () => opened(format, memory)));
  const before = await liveBufferBytes();
  for (let n = 0; n < 6000; n++) for (const sink of outputs) sink.writeValue({ key: 1, text: longText(n) });
  // They have been given 48 MB.
  expect((await liveBufferBytes()) - before).toBeLessThan(14 * mebibyte);
  expect(memory.freeBytes).toBeGreaterThanOrEqual(-mebibyte);
  if (process.platform === "linux") expect(openSpillFiles()).toBe(8);
  for (const sink of outputs) sink.abort();
  expect(memory.freeBytes).toBe(memory.bytes);
  if (process.platform === "linux") expect(openSpillFiles()).toBe(0);
});

function openSpillFiles(): number {
  return readdirSync("/proc/self/fd").filter((name) => {
    try {
      return readlinkSync(`/proc/self/fd/${name}`).includes(".fanfold-spill-");
    } catch {
      // The descriptor of the listing itself is closed by now.
      return false;
    }
  }).length;
}

test("an Arrow reader reserves its record batch until it returns", async () => {
  const sink = await opened(arrow());
  for (let n = 0; n < 2000; n++) sink.writeValue({ text: longText(n) });
  const ranges = [rangeOf((await closed(sink)).path)];
  const [memory, free] = [new MemoryBudget(8 * mebibyte), [] as number[]];
  for await (const _batch of fileRecords(arrow().reader).batches({ ranges }, memory)) {
    free.push(memory.freeBytes);
    break;
  }
  expect(free[0]).toBeLessThan(memory.bytes - 2_000_000);
  expect(memory.freeBytes).toBe(memory.bytes);
});

describe("a Parquet reader", () => {
  /** One row group of 24 MB that does not compress, in pages of 1 MiB. */
  let large: string;
  const rowCount = 6000;

  beforeAll(async () => {
    const [sink, below] = [await opened(parquet()), seeded(1)];
    const noise = (): string =>
      Buffer.from(Uint8Array.from({ length: 1500 }, () => below(256))).toString("base64");
    for (let n = 0; n < rowCount; n++) sink.writeValue({ a: noise(), b: noise() });
    large = (await closed(sink)).path;
  });

  test("yields the same rows with too little memory", async () => {
    const { fields, batches } = randomTable(seeded(5), 70_000, kinds);
    const sink = await opened(parquet({ fields }));
    for (const batch of batches) ways.batches(sink, batch);
    const ranges = [rangeOf((await closed(sink)).path)];
    const [memory, rows] = [new MemoryBudget(1000), [] as unknown[]];
    for await (const { records } of source.batches({ ranges }, memory)) rows.push(...records);
    const expected = await recordsOf(reader, ranges);
    expect(rows).toHaveLength(70_000);
    expect(
      isDeepStrictEqual(
        rows,
        expected.map(({ record }) => record),
      ),
    ).toBe(true);
    expect(memory.freeBytes).toBe(memory.bytes);
  });

  test.each([
    { budget: 8, least: 2, most: 8 },
    { budget: 256, least: 22, most: 32 },
  ])(
    "holds $least to $most MiB of a budget of $budget, until it returns",
    async ({ budget, least, most }) => {
      const memory = new MemoryBudget(budget * mebibyte);
      const before = await liveBufferBytes();
      const sizes: number[] = [];
      for await (const _batch of source.batches({ ranges: [rangeOf(large)] }, memory)) {
        sizes.push((await liveBufferBytes()) - before, memory.bytes - memory.freeBytes);
        if (sizes.length === 10) break;
      }
      expect(Math.min(...sizes)).toBeGreaterThan(least * mebibyte);
      expect(Math.max(...sizes)).toBeLessThan(most * mebibyte);
      expect(memory.freeBytes).toBe(memory.bytes);
    },
  );

  test.each([
    { budget: 8, isWhole: false },
    { budget: 32, isWhole: true },
  ])("fetches an object only once with a budget of $budget MiB", async ({ budget, isWhole }) => {
    const [object, memory] = [readFileSync(large), new MemoryBudget(budget * mebibyte)];
    memory.reserveBytes(memory.bytes);
    const requests: number[] = [];
    const read: InputStore["read"] = async (_key, { start, end }) => {
      requests.push(end - start);
      return object.subarray(start, end);
    };
    const input = {
      file: new ObjectFile({ read }, "large", rangeOf(large)),
      head: object,
      skipsMalformed: false,
    };
    let rows = 0;
    for await (const { records } of parquetBatches({ kind: "parquet" }, { ...input, memory }))
      rows += records.length;
    expect(rows).toBe(rowCount);
    expect(requests.reduce((sum, bytes) => sum + bytes)).toBeLessThan(1.3 * object.length);
    expect(Math.max(...requests) > 2 * mebibyte).toBe(isWhole);
  });
});
