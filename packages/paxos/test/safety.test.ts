/** A short scenario for each safety rule. Each also runs with the mistakes that it is meant to catch, and must then fail. */
import { describe, expect, it } from "vitest";
import { paxosRules, type Rules } from "../src/index.js";
import { mutated, mutations } from "./simulation/mutations.js";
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
  proposed,
  reply,
  Solo,
  sent,
  swap,
} from "./solo.js";

const caught = new Set<string>();

function rule(name: string, mistakes: string[], scenario: (rules: Rules) => void): void {
  for (const mistake of mistakes) caught.add(mistake);
  it(name, () => {
    scenario(paxosRules);
    for (const mistake of mistakes) {
      const rules = mutated(mutations.find(({ name }) => name === mistake)!);
      expect(() => scenario(rules), mistake).toThrow(/^expected /);
    }
  });
}

const [x, y, z] = [swap("x"), swap("y"), swap("z")];
const readsAtOnce = (a: Solo) => only(a.give({ type: "read", id: "r" }), "readReady").length > 0;

describe("a restart", () => {
  rule("keeps the promise, against candidates and leaders", ["promise-forgotten-on-restart"], (rules) => {
    const a = follower({ rules });
    a.hear("c", prepare(ballot(5, "c")));
    for (const message of [prepare(ballot(4)), accept(ballot(4), [x])])
      expect(a.restart().warmUp().hear("b", message)).toEqual([
        { type: "send", to: "b", message: { type: "rejected", ballot: ballot(4), promised: ballot(5, "c") } },
      ]);
  });

  rule("keeps the promise that a vote implies", ["accepting-without-promising"], (rules) => {
    const a = follower({ rules });
    a.hear("c", accept(ballot(5, "c"), [x]));
    expect(
      sent(
        a
          .restart()
          .warmUp()
          .hear("b", accept(ballot(4), [y])),
        "rejected",
      ),
    ).toHaveLength(1);
  });

  rule(
    "keeps the latest vote of each slot, with its ballot",
    ["votes-not-reported", "ballots-merged"],
    (rules) => {
      const a = follower({ rules });
      a.hear("b", accept(ballot(1), [x, y]));
      a.hear("b", accept(ballot(2), [z]));
      expect(
        sent(
          a
            .restart()
            .warmUp()
            .hear("c", prepare(ballot(3, "c"))),
          "promise",
        )[0]?.accepted,
      ).toEqual([
        [1, { ballot: ballot(2), entry: z }],
        [2, { ballot: ballot(1), entry: y }],
      ]);
    },
  );

  rule("keeps the leader's own votes", ["votes-not-reported"], (rules) => {
    const a = leader({ rules });
    a.propose("x");
    expect(
      sent(
        a
          .restart()
          .warmUp()
          .hear("c", prepare(ballot(3, "c"))),
        "promise",
      ),
    ).toMatchObject([{ decidedIndex: 1, accepted: [[2, { ballot: ballot(1, "a"), entry: x }]] }]);
  });

  it("keeps learned slots as decided, so that they never count as votes", () => {
    const a = follower();
    a.isDiskSlow = true;
    const [write] = only(a.hear("b", decidedEntries(ballot(2), 1, [x, y])), "persist");
    // A crash may keep any prefix of a write.
    const torn = follower({ disk: [...a.disk, write!.records[0]!] });
    expect(sent(torn.hear("c", prepare(ballot(3, "c"))), "promise")).toMatchObject([
      { decidedIndex: 2, accepted: [] },
    ]);
    expect(torn.machine.get("k")).toBe("y");
  });

  it("keeps the incarnations of the peers", () => {
    const a = follower();
    a.hear("b", { type: "announce", incarnation: 3, above: undefined });
    expect(
      sent(
        a
          .restart()
          .warmUp()
          .hear("c", prepare(ballot(1, "c"))),
        "promise",
      ),
    ).toMatchObject([{ remembered: [["b", 3]] }]);
  });

  rule("never reuses a ballot", ["ballot-reused", "ballots-without-owner"], (rules) => {
    const a = follower({ rules });
    expect(sent(a.campaign(), "prepare", "b")).toMatchObject([{ ballot: ballot(1, "a") }]);
    expect(sent(a.restart().warmUp().campaign(), "prepare", "b")).toMatchObject([{ ballot: ballot(2, "a") }]);
  });

  rule("waits for the end of a lease that it may have granted", ["lease-forgotten-on-restart"], (rules) => {
    const a = new Solo({ rules });
    a.ticks(19);
    expect(sent(a.hear("b", prepare(ballot(1))), "promise")).toEqual([]);
    expect(sent(a.ticks(1), "promise")).toHaveLength(1);
  });

  rule(
    "applies no command twice",
    ["retry-applied-again", "sessions-not-in-snapshot", "snapshot-off-by-one"],
    (rules) => {
      const a = follower({ rules, snapshotEvery: 2 });
      a.hear("b", decidedEntries(ballot(1), 1, [{ type: "open", request: "r" }, swap("x", 1)]));
      const effects = a.restart().hear("b", decidedEntries(ballot(1), 3, [swap("x", 1)]));
      expect(only(effects, "decide")).toMatchObject([
        { index: 3, outcome: { type: "applied", index: 2, result: "" } },
      ]);
    },
  );
});

