/**
 * What coordinators say to each other: Paxos, and the bundles that the log only names. Each dials all others, and
 * sends on the links it dialled; on those it is answered only whether it is welcome.
 */
import type { ErrorReport } from "@fanfold/job";
import { memberList, membersMax as peersMax } from "./cluster-members.js";
import { type PartMessage, partMessage, type SignalMessage, signalMessage } from "./cluster-snapshot.js";
import { createCodec, defaultLane, type MessageCodec } from "./codec.js";
import { type JobLogEntry, jobLogEntry } from "./job-log-schema.js";
import { type ReplicaRole, replicaRole } from "./replica-role.js";
import * as s from "./schemas.js";

/** Where a replica can be reached. */
export interface PeerAddress {
  readonly id: string;
  readonly url: string;
}

export type ReplicaMessage =
  | SignalMessage
  | PartMessage
  /** First on a link: who dialled, whom it means to reach, and what it takes the cluster to be. */
  | {
      readonly type: "replicaHello";
      readonly protocolVersion: number;
      /** Of the job table that the dialler keeps: replicas of two formats would make two tables of one log. */
      readonly tableFormat: number;
      readonly id: string;
      readonly to: string;
      /** Null while the dialler does not know: it is new, or its disk is. */
      readonly clusterId: string | null;
      readonly peers: readonly PeerAddress[];
      /** The version of the roster that `peers` is from; 0 if the log has none yet. */
      readonly version: number;
      /** Where the dialler can be reached, also if it is no member. */
      readonly url: string;
    }
  /** The only message of its link: the sender's cluster has replaced this one in a recovery. */
  | { readonly type: "replicaFence"; readonly clusterId: string; readonly successor: string }
  /** The answer, on the same link: from now on the dialler is heard. */
  | { readonly type: "replicaWelcome"; readonly id: string; readonly clusterId: string | null }
  /** Or why not; the link is closed behind it. */
  | {
      readonly type: "replicaRefused";
      readonly id: string;
      readonly clusterId: string | null;
      readonly error: ErrorReport;
    }
  /** A message of package `paxos`, encoded by itself. */
  | { readonly type: "paxos"; readonly message: Uint8Array }
  /** A few times a second, for people and for `cluster`. `hears` names the replicas that the sender hears of. */
  | {
      readonly type: "replicaStatus";
      readonly role: ReplicaRole;
      readonly decidedIndex: number;
      readonly hears: readonly string[];
      /** How many workers ask the sender for a leader, because they hear none. */
      readonly searchingWorkers: number;
      /** The time that the sender adds to timeouts because it is late itself. */
      readonly slackMs: number;
      /** The sender's clock, in milliseconds since 1970. */
      readonly clockMs: number;
    }
  /** Keep this bundle; answered by `bundleStored`. */
  | { readonly type: "storeBundle"; readonly digest: string; readonly code: Uint8Array }
  | { readonly type: "bundleStored"; readonly digest: string }
  /** Lines of jobs that the leader heard from a worker: whoever leads next has them too. May be lost. */
  | { readonly type: "jobLog"; readonly entries: readonly JobLogEntry[] }
  /** Asks whether the bundle is stored; answered by `bundleStored` or `wantBundle`. */
  | { readonly type: "offerBundle"; readonly digest: string }
  /** Asks for a bundle; whoever has it answers by `storeBundle`. */
  | { readonly type: "wantBundle"; readonly digest: string };

/** What a link carries once both sides have agreed on who they are. */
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
  s.record<Kind<"jobLog">>({ type: s.literal("jobLog"), entries: s.list(jobLogEntry) }),
  s.record<Kind<"offerBundle">>({ type: s.literal("offerBundle"), digest: s.digest }),
  s.record<Kind<"wantBundle">>({ type: s.literal("wantBundle"), digest: s.digest }),
]);

/** Paxos messages above this size wait for each other, and for nothing else. */
export const smallPaxosBytesMax: number = 32 * 1024;
/** A log snapshot may be larger than any frame; this is what it may take of a receiver's memory. */
export const replicaMessageBytesMax: number = 512 * 1024 * 1024;
/** Of large Paxos messages. */
export const paxosLane = "largePaxos";

/** Paxos takes its messages in any order, but an election does not wait for a log snapshot. */
function laneToReplica(message: ReplicaMessage): string {
  switch (message.type) {
    case "paxos":
      return message.message.length <= smallPaxosBytesMax ? "paxos" : paxosLane;
    case "replicaStatus":
      return message.type;
    case "storeBundle":
      return message.digest;
    default:
      return defaultLane;
  }
}

export const replicaCodec: MessageCodec<ReplicaMessage, ReplicaMessage> = createCodec(replicaMessage, {
  laneOf: laneToReplica,
  messageBytesMax: replicaMessageBytesMax,
});
