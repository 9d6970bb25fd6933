/** The status that a replica reports. */

import type { PeerStatus } from "./leadership/peers.js";
import { type Ballot, compareBallots, type ReplicaId } from "./protocol/ballot.js";

/** A replica's view of the cluster, for display. */
export interface ReplicaStatus {
  readonly id: ReplicaId;
  readonly role: "follower" | "preparing" | "leader" | "rejoining" | "halted";
  /** The ballot that the replica follows or leads in. It is the epoch that fences a leader's orders. */
  readonly ballot: Ballot;
  readonly believedLeader: ReplicaId | undefined;
  readonly decidedIndex: number;
  readonly members: readonly ReplicaId[];
  /** Whether a quorum answered in the last election round. */
  readonly isConnected: boolean;
  /** Whether reads are answered without the log at this moment. */
  readonly hasLease: boolean;
  readonly openRequests: number;
  /** The other members, as last heard. */
  readonly peers: readonly PeerStatus[];
  /** How many more voting members may fail before nothing can be decided; negative if that is so already. */
  readonly failuresTolerated: number;
}

/** The content of the last `leaderChanged` effect. */
export interface Announced {
  readonly ballot: Ballot;
  readonly isLeader: boolean;
  readonly believedLeader: ReplicaId | undefined;
}

export function isSameAnnouncement(a: Announced, b: Announced): boolean {
  return (
    compareBallots(a.ballot, b.ballot) === 0 &&
    a.isLeader === b.isLeader &&
    a.believedLeader === b.believedLeader
  );
}
