/** How one replica catches up, rejoins after the loss of its disk, and notices a wrong state. */
import { describe, expect, it } from "vitest";
import { type DurableRecord, type Message, recoverState, zeroBallot } from "../src/index.js";
import { Log } from "../src/log/log.js";
import { CatchUp } from "../src/recovery/catch-up.js";
import { Divergence } from "../src/recovery/divergence.js";
import { Random } from "../src/recovery/random.js";
import {
  accept,
  ballot,
  decidedEntries,
  five,
  follower,
  heartbeat,
  leader,
  only,
  prepare,
  reply,
  Solo,
  sent,
  snapshotAt,
  swap,
  written,
} from "./solo.js";

const learn = (a: Solo, first: number, values: string) =>
  a.hear(
    "b",
    decidedEntries(
      ballot(1),
      first,
      [...values].map((value) => swap(value)),
    ),
  );
const slotOf = (value: string) => ({ ballot: ballot(1), entry: swap(value) });

describe("a replica that is behind", () => {
  it.each<Message>([
    heartbeat({ decidedIndex: 5 }),
    reply(20, { decidedIndex: 5, happy: true }),
    accept(ballot(1), [], { decidedIndex: 5 }),
    { type: "decided", ballot: ballot(1), decidedIndex: 5 },
  ])("learns that from a $type, and fetches at doubling intervals, up to 16 times the first", (message) => {
    const a = follower();
    a.hear("b", message);
    expect(a.ticksThatSend("fetch", 150)).toEqual([3, 6, 12, 24, 48, 96, 144]);
  });

  it("waits while entries arrive, but not for mere news, and stops when it has all", () => {
    const a = follower();
    a.hear("b", heartbeat({ decidedIndex: 2 }));
    a.ticks(2);
    learn(a, 1, "x");
    a.ticks(1);
    a.hear("b", heartbeat({ decidedIndex: 3 }));
    a.hear("b", heartbeat({ decidedIndex: 2 }));
    expect(a.ticksThatSend("fetch", 5)).toEqual([2, 5]);
    learn(a, 2, "y");
    expect(sent(a.ticks(3), "fetch")).toMatchObject([{ from: 3 }]);
    learn(a, 3, "z");
    expect(a.ticksThatSend("fetch", 9)).toEqual([]);
  });

  it("asks one peer at a time, at random, and forgets unanswered requests once it has caught up", () => {
    const firsts = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const catchUp = new CatchUp(3, new Random(seed));
      for (const id of ["b", "c"]) catchUp.heard(id, 5, 10);
      const first = catchUp.poll(10, 0, true)!;
      expect(catchUp.poll(12, 0, true)).toBeUndefined();
      for (let now = 13; now < 100; now++) catchUp.poll(now, 0, true);
      catchUp.poll(100, 5, false);
      catchUp.heard("b", 6, 103);
      expect([105, 106, 109].map((now) => catchUp.poll(now, 5, false))).toEqual([undefined, "b", "b"]);
      return first;
    });
    expect(new Set(firsts)).toEqual(new Set(["b", "c"]));
  });

  it("takes only the new part of an answer, and nothing after a gap", () => {
    const a = follower();
    learn(a, 1, "wx");
    expect([learn(a, 4, "z"), learn(a, 1, "wx"), a.hear("b", snapshotAt(2))]).toEqual([[], [], []]);
    expect(written(learn(a, 2, "xyz"))).toEqual([
      { type: "learned", first: 3, slots: [slotOf("y"), slotOf("z")] },
      { type: "decided", index: 4 },
    ]);
    expect(a.machine.get("k")).toBe("z");
    expect(written(a.hear("b", prepare(ballot(1))))).toEqual([{ type: "promised", ballot: ballot(1) }]);
  });

  it("stores a peer's snapshot before it truncates, and restarts from it", () => {
    const a = follower();
    a.isDiskSlow = true;
    expect(a.hear("b", snapshotAt(7, { members: five })).map(({ type }) => type)).toEqual([
      "installSnapshot",
      "persist",
    ]);
    expect(a.finishWrite()).toEqual([{ type: "truncate", upTo: 7 }]);
    expect(a.restart().status).toMatchObject({ decidedIndex: 7, members: five });
    expect(a.machine.get("k")).toBe("at 7");
    expect(sent(a.hear("c", { type: "fetch", from: 7 }), "snapshot")).toHaveLength(1);
  });

  it("gets one batch of decided entries, or the snapshot if they are truncated", () => {
    const a = follower({ snapshotEvery: 4, entriesKept: 3, batchMax: 2 });
    a.hear(
      "b",
      accept(
        ballot(1),
        [..."123456"].map((value) => swap(value)),
        { decidedIndex: 5 },
      ),
    );
    expect(
      [2, 3, 5, 6].map((from) => only(a.hear("c", { type: "fetch", from }), "send")[0]?.message),
    ).toMatchObject([
      { type: "snapshot", snapshot: { index: 4 }, decidedIndex: 5 },
      { type: "entries", first: 3, slots: [slotOf("3"), slotOf("4")], decidedIndex: 5 },
      { type: "entries", first: 5, slots: [slotOf("5")] },
      undefined,
    ]);
  });
});

