/**
 * Sends a second copy of this worker's segments to the worker that the scheduler has chosen.
 *
 * A result is reported when the copy is stored, so the log never claims a copy that does not exist. If the copy is
 * refused or makes no progress, the result is reported without it: a late result is worse than a missing copy.
 * A worker at the edge sends the only copy that counts, so its attempt fails in that case.
 */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { FanfoldError } from "@fanfold/job";
import {
  chunkBytesMax,
  fetcherCodec,
  frameBytesMax,
  type ShuffleReply,
  type ShuffleRequest,
} from "@fanfold/protocol";
import type {
  AttemptId,
  AttemptReport,
  ReplicaTarget,
  SegmentReplica,
  TaskAssignment,
  TaskResult,
} from "@fanfold/scheduler";
import type { Link, Surroundings } from "@fanfold/transport";
import PQueue from "p-queue";
import type { WorkerSnapshot } from "../daemon/worker-snapshot.js";
import type { NodeLog } from "../ports.js";
import { shufflePath } from "./shuffle-holder.js";
import type { CopyLink } from "./shuffle-link-snapshots.js";
import { Silence } from "./silence.js";

/** How many copies are sent at the same time. Two keep a link busy, and leave the disk to the executors. */
const copiesMax = 2;
/** How many bytes may wait in memory for a slow receiver, besides the current chunk. */
const unsentBytesMax: number = 2 * chunkBytesMax;
/** The copy is given up when the receiver takes nothing for this long. */
const copySilenceMs = 5_000;

export interface CopyRequest {
  readonly attempt: AttemptId;
  readonly path: string;
  readonly target: ReplicaTarget;
}

export class SegmentReplicator {
  readonly #token: () => string;
  readonly #surroundings: Pick<Surroundings, "clock" | "network">;
  readonly #log: NodeLog;
  readonly #snapshot: WorkerSnapshot;
  readonly #queue = new PQueue({ concurrency: copiesMax });

  constructor(
    token: () => string,
    surroundings: Pick<Surroundings, "clock" | "network">,
    log: NodeLog,
    snapshot: WorkerSnapshot,
  ) {
    this.#token = token;
    this.#surroundings = surroundings;
    this.#log = log;
    this.#snapshot = snapshot;
  }

  /** Resolves with the attempt's report when the copy is stored or has failed; returns `undefined` if it needs no copy. Never rejects. */
  reportAfterCopy(assignment: TaskAssignment, result: TaskResult): Promise<AttemptReport> | undefined {
    const { segment } = result;
    const { replica: target, attempt, inputsVersion } = assignment;
    if (segment === undefined || target === undefined) return undefined;
    return this.copy({ attempt, path: segment.path, target }).then((replica): AttemptReport => {
      const finished = { type: "finished", attempt, inputsVersion } as const;
      if (replica === undefined) {
        const error = {
          code: "SEGMENT_UNAVAILABLE",
          message: `the output could not be sent to worker ${target.workerId}`,
        } as const;
        return target.isOnlyCopy
          ? { type: "fetchFailed", attempt, error, missing: [] }
          : { ...finished, result };
      }
      const place = target.isOnlyCopy ? { holder: replica.workerId, path: replica.path } : { replica };
      return { ...finished, result: { ...result, segment: { ...segment, ...place } } };
    });
  }

  /** Resolves with the location of the copy, or with nothing if it failed. Never rejects. */
  async copy(request: CopyRequest): Promise<SegmentReplica | undefined> {
    try {
      return await this.#queue.add(() => this.#send(request));
    } catch (error) {
      const { workerId } = request.target;
      this.#log.warn(
        { to: workerId },
        `no ${request.target.isOnlyCopy ? "" : "second "}copy of a segment: ${FanfoldError.from(error).message}`,
      );
      return undefined;
    }
  }

  async #send({ attempt, path, target }: CopyRequest): Promise<SegmentReplica> {
    const { clock, network } = this.#surroundings;
    const silence = new Silence(clock, copySilenceMs);
    const copy = this.#snapshot.copyTo(target.workerId, attempt);
    const file = openSync(path, "r");
    try {
      // Uses the open file, because the attempt may be stopped and its files removed before the receiver answers.
      const bytes = fstatSync(file).size;
      const copyPath = await new Promise<string>((resolve, reject) => {
        let link: Link<ShuffleRequest> | undefined;
        /** Messages that arrive before `link` is set. */
        const queued: ShuffleReply[] = [];
        const settle = (action: () => void): void => {
          action();
          link?.close("done");
        };
        const take = (reply: ShuffleReply, from: Link<ShuffleRequest>): void => {
          if (reply.type === "holderHello") {
            copy.opened(reply, from);
            sendFile(file, bytes, attempt, from, silence, copy).catch(reject);
            return;
          }
          if (copy.heard(reply)) return;
          if (reply.type === "stored" || reply.type === "missing") copy.closed(true, "done");
          if (reply.type === "stored") settle(() => resolve(reply.path));
          else if (reply.type === "missing") settle(() => reject(FanfoldError.fromReport(reply.error)));
        };
        const onMessage = (reply: ShuffleReply): void => {
          if (link === undefined) queued.push(reply);
          else take(reply, link);
        };
        const onClose = (reason: string): void => {
          copy.closed(false, reason);
          reject(new FanfoldError("CONNECTION_LOST", reason));
        };
        const address = {
          url: target.shuffleUrl,
          path: shufflePath,
          token: this.#token(),
          frameBytesMax,
          believedRole: "worker" as const,
        };
        network
          .dial<ShuffleReply, ShuffleRequest>(address, fetcherCodec, { onMessage, onClose })
          .then((opened) => {
            link = opened;
            silence.watch({
              onSilent: () => settle(() => reject(new FanfoldError("CONNECTION_LOST", "it accepts no data"))),
            });
            for (const reply of queued) take(reply, opened);
          })
          .catch(reject);
      });
      return { workerId: target.workerId, path: copyPath };
    } finally {
      silence.end();
      closeSync(file);
    }
  }
}

async function sendFile(
  file: number,
  bytes: number,
  attempt: AttemptId,
  link: Link<ShuffleRequest>,
  silence: Silence,
  copy: CopyLink,
): Promise<void> {
  link.send({ type: "store", link: copy.name, node: copy.node, attempt, bytes });
  for (let position = 0; position < bytes && link.isOpen; ) {
    const data = Buffer.allocUnsafe(Math.min(chunkBytesMax, bytes - position));
    const read = readSync(file, data, 0, data.length, position);
    if (read === 0) throw new FanfoldError("SEGMENT_CORRUPT", "The segment is truncated.");
    const part = { type: "part", data: data.subarray(0, read) } as const;
    if (link.isOpen) copy.sent(part);
    link.send(part);
    position += read;
    await link.drained(unsentBytesMax);
    silence.heard();
  }
}
