/** When one replica campaigns, follows and steps down. `election.test.ts` has whole clusters. */
import { describe, expect, it } from "vitest";
import { Election, type PeerView, type Standing } from "../src/leadership/election.js";
import {
  accept,
  accepted,
  ballot,
  candidate,
  decidedEntries,
  five,
  follower,
  heartbeat,
  leader,
  only,
  prepare,
  promise,
  reply,
  Solo,
  sent,
  snapshotAt,
  swap,
  written,
} from "./solo.js";

const ledByB = { leader: ballot(5), happy: true, leads: true };

describe("a round", () => {
  const standing: Standing = {
    self: "a",
    members: ["a", "b", "c"],
    quorum: 2,
    leads: false,
    votes: true,
    silenceTicks: 0,
  };
  const lost = { leader: ballot(3), happy: false, leads: false };
  const [earlier, later] = [
    { ...lost, leader: ballot(1) },
    { ...lost, leader: ballot(9, "c") },
  ];

  it.each<[string, Record<string, PeerView>, Partial<Standing>, object]>([
    ["nobody answers", {}, {}, { campaigns: false, connected: false, happy: false }],
    ["a quorum has no leader", { c: lost }, {}, { campaigns: true, connected: true, hearsLeader: false }],
    ["only strangers and echoes answer", { a: lost, x: lost }, {}, { campaigns: false, connected: false }],
    ["it may not vote, and hears one", { c: lost }, { votes: false }, { connected: false }],
    [
      "it may not vote, and hears two",
      { b: lost, c: lost },
      { votes: false },
      { campaigns: false, connected: true },
    ],
    ["it is no member", { b: lost, c: lost }, { members: ["b", "c"] }, { campaigns: false }],
    [
      "one peer still hears the leader",
      { c: { ...lost, happy: true }, b: lost },
      {},
      { campaigns: false, happy: false },
    ],
    [
      "a later leader answers",
      { c: later, b: ledByB },
      {},
      { campaigns: false, happy: true, leader: ballot(5), hearsLeader: true },
    ],
    [
      "an earlier leader answers",
      { b: { ...ledByB, leader: ballot(1) } },
      {},
      { happy: false, leader: ballot(3) },
    ],
    ["a mere candidate answers", { b: { ...ledByB, leads: false } }, {}, { happy: false, leader: ballot(3) }],
    ["a leader without a quorum answers", { b: { ...ledByB, happy: false } }, {}, { leader: ballot(3) }],
    ["a peer names another's ballot", { c: ledByB }, {}, { leader: ballot(3) }],
    ["it leads a peer that is behind", { b: earlier }, { leads: true }, { campaigns: false, happy: true }],
    [
      "it leads a peer that lacks its answers",
      { b: lost },
      { leads: true },
      { campaigns: false, happy: true },
    ],
    [
      "it leads, and a peer follows a failed campaign",
      { b: lost, c: later },
      { leads: true },
      { campaigns: true, happy: true },
    ],
    [
      "it leads, and a peer follows a live campaign",
      { b: lost, c: { ...later, happy: true } },
      { leads: true },
      { campaigns: false },
    ],
    ["it leads, and is outbid", { b: ledByB }, { leads: true }, { happy: false, leader: ballot(3) }],
  ])("in which %s", (_, views, differences, expected) => {
    const election = new Election(ballot(3));
    for (const [id, view] of Object.entries(views)) election.heard(id, view);
    const campaigns = election.endRound({ ...standing, ...differences });
    const { connected, happy, leader, hearsLeader } = election;
    expect({ campaigns, connected, happy, leader, hearsLeader }).toMatchObject(expected);
  });

  it.each([
    [30, false, 2],
    [31, false, 3],
    [0, false, 1],
    [31, true, 1],
  ])(
    "with %i ticks of silence, and a closed connection: %s, counts an answer in %i rounds",
    (silenceTicks, isClosed, rounds) => {
      const a = follower({ silenceTicks });
      a.hear("b", reply(a.now, ledByB));
      a.give({ type: "disconnected", peer: isClosed ? "b" : "c" });
      expect([1, 2, 3, 4].filter(() => a.ticks(10) && a.status.isConnected)).toHaveLength(rounds);
    },
  );

  it("has three heartbeats, and a restarted replica sends the first at once", () => {
    expect(new Solo().ticksThatSend("heartbeat", 10)).toEqual([1, 4, 7, 10]);
    expect(new Solo({ disk: [], electionTimeoutTicks: 5 }).ticksThatSend("heartbeat", 6)).toEqual([2, 4, 6]);
    expect(sent(new Solo().ticks(1), "heartbeat").map(({ to }) => to)).toEqual(["b", "c"]);
  });

  it("and the patience with a silent leader both grow by the time of a snapshot", () => {
    const a = follower({ silenceTicks: 35 });
    Object.assign(a.machine, { busyTicks: () => 10 });
    a.hear("b", reply(a.now, ledByB));
    expect([19, 1, 20, 20].map((count) => a.ticks(count) && a.status.isConnected)).toEqual([
      false,
      true,
      true,
      false,
    ]);
  });
});

