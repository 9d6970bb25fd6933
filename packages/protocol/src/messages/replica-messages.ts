/**
 * Messages between coordinators: Paxos, and the transfer of bundles. Each coordinator dials all others and
 * sends on the links that it dialled. The only reply on such a link is a welcome or a refusal.
 */
import type { ErrorReport } from "@fanfold/job";
import { createCodec, defaultLane, type MessageCodec } from "../frames/codec.js";
import type { LongList } from "../frames/pages.js";
import { memberList, membersMax as peersMax } from "../schemas/cluster-members.js";
import {
  type PartMessage,
  partMessage,
  type SignalMessage,
  signalMessage,
} from "../schemas/cluster-snapshot.js";
import { type JobLogEntry, jobLogEntry } from "../schemas/job-log-schema.js";
import { type ReplicaRole, replicaRole } from "../schemas/replica-role.js";
import * as s from "../schemas/schemas.js";

/** Where a replica can be reached. */
export interface PeerAddress {
  readonly id: string;
  readonly url: string;
}

export type ReplicaMessage =
  | SignalMessage
  | PartMessage
  /**
   * The first message on a link: the dialler, the replica that it wants to reach, and its view of the
   * cluster.
   */
  | {
      readonly type: "replicaHello";
      readonly protocolVersion: number;
      /**
       * The dialler's table format. Replicas with different formats would build different tables from one
       * log.
       */
      readonly tableFormat: number;
      readonly id: string;
      readonly to: string;
      /** The cluster's id; null if the dialler does not know it yet, because it or its disk is new. */
      readonly clusterId: string | null;
      readonly peers: readonly PeerAddress[];
      /** The version of the roster that `peers` is from; 0 if the log has none yet. */
      readonly version: number;
      /** Where the dialler can be reached, also if it is no member. */
      readonly url: string;
    }
  /** The only message of its link: the sender's cluster has replaced this one in a recovery. */
  | { readonly type: "replicaFence"; readonly clusterId: string; readonly successor: string }
  /** Accepts a `replicaHello`, on the same link. */
  | { readonly type: "replicaWelcome"; readonly id: string; readonly clusterId: string | null }
  /** Refuses a `replicaHello`. The link is then closed. */
  | {
      readonly type: "replicaRefused";
      readonly id: string;
      readonly clusterId: string | null;
      readonly error: ErrorReport;
    }
  /** A message of package `paxos`, encoded separately. */
  | { readonly type: "paxos"; readonly message: Uint8Array }
  /** Sent a few times per second, for status displays. `hears` lists the replicas that the sender hears. */
  | {
      readonly type: "replicaStatus";
      readonly role: ReplicaRole;
      readonly decidedIndex: number;
      readonly hears: readonly string[];
      /** How many workers ask the sender for a leader, because they hear none. */
      readonly searchingWorkers: number;
      /** The time that the sender adds to timeouts because it is overloaded. */
      readonly slackMs: number;
      /** The sender's clock, in milliseconds since 1970. */
      readonly clockMs: number;
    }
  /** Keep this bundle; answered by `bundleStored`. */
  | { readonly type: "storeBundle"; readonly digest: string; readonly code: Uint8Array }
  | { readonly type: "bundleStored"; readonly digest: string }
  /** The bundle waits for the sender's disk. The receiver keeps offering it, and does not time out. */
  | { readonly type: "bundleDelayed"; readonly digest: string }
  /**
   * Job log lines that the leader got from a worker, so that the next leader has them too. They may be lost.
   */
  | { readonly type: "jobLog"; readonly entries: readonly JobLogEntry[] }
  /** Asks whether the bundle is stored; answered by `bundleStored`, `bundleDelayed` or `wantBundle`. */
  | { readonly type: "offerBundle"; readonly digest: string }
  /** Asks for a bundle. A replica that has it answers with `storeBundle`. */
  | { readonly type: "wantBundle"; readonly digest: string };

