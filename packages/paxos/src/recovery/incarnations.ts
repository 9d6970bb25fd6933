/**
 * Durably remembers the latest known incarnation of each replica, so that messages of earlier ones are
 * ignored.
 *
 * A replica whose storage was lost forgets what it promised. It returns as a new incarnation, and from then on the
 * promises of the old one are void wherever a quorum is counted. (The idea is the crash vector of Michael et al.,
 * "Recovering Shared Objects Without Stable Storage", DISC '17.)
 */
import type { ReplicaId } from "../protocol/ballot.js";
import type { Outbox } from "../protocol/outbox.js";

export class Incarnations {
  readonly #outbox: Outbox;
  readonly #latest: Map<ReplicaId, number>;

  constructor(stored: ReadonlyMap<ReplicaId, number>, outbox: Outbox) {
    this.#latest = new Map(stored);
    this.#outbox = outbox;
  }

  /** The latest incarnation heard of, 0 if none. */
  of(replica: ReplicaId): number {
    return this.#latest.get(replica) ?? 0;
  }

  /**
   * Records an incarnation with the next write. Returns false if a later one is known, so the message is
   * outdated.
   */
  meet(replica: ReplicaId, incarnation: number): boolean {
    const known = this.of(replica);
    if (incarnation > known) {
      this.#latest.set(replica, incarnation);
      this.#outbox.record({ type: "remembered", replica, incarnation });
    }
    return incarnation >= known;
  }

  all(): (readonly [ReplicaId, number])[] {
    return [...this.#latest];
  }
}
