/**
 * Decides whether two replicas agree about the cluster. A link is accepted only if it reaches the right replica, both
 * belong to the same cluster, and both have the same list of replicas and addresses. With different lists, quorums
 * may not intersect, and a replica that cannot be dialled looks alive to those that it dials. Lists from different
 * points of one log may differ: the replica that is behind learns the change over this link.
 */
import type { ErrorReport } from "@fanfold/job";
import { type PeerAddress, protocolVersion, type ReplicaMessage } from "@fanfold/protocol";
import { tableFormat } from "@fanfold/scheduler";

export type ReplicaHello = Extract<ReplicaMessage, { type: "replicaHello" }>;

/** The state that this replica compares a greeting with. */
export interface OwnPlace {
  readonly id: string;
  /** `null` until the first term has named the cluster. */
  readonly clusterId: string | null;
  /** The address of each replica, including this one. */
  readonly peers: ReadonlyMap<string, string>;
  /** The version of the logged member list that `peers` is from; 0 if the log has none yet. */
  readonly version: number;
  readonly url: string;
  readonly formerClusters: readonly string[];
}

export function helloTo(to: string, { id, clusterId, peers, version, url }: OwnPlace): ReplicaHello {
  const list = [...peers].map(([peer, at]): PeerAddress => ({ id: peer, url: at }));
  return { type: "replicaHello", protocolVersion, tableFormat, id, to, clusterId, peers: list, version, url };
}

/** Returns why the greeting is refused, or `undefined`. `details.reason` is for programs. */
export function refusalOf(hello: ReplicaHello, own: OwnPlace): ErrorReport | undefined {
  if (hello.protocolVersion !== protocolVersion) {
    const message = `replica ${own.id} uses protocol ${protocolVersion}, but ${hello.id} uses protocol ${hello.protocolVersion}`;
    return { code: "PROTOCOL_MISMATCH", message };
  }
  if (hello.tableFormat !== tableFormat) {
    const message = `replica ${own.id} uses job table format ${tableFormat}, but ${hello.id} uses format ${hello.tableFormat}`;
    return { code: "PROTOCOL_MISMATCH", message };
  }
  if (hello.clusterId !== null && own.formerClusters.includes(hello.clusterId))
    return mismatch(
      "superseded",
      `cluster ${hello.clusterId} of ${hello.id} was replaced by cluster ${own.clusterId}`,
    );
  if (hello.to !== own.id) {
    const url = hello.peers.find(({ id }) => id === hello.to)?.url ?? "that address";
    return mismatch("wrongReplica", `replica ${own.id} is at ${url}, not ${hello.to}`);
  }
  if (isOtherCluster(hello.clusterId, own.clusterId)) {
    const text = `replica ${own.id} belongs to cluster ${own.clusterId}, but ${hello.id} belongs to cluster ${hello.clusterId}`;
    return mismatch("otherCluster", text);
  }
  if (hello.id === own.id) return mismatch("peersDiffer", `${hello.id} is not a peer in this cluster`);
  const isOneCluster = hello.clusterId !== null && own.clusterId !== null;
  if (isOneCluster && hello.version !== own.version) return undefined;
  const difference = peerDifference(hello, own);
  return difference === undefined ? undefined : mismatch("peersDiffer", difference);
}

/** Whether two cluster ids differ. Returns false if either side does not know its cluster yet. */
export function isOtherCluster(theirs: string | null, own: string | null): boolean {
  return theirs !== null && own !== null && theirs !== own;
}

function mismatch(reason: string, message: string): ErrorReport {
  return { code: "PEER_MISMATCH", message, details: { reason } };
}

const changeAdvice =
  ". Start a new coordinator with --join instead of --peers, and change members or addresses with fanfold cluster add or replace";

function peerDifference(hello: ReplicaHello, own: OwnPlace): string | undefined {
  const theirs = new Map(hello.peers.map(({ id, url }) => [id, url]));
  for (const id of [...new Set([...own.peers.keys(), ...theirs.keys()])].sort()) {
    const [here, there] = [own.peers.get(id), theirs.get(id)];
    if (here === there) continue;
    return `the lists of peers differ: ${id} is ${here ?? "not listed"} at ${own.id}, and ${there ?? "not listed"} at ${hello.id}${own.version > 0 ? changeAdvice : ""}`;
  }
  // A replica that is about to be added, or was removed, knows the cluster by name.
  return own.peers.has(hello.id) || hello.clusterId !== null
    ? undefined
    : `${hello.id} is not a peer in this cluster`;
}
