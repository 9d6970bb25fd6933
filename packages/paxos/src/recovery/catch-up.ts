/**
 * Decides which peer to ask for decided entries that this replica lacks, and when to ask again.
 *
 * Every replica reports its decided index, so one that is behind can ask any peer that is ahead. That matters
 * when it cannot reach the leader. It waits briefly first, because the entries may already be in flight. It
 * then asks one random peer at a time, so that a dead peer cannot block it. An answer may be large and slow,
 * so the pause before the same peer is asked again doubles.
 */
import type { ReplicaId } from "../protocol/ballot.js";
import type { Random } from "./random.js";

/** The longest pause between two requests to a peer, as a multiple of the first. */
const backoffMax = 16;

export class CatchUp {
  readonly #patienceTicks: number;
  readonly #random: Random;
  readonly #known = new Map<ReplicaId, number>();
  readonly #unanswered = new Map<ReplicaId, { readonly askedAt: number; readonly waitTicks: number }>();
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
  answered(from: ReplicaId): void {
    this.#unanswered.delete(from);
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
    if (ahead.length === 0) this.#unanswered.clear();
    const waitsForAnswer = this.#askedAt !== undefined && now - this.#askedAt < this.#patienceTicks;
    const mayStillCome = !urgent && now - this.#progressAt < this.#patienceTicks;
    if (waitsForAnswer || mayStillCome) return undefined;
    return this.#choose(ahead, now);
  }

  #choose(ahead: readonly ReplicaId[], now: number): ReplicaId | undefined {
    const due = ahead.filter((id) => {
      const request = this.#unanswered.get(id);
      return request === undefined || now - request.askedAt >= request.waitTicks;
    });
    const peer = due.length > 0 ? due[this.#random.below(due.length)] : undefined;
    if (peer === undefined) return undefined;
    const before = this.#unanswered.get(peer)?.waitTicks;
    const waitTicks =
      before === undefined ? this.#patienceTicks : Math.min(2 * before, backoffMax * this.#patienceTicks);
    this.#unanswered.set(peer, { askedAt: now, waitTicks });
    this.#askedAt = now;
    return peer;
  }
}
