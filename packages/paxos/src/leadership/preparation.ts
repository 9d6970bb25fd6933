/**
 * Decides what a new leader must propose: phase 1 of "Paxos Made Simple" §2.2 for all slots at once (§3).
 *
 * This class collects the promises. Given a quorum of them, every slot that an earlier ballot may have chosen
 * is reported by someone. If it is reported as decided, it must be learned before this term proposes anything
 * above it. If it is reported as a vote, the vote of the latest ballot must be proposed again. An unreported
 * slot below a reported one was not chosen, and gets a no-op.
 */
import type { Ballot, ReplicaId } from "../protocol/ballot.js";
import type { Entry, Promised, Slot } from "../protocol/messages.js";
import type { Rules } from "../protocol/rules.js";

interface Promise1b {
  readonly incarnation: number;
  readonly decidedIndex: number;
  readonly slots: ReadonlyMap<number, Slot>;
  readonly remembered: ReadonlyMap<ReplicaId, number>;
}

export class Preparation {
  readonly #ballot: Ballot;
  readonly #rules: Rules;
  readonly #promises = new Map<ReplicaId, Promise1b>();

  constructor(ballot: Ballot, rules: Rules) {
    this.#ballot = ballot;
    this.#rules = rules;
  }

  add(from: ReplicaId, message: Promised): void {
    if (!this.#rules.countsPromise(message.ballot, this.#ballot)) return;
    this.#promises.set(from, {
      incarnation: message.incarnation,
      decidedIndex: message.decidedIndex,
      slots: new Map(message.accepted),
      remembered: new Map(message.remembered),
    });
  }

  /** Returns whether `replica` need not be asked again. */
  has(replica: ReplicaId): boolean {
    const promise = this.#promises.get(replica);
    return promise !== undefined && !this.#isVoid(replica, promise);
  }

  /** Returns whether a quorum of `members` has promised. */
  isComplete(members: readonly ReplicaId[]): boolean {
    return members.filter((id) => this.has(id)).length >= this.#rules.quorum(members.length);
  }

  /** The index up to which the replicas that promised know the log to be decided. */
  decidedIndex(): number {
    return Math.max(0, ...this.#valid().map(({ decidedIndex }) => decidedIndex));
  }

  /** The last slot with a reported vote, 0 if there is none. */
  lastReported(): number {
    let last = 0;
    for (const { slots } of this.#valid()) for (const index of slots.keys()) last = Math.max(last, index);
    return last;
  }

  /** Returns the entry that must be proposed in this slot. */
  entryAt(index: number): Entry {
    return this.#rules.adopt(this.#valid().map(({ slots }) => slots.get(index))) ?? { type: "noop" };
  }

  #valid(): Promise1b[] {
    return [...this.#promises]
      .filter(([id, promise]) => !this.#isVoid(id, promise))
      .map(([, promise]) => promise);
  }

  #isVoid(replica: ReplicaId, { incarnation }: Promise1b): boolean {
    let latest = 0;
    for (const { remembered } of this.#promises.values())
      latest = Math.max(latest, remembered.get(replica) ?? 0);
    return this.#rules.isPromiseVoid(incarnation, latest);
  }
}