describe("the disk has", () => {
  rule("a promise before it is sent", ["promise-before-fsync"], (rules) => {
    const a = follower({ rules });
    a.isDiskSlow = true;
    expect(only(a.hear("b", prepare(ballot(1))), "send")).toEqual([]);
    expect(sent(a.finishWrite(), "promise")).toHaveLength(1);
  });

  rule("a vote before it is sent, even if an earlier write ends first", ["vote-before-fsync"], (rules) => {
    const a = follower({ rules });
    a.isDiskSlow = true;
    expect(only(a.hear("b", accept(ballot(1), [x])), "send")).toEqual([]);
    expect(a.hear("b", accept(ballot(1), [y], { first: 2 }))).toEqual([]);
    expect(a.give({ type: "persisted", upTo: 99 })).toEqual([]);
    expect(sent(a.finishWrite(), "accepted")).toMatchObject([{ upTo: 1 }]);
    expect(sent(a.finishWrite(), "accepted")).toMatchObject([{ upTo: 2 }]);
  });

  it("a ballot before it is used", () => {
    const a = follower();
    for (const id of ["b", "c"]) a.hear(id, heartbeat());
    a.isDiskSlow = true;
    expect(sent([...a.campaign(), ...a.campaign()], "prepare")).toEqual([]);
    expect(sent(a.finishWrite(), "prepare")).toMatchObject([{ to: "b" }, { to: "c" }]);
  });

  rule("the leader's own vote before it counts", ["own-vote-before-fsync"], (rules) => {
    const a = leader({ rules });
    a.isDiskSlow = true;
    a.propose("x");
    expect(only(a.hear("b", accepted(a.ballot, 2)), "decide")).toEqual([]);
    expect(only(a.finishWrite(), "decide")).toMatchObject([{ index: 2, entry: x }]);
  });

  rule("a snapshot before its slots are dropped", ["truncates-before-snapshot"], (rules) => {
    const a = follower({ rules, snapshotEvery: 2, entriesKept: 0 });
    a.isDiskSlow = true;
    expect(only(a.hear("b", decidedEntries(ballot(1), 1, [x, y])), "truncate")).toEqual([]);
    expect(only(a.finishWrite(), "truncate")).toMatchObject([{ upTo: 2 }]);
  });

  it("a peer's new incarnation before it is confirmed", () => {
    const a = follower();
    a.hear("c", prepare(ballot(4, "c")));
    a.isDiskSlow = true;
    expect(only(a.hear("b", { type: "announce", incarnation: 2, above: undefined }), "send")).toEqual([]);
    expect(sent(a.finishWrite(), "announceReply")).toMatchObject([
      { to: "b", incarnation: 2, promised: ballot(4, "c") },
    ]);
  });

  rule("every write that a replica reports", ["rollback-told-before-fsync"], (rules) => {
    const a = follower({ rules });
    a.isDiskSlow = true;
    a.hear("b", prepare(ballot(1)));
    expect(sent(a.ticks(3), "heartbeat", "b")).toMatchObject([{ disk: { found: 0, durable: 0 } }]);
    expect(sent(a.finishWrite(), "promise")).toMatchObject([{ disk: { found: 0, durable: 1 } }]);
    expect(sent(a.restart().ticks(1), "heartbeat", "b")).toMatchObject([{ disk: { found: 1, durable: 1 } }]);
  });
});

