/**
 * The serving side of the shuffle. It streams a partition's part of the segments that this worker holds, and
 * stores copies of other workers' segments.
 */
import { FanfoldError } from "@fanfold/job";
import { holderCodec, type ShuffleReply, type ShuffleRequest } from "@fanfold/protocol";
import type { Link, Route } from "@fanfold/transport";
import type { WorkerEvent } from "../watcher.js";
import { type Replies, type SegmentShelf, sendPartition } from "./partition-sender.js";
import type { IncomingCopies, ReplicaStore } from "./replica-store.js";
import type { AcceptedLink } from "./shuffle-link-snapshots.js";
import type { WorkerSnapshot } from "./worker-snapshot.js";

export const shufflePath = "/v1/shuffle";

/** Creates the route on which other workers fetch segments and store copies. */
export function createShuffleRoute(
  token: string,
  shelf: SegmentShelf,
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
            sendPartition(request, replies, shelf).then(
              () => {
                isServing = false;
              },
              (error: unknown) => link.close(FanfoldError.from(error).message),
            );
          },
          onClose: () => {
            // A running `sendPartition` needs no notice, because it checks whether the link is open.
            copies.close();
            accepted.closed();
          },
        };
      });
    },
  };
}

/** Stores the copies that arrive over one link, and replies when they are stored or refused. */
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
    if (request.type === "store") {
      close();
      incoming = replicas.open(request.segments);
    }
    // After a refusal, parts that were already in flight still arrive and are ignored.
    const copies = incoming;
    const answer = (reply: ShuffleReply): void => {
      if (incoming !== copies) return;
      link.send(reply);
      if (reply.type !== "written") close();
    };
    copies?.take(request.type === "part" ? request.data : new Uint8Array()).then(
      (paths) => {
        if (paths !== undefined) answer({ type: "stored", paths });
        else if (request.type === "part") answer({ type: "written" });
      },
      (error: unknown) => answer({ type: "refused", error: FanfoldError.from(error).toReport() }),
    );
  };
  return { take, close };
}

/**
 * Whether a token permits the request. A job's token is accessible to the job's own code, so it may only
 * fetch that job's segments and may not store anything.
 */
function isWithin(
  job: string | undefined,
  request: Exclude<ShuffleRequest, { type: "snapshotSignal" }>,
): boolean {
  if (job === undefined) return true;
  return request.type === "fetch" && request.jobId === job;
}

/** Wraps a link so that every reply is counted for snapshots and metrics. */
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
