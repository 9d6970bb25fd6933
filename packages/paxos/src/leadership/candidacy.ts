/**
 * Decides when this replica tries to lead, starts to lead, and stops; it also manages the leases that it has and has
 * granted. The election decides who should lead, and the leader leads; this class connects the two.
 */
import type { ReplicaAcceptor } from "../log/acceptor.js";
import type { Learner } from "../log/learner.js";
import { type Ballot, compareBallots, laterBallot, type ReplicaId } from "../protocol/ballot.js";
import type { DurableState } from "../protocol/durable.js";
import type { HeartbeatReply, Promised } from "../protocol/messages.js";
import { heartbeatTicks, type Settings } from "../protocol/options.js";
import type { Outbox } from "../protocol/outbox.js";
import type { Rules } from "../protocol/rules.js";
import { Election } from "./election.js";
import { Leader } from "./leader.js";
import { Lease, LeaseGrant } from "./lease.js";
import { RoundLength } from "./round-length.js";

export interface CandidacyDependencies {
  readonly settings: Settings;
  readonly rules: Rules;
  readonly outbox: Outbox;
  readonly learner: Learner;
  readonly acceptor: ReplicaAcceptor;
  readonly members: () => readonly ReplicaId[];
  readonly now: () => number;
  /** Whether this replica may vote, which requires its full state. */
  readonly votes: () => boolean;
  /** Returns how long an operation on the whole state, such as a snapshot, may block a replica. */
  readonly busyTicks: () => number;
  /** Returns this replica's own promise to the ballot. */
  readonly promiseOf: (ballot: Ballot) => Promised;
  /** Called when this replica no longer leads. */
  readonly onStepDown: () => void;
}

export class Candidacy {
  readonly #with: CandidacyDependencies;
  readonly #election: Election;
  readonly #round: RoundLength;
  readonly #grant: LeaseGrant;
  #lease = new Lease();
  #leader: Leader | undefined;
  /** Whether this replica waits for its next ballot to become durable. */
  #isReserving = false;
  /** Since when this replica has been connected to a quorum without a leader. */
  #electingSince = 0;
  /** Whether this replica should campaign as soon as the lease that it granted is over. */
  #isWaiting = false;
  /** Answers a `prepare` that came just before the end of a lease. */
  #deferred: (() => void) | undefined;
  /** After a resignation, this replica does not campaign before this tick. */
  #abstainsUntil = 0;

  constructor(stored: DurableState, dependencies: CandidacyDependencies) {
    this.#with = dependencies;
    const { electionTimeoutTicks } = dependencies.settings;
    this.#election = new Election(stored.promised);
    this.#round = new RoundLength(electionTimeoutTicks, heartbeatTicks(dependencies.settings));
    this.#grant = forgottenLease(stored, dependencies);
  }

  get leader(): Leader | undefined {
    return this.#leader;
  }

  get election(): Election {
    return this.#election;
  }

