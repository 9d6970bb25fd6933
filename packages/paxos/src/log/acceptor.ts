/**
 * Decides what this replica promises and accepts: the acceptor of "Paxos Made Simple" §2.2, for all slots at once.
 *
 * One promise covers the whole log, so a leader runs phase 1 once per term. `promised` is stored separately
 * from the ballot of each vote. Acknowledgements are cumulative within a term, so the leader keeps one number
 * per follower, and a later acknowledgement makes up for a lost one.
 */
import { type Ballot, compareBallots, zeroBallot } from "../protocol/ballot.js";
import type { DurableState } from "../protocol/durable.js";
import type { Accept, Slot } from "../protocol/messages.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";
import type { Learner } from "./learner.js";

/** The term that this acceptor votes in: its ballot, and the extent of its votes. */
interface Term {
  readonly ballot: Ballot;
  /** Every slot from the term's first up to here has this acceptor's vote, or the leader has a quorum without it. */
  runEnd: number;
  lastReceived: number;
  /** Slots after `runEnd` that were known to be decided before this acceptor voted for them. */
  readonly lateVotes: Set<number>;
}

export interface AcceptorDependencies {
  readonly rules: Rules;
  readonly outbox: Outbox;
  readonly learner: Learner;
}

export class ReplicaAcceptor {
  readonly #with: AcceptorDependencies;
  #promised: Ballot;
  /** The promise that a restart would find. It is later than `#promised` if a ballot was only reserved. */
  #recorded: Ballot;
  #term: Term = newTerm(zeroBallot, 1);

  constructor(stored: DurableState, dependencies: AcceptorDependencies) {
    this.#with = dependencies;
    this.#promised = dependencies.rules.promisedAfterRestart(stored.promised);
    this.#recorded = stored.promised;
  }

  /** Earlier ballots are neither promised nor accepted. The promise is durable once the outbox says so. */
  get promised(): Ballot {
    return this.#promised;
  }

  /** The ballot that {@link acknowledged} refers to. */
  get termBallot(): Ballot {
    return this.#term.ballot;
  }

  /** Phase 1b. False if a later ballot was promised; otherwise the promise is recorded and must become durable. */
  promise(ballot: Ballot): boolean {
    if (!this.#with.rules.mayPromise(this.#promised, ballot)) return false;
    this.#raise(ballot);
    return true;
  }

  /**
   * Records a promise of `ballot` without making it yet. The record covers all earlier ballots too, because it is
   * always safe to refuse more after a restart.
   */
  reserve(ballot: Ballot): void {
    if (compareBallots(ballot, this.#recorded) <= 0) return;
    this.#recorded = ballot;
    this.#with.outbox.record({ type: "promised", ballot });
  }

  /** Returns the votes that a promise of `ballot` must report. */
  report(ballot: Ballot): (readonly [number, Slot])[] {
    const { learner, rules } = this.#with;
    return learner.log
      .sorted()
      .filter(([index]) => rules.mustReport(index, learner.decidedIndex))
      .map(([index, slot]) => [index, rules.reportedSlot(slot, ballot)] as const);
  }

  /** Phase 2b. False if a later ballot was promised; otherwise the votes are recorded and must become durable. */
  accept(message: Accept): boolean {
    const { rules } = this.#with;
    if (!rules.mayAccept(this.#promised, message.ballot)) return false;
    this.#raise(rules.promisedAfterAccept(this.#promised, message.ballot));
    this.#enter(message.ballot, message.base);
    message.entries.forEach((entry, i) => {
      this.#vote(message.first + i, { ballot: message.ballot, entry });
    });
    this.#extendRun(message.decidedIndex);
    return true;
  }

  /**
   * Returns up to which slot this replica has accepted every slot of the term. That a slot is known to be decided is
   * not enough: it may have been decided in a later term, against this one's proposal.
   */
  acknowledged(): number {
    return this.#with.rules.acknowledged(this.#term.runEnd, this.#term.lastReceived);
  }

  /**
   * Extends the gapless run of votes. `counted` is the last slot for which the leader has a quorum without
   * this vote.
   */
  #extendRun(counted: number): void {
    const term = this.#term;
    term.runEnd = Math.max(term.runEnd, counted);
    while (this.#isVoted(term.runEnd + 1)) {
      term.runEnd += 1;
      term.lateVotes.delete(term.runEnd);
    }
  }

  #isVoted(index: number): boolean {
    const { learner, rules } = this.#with;
    const slot = learner.log.get(index);
    const isDecided = index <= learner.decidedIndex;
    if (slot !== undefined && rules.isVote(slot.ballot, this.#term.ballot, isDecided)) return true;
    return this.#term.lateVotes.has(index);
  }

  #raise(ballot: Ballot): void {
    this.#promised = ballot;
    this.reserve(ballot);
  }

  #enter(ballot: Ballot, base: number): void {
    if (compareBallots(ballot, this.#term.ballot) === 0) return;
    this.#term = newTerm(ballot, base);
  }

  /** A vote on a decided slot need not be stored, because its value is chosen and stored as decided. */
  #vote(index: number, slot: Slot): void {
    const { learner, outbox } = this.#with;
    this.#term.lastReceived = Math.max(this.#term.lastReceived, index);
    if (index <= this.#term.runEnd || this.#isVoted(index)) return;
    if (index <= learner.decidedIndex) {
      this.#term.lateVotes.add(index);
      return;
    }
    learner.log.set(index, slot);
    outbox.record({ type: "accepted", index, slot });
  }
}

/** Returns a term without votes. Its first slot is `base`. */
function newTerm(ballot: Ballot, base: number): Term {
  return { ballot, runEnd: base - 1, lastReceived: base - 1, lateVotes: new Set() };
}