describe("the log", () => {
  it("stores a decision only with a write that happens anyway", () => {
    const a = follower();
    a.hear("b", accept(ballot(1), [swap("x"), swap("y")]));
    expect(a.hear("b", { type: "decided", ballot: ballot(1), decidedIndex: 1 })).toMatchObject([
      { type: "decide", index: 1 },
    ]);
    a.hear("b", prepare(ballot(2)));
    expect(a.restart().status.decidedIndex).toBe(1);
  });

  it("has a snapshot after each so many entries, and keeps some entries below it", () => {
    const a = follower({ snapshotEvery: 2, entriesKept: 2 });
    const effects = [1, 2, 3, 4, 5, 6].flatMap((index) => learn(a, index, "x"));
    expect(
      written(effects).flatMap((record) => (record.type === "snapshot" ? record.snapshot.index : [])),
    ).toEqual([2, 4, 6]);
    expect(only(effects, "truncate").map(({ upTo }) => upTo)).toEqual([2, 4]);
  });

  it.each([2, 2 ** 40])("forgets the slots up to %i for good", (upTo) => {
    const log = new Log([upTo + 3, 1, upTo, upTo + 1].map((index) => [index, slotOf("x")]));
    log.truncate(upTo);
    log.truncate(1);
    log.set(upTo, slotOf("y"));
    expect(log.sorted().map(([index]) => index)).toEqual([upTo + 1, upTo + 3]);
    expect(log.run(upTo + 1, upTo + 3, 9)).toEqual([slotOf("x")]);
  });

  it("is recovered from its records, without lowering the decided index", () => {
    const { snapshot } = snapshotAt(4);
    const records: DurableRecord[] = [
      { type: "snapshot", snapshot },
      { type: "learned", first: 5, slots: [slotOf("x")] },
      { type: "snapshot", snapshot },
    ];
    expect([0, 1, 2, 3].map((count) => recoverState(records.slice(0, count)).decidedIndex)).toEqual([
      0, 4, 5, 5,
    ]);
    expect(recoverState([{ type: "remembered", replica: "b", incarnation: 2 }])).toEqual({
      incarnation: 0,
      voting: false,
      remembered: new Map([["b", 2]]),
      promised: zeroBallot,
      slots: new Map(),
      decidedIndex: 0,
      writes: 0,
    });
    expect(zeroBallot).toEqual({ round: 0, replica: "" });
  });
});

