/**
 * Delays the voting of a replica that has just started. It may vote once every other member has accepted its
 * `DiskMark`, or has been silent for an election timeout.
 *
 * A peer that remembers more writes objects in its answer ({@link DiskMarks}). Without the wait, a replica
 * whose disk was rolled back could form a quorum with peers that do not know. The wait is bounded, so that a
 * dead peer cannot block the cluster. It costs little, because a restarted acceptor waits for a lease to
 * expire anyway.
 */
import type { ReplicaId } from "../protocol/ballot.js";

export class RollCall {
  readonly #boot: number;
  readonly #patienceTicks: number;
  readonly #answered = new Set<ReplicaId>();
  #isOver: boolean;

  /** `isNeeded` is false for a new disk, which cannot have lost anything. */
  constructor(boot: number, patienceTicks: number, isNeeded: boolean) {
    this.#boot = boot;
    this.#patienceTicks = patienceTicks;
    this.#isOver = !isNeeded;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Records that `from` has answered a heartbeat of the given boot. */
  heard(from: ReplicaId, boot: number | undefined): void {
    if (boot === this.#boot) this.#answered.add(from);
  }

  check(now: number, others: readonly ReplicaId[]): void {
    this.#isOver ||= now >= this.#patienceTicks || others.every((id) => this.#answered.has(id));
  }
}
