/**
 * Decides what is proposed in which slot during one term, from the first `prepare` to the step down.
 *
 * A term has three phases. In *preparing*, the leader collects promises and learns the slots that others know
 * to be decided. In *adopting*, it proposes again what earlier ballots may have chosen, and fills gaps. In
 * *leading*, it proposes the term's own first entry, then clients' commands.
 *
 * A membership change is a barrier in the last two phases. Nothing is proposed beyond it until it is decided,
 * and a quorum of the new members has promised too. So each slot is decided by the members that the earlier
 * entries name, under any leader, and changes of any size are safe.
 */

import type { ReplicaAcceptor } from "../log/acceptor.js";
import type { Learner } from "../log/learner.js";
import type { Ballot, ReplicaId } from "../protocol/ballot.js";
import type { Entry, Promised } from "../protocol/messages.js";
import type { Settings } from "../protocol/options.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";
import { Pipeline } from "./pipeline.js";
import { Preparation } from "./preparation.js";

export interface LeaderDependencies {
  readonly settings: Settings;
  readonly rules: Rules;
  readonly outbox: Outbox;
  readonly learner: Learner;
  readonly acceptor: ReplicaAcceptor;
  readonly members: () => readonly ReplicaId[];
}

export class Leader {
  readonly ballot: Ballot;
  readonly #with: LeaderDependencies;
  readonly #preparation: Preparation;
  readonly #rejectedBy = new Set<ReplicaId>();
  readonly #queue: Entry[] = [];
  #phase: "preparing" | "adopting" | "leading" = "preparing";
  #pipeline: Pipeline | undefined;
  /** The next slot to propose in. */
  #next = 0;
  /** The slot of the term's own first entry, 0 before it is proposed. */
  #firstIndex = 0;
  /** The slot of a membership change that is not decided, 0 if none. */
  #barrier = 0;
  #ownRecorded = 0;
  #ended = false;
  #askedAt = 0;
  readonly #begunAt: number;

  constructor(ballot: Ballot, now: number, dependencies: LeaderDependencies) {
    this.ballot = ballot;
    this.#with = dependencies;
    this.#begunAt = now;
    this.#preparation = new Preparation(ballot, dependencies.rules);
  }

  get isLeading(): boolean {
    return this.#phase === "leading";
  }

  /** Whether promises of a quorum are still missing. */
  get isPreparing(): boolean {
    return this.#phase === "preparing";
  }

  /** Whether the term's own first entry is decided, so that this replica knows all that earlier terms decided. */
  get isEstablished(): boolean {
    return this.#firstIndex > 0 && this.#with.learner.decidedIndex >= this.#firstIndex;
  }

  /** Whether decided entries must be fetched before anything can be proposed. */
  get mustCatchUp(): boolean {
    const { learner } = this.#with;
    return this.#phase !== "leading" && learner.decidedIndex < this.#preparation.decidedIndex();
  }

  get queueLength(): number {
    return this.#queue.length;
  }

  get hasMembershipChange(): boolean {
    return this.#barrier > 0 || this.#queue.some(({ type }) => type === "members");
  }

  /** Phase 1a. This replica's own promise to the ballot must be durable. Call it before any other method. */
  begin(own: Promised, now: number): void {
    this.#preparation.add(this.#with.settings.id, own);
    this.#ask(now);
  }

  /** Stops proposing, because the replica has stepped down. */
  end(): void {
    this.#ended = true;
  }