describe("a replica with an empty disk", () => {
  const remembers = (a: Solo, from: string, remembered: number) =>
    written(a.hear(from, { type: "joinReply", remembered }));
  const confirms = (a: Solo, from: string, incarnation: number, round: number) =>
    a.hear(from, { type: "announceReply", incarnation, promised: ballot(round) });
  const term = (a: Solo, index: number, round: number) =>
    a.hear("b", decidedEntries(ballot(round), index, [{ type: "reign", ballot: ballot(round) }]));
  const becomes = (incarnation: number, voting: boolean) => [{ type: "incarnation", incarnation, voting }];

  it("asks a quorum of the others, announces itself to one, and votes once a later term is on its disk", () => {
    const a = new Solo({ disk: [] });
    expect(a.ticksThatSend("joinRequest", 7)).toEqual([1, 4, 7]);
    for (const id of ["b", "c"]) confirms(a, id, 0, 1);
    expect(["a", "stranger", "b", "b"].flatMap((id) => remembers(a, id, 3))).toEqual([]);
    expect([remembers(a, "c", 1), remembers(a, "c", 9)]).toEqual([becomes(4, false), []]);
    confirms(a, "b", 4, 6);
    confirms(a, "c", 3, 9);
    confirms(a, "stranger", 4, 9);
    expect(sent(a.ticks(1), "announce")).toEqual(
      ["b", "c"].map((to) => ({ to, type: "announce", incarnation: 4 })),
    );
    confirms(a, "c", 4, 2);
    expect(sent(a.ticks(1), "announce", "b")).toMatchObject([{ above: ballot(6) }]);
    term(a, 1, 6);
    a.isDiskSlow = true;
    expect(written(term(a, 2, 7)).slice(1)).toEqual([
      { type: "decided", index: 2 },
      { type: "promised", ballot: ballot(7) },
      ...becomes(4, true),
    ]);
    expect(only(a.ticks(3), "send").map(({ message }) => message)).toMatchObject(
      Array(2).fill({ type: "heartbeat", incarnation: 0 }),
    );
    a.finishWrite();
    expect(sent(a.hear("b", accept(ballot(6), [])), "rejected")).toHaveLength(1);
    expect(sent(a.hear("b", prepare(ballot(7))), "promise")).toMatchObject([{ incarnation: 4 }]);
  });

  it("starts again after a crash, even if it is told to create the cluster", () => {
    const a = new Solo({ bootstrap: true, disk: becomes(2, false) as DurableRecord[] });
    expect([remembers(a, "b", 0), remembers(a, "c", 0)]).toEqual([[], becomes(3, false)]);
  });

  it("skips the first incarnation, which peers may have missed", () => {
    const a = new Solo({ disk: [] });
    expect([remembers(a, "b", 0), remembers(a, "c", 0)]).toEqual([[], becomes(2, false)]);
  });

  it("creates a cluster with a quorum that includes itself, and then promises at once", () => {
    const a = new Solo({ disk: [], bootstrap: true, members: five });
    expect([remembers(a, "b", 0), remembers(a, "c", 0)]).toEqual([[], becomes(1, true)]);
    expect(sent(a.hear("b", prepare(ballot(1))), "promise")).toHaveLength(1);
  });

  it.each([
    [{ members: ["a"], bootstrap: true }, "follower"],
    [{ members: ["a"] }, "rejoining"],
    [{ members: ["b"], bootstrap: true }, "rejoining"],
    [{ members: ["b"], bootstrap: true, isNewcomer: true }, "rejoining"],
  ])("that hears nobody with %j is %s", (options, role) => {
    const a = new Solo({ disk: [], ...options });
    a.ticks(1);
    expect(a.status.role).toBe(role);
  });

  it("counts itself among the members, unless it is known to be new", () => {
    expect(remembers(new Solo({ disk: [], members: ["b"] }), "b", 1)).toEqual([]);
    expect(remembers(new Solo({ disk: [], members: ["b"], isNewcomer: true }), "b", 1)).toEqual(
      becomes(2, false),
    );
    const joined = follower({ members: ["b"], isNewcomer: true });
    joined.hear("b", { type: "stale", remembered: 2 });
    expect(remembers(joined, "b", 2)).toEqual([]);
  });

  it("is answered, while its earlier incarnation is only told that it is stale", () => {
    const a = follower();
    a.hear("b", heartbeat({ incarnation: 3, disk: { boot: 1, found: 0, durable: 9 } }));
    const disk = { boot: 2, found: 0, durable: 0 };
    for (const old of [
      heartbeat({ disk }),
      reply(0),
      { type: "announce", incarnation: 2, above: undefined } as const,
    ])
      expect(a.hear("b", old)).toEqual([
        { type: "send", to: "b", message: { type: "stale", remembered: 3 } },
      ]);
    expect(a.status.peers[0]?.heardAgoTicks).toBeUndefined();
    expect(a.hear("b", heartbeat({ incarnation: 0, disk }))).toMatchObject([
      { message: { type: "heartbeatReply", asker: 2 } },
    ]);
    expect(a.hear("b", { type: "joinRequest" })).toEqual([
      { type: "send", to: "b", message: { type: "joinReply", remembered: 3 } },
    ]);
  });
});

