/**
 * Sends copies of this worker's segments to the workers that the scheduler has chosen. A new result is copied
 * before it is reported, and earlier results when the leader orders it.
 *
 * A result is reported when the copy is stored, so the log never claims a copy that does not exist. If the
 * copy is refused or makes no progress, the result is reported without it: a late result is worse than a
 * missing copy. Other workers cannot fetch from an edge worker, so its attempt fails if no copy arrives.
 */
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
import type { JobFolders } from "../job-folders.js";
import type { NodeLog } from "../ports.js";
import { shufflePath } from "./shuffle-holder.js";
import type { CopyLink } from "./shuffle-link-snapshots.js";
import { Silence } from "./silence.js";
import type { WorkerSnapshot } from "./worker-snapshot.js";

/** How many copies are sent at the same time. Two keep a link busy, and leave the disk to the executors. */
const copiesMax = 2;
/** How many bytes may wait in memory for a slow receiver, besides the current chunk. */
const unsentBytesMax: number = 2 * chunkBytesMax;
/** How many chunks may be on their way to the receiver's disk. They wait in its memory if that disk is slow. */
export const unwrittenChunksMax = 16;
/** The copy is given up when the receiver takes nothing for this long. */
const copySilenceMs = 5_000;

export interface LocalSegment {
  readonly attempt: AttemptId;
  readonly path: string;
}

interface OpenSegments {
  readonly segments: readonly StoredSegment[];
  /** Resolves to the next chunk of their bytes; `undefined` at the end. */
  read(): Promise<Uint8Array | undefined>;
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
  readonly #folders: JobFolders;
  readonly #log: NodeLog;
  readonly #snapshot: WorkerSnapshot;
  readonly #queue = new PQueue({ concurrency: copiesMax });

  constructor(
    settings: CopySettings,
    surroundings: Pick<Surroundings, "clock" | "network">,
    {
      folders,
      log,
      snapshot,
    }: { readonly folders: JobFolders; readonly log: NodeLog; readonly snapshot: WorkerSnapshot },
  ) {
    this.#folders = folders;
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
      (await this.copy([attempt], to)).map(({ path }) => ({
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
  copy(attempts: readonly AttemptId[], target: WorkerAddress): Promise<readonly LocalSegment[]> {
    const warn = (error: unknown): [] => {
      this.#log.warn(
        { to: target.workerId },
        `map outputs were not copied: ${FanfoldError.from(error).message}`,
      );
      return [];
    };
    return this.#queue.add(async () => {
      // The files are opened first, because an attempt may be stopped and its files removed before the receiver answers.
      const { disk } = this.#folders;
      const handle = this.#folders.newHandle();
      const { segments, problems } = await disk.beginReading(handle, attempts);
      for (const problem of problems) warn(FanfoldError.fromReport(problem));
      const open = { segments, read: () => disk.read(handle) };
      const paths = segments.length === 0 ? [] : await this.#send(open, target).catch(warn);
      void disk.close(handle);
      return paths.length === segments.length
        ? segments.map(({ attempt }, index) => ({ attempt, path: paths[index]! }))
        : [];
    });
  }

  async #send(open: OpenSegments, target: WorkerAddress): Promise<readonly string[]> {
    const { clock, network } = this.#surroundings;
    const slackMs = this.#settings.slackMs();
    const silence = new Silence(clock, copySilenceMs + slackMs);
    const copy = this.#snapshot.copyTo(target.workerId, open.segments[0]!.attempt);
    const window = new Window();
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
            sendFiles(open, from, { silence, copy, window, signal: ended.signal }).catch((error: unknown) =>
              settle(() => reject(error)),
            );
            return;
          }
          if (reply.type === "written") {
            silence.heard();
            window.release();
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
  { segments, read }: OpenSegments,
  link: Link<ShuffleRequest>,
  {
    silence,
    copy,
    window,
    signal,
  }: {
    readonly silence: Silence;
    readonly copy: CopyLink;
    readonly window: Window;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  link.send({ type: "store", link: copy.name, node: copy.node, segments });
  for (let data = await read(); data !== undefined && !signal.aborted && link.isOpen; data = await read()) {
    const part = { type: "part", data } as const;
    copy.sent(part);
    link.send(part);
    await Promise.all([window.occupy(), link.drained(unsentBytesMax)]);
    silence.heard();
  }
}

/** Counts the chunks that the receiver has not written yet. */
class Window {
  #unwritten = 0;
  #wake: (() => void) | undefined;

  /** Counts a sent chunk. Returns a promise if the next one must wait. */
  occupy(): Promise<void> | undefined {
    this.#unwritten += 1;
    if (this.#unwritten < unwrittenChunksMax) return undefined;
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  release(): void {
    this.#unwritten -= 1;
    this.#wake?.();
  }
}