describe("a candidate", () => {
  it("asks again only those that have not promised, and stops once it leads", () => {
    const a = candidate({ members: five });
    a.hear("b", promise(a.ballot));
    expect(a.ticksThatSend("prepare", 6)).toEqual([3, 6]);
    expect(sent(a.ticks(3), "prepare").map(({ to }) => to)).toEqual(["c", "d", "e"]);
    a.hear("c", promise(a.ballot));
    expect(a.ticksThatSend("prepare", 20)).toEqual([]);
  });

  it("asks for no lease, and does not claim to lead", () => {
    const a = candidate();
    expect(sent(a.ticks(3), "heartbeat", "b")).toMatchObject([{ leading: undefined }]);
    expect(sent(a.hear("b", heartbeat()), "heartbeatReply")).toMatchObject([{ happy: true, leads: false }]);
    a.hear("b", promise(a.ballot));
    expect(sent(a.hear("b", heartbeat()), "heartbeatReply")).toMatchObject([{ happy: true, leads: true }]);
  });

  /** The rounds until the current campaign is given up. */
  function roundsOfCampaign(a: Solo, roundTicks = 10): number {
    let rounds = 0;
    for (; a.status.role === "preparing" && rounds < 50; rounds++) a.ticks(roundTicks);
    return rounds;
  }

  it("gives up (isStuck) after a lease, four rounds and twice the election so far", () => {
    // The election began at tick 20, and this campaign at 30: 20 + 40 + 2 × 10 ticks.
    const a = candidate();
    expect(roundsOfCampaign(a)).toBe(9);
    // The next one begins at 130: 20 + 40 + 2 × 110 ticks.
    a.campaign();
    expect(roundsOfCampaign(a)).toBe(29);
  });

  it("is given the time of four snapshots too", () => {
    const a = candidate();
    Object.assign(a.machine, { busyTicks: () => 10 });
    expect(roundsOfCampaign(a, 20)).toBe(7);
  });

  it("does not count the time under a leader as time of the election", () => {
    const [followed, led] = [follower(), leader({ leaseTicks: 0 })];
    followed.answers = { b: ledByB };
    for (const a of [followed, led]) a.ticks(200);
    expect(led.status).toMatchObject({ role: "leader", ballot: ballot(1, "a") });
    led.give({ type: "resign", ticks: 0 });
    for (const a of [followed, led]) a.campaign();
    expect([roundsOfCampaign(followed), roundsOfCampaign(led)]).toEqual([9, 7]);
  });

  it("gives up when too many reject this ballot, and then outbids them", () => {
    const a = candidate();
    const rejects = (from: string, rejected = a.ballot) =>
      a.hear(from, { type: "rejected", ballot: rejected, promised: ballot(7) }) && a.status.role;
    expect([rejects("b"), rejects("b"), rejects("c", ballot(0, "a")), rejects("c"), rejects("c")]).toEqual([
      "preparing",
      "preparing",
      "preparing",
      "follower",
      "follower",
    ]);
    expect(sent(a.hear("b", heartbeat()), "heartbeatReply")).toMatchObject([{ happy: false }]);
    expect(sent(a.campaign(), "prepare", "b")).toMatchObject([{ ballot: ballot(8, "a") }]);
  });

  it.each<[string, (a: Solo) => unknown]>([
    ["promises an earlier one", (a) => a.hear("b", prepare(ballot(0)))],
    ["resigns", (a) => a.give({ type: "resign", ticks: 5 })],
    [
      "is removed",
      (a) => a.hear("b", decidedEntries(ballot(0), 1, [{ type: "members", members: ["b", "c"] }])),
    ],
    ["hears that its disk is old", (a) => a.hear("b", { type: "stale", remembered: 2 })],
  ])("drops a ballot if it %s while it writes it", (_, meanwhile) => {
    const a = follower();
    a.isDiskSlow = true;
    a.campaign();
    meanwhile(a);
    a.isDiskSlow = false;
    expect(sent(a.finishWrite(), "prepare")).toEqual([]);
    expect(a.restart().ballot).toEqual(ballot(1, "a"));
  });

  it("fetches decided slots without the usual wait", () => {
    const a = candidate();
    expect(sent(a.hear("b", heartbeat({ decidedIndex: 2 })), "fetch")).toEqual([]);
    expect(sent(a.hear("b", promise(a.ballot, { decidedIndex: 2 })), "fetch")).toMatchObject([
      { to: "b", from: 1 },
    ]);
  });
});