describe("a quorum", () => {
  for (const [size, quorum] of [
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
  ] as const)
    rule(
      `of ${size} members is ${quorum} different members, in both phases`,
      ["quorum-off-by-one"],
      (rules) => {
        const a = candidate({ rules, members: five.slice(0, size) });
        const [last, ...first] = five.slice(1, quorum);
        const tooFew = [...first, ...first, "stranger"];
        for (const id of tooFew) a.hear(id, promise(a.ballot));
        expect(a.status.role).toBe("preparing");
        a.hear(last!, promise(a.ballot));
        for (const id of tooFew) a.hear(id, accepted(a.ballot, 1));
        expect(a.status).toMatchObject({ role: "leader", decidedIndex: 0 });
        a.hear(last!, accepted(a.ballot, 1));
        expect(a.status.decidedIndex).toBe(1);
      },
    );

  rule("has no promise of another ballot", ["stale-promise-counted", "epoch-check-dropped"], (rules) => {
    const a = candidate({ rules });
    for (const other of [ballot(0, "a"), ballot(1, "b"), ballot(2, "a")]) a.hear("b", promise(other));
    expect(a.status.role).toBe("preparing");
  });

  rule("has no vote of another ballot", ["late-vote-counted"], (rules) => {
    const a = leader({ rules });
    a.propose("x");
    for (const other of [ballot(0, "a"), ballot(1, "b"), ballot(2, "a")]) a.hear("b", accepted(other, 2));
    expect(a.status.decidedIndex).toBe(1);
  });

  it("has no promise that was given to an earlier boot", () => {
    const a = follower();
    const { boot } = sent(a.campaign(), "prepare")[0]!.disk!;
    a.hear("b", promise(a.ballot, { asker: boot + 1 }));
    expect(a.status.role).toBe("preparing");
    a.hear("b", promise(a.ballot, { asker: boot }));
    expect(a.status.role).toBe("leader");
  });

  rule("has no promise that another promise shows to be forgotten", ["void-promise-counted"], (rules) => {
    const a = candidate({ rules, members: five });
    a.hear("b", promise(a.ballot));
    a.hear("c", promise(a.ballot, { remembered: [["b", 2]] }));
    expect(a.status.role).toBe("preparing");
  });

  it("has no promise or vote of an earlier incarnation", () => {
    const a = candidate();
    a.hear("b", heartbeat({ incarnation: 2 }));
    a.hear("b", promise(a.ballot));
    expect(a.status.role).toBe("preparing");
    a.hear("c", promise(a.ballot));
    expect(only(a.hear("b", accepted(a.ballot, 1)), "decide")).toEqual([]);
    expect(only(a.hear("b", accepted(a.ballot, 1, 2)), "decide")).toHaveLength(1);
  });

  rule(
    "of the new members promises and votes after a change",
    ["membership-without-barrier", "members-not-asked"],
    (rules) => {
      const a = leader({ rules });
      a.give({ type: "changeMembership", id: "1", change: { type: "add", replica: "d" } });
      expect(proposed(a.propose("x"))).toEqual([]);
      expect(proposed(a.hear("b", accepted(a.ballot, 2)))).toEqual([]);
      expect(proposed(a.hear("d", promise(a.ballot)), "d")).toEqual([x]);
      expect(only(a.hear("b", accepted(a.ballot, 3)), "decide")).toEqual([]);
      expect(only(a.hear("d", accepted(a.ballot, 3)), "decide")).toMatchObject([{ index: 3 }]);
    },
  );

  rule(
    "of the new members is asked about the slots after an adopted change",
    ["membership-without-barrier", "members-not-asked"],
    (rules) => {
      const a = candidate({ rules });
      const change = { type: "members", members: ["a", "d", "e"] } as const;
      const votes = [change, x].map((entry, i) => [i + 1, { ballot: ballot(0, "b"), entry }] as const);
      expect(proposed(a.hear("b", promise(a.ballot, { accepted: votes })))).toEqual([change]);
      expect(proposed(a.hear("b", accepted(a.ballot, 1)), "d")).toEqual([]);
      const effects = a.hear(
        "d",
        promise(a.ballot, { accepted: [[2, { ballot: ballot(0, "e"), entry: y }]] }),
      );
      expect(proposed(effects, "d")).toEqual([y, { type: "reign", ballot: a.ballot }]);
      expect(proposed(effects, "b")).toEqual([]);
    },
  );
});

