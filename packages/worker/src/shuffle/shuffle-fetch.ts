/**
 * Fetches a partition's part of every map output for the merge, as slices of files. Segments on this machine are read
 * in place. The rest is streamed from other workers, over one link each.
 */

import { openSync } from "node:fs";
import { join } from "node:path";
import type { SegmentSlice } from "@fanfold/dataflow";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import {
  fetcherCodec,
  frameBytesMax,
  type SegmentHolder,
  type SegmentSources,
  type ShuffleReply,
  type ShuffleRequest,
} from "@fanfold/protocol";
import { descriptor } from "@fanfold/records";
import type { AssignedRead, MapOutputEntry, MapOutputRef } from "@fanfold/scheduler";
import { outputError } from "@fanfold/stores";
import { type Clock, type Link, type Network, systemSurroundings } from "@fanfold/transport";
import PQueue from "p-queue";
import { readRange, type SegmentCache, smallPartBytesMax } from "../disk/segment-cache.js";
import type { FetchSnapshot } from "./fetch-snapshot.js";
import type { KnownSegments } from "./known-segments.js";
import { type ReceptionTarget, SegmentReceiver, type Unfetched } from "./segment-receiver.js";
import { shufflePath } from "./shuffle-holder.js";
import { Silence } from "./silence.js";

/** How many workers a reduce attempt fetches from at the same time; the same as in Hadoop. */
const fetchesMax = 5;
/** Small parts stay in memory up to this total, so that the merge need not read each from the disk. */
const fetchedInMemoryBytesMax: number = 8 * 1024 * 1024;

export interface FetchRequest {
  readonly jobId: string;
  readonly read: AssignedRead;
  readonly known: KnownSegments;
  /** For a piece of a split partition: what other workers send of each segment, by task, in place of its whole part. */
  readonly only?: "outlines" | ReadonlyMap<number, readonly [from: number, to: number]>;
  /** Called for each slice that was read in place, and so is whole. */
  onLocal?(slice: SegmentSlice): void;
  /** The cache for segments that are stored on this machine. */
  readonly cache: SegmentCache;
  readonly workDir: string;
  readonly signal: AbortSignal;
  readonly network: Network;
  /** The clock for timeouts. Default: the system clock. */
  readonly clock?: Clock | undefined;
  /** Records the traffic for snapshots of the cluster. */
  readonly snapshot: FetchSnapshot;
  /**
   * The time without progress after which the attempt would be stopped. By default it is so long that it does not
   * matter.
   */
  readonly stallTimeoutMs?: number;
  /** The time to add to timeouts because of overload, from the task's assignment. */
  readonly slackMs?: number | undefined;
  /** Called now and then while data arrives, even slowly, and when a worker has sent everything. */
  onProgress?(): void;
}

/** A worker that sends no byte for this long is given up. A coordinator waits as long for a silent worker. */
const fetchSilenceMs = 10_000;
/**
 * The fraction of the stall timeout after which a silent worker is given up. This must happen before the
 * attempt counts as hanging, because the other worker is at fault and not the job's code.
 */
const stallShare = 0.5;

/** Some map outputs could not be fetched. This is a failure of its own kind, because the task is not to blame. */
export class FetchFailure extends Error {
  readonly missing: readonly MapOutputRef[];
  readonly report: ErrorReport;

  constructor(missing: readonly MapOutputRef[], first: ErrorReport) {
    super(first.message);
    this.missing = missing;
    this.report = {
      code: "SEGMENT_UNAVAILABLE",
      message: `${missing.length} map output(s) could not be fetched: ${first.message}`,
    };
  }
}

/**
 * Returns the error of a reduce attempt as a failed fetch if it comes from a fetched segment. Its data was damaged in
 * transfer or on its disk, so the task is not to blame.
 */
export function asFetchFailure(
  error: unknown,
  segments: readonly SegmentSlice[],
  { read, known }: { readonly read: AssignedRead; readonly known: KnownSegments },
): FetchFailure | undefined {
  if (!(error instanceof FanfoldError)) return undefined;
  if (error.code !== "SEGMENT_CORRUPT" && error.code !== "SEGMENT_UNAVAILABLE") return undefined;
  const { path, mapTask } = error.details as { readonly path?: unknown; readonly mapTask?: unknown };
  // Ignore errors in the attempt's own spill files, which were not fetched.
  const isFetched = segments.some((slice) => slice.path === path && slice.order === mapTask);
  const entry = typeof mapTask === "number" ? known.takenOf(mapTask) : undefined;
  if (!isFetched || entry === undefined) return undefined;
  return new FetchFailure([refOf(entry, read.stage)], error.toReport());
}

