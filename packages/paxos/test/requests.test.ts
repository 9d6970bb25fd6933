/** How a leader takes requests, sends their entries, and answers. */
import { describe, expect, it } from "vitest";
import type { Effect, MembershipChange } from "../src/index.js";
import {
  accepted,
  ballot,
  candidate,
  decidedEntries,
  follower,
  leader,
  only,
  promise,
  proposed,
  reply,
  type Solo,
  sent,
  snapshotAt,
  swap,
} from "./solo.js";

const addD = { type: "add", replica: "d" } as const;
const change = (a: Solo, change: MembershipChange = addD) =>
  a.give({ type: "changeMembership", id: "m", change });
const read = (a: Solo, id: string) => a.give({ type: "read", id });
const refusals = (effects: Effect[]) => only(effects, "refuse").map(({ refusal }) => refusal);
const refusedFor = (reason: string) => [{ type: "membershipRefused", reason }];

describe("requests", () => {
  it("of every kind are refused once when the term ends", () => {
    const a = leader();
    a.propose("x", 4, 7);
    a.give({ type: "openSession", request: "o" });
    read(a, "proposed");
    change(a);
    read(a, "waiting");
    expect(a.status.openRequests).toBe(5);
    expect(only(a.give({ type: "resign", ticks: 1 }), "refuse")).toEqual(
      [
        { type: "propose", session: 4, sequence: 7 },
        { type: "openSession", request: "o" },
        { type: "read", id: "proposed" },
        { type: "read", id: "waiting" },
        { type: "changeMembership", id: "m" },
      ].map((request) => ({ type: "refuse", request, refusal: { type: "leadershipLost" } })),
    );
    expect(a.status.openRequests).toBe(0);
  });

  it("that are repeated share an entry, unless they have no session", () => {
    const a = leader({ pipelineMax: 10 });
    const opens = ["o", "o", "p"].map((request) => a.give({ type: "openSession", request }));
    const commands = [
      [2, 1],
      [2, 1],
      [2, 2],
      [3, 1],
      [0, 1],
      [0, 1],
    ].map(([session, sequence]) => a.propose("x", session, sequence));
    expect([...opens, ...commands].map((effects) => proposed(effects).length)).toEqual([
      1, 0, 1, 1, 0, 1, 1, 1, 1,
    ]);
    expect(only(a.hear("b", accepted(a.ballot, 8)), "reply")).toHaveLength(7);
    expect(a.propose("x", 2, 1)).toMatchObject([{ type: "reply", outcome: { index: 4 } }]);
  });

  it("wait for the end of phase 1, and are not answered by other clients' entries", () => {
    const a = candidate();
    expect([...a.propose("mine"), ...read(a, "r")]).toEqual([]);
    a.hear("b", promise(a.ballot, { accepted: [[1, { ballot: ballot(0), entry: swap("other") }]] }));
    const effects = a.hear("b", accepted(a.ballot, 4));
    expect(only(effects, "reply")).toMatchObject([{ outcome: { index: 3, result: "other" } }]);
    expect(only(effects, "readReady")).toMatchObject([{ id: "r", index: 4 }]);
  });

  it("are limited by the queue, and reads by the queue and the open slots together", () => {
    const limits = { queueMax: 2, openSlotsMax: 3 };
    const [waiting, reading] = [candidate(limits), leader(limits)];
    expect([1, 2, 3].map(() => refusals(waiting.propose("x")))).toEqual([[], [], [{ type: "overloaded" }]]);
    expect([..."123456"].map((id) => refusals(read(reading, id)).length)).toEqual([0, 0, 0, 0, 0, 1]);
    const ready = (upTo: number) =>
      only(reading.hear("b", accepted(reading.ballot, upTo)), "readReady").map(({ id }) => id);
    expect([2, 4, 5].map(ready)).toEqual([["1"], ["2", "3"], ["4", "5"]]);
  });

  it("to read are answered under the newest lease, even if an older grant arrives after it", () => {
    const a = leader();
    const first = a.now;
    a.ticks(20);
    a.getLease();
    for (const id of ["b", "c"]) a.hear(id, reply(first, { leased: a.ballot }));
    expect(read(a, "r")).toEqual([{ type: "readReady", id: "r", index: 1 }]);
    expect(a.status.openRequests).toBe(0);
  });
});

