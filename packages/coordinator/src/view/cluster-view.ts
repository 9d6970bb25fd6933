/**
 * Summarizes the cluster's health, including how many more failures it tolerates. A replica counts only if it
 * and this one hear each other, because a one-way link is of no use to a leader.
 */
import type { ClusterReplica, ClusterSummary, ClusterWorker, RefusedWorker } from "@fanfold/protocol";
import type { PeerStatus } from "../peers/replica-network.js";
import type { LogSummary } from "../ports.js";

export interface ClusterViewSources {
  readonly log: LogSummary;
  readonly clusterId: string | null;
  readonly formerClusters?: readonly string[];
  /** The epoch of the current term; undefined if this coordinator does not lead. */
  readonly epoch: number | undefined;
  readonly url: string;
  readonly slackMs?: number;
  /** Where each member can be reached. */
  readonly peers: ReadonlyMap<string, string>;
  readonly workers: readonly ClusterWorker[];
  readonly refusedWorkers?: readonly RefusedWorker[];
  statusOf(id: string): PeerStatus | undefined;
  problemOf(id: string): string | undefined;
}

export function clusterView(sources: ClusterViewSources): ClusterSummary {
  const { log, epoch, clusterId, formerClusters = [], refusedWorkers = [], slackMs = 0 } = sources;
  const replicas = log.members.map((id) => replicaView(id, sources));
  const voting = replicas.filter(
    ({ reachable, role }) => reachable && role !== "rejoining" && role !== "halted",
  );
  const quorum = Math.floor(replicas.length / 2) + 1;
  // Report a leader only if it is reachable and a quorum exists.
  const believed = replicas.find(({ id }) => id === log.believedLeader);
  return {
    clusterId,
    ...(formerClusters.length === 0 ? {} : { formerClusters }),
    leader: believed?.reachable === true && voting.length >= quorum ? believed.id : null,
    isLeader: epoch !== undefined,
    epoch: epoch ?? 0,
    ballot: log.ballot,
    replicas,
    toleratedFailures: voting.length - quorum,
    workers: sources.workers,
    ...(refusedWorkers.length > 0 && { refusedWorkers }),
    ...(slackMs > 0 && { slackMs }),
  };
}

function replicaView(id: string, sources: ClusterViewSources): ClusterReplica {
  const { log } = sources;
  const url = sources.peers.get(id) ?? sources.url;
  if (id === log.id) {
    const { role, decidedIndex } = log;
    return { id, url, role, reachable: true, problem: null, decidedIndex };
  }
  const status = sources.statusOf(id);
  const problem = sources.problemOf(id) ?? null;
  if (status === undefined)
    return { id, url, role: "unknown", reachable: false, problem, decidedIndex: null };
  const { role, decidedIndex, hearsUs, clockSkewMs } = status;
  return {
    id,
    url,
    role,
    reachable: hearsUs,
    problem: hearsUs ? null : (problem ?? `receives no messages from ${log.id}`),
    decidedIndex,
    ...(clockSkewMs === undefined ? {} : { clockSkewMs }),
  };
}

/** Explains why this coordinator cannot serve a request: it names the leader, or the missing replicas. */
export function leaderText(view: ClusterSummary): string {
  if (view.leader !== null) return `not the leader: the leader is ${view.leader}`;
  const missing = view.replicas.filter(({ reachable }) => !reachable).map(({ id }) => id);
  const quorum = Math.floor(view.replicas.length / 2) + 1;
  if (view.toleratedFailures >= 0) return "no leader yet: an election is in progress";
  if (missing.length === 0) return "no leader: too many replicas have lost their data, and cannot vote";
  return `no leader: ${missing.join(", ")} cannot be reached, and ${quorum} of ${view.replicas.length} replicas are needed`;
}
