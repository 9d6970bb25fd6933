/**
 * Decides which peer to ask for decided entries that this replica lacks, and when to ask again.
 *
 * Every replica reports its decided index, so one that is behind can ask any peer that is ahead. That matters
 * when it cannot reach the leader. It waits briefly first, because the entries may already be in flight. It
 * then asks one random peer at a time, so that a dead peer cannot block it.
 */
import type { ReplicaId } from "../protocol/ballot.js";
import type { Random } from "./random.js";

export class CatchUp {
  readonly #patienceTicks: number;
  readonly #random: Random;
  readonly #known = new Map<ReplicaId, number>();
  #lastIndex = 0;
  #progressAt = 0;
  #askedAt: number | undefined;

  constructor(patienceTicks: number, random: Random) {
    this.#patienceTicks = patienceTicks;
    this.#random = random;
  }

  /** Records that `from` knows the log to be decided up to `index`. */
  heard(from: ReplicaId, index: number, now: number): void {
    if (index <= this.#lastIndex) return;
    if (this.#known.size === 0) this.#progressAt = now;
    if (index > (this.#known.get(from) ?? 0)) this.#known.set(from, index);
  }

  /** Records an answer, so that the next request can be sent at once. */
  answered(): void {
    this.#askedAt = undefined;
  }

  /**
   * Returns the peer to ask now for missing decided entries; undefined if there is none or it is too early.
   */
  poll(now: number, decidedIndex: number, urgent: boolean): ReplicaId | undefined {
    if (decidedIndex > this.#lastIndex) {
      this.#lastIndex = decidedIndex;
      this.#progressAt = now;
    }
    if (this.#known.size === 0) return undefined;
    const ahead: ReplicaId[] = [];
    for (const [id, index] of this.#known) {
      if (index > decidedIndex) ahead.push(id);
      else this.#known.delete(id);
    }
    if (ahead.length === 0) return undefined;
    const waitsForAnswer = this.#askedAt !== undefined && now - this.#askedAt < this.#patienceTicks;
    const mayStillCome = !urgent && now - this.#progressAt < this.#patienceTicks;
    if (waitsForAnswer || mayStillCome) return undefined;
    this.#askedAt = now;
    return ahead[this.#random.below(ahead.length)];
  }
}
