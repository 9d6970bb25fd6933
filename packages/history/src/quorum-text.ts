/**
 * Describes the quorum as one coordinator sees it. It sees only the coordinators that it can reach. The
 * others may have a quorum among themselves, so this never says that the quorum is lost.
 */

export interface QuorumView {
  readonly leader: string | null;
  /** How many more coordinators may fail; negative if too few can be reached. */
  readonly toleratedFailures: number;
  readonly replicas: readonly QuorumReplica[];
}

export interface QuorumReplica {
  readonly id: string;
  readonly reachable: boolean;
  readonly role?: string;
  /** Why the replica cannot be reached; `null` while the connection is still being tried. */
  readonly problem?: string | null;
}

export type QuorumState =
  /** A leader is known, and a majority can be reached. */
  | "led"
  /** A majority can be reached, and elects a leader. */
  | "electing"
  /** Fewer than a majority have answered, but enough may still answer, as after a start. */
  | "connecting"
  /** Fewer than a majority can be reached from this coordinator. */
  | "outOfReach";

export function quorumState({ leader, toleratedFailures, replicas }: QuorumView): QuorumState {
  if (leader !== null) return "led";
  if (toleratedFailures >= 0) return "electing";
  const away = replicas.filter(isAway).length;
  return replicas.length - away >= quorumOf(replicas) ? "connecting" : "outOfReach";
}

/** Describes the state of the quorum in one sentence. */
export function quorumText(view: QuorumView): string {
  const { toleratedFailures: left, replicas } = view;
  const reached = `${replicas.filter(({ reachable }) => reachable).length} of ${replicas.length} coordinators can be reached`;
  switch (quorumState(view)) {
    case "led":
      if (replicas.length === 1)
        return "There is a single coordinator: jobs make no progress while it is down.";
      return left > 0
        ? `${reached}: ${left} more can fail.`
        : `${reached}: one more failure would lose the majority.`;
    case "electing":
      return "No leader yet: an election is in progress.";
    case "connecting":
      return `No leader yet: waiting for ${missingText(replicas)}.`;
    case "outOfReach":
      return `No leader can be reached from here: ${missingText(replicas)}; ${quorumOf(replicas)} of ${replicas.length} coordinators are needed.`;
  }
}

function quorumOf(replicas: readonly QuorumReplica[]): number {
  return Math.floor(replicas.length / 2) + 1;
}

/**
 * Whether a replica is down. A replica that is connected in only one direction does not count as down,
 * because the two directions connect separately after a start.
 */
function isAway({ reachable, role, problem }: QuorumReplica): boolean {
  if (role === "halted") return true;
  return !reachable && problem !== null && (role === undefined || role === "unknown");
}

function missingText(replicas: readonly QuorumReplica[]): string {
  return replicas
    .flatMap((replica) => {
      const { id, reachable, role } = replica;
      if (!reachable) return isAway(replica) ? `${id} (unreachable)` : id;
      return role === "halted" || role === "rejoining" ? `${id} (${role})` : [];
    })
    .join(", ");
}