describe("an acceptor", () => {
  rule(
    "refuses earlier ballots, by round and then by name",
    ["promise-lowered", "promise-ignored"],
    (rules) => {
      const a = follower({ rules });
      a.hear("c", prepare(ballot(2, "c")));
      const answers = (to = ballot(0)) =>
        [prepare(to), accept(to, [x])]
          .flatMap((message) => only(a.hear(to.replica, message), "send"))
          .map(({ message }) => message.type);
      for (const earlier of [ballot(1, "c"), ballot(2, "b")])
        expect(answers(earlier)).toEqual(["rejected", "rejected"]);
      for (const other of [ballot(2, "c"), ballot(10, "b")])
        expect(answers(other)).toEqual(["promise", "accepted"]);
    },
  );

  rule("acknowledges nothing after a gap", ["gap-acknowledged"], (rules) => {
    const effects = follower({ rules }).hear("b", accept(ballot(1), [x], { base: 5, first: 6 }));
    expect(sent(effects, "accepted")).toMatchObject([{ upTo: 4 }]);
  });

  rule("acknowledges no slot that it has only learned", ["decided-taken-for-vote"], (rules) => {
    const a = follower({ rules });
    a.hear("c", decidedEntries(ballot(2, "c"), 1, [y]));
    expect(sent(a.hear("b", accept(ballot(1), [])), "accepted")).toMatchObject([{ upTo: 0 }]);
  });

  rule("takes only its votes in the leader's ballot as decided", ["decided-in-any-ballot"], (rules) => {
    const a = follower({ rules });
    a.hear("b", accept(ballot(1), [x, y]));
    a.hear("c", accept(ballot(2, "c"), [z]));
    const effects = a.hear("c", { type: "decided", ballot: ballot(2, "c"), decidedIndex: 2 });
    expect(only(effects, "decide")).toMatchObject([{ index: 1, entry: z }]);
  });

  rule("does not vote with an empty disk", ["lost-disk-votes"], (rules) => {
    for (const [bootstrap, remembered] of [
      [false, 0],
      [true, 1],
    ] as const) {
      const a = follower({ rules, bootstrap, disk: [] });
      for (const id of ["b", "c"]) a.hear(id, { type: "joinReply", remembered });
      expect([...a.hear("b", prepare(ballot(1))), ...a.hear("b", accept(ballot(1), [x]))]).toEqual([]);
    }
  });

  rule("does not vote before its peers could object to its disk", ["votes-before-roll-call"], (rules) => {
    const a = new Solo({ rules });
    a.ticks(9);
    expect(a.hear("b", accept(ballot(1), [x]))).toEqual([]);
    a.ticks(1);
    expect(sent(a.hear("b", accept(ballot(1), [x])), "accepted")).toHaveLength(1);
  });

  rule(
    "ignores a peer whose disk has lost writes, and no other",
    ["rollback-unnoticed", "rollback-judged-within-start"],
    (rules) => {
      const a = follower({ rules });
      const answers = (boot: number, found: number, durable: number) =>
        only(a.hear("b", heartbeat({ disk: { boot, found, durable } })), "send").map(
          ({ message }) => message.type,
        );
      expect([answers(1, 0, 5), answers(2, 5, 5), answers(3, 4, 4)]).toEqual([
        ["heartbeatReply"],
        ["heartbeatReply"],
        ["stale"],
      ]);
    },
  );
});

