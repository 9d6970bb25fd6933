/**
 * Sends copies of this worker's segments to the workers that the scheduler has chosen. A new result is copied
 * before it is reported, and earlier results when the leader orders it.
 *
 * A result is reported when the copy is stored, so the log never claims a copy that does not exist. If the
 * copy is refused or makes no progress, the result is reported without it: a late result is worse than a
 * missing copy. Other workers cannot fetch from an edge worker, so its attempt fails if no copy arrives.
 */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { FanfoldError } from "@fanfold/job";
import {
  chunkBytesMax,
  fetcherCodec,
  frameBytesMax,
  type ShuffleReply,
  type ShuffleRequest,
  type StoredSegment,
} from "@fanfold/protocol";
import type {
  AttemptId,
  AttemptReport,
  SegmentReplica,
  TaskAssignment,
  TaskResult,
  WorkerAddress,
} from "@fanfold/scheduler";
import type { Link, Surroundings } from "@fanfold/transport";
import PQueue from "p-queue";
import type { NodeLog } from "../ports.js";
import { shufflePath } from "./shuffle-holder.js";
import type { CopyLink } from "./shuffle-link-snapshots.js";
import { Silence } from "./silence.js";
import type { WorkerSnapshot } from "./worker-snapshot.js";

/** How many copies are sent at the same time. Two keep a link busy, and leave the disk to the executors. */
const copiesMax = 2;
/** How many bytes may wait in memory for a slow receiver, besides the current chunk. */
const unsentBytesMax: number = 2 * chunkBytesMax;
/** The copy is given up when the receiver takes nothing for this long. */
const copySilenceMs = 5_000;

export interface LocalSegment {
  readonly attempt: AttemptId;
  readonly path: string;
}

interface OpenSegment extends StoredSegment {
  readonly file: number;
}

/** Settings that change over time, and so are read again for each copy. */
export interface CopySettings {
  token(): string;
  /** The time to add to timeouts because of overload. */
  slackMs(): number;
}

export class SegmentReplicator {
  readonly #settings: CopySettings;
  readonly #surroundings: Pick<Surroundings, "clock" | "network">;
  readonly #log: NodeLog;
  readonly #snapshot: WorkerSnapshot;
  readonly #queue = new PQueue({ concurrency: copiesMax });

  constructor(
    settings: CopySettings,
    surroundings: Pick<Surroundings, "clock" | "network">,
    log: NodeLog,
    snapshot: WorkerSnapshot,
  ) {
    this.#settings = settings;
    this.#surroundings = surroundings;
    this.#log = log;
    this.#snapshot = snapshot;
  }

  /** Resolves with the attempt's report when the copy is stored or has failed; returns `undefined` if it needs no copy. Never rejects. */
  reportAfterCopy(assignment: TaskAssignment, result: TaskResult): Promise<AttemptReport> | undefined {
    const { segment } = result;
    const { replica: target, attempt, inputsVersion } = assignment;
    if (segment === undefined || target === undefined) return undefined;
    const targets = target.second === undefined ? [target] : [target, target.second];
    const copyTo = async (to: WorkerAddress): Promise<SegmentReplica[]> =>
      (await this.copy([{ attempt, path: segment.path }], to)).map(({ path }) => ({
        workerId: to.workerId,
        path,
      }));
    return Promise.all(targets.map(copyTo)).then((copies): AttemptReport => {
      const [first, second] = copies.flat();
      const finished = { type: "finished", attempt, inputsVersion } as const;
      if (first === undefined) {
        const error = {
          code: "SEGMENT_UNAVAILABLE",
          message: `the output could not be sent to worker ${target.workerId}`,
        } as const;
        return target.isOnlyCopy
          ? { type: "fetchFailed", attempt, error, missing: [] }
          : { ...finished, result };
      }
      const place = target.isOnlyCopy
        ? { holder: first.workerId, path: first.path, ...(second && { replica: second }) }
        : { replica: first };
      return { ...finished, result: { ...result, segment: { ...segment, ...place } } };
    });
  }