  /**
   * Returns whether phase 1 has taken too long, including the time for leases to end.
   *
   * Paxos is live only if this limit grows until a campaign succeeds. So a campaign also gets twice the time that the
   * election had taken before it. That backs off exponentially, even if the candidates take turns.
   */
  isStuck(now: number, busyTicks: number, electingSince: number): boolean {
    const { electionTimeoutTicks, leaseTicks } = this.#with.settings;
    const backoffTicks = 2 * Math.max(0, this.#begunAt - electingSince);
    const limitTicks = leaseTicks + 4 * (electionTimeoutTicks + busyTicks) + backoffTicks;
    return this.isPreparing && now - this.#begunAt > limitTicks;
  }

  onPromise(from: ReplicaId, message: Promised): void {
    this.#preparation.add(from, message);
  }

  /** Returns whether so many members have promised a later ballot that this one cannot get a quorum. */
  onRejected(from: ReplicaId): boolean {
    const { rules } = this.#with;
    const members = this.#with.members();
    this.#rejectedBy.add(from);
    const willing = members.filter((id) => !this.#rejectedBy.has(id)).length;
    return willing < rules.quorum(members.length);
  }

  onAccepted(from: ReplicaId, ballot: Ballot, upTo: number, now: number): void {
    if (!this.#pipeline || !this.#with.rules.countsVote(ballot, this.ballot)) return;
    this.#pipeline.onAccepted(from, upTo, now);
  }

  tick(now: number): void {
    const { settings } = this.#with;
    if (!this.isLeading && now - this.#askedAt >= settings.retransmitTicks) this.#ask(now);
    this.#pipeline?.tick(this.#next - 1, now);
  }

  enqueue(entry: Entry): void {
    this.#queue.push(entry);
  }

  /** Proposes an entry at once, before the queue, if that is allowed now. Returns its index, or `undefined`. */
  proposeNow(entry: Entry): number | undefined {
    return this.isLeading && this.#hasRoom() ? this.#propose(entry) : undefined;
  }

  /** Proceeds as far as promises, votes and limits allow. Call it after every input. */
  advance(now: number): void {
    this.#decide();
    if (this.#ended) return;
    if (this.#phase !== "leading") this.#prepareAndAdopt(now);
    while (this.#phase === "leading" && this.#queue.length > 0 && this.#hasRoom()) {
      const entry = this.#queue.shift();
      if (entry) this.#propose(entry);
    }
    this.#recordOwnVotes();
    this.#pipeline?.flush(this.#next - 1, now);
  }

  /** Applies a change of members: to whom entries are sent, and whose promises are needed. */
  onMembersChanged(now: number): void {
    // A snapshot brings members too, but it may end before the change that this term has proposed.
    if (this.#with.learner.decidedIndex >= this.#barrier) this.#barrier = 0;
    this.#pipeline?.setMembers(this.#with.members(), now);
    if (this.#phase === "leading" && this.#with.rules.mustAskNewMembers()) {
      // A quorum of the new members must have promised before the next slot is proposed.
      if (!this.#preparation.isComplete(this.#with.members())) this.#phase = "adopting";
    }
  }

  #ask(now: number): void {
    this.#askedAt = now;
    for (const id of this.#with.members()) {
      if (this.#preparation.has(id) || id === this.#with.settings.id) continue;
      this.#with.outbox.send(id, { type: "prepare", ballot: this.ballot });
    }
  }

  #prepareAndAdopt(now: number): void {
    const { learner, rules } = this.#with;
    const mayProceed = this.#phase === "adopting" && !rules.mustAskNewMembers();
    if (!mayProceed && !this.#preparation.isComplete(this.#with.members())) return;
    const decided = learner.decidedIndex;
    if (decided < rules.decidedFloor(decided, this.#preparation.decidedIndex())) return;
    if (this.#phase === "preparing") {
      this.#phase = "adopting";
      this.#next = decided + 1;
      this.#pipeline = new Pipeline(this.ballot, this.#next, this.#with);
      this.#pipeline.setMembers(this.#with.members(), now);
    }
    this.#next = Math.max(this.#next, decided + 1);
    this.#adopt();
  }

  #adopt(): void {
    const last = this.#preparation.lastReported();
    while (this.#next <= last && !this.#isBarred()) this.#propose(this.#preparation.entryAt(this.#next));
    if (this.#isBarred()) return;
    if (this.#firstIndex === 0) this.#firstIndex = this.#propose({ type: "reign", ballot: this.ballot });
    this.#phase = "leading";
  }

  #isBarred(): boolean {
    return this.#barrier > 0 && this.#with.rules.waitsForMembers();
  }

  #hasRoom(): boolean {
    const { learner, settings } = this.#with;
    return !this.#isBarred() && this.#next - learner.decidedIndex <= settings.openSlotsMax;
  }

  #propose(entry: Entry): number {
    const { learner, outbox } = this.#with;
    const index = this.#next;
    const slot = { ballot: this.ballot, entry };
    this.#next += 1;
    learner.log.set(index, slot);
    outbox.record({ type: "accepted", index, slot });
    if (entry.type === "members") this.#barrier = index;
    return index;
  }

  #recordOwnVotes(): void {
    const { outbox, rules } = this.#with;
    const upTo = this.#next - 1;
    const pipeline = this.#pipeline;
    if (!pipeline || upTo <= this.#ownRecorded) return;
    this.#ownRecorded = upTo;
    if (rules.ownVoteWaitsForDisk()) outbox.whenDurable(() => pipeline.onOwnVotes(upTo));
    else pipeline.onOwnVotes(upTo);
  }

  /** Decides the slots that a quorum has accepted. They all have the same members, because nothing is proposed beyond a change. */
  #decide(): void {
    const { learner, rules } = this.#with;
    if (!this.#pipeline?.takeNews()) return;
    const members = this.#with.members();
    const chosen = Math.min(
      this.#pipeline.chosenIndex(members, rules.quorum(members.length)),
      this.#next - 1,
    );
    this.#pipeline.onCounted(chosen);
    learner.decideUpTo(chosen);
  }
}
