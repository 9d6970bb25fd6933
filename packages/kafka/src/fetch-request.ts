/**
 * Fetches from one partition (Fetch, version 11). The client's own parser would decompress the whole answer and make an object for
 * each message, so this one leaves the batches as bytes.
 */
import type { ClientPackage, Connection, ResponseReader } from "./client-package.js";
import { batchesIn, type StoredBatch } from "./record-batches.js";

export interface AbortedTransaction {
  readonly producer: bigint;
  readonly firstOffset: number;
}

export interface Fetched {
  readonly batches: readonly StoredBatch[];
  /** The aborted transactions that overlap these batches. */
  readonly aborted: readonly AbortedTransaction[];
  /** The time for which the broker takes no further request, because of a quota. If it is over 0, there may be no batches. */
  readonly throttleMs?: number;
}

/** A broker sends a larger batch whole. */
const bytesMax = 2 * 1024 * 1024;
const waitMsMax = 500;
const readCommitted = 1;

export async function fetchFrom(
  client: ClientPackage,
  connection: Connection,
  {
    topic,
    partition,
    offset,
  }: { readonly topic: string; readonly partition: number; readonly offset: number },
): Promise<Fetched> {
  const parse = (
    ...[, , , reader]: readonly [number, number, number, ResponseReader]
  ): ReturnType<typeof answerIn> => answerIn(reader, client);
  const api = client.createAPI(1, 11, client.fetchV11.createRequest, parse, false, false);
  const asked = {
    partition,
    currentLeaderEpoch: -1,
    fetchOffset: BigInt(offset),
    partitionMaxBytes: bytesMax,
  };
  const topics = [{ topicId: topic, partitions: [asked] }];
  // The epoch -1 asks for no fetch session.
  const { bytes, aborted, throttleMs } = await api.async(
    connection,
    waitMsMax,
    1,
    bytesMax,
    readCommitted,
    0,
    -1,
    topics,
    [],
    "",
  );
  const batches = batchesIn(bytes ?? Buffer.alloc(0), client);
  if ((batches.at(-1)?.lastOffset ?? -1) >= offset) return { batches, aborted, throttleMs };
  if (throttleMs > 0) return { batches: [], aborted: [], throttleMs };
  // Compaction keeps the last batch of a log, if only its header. So an empty answer is no proof of a gap: slow tiered
  // storage gives one too.
  throw new Error(`partition ${partition} gives no messages from offset ${offset}`);
}

function answerIn(
  reader: ResponseReader,
  { ProtocolError }: ClientPackage,
): {
  readonly bytes: Buffer | null;
  readonly aborted: readonly AbortedTransaction[];
  readonly throttleMs: number;
} {
  const check = (code: number): void => {
    if (code !== 0) throw new ProtocolError(code);
  };
  const throttleMs = reader.readInt32();
  check(reader.readInt16());
  reader.readInt32(); // session_id
  if (reader.readInt32() < 1) return { bytes: null, aborted: [], throttleMs };
  reader.readString(false); // topic
  if (reader.readInt32() < 1) return { bytes: null, aborted: [], throttleMs };
  reader.readInt32(); // partition_index
  check(reader.readInt16());
  reader.readInt64(); // high_watermark
  reader.readInt64(); // last_stable_offset
  reader.readInt64(); // log_start_offset
  const aborted = Array.from({ length: Math.max(0, reader.readInt32()) }, () => ({
    producer: reader.readInt64(),
    firstOffset: Number(reader.readInt64()),
  }));
  reader.readInt32(); // preferred_read_replica
  return { bytes: reader.readNullableBytes(false), aborted, throttleMs };
}