describe("disk marks", () => {
  it("are on every message that counts for a quorum", () => {
    const a = follower();
    const effects = [
      a.campaign(),
      a.hear("b", heartbeat()),
      a.hear("b", prepare(ballot(2))),
      a.hear("b", accept(ballot(2), [])),
      leader().propose("x"),
    ];
    const marked = only(effects.flat(), "send").filter(({ message }) => "disk" in message);
    expect(new Set(marked.map(({ message }) => message.type))).toEqual(
      new Set(["heartbeat", "heartbeatReply", "prepare", "promise", "accept", "accepted"]),
    );
  });

  it("end a replica's voting, durably, only if the objection names this boot and incarnation", () => {
    const a = leader();
    const { boot } = sent(a.ticks(3), "heartbeat")[0]!.disk!;
    const objects = (remembered: number, boot: number) =>
      written(a.hear("b", { type: "stale", remembered, boot })).filter(({ type }) => type === "incarnation")
        .length;
    expect([objects(1, boot + 1), objects(0, boot), objects(1, boot), objects(1, boot)]).toEqual([
      0, 0, 1, 0,
    ]);
    expect(only(a.propose("x"), "refuse")).toHaveLength(1);
    expect(a.restart().status.role).toBe("rejoining");
  });
});

describe("checksums", () => {
  it.each([
    [[], undefined],
    [[1], undefined],
    [[1, 1, 2, 2], undefined],
    [[2, 2, 2], 100],
    [[2], 106],
    [[1, 2, 2], 106],
  ])("%j of peers halt one of five that has 1 at tick %s", (values, tick) => {
    const divergence = new Divergence(5);
    for (const [i, value] of values.entries()) divergence.heard(five[i + 1]!, { index: 8, value });
    divergence.heard("stranger", { index: 8, value: 2 });
    divergence.verdict(0, five, 3);
    divergence.own({ index: 8, value: 1 });
    expect([100, 105, 106, 200].find((now) => divergence.verdict(now, five, 3) === 8)).toBe(tick);
  });

  it("give each dispute its own time, and are kept for the last eight entries", () => {
    const divergence = new Divergence(5);
    const verdict = (now: number, from: string, index: number, value: number) => {
      divergence.heard(from, { index, value });
      return divergence.verdict(now, ["a", "b", "c"], 2);
    };
    for (let index = 1; index <= 9; index++) divergence.own({ index, value: 1 });
    expect([
      verdict(0, "b", 1, 2),
      verdict(0, "c", 1, 2),
      verdict(0, "b", 3, 2),
      verdict(1, "c", 3, 1),
      verdict(50, "b", 2, 2),
    ]).toEqual(Array(5).fill(undefined));
    expect(verdict(50, "c", 2, 2)).toBe(2);
  });

  it("that stay disputed for four election timeouts halt the replica for good", () => {
    const a = follower({ checksumEvery: 2 });
    learn(a, 1, "xyz");
    const value = a.machine.hashes.get(2)!;
    expect(sent(a.hear("b", heartbeat()), "heartbeatReply")).toMatchObject([
      { checksum: { index: 2, value } },
    ]);
    a.hear("b", reply(a.now, { happy: true, checksum: { index: 2, value: value + 1 } }));
    expect(only(a.ticks(41), "halt")).toEqual([]);
    expect(only(a.ticks(1), "halt")).toEqual([{ type: "halt", reason: { type: "stateDiverged", index: 2 } }]);
    expect([...a.ticks(5), ...a.hear("b", prepare(ballot(9)))]).toEqual([]);
    expect(a.status).toMatchObject({ role: "halted", failuresTolerated: -2 });
  });
});