  /** The replica that leads, according to this one. */
  get believedLeader(): ReplicaId | undefined {
    const { id } = this.#with.settings;
    if (this.#leader) return id;
    const { leader, happy } = this.#election;
    return happy && leader.replica !== id ? leader.replica : undefined;
  }

  tick(count: number, now: number): void {
    // Count only a few of the ticks after a pause. The replica has not read its messages yet, and must not
    // mistake that for silence.
    const lived = Math.min(count, heartbeatTicks(this.#with.settings));
    if (this.#election.tick(lived, this.#round.ticks(now) + this.#with.busyTicks())) this.#endRound(now);
    const retry = this.#deferred;
    this.#deferred = undefined;
    retry?.();
    if (this.#isWaiting && this.#isFree(now)) this.campaign();
    this.#leader?.tick(now);
  }

  #endRound(now: number): void {
    const { settings, members, rules, votes } = this.#with;
    const busyTicks = this.#with.busyTicks();
    const shouldCampaign = this.#election.endRound({
      self: settings.id,
      members: members(),
      quorum: rules.quorum(members().length),
      leads: this.#leader !== undefined,
      votes: votes(),
      silenceTicks: settings.silenceTicks + busyTicks,
    });
    const isLed = this.#election.hearsLeader || (this.#leader?.isPreparing === false && !this.#isReserving);
    if (isLed || !this.#election.connected) this.#electingSince = now;
    const isUnheard = !this.#election.happy && rules.stepsDownUnheard();
    if (isUnheard || this.#leader?.isStuck(now, busyTicks, this.#electingSince)) this.stepDown();
    this.#isWaiting = shouldCampaign || (votes() && rules.campaignsUnasked());
  }

  /** Returns whether neither a resignation nor a granted lease forbids a campaign. */
  #isFree(now: number): boolean {
    return now >= this.#abstainsUntil && !this.#withholdsPromise(this.#with.settings.id, now);
  }

  /**
   * Starts a ballot of its own that is later than any known one. No message mentions it before it is durable.
   *
   * Until then the replica goes on as before, and it drops the ballot if it promises another one. So the candidate with
   * the fastest disk wins, and slower ones do not outbid it.
   */
  campaign(): void {
    this.#isWaiting = false;
    if (this.#isReserving) return;
    const { acceptor, rules, settings, outbox, now } = this.#with;
    const { promised } = acceptor;
    const ballot = rules.nextBallot(laterBallot(this.#election.latest, promised), settings.id);
    acceptor.reserve(ballot);
    this.#isReserving = true;
    outbox.whenDurable(() => {
      this.#isReserving = false;
      if (compareBallots(acceptor.promised, promised) === 0) this.#begin(ballot, now());
    });
  }

  #begin(ballot: Ballot, now: number): void {
    const { acceptor, votes, members, settings } = this.#with;
    const mayStand = votes() && members().includes(settings.id) && this.#isFree(now);
    if (!mayStand || !acceptor.promise(ballot)) return;
    this.stepDown();
    this.#election.follow(ballot);
    this.#lease = new Lease();
    this.#leader = new Leader(ballot, now, this.#with);
    this.#leader.begin(this.#with.promiseOf(ballot), now);
  }

  resign(until: number): void {
    this.#abstainsUntil = until;
    this.stepDown();
  }

  stepDown(): void {
    this.#isWaiting = false;
    if (!this.#leader) return;
    this.#leader.end();
    this.#leader = undefined;
    this.#election.stepDown();
    this.#with.onStepDown();
  }

  /** This replica has promised `ballot` to another, so it cannot lead in an earlier one, and need not campaign. */
  yieldTo(ballot: Ballot): void {
    if (compareBallots(ballot, this.#leader?.ballot ?? this.#election.leader) > 0) this.stepDown();
    this.#election.follow(ballot);
  }

  /**
   * Called when entries of the term `ballot` turn out to be decided. It ends an earlier term of this replica.
   */
  onLaterTerm(ballot: Ballot): void {
    this.#election.notice(ballot);
    if (this.#leader && this.#with.rules.endsTerm(this.#leader.ballot, ballot)) this.stepDown();
  }

  onRejected(from: ReplicaId, ballot: Ballot, promised: Ballot): void {
    this.#election.notice(promised);
    if (!this.#leader || compareBallots(ballot, this.#leader.ballot) !== 0) return;
    if (this.#leader.onRejected(from)) this.stepDown();
  }

  /**
   * Returns whether a lease that was granted to another replica forbids a promise to `candidate`. If the lease ends
   * before the candidate would ask again, `retry` is called, so that this replica does not campaign against it.
   */
  defersPromise(candidate: ReplicaId, retry: () => void): boolean {
    const now = this.#with.now();
    if (!this.#withholdsPromise(candidate, now)) return false;
    if (!this.#withholdsPromise(candidate, now + this.#with.settings.retransmitTicks)) this.#deferred = retry;
    return true;
  }

  #withholdsPromise(candidate: ReplicaId, now: number): boolean {
    return this.#with.rules.withholdsPromise(this.#grant.heldBy(now), candidate);
  }

  /** Grants a lease to the leader of `leading`, if this replica follows it. */
  grantLease(from: ReplicaId, leading: Ballot | undefined, now: number): boolean {
    const { acceptor, settings, votes } = this.#with;
    if (!votes() || !leading || compareBallots(leading, acceptor.promised) !== 0) return false;
    this.#grant.grant(from, now + settings.leaseTicks);
    return true;
  }

  /** Returns the ballot to request a lease for. A leader grants its own lease too, so it is bound by it. */
  askLease(now: number): Ballot | undefined {
    if (!this.#leader?.isLeading) return undefined;
    const { id, leaseTicks } = this.#with.settings;
    this.#grant.grant(id, now + leaseTicks);
    this.#lease.renew(id, now);
    return this.#leader.ballot;
  }

  onHeartbeatReply(from: ReplicaId, message: HeartbeatReply, now: number): void {
    this.#round.answered(Math.max(0, now - message.sentAt), now);
    this.#election.heard(from, { leader: message.leader, happy: message.happy, leads: message.leads });
    const isGranted =
      this.#leader && message.leased && compareBallots(message.leased, this.#leader.ballot) === 0;
    if (isGranted) this.#lease.renew(from, this.#with.rules.leaseStart(message.sentAt, now));
  }

  /** Returns whether this replica may answer reads on its own. */
  holdsLease(now: number): boolean {
    const { members, rules, settings } = this.#with;
    if (!this.#leader) return false;
    const since = this.#lease.heldSince(members(), rules.quorum(members().length));
    return (
      since !== undefined && now < since + rules.usableLeaseTicks(settings.leaseTicks, settings.clockDrift)
    );
  }
}

/** A restarted replica has forgotten the leases that it granted. Until they must be over, it promises nothing. */
function forgottenLease(stored: DurableState, { rules, settings }: CandidacyDependencies): LeaseGrant {
  if (stored.incarnation === 0) return new LeaseGrant(undefined, 0);
  return new LeaseGrant("", rules.restartHoldTicks(settings.leaseTicks));
}
