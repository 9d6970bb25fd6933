/** Messages with which reduce tasks fetch segments from the workers that hold them. */
import type { ErrorReport } from "@fanfold/job";
import type { AttemptId } from "@fanfold/scheduler";
import type { SnapshotName } from "@fanfold/snapshot";
import * as v from "valibot";
import { createCodec, type MessageCodec } from "../frames/codec.js";
import { type SignalMessage, signalMessage, snapshotNames } from "../schemas/cluster-snapshot.js";
import * as s from "../schemas/schemas.js";

/** The maximum payload of one `chunk`. */
export const chunkBytesMax: number = 1024 * 1024;

/** Part of every request. It identifies the link and its dialler in cluster snapshots. */
interface Dialled {
  readonly link: string;
  readonly node: string;
}

export interface StoredSegment {
  readonly attempt: AttemptId;
  readonly bytes: number;
}

export type ShuffleRequest =
  | SignalMessage
  /** Asks for one partition of these segments, in this order. A link has one open request at a time. */
  | (Dialled & {
      readonly type: "fetch";
      readonly partition: number;
      readonly jobId: string;
      readonly stage: number;
      /** The map outputs to fetch from. They are tuples, because a wide shuffle asks for millions of them. */
      readonly outputs: readonly (readonly [task: number, attempt: number, epoch: number])[];
      /** For a piece of a split partition: only the outline of each output's part, or only its blocks `[from, to)`. */
      readonly only?: "outlines" | readonly (readonly [from: number, to: number])[];
    })
  /** Keep copies of these segments, whose bytes follow in `part`s, one segment after the other. The answer is `stored` or `refused`. */
  | (Dialled & { readonly type: "store"; readonly segments: readonly StoredSegment[] })
  | { readonly type: "part"; readonly data: Uint8Array };

export type ShuffleReply =
  | SignalMessage
  /**
   * The first message on a link, before any request. It lists the snapshots in progress, after whose cut the
   * link opens.
   */
  | { readonly type: "holderHello"; readonly snapshots: readonly SnapshotName[] }
  /**
   * Announces the next segments: the size of the partition in each, and their total records. Their bytes
   * follow in chunks, as one stream.
   */
  | { readonly type: "segments"; readonly sizes: readonly number[]; readonly records: number }
  | { readonly type: "chunk"; readonly data: Uint8Array }
  /** This segment is not available here. The others still follow. */
  | { readonly type: "missing"; readonly attempt: AttemptId; readonly error: ErrorReport }
  /** The request is complete. */
  | { readonly type: "done" }
  /** One more `part` is on the disk, but not the last. The sender limits the parts that are not. */
  | { readonly type: "written" }
  /** All copies are held, in these files. */
  | { readonly type: "stored"; readonly paths: readonly string[] }
  | { readonly type: "refused"; readonly error: ErrorReport };

type Reply<T extends ShuffleReply["type"]> = Extract<ShuffleReply, { type: T }>;

type Request<T extends ShuffleRequest["type"]> = Extract<ShuffleRequest, { type: T }>;

const request: s.SchemaOf<ShuffleRequest> = s.variant<ShuffleRequest>("type", [
  signalMessage as s.SchemaOf<ShuffleRequest>,
  s.record<Request<"fetch">>({
    type: s.literal("fetch"),
    link: s.path,
    node: s.path,
    partition: s.whole,
    jobId: s.name,
    stage: s.whole,
    outputs: v.array(v.strictTuple([s.whole, s.whole, s.whole])),
    only: s.optional(v.union([s.literal("outlines"), v.array(v.strictTuple([s.whole, s.whole]))])),
  }),
  s.record<Request<"store">>({
    type: s.literal("store"),
    link: s.path,
    node: s.path,
    segments: s.list(s.record<StoredSegment>({ attempt: s.attemptId, bytes: s.whole })),
  }),
  s.record<Request<"part">>({ type: s.literal("part"), data: s.bytes }),
]);

const reply = s.variant<ShuffleReply>("type", [
  signalMessage as s.SchemaOf<ShuffleReply>,
  s.record<Reply<"holderHello">>({ type: s.literal("holderHello"), snapshots: snapshotNames }),
  s.record<Reply<"segments">>({ type: s.literal("segments"), sizes: s.list(s.whole), records: s.whole }),
  s.record<Reply<"chunk">>({ type: s.literal("chunk"), data: s.bytes }),
  s.record<Reply<"missing">>({ type: s.literal("missing"), attempt: s.attemptId, error: s.errorReport }),
  s.record<Reply<"done">>({ type: s.literal("done") }),
  s.record<Reply<"written">>({ type: s.literal("written") }),
  s.record<Reply<"stored">>({ type: s.literal("stored"), paths: s.list(s.path) }),
  s.record<Reply<"refused">>({ type: s.literal("refused"), error: s.errorReport }),
]);

/** The codec of the end that fetches segments. */
export const fetcherCodec: MessageCodec<ShuffleReply, ShuffleRequest> = createCodec(reply);
/** The codec of the end that holds segments. */
export const holderCodec: MessageCodec<ShuffleRequest, ShuffleReply> = createCodec(request);