/**
 * Fetches all known segments, and further ones while maps still run, until it has those of every map task. If the
 * first worker with a segment fails, it tries the second one, if there is a copy.
 *
 * @param had slices that need not be fetched
 * @throws {FetchFailure} with the outputs that could not be fetched from their latest known locations
 */
export async function fetchSegments(
  request: FetchRequest,
  had: readonly SegmentSlice[] = [],
): Promise<readonly SegmentSlice[]> {
  const { known, signal } = request;
  const slices = new Map(had.map((slice) => [slice.order, slice]));
  const memory = { freeBytes: fetchedInMemoryBytesMax };
  for (let round = 1; slices.size < known.tasks; round += 1) {
    const sources = known.take(slices);
    if (sources.entries.length === 0) await known.more(signal);
    else await fetchRound({ ...request, sources, round, memory }, slices);
  }
  return [...slices.values()];
}

interface RoundRequest extends FetchRequest {
  readonly sources: SegmentSources;
  readonly round: number;
  readonly memory: ReceptionTarget["memory"];
}

async function fetchRound(request: RoundRequest, had: Map<number, SegmentSlice>): Promise<void> {
  const { known, round, sources, read } = request;
  const slices: SegmentSlice[] = [];
  const unfetched = await fetchAll(request, sources.entries, slices, `fetched-${round}`);
  const second = unfetched.flatMap(({ entry: { replica, ...entry } }) =>
    replica === undefined ? [] : [{ ...entry, holder: replica.holder, path: replica.path }],
  );
  const failures = unfetched.filter(({ entry }) => entry.replica === undefined);
  if (second.length > 0) failures.push(...(await fetchAll(request, second, slices, `replica-${round}`)));
  for (const slice of slices) had.set(slice.order, slice);
  // Outputs that were made again or have moved meanwhile are fetched in the next round.
  const lost = failures.filter(({ entry }) => !known.isFresh(entry.task));
  const [first] = lost;
  if (first === undefined) return;
  const refs = lost.map(({ entry }) => refOf(entry, read.stage));
  throw new FetchFailure(refs, first.error);
}

/** Adds the fetched segments to `slices` and returns those that are missing. File names start with `prefix`. */
async function fetchAll(
  request: RoundRequest,
  wanted: readonly MapOutputEntry[],
  slices: SegmentSlice[],
  prefix: string,
): Promise<Unfetched[]> {
  const failures: Unfetched[] = [];
  const partOf = request.cache.partsOf(request.jobId, request.read.stage, request.read.partition);
  const remote = new Map<number, MapOutputEntry[]>();
  for (const entry of wanted) {
    const holder = request.sources.holders[entry.holder];
    const slice = holder?.isLocal === true ? localSlice(entry, partOf, request.memory) : undefined;
    if (slice === undefined) remote.getOrInsert(entry.holder, []).push(entry);
    else {
      slices.push(slice);
      request.onLocal?.(slice);
    }
  }
  let ownError: FanfoldError | undefined;
  const queue = new PQueue({ concurrency: fetchesMax });
  for (const [index, entries] of remote) {
    const holder = request.sources.holders[index];
    const path = join(request.workDir, `${prefix}-${index}`);
    void queue.add(async () => {
      const target = { path, slices, failures, memory: request.memory };
      const error = await fetchFrom(holder, entries, request, target).catch((thrown: unknown) => {
        if (!isOwnFileError(thrown)) return FanfoldError.from(thrown, "SEGMENT_UNAVAILABLE").toReport();
        ownError ??= outputError(path, thrown, "temporary files");
        queue.clear();
        return undefined;
      });
      request.onProgress?.();
      if (error === undefined) return;
      // Report as unfetched the segments that had not arrived when the link broke.
      const had = new Set(slices.map((slice) => slice.order));
      const reported = new Set(failures.map((failure) => failure.entry));
      for (const entry of entries) {
        if (!had.has(entry.task) && !reported.has(entry)) failures.push({ entry, error });
      }
    });
  }
  await queue.onIdle();
  if (ownError !== undefined) throw ownError;
  return failures;
}

/** Whether the reader could not store what it fetched, for which the holder is not to blame. Errors of links are `FanfoldError`s. */
function isOwnFileError(thrown: unknown): boolean {
  return (
    !(thrown instanceof FanfoldError) &&
    /^(?:open|write|close)$/.test((thrown as NodeJS.ErrnoException | undefined)?.syscall ?? "")
  );
}

/** Returns the segment's slice on this machine; `undefined` if it must be fetched. */
function localSlice(
  { path, task }: MapOutputEntry,
  partOf: ReturnType<SegmentCache["partsOf"]>,
  memory: ReceptionTarget["memory"],
): SegmentSlice | undefined {
  try {
    const { start, end, bytes } = partOf(path, () => path);
    // Avoid an object spread here, which takes several times as long.
    if (bytes !== undefined) return { path, start, end, order: task, cached: { start: 0, bytes } };
    if (end === start || end - start > Math.min(smallPartBytesMax, memory.freeBytes))
      return { path, start, end, order: task };
    // Read the part now. Otherwise the merge would open the file twice: for the first header, and then for
    // the records.
    memory.freeBytes -= end - start;
    return { path, start, end, order: task, cached: { start, bytes: readRange(path, start, end) } };
  } catch {
    return undefined;
  }
}

