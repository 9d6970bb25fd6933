/** Reads the committed batches of a range of offsets. */
import { FanfoldError, type Warn } from "@fanfold/job";
import type { ClientPackage } from "./client-package.js";
import type { Fetched } from "./fetch-request.js";
import { expiredGap, type Loss, lossOf, type OffsetRange } from "./offset-ranges.js";
import { MessageCursor, recordsOf, type StoredBatch } from "./record-batches.js";
import type { TopicSession } from "./topic-session.js";

interface GapRules {
  readonly skipLost: boolean;
  readonly warn: Warn;
  /** From this time on, compaction may have removed tombstones of the range. */
  readonly tombstonesExpireMs?: number | undefined;
}

/** Yields the batches that overlap the range, without markers and aborted transactions. The next ones are fetched meanwhile. */
export async function* committedBatches(
  session: TopicSession,
  [partition, from, to]: OffsetRange,
  { skipLost, warn, tombstonesExpireMs = Number.POSITIVE_INFINITY }: GapRules,
): AsyncGenerator<StoredBatch> {
  let hasGap = false;
  const ahead = (offset: number): Promise<Fetched | undefined> | undefined => {
    const fetching = offset < to ? session.fetch(partition, offset) : undefined;
    // Nobody awaits it if the reader stops early.
    fetching?.catch(() => undefined);
    return fetching;
  };
  for (let [offset, next] = [from, ahead(from)]; next !== undefined;) {
    const fetched = await next;
    if (fetched === undefined) {
      const start = (await session.offsets("start"))[partition]!;
      if (start <= offset)
        throw new FanfoldError(
          "INPUT_CHANGED",
          `Partition ${partition} of the Kafka topic ${session.topic} now ends before offset ${offset}. Run the job again.`,
        );
      const loss: Loss = { partition, from: offset, to: Math.min(start, to) };
      lossOf(session.topic, [loss], { skipLost, warn });
      offset = start;
    } else {
      const gap: Loss | undefined =
        hasGap || Date.now() < tombstonesExpireMs ? undefined : gapIn(fetched, [partition, offset, to]);
      if (gap !== undefined) expiredGap(session.topic, gap, { skipLost, warn });
      hasGap ||= gap !== undefined;
      offset = fetched.batches.at(-1)!.lastOffset + 1;
    }
    next = ahead(offset);
    if (fetched !== undefined)
      for (const batch of withoutAborted(fetched, session.client)) if (batch.firstOffset < to) yield batch;
  }
}

/** Returns the first offsets of a range among which compaction has removed messages. An emptied marker is none. */
function gapIn({ batches }: Fetched, [partition, first, end]: OffsetRange): Loss | undefined {
  let from = first;
  for (const { firstOffset, lastOffset, count, isControl } of batches) {
    const isThinned = !isControl && count <= lastOffset - firstOffset;
    const to = Math.min(end, isThinned ? lastOffset + 1 : firstOffset);
    if (from < to) return { partition, from, to };
    from = Math.max(from, lastOffset + 1);
  }
  return undefined;
}

/** A producer's batches are aborted from the first offset of such a transaction until its marker, as in Kafka's own consumer. */
function* withoutAborted({ batches, aborted }: Fetched, client: ClientPackage): Generator<StoredBatch> {
  const waiting = aborted.toSorted((one, other) => other.firstOffset - one.firstOffset);
  const aborting = new Set<bigint>();
  for (const batch of batches) {
    while (waiting.length > 0 && waiting.at(-1)!.firstOffset <= batch.lastOffset)
      aborting.add(waiting.pop()!.producer);
    if (batch.isControl) {
      if (isAbortMarker(batch, client)) aborting.delete(batch.producer);
    } else if (!batch.isTransactional || !aborting.has(batch.producer)) yield batch;
  }
}

/** The key of a marker is a version and a type, of two bytes each. Compaction may leave a marker's batch empty. */
function isAbortMarker(batch: StoredBatch, client: ClientPackage): boolean {
  const marker = new MessageCursor(batch, recordsOf(batch, client)!);
  return marker.next() && marker.bytes.readInt16BE(marker.keyStart + 2) === 0;
}
