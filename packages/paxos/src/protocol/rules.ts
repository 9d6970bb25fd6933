/**
 * The decisions that safety depends on, each as a small function with its reason. All other code in this package is
 * bookkeeping.
 *
 * They are one value, so that they can be read together, and so that tests can replace one of them by a known mistake
 * and check that the simulator finds it. Production code never replaces any.
 */
import { type Ballot, compareBallots, laterBallot, type ReplicaId } from "./ballot.js";
import type { Entry, Message, Outcome, SessionRecord, Slot } from "./messages.js";

/** The part of an acceptor's promise about one slot: the accepted slot, or nothing. */
export type Reports = readonly (Slot | undefined)[];

export interface Rules {
  /** The size of a quorum: any two must share a member. */
  quorum(members: number): number;

  /** Phase 1b: a promise is only ever raised. Repeating the promised ballot repeats the promise. */
  mayPromise(promised: Ballot, ballot: Ballot): boolean;
  /** Phase 2b: no ballot earlier than the promised one is accepted. */
  mayAccept(promised: Ballot, ballot: Ballot): boolean;
  /** Accepting is promising: otherwise an earlier ballot could still be accepted over a later one. */
  promisedAfterAccept(promised: Ballot, ballot: Ballot): Ballot;
  /** A promise outlasts a restart: a leader that slept through an election may still ask for votes in its old ballot. */
  promisedAfterRestart(stored: Ballot): Ballot;
  /** A promise reports the ballot of the vote, never the ballot of the promise. */
  reportedSlot(slot: Slot, promising: Ballot): Slot;
  /** Every vote on a slot that is not known to be decided must be reported. */
  mustReport(index: number, decidedIndex: number): boolean;

  /** P2c: the entry of the latest ballot reported by any acceptor of the quorum; undefined leaves it free. */
  adopt(reports: Reports): Entry | undefined;
  /** A term proposes only above everything that any promise says is decided: those slots must be learned. */
  decidedFloor(own: number, reported: number): number;
  /** Returns an unused ballot: later than all known ones, including those stored before a restart. */
  nextBallot(floor: Ballot, self: ReplicaId): Ballot;
  /** A promise counts only for the ballot that it names. */
  countsPromise(ballot: Ballot, own: Ballot): boolean;
  /** A vote counts only for the ballot that it names. */
  countsVote(ballot: Ballot, own: Ballot): boolean;
  /** A promise is void if its sender has since lost its stored state and rejoined as a later incarnation. */
  isPromiseVoid(incarnation: number, remembered: number): boolean;
  /**
   * An acceptor acknowledges only up to the end of its gapless run of votes, not the last slot that it has.
   */
  acknowledged(runEnd: number, lastReceived: number): number;
  /** A slot has this term's vote only if it was voted for in its ballot; that it is decided proves nothing. */
  isVote(slotBallot: Ballot, termBallot: Ballot, isDecided: boolean): boolean;
  /**
   * A leader's decided index applies only to slots of its own ballot. A vote from another ballot may have
   * lost.
   */
  isDecidedSlot(slotBallot: Ballot, leaderBallot: Ballot): boolean;
  /**
   * A leader announces as decided only the slots whose votes it counted. Slots that it learned from others
   * may be from a later term, in which its own proposals lost.
   */
  announcedIndex(counted: number, decided: number): number;

  /**
   * Whether a replica campaigns even if the election does not ask it to. Safety must not depend on the
   * election.
   */
  campaignsUnasked(): boolean;
  /** A leader that sees an entry decided in a later term leads no more. */
  endsTerm(own: Ballot, decidedIn: Ballot): boolean;

  /** Whether a message must wait until everything recorded before it is durable. */
  waitsForDisk(message: Message): boolean;
  /** The leader's own vote counts only once it is durable, like any other. */
  ownVoteWaitsForDisk(): boolean;
  /** Old slots are dropped only after the snapshot that covers them is durable. */
  truncationWaitsForDisk(): boolean;

  /**
   * Nothing beyond a membership change is proposed or counted until it is decided, because the voters are
   * unknown until then.
   */
  waitsForMembers(): boolean;
  /** Slots after a membership change need promises of the new members' quorum too. */
  mustAskNewMembers(): boolean;
  /** An empty storage is trusted only when the cluster is being created and no peer remembers the replica. */
  trustsEmptyStorage(bootstrap: boolean, remembered: number): boolean;
  /** A boot must find every write that an earlier boot reported. */
  isDiskLost(found: number, told: number): boolean;
  /**
   * Whether to compare `DiskMark`s within one boot. Writes that a boot reports later say nothing about the
   * state that it found.
   */
  judgesWithinStart(): boolean;
  /** A replica reports only the durable writes of its disk, because a crash may lose the others. */
  toldWrites(durable: number, written: number): number;
  /** A replica that has just started reports its `DiskMark` to the others before it votes. */
  answersRollCall(): boolean;

