/**
 * The serving side of the shuffle: streams a partition's part of the segments that this worker holds, and takes in
 * second copies of those of others.
 */
import { closeSync, openSync, readSync } from "node:fs";
import { readSegmentIndex } from "@fanfold/dataflow";
import { FanfoldError } from "@fanfold/job";
import { chunkBytesMax, holderCodec, type ShuffleReply, type ShuffleRequest } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import type { Link, Route } from "@fanfold/transport";
import type { AcceptedLink, WorkerSnapshot } from "../daemon/worker-snapshot.js";
import type { JobFolders } from "../job-folders.js";
import type { WorkerEvent } from "../watcher.js";
import type { IncomingCopies, ReplicaStore } from "./replica-store.js";

export const shufflePath = "/v1/shuffle";
/** What may wait in memory for a slow reader, besides the chunk being sent. */
const unsentBytesMax: number = 2 * chunkBytesMax;

/** The route by which other workers fetch. */
export function createShuffleRoute(
  token: string,
  folders: JobFolders,
  replicas: ReplicaStore,
  snapshot: WorkerSnapshot,
  notice: (event: WorkerEvent) => void = () => undefined,
): Route {
  return {
    path: shufflePath,
    token,
    access: "fetch",
    accept: (upgrade, { job }) => {
      upgrade<ShuffleRequest, ShuffleReply>(holderCodec, (link) => {
        let isServing = false;
        const accepted = snapshot.accept(link);
        const replies = countedLink(link, accepted, notice);
        const copies = copyReceiver(replicas, replies);
        return {
          onMessage: (request) => {
            accepted.heard(request);
            if (request.type === "snapshotSignal") return;
            if (!isWithin(job, request)) {
              link.close(`UNAUTHORIZED: the token is valid only for segments of job ${job ?? ""}`);
              return;
            }
            if (request.type !== "fetch") {
              copies.take(request);
              if (request.type === "part") notice({ type: "stored", bytes: request.data.length });
              return;
            }
            if (isServing) {
              link.close("one request at a time");
              return;
            }
            isServing = true;
            serve(request, replies, folders).then(
              () => {
                isServing = false;
              },
              (error: unknown) => link.close(FanfoldError.from(error).message),
            );
          },
          onClose: () => {
            // `serve` sees that the link is closed.
            copies.close();
            accepted.closed();
          },
        };
      });
    },
  };
}

/** Takes in the copies that arrive over one link, and answers when they are stored or refused. */
function copyReceiver(
  replicas: ReplicaStore,
  link: Replies,
): { take(request: Extract<ShuffleRequest, { type: "store" | "part" }>): void; close(): void } {
  let incoming: IncomingCopies | undefined;
  const close = (): void => {
    incoming?.close();
    incoming = undefined;
  };
  const take = (request: Extract<ShuffleRequest, { type: "store" | "part" }>): void => {
    try {
      if (request.type === "store") {
        close();
        incoming = replicas.open(request.segments);
      }
      // After a refusal, the rest of the copies is still on its way.
      const paths = incoming?.take(request.type === "part" ? request.data : new Uint8Array());
      if (paths === undefined) return;
      link.send({ type: "stored", paths });
    } catch (error) {
      link.send({ type: "refused", error: FanfoldError.from(error).toReport() });
    }
    close();
  };
  return { take, close };
}

/** A token of one job, which is in the memory of the job's own code, fetches what is the job's and leaves nothing. */
function isWithin(
  job: string | undefined,
  request: Exclude<ShuffleRequest, { type: "snapshotSignal" }>,
): boolean {
  if (job === undefined) return true;
  return request.type === "fetch" && request.attempts.every(({ jobId }) => jobId === job);
}

/** What `serve` needs of a link. */
type Replies = Pick<Link<ShuffleReply>, "send" | "drained" | "isOpen">;

/** Counts whatever is sent. */
function countedLink(
  link: Link<ShuffleReply>,
  accepted: AcceptedLink,
  notice: (event: WorkerEvent) => void,
): Replies {
  return {
    send: (reply) => {
      if (!link.isOpen) return;
      accepted.sent(reply);
      link.send(reply);
      if (reply.type === "chunk") notice({ type: "served", bytes: reply.data.length });
    },
    drained: (bytesMax) => link.drained(bytesMax),
    get isOpen() {
      return link.isOpen;
    },
  };
}

async function serve(
  request: Extract<ShuffleRequest, { type: "fetch" }>,
  link: Replies,
  folders: JobFolders,
): Promise<void> {
  for (const attempt of request.attempts) {
    if (!link.isOpen) return;
    await sendSegment(attempt, request.partition, link, folders);
  }
  link.send({ type: "done" });
}

async function sendSegment(
  attempt: AttemptId,
  partition: number,
  link: Replies,
  folders: JobFolders,
): Promise<void> {
  let file: number;
  let path: string;
  let range: PartitionPlace;
  try {
    path = folders.segmentOf(attempt);
    range = rangeOf(path, partition);
    file = openSync(path, "r");
  } catch (error) {
    const report = FanfoldError.from(error, "SEGMENT_UNAVAILABLE").toReport();
    link.send({ type: "missing", attempt, error: report });
    return;
  }
  try {
    link.send({ type: "segment", attempt, bytes: range.end - range.start, records: range.records });
    for (let position = range.start; position < range.end && link.isOpen; ) {
      const data = Buffer.allocUnsafe(Math.min(chunkBytesMax, range.end - position));
      const read = readSync(file, data, 0, data.length, position);
      if (read === 0) throw new FanfoldError("SEGMENT_CORRUPT", `${path} is truncated.`);
      link.send({ type: "chunk", data: data.subarray(0, read) });
      position += read;
      await link.drained(unsentBytesMax);
    }
  } finally {
    closeSync(file);
  }
}

export interface PartitionPlace {
  readonly start: number;
  readonly end: number;
  readonly records: number;
}

/** Where a partition lies in a segment file. @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
export function rangeOf(path: string, partition: number): PartitionPlace {
  const index = readSegmentIndex(path);
  if (partition >= index.partitions) {
    throw new FanfoldError("SEGMENT_CORRUPT", `${path} has no partition ${partition}.`, {
      details: { path },
    });
  }
  const entry = index.partition(partition);
  return { start: entry.offset, end: entry.offset + entry.bytes, records: entry.records };
}
