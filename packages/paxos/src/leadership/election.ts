/**
 * Elects a leader that can talk to a quorum. Only progress depends on the election, never safety.
 *
 * The idea comes from Omni-Paxos (Ng, Haridi, Carbone: EuroSys '23, §4 "Ballot Leader Election"): a good
 * leader is one that is connected to a quorum, not one with the longest log. Replicas poll each other in
 * rounds. Each answer says which ballot the replier follows, and whether it is *happy*: it leads with a
 * quorum that does not oppose it, or its leader says so. A replica campaigns only if it is unhappy, is
 * connected to a quorum, and hears only unhappy peers.
 *
 * So a replica that has merely lost contact with a working leader keeps quiet, which avoids a livelock when
 * the links form a chain. A leader that is alive but cut off from its quorum is replaced. A replica that
 * returns after a partition does not campaign while anyone is happy, so leadership is stable.
 *
 * Rounds are short, so that a dead leader is replaced quickly. A peer whose connection is still open may only have
 * paused, so its last answer counts in later rounds too, for a limited time.
 */
import { type Ballot, compareBallots, laterBallot, type ReplicaId } from "../protocol/ballot.js";

/** A peer's answer to a heartbeat. */
export interface PeerView {
  readonly leader: Ballot;
  readonly happy: boolean;
  /**
   * Whether the peer leads with the promises of a quorum. A mere candidate may still be waiting for a lease
   * to end.
   */
  readonly leads: boolean;
}

/** The replica's state, as the election needs it at the end of a round. */
export interface Standing {
  readonly self: ReplicaId;
  readonly members: readonly ReplicaId[];
  readonly quorum: number;
  /** Whether this replica is preparing or leading in the ballot that it follows. */
  readonly leads: boolean;
  /** Whether this replica may vote, and so stand for election. */
  readonly votes: boolean;
  /** How long the last answer of a connected peer counts. */
  readonly silenceTicks: number;
}

interface Answer {
  view: PeerView;
  ageTicks: number;
  isOfThisRound: boolean;
  isConnected: boolean;
}

export class Election {
  readonly #answers = new Map<ReplicaId, Answer>();
  #ticks = 0;
  #leader: Ballot;
  #latest: Ballot;
  #happy = false;
  #connected = false;
  #hearsLeader = false;

  /** Starts from the stored promise. A ballot from before a restart is never led again. */
  constructor(promised: Ballot) {
    this.#leader = promised;
    this.#latest = promised;
  }

  /** The ballot this replica follows. */
  get leader(): Ballot {
    return this.#leader;
  }

  /** The latest ballot heard of in any way. */
  get latest(): Ballot {
    return this.#latest;
  }

  get happy(): boolean {
    return this.#happy;
  }

  /** Whether the answers of a quorum counted in the last round. */
  get connected(): boolean {
    return this.#connected;
  }

  /** Whether a peer led with the promises of a quorum in the last round. */
  get hearsLeader(): boolean {
    return this.#hearsLeader;
  }

  /** Records that a ballot exists, so that the next campaign uses a later one. */
  notice(ballot: Ballot): void {
    this.#latest = laterBallot(this.#latest, ballot);
  }

  /** This replica promised `ballot`, accepted in it, or begins to lead in it. */
  follow(ballot: Ballot): void {
    this.notice(ballot);
    if (compareBallots(ballot, this.#leader) <= 0) return;
    this.#leader = ballot;
    this.#happy = true;
    // The candidate's last answer predates its campaign, and would make this replica campaign against it.
    const answer = this.#answers.get(ballot.replica);
    if (answer && compareBallots(answer.view.leader, ballot) < 0)
      answer.view = { leader: ballot, happy: true, leads: false };
  }

  /** This replica no longer leads in the ballot that it follows. */
  stepDown(): void {
    this.#happy = false;
  }

  heard(from: ReplicaId, view: PeerView): void {
    this.#answers.set(from, { view, ageTicks: 0, isOfThisRound: true, isConnected: true });
    this.notice(view.leader);
  }

  disconnected(peer: ReplicaId): void {
    const answer = this.#answers.get(peer);
    if (answer) answer.isConnected = false;
  }

  /** Advances the time. Returns true when a round has ended, and {@link endRound} must be called. */
  tick(count: number, roundTicks: number): boolean {
    this.#ticks += count;
    for (const answer of this.#answers.values()) answer.ageTicks += count;
    if (this.#ticks < roundTicks) return false;
    this.#ticks = 0;
    return true;
  }

  /** Evaluates the round's answers. Returns true if this replica should campaign. */
  endRound(standing: Standing): boolean {
    const { self, members, quorum, leads, votes, silenceTicks } = standing;
    const views = this.#takeViews(silenceTicks).filter(([id]) => id !== self && members.includes(id));
    this.#hearsLeader = views.some(([, view]) => view.leads);
    this.#connected = views.length + (votes ? 1 : 0) >= quorum;
    if (!leads) this.#adoptLeader(views);
    if (leads) this.#happy = this.#supporters(views) >= quorum;
    else {
      const view = views.find(([id]) => id === this.#leader.replica)?.[1];
      this.#happy = view?.happy === true && compareBallots(view.leader, this.#leader) === 0;
    }
    const mayStand = votes && members.includes(self) && this.#connected;
    if (this.#happy) return mayStand && leads && this.#hasStray(views);
    return mayStand && views.every(([, view]) => !view.happy);
  }

  /** Returns the answers that count in the round that ends, and forgets the others. */
  #takeViews(silenceTicks: number): (readonly [ReplicaId, PeerView])[] {
    for (const [id, answer] of this.#answers) {
      const counts = answer.isOfThisRound || (answer.isConnected && answer.ageTicks < silenceTicks);
      if (!counts) this.#answers.delete(id);
      answer.isOfThisRound = false;
    }
    return [...this.#answers].map(([id, { view }]) => [id, view]);
  }

  /**
   * Whether a replica has promised a later ballot whose campaign failed. It cannot vote until the leader
   * repeats phase 1 above that ballot, so the cluster tolerates one failure less until then.
   */
  #hasStray(views: readonly (readonly [ReplicaId, PeerView])[]): boolean {
    return views.some(([, view]) => !view.happy && compareBallots(view.leader, this.#leader) > 0);
  }

  /** Follows the latest ballot among the peers that report leading with a quorum. */
  #adoptLeader(views: readonly (readonly [ReplicaId, PeerView])[]): void {
    for (const [id, view] of views) {
      const leadsItself = view.leads && view.happy && view.leader.replica === id;
      if (leadsItself && compareBallots(view.leader, this.#leader) > 0) this.#leader = view.leader;
    }
  }

  /** Counts the members, including this one, that follow no later ballot than this replica does. */
  #supporters(views: readonly (readonly [ReplicaId, PeerView])[]): number {
    return 1 + views.filter(([, view]) => compareBallots(view.leader, this.#leader) <= 0).length;
  }
}
