/** Reads the answer to one fetch: a partition's part of the requested segments. Small parts share their messages. */

import { closeSync } from "node:fs";
import { encodeOutline, type OpenPart, spansOf } from "@fanfold/dataflow";
import { FanfoldError } from "@fanfold/job";
import { chunkBytesMax, type ShuffleReply, type ShuffleRequest } from "@fanfold/protocol";
import { descriptor } from "@fanfold/records";
import { segmentIn } from "./data-folder.js";
import { openPart, readOpenRange, type SegmentCache, type SegmentPart } from "./segment-cache.js";

/** The number of files after which a batch ends, as it does after each chunk, so that other work gets the disk. */
const filesPerBatch = 32;

export type Fetch = Extract<ShuffleRequest, { type: "fetch" }>;
export type ReplyBatches = Generator<ShuffleReply[], void>;

/** The last batch ends with `done`. No chunk shares its memory with the cache. */
export function* partitionReplies(
  { jobId, stage, partition, outputs, only }: Fetch,
  dataDir: string,
  cache: SegmentCache,
): ReplyBatches {
  const partOf = cache.partsOf(jobId, stage, partition);
  const batch = new Batch();
  for (const [index, output] of outputs.entries()) {
    const [task, number, epoch] = output;
    const attempt = { jobId, stage, task, attempt: number, epoch };
    let part: SegmentPart;
    let file: number | undefined;
    try {
      part = partOf(output.join(), () => {
        batch.files += 1;
        return segmentIn(dataDir, attempt);
      });
      if (only === "outlines") {
        const whole = part;
        const bytes = cache.outlineOf(jobId, stage, `${output.join()}/${partition}`, () => {
          // All blocks are read, so other work gets the disk afterwards.
          batch.files += filesPerBatch;
          return reading(whole, task, encodeOutline);
        });
        part = { ...part, bytes, start: 0, end: bytes.length, records: 0 };
      } else if (only !== undefined) part = blocksOf(part, task, only[index]);
      file = part.bytes === undefined && part.end > part.start ? openPart(part) : undefined;
    } catch (error) {
      batch.add({
        type: "missing",
        attempt,
        error: FanfoldError.from(error, "SEGMENT_UNAVAILABLE").toReport(),
      });
      continue;
    }
    if (file === undefined) batch.gather(part.bytes?.subarray(part.start, part.end) ?? Buffer.alloc(0), part);
    else yield* fileReplies(file, part, batch);
    if (batch.isFull) yield batch.take();
  }
  batch.add({ type: "done" });
  yield batch.take();
}

function blocksOf(
  part: SegmentPart,
  task: number,
  [from, to]: readonly [number, number] = [0, 0],
): SegmentPart {
  const spans = reading(part, task, spansOf).slice(from, to);
  const records = spans.reduce((sum, span) => sum + span.records, 0);
  if (spans.length === 0 || spans.length !== to - from)
    throw new FanfoldError("SEGMENT_UNAVAILABLE", `${part.path} lacks the blocks ${from} to ${to}.`);
  return { ...part, start: spans[0]!.start, end: spans.at(-1)!.end, records };
}

function reading<T>(part: SegmentPart, mapTask: number, use: (open: OpenPart) => T): T {
  using file = descriptor(openPart(part));
  return use({ ...part, mapTask, read: (start, end) => readOpenRange(file.fd, part.path, start, end) });
}

function* fileReplies(file: number, part: SegmentPart, batch: Batch): ReplyBatches {
  const { path, start, end, records } = part;
  batch.files += 1;
  try {
    if (end - start <= chunkBytesMax) return batch.gather(readOpenRange(file, path, start, end), part);
    batch.add({ type: "segments", sizes: [end - start], records });
    for (let at = start; at < end; at += chunkBytesMax) {
      batch.add({ type: "chunk", data: readOpenRange(file, path, at, Math.min(end, at + chunkBytesMax)) });
      yield batch.take();
    }
  } finally {
    closeSync(file);
  }
}

class Batch {
  files = 0;
  #bytes = 0;
  readonly #replies: ShuffleReply[] = [];
  #gathered: Buffer[] = [];
  #gatheredRecords = 0;

  get isFull(): boolean {
    return this.files >= filesPerBatch || this.#bytes >= chunkBytesMax;
  }

  gather(data: Buffer, { records }: SegmentPart): void {
    this.#gathered.push(data);
    this.#bytes += data.length;
    this.#gatheredRecords += records;
  }

  add(reply: ShuffleReply): void {
    this.#flush();
    this.#replies.push(reply);
  }

  take(): ShuffleReply[] {
    this.#flush();
    [this.files, this.#bytes] = [0, 0];
    return this.#replies.splice(0);
  }

  #flush(): void {
    if (this.#gathered.length === 0) return;
    const sizes = this.#gathered.map(({ length }) => length);
    this.#replies.push({ type: "segments", sizes, records: this.#gatheredRecords });
    const all = Buffer.concat(this.#gathered);
    for (let at = 0; at < all.length; at += chunkBytesMax)
      this.#replies.push({ type: "chunk", data: all.subarray(at, at + chunkBytesMax) });
    [this.#gathered, this.#gatheredRecords] = [[], 0];
  }
}
