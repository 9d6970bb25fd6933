/**
 * Finds the key that makes a partition too large, so that it can be reported. One pass over the partition
 * counts its records by hash. A second one counts the keys of the most frequent hash exactly. If the
 * partitions are even, nothing is read.
 */

import { isByteArray } from "@fanfold/job";
import { bytesHash, decodeKey, keyOfDescending } from "@fanfold/records";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { RecordView } from "../segment/record-view.js";
import { readSegmentIndex } from "../segment/segment-index.js";
import { SegmentReader } from "../segment/segment-reader.js";

export interface HeavyKey {
  readonly partition: number;
  /** The key as JSON, truncated. */
  readonly key: string;
  /** Records of the key, and of its whole partition, in this segment. */
  readonly records: number;
  readonly partitionRecords: number;
}

/**
 * A partition is checked if it has this many times the mean number of records. Bytes would be misleading
 * after compression.
 */
const suspiciousTimes = 1.3;
/** Smaller partitions are never checked, because they take little time however uneven they are. */
const suspiciousRecordsMin = 2_000;
/** The maximum number of bytes to read, which takes about a tenth of a second. */
const bytesReadMax: number = 32 * 1024 * 1024;
/** A key is reported as the cause of a large partition only if it has at least this share of its records. */
const shareMin = 0.1;
const hashes = 1024;
const keyCharsMax = 60;
const windowBytes: number = 256 * 1024;

/**
 * Returns the most frequent key of a segment's largest partition. Returns `undefined` unless that partition
 * is much larger than average and the key accounts for a significant share of it.
 */
export function heavyKeyOf(path: string): HeavyKey | undefined {
  const index = readSegmentIndex(path);
  let [largest, most, all] = [0, 0, 0];
  for (let partition = 0; partition < index.partitions; partition += 1) {
    const { records } = index.partition(partition);
    all += records;
    if (records > most) [largest, most] = [partition, records];
  }
  const isSuspicious = most * index.partitions >= suspiciousTimes * all;
  if (index.partitions < 2 || most < suspiciousRecordsMin || !isSuspicious) return undefined;
  const { offset, bytes } = index.partition(largest);
  return heaviest({ path, start: offset, end: offset + bytes, order: 0 }, largest);
}

function heaviest(slice: SegmentSlice, partition: number): HeavyKey | undefined {
  const hashOf = ({ bytes, keyStart, keyEnd }: RecordView): number =>
    bytesHash(bytes, keyStart, keyEnd) % hashes;
  const byHash = new Int32Array(hashes);
  const total = eachRecord(slice, partition, (record) => byHash[hashOf(record)]!++);
  const least = Math.max(2, shareMin * total);
  const most = Math.max(...byHash);
  if (most < least) return undefined;
  const byKey = new Map<string, number>();
  let [best, records] = ["", 0];
  eachRecord(slice, partition, (record) => {
    if (byHash[hashOf(record)] !== most) return;
    const key = record.bytes.toString("latin1", record.keyStart, record.keyEnd);
    const count = (byKey.get(key) ?? 0) + 1;
    byKey.set(key, count);
    if (count > records) [best, records] = [key, count];
  });
  if (records < least) return undefined;
  return { partition, key: keyText(Buffer.from(best, "latin1")), records, partitionRecords: total };
}

/** Passes the records in the first `bytesReadMax` bytes to `take`, and returns their number. */
function eachRecord(slice: SegmentSlice, partition: number, take: (record: RecordView) => void): number {
  using reader = new SegmentReader(slice, { partition, windowBytes, keepsFileOpen: true });
  let count = 0;
  for (; reader.bytesRead < bytesReadMax && reader.next(); count++) take(reader.view);
  return count;
}

function keyText(bytes: Buffer): string {
  const key: unknown = decodeKey(bytes);
  const text = JSON.stringify(key, (_name, inner: unknown) => {
    const part = isByteArray(inner) ? (keyOfDescending(inner) ?? inner) : inner;
    if (isByteArray(part)) return `bytes ${Buffer.from(part).toString("hex")}`;
    return typeof part === "bigint" ? `${part}n` : part;
  });
  return text.length > keyCharsMax ? `${text.slice(0, keyCharsMax)}…` : text;
}
