/**
 * Known protocol mistakes, each planted by replacing one rule. The simulator must find every one: a checker that finds
 * none of them proves nothing by finding nothing.
 */
import { compareBallots, paxosRules, type Rules, zeroBallot } from "../../src/index.js";

export interface Mutation {
  readonly name: string;
  /** Describes the mistake in a sentence. */
  readonly mistake: string;
  readonly rules: Partial<Rules>;
  /** Counts only if something false happens: that nothing happens any more is not this mistake's doing. */
  readonly safetyOnly?: boolean;
  /** Seldom or never changes what is decided, so invariants are watched too. */
  readonly watched?: boolean;
}

/**
 * A leader that hears no quorum steps down, which hides most mistakes with leases. They are hunted with that switched
 * off, since a lease must hold without.
 */
const unheard = { stepsDownUnheard: () => false };

export const mutations: readonly Mutation[] = [
  {
    name: "quorum-off-by-one",
    mistake: "half of the members count as a quorum",
    rules: { quorum: (members) => Math.max(1, Math.floor(members / 2)) },
  },
  {
    name: "promise-lowered",
    mistake: "an acceptor promises a ballot earlier than one it has promised",
    rules: { mayPromise: () => true },
  },
  {
    name: "promise-ignored",
    mistake: "an acceptor accepts in a ballot earlier than it has promised",
    rules: { mayAccept: () => true, promisedAfterAccept: (promised) => promised },
  },
  {
    name: "promise-forgotten-on-restart",
    mistake: "a restarted acceptor has forgotten its promise",
    safetyOnly: true,
    rules: { promisedAfterRestart: () => zeroBallot },
  },
  {
    name: "ballots-merged",
    mistake: "one field serves as promised and accepted ballot, so a promise renumbers the votes",
    rules: { reportedSlot: (slot, promising) => ({ ...slot, ballot: promising }) },
  },
  {
    name: "votes-not-reported",
    mistake: "promises report no votes",
    rules: { mustReport: () => false },
  },
  {
    name: "adopts-earliest",
    mistake: "a new leader proposes the reported value of the earliest ballot",
    rules: {
      adopt: (reports) =>
        reports
          .filter((slot) => slot !== undefined)
          .sort((a, b) => compareBallots(a.ballot, b.ballot))
          .at(0)?.entry,
    },
  },
  {
    name: "adopts-nothing",
    mistake: "a new leader forgets to propose again what may have been chosen",
    rules: { adopt: () => undefined },
  },
  {
    name: "adopts-majority-only",
    mistake: "a new leader keeps a reported value only if two acceptors report it",
    rules: {
      adopt: (reports) =>
        reports.filter((slot) => slot !== undefined).length > 1 ? paxosRules.adopt(reports) : undefined,
    },
  },
  {
    name: "decided-floor-ignored",
    mistake: "a new leader proposes in slots that a promise says are decided, instead of learning them",
    rules: { decidedFloor: (own) => own },
  },
  {
    name: "ballot-reused",
    mistake: "a replica campaigns again with its previous ballot",
    rules: {
      nextBallot: (floor, self) => ({
        round: floor.replica === self ? floor.round : floor.round + 1,
        replica: self,
      }),
    },
  },
  {
    name: "ballots-without-owner",
    mistake: "ballots are bare numbers, so two replicas can use the same",
    rules: { nextBallot: (floor) => ({ round: floor.round + 1, replica: "x" }) },
  },
  {
    name: "stale-promise-counted",
    mistake: "a promise for another ballot counts",
    rules: { countsPromise: () => true },
  },
  {
    name: "epoch-check-dropped",
    mistake: "promises and votes count whatever ballot they name",
    rules: { countsPromise: () => true, countsVote: () => true },
  },
  {
    name: "gap-acknowledged",
    mistake: "a cumulative acknowledgement names the last slot received, over a gap",
    rules: { acknowledged: (_runEnd, lastReceived) => lastReceived },
  },
  {
    name: "decided-in-any-ballot",
    mistake: "a follower treats its vote from an older ballot as the decided value",
    rules: { isDecidedSlot: () => true },
  },
  {
    name: "vote-before-fsync",
    mistake: "an acknowledgement is sent before the entries are durable",
    rules: { waitsForDisk: (message) => message.type !== "accepted" },
  },
  {
    name: "members-not-asked",
    mistake: "a leader continues after a membership change without promises from the new members",
    rules: { mustAskNewMembers: () => false },
  },
  {
    name: "own-vote-before-fsync",
    mistake: "the leader counts its own vote before it is durable",
    rules: { ownVoteWaitsForDisk: () => false },
  },
  {
    name: "truncates-before-snapshot",
    mistake: "slots are dropped before the snapshot that replaces them is durable",
    rules: { truncationWaitsForDisk: () => false },
  },
  {
    name: "membership-without-barrier",
    mistake: "slots after a membership change are proposed before it is decided",
    rules: { waitsForMembers: () => false },
  },
  {
    name: "lost-disk-votes",
    mistake: "a replica whose disk was lost votes at once",
    rules: { trustsEmptyStorage: () => true },
  },
  {
    name: "lease-not-honoured",
    mistake: "an acceptor promises to another leader before its granted lease expires",
    safetyOnly: true,
    rules: { ...unheard, withholdsPromise: () => false },
  },
  {
    name: "lease-forgotten-on-restart",
    mistake: "a restarted acceptor promises at once, though it may have granted a lease",
    safetyOnly: true,
    rules: { ...unheard, restartHoldTicks: () => 0 },
  },
  {
    name: "lease-from-answer",
    mistake: "a lease is measured from the reply instead of the request",
    safetyOnly: true,
    rules: { ...unheard, leaseStart: (_sentAt, receivedAt) => receivedAt },
  },
  {
    name: "lease-too-long",
    mistake: "the leader relies on its lease one and a half times as long as it was granted",
    safetyOnly: true,
    rules: { ...unheard, usableLeaseTicks: (leaseTicks) => leaseTicks * 1.5 },
  },
  {
    name: "lease-never-ends",
    mistake: "a leader answers reads without a lease",
    safetyOnly: true,
    rules: { ...unheard, mayReadWithoutLease: () => true },
  },
  {
    name: "reads-before-term",
    mistake: "a new leader answers reads before its first entry is decided",
    rules: { readsWaitForTerm: () => false },
  },
  {
    name: "retry-applied-again",
    mistake: "a retried command is applied again",
    rules: { remembersOutcome: () => false },
  },
  {
    name: "sessions-not-in-snapshot",
    mistake: "the client table is lost in a snapshot",
    rules: {
      sessionsInSnapshot: (sessions) => sessions.map((session) => ({ ...session, floor: 0, outcomes: [] })),
    },
  },
  {
    name: "snapshot-off-by-one",
    mistake: "a snapshot claims the index before the last one it contains",
    rules: { snapshotIndex: (applied) => applied - 1 },
  },
  {
    name: "accepting-without-promising",
    mistake: "an acceptor accepts in a later ballot without promising it",
    watched: true,
    rules: { promisedAfterAccept: (promised) => promised },
  },
  {
    name: "decided-taken-for-vote",
    mistake: "an acceptor treats a learned decision as its own vote",
    watched: true,
    rules: {
      isVote: (slotBallot, termBallot, isDecided) =>
        isDecided || paxosRules.isVote(slotBallot, termBallot, isDecided),
    },
  },
  {
    name: "promise-before-fsync",
    mistake: "a promise is sent before it is durable",
    watched: true,
    rules: { waitsForDisk: (message) => message.type !== "promise" },
  },
  {
    name: "late-vote-counted",
    mistake: "a late vote of an earlier term counts",
    watched: true,
    rules: { countsVote: () => true },
  },
  {
    name: "announces-what-it-learned",
    mistake: "a deposed leader announces a later ballot's decision as its own",
    watched: true,
    rules: { announcedIndex: (_counted, decided) => decided, endsTerm: () => false },
  },
  {
    name: "void-promise-counted",
    mistake: "a promise given before the disk was lost still counts",
    watched: true,
    rules: { isPromiseVoid: () => false },
  },
  {
    name: "rollback-unnoticed",
    mistake: "peers forget a replica's write count, and trust its rolled-back disk",
    watched: true,
    rules: { isDiskLost: () => false },
  },
  {
    name: "rollback-judged-within-start",
    mistake: "a replica is considered rolled back because it wrote after it started",
    watched: true,
    rules: { judgesWithinStart: () => true },
  },
  {
    name: "rollback-told-before-fsync",
    mistake: "a replica reports writes that are not durable, and seems rolled back after a crash",
    watched: true,
    rules: { toldWrites: (_durable, written) => written },
  },
  {
    name: "votes-before-roll-call",
    mistake:
      "a replica that has just started votes before its peers can report that its disk was rolled back",
    watched: true,
    rules: { answersRollCall: () => false },
  },
];

/** The rules with the mistake planted. */
export function mutated(mutation: Mutation): Rules {
  return { ...paxosRules, ...mutation.rules };
}
