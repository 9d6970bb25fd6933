import type { ReplicaRole } from "@fanfold/protocol";
import { describe, expect, it } from "vitest";
import type { PeerStatus } from "../src/peers/replica-network.js";
import { clusterView, leaderText } from "../src/view/cluster-view.js";

const ids = ["a", "b", "c"];
const heard = (hearsUs: boolean, role: ReplicaRole = "follower"): PeerStatus => ({
  role,
  decidedIndex: 7,
  hearsUs,
  searchingWorkers: 0,
  slackMs: 0,
});

function viewOf(
  statuses: Readonly<Record<string, PeerStatus>>,
  problems: Readonly<Record<string, string>> = {},
) {
  return clusterView({
    log: { id: "a", role: "leader", ballot: "1.a", believedLeader: "a", decidedIndex: 7, members: ids },
    clusterId: "c1",
    epoch: 3,
    url: "ws://127.0.0.1:1",
    peers: new Map(ids.map((id, index) => [id, `ws://127.0.0.1:${index + 1}`])),
    workers: [],
    statusOf: (id) => statuses[id],
    problemOf: (id) => problems[id],
  });
}

describe("what can still fail", () => {
  it("is one of three when all hear each other", () => {
    expect(viewOf({ b: heard(true), c: heard(true) }).toleratedFailures).toBe(1);
  });

  it("does not count a replica that is heard, but does not hear", () => {
    const view = viewOf({ b: heard(true), c: heard(false) }, { c: "cannot be reached: ECONNREFUSED" });
    expect(view.toleratedFailures).toBe(0);
    expect(view.replicas[2]).toMatchObject({ reachable: false, problem: "cannot be reached: ECONNREFUSED" });
  });

  it("does not count a replica that does not vote", () => {
    expect(viewOf({ b: heard(true), c: heard(true, "rejoining") }).toleratedFailures).toBe(0);
  });

  it("is less than nothing without a quorum, and then nobody leads", () => {
    const view = viewOf({ b: heard(false) });
    expect(view).toMatchObject({ toleratedFailures: -1, leader: null });
  });

  it("says that an election is under way when the leader is away, but a quorum is there", () => {
    const view = viewOf({ b: heard(true) });
    expect(leaderText({ ...view, leader: null })).toBe("no leader yet: an election is in progress");
    expect(leaderText(viewOf({ b: heard(false) }))).toMatch(/^no leader: b, c cannot be reached, and 2 of 3/);
  });
});
