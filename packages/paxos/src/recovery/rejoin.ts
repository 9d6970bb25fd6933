/**
 * Decides when a replica with an empty, or an older, storage may vote again.
 *
 * Such a replica may have forgotten promises and votes, so letting it vote could lose a chosen value. It
 * rejoins in three steps:
 *
 * 1. It asks a quorum of the *others* which incarnation of it they remember.
 * 2. It announces a later incarnation to a quorum of the others. They store it durably, which voids its old
 *    promises, and report their own promises.
 * 3. It waits until a term later than all those promises has decided its first entry, and until it has
 *    learned the log up to that entry.
 *
 * That term ran phase 1 with a quorum of others after the replica's return. So everything that the lost votes
 * helped to choose is in its decided log, and nothing else can still be chosen in an earlier ballot.
 *
 * An empty storage is trusted only when a cluster is created (`bootstrap`), and only if no peer that was
 * asked remembers the replica.
 */
import { type Ballot, compareBallots, laterBallot, type ReplicaId, zeroBallot } from "../protocol/ballot.js";
import type { DurableState } from "../protocol/durable.js";
import type { Message } from "../protocol/messages.js";
import type { Settings } from "../protocol/options.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";

type Stage =
  /** The state is complete. */
  | { readonly type: "voting" }
  /** Waits until enough others have answered with `joinReply`. */
  | { readonly type: "asking"; readonly replies: Map<ReplicaId, number> }
  /** Waits until enough others have answered with `announceReply`. */
  | { readonly type: "announcing"; readonly replies: Map<ReplicaId, Ballot> }
  /** Waits until a term later than `above` is learned. */
  | { readonly type: "waiting"; readonly above: Ballot }
  /** Waits until the record that allows voting is durable. */
  | { readonly type: "settling" };

export interface RejoinDependencies {
  readonly settings: Settings;
  readonly rules: Rules;
  readonly outbox: Outbox;
  /** The members as this replica knows them. */
  readonly members: () => readonly ReplicaId[];
}

export class Rejoin {
  readonly #with: RejoinDependencies;
  readonly #mayBootstrap: boolean;
  #stage: Stage;
  #incarnation: number;
  #isNewcomer: boolean;
  #askedAt = Number.NEGATIVE_INFINITY;

  constructor(stored: DurableState, dependencies: RejoinDependencies) {
    this.#with = dependencies;
    this.#incarnation = stored.incarnation;
    this.#mayBootstrap = dependencies.settings.bootstrap && stored.incarnation === 0;
    this.#stage = stored.voting ? { type: "voting" } : { type: "asking", replies: new Map() };
    this.#isNewcomer = dependencies.settings.isNewcomer;
    if (!this.#isNewcomer) this.#believeIfAlone();
  }

  get votes(): boolean {
    return this.#stage.type === "voting";
  }

  /**
   * The incarnation whose votes this replica casts; 0 while it casts none. It is sent only when it is durable.
   * Otherwise peers could remember an incarnation that the disk has lost in a crash.
   */
  get incarnation(): number {
    return this.votes ? this.#incarnation : 0;
  }

  /** Starts a rejoin, because the storage is older than a peer remembers. */
  begin(): void {
    this.#isNewcomer = false;
    this.#stage = { type: "asking", replies: new Map() };
    this.#with.outbox.record({ type: "incarnation", incarnation: this.#incarnation, voting: false });
  }

  /** Repeats the current question to peers that have not answered. */
  tick(now: number): void {
    const { settings } = this.#with;
    if (this.votes || now - this.#askedAt < settings.retransmitTicks) return;
    this.#askedAt = now;
    const question = this.#question();
    if (question) for (const to of this.#others()) this.#with.outbox.send(to, question);
  }

  onJoinReply(from: ReplicaId, remembered: number): void {
    if (this.#stage.type !== "asking" || !this.#others().includes(from)) return;
    const { replies } = this.#stage;
    replies.set(from, remembered);
    const latest = Math.max(this.#incarnation, ...replies.values());
    const { rules } = this.#with;
    const quorum = this.#quorum();
    if (rules.trustsEmptyStorage(this.#mayBootstrap, latest)) {
      if (replies.size >= quorum - 1) this.#believe();
    } else if (replies.size >= quorum) {
      this.#incarnation = Math.max(1, latest) + 1;
      this.#stage = { type: "announcing", replies: new Map() };
      this.#with.outbox.record({ type: "incarnation", incarnation: this.#incarnation, voting: false });
      this.#askedAt = Number.NEGATIVE_INFINITY;
    }
  }

  onAnnounceReply(from: ReplicaId, incarnation: number, promised: Ballot): void {
    if (this.#stage.type !== "announcing" || incarnation !== this.#incarnation) return;
    if (!this.#others().includes(from)) return;
    const { replies } = this.#stage;
    replies.set(from, promised);
    if (replies.size < this.#quorum()) return;
    this.#stage = { type: "waiting", above: [...replies.values()].reduce(laterBallot, zeroBallot) };
    this.#askedAt = Number.NEGATIVE_INFINITY;
  }

  /**
   * Returns whether this replica's recovery is complete once it has learned the log up to and including the
   * first entry of `term`.
   */
  isEndedBy(term: Ballot): boolean {
    return this.#stage.type === "waiting" && compareBallots(term, this.#stage.above) > 0;
  }

  /** The state is complete. This replica votes as soon as that is durable. */
  end(): void {
    this.#settle();
  }

  #question(): Message | undefined {
    switch (this.#stage.type) {
      case "asking":
        return { type: "joinRequest" };
      case "announcing":
        return { type: "announce", incarnation: this.#incarnation, above: undefined };
      case "waiting":
        return { type: "announce", incarnation: this.#incarnation, above: this.#stage.above };
      case "voting":
      case "settling":
        return undefined;
    }
  }

  #others(): ReplicaId[] {
    return this.#with.members().filter((id) => id !== this.#with.settings.id);
  }

  /**
   * The size of a quorum of all members. Because only the others are asked, it intersects every quorum that this
   * replica was ever part of.
   */
  #quorum(): number {
    const { members, settings, rules } = this.#with;
    return rules.quorum(new Set(this.#isNewcomer ? members() : [...members(), settings.id]).size);
  }

  #believeIfAlone(): void {
    if (this.#mayBootstrap && this.#quorum() === 1) this.#believe();
  }

  #believe(): void {
    this.#incarnation = 1;
    this.#settle();
  }

  #settle(): void {
    const settling: Stage = { type: "settling" };
    this.#stage = settling;
    const { outbox } = this.#with;
    outbox.record({ type: "incarnation", incarnation: this.#incarnation, voting: true });
    outbox.whenDurable(() => {
      if (this.#stage === settling) this.#stage = { type: "voting" };
    });
  }
}