describe("a new leader", () => {
  rule(
    "proposes the latest reported vote of each slot, its own included",
    ["adopts-earliest", "adopts-nothing", "adopts-majority-only"],
    (rules) => {
      const a = follower({ rules });
      a.hear("b", accept(ballot(2), [x, x]));
      a.hear("b", prepare(ballot(4)));
      a.campaign();
      const votes = [
        [1, 1],
        [2, 3],
        [4, 1],
      ].map(([index, round]) => [index!, { ballot: ballot(round!), entry: y }] as const);
      expect(proposed(a.hear("c", promise(a.ballot, { accepted: votes })))).toEqual([
        x,
        y,
        { type: "noop" },
        y,
        { type: "reign", ballot: ballot(5, "a") },
      ]);
    },
  );

  rule("learns the decided slots before it proposes", ["decided-floor-ignored"], (rules) => {
    const a = candidate({ rules });
    expect(proposed(a.hear("b", promise(a.ballot, { decidedIndex: 2 })))).toEqual([]);
    expect(proposed(a.hear("b", decidedEntries(ballot(0), 1, [x])))).toEqual([]);
    expect(sent(a.hear("b", decidedEntries(ballot(0), 2, [y])), "accept", "c")).toMatchObject([
      { base: 3, first: 3, decidedIndex: 2 },
    ]);
  });

  rule("reads only after its first entry is decided", ["reads-before-term"], (rules) => {
    const a = candidate({ rules });
    a.hear("b", promise(a.ballot));
    a.getLease();
    expect(readsAtOnce(a)).toBe(false);
    a.hear("b", accepted(a.ballot, 1));
    expect(readsAtOnce(a)).toBe(true);
  });
});

describe("an old leader", () => {
  rule("steps down when it learns a slot of a later term", ["announces-what-it-learned"], (rules) => {
    const a = leader({ rules });
    a.propose("x");
    a.hear("c", decidedEntries(a.ballot, 1, [{ type: "reign", ballot: a.ballot }]));
    expect(a.status.role).toBe("leader");
    a.hear("c", decidedEntries(ballot(2, "c"), 2, [y]));
    expect(a.status.role).toBe("follower");
  });

  rule(
    "announces only what it has counted, even if it has not stepped down",
    ["announces-what-it-learned"],
    (rules) => {
      const a = leader({ rules: { ...rules, endsTerm: () => false } });
      a.give({ type: "read", id: "r" });
      expect(only(a.hear("c", decidedEntries(ballot(2, "c"), 2, [y])), "readReady")).toEqual([]);
      expect(sent(a.propose("z"), "accept", "b")).toMatchObject([{ decidedIndex: 1 }]);
    },
  );
});

describe("a lease", () => {
  rule("binds the acceptor until its last tick", ["lease-not-honoured"], (rules) => {
    const a = follower({ rules });
    a.hear("b", prepare(ballot(1)));
    a.hear("b", heartbeat({ leading: ballot(1) }));
    a.ticks(19);
    expect(sent(a.hear("c", prepare(ballot(2, "c"))), "promise")).toEqual([]);
    expect(sent(a.ticks(1), "promise")).toMatchObject([{ to: "c" }]);
  });

  rule("binds the leader itself", ["lease-not-honoured"], (rules) => {
    const a = leader({ rules });
    a.getLease();
    expect(a.hear("c", prepare(ballot(2, "c")))).toEqual([]);
  });

  rule(
    "ends early enough for the leader, however late the grant arrives",
    ["lease-from-answer", "lease-too-long", "lease-never-ends"],
    (rules) => {
      const a = leader({ rules });
      const [asked] = sent(a.pause(3), "heartbeat");
      a.ticks(6);
      a.hear("b", reply(asked!.sentAt, { leased: a.ballot }));
      // 19 whole ticks of a clock that is 5 % fast are 17.2 of one that is 5 % slow, of which the first had begun.
      a.ticks(9);
      expect(readsAtOnce(a)).toBe(true);
      a.ticks(1);
      expect(readsAtOnce(a)).toBe(false);
    },
  );
});

it("every rule has a planted mistake, and every mistake a scenario", () => {
  const broken = new Set(mutations.flatMap(({ rules }) => Object.keys(rules)));
  // Safety must not depend on this one, so the simulation varies it in its ordinary runs.
  expect(Object.keys(paxosRules).filter((name) => !broken.has(name))).toEqual(["campaignsUnasked"]);
  expect(mutations.map(({ name }) => name).filter((name) => !caught.has(name))).toEqual([]);
});