describe("a follower", () => {
  it("campaigns in the tick in which its grant ends, and writes nothing before", () => {
    const a = follower({ leaseTicks: 14 });
    a.hear("b", prepare(ballot(1)));
    a.hear("b", heartbeat({ leading: ballot(1) }));
    expect(written(a.campaign()).filter(({ type }) => type === "promised")).toEqual([]);
    expect(a.ticksThatSend("prepare", 5)).toEqual([4]);
  });

  it("does not campaign against a candidate that it has just promised", () => {
    const a = follower();
    a.hear("b", reply(a.now));
    a.hear("b", prepare(ballot(1)));
    expect(a.ticksThatSend("prepare", 10)).toEqual([]);
    expect(a.status.believedLeader).toBe("b");
  });

  it("does not return to a silent or an earlier leader for a late message", () => {
    const a = follower();
    a.hear("b", reply(a.now, ledByB));
    a.ticks(20);
    for (const round of [4, 5]) {
      a.hear("b", accept(ballot(round), []));
      expect(a.status).toMatchObject({ ballot: ballot(5), believedLeader: undefined });
    }
  });

  it("under a lease, answers its holder and earlier ballots, and forgets an early request of another", () => {
    const a = follower();
    a.hear("b", prepare(ballot(2)));
    a.hear("b", heartbeat({ leading: ballot(2) }));
    expect(sent(a.hear("c", prepare(ballot(1, "c"))), "rejected")).toHaveLength(1);
    expect(
      sent(a.hear("b", { ...prepare(ballot(3)), disk: { boot: 7, found: 0, durable: 0 } }), "promise"),
    ).toMatchObject([{ asker: 7 }]);
    a.ticks(16);
    expect(a.hear("c", prepare(ballot(4, "c")))).toEqual([]);
    expect(a.ticksThatSend("promise", 10)).toEqual([]);
  });

  it("answers each of two candidates after a slow write", () => {
    const a = follower();
    a.isDiskSlow = true;
    for (const id of ["b", "c", "c"]) a.hear(id, prepare(ballot(1, id)));
    expect(sent([...a.finishWrite(), ...a.finishWrite()], "promise")).toMatchObject([
      { to: "b" },
      { to: "c" },
    ]);
  });

  it("ignores a stranger's prepare, and answers that are meant for a leader", () => {
    const a = follower();
    a.hear("b", heartbeat());
    expect(a.hear("stranger", prepare(ballot(1, "stranger")))).toEqual([]);
    for (const late of [
      promise(ballot(1, "a")),
      accepted(ballot(1, "a"), 1),
      reply(0, { leased: ballot(1, "a") }),
    ])
      expect(a.hear("b", late)).toEqual([]);
    expect(a.status).toMatchObject({ role: "follower", hasLease: false });
  });
});

