import type { MessageBatch, SourceSpec, Warning } from "@fanfold/job";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type KafkaMessage, type KafkaOptions, kafka } from "../src/kafka.js";
import { batchesIn } from "../src/record-batches.js";
import { bytesOf, MemoryTopic, tickMs } from "./memory-topic.js";

type Options = Partial<KafkaOptions> & { as?: string };

/** Plays the engine's part in `newRows(kafka())`. */
class Load {
  since: unknown;
  warnings: string[] = [];
  messages: KafkaMessage<unknown, unknown>[] = [];
  readonly #options: Options;

  constructor(options: Options = {}) {
    this.#options = options;
  }

  /** Returns the new values. */
  async run(options: Options = {}, afterListing = (): unknown => undefined): Promise<string[]> {
    const [reader, values] = [this.#reader(options), [] as string[]];
    const context = { since: this.since, warn: ({ text }: Warning) => this.warnings.push(text) };
    const until = JSON.parse(JSON.stringify(await reader.position!(context as never)));
    const splits = (await reader.splits!({ ...context, until } as never)) as unknown[];
    afterListing();
    for (const split of splits)
      for await (const batch of reader.messages!.read(split, context as never))
        values.push(...this.#valuesIn(batch));
    this.since = until;
    return values;
  }

  async waiting(): Promise<unknown> {
    return await this.#reader({}).waiting!({ since: this.since } as never);
  }

  #reader(options: Options): SourceSpec {
    return kafka({ topic: "t", ...this.#options, ...options } as KafkaOptions).reader as SourceSpec;
  }

  #valuesIn({ bytes, starts, ends, recordOf }: MessageBatch): string[] {
    return [...starts].map((start, n) => {
      const value = start < 0 ? undefined : Buffer.from(bytes.subarray(start, ends[n])).toString();
      if (recordOf) this.messages.push(recordOf(n, value, (text) => new Error(text) as never) as never);
      return String(value);
    });
  }
}

function topicWith(...batches: string[]) {
  const topic = new MemoryTopic();
  for (const batch of batches) topic.partitions[0]!.add([...batch]);
  return [topic, topic.partitions[0]!] as const;
}

const changed = (words: RegExp) => ({ code: "INPUT_CHANGED", message: expect.stringMatching(words) });

it("loads each committed message once and in order, and no aborted or open one", async () => {
  const small = fc.integer({ min: 1, max: 4 });
  const event = fc.record({
    type: fc.constantFrom("add", "add", "add", "commit", "abort", "abort", "run", "elect"),
    partition: fc.nat(2),
    producer: fc.integer({ min: -1, max: 2 }),
    count: small,
    maxMessages: fc.option(fc.integer({ min: 1, max: 9 }), { nil: undefined }),
  });
  await fc.assert(
    fc.property(
      fc.array(event, { minLength: 30, maxLength: 70 }),
      small,
      small,
      async (events, partitions, perFetch) => {
        const [topic, load] = [new MemoryTopic(partitions), new Load()];
        topic.batchesPerFetch = perFetch ** 2;
        const [read, committed, open] = [[] as string[], new Set<string>(), new Map<string, string[]>()];
        const finish = (name: string, isCommitted: boolean): void => {
          const [partition, producer] = name.split(" ").map(Number);
          topic.partitions[partition!]!.finish(producer!, isCommitted);
          for (const value of isCommitted ? open.get(name)! : []) committed.add(value);
          open.delete(name);
        };
        for (const { type, partition, producer, count, maxMessages } of events) {
          const n = partition % partitions;
          const [own, name] = [topic.partitions[n]!, `${n} ${producer}`];
          if (type === "add") {
            const values = Array.from({ length: count }, (_, more) => `${n}:${1000 + own.end + more}`);
            own.add(values, producer);
            if (producer < 0) for (const value of values) committed.add(value);
            else open.getOrInsert(name, []).push(...values);
          } else if (type === "run") {
            const values = await load.run({ maxMessages, splits: count });
            expect(values.length).toBeLessThanOrEqual(maxMessages ?? 999);
            expect(values.filter((value) => !committed.has(value))).toEqual([]);
            read.push(...values);
          } else if (type === "elect") own.elect(own.end);
          else if (open.has(name)) finish(name, type === "commit");
        }
        for (const name of [...open.keys()]) finish(name, true);
        read.push(...(await load.run()));
        expect(read.toSorted((one, other) => one[0]!.localeCompare(other[0]!))).toEqual(
          [...committed].sort(),
        );
        expect([load.warnings, await load.waiting()]).toEqual([[], 0]);
      },
    ),
    { numRuns: 60 },
  );
});

it("waits behind an open transaction, and counts what waits", async () => {
  const [[, log], load] = [topicWith("ab"), new Load()];
  log.add(["c"], 1);
  log.add(["d"]);
  expect([await load.waiting(), await load.run(), await load.waiting()]).toEqual([4, ["a", "b"], 2]);
  log.finish(1, true);
  expect(await load.run()).toEqual(["c", "d"]);
});

it("reads a partition that was added from its first message", async () => {
  const [, load] = [topicWith("a"), new Load({ startAt: new Date(0) })];
  await load.run();
  const grown = new MemoryTopic(2);
  for (const log of grown.partitions) log.add(["a", "b"]);
  expect(await load.run({ startAt: new Date(tickMs) })).toEqual(["b", "a", "b"]);
});

it.each([
  [1, "bcde"],
  [2, "cde"],
  [3, "de"],
  [9, "e"],
])("begins at the time of offset %i only in its first run", async (offset, values) => {
  const [[, log], load] = [topicWith("abcd"), new Load({ startAt: new Date(offset * tickMs) })];
  expect(await load.waiting()).toBe(values.length - 1);
  const first = await load.run();
  log.add(["e"]);
  expect([...first, ...(await load.run())].join("")).toBe(values);
});

describe("lost messages", () => {
  it("are none for a new load, or if they were loaded", async () => {
    const [[, log], load] = [topicWith("ab", "cd"), new Load()];
    log.start = 2;
    expect([await load.waiting(), await load.run()]).toEqual([2, ["c", "d"]]);
    log.add(["e"]);
    log.start = 4;
    expect([await load.run(), load.warnings]).toEqual([["e"], []]);
  });

  it("fail a load that retention has passed, until it skips them", async () => {
    const [[, log], load] = [topicWith("a", "bc", "d"), new Load()];
    await load.run({ maxMessages: 1 });
    log.start = 3;
    await expect(load.run()).rejects.toMatchObject(changed(/offsets 1 to 2 of partition 0\. .*skipLost/));
    expect([await load.waiting(), await load.run({ skipLost: true }), load.warnings.length]).toEqual([
      1,
      ["d"],
      1,
    ]);
  });

  it("fail a task if they are deleted after the listing", async () => {
    const trimmed = (skipLost: boolean, start: number) => {
      const [[, log], load] = [topicWith("ab", "cd"), new Load({ skipLost })];
      const trim = () => {
        log.add(["e", "f"]);
        log.start = start;
      };
      return load.run({}, trim).then((values) => [values, load.warnings]);
    };
    await expect(trimmed(false, 2)).rejects.toMatchObject(changed(/offsets 0 to 1 /));
    expect(await trimmed(true, 2)).toEqual([["c", "d"], [expect.stringContaining("0 to 1 ")]]);
    expect(await trimmed(true, 6)).toEqual([[], [expect.stringContaining("0 to 3 ")]]);
  });

  it("fail a task whose offsets are beyond a shortened log", async () => {
    const [[, log], load] = [topicWith("ab", "cd"), new Load()];
    await load.run({ maxMessages: 3 });
    await expect(load.run({ skipLost: true }, () => log.elect(2))).rejects.toMatchObject(
      changed(/ends before offset 3/),
    );
  });

  it("are noticed if a new leader has used their offsets again", async () => {
    const [topic, load] = [new MemoryTopic(3), new Load()];
    for (const log of topic.partitions) for (const value of "ab") log.add([value]);
    await load.run();
    topic.partitions[1]!.elect(1);
    topic.partitions[1]!.add(["x", "y"]);
    await expect(load.run()).rejects.toMatchObject(changed(/^Partition 1 .* from offset 1 on/));
    expect([await load.waiting(), await load.run({ skipLost: true }), await load.run()]).toEqual([
      2,
      ["x", "y"],
      [],
    ]);
    expect(load.warnings).toHaveLength(1);
  });
});

describe("a topic that was made anew", () => {
  it("fails a load, which then reads it from its start", async () => {
    const [[topic], load] = [topicWith("ab"), new Load()];
    await load.run();
    topic.id = "2";
    await expect(load.run()).rejects.toMatchObject(changed(/made anew/));
    expect([await load.waiting(), await load.run({ skipLost: true }), await load.run()]).toEqual([
      2,
      ["a", "b"],
      [],
    ]);
  });

  it("fails a task, before and during its fetches", async () => {
    const [topic] = topicWith("ab");
    await expect(new Load().run({}, () => (topic.id = "2"))).rejects.toMatchObject(changed(/during the run/));
    topic.onFetch = () => Object.assign(topic, { id: "3" });
    await expect(new Load().run()).rejects.toMatchObject(changed(/during the run/));
  });

  it("is not one that has only got an id", async () => {
    const [[topic, log], load] = [topicWith("a"), new Load()];
    topic.id = "00000000-0000";
    await load.run();
    topic.id = "10";
    log.add(["b"]);
    expect(await load.run()).toEqual(["b"]);
    topic.id = "20";
    await expect(load.run()).rejects.toMatchObject(changed(/made anew/));
  });
});

it.each([
  ["messages", { "cleanup.policy": "compact,delete", "delete.retention.ms": "1000" }, 999, false],
  ["messages", { "cleanup.policy": "compact,delete", "delete.retention.ms": "1000" }, 1000, true],
  ["messages", {}, 24 * 3_600_000 - 1, false],
  ["messages", {}, 24 * 3_600_000, true],
  ["messages", { "cleanup.policy": "delete" }, 1e9, false],
  ["values", { "cleanup.policy": "compact" }, 1e9, false],
])("a gap in %s with %j after %i ms may hide a tombstone: %s", async (as, configs, pauseMs, isLoss) => {
  const now = vi.spyOn(Date, "now").mockReturnValue(5000);
  onTestFinished(() => now.mockRestore());
  const [[topic, log], load] = [topicWith("a"), new Load({ as })];
  topic.configs = configs;
  await load.run();
  log.add(["b", "c", "d"]);
  log.compact(2);
  now.mockReturnValue(5000 + pauseMs);
  if (isLoss) await expect(load.run()).rejects.toMatchObject(changed(/Compaction has removed/));
  expect([await load.run({ skipLost: isLoss }), load.warnings.length]).toEqual([["b", "d"], Number(isLoss)]);
});

it("gives each message its parts, and leaves out tombstones only among plain values", async () => {
  const [[, log], key, long] = [topicWith(), Buffer.from("k"), "x".repeat(70_000)];
  const headers = [
    ["h", Buffer.from("1")],
    ["none", undefined],
  ] as const;
  log.add([{ key, value: Buffer.from(long), headers }, { key }, ""]);
  log.add(["appended"], -1, 8);
  const [values, messages, bytes] = ["values", "messages", "bytes"].map((as) => new Load({ as })) as [
    Load,
    Load,
    Load,
  ];
  expect([await values.run(), values.warnings]).toEqual([
    [long, "", "appended"],
    [expect.stringContaining("tombstones")],
  ]);
  await Promise.all([messages.run(), bytes.run()]);
  const usual = (offset: number) => ({ partition: 0, offset, time: new Date(offset * tickMs), headers: [] });
  expect(messages.messages).toEqual([
    { ...usual(0), key: "k", value: long, headers: headers.map(([name, value]) => ({ name, value })) },
    { ...usual(1), key: "k", value: undefined },
    { ...usual(2), value: "" },
    { ...usual(3), time: new Date(77), value: "appended" },
  ]);
  expect(bytes.messages.slice(1, 3)).toEqual([
    { ...usual(1), key },
    { ...usual(2), value: Buffer.alloc(0) },
  ]);
  log.add([{ key: Buffer.from([255]) }]);
  await expect(messages.run()).rejects.toThrow("its key is not UTF-8");
});

it("asks again after an empty answer, instead of taking it for a gap", async () => {
  const [topic] = topicWith("ab");
  let fetches = 0;
  topic.onFetch = () => Object.assign(topic, { batchesPerFetch: fetches++ });
  expect([await new Load().run(), fetches]).toEqual([["a", "b"], 2]);
});

it("refuses a batch that is damaged or of an old format", () => {
  const whole = bytesOf(topicWith("a")[1].batches[0]!);
  const read = (bytes: Buffer, crc: number) => () => batchesIn(bytes, { crc32c: () => crc } as never);
  expect(read(whole, whole.readUInt32BE(17))()).toHaveLength(1);
  expect(read(whole, 1)).toThrow("does not match its checksum");
  expect(read(Buffer.from(whole).fill(1, 16, 17), 1)).toThrow("Kafka 0.10 and earlier");
});