/** The messages that a link carries after the handshake. */
export type PeerMessage = Exclude<
  ReplicaMessage,
  {
    type:
      | "replicaHello"
      | "replicaFence"
      | "replicaWelcome"
      | "replicaRefused"
      | "replicaStatus"
      | "snapshotSignal"
      | "snapshotPart";
  }
>;

type Kind<T extends ReplicaMessage["type"]> = Extract<ReplicaMessage, { type: T }>;

const replicaMessage = s.variant<ReplicaMessage>("type", [
  signalMessage as s.SchemaOf<ReplicaMessage>,
  partMessage as s.SchemaOf<ReplicaMessage>,
  s.record<Kind<"replicaHello">>({
    type: s.literal("replicaHello"),
    protocolVersion: s.whole,
    tableFormat: s.whole,
    id: s.name,
    to: s.name,
    clusterId: s.orNull(s.name),
    peers: memberList,
    version: s.whole,
    url: s.path,
  }),
  s.record<Kind<"replicaFence">>({ type: s.literal("replicaFence"), clusterId: s.name, successor: s.name }),
  s.record<Kind<"replicaWelcome">>({
    type: s.literal("replicaWelcome"),
    id: s.name,
    clusterId: s.orNull(s.name),
  }),
  s.record<Kind<"replicaRefused">>({
    type: s.literal("replicaRefused"),
    id: s.name,
    clusterId: s.orNull(s.name),
    error: s.errorReport,
  }),
  s.record<Kind<"paxos">>({ type: s.literal("paxos"), message: s.bytes }),
  s.record<Kind<"replicaStatus">>({
    type: s.literal("replicaStatus"),
    role: replicaRole,
    decidedIndex: s.whole,
    hears: s.list(s.name, peersMax),
    searchingWorkers: s.whole,
    slackMs: s.whole,
    clockMs: s.amount,
  }),
  s.record<Kind<"storeBundle">>({ type: s.literal("storeBundle"), digest: s.digest, code: s.bytes }),
  s.record<Kind<"bundleStored">>({ type: s.literal("bundleStored"), digest: s.digest }),
  s.record<Kind<"bundleDelayed">>({ type: s.literal("bundleDelayed"), digest: s.digest }),
  s.record<Kind<"jobLog">>({ type: s.literal("jobLog"), entries: s.list(jobLogEntry) }),
  s.record<Kind<"offerBundle">>({ type: s.literal("offerBundle"), digest: s.digest }),
  s.record<Kind<"wantBundle">>({ type: s.literal("wantBundle"), digest: s.digest }),
]);

/**
 * Paxos messages above this size are sent in a separate ordered stream (a *lane*), so that small ones can
 * overtake them.
 */
export const smallPaxosBytesMax: number = 32 * 1024;
/** The maximum size of a message in parts. A log snapshot may be larger than any frame. */
export const replicaMessageBytesMax: number = 512 * 1024 * 1024;
/** The lane of large Paxos messages. */
export const paxosLane = "largePaxos";

/**
 * Paxos accepts messages in any order, so separate lanes keep an election from waiting behind a log snapshot.
 */
function laneToReplica(message: ReplicaMessage): string {
  switch (message.type) {
    case "paxos":
      // A message without bytes follows its pages.
      return message.message.length > 0 && message.message.length <= smallPaxosBytesMax ? "paxos" : paxosLane;
    case "replicaStatus":
      return message.type;
    // An offer that overtook its bundle would make the peer ask for a second copy.
    case "offerBundle":
    case "storeBundle":
      return message.digest;
    default:
      return defaultLane;
  }
}

/** A log snapshot has the whole job table. */
const lists: readonly LongList[] = [{ name: "paxos.message", schema: s.bytes, lane: paxosLane }];

export const replicaCodec: MessageCodec<ReplicaMessage, ReplicaMessage> = createCodec(replicaMessage, {
  laneOf: laneToReplica,
  messageBytesMax: replicaMessageBytesMax,
  sentLists: lists,
  receivedLists: lists,
});