describe("a leader", () => {
  it("abstains for the ticks that its resignation names", () => {
    const a = leader();
    a.give({ type: "resign", ticks: 34 });
    expect(a.status).toMatchObject({ role: "follower", believedLeader: undefined });
    expect(a.ticksThatSend("prepare", 35)).toEqual([34]);
  });

  it.each([
    ["a later leader's entries", accept(ballot(2), [swap("x")])],
    ["a snapshot of a later term", snapshotAt(5, { reign: ballot(2) })],
    ["a snapshot without it among the members", snapshotAt(5, { members: ["b", "c"] })],
  ])("steps down at %s", (_, message) => {
    expect(only(leader().hear("b", message), "leaderChanged")).toMatchObject([{ isLeader: false }]);
  });

  it.each([
    [undefined, 1],
    [ballot(0), 1],
    [ballot(1, "a"), 2],
    [ballot(6), 7],
  ])("for a replica that rejoins above %j, leads in round %i", (above, round) => {
    const a = leader();
    a.hear("c", { type: "announce", incarnation: 2, above });
    expect(a.ballot).toEqual(ballot(round, "a"));
  });
});

describe("a lease", () => {
  it("needs a quorum of voters that granted it for this ballot", () => {
    const a = leader({ members: five });
    a.getLease();
    a.hear("c", reply(a.now, { leased: ballot(0, "a") }));
    a.hear("d", reply(a.now, { leased: a.ballot, voting: false }));
    a.hear("stranger", reply(a.now, { leased: a.ballot }));
    expect(a.status.hasLease).toBe(false);
    a.hear("e", reply(a.now, { leased: a.ballot }));
    expect(a.status.hasLease).toBe(true);
  });

  it("is granted only for the promised ballot, and only by a voter", () => {
    const a = follower();
    a.hear("b", prepare(ballot(2)));
    const granted = (round: number) =>
      sent(a.hear("b", heartbeat({ leading: ballot(round) })), "heartbeatReply")[0]!.leased;
    expect([1, 2, 3].map(granted)).toEqual([undefined, ballot(2), undefined]);
    a.restart();
    expect(granted(2)).toBeUndefined();
  });
});

it("each change of the ballot, the role or the believed leader is announced once", () => {
  const a = new Solo();
  expect(a.status.isConnected).toBe(false);
  expect(sent(a.hear("b", heartbeat()), "heartbeatReply")).toMatchObject([{ happy: false, leads: false }]);
  const effects = [
    a.ticks(20),
    a.campaign(),
    a.hear("b", promise(a.ballot)),
    a.hear("b", prepare(ballot(2))),
    a.hear("b", prepare(ballot(3))),
  ];
  a.answers = {};
  expect(
    only([...effects.flat(), ...a.ticks(20)], "leaderChanged").map((change) => [
      change.ballot.round,
      change.believedLeader,
      change.isLeader,
    ]),
  ).toEqual([
    [1, "a", false],
    [1, "a", true],
    [2, "b", false],
    [3, "b", false],
    [3, undefined, false],
  ]);
});

it("the status counts the voters that answered within an election timeout", () => {
  const a = follower({ members: five });
  a.hear("b", reply(a.now, { decidedIndex: 4 }));
  a.hear("c", reply(a.now, { voting: false }));
  a.ticks(10);
  expect(a.status.peers.slice(0, 3)).toEqual([
    { id: "b", heardAgoTicks: 10, decidedIndex: 4, votes: true },
    { id: "c", heardAgoTicks: 10, decidedIndex: 0, votes: false },
    { id: "d", heardAgoTicks: undefined, decidedIndex: 0, votes: false },
  ]);
  expect([0, 1].map((count) => a.ticks(count) && a.status.failuresTolerated)).toEqual([-1, -2]);
  expect(
    [{}, { disk: [] }, { members: ["b", "c", "d"] }].map(
      (options) => new Solo(options).status.failuresTolerated,
    ),
  ).toEqual([-1, -2, -2]);
});
