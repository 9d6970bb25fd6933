/** Answers one fetch: sends a partition's part of the requested segments. Small parts share their messages. */
import { closeSync } from "node:fs";
import { FanfoldError } from "@fanfold/job";
import { chunkBytesMax, type ShuffleReply, type ShuffleRequest } from "@fanfold/protocol";
import type { Link } from "@fanfold/transport";
import type { JobFolders } from "../job-folders.js";
import { openPart, readOpenRange, type SegmentCache, type SegmentPart } from "./segment-cache.js";

/** How many bytes may wait in memory for a slow reader, besides the chunk being sent. */
const unsentBytesMax: number = 2 * chunkBytesMax;
/**
 * The number of files after which the sender yields, as it does after each chunk. Files are read
 * synchronously, and the daemon must keep sending heartbeats.
 */
const filesPerTurn = 32;

export type Replies = Pick<Link<ShuffleReply>, "send" | "drained" | "isOpen">;
export type Fetch = Extract<ShuffleRequest, { type: "fetch" }>;

export interface SegmentShelf {
  readonly folders: JobFolders;
  readonly cache: SegmentCache;
  /** Resolves after the process has handled its timers and sockets. */
  nextTurn(): Promise<void>;
}

export class PartitionSender {
  readonly #link: Replies;
  readonly #shelf: SegmentShelf;
  #gathered: Buffer[] = [];
  #gatheredBytes = 0;
  #gatheredRecords = 0;
  #files = 0;

  constructor(link: Replies, shelf: SegmentShelf) {
    this.#link = link;
    this.#shelf = shelf;
  }

  async send({ jobId, stage, partition, outputs }: Fetch): Promise<void> {
    const { cache, folders, nextTurn } = this.#shelf;
    const partOf = cache.partsOf(jobId, stage, partition);
    for (const output of outputs) {
      if (!this.#link.isOpen) return;
      const [task, number, epoch] = output;
      const attempt = { jobId, stage, task, attempt: number, epoch };
      let part: SegmentPart;
      let file: number | undefined;
      try {
        part = partOf(output.join(), () => {
          this.#files += 1;
          return folders.segmentOf(attempt);
        });
        file = part.bytes === undefined && part.end > part.start ? openPart(part) : undefined;
      } catch (error) {
        this.#flush();
        this.#link.send({
          type: "missing",
          attempt,
          error: FanfoldError.from(error, "SEGMENT_UNAVAILABLE").toReport(),
        });
        continue;
      }
      if (file === undefined)
        this.#gather(part.bytes?.subarray(part.start, part.end) ?? Buffer.alloc(0), part);
      else await this.#sendFile(file, part).finally(() => closeSync(file));
      if (this.#files < filesPerTurn && this.#gatheredBytes < chunkBytesMax) continue;
      this.#flush();
      this.#files = 0;
      await Promise.all([this.#link.drained(unsentBytesMax), nextTurn()]);
    }
    this.#flush();
    this.#link.send({ type: "done" });
  }

  async #sendFile(file: number, part: SegmentPart): Promise<void> {
    const { start, end, records } = part;
    this.#files += 1;
    if (end - start <= chunkBytesMax) return this.#gather(readChunk(file, part, start), part);
    this.#flush();
    this.#link.send({ type: "segments", sizes: [end - start], records });
    for (let position = start; position < end && this.#link.isOpen; ) {
      const data = readChunk(file, part, position);
      this.#link.send({ type: "chunk", data });
      position += data.length;
      await Promise.all([this.#link.drained(unsentBytesMax), this.#shelf.nextTurn()]);
    }
  }

  #gather(data: Buffer, { records }: SegmentPart): void {
    this.#gathered.push(data);
    this.#gatheredBytes += data.length;
    this.#gatheredRecords += records;
  }

  #flush(): void {
    if (this.#gathered.length === 0) return;
    this.#link.send({
      type: "segments",
      sizes: this.#gathered.map(({ length }) => length),
      records: this.#gatheredRecords,
    });
    const all = this.#gathered.length === 1 ? this.#gathered[0]! : Buffer.concat(this.#gathered);
    for (let at = 0; at < all.length; at += chunkBytesMax)
      this.#link.send({ type: "chunk", data: all.subarray(at, at + chunkBytesMax) });
    [this.#gathered, this.#gatheredBytes, this.#gatheredRecords] = [[], 0, 0];
  }
}

function readChunk(file: number, { path, end }: SegmentPart, position: number): Buffer {
  return readOpenRange(file, path, position, Math.min(end, position + chunkBytesMax));
}
