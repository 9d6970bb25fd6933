/** A topic in memory, behind the requests that `TopicSession` makes. `test/kafka` has the same rules on real brokers. */
import { crc32 } from "node:zlib";
import { onTestFinished, vi } from "vitest";
import { TopicSession } from "../src/topic-session.js";

export interface Message {
  readonly offset: number;
  readonly key?: Buffer | undefined;
  readonly value?: Buffer | undefined;
  readonly headers?: readonly (readonly [string, Buffer | undefined])[];
}

interface Batch {
  readonly first: number;
  readonly last: number;
  readonly producer: number;
  readonly attributes: number;
  messages: readonly Message[];
}

/** A message's time is its offset in units of this, which needs more than 32 bits. */
export const tickMs = 2 ** 33;
const [transactional, control] = [16, 32];

export class Partition {
  batches: Batch[] = [];
  start = 0;
  end = 0;
  /** The offset at which each epoch began. */
  readonly epochs = [0];
  readonly #open = new Map<number, number>();
  readonly #aborted: { producer: number; first: number; marker: number }[] = [];

  get stable(): number {
    return Math.min(this.end, ...this.#open.values());
  }

  /** A producer from 0 on writes in a transaction. */
  add(messages: readonly (string | Omit<Message, "offset">)[], producer = -1, attributes = 0): void {
    const first = this.end;
    if (producer >= 0 && !this.#open.has(producer)) this.#open.set(producer, first);
    this.batches.push({
      first,
      last: first + messages.length - 1,
      producer,
      attributes: attributes | (producer >= 0 ? transactional : 0),
      messages: messages.map((each) => ({
        ...(typeof each === "string" ? { value: Buffer.from(each) } : each),
        offset: this.end++,
      })),
    });
  }

  finish(producer: number, isCommitted: boolean): void {
    if (!isCommitted) this.#aborted.push({ producer, first: this.#open.get(producer)!, marker: this.end });
    this.add(
      [{ key: Buffer.from([0, 0, 0, Number(isCommitted)]), value: Buffer.alloc(6) }],
      producer,
      control,
    );
    this.#open.delete(producer);
  }

  compact(...offsets: number[]): void {
    for (const batch of this.batches)
      batch.messages = batch.messages.filter(({ offset }) => !offsets.includes(offset));
  }

  /** A new leader has only the batches before this offset. */
  elect(end: number): void {
    [this.batches, this.end] = [this.batches.filter(({ last }) => last < end), end];
    this.epochs.push(end);
  }

  /** Returns the fields of the answer, in their order. */
  fetch(offset: number, isolation: number, count: number): unknown[] {
    const end = isolation === 1 ? this.stable : this.end;
    const [whole, rest] = [
      [0, count],
      [count, count + 1],
    ].map((range) => this.batches.filter(({ last }) => last >= offset && last < end).slice(...range)) as [
      Batch[],
      Batch[],
    ];
    const aborted = this.#aborted.filter(
      ({ first, marker }) => isolation === 1 && marker >= offset && first <= (whole.at(-1)?.last ?? -1),
    );
    const bytes = Buffer.concat([
      ...whole.map(bytesOf),
      ...rest.map((each) => bytesOf(each).subarray(0, count % 2 === 0 ? 5 : -1)),
    ]);
    const code = offset < this.start || offset > this.end ? 1 : 0;
    const transactions = aborted.flatMap(({ producer, first }) => [BigInt(producer), BigInt(first)]);
    return [0, 0, 0, 1, "t", 1, 0, code, 0n, 0n, 0n, aborted.length, ...transactions, -1, bytes];
  }
}

export class MemoryTopic {
  id = "1";
  readonly partitions: Partition[];
  batchesPerFetch = 2;
  configs: Record<string, string> = { "cleanup.policy": "delete" };
  /** Called before each fetch. */
  onFetch: () => void = () => undefined;

  /** `kafka()` reads it until the end of the test. */
  constructor(partitions = 1) {
    this.partitions = Array.from({ length: partitions }, () => new Partition());
    const open = vi.spyOn(TopicSession, "open").mockImplementation(async () => {
      const session: TopicSession = Reflect.construct(TopicSession, [
        "t",
        { brokers: [{ port: 0 }] },
        this.#client(),
      ]);
      await session.refresh();
      return session;
    });
    onTestFinished(() => open.mockRestore());
  }

