/**
 * Leases, which let a leader answer reads without contacting other replicas.
 *
 * An acceptor that grants a lease to a leader promises nothing to another replica for `leaseTicks` of its own
 * clock. While a quorum's grants are valid, no other leader can be elected, so this leader knows every
 * decided entry. The leader counts from the moment it *asked*, and shortens the time by the bound on clock
 * drift. So its lease ends first, whatever the network does. Clocks must run at nearly the same rate, but
 * need not show the same time.
 */
import type { ReplicaId } from "../protocol/ballot.js";

/** The acceptor's side of a lease: its holder and its expiry. */
export class LeaseGrant {
  #holder: ReplicaId | undefined;
  #until = 0;

  /**
   * After a restart, `holder` is "", which stands for an unknown leader and blocks all promises until
   * `until`.
   */
  constructor(holder: ReplicaId | undefined, until: number) {
    this.#holder = holder;
    this.#until = until;
  }

  grant(holder: ReplicaId, until: number): void {
    this.#holder = holder;
    this.#until = Math.max(this.#until, until);
  }

  /** Who holds a lease at `now`, or undefined. */
  heldBy(now: number): ReplicaId | undefined {
    return now < this.#until ? this.#holder : undefined;
  }
}

/** The leader's side of a lease: the start of each member's latest grant. */
export class Lease {
  readonly #asked = new Map<ReplicaId, number>();

  /** `replica` granted a lease that counts from `start`. */
  renew(replica: ReplicaId, start: number): void {
    this.#asked.set(replica, Math.max(start, this.#asked.get(replica) ?? 0));
  }

  /** Returns the tick from which a quorum of `members` has granted the lease, or undefined. */
  heldSince(members: readonly ReplicaId[], quorum: number): number | undefined {
    const starts = members
      .map((id) => this.#asked.get(id))
      .filter((start) => start !== undefined)
      .sort((a, b) => b - a);
    return starts[quorum - 1];
  }
}