describe("a change of members", () => {
  it.each<[MembershipChange, string[]]>([
    [addD, ["a", "b", "c", "d"]],
    [{ type: "remove", replica: "c" }, ["a", "b"]],
    [{ type: "replace", replica: "c", by: "d" }, ["a", "b", "d"]],
  ])("%j gives %j", (wanted, members) => {
    const a = leader();
    a.propose("x");
    change(a, wanted);
    const effects = a.hear("b", accepted(a.ballot, 3));
    expect(only(effects, "membershipChanged")).toEqual([{ type: "membershipChanged", index: 3, members }]);
    expect(only(effects, "reply")[1]).toEqual({
      type: "reply",
      request: { type: "changeMembership", id: "m" },
      outcome: { type: "applied", index: 3, result: members },
    });
    a.hear("d", promise(a.ballot));
    expect(sent(a.propose("y"), "accept").map(({ to, first }) => [to, first])).toEqual(
      members.slice(1).map((id) => [id, 4]),
    );
  });

  it.each<MembershipChange>([
    { type: "add", replica: "b" },
    { type: "remove", replica: "d" },
    { type: "replace", replica: "d", by: "e" },
    { type: "replace", replica: "b", by: "c" },
  ])("%j is refused", (wanted) => {
    expect(refusals(change(leader(), wanted))).toEqual(refusedFor("noChange"));
  });

  it("leaves at least one member", () => {
    expect(refusals(change(leader({ members: ["a"] }), { type: "remove", replica: "a" }))).toEqual(
      refusedFor("noChange"),
    );
  });

  it("needs an established leader without another change, even a queued one", () => {
    expect(refusals(change(follower()))).toEqual([{ type: "notLeader" }]);
    const a = candidate({ openSlotsMax: 1 });
    expect(refusals(change(a))).toEqual(refusedFor("notYetLeading"));
    a.hear("b", promise(a.ballot));
    expect(refusals(change(a))).toEqual(refusedFor("notYetLeading"));
    a.hear("b", accepted(a.ballot, 1));
    for (const value of ["x", "y"]) a.propose(value);
    expect([refusals(change(a)), refusals(change(a))]).toEqual([[], refusedFor("inProgress")]);
  });

  it("that removes the leader ends its proposals", () => {
    const a = leader();
    a.hear("c", promise(a.ballot));
    change(a, { type: "remove", replica: "a" });
    a.propose("x");
    const effects = a.hear("b", accepted(a.ballot, 2));
    expect([proposed(effects), refusals(effects)]).toEqual([[], [{ type: "leadershipLost" }]]);
  });

  it.each([
    [1, []],
    [2, ["reign"]],
  ])("in slot 2, after a snapshot of slot %i, is followed by %j", (index, expected) => {
    const a = candidate();
    const entry = { type: "members", members: ["a", "b", "d"] } as const;
    a.hear("b", promise(a.ballot, { accepted: [[2, { ballot: ballot(0), entry }]] }));
    const effects = a.hear("c", snapshotAt(index, index === 2 ? { members: entry.members } : {}));
    expect(proposed(effects).map(({ type }) => type)).toEqual(expected);
    // `a` and `c` are a quorum of the old members only.
    a.hear("c", accepted(a.ballot, 3));
    expect(a.status.decidedIndex).toBe(2);
  });

  it("that a candidate learns changes whom it asks", () => {
    const a = candidate();
    a.hear("b", decidedEntries(ballot(0), 1, [{ type: "members", members: ["a", "d", "e"] }]));
    expect(sent(a.ticks(3), "prepare").map(({ to }) => to)).toEqual(["d", "e"]);
    expect(sent(a.hear("d", promise(a.ballot)), "accept", "e")).toMatchObject([{ base: 2 }]);
  });
});

describe("a follower", () => {
  it("that is silent gets probes at doubling intervals, up to eight times the first, until it makes progress", () => {
    const a = leader();
    expect(a.ticksThatSend("accept", 95, "c")).toEqual([3, 9, 21, 45, 69, 93]);
    a.propose("x");
    a.ticks(2);
    a.hear("c", accepted(a.ballot, 1));
    expect(a.ticksThatSend("accept", 9, "c")).toEqual([3, 9]);
  });

  it("gets entries again only if its answer to a probe shows no progress", () => {
    const a = leader({ pipelineMax: 2 });
    const again = (upTo: number) => proposed(a.hear("b", accepted(a.ballot, upTo)));
    for (const value of ["x", "y"]) a.propose(value);
    expect([again(1), proposed(a.ticks(3)), again(2), again(2), again(1)]).toEqual([[], [], [], [], []]);
    a.ticks(3);
    expect([again(2), again(2), proposed(a.propose("z"))]).toEqual([[swap("y")], [], [swap("z")]]);
    expect(proposed(a.hear("c", accepted(a.ballot, 0)), "c")).toHaveLength(4);
  });

  it("gets a further batch for each one that it acknowledges", () => {
    const a = leader({ pipelineMax: 2, batchMax: 2 });
    expect([..."1234567"].map((value) => proposed(a.propose(value)).length)).toEqual([1, 1, 0, 0, 0, 0, 0]);
    expect(proposed(a.hear("b", accepted(a.ballot, 2)))).toEqual([swap("3"), swap("4")]);
    expect(proposed(a.hear("c", accepted(a.ballot, 7)), "c")).toEqual([swap("7")]);
  });

  it("that is idle hears the decided index once", () => {
    const a = leader();
    const effects = a.ticks(9);
    expect(sent(effects, "decided", "b")).toEqual([
      { to: "b", type: "decided", ballot: a.ballot, decidedIndex: 1 },
    ]);
    expect(sent(effects, "accept", "b")).toEqual([]);
  });

  it("that is behind a truncation gets the entries after it", () => {
    const a = leader({ pipelineMax: 1, snapshotEvery: 3, entriesKept: 0 });
    for (const value of "xyz") a.propose(value);
    a.hear("b", accepted(a.ballot, 3));
    expect(sent(a.hear("c", accepted(a.ballot, 1)), "accept")).toMatchObject([
      { to: "c", first: 4, entries: [swap("z")] },
    ]);
  });
});
