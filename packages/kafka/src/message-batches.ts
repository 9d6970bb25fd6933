/** Reads a split, and hands its messages to the engine in small batches. */
import { isUtf8 } from "node:buffer";
import { FanfoldError, type MessageBatch, type Warn } from "@fanfold/job";
import { committedBatches } from "./committed-batches.js";
import { isSameTopic, type OffsetRange } from "./offset-ranges.js";
import { batchBytesMax, MessageCursor, recordsOf, type StoredBatch } from "./record-batches.js";
import { type TopicName, TopicSession } from "./topic-session.js";

export interface TopicSplit {
  readonly id: string;
  readonly ranges: readonly OffsetRange[];
  /** From this time on, compaction may have removed tombstones that the outputs need. */
  readonly tombstonesExpireMs?: number;
}

export interface Reading extends TopicName {
  readonly as: "values" | "messages" | "bytes";
  readonly skipLost: boolean;
}

/** More live records would make garbage collection costlier. */
const batchBytes = 64 * 1024;

export async function* messageBatches(
  reading: Reading,
  { id, ranges, tombstonesExpireMs }: TopicSplit,
  warn: Warn,
): AsyncGenerator<MessageBatch> {
  using session = await TopicSession.open(reading, true);
  const checkId = (): void => {
    if (!isSameTopic(id, session.id))
      throw new FanfoldError(
        "INPUT_CHANGED",
        `The Kafka topic ${reading.topic} was deleted and made anew during the run.`,
      );
  };
  const rules = { skipLost: reading.skipLost, warn, tombstonesExpireMs };
  checkId();
  for (const range of ranges)
    for await (const stored of committedBatches(session, range, rules)) {
      const records = recordsOf(stored, session.client);
      if (records === undefined) {
        yield tooLarge(stored, range, reading);
        continue;
      }
      const cursor = new MessageCursor(stored, records);
      for (
        let batch = nextBatch(cursor, range, reading, warn);
        batch;
        batch = nextBatch(cursor, range, reading, warn)
      )
        yield batch;
    }
  // A fetch names the topic, and not its id.
  await session.refresh();
  checkId();
}

/** Makes each offset of a batch a bad record, so that a job which skips them lists all that it has left out. */
function tooLarge(
  { firstOffset, lastOffset }: StoredBatch,
  [partition, from, to]: OffsetRange,
  { topic }: Reading,
): MessageBatch {
  const [first, end] = [Math.max(from, firstOffset), Math.min(to, lastOffset + 1)];
  const offsets = Array.from({ length: end - first }, (_, n) => first + n);
  const none = offsets.map(() => -1);
  const reason = `its batch is over ${batchBytesMax} bytes when decompressed. To go on without it, skip bad records`;
  return {
    path: `kafka:${topic}/${partition}`,
    offsets,
    bytes: new Uint8Array(),
    starts: none,
    ends: none,
    recordOf: (_index, _value, problem) => {
      throw problem(reason, "RECORD_TOO_LARGE");
    },
  };
}

function nextBatch(
  cursor: MessageCursor,
  [partition, from, to]: OffsetRange,
  { topic, as }: Reading,
  warn: Warn,
): MessageBatch | undefined {
  const [offsets, starts, ends]: [number[], number[], number[]] = [[], [], []];
  const [messages, base]: [ReturnType<typeof messageAt>[], number] = [[], cursor.end];
  while ((offsets.length === 0 || cursor.end - base < batchBytes) && cursor.next()) {
    if (cursor.offset < from || cursor.offset >= to) continue;
    if (as !== "values") messages.push(messageAt(cursor, partition, as));
    else if (cursor.valueStart < 0) {
      const text = `The Kafka topic ${topic} has tombstones, which have no value and are left out. To read them, use kafka({ as: "messages" }).`;
      warn({ code: "EXTRAS_LEFT_OUT", text });
      continue;
    }
    offsets.push(cursor.offset);
    starts.push(cursor.valueStart < 0 ? -1 : cursor.valueStart - base);
    ends.push(cursor.valueEnd - base);
  }
  if (offsets.length === 0) return undefined;
  const recordOf: MessageBatch["recordOf"] = (index, value, problem, decodedKey) => {
    const message = messages[index]!;
    if (as === "bytes") return message;
    const { key } = message;
    if (decodedKey === undefined && key !== undefined && !isUtf8(key))
      throw problem('its key is not UTF-8. Read it with as: "bytes"');
    return { ...message, key: decodedKey ?? key?.toString(), value };
  };
  const bytes = cursor.bytes.subarray(base, cursor.end);
  return {
    path: `kafka:${topic}/${partition}`,
    offsets,
    bytes,
    starts,
    ends,
    keys: messages.map(({ key }) => key),
    recordOf: as === "values" ? undefined : recordOf,
  };
}

function messageAt(
  cursor: MessageCursor,
  partition: number,
  as: Reading["as"],
): { readonly key: Buffer | undefined } {
  const message = {
    key: cursor.copy(cursor.keyStart, cursor.keyEnd),
    value: as === "bytes" ? cursor.copy(cursor.valueStart, cursor.valueEnd) : undefined,
    headers: cursor.headers(),
    time: new Date(cursor.timeMs),
    partition,
    offset: cursor.offset,
  };
  return message;
}
