import { describe, expect, it } from "vitest";
import { helloTo, type OwnPlace, refusalOf } from "../src/peers/replica-handshake.js";

const peers = new Map([
  ["a", "ws://127.0.0.1:1"],
  ["b", "ws://127.0.0.1:2"],
  ["c", "ws://127.0.0.1:3"],
]);
const place = (id: string, change: Partial<OwnPlace> = {}): OwnPlace => ({
  id,
  clusterId: "c1",
  peers,
  version: 0,
  url: peers.get(id) ?? "ws://127.0.0.1:9",
  formerClusters: [],
  ...change,
});

describe("two replicas that meet", () => {
  it("get on when they agree on everything, in whatever order they list it", () => {
    const reversed = new Map([...peers].reverse());
    expect(refusalOf(helloTo("b", place("a")), place("b", { peers: reversed }))).toBeUndefined();
  });

  it("get on when one does not know its cluster yet", () => {
    expect(refusalOf(helloTo("b", place("a", { clusterId: null })), place("b"))).toBeUndefined();
    expect(refusalOf(helloTo("b", place("a")), place("b", { clusterId: null }))).toBeUndefined();
  });

  it("get on when their lists are from different points of one log, but not when one has an empty disk", () => {
    const later = place("b", { version: 3, peers: new Map([...peers, ["d", "ws://127.0.0.1:4"]]) });
    expect(refusalOf(helloTo("b", place("a", { version: 1 })), later)).toBeUndefined();
    expect(refusalOf(helloTo("b", place("a", { clusterId: null })), later)?.message).toContain("--join");
  });

  it("do not when the greeter's cluster was replaced, whomever it meant to reach", () => {
    const successor = place("z", { clusterId: "c2", formerClusters: ["c0", "c1"] });
    expect(refusalOf(helloTo("b", place("a")), successor)?.details).toEqual({ reason: "superseded" });
  });

  it.each([
    ["somebody else was meant to be at this address", helloTo("c", place("a")), "wrongReplica"],
    [
      "an address differs",
      helloTo("b", place("a", { peers: new Map([...peers, ["c", "ws://127.0.0.1:4"]]) })),
      "peersDiffer",
    ],
    [
      "one lists a replica more",
      helloTo("b", place("a", { peers: new Map([...peers, ["d", "ws://127.0.0.1:4"]]) })),
      "peersDiffer",
    ],
    [
      "one lists a replica fewer",
      helloTo("b", place("a", { peers: new Map([...peers].slice(0, 2)) })),
      "peersDiffer",
    ],
    ["the greeter is not a member", helloTo("b", place("d", { clusterId: null })), "peersDiffer"],
    ["the greeter has this replica's own name", helloTo("b", place("b")), "peersDiffer"],
    ["they are of different clusters", helloTo("b", place("a", { clusterId: "c2" })), "otherCluster"],
  ])("do not when %s", (_when, hello, reason) => {
    expect(refusalOf(hello, place("b"))).toMatchObject({ code: "PEER_MISMATCH", details: { reason } });
  });

  it.each([
    ["protocol", { protocolVersion: 1 }, /replica b uses protocol \d+, but a uses protocol 1/],
    ["format of job tables", { tableFormat: 1 }, /replica b uses job table format \d+, but a uses format 1/],
  ])("do not when they are of another %s", (_which, change, text) => {
    expect(refusalOf({ ...helloTo("b", place("a")), ...change }, place("b"))).toMatchObject({
      code: "PROTOCOL_MISMATCH",
      message: expect.stringMatching(text),
    });
  });

  it("say which address differs, and at whom", () => {
    const wrong = new Map([...peers, ["c", "ws://127.0.0.1:4"]]);
    expect(refusalOf(helloTo("b", place("a", { peers: wrong })), place("b"))?.message).toBe(
      "the lists of peers differ: c is ws://127.0.0.1:3 at b, and ws://127.0.0.1:4 at a",
    );
  });
});
