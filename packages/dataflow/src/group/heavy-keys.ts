/**
 * Finds the key that makes a partition too large, so that it can be reported. A segment is sorted, so one
 * pass over the partition counts equal keys exactly, without a sketch or extra memory. If the partitions are
 * even, nothing is read.
 */
import { decodeKey } from "../codec/codec.js";
import { keyOfDescending } from "../codec/descending-key.js";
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
const keyCharsMax = 60;
const windowBytes: number = 256 * 1024;

/** The heaviest key of the largest partition, when that is much larger than the others. */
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

function heaviest(
  slice: ConstructorParameters<typeof SegmentReader>[0],
  partition: number,
): HeavyKey | undefined {
  const reader = new SegmentReader(slice, { partition, windowBytes, keepsFileOpen: true });
  const { view } = reader;
  let [current, count, total] = [Buffer.alloc(0), 0, 0];
  let [best, bestCount] = [current, 0];
  try {
    while (reader.bytesRead < bytesReadMax && reader.next()) {
      total += 1;
      const isSame =
        count > 0 &&
        view.keyEnd - view.keyStart === current.length &&
        view.bytes.compare(current, 0, current.length, view.keyStart, view.keyEnd) === 0;
      if (isSame) count += 1;
      else [current, count] = [Buffer.from(view.bytes.subarray(view.keyStart, view.keyEnd)), 1];
      if (count > bestCount) [best, bestCount] = [current, count];
    }
  } finally {
    reader.close();
  }
  if (bestCount < shareMin * total || bestCount < 2) return undefined;
  return { partition, key: keyText(best), records: bestCount, partitionRecords: total };
}

function keyText(bytes: Buffer): string {
  const key: unknown = decodeKey(bytes);
  const text = JSON.stringify(key, (_name, inner: unknown) => {
    const part = inner instanceof Uint8Array ? (keyOfDescending(inner) ?? inner) : inner;
    if (part instanceof Uint8Array) return `bytes ${Buffer.from(part).toString("hex")}`;
    return typeof part === "bigint" ? `${part}n` : part;
  });
  return text.length > keyCharsMax ? `${text.slice(0, keyCharsMax)}…` : text;
}