async function fetchFrom(
  holder: SegmentHolder | undefined,
  entries: readonly MapOutputEntry[],
  request: FetchRequest,
  target: Omit<ReceptionTarget, "file">,
): Promise<ErrorReport | undefined> {
  if (holder?.shuffleUrl === undefined) {
    return { code: "SEGMENT_UNAVAILABLE", message: "the worker that holds it is disconnected" };
  }
  using file = descriptor(openSync(target.path, "w"));
  return await receive({ shuffleUrl: holder.shuffleUrl, token: holder.token }, entries, request, {
    ...target,
    file: file.fd,
  });
}

async function receive(
  holder: { readonly shuffleUrl: string; readonly token: string },
  entries: readonly MapOutputEntry[],
  request: FetchRequest,
  target: ReceptionTarget,
): Promise<ErrorReport | undefined> {
  const { shuffleUrl: url, token } = holder;
  const { jobId, snapshot, signal, only, slackMs = 0 } = request;
  const { stage, partition } = request.read;
  const silenceMs = Math.min(
    fetchSilenceMs + slackMs,
    stallShare * (request.stallTimeoutMs ?? Number.POSITIVE_INFINITY),
  );
  const silence = new Silence(request.clock ?? systemSurroundings.clock, silenceMs);
  const givenUp = new AbortController();
  const giveUp = (): void => givenUp.abort();
  if (signal.aborted) giveUp();
  signal.addEventListener("abort", giveUp);
  try {
    return await new Promise<ErrorReport | undefined>((resolve, reject) => {
      const receiver = new SegmentReceiver(entries, target, resolve);
      const name = snapshot.nameLink();
      let link: Link<ShuffleRequest> | undefined;
      /** Messages that arrive before `link` is set. */
      const queued: ShuffleReply[] = [];
      const take = (reply: ShuffleReply, from: Link<ShuffleRequest>): void => {
        silence.heard();
        if (reply.type === "holderHello") {
          snapshot.opened(name, reply, from);
          const outputs = entries.map(({ task, attempt, epoch }) => [task, attempt, epoch] as const);
          const asked = { link: name, node: snapshot.node.id, jobId, stage, partition, outputs };
          const part = typeof only === "object" ? entries.map(({ task }) => only.get(task)!) : only;
          from.send({ type: "fetch", ...asked, ...(part && { only: part }) });
          return;
        }
        if (snapshot.heard(name, reply)) return;
        try {
          receiver.take(reply);
        } catch (error) {
          from.close("the reply is unusable");
          reject(error as Error);
        }
        if (reply.type !== "done") return;
        snapshot.closed(name, true, "done");
        // Cut the link without a closing handshake, which could outlast the task. The open socket would then
        // look like unfinished work of the user's code, which costs a full garbage collection to rule out
        // (`PendingWork`).
        from.cut("done");
      };
      // A frozen or unreachable worker keeps the connection open without sending, or does not answer the dial at all.
      silence.watch({
        receivedBytes: () => link?.receivedBytes ?? 0,
        onMoved: () => request.onProgress?.(),
        onSilent: () => {
          const why = `silent for ${silenceMs / 1000} s`;
          resolve({ code: "SEGMENT_UNAVAILABLE", message: `${url}: ${why}` });
          link?.cut(why);
          givenUp.abort();
        },
      });
      const ended = givenUp.signal;
      request.network
        .dial<ShuffleReply, ShuffleRequest>(
          { url, path: shufflePath, token, frameBytesMax, believedRole: "worker", signal: ended, slackMs },
          fetcherCodec,
          {
            onMessage: (reply) => (link === undefined ? queued.push(reply) : take(reply, link)),
            onClose: (reason) => {
              snapshot.closed(name, false, reason);
              resolve({ code: "SEGMENT_UNAVAILABLE", message: `${url}: ${reason}` });
            },
          },
        )
        .then((opened) => {
          link = opened;
          if (ended.aborted) {
            opened.close("aborted");
            return;
          }
          ended.addEventListener("abort", () => opened.close("aborted"), { once: true });
          for (const reply of queued) take(reply, opened);
        }, reject);
    });
  } finally {
    silence.end();
    signal.removeEventListener("abort", giveUp);
  }
}

function refOf(entry: MapOutputEntry, stage: number): MapOutputRef {
  return { stage, task: entry.task, attempt: entry.attempt, epoch: entry.epoch };
}