  /** Resolves with the segments that were stored, and their paths on the target. Never rejects. */
  copy(segments: readonly LocalSegment[], target: WorkerAddress): Promise<readonly LocalSegment[]> {
    const warn = (error: unknown): [] => {
      this.#log.warn(
        { to: target.workerId },
        `map outputs were not copied: ${FanfoldError.from(error).message}`,
      );
      return [];
    };
    return this.#queue.add(async () => {
      // The files are opened first, because an attempt may be stopped and its files removed before the receiver answers.
      const opened = segments.flatMap(({ attempt, path }) => {
        try {
          const file = openSync(path, "r");
          return [{ attempt, file, bytes: fstatSync(file).size }];
        } catch (error) {
          return warn(error);
        }
      });
      const paths = opened.length === 0 ? [] : await this.#send(opened, target).catch(warn);
      for (const { file } of opened) closeSync(file);
      return paths.length === opened.length
        ? opened.map(({ attempt }, index) => ({ attempt, path: paths[index]! }))
        : [];
    });
  }

  async #send(segments: readonly OpenSegment[], target: WorkerAddress): Promise<readonly string[]> {
    const { clock, network } = this.#surroundings;
    const slackMs = this.#settings.slackMs();
    const silence = new Silence(clock, copySilenceMs + slackMs);
    const copy = this.#snapshot.copyTo(target.workerId, segments[0]!.attempt);
    const ended = new AbortController();
    try {
      return await new Promise<readonly string[]>((resolve, reject) => {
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
            sendFiles(segments, from, { silence, copy, signal: ended.signal }).catch((error: unknown) =>
              settle(() => reject(error)),
            );
            return;
          }
          if (copy.heard(reply)) return;
          if (reply.type === "stored" || reply.type === "refused") copy.closed(true, "done");
          if (reply.type === "stored") settle(() => resolve(reply.paths));
          else if (reply.type === "refused") settle(() => reject(FanfoldError.fromReport(reply.error)));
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
          token: this.#settings.token(),
          slackMs,
          frameBytesMax,
          believedRole: "worker" as const,
          signal: ended.signal,
        };
        silence.watch({
          onSilent: () => settle(() => reject(new FanfoldError("CONNECTION_LOST", "it accepts no data"))),
        });
        network
          .dial<ShuffleReply, ShuffleRequest>(address, fetcherCodec, { onMessage, onClose })
          .then((opened) => {
            link = opened;
            if (ended.signal.aborted) opened.close("given up");
            for (const reply of queued) take(reply, opened);
          })
          .catch(reject);
      });
    } finally {
      silence.end();
      ended.abort();
    }
  }
}

/** Sends the segments as one stream, so that many small ones share a message. */
async function sendFiles(
  segments: readonly OpenSegment[],
  link: Link<ShuffleRequest>,
  {
    silence,
    copy,
    signal,
  }: { readonly silence: Silence; readonly copy: CopyLink; readonly signal: AbortSignal },
): Promise<void> {
  const announced = segments.map(({ attempt, bytes }) => ({ attempt, bytes }));
  link.send({ type: "store", link: copy.name, node: copy.node, segments: announced });
  for (const data of chunksOf(segments)) {
    const part = { type: "part", data } as const;
    if (link.isOpen) copy.sent(part);
    link.send(part);
    await link.drained(unsentBytesMax);
    silence.heard();
    // The files are closed once the copy has ended.
    if (signal.aborted || !link.isOpen) return;
  }
}

function* chunksOf(segments: readonly OpenSegment[]): Iterable<Uint8Array> {
  let left = segments.reduce((sum, { bytes }) => sum + bytes, 0);
  let [chunk, filled] = [Buffer.allocUnsafe(Math.min(chunkBytesMax, left)), 0];
  for (const { file, bytes } of segments) {
    for (let position = 0; position < bytes; ) {
      const read = readSync(file, chunk, filled, Math.min(chunk.length - filled, bytes - position), position);
      if (read === 0) throw new FanfoldError("SEGMENT_CORRUPT", "The segment is truncated.");
      [position, filled, left] = [position + read, filled + read, left - read];
      if (filled < chunk.length) continue;
      yield chunk;
      [chunk, filled] = [Buffer.allocUnsafe(Math.min(chunkBytesMax, left)), 0];
    }
  }
}