  /** While a lease it granted runs, an acceptor promises nothing to another replica. */
  withholdsPromise(leaseHeldBy: ReplicaId | undefined, candidate: ReplicaId): boolean;
  /**
   * A restarted acceptor has forgotten the leases that it granted, so it waits until they must have expired.
   */
  restartHoldTicks(leaseTicks: number): number;
  /** The tick a lease counts from: when the question was sent, not when the answer came. */
  leaseStart(sentAt: number, receivedAt: number): number;
  /** The ticks a leader may rely on a lease of `leaseTicks`, when clocks' rates differ by up to `drift`. */
  usableLeaseTicks(leaseTicks: number, drift: number): number;
  /**
   * A leader that hears no quorum for a round steps down, so that clients look elsewhere. Safety must not
   * depend on this; leases must be correct without it.
   */
  stepsDownUnheard(): boolean;
  /**
   * Reads wait until the term's first entry is decided, because only then is the state known to be current.
   */
  readsWaitForTerm(): boolean;
  /** Without a lease, a read must go through the log. */
  mayReadWithoutLease(): boolean;

  /** A retried command gets its first outcome again instead of being applied. */
  remembersOutcome(outcome: Outcome | undefined): boolean;
  /** Retries must be recognised after truncation too, so a snapshot carries the sessions. */
  sessionsInSnapshot(sessions: readonly SessionRecord[]): readonly SessionRecord[];
  /** Returns the index that a snapshot may claim to cover. */
  snapshotIndex(appliedIndex: number): number;
}

/** The correct rules. */
export const paxosRules: Rules = {
  quorum: (members) => Math.floor(members / 2) + 1,
  mayPromise: (promised, ballot) => compareBallots(ballot, promised) >= 0,
  mayAccept: (promised, ballot) => compareBallots(ballot, promised) >= 0,
  promisedAfterAccept: (promised, ballot) => laterBallot(promised, ballot),
  promisedAfterRestart: (stored) => stored,
  reportedSlot: (slot) => slot,
  mustReport: (index, decidedIndex) => index > decidedIndex,
  adopt: latestReported,
  decidedFloor: (own, reported) => Math.max(own, reported),
  nextBallot: (floor, self) => ({ round: floor.round + 1, replica: self }),
  countsPromise: (ballot, own) => compareBallots(ballot, own) === 0,
  countsVote: (ballot, own) => compareBallots(ballot, own) === 0,
  isPromiseVoid: (incarnation, remembered) => incarnation < remembered,
  acknowledged: (runEnd) => runEnd,
  isVote: (slotBallot, termBallot) => compareBallots(slotBallot, termBallot) === 0,
  isDecidedSlot: (slotBallot, leaderBallot) => compareBallots(slotBallot, leaderBallot) === 0,
  announcedIndex: (counted) => counted,
  campaignsUnasked: () => false,
  endsTerm: (own, decidedIn) => compareBallots(decidedIn, own) > 0,
  waitsForDisk: () => true,
  ownVoteWaitsForDisk: () => true,
  truncationWaitsForDisk: () => true,
  waitsForMembers: () => true,
  mustAskNewMembers: () => true,
  trustsEmptyStorage: (bootstrap, remembered) => bootstrap && remembered === 0,
  isDiskLost: (found, told) => found < told,
  judgesWithinStart: () => false,
  toldWrites: (durable) => durable,
  answersRollCall: () => true,
  withholdsPromise: (leaseHeldBy, candidate) => leaseHeldBy !== undefined && leaseHeldBy !== candidate,
  restartHoldTicks: (leaseTicks) => leaseTicks,
  leaseStart: (sentAt) => sentAt,
  usableLeaseTicks: (leaseTicks, drift) => Math.floor(((leaseTicks - 1) * (1 - drift)) / (1 + drift)) - 1,
  stepsDownUnheard: () => true,
  readsWaitForTerm: () => true,
  mayReadWithoutLease: () => false,
  remembersOutcome: (outcome) => outcome !== undefined,
  sessionsInSnapshot: (sessions) => sessions,
  snapshotIndex: (appliedIndex) => appliedIndex,
};

function latestReported(reports: Reports): Entry | undefined {
  let latest: Slot | undefined;
  for (const slot of reports) {
    if (slot && (latest === undefined || compareBallots(slot.ballot, latest.ballot) > 0)) latest = slot;
  }
  return latest?.entry;
}