  /** Two brokers lead the partitions in turn, and answer only for their own. */
  #client(): object {
    class Connection {
      port = -1;
      on(): void {}
      isConnected = () => true;
      connect = async (_: string, port: number) => Object.assign(this, { port });
      close = async () => undefined;
    }
    type Asked = { partitionIndex: number; timestamp: bigint; leaderEpoch: number };
    const api = (answer: (...given: never[]) => unknown) => ({
      api: { async: async (...given: never[]) => answer(...given) },
    });
    const at = ({ port }: Connection, index: number): Partition => {
      if (index % 2 === port) return this.partitions[index]!;
      throw new ProtocolError(6);
    };
    const each = (
      link: Connection,
      topics: { partitions: Asked[] }[],
      answer: (own: Partition, asked: Asked) => object,
    ) => ({
      topics: [
        {
          partitions: topics[0]!.partitions
            .map((asked) => answer(at(link, asked.partitionIndex), asked))
            .reverse(),
        },
      ],
    });
    return {
      Connection,
      ProtocolError,
      crc32c: crc32,
      compressionsAlgorithmsByBitmask: { 0: { decompressSync: (bytes: Buffer) => bytes } },
      apiVersionsV1: api(() => ({
        apiKeys: [
          { apiKey: 1, maxVersion: 11 },
          { apiKey: 2, maxVersion: 5 },
          { apiKey: 3, maxVersion: 10 },
        ],
      })),
      metadataV10: api(() => ({
        brokers: [0, 1].map((nodeId) => ({ nodeId, port: nodeId })),
        topics: [
          {
            topicId: this.id,
            partitions: this.partitions.map((_, n) => ({ partitionIndex: n, leaderId: n % 2 })),
          },
        ],
      })),
      listOffsetsV5: api((link: Connection, _: number, isolation: number, topics: never) =>
        each(link, topics, ({ start, stable, end, epochs }, { partitionIndex, timestamp }) => {
          const [last, timed] = [
            isolation === 1 ? stable : end,
            Math.max(start, Math.ceil(Number(timestamp) / tickMs)),
          ];
          const offset = timestamp === -2n ? start : timestamp === -1n ? last : timed < last ? timed : -1;
          return { partitionIndex, offset: BigInt(offset), leaderEpoch: epochs.length - 1 };
        }),
      ),
      offsetForLeaderEpochV3: api((link: Connection, _: number, topics: never) =>
        each(link, topics, ({ epochs, end }, { partitionIndex, leaderEpoch }) => ({
          partition: partitionIndex,
          endOffset: BigInt(epochs[leaderEpoch + 1] ?? end),
        })),
      ),
      describeConfigsV2: api(
        (_: Connection, [{ configurationKeys: keys }]: [{ configurationKeys: string[] }]) => ({
          results: [{ configs: keys.map((name) => ({ name, value: this.configs[name] ?? null })) }],
        }),
      ),
      fetchV11: {},
      createAPI: (...[, , , parse]: [number, number, unknown, (...header: unknown[]) => unknown]) =>
        api((link: Connection, ...given: never[]) => {
          this.onFetch();
          const [{ partitions }] = given[6]! as [
            { partitions: [{ partition: number; fetchOffset: bigint }] },
          ];
          const fields = at(link, partitions[0].partition).fetch(
            Number(partitions[0].fetchOffset),
            given[3]!,
            this.batchesPerFetch,
          );
          return parse(0, 0, 0, new Proxy({}, { get: () => () => fields.shift() }));
        }).api,
    };
  }
}

class ProtocolError extends Error {
  readonly apiId: string;

  constructor(code: number) {
    super(`error ${code}`);
    this.apiId = code === 1 ? "OFFSET_OUT_OF_RANGE" : "OTHER";
  }
}

export function bytesOf({ first, last, producer, attributes, messages }: Batch): Buffer {
  const part = (bytes: Buffer | undefined): Buffer =>
    Buffer.concat([varint(bytes?.length ?? -1), bytes ?? Buffer.alloc(0)]);
  const records = messages.map(({ offset, key, value, headers = [] }) =>
    part(
      Buffer.concat([
        Buffer.alloc(1),
        ...[(offset - last) * tickMs, offset - first].map(varint),
        ...[key, value].map(part),
        varint(headers.length),
        ...headers.flatMap(([name, own]) => [Buffer.from(name), own].map(part)),
      ]),
    ),
  );
  const bytes = Buffer.concat([Buffer.alloc(61), ...records]);
  bytes.writeBigInt64BE(BigInt(first));
  bytes.writeInt32BE(bytes.length - 12, 8);
  bytes[16] = 2;
  bytes.writeInt16BE(attributes, 21);
  bytes.writeInt32BE(last - first, 23);
  bytes.writeBigInt64BE(BigInt(last * tickMs), 27);
  bytes.writeBigInt64BE(77n, 35);
  bytes.writeBigInt64BE(BigInt(producer), 43);
  bytes.writeInt32BE(messages.length, 57);
  bytes.writeUInt32BE(crc32(bytes.subarray(21)), 17);
  return bytes;
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value < 0 ? -2 * value - 1 : 2 * value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128));
  return Buffer.from([...bytes, rest]);
}
